import { cpSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { connect, extendAttempt, type WorkAttempt } from "hawser/client";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";
import { type AnyMessage, release } from "./job-releases.ts";
import { post, workIdOf } from "./stage.ts";

const { api, clientCodec } = await release(2);
const HOUR_MS = 3_600_000;

function shop(ends: string[] = []) {
  const ending = {
    attemptsMax: 1,
    done: () => void ends.push("done"),
    failed: (_: AnyMessage, problem: string) => void ends.push(problem),
  };
  const Add = ({ timeoutMs }: AnyMessage, { work }: { work: { add(job: object, options: object): unknown } }) => {
    work.add({ type: "Charge", name: "a", currency: "EUR" }, { timeoutMs });
    return { type: "Added" };
  };
  const handlers = { commands: { Add }, work: { Charge: ending, Letter: ending } };
  return service(api.definition, handlers as never, { oldestVersion: 1 });
}

async function startShop(version: number, { directory = newDirectory(), address = "tcp://127.0.0.1:0" } = {}) {
  const ends: string[] = [];
  const engine = lmdbEngine({ directory });
  const server = await startServer({
    memberId: "a",
    address,
    engine,
    stateMachine: shop(ends),
    ...(address.startsWith("ws") && { transport: webSocketServer() }),
    onReport() {},
  });
  const http = httpApi({ server, api });
  const stop = () => http.stop().then(() => server.stop());
  onTestFinished(stop);
  await server.upgrade({ version });
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const add = async (timeoutMs: number) =>
    expect((await post(`${url}/commands/Add`, { kind: "Charge", name: "a", timeoutMs })).status).toBe(200);
  return { server, directory, url, ends, add, stop };
}

/** Starts a worker whose handler runs until the test calls `finish`. */
async function startWorker(address: string, others: Readonly<Record<string, string>> = {}) {
  const started: { readonly attempt: WorkAttempt; finish(): void }[] = [];
  const Charge = (_: unknown, attempt: WorkAttempt) =>
    new Promise((resolve) => started.push({ attempt, finish: () => resolve({ type: "Charged" }) }));
  const own = address.startsWith("ws") ? { transport: webSocket() } : {};
  const worker = await connect({
    ...own,
    members: { a: address, ...others },
    codec: clientCodec(1),
    jobs: { Charge } as never,
  });
  onTestFinished(() => worker.disconnect());
  return () => until(() => started.length > 0).then(() => started.shift() as (typeof started)[number]);
}

describe("hawser's client", () => {
  test.each(["tcp", "ws"])("extends an attempt over %s, and the limit outlives a restart", async (scheme) => {
    const address = `${scheme}://127.0.0.1:${await freePort()}`;
    const first = await startShop(2, { address });
    const next = await startWorker(address);
    await first.add(500);
    const { attempt, finish } = await next();
    expect(await extendAttempt(attempt, HOUR_MS)).toBe(HOUR_MS);
    await delay(550);
    await first.stop();
    const second = await startShop(2, { address, directory: first.directory });
    expect(await extendAttempt(attempt, 1)).toBeGreaterThan(HOUR_MS / 2);
    expect(attempt.signal.aborted).toBe(false);
    finish();
    await expect.poll(() => second.ends).toEqual(["done"]);
    await expect(extendAttempt(attempt, 1)).rejects.toMatchObject({ name: "RequestError", code: "ERR_ATTEMPT_OVER" });
  });

  /** Asks for time during an outage, which outlasts both the attempt's limit and that time. */
  async function outlast<Result>(attempt: WorkAttempt, endOutage: () => Promise<Result>) {
    const extension = extendAttempt(attempt, 1_500);
    await delay(1_700);
    const result = await endOutage();
    expect(await extension).toBe(1_500);
    expect(attempt.signal.aborted).toBe(false);
    return result;
  }

  test("keeps an attempt whose extension waits for a restart", async () => {
    const address = `tcp://127.0.0.1:${await freePort()}`;
    const first = await startShop(2, { address });
    const next = await startWorker(address);
    await first.add(1_500);
    const { attempt, finish } = await next();
    await first.stop();
    const { ends } = await outlast(attempt, () => startShop(2, { address, directory: first.directory }));
    finish();
    await expect.poll(() => ends).toEqual(["done"]);
  });

  test("keeps an attempt whose extension waits for a new leader", async () => {
    const log = new SharedLog("a");
    const ends: string[] = [];
    const start = async (memberId: string, stateMachine = shop()) => {
      const place = { memberId, address: "tcp://127.0.0.1:0", engine: log.member(memberId) };
      const server = await startServer({ ...place, stateMachine, onReport() {} });
      onTestFinished(() => server.stop());
      return server.address;
    };
    const [a, b] = [await start("a"), await start("b", shop(ends))];
    const next = await startWorker(a, { b });
    const client = await connect({ members: { a }, codec: clientCodec(2) });
    await client.submit({ type: "Add", kind: "Charge", name: "a", timeoutMs: 1_500 });
    await client.close();
    const { attempt, finish } = await next();
    await log.lead("a member that has died");
    await outlast(attempt, () => log.lead("b"));
    finish();
    await expect.poll(() => ends).toEqual(["done"]);
  });

  test("is refused for a wrong argument, and its attempt goes on", async () => {
    const { server, add, ends } = await startShop(2);
    const next = await startWorker(server.address);
    await add(HOUR_MS);
    const { attempt, finish } = await next();
    const wrong = { code: "ERR_INVALID_ARGUMENT" };
    for (const ms of [0, Number.NaN, 24 * HOUR_MS + 1, "1"]) {
      await expect(extendAttempt(attempt, ms as number)).rejects.toMatchObject(wrong);
    }
    await expect(extendAttempt({ workId: 1, attempt: 1 }, 1)).rejects.toMatchObject(wrong);
    expect(attempt.signal.aborted).toBe(false);
    finish();
    await expect.poll(() => ends).toEqual(["done"]);
  });
});

describe("a worker over HTTP", () => {
  async function extend(url: string, rest: string) {
    const response = await fetch(`${url}/work/Charge/${rest}`, { method: "POST" });
    const { code, field } = (response.status === 204 ? {} : await response.json()) as Record<string, string>;
    return { status: response.status, code, field, leftMs: Number(response.headers.get("work-timeout-ms")) };
  }

  test("extends an attempt, and the limit outlives a kill", async () => {
    const first = await startShop(2);
    await first.add(HOUR_MS);
    const id = workIdOf(await post(`${first.url}/work/Charge`, {}));
    const extended = { status: 204, leftMs: 24 * HOUR_MS };
    expect(await extend(first.url, `${id}/1/extend?timeoutMs=${24 * HOUR_MS}`)).toEqual(extended);
    // The files of a running server are what a kill leaves.
    const directory = newDirectory();
    cpSync(first.directory, directory, { recursive: true, filter: (path) => !/lock|\.sock/.test(path) });
    const { url, ends } = await startShop(2, { directory });
    expect((await extend(url, `${id}/1/extend?timeoutMs=1`)).leftMs).toBeGreaterThan(23 * HOUR_MS);
    expect(await extend(url, `${id}/2/extend?timeoutMs=1`)).toMatchObject({ status: 409, code: "ERR_ATTEMPT_OVER" });
    expect((await post(`${url}/work/Charge/${id}/1/done`, {})).status).toBe(204);
    expect(ends).toEqual(["done"]);
    expect(await extend(url, `${id}/1/extend?timeoutMs=1`)).toMatchObject({ status: 409, code: "ERR_ATTEMPT_OVER" });
  });

  test("is refused for a wrong time, and its attempt goes on", async () => {
    const { url, add } = await startShop(2);
    await add(HOUR_MS);
    const id = workIdOf(await post(`${url}/work/Charge`, {}));
    for (const query of ["", "?timeoutMs=0", "?timeoutMs=1.5", `?timeoutMs=${24 * HOUR_MS + 1}`]) {
      expect(await extend(url, `${id}/1/extend${query}`)).toMatchObject({ status: 400, field: "timeoutMs" });
    }
    expect((await post(`${url}/work/Charge/${id}/1/done`, {})).status).toBe(204);
  });
});

test("an attempt of hawser/testing lasts until its extended limit, and no longer", async () => {
  const machine = await testMachine(() => shop(), { codec: clientCodec(2) });
  const ann = await machine.session();
  await ann.submit({ type: "Add", kind: "Charge", name: "a", timeoutMs: 1_000 });
  const attempt = (await ann.takeWork("Charge")) as { workId: number; attempt: number };
  await machine.advance(999);
  expect(await extendAttempt(attempt, 4_999.5)).toBe(5_000);
  await machine.advance(4_999);
  expect(await extendAttempt(attempt, 1)).toBe(1);
  await machine.advance(1);
  await expect(extendAttempt(attempt, 1_000)).rejects.toMatchObject({ code: "ERR_ATTEMPT_OVER" });
});
