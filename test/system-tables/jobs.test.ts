import { limits } from "hawser/server";
import type { JobHandler } from "hawser/service";
import { describe, expect, test } from "vitest";
import { begin, build, type Context, count, DAY_MS, mail, type Own, schemaOf, type Types } from "../support/club.ts";
import { jobId } from "./job-ids.ts";

const built = await build(schemaOf(1));
const SENT = { type: "Sent", receipt: "r1" };
const withMail = (handler: JobHandler<Types, Types["work"][string]>): Own => ({
  work: { Mail: { attemptsMax: 1, ...handler } },
});
const states = (jobs: readonly { workId: number; state: string }[]) =>
  jobs.map(({ workId, state }) => `${workId - jobId(0)} ${state}`);

describe("a job whose last attempt fails", () => {
  test("stays until an operator retries it, and keeps its id", async () => {
    const { machine, run, take, jobs, operator } = await begin(built);
    await run(({ work }) => work.add(mail("ann")));
    await (await take())?.fail("503");
    await machine.advance(100 * DAY_MS);
    expect(jobs()).toMatchObject([
      { workId: jobId(1), state: "failed", piece: mail("ann"), attempts: 1, problem: "503" },
    ]);
    expect([await operator.retry({ workId: jobId(1) }), await operator.retry({ workId: jobId(2) })]).toEqual([
      true,
      false,
    ]);
    const attempt = await take();
    expect(attempt).toMatchObject({ workId: jobId(1), attempt: 2 });
    await attempt?.done(SENT);
    expect(jobs()).toEqual([]);
  });

  test("is listed for a week after its handler has returned, and cannot be retried", async () => {
    const { machine, run, take, jobs, operator } = await begin(built, withMail({ failed() {} }));
    await run(({ work }) => work.add(mail("ann")));
    await (await take())?.fail("503");
    expect(await operator.retry({ workId: jobId(1) })).toBe(false);
    await machine.advance(7 * DAY_MS - 1);
    expect(states(jobs())).toEqual(["1 handled"]);
    await machine.advance(1);
    expect([jobs(), machine.figures.timers]).toEqual([[], 0]);
  });

  test("can be retried by its handler, before the jobs behind it", async () => {
    const own = withMail({ failed: (_, __, { work, workId }) => work.retry(workId, { delayMs: 5_000 }) });
    const { machine, run, take, drain } = await begin(built, own);
    await run(({ work }) => [1, 2].map((n) => work.inOrder("a", mail(n))));
    await (await take())?.fail("503");
    expect(await drain()).toEqual([]);
    await machine.advance(5_000);
    expect(await drain()).toEqual(["1", "2"]);
  });

  test("keeps new jobs out when the failed ones take too much memory", async () => {
    const { run, take, operator } = await begin(built, {}, { limits: { workPendingBytesMax: 100 } });
    await run(({ work }) => work.add(mail("ann")));
    await (await take())?.fail("503");
    await expect(run(({ work }) => work.add(mail("bob")))).rejects.toThrow("too many jobs have failed");
    await operator.drop({ workId: jobId(1) });
    expect(await run(({ work }) => work.add(mail("bob")))).toBe(jobId(2));
  });
});

test.each([1_000, 120_000])("a retry of a job in its pause comes after its own delay of %i ms", async (delayMs) => {
  const { machine, run, take, drain } = await begin(built, withMail({ attemptsMax: 2, retryAfterMs: 60_000 }));
  await run(({ work }) => work.add(mail(1)));
  await (await take())?.fail("503");
  expect(await run(({ work }) => work.retry(jobId(1), { delayMs }))).toBe(true);
  await machine.advance(delayMs - 1);
  expect(await drain()).toEqual([]);
  await machine.advance(1);
  expect(await drain()).toEqual(["1"]);
});

describe("a handler that throws", () => {
  const note = ({ tables }: Pick<Context, "tables">, text: string) => {
    tables.counts.put(count(1, { mail: text }));
    if (tables.counts.has(0)) throw new Error("not now");
  };
  const own = withMail({
    done: (_, { receipt }, context) => note(context, `${receipt} ${context.session.user} ${context.attempt}`),
    failed: (_, problem, context) => note(context, problem),
  });

  test.each([
    ["done", { result: SENT }, "r1 ann 1", []],
    ["failed", { problem: "503" }, "503", ["1 handled"]],
  ])("%s is called again without another attempt, and holds up its line", async (handler, kept, text, left) => {
    const { machine, run, take, jobs, rows } = await begin(built, own);
    await run(({ work, tables }) => [
      tables.counts.put(count(0)),
      work.inOrder("a", mail(1)),
      work.inOrder("a", mail(2)),
    ]);
    const attempt = await take();
    await (handler === "done" ? attempt?.done(SENT) : attempt?.fail("503"));
    await machine.advance(1_000);
    expect(jobs()).toMatchObject([
      { state: "failed", line: "a", throws: 2, error: "Error: not now", ...kept },
      { state: "queued" },
    ]);
    await run(({ tables }) => tables.counts.delete(0));
    await machine.advance(2_000);
    expect([rows("counts")[0]?.["mail"], states(jobs())]).toEqual([text, [...left, "2 waiting"]]);
  });

  test("keeps a job and a result that no chunk of a snapshot can hold together", async () => {
    const long = "x".repeat(limits.payloadBytesMax - 100);
    const { run, take, jobs } = await begin(built, withMail({ done: () => JSON.parse("{") }));
    await run(({ work }) => work.add(mail(long)));
    await (await take())?.done({ type: "Sent", receipt: long });
    expect(states(jobs())).toEqual(["1 failed"]);
  });

  test.each([false, true])("fails the attempt by reject (at a later call: %s)", async (isLater) => {
    const rejecting = withMail({
      attemptsMax: 2,
      done(_, __, context) {
        note(context, "undone");
        context.reject("no receipt");
      },
    });
    const { machine, run, take, jobs, rows } = await begin(built, rejecting);
    await run(({ work }) => work.add(mail(1)));
    for (const attempt of [1, 2]) {
      if (isLater) await run(({ tables }) => tables.counts.put(count(0)));
      const taken = await take();
      expect(taken?.attempt).toBe(attempt);
      await taken?.done(SENT);
      await run(({ tables }) => tables.counts.delete(0));
      await machine.advance(2_000);
    }
    expect([jobs(), rows("counts")]).toMatchObject([[{ state: "failed", attempts: 2, problem: "no receipt" }], []]);
  });
});

