import { describe, expect, test } from "vitest";
import type { WorkOptions } from "../../../runtime/protocol/replicated/state-machine.ts";
import { answersOf, done, mistakesOf, ScriptedTable, type Step, session } from "../../support/scripted-table.ts";

const POLICY = { attemptsMax: 3, timeoutMs: 100, retryAfterMs: 10 };
const FAILED = { type: "Failed", problem: "down" } as const;

class Stage extends ScriptedTable {
  add(count = 1, options: WorkOptions = POLICY, capability = "a"): string | undefined {
    const steps = Array.from({ length: count }, (): Step => ["add", capability, options]);
    return answersOf(this.entry(session("boss"), this.command("boss", steps)))[0];
  }

  finish(...parts: Parameters<ScriptedTable["report"]>): string | undefined {
    return answersOf(this.entry(this.report(...parts)))[0];
  }

  end(sessionId: string, reason: "Expired" | "ClientShutdown" = "Expired"): void {
    this.entry({ type: "CloseSession", sessionId, reason });
  }

  get pauseMs(): number {
    return (this.replicated.nextDeadlineUnixMs ?? Number.NaN) - this.now;
  }
}

function withWorker(jobsMax = 1, ...options: ConstructorParameters<typeof ScriptedTable>): Stage {
  const stage = new Stage(...options);
  stage.entry(session("w", ["a", "b"], jobsMax));
  return stage;
}

test("a job waits for its delay, pauses ever longer up to a limit, and fails once", () => {
  const stage = withWorker();
  stage.add(1, { ...POLICY, attemptsMax: 5, delayMs: 7, retryAfterMaxMs: 50 });
  const pauses = [1, 2, 3, 4, 5].map((attempt) => {
    const { pauseMs } = stage;
    stage.wake(pauseMs - 1);
    expect(stage.replicated.figures.work.get("a")).toEqual({ delayed: 1, waiting: 0, running: 0 });
    stage.restart();
    expect(stage.wake(1)).toMatchObject([{ type: "assigned", attempt: { attempt, endsAtUnixMs: stage.now + 100 } }]);
    stage.finish("w", 1, attempt, FAILED);
    return pauseMs;
  });
  stage.restart();
  expect([pauses, stage.news()]).toEqual([[7, 10, 20, 40, 50], ["failed 1: down"]]);
  expect(stage.replicated.figures).toMatchObject({ workFailed: 1, work: new Map() });
});

test.each([0, 10])(
  "a pause that begins with %i ms stays at its limit through any number of attempts",
  (retryAfterMs) => {
    const stage = withWorker(
      1,
      {},
      {
        apply: (command, { work }) => {
          work.add("a", () => command, { attemptsMax: Number.POSITIVE_INFINITY, retryAfterMs });
          return command;
        },
      },
    );
    stage.add();
    const start = stage.now;
    for (let attempt = 1; attempt <= 1_100; attempt++) {
      expect(stage.finish("w", 1, attempt, FAILED)).toBe("");
      if (retryAfterMs > 0) stage.wake(stage.pauseMs);
    }
    expect(stage.now - start).toBe(retryAfterMs && 10 * (2 ** 19 - 1) + 1_081 * 3_600_000);
  },
);

test("the time limit does not run while no worker is there", () => {
  const stage = new Stage();
  stage.add();
  stage.wake(1e9);
  stage.entry(session("w", ["a"], 1));
  expect([stage.attemptsOf("w"), stage.pauseMs]).toEqual([["1/1"], 100]);
});

test("only the holder's report on the running attempt counts", () => {
  const stage = withWorker();
  stage.add();
  stage.finish("w", 1, 1, FAILED);
  stage.wake(10);
  const answers = [
    stage.finish("w", 1, 1, done()),
    stage.finish("boss", 1, 2, done(), true),
    stage.finish("w", 9, 1, done()),
  ];
  expect([...answers, stage.finish("w", 1, 2, done()), stage.finish("w", 1, 2, done())]).toEqual([
    "AttemptOver",
    "AttemptOver",
    "AttemptOver",
    "",
    "AttemptOver",
  ]);
  expect(stage.news()).toEqual(["done 1"]);
});

