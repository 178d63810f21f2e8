import { connect } from "hawser/client";
import { testService } from "hawser/testing";
import { describe, expect, onTestFinished, test } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import type { AnyMessage } from "../support/build-service.ts";
import { begin, clubOf, mail, runner } from "../support/club.ts";
import { positionOf, testId } from "../support/ids.ts";
import { built, combining, type Options, SENT, sms, startPostOffice, withJobs } from "./post-office.ts";

/** The first letters of the types of a backlog, in the order in which a worker with one slot gets them. */
async function orderOf(Mail: Options, Sms: Options, mailCount: number, smsCount: number): Promise<string> {
  const office = await startPostOffice(withJobs(Mail, Sms));
  await office.run(({ work }) => {
    for (let count = 0; count < mailCount + smsCount; count++) work.add((count < mailCount ? mail : sms)(count));
  });
  let order = "";
  const handler = ({ type }: AnyMessage) => {
    order += type[0];
    return SENT;
  };
  const members = { a: office.server.address };
  const worker = await connect({ members, codec: built.clientCodec(1), jobs: { Mail: handler, Sms: handler } });
  onTestFinished(() => worker.close());
  await expect.poll(office.jobs).toEqual([]);
  return order;
}

describe("a worker with two job types", () => {
  test("gets them in turns, although all mails are older", async () => {
    expect(await orderOf({}, {}, 5, 2)).toBe("MSMSMMM");
  });

  test("gets the type with the higher priority first", async () => {
    expect(await orderOf({}, { priority: 1 }, 2, 3)).toBe("SSSMM");
  });

  test("gets every tenth job from the other type, so that a backlog starves nothing", async () => {
    expect(await orderOf({ priority: 1 }, {}, 20, 3)).toBe("MMMMMMMMMSMMMMMMMMMSMMS");
  });

  test("gets the other type while one is at its rate", async () => {
    expect(await orderOf({ priority: 1, attemptsPerSecond: 0.5 }, {}, 2, 2)).toMatch(/^MS/);
  });
});

test("workers that take only a few jobs each starve no type either", async () => {
  const office = await startPostOffice(withJobs({ priority: 1 }));
  await office.run(({ work }) =>
    [sms(0), ...Array.from({ length: 20 }, (_, at) => mail(at))].map((job) => work.add(job)),
  );
  let order = "";
  for (let count = 1; count <= 4; count++) {
    const handler = ({ type }: AnyMessage) => {
      order += type[0];
      return order.length % 3 === 0 ? new Promise<never>(() => {}) : SENT;
    };
    const members = { a: office.server.address };
    await using _ = await connect({ members, codec: built.clientCodec(1), jobs: { Mail: handler, Sms: handler } });
    await expect.poll(() => order.length).toBe(3 * count);
  }
  expect(order).toBe("MMMMMMMMMSMM");
});

test.each(["close", "drain"] as const)("workers that %s during their first job starve no type", async (stop) => {
  const office = await startPostOffice(withJobs({ priority: 1 }));
  await office.run(({ work }) =>
    [sms(0), ...Array.from({ length: 20 }, (_, at) => mail(at))].map((job) => work.add(job)),
  );
  let order = "";
  for (let count = 1; count <= 10; count++) {
    const released = deferred();
    const handler = async ({ type }: AnyMessage) => {
      order += type[0];
      await released.promise;
      return SENT;
    };
    const members = { a: office.server.address };
    const worker = await connect({ members, codec: built.clientCodec(1), jobs: { Mail: handler, Sms: handler } });
    await expect.poll(() => order.length).toBe(count);
    const stopped = worker[stop]();
    released.resolve();
    await stopped;
  }
  expect(order).toBe("MMMMMMMMMS");
});

test("a single poll is refused with advice if the own keys of a job's parts are too long for a header", async () => {
  const office = await startPostOffice(withJobs(combining));
  const key = "k".repeat(255);
  await office.run(({ work }) =>
    work.cancel(Array.from({ length: 60 }, () => work.inOrder("x", mail(1), { key }))[0] ?? 0),
  );
  const answer = await fetch(`${office.url}/work/Mail`, { method: "POST" });
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining("take such jobs by reserve")]);
});

