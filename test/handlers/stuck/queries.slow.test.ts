/** Queries that stop their process, and innocent ones that are in flight when it stops. */

import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { someOf } from "../../support/effort.ts";
import { startLoneEtcd } from "../../support/lone-etcd.ts";
import { describeWithEtcd } from "../../support/real-etcd.ts";
import { eventually, until } from "../../support/until.ts";
import { type Member, QUERY, Stage } from "./stage.ts";

const ASK = { type: "Ask" };
const REFUSAL = "queries.Ask did not end with these arguments";
const options = { heapMiB: 256, settings: { handlerCpuMsMax: 5_000 } };

describe("one server", () => {
  const start = async () => {
    const stage = new Stage();
    return { stage, member: await stage.startSingle(options) };
  };

  test.each(
    someOf([
      { behaviour: "fillsOneArray", call: "query", stops: 1 },
      { behaviour: "fillsOneArray", call: "watch", stops: 1 },
      { behaviour: "crashes", call: "query", stops: 3 },
    ] as const),
  )("a $call that $behaviour is refused after $stops stops, until a clean restart", async (given) => {
    const { stage, member } = await start();
    const client = await stage.connect();
    stage.setFault({ ...QUERY, behaviour: given.behaviour });
    const asked = given.call === "query" ? client.query(ASK) : client.watch(ASK)[Symbol.asyncIterator]().next();
    expect(await restartsUntilRefused(stage, asked)).toBe(given.stops);
    expect(await client.query({ type: "Count" })).toMatchObject({ items: 0 });
    await member.start();
    await expect(client.query(ASK)).rejects.toThrow(REFUSAL);
    stage.setFault(undefined);
    await member.stop();
    await member.start();
    expect(await client.query(ASK)).toMatchObject({ type: "AskResult" });
  });

  test("a watch whose rule aborts the process is refused", async () => {
    const { stage } = await start();
    const client = await stage.connect();
    stage.setFault({ path: "allow.Ask", isLogged: false, behaviour: "fillsOneArray" });
    expect(await restartsUntilRefused(stage, client.watch(ASK)[Symbol.asyncIterator]().next())).toBe(1);
  });

  test("a query that ran at a kill is answered within its limit, and leaves no blame", async () => {
    const { stage, member } = await start();
    const client = await stage.connect();
    stage.setFault({ ...QUERY, behaviour: "lasts" });
    const answer = client.query(ASK);
    await until(() => existsSync(stage.path("data/query-note")));
    await member.launch({ handlerCpuMsMax: 600_000 });
    await member.logged("handlerStuck");
    stage.setFault(undefined);
    expect(await answer).toMatchObject({ text: "done" });
    await member.start();
    expect(await client.query(ASK)).toMatchObject({ type: "AskResult" });
  });
});

describeWithEtcd("three members", () => {
  const start = async () => {
    const stage = new Stage();
    await stage.startCluster(await startLoneEtcd(undefined), options);
    return { stage, client: await stage.connect({ sessionTimeoutMs: 30_000 }) };
  };

  test.each(
    someOf([
      { behaviour: "fillsOneArray", stops: 1 },
      { behaviour: "waitsNatively", stops: 2 },
    ] as const),
  )("a query that $behaviour stops $stops leaders", async ({ behaviour, stops }) => {
    const { stage, client } = await start();
    stage.setFault({ ...QUERY, behaviour });
    await expect(client.query(ASK)).rejects.toThrow(REFUSAL);
    await expect(client.watch(ASK)[Symbol.asyncIterator]().next()).rejects.toThrow(REFUSAL);
    expect(await client.query({ type: "Count" })).toMatchObject({ items: 0 });
    const answers = await Promise.all(stage.members.map(askOverHttp));
    expect(answers.filter((answer) => answer.includes(REFUSAL))).toHaveLength(3 - stops);
  });

  test("a caller who tries each member over HTTP stops one of them", async () => {
    const { stage } = await start();
    for (const member of stage.members) expect(await askOverHttp(member)).toContain("AskResult");
    stage.setFault({ ...QUERY, behaviour: "fillsOneArray" });
    const [follower, ...others] = stage.members.toReversed() as [Member, ...Member[]];
    await askOverHttp(follower);
    for (const member of others) await eventually(async () => expect(await askOverHttp(member)).toContain(REFUSAL));
    await until(() => stage.members.filter(({ hasEnded }) => hasEnded).length === 1);
  });

  test("a query that crashes at once is refused in the end", async () => {
    const { stage, client } = await start();
    stage.setFault({ ...QUERY, behaviour: "crashes" });
    expect(await restartsUntilRefused(stage, client.query(ASK))).toBeLessThanOrEqual(3);
  });

  test("a query that ran at a kill is answered by the next leader", async () => {
    const { stage, client } = await start();
    const running = () => stage.members.find(({ child, hasEnded }) => !hasEnded && child.lines.includes("began"));
    await stage.members[2]?.stop();
    stage.setFault({ ...QUERY, behaviour: "lasts" });
    const answer = client.query(ASK);
    await until(() => running() !== undefined);
    await delay(400);
    await running()?.child.kill();
    await until(() => running() !== undefined);
    stage.setFault(undefined);
    expect(await answer).toMatchObject({ type: "AskResult" });
  });
});

/** Restarts each process that ends, as a supervisor would. Returns how often that was needed. */
async function restartsUntilRefused({ members }: Stage, asked: Promise<unknown>): Promise<number> {
  let outcome: string | undefined;
  void asked.then(JSON.stringify, String).then((text) => {
    outcome = text;
  });
  for (let restarts = 0; ; restarts++) {
    await until(() => outcome !== undefined || members.some(({ hasEnded }) => hasEnded));
    const ended = members.find(({ hasEnded }) => hasEnded);
    if (ended === undefined || restarts > 5) {
      expect(outcome).toContain(REFUSAL);
      return restarts;
    }
    await ended.launch();
  }
}

function askOverHttp({ settings }: Member): Promise<string> {
  const headers = { "content-type": "application/json", connection: "close" };
  const request = { method: "POST", body: "{}", headers, signal: AbortSignal.timeout(15_000) };
  return fetch(`${settings["httpAddress"]}/queries/Ask`, request).then((response) => response.text(), String);
}