test("a throw in workDone fails the attempt, and drops what the call has done", () => {
  const stage = withWorker(
    1,
    {},
    {
      workDone: (_job, _result, { timers }) => {
        timers.set("a", 5);
        throw new Error("wrong amount");
      },
    },
  );
  stage.add(1, { attemptsMax: 1 });
  stage.finish("w", 1, 1, done());
  expect([stage.news(), stage.replicated.figures.timers]).toEqual([["failed 1: wrong amount"], 0]);
});

test("a worker's number of jobs covers all its capabilities, oldest job first", () => {
  const stage = withWorker(2);
  for (const capability of ["a", "a", "b", "a"]) stage.add(1, POLICY, capability);
  expect(stage.attemptsOf("w")).toEqual(["1/1", "2/1"]);
  stage.finish("w", 1, 1, done());
  expect(stage.attemptsOf("w")).toEqual(["2/1", "3/1"]);
});

test("a worker may take more than the default, and its number also holds for work without options", () => {
  const stage = withWorker(200);
  stage.add(300);
  expect(stage.attemptsOf("w")).toHaveLength(200);
  const small = withWorker(1);
  small.entry(
    small.command("w", [
      ["add", "a"],
      ["add", "a"],
    ]),
  );
  expect(small.replicated.sessions.get("w")?.outbox).toHaveLength(1);
});

test("a worker of an older version gets server requests, and ends a job by a command", () => {
  const stage = new Stage();
  stage.entry(session("old", ["a"]));
  stage.add();
  expect([stage.replicated.sessions.get("old")?.outbox.length, stage.attemptsOf("old")]).toEqual([1, []]);
  expect(answersOf(stage.entry(stage.command("old", [["complete", 1]])))[0]).toMatch(/true]$/);
  expect(stage.replicated.nextDeadlineUnixMs).toBeUndefined();
});

describe("a worker that dies", () => {
  test.each([2, 3, 5, 10])("of a job with %i attempts takes no good job with it", (attemptsMax) => {
    const stage = new Stage();
    stage.add(40, { ...POLICY, attemptsMax });
    for (let life = 0; life < 100 && stage.replicated.figures.work.size > 0; life++) {
      const worker = `w${life}`;
      stage.now += 1e6;
      stage.entry(session(worker, ["a"], 16));
      for (
        let held = stage.replicated.attemptsOf(worker);
        held[0] && held.every(({ workId }) => workId !== 3);
        held = stage.replicated.attemptsOf(worker)
      ) {
        stage.finish(worker, held[0].workId, held[0].attempt, done());
      }
      stage.end(worker);
    }
    const news = stage.news();
    expect([news.length, news.filter((line) => !line.startsWith("done"))]).toEqual([
      40,
      ["failed 3: the worker's session has ended (Expired)"],
    ]);
  });

  test("once does not slow its jobs down", () => {
    const stage = withWorker(16);
    stage.add(16);
    stage.end("w");
    stage.now += 10;
    stage.entry(session("next", ["a"], 16));
    expect(stage.attemptsOf("next")).toHaveLength(16);
  });

  test("uses up no further attempts while its session lasts, and one that was only slow gets work again", () => {
    const stage = withWorker();
    stage.add(2);
    for (let count = 0; count < 10; count++) stage.wake(100);
    stage.restart();
    expect([stage.replicated.isSilentWorker("w"), stage.replicated.figures.work.get("a")?.waiting]).toEqual([true, 2]);
    expect([stage.finish("w", 1, 1, done()), stage.attemptsOf("w"), stage.news()]).toEqual([
      "AttemptOver",
      ["1/2"],
      [],
    ]);
  });
});

test("jobs whose worker reports too late are not taken for killers", () => {
  const stage = withWorker(3);
  stage.add(3, { ...POLICY, attemptsMax: 2 });
  stage.wake(100);
  stage.wake(10);
  for (const workId of [1, 2, 3]) stage.finish("w", workId, 1, FAILED);
  expect(stage.attemptsOf("w")).toEqual(["1/2", "2/2", "3/2"]);
});

