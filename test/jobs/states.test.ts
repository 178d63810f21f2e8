import { jobState } from "hawser/service";
import { describe, expect, test } from "vitest";
import { begin, type Club, mail, REFUSE } from "../support/club.ts";
import { positionOf, testId } from "../support/ids.ts";
import { built, combining, SENT, withJobs } from "./post-office.ts";

const stateOf = ({ run }: Club, workId: number) => run(({ work }) => jobState(work, workId));
const cancels = ({ run }: Club, workId: number) => run(({ work }) => work.cancel(workId, { unlessStarted: true }));
const states = ({ jobs }: Club) => jobs().map(({ workId, state }) => `${positionOf(workId)} ${state}`);

test("a mistake in the arguments cannot cancel a running job, or make it seem ended", async () => {
  const club = await begin(built, withJobs());
  await club.run(({ work }) => work.add(mail(1), { key: "own" }));
  await club.take();
  await expect(club.run(({ work }) => work.cancel(testId(1), true as never))).rejects.toThrow("must be an object");
  await expect(stateOf(club, "1" as never)).rejects.toThrow("jobState needs a number");
  expect(club.jobs()).toMatchObject([{ state: "running", key: "own" }]);
});

describe("jobState", () => {
  test("follows a job through all its states", async () => {
    const club = await begin(built, withJobs({ attemptsMax: 2, retryAfterMs: 10, delayMs: 5 }));
    const seen: unknown[] = [];
    const look = async () => seen.push(Object.values((await stateOf(club, testId(2))) ?? {}).join(" "));
    await club.run(({ work }) => [work.inOrder("x", mail(1)), work.inOrder("x", mail(2))]);
    await look();
    await club.run(({ work }) => work.cancel(testId(1)));
    await look();
    for (const pauseMs of [5, 10]) {
      await club.machine.advance(pauseMs);
      await look();
      const attempt = await club.take();
      await look();
      await attempt?.fail("503");
      await look();
    }
    await club.operator.drop({ workId: testId(2) });
    await look();
    expect(seen).toEqual([
      ...["queued 0 false", "delayed 0 false", "waiting 0 false", "running 1 true", "delayed 1 true"],
      ...["waiting 1 true", "running 2 true", "failed 2 true", ""],
    ]);
  });

  test("sees what the same handler has done", async () => {
    const { run } = await begin(built, withJobs());
    const seen = await run(({ work }) => {
      const [now, later] = [work.add(mail(1)), work.add(mail(2), { delayMs: 1 })];
      return [
        jobState(work, now)?.state,
        jobState(work, later)?.state,
        work.cancel(now, { unlessStarted: true }),
        jobState(work, now),
      ];
    });
    expect(seen).toEqual(["waiting", "delayed", true, undefined]);
  });

  test("says that a job is done while the handler of its result throws", async () => {
    const club = await begin(built, withJobs({ done: () => JSON.parse("{") }));
    await club.run(({ work }) => work.add(mail(1)));
    await (await club.take())?.done(SENT);
    expect([await stateOf(club, testId(1)), await cancels(club, testId(1))]).toEqual([
      { state: "done", attempts: 1, mayHaveRun: true },
      false,
    ]);
  });

  test.each([0, 1, testId(99), -1, 1.5, Number.NaN])("knows no job %s", async (workId) => {
    const club = await begin(built, withJobs());
    await club.run(({ work }) => work.add(mail(1)));
    expect([await stateOf(club, workId), await cancels(club, workId)]).toEqual([undefined, false]);
  });
});

test("a misspelt option of cancel is refused, because it would cancel a job that runs", async () => {
  const { run } = await begin(built, withJobs());
  await expect(run(({ work }) => work.cancel(testId(1), { unlessBegun: true } as never))).rejects.toThrow(
    "unlessBegun",
  );
});

