import { extendAttempt } from "hawser/client";
import { expect, test, vi } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { until } from "../support/until.ts";
import { connect } from "./generated/client.ts";
import { Barrier, receiptOf, routes, type StageOptions, start, textAt } from "./stage.ts";

test("a job calls the service, also on a server without HTTP", async () => {
  const { address } = await start({
    settings: { httpAddress: "off" },
    claims: () => ({ role: "User" }),
    jobs: {
      async Deliver({ text }, attempt) {
        await extendAttempt(attempt, 1_000);
        return { receipt: `${(await attempt.client.read({ text })).by}` };
      },
    },
  });
  await using client = await connect(address);
  await client.send({ text: "a" });
  expect(await receiptOf(client, "a")).toBe("undefined as User");
});

test("jobs that run together have their own sessions, which later jobs use again", async () => {
  const barrier = new Barrier();
  const sessionIds: string[] = [];
  const stage = await start({
    jobConcurrency: 2,
    jobs: {
      async Deliver({ text }, attempt) {
        await attempt.client.read({ text });
        sessionIds.push(attempt.client.$client.sessionId);
        // A function that hangs gives its session up at the attempt's time limit.
        if (text === "hangs" && attempt.attempt === 1) await new Promise(() => {});
        return barrier.wait(attempt, { receipt: "" });
      },
    },
  });
  const client = await stage.connect();
  for (const text of ["a", "b", "c", "d"]) await client.send({ text });
  await until(() => sessionIds.length === 2);
  barrier.open();
  for (const text of ["a", "b", "c", "d"]) await receiptOf(client, text);
  await client.send({ text: "hangs", timeoutMs: 200 });
  await receiptOf(client, "hangs");
  expect([new Set(sessionIds).size, sessionIds.at(-1)]).toEqual([2, sessionIds.at(-2)]);
});

test("a job gets a signal only if it reads one, and a late reader finds it fired", async () => {
  const attempts: { readonly signal: AbortSignal }[] = [];
  const stage = await start({
    jobs: {
      Deliver({ text }, attempt) {
        attempts.push(attempt);
        return text === "hangs" && attempt.attempt === 1 ? new Promise(() => {}) : { receipt: "ok" };
      },
    },
  });
  const client = await stage.connect();
  await client.send({ text: "first" });
  await receiptOf(client, "first");
  using signals = vi.spyOn(AbortController.prototype, "signal", "get");
  for (let job = 0; job < 20; job++) await client.send({ text: `${job}` });
  await receiptOf(client, "19");
  expect(signals.mock.calls.length).toBeLessThan(10);

  attempts.length = 0;
  await client.send({ text: "hangs", timeoutMs: 100 });
  await receiptOf(client, "hangs");
  const [timedOut, done] = attempts.map((attempt) => ({ ...attempt }).signal);
  expect([timedOut?.reason.code, done?.aborted, done === attempts[1]?.signal]).toEqual(["ERR_TIMEOUT", false, true]);
});

test("a job that throws is logged and repeated, and one that hangs loses its slot", async () => {
  const barrier = new Barrier();
  const stage = await start({
    jobConcurrency: 1,
    jobs: {
      Deliver({ text }, attempt) {
        if (text === "throws" && attempt.attempt === 1) throw new Error("closed today");
        return text === "hangs" && barrier.signals.length === 0
          ? barrier.wait(attempt, { receipt: "late" })
          : { receipt: "ok" };
      },
    },
  });
  const client = await stage.connect();
  await client.send({ text: "hangs", timeoutMs: 200 });
  await client.send({ text: "throws" });
  expect([await receiptOf(client, "hangs"), await receiptOf(client, "throws")]).toEqual(["ok", "ok"]);
  expect(barrier.signals[0]?.aborted).toBe(true);
  expect(stage.logged("jobThrew")).toMatchObject([{ jobType: "Deliver", error: { message: "closed today" } }]);
});

test("a worker that a rule forbids is logged, and the routes keep working", async () => {
  const { url, logged } = await start({ runAs: { role: "User" }, routes, jobs: { Deliver: () => ({ receipt: "" }) } });
  await until(() => logged("workerFailed").length > 0);
  expect(logged("workerFailed")).toMatchObject([{ problem: expect.stringContaining("may not do Deliver") }]);
  expect(await textAt(`${url}/send?a`)).toContain("app as User");
});

/** Stops a server while a job and a route run. `receipts` asks the next server for the results of jobs. */
async function stopWhileBusy(shutdownDrainMs: number) {
  const data = newDirectory();
  const stored: StageOptions = { engine: undefined, settings: { data, shutdownDrainMs } };
  const barrier = new Barrier();
  const { url, stop } = await start({
    ...stored,
    jobs: { Deliver: (_, attempt) => barrier.wait(attempt, { receipt: "first server" }) },
    routes: {
      ...routes,
      "public /slow": async (request, { client }) =>
        Response.json(await client.send(await barrier.wait(request, { text: "b" }))),
    },
  });
  await textAt(`${url}/send?a`);
  const slow = fetch(`${url}/slow`);
  await until(() => barrier.signals.length === 2);
  const stopped = stop();
  const receipts = async (...texts: string[]) => {
    await stopped;
    const next = await start({
      ...stored,
      routes,
      jobs: { Deliver: (_, { attempt }) => ({ receipt: `attempt ${attempt}` }) },
    });
    return Promise.all(texts.map((text) => textAt(`${next.url}/receipt?${text}`)));
  };
  return { url, barrier, slow, receipts };
}

test("a stop lets jobs and routes finish, and starts no new ones", async () => {
  const { url, barrier, slow, receipts } = await stopWhileBusy(3_600_000);
  expect((await fetch(`${url}/send?c`)).status).toBe(503);
  barrier.open();
  expect((await slow).status).toBe(200);
  expect(await receipts("a", "b")).toEqual(["first server", "attempt 1"]);
});

test("a stop aborts what takes too long, and the next server repeats the job", async () => {
  const { barrier, slow, receipts } = await stopWhileBusy(10);
  expect((await slow).status).toBe(503);
  expect(await receipts("a")).toEqual(["attempt 2"]);
  expect(barrier.signals.map(({ aborted }) => aborted)).toEqual([true, true]);
});
