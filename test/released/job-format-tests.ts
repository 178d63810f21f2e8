import { join } from "node:path";
import { connect, type WorkAttempt } from "hawser/client";
import { httpApi } from "hawser/http";
import { type ServerOptions, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { Child } from "../support/child-process.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { courier } from "./programs/courier/courier.ts";
import { clientCodec } from "./programs/courier/generated/codec.ts";
import { api } from "./programs/courier/generated/http.ts";

type Members = Readonly<Record<string, string>>;

/** Defines the tests that jobs go on while a store changes between a release and today's code, and between their formats. */
export function jobFormatTests(sources: () => string, logFormat: 2 | 3 | 4): void {
  async function startReleased(settings: object): Promise<Child> {
    const script = join(sources(), "programs/courier/serve-courier.child.ts");
    const child = new Child(script, [JSON.stringify({ version: 1, ...settings })]);
    onTestFinished(() => child.kill());
    await child.said("serving");
    return child;
  }

  async function startToday(members: Members, memberId: string, engine: ServerOptions["engine"]) {
    const own = { stateMachine: courier(1, true), claims: () => ({ depot: "north" }), onReport() {} };
    const server = await startServer({ members, memberId, address: members[memberId] ?? "", engine, ...own });
    onTestFinished(() => server.stop());
    return server;
  }

  /** A worker with one slot, and a backlog for it. Each `pass` ends the running job, and waits for the next. */
  async function startWork(members: Members, count: number) {
    const started: string[] = [];
    let finish = () => {};
    const Carry = ({ name }: { name: string }, { attempt }: WorkAttempt) =>
      new Promise<{ type: "Receipt"; signature: string }>((resolve) => {
        started.push(`${name}/${attempt}`);
        finish = () => resolve({ type: "Receipt", signature: "x" });
      });
    const client = await connect({ members, codec: clientCodec(1), work: { Carry } });
    onTestFinished(() => client.close());
    for (let name = 1; name <= count; name++) await client.submit({ type: "Send", name: `${name}` });
    await until(() => started.length === 1);
    const pass = async () => {
      const { length } = started;
      finish();
      await until(() => started.length > length);
    };
    return { pass, started: () => started.toSorted(), all: Array.from({ length: count }, (_, at) => `${at + 1}/1`) };
  }

  test("its store goes to today's code, to the newest format and back to it, always with a running job", async () => {
    const directory = newDirectory();
    const members = { a: `tcp://127.0.0.1:${await freePort()}` };
    const [old, today] = [
      () => startReleased({ directory, members }),
      () => startToday(members, "a", lmdbEngine({ directory })),
    ];
    const first = await old();
    const { pass, started, all } = await startWork(members, 7);
    await first.kill();
    const second = await today();
    await pass();
    await second.stop();
    const third = await old();
    await pass();
    await third.kill();
    const fourth = await today();
    await fourth.upgrade();
    await pass();
    await fourth.stop();
    await expect(old()).rejects.toThrow("ERR_STORE_VERSION");
    const fifth = await today();
    await pass();
    await fifth.upgrade({ logFormat });
    await pass();
    await fifth.stop();
    await old();
    await pass();
    expect(started()).toEqual(all);
  });

  test("it serves a store that was rolled back while an HTTP worker had a job, and keeps that attempt", async () => {
    const directory = newDirectory();
    const members = { a: `tcp://127.0.0.1:${await freePort()}` };
    const today = async () => {
      const server = await startToday(members, "a", lmdbEngine({ directory }));
      const http = httpApi({ server, api, user: () => ({ name: "worker", claims: { depot: "north" } }) });
      onTestFinished(() => http.stop());
      const post = (path: string, body: string | null = null) => {
        const init = { method: "POST", body, headers: { "content-type": "application/json" } };
        return http.fetch(new Request(`http://localhost/${path}`, init), { address: "127.0.0.1" });
      };
      return { server, post };
    };
    const first = await today();
    await first.server.upgrade();
    await first.post("commands/Send", '{"name":"polled"}');
    const taken = await first.post("work/Carry?waitMs=20000");
    expect(await taken.json()).toEqual({ type: "Carry", name: "polled" });
    await first.server.upgrade({ logFormat });
    await first.server.stop();
    const old = await startReleased({ directory, members });
    const { pass, started, all } = await startWork(members, 2);
    await pass();
    expect(started()).toEqual(all);
    await old.kill();
    const { post } = await today();
    expect((await post("work/Carry/1/1/done", '{"signature":"x"}')).status).toBe(204);
  });

  describeWithEtcd("its member", () => {
    test("keeps a cluster in its format, and joins again after the rollback", async () => {
      const { endpoints } = await startEtcd(1);
      const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
      const old = (memberId: string) => startReleased({ endpoints, members, memberId });
      const today = (memberId: string) => startToday(members, memberId, etcdEngine({ endpoints, memberId }));
      const first = await old("a");
      const { pass, started, all } = await startWork(members, 6);
      const b = await today("b");
      await pass();
      await first.kill();
      await until(() => b.leadership.role === "leader");
      const second = await old("a");
      await b.upgrade();
      await expect(b.upgrade({ logFormat: newestLogFormat })).rejects.toThrow(`a cannot use format ${newestLogFormat}`);
      expect(b.status().logFormat).toBe(logFormat);
      await pass();
      await second.kill();
      const a = await today("a");
      await b.upgrade();
      await pass();
      await b.moveLeadership({ to: "a" });
      await pass();
      expect(a.status().logFormat).toBe(newestLogFormat);
      await a.upgrade({ logFormat });
      await b.stop();
      await old("b");
      await a.stop();
      await pass();
      expect(started()).toEqual(all);
    });
  });
}