describe("an own key", () => {
  test("stays through a failure and an operator's retry", async () => {
    const { run, take, operator } = await begin(built, withJobs());
    await run(({ work }) => work.add(mail(1), { key: "k", timeoutMs: 5 }));
    const first = await take();
    await first?.fail("503");
    await operator.retry({ workId: testId(1) });
    expect([first?.workKey, (await take())?.workKey]).toEqual(["k", "k"]);
  });

  test("of a refused command does not pass to the job that gets its id", async () => {
    const { run, take } = await begin(built, withJobs());
    await run(({ work }) => work.add(mail(1), { key: "k" }) && REFUSE);
    await run(({ work }) => work.add(mail(2)));
    expect((await take())?.workKey).toMatch(new RegExp(`-${testId(1)}$`));
  });

  test.each(["", " k", "k ", "größe", "a\r\nb", "k".repeat(256), 7 as never])("%j is refused", async (key) => {
    const { run, jobs } = await begin(built, withJobs());
    await expect(run(({ work }) => work.add(mail(1), { key }))).rejects.toThrow("1 to 255 printable characters");
    expect(jobs()).toEqual([]);
  });
});

describe("a combined job", () => {
  /** Job 6 stands for the jobs 2 to 5. Job 7 waits behind it. */
  async function combined(options = {}): Promise<Club> {
    const club = await begin(built, withJobs({ ...combining, ...options }));
    await club.run(({ work }) => [1, 2, 3, 4, 5].map((to) => work.inOrder("x", mail(to), { key: `k${to}` })));
    await (await club.take())?.done(SENT);
    await club.run(({ work }) => work.inOrder("x", mail(7)));
    return club;
  }

  test("is listed with its parts and their keys", async () => {
    const [job] = (await combined()).jobs();
    expect(job?.parts).toEqual([2, 3, 4, 5].map((to) => ({ workId: testId(to), key: `k${to}` })));
  });

  test("with custom keys waits for a worker that gets them, as on a server", async () => {
    const club = await combined();
    await club.machine.session({ capabilities: { [mail(1).type]: "1" } });
    expect(states(club)).toContain("6 waiting");
  });

  test("lends its state to its parts, which cannot be cancelled", async () => {
    const club = await combined();
    expect(await stateOf(club, testId(3))).toEqual({
      state: "waiting",
      attempts: 0,
      mayHaveRun: false,
      partOf: testId(6),
    });
    expect([await cancels(club, testId(3)), (await club.take())?.partKeys]).toEqual([false, ["k2", "k3", "k4", "k5"]]);
  });

  test("is split when it fails, so that only the bad part fails", async () => {
    const failed: unknown[] = [];
    const club = await combined({ splitOnFailure: true, failed: ({ to }: { to: string }) => void failed.push(to) });
    const done: unknown[] = [];
    for (let attempt = await club.take(); attempt !== undefined; attempt = await club.take()) {
      if (String(attempt.piece["to"]).includes("4")) await attempt.fail("bad");
      else if (await attempt.done(SENT)) done.push(`${positionOf(attempt.workId)} ${attempt.workKey?.slice(-2)}`);
    }
    expect([done, new Set(failed)]).toEqual([["2 k2", "3 k3", "5 k5", "7 07"], new Set(["4"])]);
  });

  test("is split by an operator only after it has failed. Its parts may have run then", async () => {
    const club = await combined();
    const attempt = await club.take();
    expect(await club.operator.retry({ workId: testId(6), split: true })).toBe(false);
    await attempt?.fail("bad");
    expect([await club.operator.retry({ workId: testId(6), split: true }), await cancels(club, testId(4))]).toEqual([
      true,
      false,
    ]);
    expect(states(club)).toEqual(["2 waiting", "3 queued", "4 queued", "5 queued", "7 queued"]);
    await (await club.take())?.fail("bad");
    expect([
      await club.operator.retry({ workId: testId(2), split: true }),
      await club.run(({ work }) => work.cancel(testId(4))),
    ]).toEqual([false, true]);
  });
});