test("a priority that throws is reported, and its job runs with the priority 0", async () => {
  const priority = ({ to }: AnyMessage) => (to === "0" ? JSON.parse("{") : to === "1" ? Number.NaN : -1);
  const office = await startPostOffice(withJobs({ priority }));
  await office.run(({ work }) => [2, 0, 1].map((to) => work.add(mail(to))));
  const order: unknown[] = [];
  const Mail = ({ to }: AnyMessage) => order.push(to) && SENT;
  const worker = await connect({
    members: { a: office.server.address },
    codec: built.clientCodec(1),
    jobs: { Mail } as never,
  });
  onTestFinished(() => worker.close());
  await expect.poll(() => order).toEqual(["0", "1", "2"]);
  const failed = office.reports.flatMap((report) =>
    report.type === "jobPriorityFailed" ? [positionOf(report.workId)] : [],
  );
  expect(failed).toEqual([2, 3]);
});

describe("hawser/testing", () => {
  test("gives jobs by their priority", async () => {
    const { run, drain } = await begin(built, withJobs({ priority: ({ to }) => Number(to) }));
    await run(({ work }) => [1, 3, 2, -1].map((to) => work.add(mail(to))));
    expect(await drain()).toEqual(["3", "2", "1", "-1"]);
  });

  test("fails the test if a priority throws", async () => {
    const make = () => clubOf(built, withJobs({ priority: () => "high" as never }));
    const session = await (await testService(make, { codec: built.clientCodec(1) })).session();
    await expect(runner((command) => session.submit(command))(({ work }) => work.add(mail(1)))).rejects.toThrow(
      "work.Mail.priority has failed",
    );
  });

  test("goes on with the priority 0 if the test expects the error", async () => {
    const priority = ({ to }: AnyMessage) => (to === "1" ? -1 : JSON.parse("{"));
    const { run, drain } = await begin(built, withJobs({ priority }));
    await run(({ work }) => [1, 2].map((to) => work.add(mail(to))));
    expect(await drain()).toEqual(["2", "1"]);
  });

  test("gives no job beyond the concurrency, until an attempt ends", async () => {
    const { machine, run, take } = await begin(built, withJobs({ concurrency: 2, timeoutMs: 1_000 }));
    await run(({ work }) => [1, 2, 3, 4].map((to) => work.add(mail(to))));
    const [first, , third] = [await take(), await take(), await take()];
    await first?.done(SENT);
    expect([third, (await take())?.workId, await take()]).toEqual([undefined, testId(3), undefined]);
    await machine.advance(1_000);
    expect((await take())?.workId).toBe(testId(4));
  });

  test.each([
    [2, 1, 500],
    [1 / 60, 1, 60_000],
    [100, 5, 10],
  ])("at %d a second gives %d at once, and the next after %d ms", async (attemptsPerSecond, burst, waitMs) => {
    const { machine, run, drain } = await begin(built, withJobs({ attemptsPerSecond }));
    await run(({ work }) => Array.from({ length: 20 }, (_, to) => work.add(mail(to))));
    expect(await drain()).toHaveLength(burst);
    await machine.advance(waitMs - 1);
    expect(await drain()).toHaveLength(0);
    await machine.advance(1);
    expect(await drain()).toHaveLength(1);
  });
});

test.each<[Options, string]>([
  [{ priority: Number.NaN }, "priority must be a finite number or a function"],
  [{ priority: "high" as never }, "priority must be a finite number or a function"],
  [{ concurrency: 0 }, "concurrency must be a whole number from 1"],
  [{ concurrency: 1.5 }, "concurrency must be a whole number from 1"],
  [{ attemptsPerSecond: 0 }, "attemptsPerSecond must be a finite number above 0"],
  [{ attemptsPerSecond: "5" as never }, "attemptsPerSecond must be a finite number above 0"],
  [{ splitOnFailure: true }, "splitOnFailure needs combine"],
  [{ ...combining, splitOnFailure: 1 as never }, "splitOnFailure must be true or false"],
])("the options %j are refused", (options, problem) => {
  expect(() => clubOf(built, withJobs(options))).toThrow(`work.Mail: ${problem}`);
});