test("a late report on a job that runs again lets the next suspect begin", () => {
  const stage = withWorker(2);
  stage.add(2, { ...POLICY, attemptsMax: 2 });
  stage.wake(100);
  stage.now += 10;
  stage.entry({ type: "AckServerRequest", sessionId: "w", requestId: 0 });
  expect(stage.attemptsOf("w")).toEqual(["1/2"]);
  stage.finish("w", 1, 1, FAILED);
  expect(stage.attemptsOf("w")).toEqual(["1/2", "2/2"]);
});

test("work that the end of a session adds does not go to that session", () => {
  const stage = withWorker(
    1,
    {},
    { sessionEnded: (_session, _reason, { work }) => void work.add("a", () => Uint8Array.of(), { attemptsMax: 1 }) },
  );
  stage.entry(stage.take("w", "a", 1));
  stage.end("w");
  expect([stage.news(), stage.replicated.figures.work.get("a")]).toEqual([[], { delayed: 0, waiting: 1, running: 0 }]);
});

test("neither a returned job nor a worker that closes costs an attempt", () => {
  const stage = withWorker();
  stage.add(1, { attemptsMax: 1 });
  stage.finish("w", 1, 1, { type: "Returned" });
  expect(stage.attemptsOf("w")).toEqual([]);
  stage.entry(session("x", ["a"], 1), session("y", ["a"], 1));
  stage.end("x", "ClientShutdown");
  expect([stage.attemptsOf("y"), stage.news()]).toEqual([["1/1"], []]);
});

describe("a gateway", () => {
  test("gets as many jobs as it has asked for, and none without options", () => {
    const stage = new Stage();
    stage.entry(session("g"), stage.command("g", [["add", "a"]]), stage.take("g", "a", 2));
    stage.restart();
    stage.add(3);
    stage.entry(stage.take("g", "b", 1), stage.take("g", "b", 0));
    stage.add(1, POLICY, "b");
    expect(stage.attemptsOf("g")).toEqual(["2/1", "3/1"]);
    expect(answersOf(stage.entry(stage.command("g", [["complete", 2]])))[0]).toMatch(/false]$/);
  });

  test("leaves its jobs to any gateway until their time limit", () => {
    const stage = new Stage();
    stage.add(2, { ...POLICY, attemptsMax: 1 });
    stage.entry(session("g"), session("h"), stage.take("g", "a", 2));
    stage.end("g");
    stage.restart();
    expect([stage.finish("h", 1, 1, done()), stage.finish("h", 1, 1, done(), true)]).toEqual(["AttemptOver", ""]);
    stage.wake(100);
    expect(stage.news()).toEqual(["done 1", "failed 2: the worker has not reported within 100 ms"]);
  });
});

test("a restore gives running jobs out again without counting their attempts, and keeps delays", () => {
  const stage = withWorker();
  stage.add(1, { attemptsMax: 1 });
  stage.add(1, { delayMs: 500 });
  stage.service({ type: "EndSessions", idGap: 1_000 });
  stage.entry(session("x", ["a"], 5));
  expect([stage.attemptsOf("x"), stage.pauseMs, stage.news()]).toEqual([["1/1"], 500, []]);
});

test.each([
  [{ attempts: 3 }, "work has no option attempts"],
  [{ constructor: 3 }, "work has no option constructor"],
  [{ attemptsMax: 0 }, "attemptsMax of work must be a whole number from 1"],
  [{ attemptsMax: 1.5 }, "not 1.5"],
  [{ timeoutMs: 2 ** 32 }, "timeoutMs of work must be a number from 1 to 4294967295"],
  [{ delayMs: "5" }, "not string"],
  [5, "must be an object"],
])("wrong options are refused: %j", (options, problem) => {
  const stage = new Stage();
  const effects = stage.entry(session("boss"), stage.command("boss", [["add", "a", options as WorkOptions]]));
  expect(mistakesOf(effects)).toEqual([expect.stringContaining(problem)]);
});
