import { connect } from "hawser/client";
import { describe, expect, onTestFinished, test } from "vitest";
import { startMigratingClub } from "../support/migrating-club.ts";
import { post, watch, withLimits } from "./stage.ts";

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

  test("is refused with the cause Migrating by hawser's client, whose queries wait", async () => {
    const { server, built, stall, finish } = await startMigratingClub();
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
  withLimits({ httpLeaderWaitMs: 10 });
  await stall();
  await expect.poll(next, { interval: 1 }).toMatchObject(unavailable);
});

test("a query and a watch get 503 if the table stays closed for too long", async () => {
  const { url, stall } = await startMigratingClub();
  await stall();
  await post(`${url}/queries/Read`, { table: "counts" });
  withLimits({ httpCallTimeoutMs: 400 });
  const [read, { response }] = await Promise.all([
    post(`${url}/queries/Read`, { table: "people" }),
    watch(`${url}/watch/Read?table=people`),
  ]);
  expect([read.body, await response.json()]).toMatchObject([unavailable, unavailable]);
  expect([read.headers.get("retry-after"), response.headers.get("retry-after")]).toEqual(["1", "1"]);
});
