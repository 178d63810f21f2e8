import { connect } from "hawser/client";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, onTestFinished, test } from "vitest";
import { startMigratingClub } from "../support/migrating-club.ts";
import { useLimits } from "../support/use-limits.ts";
import { post, watch } from "./stage.ts";

// Tests each way into a service while a migration has closed its table `people`.

const unavailable = { status: 503, code: "ERR_MIGRATING", outcome: "not-applied" };

describe("a command that meets a closed table", () => {
  test("gets 503 over HTTP, and its key stays free", async () => {
    const { url, stall, finish, people } = await startMigratingClub();
    const join = () => post(`${url}/commands/Run`, { n: 7 }, { "idempotency-key": "seven" });
    await stall();
    const refused = await join();
    expect([refused.status, refused.headers.get("retry-after")]).toEqual([503, "1"]);
    expect(refused.body).toMatchObject({ ...unavailable, detail: expect.stringContaining("the table people") });
    await finish();
    const replayed = async () => (await join()).headers.get("idempotent-replayed");
    expect([await replayed(), await replayed(), people()]).toEqual([null, "true", ["m0", "m1", "m2", "m7"]]);
  });

  test("is sent again by hawser's client, and its later commands wait behind it", async () => {
    const { server, built, runs, stall, finish } = await startMigratingClub();
    await using client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
    await stall();
    const earlier = runs.length;
    const submit = (n: number) => client.submit({ type: "Run", n }, n % 3 === 0 ? { idempotencyKey: `${n}` } : {});
    const calls = [7, 100, 8, 102].map(submit);
    await expect.poll(() => runs.filter((n) => n === 7).length).toBeGreaterThan(1);
    calls.push(...[9, 101].map(submit));
    await finish();
    await Promise.all(calls);
    expect(runs.slice(runs.lastIndexOf(7))).toEqual([7, 100, 8, 102, 9, 101]);
    expect(new Set(runs.slice(earlier, runs.lastIndexOf(7)))).toEqual(new Set([7]));
  });

  test("fails when its time is over, and the next one goes on", async () => {
    const { server, built, stall } = await startMigratingClub();
    await using client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
    await stall();
    const [first, second] = [
      client.submit({ type: "Run", n: 7 }, { timeoutMs: 400 }),
      client.submit({ type: "Run", n: 100 }),
    ];
    await expect(first).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
    await expect(second).resolves.toEqual({ type: "Done" });
  });

  test("is refused with the cause Migrating once the client has waited for its limit, and queries still wait", async () => {
    const { server, built, stall, finish } = await startMigratingClub({ migrationWaitMaxMs: 1 });
    const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
    onTestFinished(() => client.disconnect());
    const join = () => client.submit({ type: "Run", n: 7 }, { idempotencyKey: "seven" });
    await stall();
    const read = client.query({ type: "Read", table: "people" });
    await expect(join()).rejects.toMatchObject({
      code: "ERR_INVALID_REQUEST",
      outcome: "not-applied",
      cause: "Migrating",
    });
    await finish();
    expect([await read, await join()]).toMatchObject([{ n: 3 }, { type: "Done" }]);
    await expect(client.query({ type: "Read", table: "none" })).rejects.toHaveProperty("cause", "Mistake");
  });
});

test("a migration is called off while a member is away", async () => {
  const posted = new Map();
  const notes = { post: async (note: Uint8Array) => void posted.set("a", note), read: async () => posted };
  const engine = Object.assign(memoryEngine(), { notes });
  const { server, stall } = await startMigratingClub({}, engine);
  await stall();
  server.setMembers({ a: server.address, away: "tcp://127.0.0.1:1" });
  await expect(server.upgrade({ version: 1, timeoutMs: 200 })).resolves.toMatchObject({ version: 1 });
  await expect(server.upgrade({ version: 2, timeoutMs: 200 })).rejects.toThrow("no answer came from away");
});

test("queries and watches over HTTP wait for a closed table, and a worker's result is kept", async () => {
  const { url, stall, finish, people } = await startMigratingClub();
  const before = await watch(`${url}/watch/Read?table=people`);
  expect(await before.next()).toMatchObject({ n: 0 });
  await stall();
  const [read, during] = [post(`${url}/queries/Read`, { table: "people" }), watch(`${url}/watch/Read?table=people`)];
  expect((await post(`${url}/queries/Read`, { table: "counts" })).status).toBe(200);
  const workId = (await post(`${url}/work/Mail`, {})).headers.get("work-id");
  expect((await post(`${url}/work/Mail/${workId}/1/done`, {})).status).toBe(204);
  await finish();
  for (const answer of [(await read).body, await before.next(), await (await during).next()]) {
    expect(answer).toMatchObject({ n: expect.toBeOneOf([3, 4]) });
  }
  await expect.poll(people).toContain("mailed");
});

test("an open watch ends if its table stays closed for too long", async () => {
  const { url, stall } = await startMigratingClub();
  const { next } = await watch(`${url}/watch/Read?table=people`);
  expect(await next()).toMatchObject({ n: 0 });
  // A busy machine needs longer than this for the first answer.
  useLimits({ httpLeaderWaitMs: 10 });
  await stall();
  await expect.poll(next, { interval: 1 }).toMatchObject(unavailable);
});

test("a query and a watch get 503 if the table stays closed for too long", async () => {
  const { url, stall } = await startMigratingClub();
  await stall();
  await post(`${url}/queries/Read`, { table: "counts" });
  useLimits({ httpCallTimeoutMs: 400 });
  const [read, { response }] = await Promise.all([
    post(`${url}/queries/Read`, { table: "people" }),
    watch(`${url}/watch/Read?table=people`),
  ]);
  expect([read.body, await response.json()]).toMatchObject([unavailable, unavailable]);
  expect([read.headers.get("retry-after"), response.headers.get("retry-after")]).toEqual(["1", "1"]);
});