describe("lines", () => {
  test("a failed job holds up only its own line, until it is dropped", async () => {
    const { run, take, drain, operator } = await begin(built);
    await run(({ work }) => ["a1", "a2", "b1", "b2", "a3"].map((to) => work.inOrder(to.charAt(0), mail(to))));
    await (await take())?.fail("503");
    expect(await drain()).toEqual(["b1", "b2"]);
    await operator.drop({ workId: jobId(1) });
    expect(await drain()).toEqual(["a2", "a3"]);
  });

  test("any job of a line can be cancelled, also in the command that adds it", async () => {
    const { run, drain, jobs } = await begin(built);
    const cancelled = await run(({ work }) => {
      for (const n of [1, 2, 3, 4, 5]) work.inOrder("a", mail(n));
      return [
        work.cancel(jobId(3)),
        work.cancel(jobId(1)),
        work.cancel(jobId(2)),
        work.cancel(jobId(2)),
        work.add(mail(6)),
      ];
    });
    expect(cancelled).toEqual([true, true, true, false, jobId(6)]);
    expect([await drain(), jobs()]).toEqual([["4", "5", "6"], []]);
  });

  test("a line goes on in a full queue, and a new line is refused there", async () => {
    const { run, drain } = await begin(built, {}, { limits: { workPendingMax: 1 } });
    await run(({ work }) => [1, 2, 3].map((n) => work.inOrder("a", mail(n))));
    await expect(run(({ work }) => work.inOrder("b", mail(4)))).rejects.toThrow("too much work is waiting");
    expect(await drain()).toEqual(["1", "2", "3"]);
  });

  test("combine makes one job of several, and a job runs alone if it throws", async () => {
    const own = withMail({
      combineMax: 3,
      combine(pieces) {
        if (pieces[0]?.["to"] === "5") throw new Error("not 5");
        return mail(pieces.map(({ to }) => to).join("+"));
      },
    });
    const { run, drain } = await begin(built, own);
    await run(({ work }) => [1, 2, 3, 4, 5, 6, 7].map((n) => work.inOrder("a", mail(n))));
    expect(await drain()).toEqual(["1", "2+3+4", "5", "6+7"]);
  });

  test("a job runs alone if combine is async, and the rejection does not end the process", async () => {
    const { run, drain } = await begin(built, withMail({ combine: () => Promise.reject(new Error("late")) as never }));
    await run(({ work }) => [1, 2, 3].map((n) => work.inOrder("a", mail(n))));
    expect(await drain()).toEqual(["1", "2", "3"]);
  });

  test("no id of a part cancels a combined job", async () => {
    const { run, drain } = await begin(built, withMail({ combine: (all) => mail(all.map(({ to }) => to).join("+")) }));
    await run(({ work }) => [1, 2, 3].map((n) => work.inOrder("a", mail(n))));
    expect(await run(({ work }) => [1, 2, 3].map((n) => work.cancel(jobId(n))))).toEqual([true, false, false]);
    expect(await drain()).toEqual(["2+3"]);
  });

  test("take no options", async () => {
    const { run } = await begin(built);
    const adding = run(({ work }) => Reflect.apply(work.inOrder, work, ["a", mail(1), { delayMs: 5 }]));
    await expect(adding).rejects.toThrow("takes no options");
  });
});

test("an operator ends the pause of a job, and drop leaves a live job alone", async () => {
  const { run, drain, operator } = await begin(built);
  await run(({ work }) => [1, 2].map((n) => work.add(mail(n), { delayMs: DAY_MS })));
  expect(await operator.drop({ workId: jobId(1) })).toBe(false);
  expect(await operator.cancel({ workId: jobId(2) })).toBe(true);
  expect([await operator.retry({ workId: jobId(1) }), await operator.retry({ workId: jobId(2) })]).toEqual([
    true,
    false,
  ]);
  expect(await drain()).toEqual(["1"]);
});
