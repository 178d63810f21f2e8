/** What the replicated state does when a state machine exceeds a limit, or calls its context in a wrong way. */
import { describe, expect, test } from "vitest";
import { limits } from "../../../runtime/limits.ts";
import type { ReplicatedLimits } from "../../../runtime/protocol/replicated/limits.ts";
import type { ApplyContext, CommandContext, QueryContext } from "../../../runtime/protocol/replicated/state-machine.ts";
import { OPERATOR_SESSION } from "../../../runtime/protocol/replicated/system-port.ts";
import { runQuery } from "../../../runtime/protocol/server/query-run.ts";
import { answersOf, mistakesOf, ScriptedTable, session } from "../../support/scripted-table.ts";

const bytes = (length: number) => () => new Uint8Array(length);

describe.each([1, 2] as const)("in format %i", (format) => {
  /** Applies one command that runs `use`. Its answer is the JSON of what `use` returns. */
  function apply(use: (context: CommandContext) => unknown, own: Partial<ReplicatedLimits> = {}) {
    const stage = new ScriptedTable(own, { apply: (_, context) => Buffer.from(JSON.stringify(use(context) ?? null)) });
    stage.format = format;
    const effects = stage.entry(session("a"), stage.command("a", []));
    return { answers: answersOf(effects), mistakes: mistakesOf(effects), jobs: [...stage.replicated.jobs.jobs()] };
  }

  test.each<[string, (context: CommandContext) => unknown]>([
    [`${limits.payloadBytesMax + 1} bytes`, ({ work }) => work.add("a", bytes(limits.payloadBytesMax + 1))],
    [
      `${limits.capabilityBytesMax + 1} bytes`,
      ({ work }) => work.add("a".repeat(limits.capabilityBytesMax + 1), bytes(0)),
    ],
    ["not number", ({ changed }) => changed(1 as never)],
    ["not object", ({ changed }) => changed("topic", [] as never)],
    ["addToDigest", ({ addToDigest }) => addToDigest("text" as never)],
  ])("a wrong argument is a bug that refuses the command: %s", (text, use) => {
    expect(apply(use)).toMatchObject({ mistakes: [expect.stringContaining(text)], jobs: [] });
  });

  test("a job that would exceed the bytes of all jobs is not added, and one that just fits is", () => {
    const add = ({ work }: ApplyContext) => [6, 5, 4].map((length) => work.add("a", bytes(length)) !== undefined);
    expect(apply(add, { workPendingBytesMax: 10 }).answers).toEqual(["[true,false,true]"]);
  });

  test("a server request that does not fit into the outbox is not sent", () => {
    const send = ({ send }: ApplyContext) => [1, 2, 3].map(() => send("a", new Uint8Array(1)));
    expect(apply(send, { serverRequestsPendingMax: 2 }).answers).toEqual(["[true,true,false]"]);
  });

  test("an unknown job cannot be cancelled", () => {
    expect(apply(({ work }) => work.cancel(7)).answers).toEqual(["false"]);
  });
});

test("a job is not added by the function that creates the payload of another, because both would get one id", () => {
  const apply = (_: Uint8Array, { work }: ApplyContext) => {
    work.add("a", () => Uint8Array.of(work.add("b", bytes(0)) ?? 0));
    return new Uint8Array(0);
  };
  const stage = new ScriptedTable({}, { apply });
  expect(mistakesOf(stage.entry(session("a"), stage.command("a", [])))).toEqual([
    expect.stringContaining("must not add"),
  ]);
  expect([...stage.replicated.jobs.jobs()]).toEqual([]);
});

test("a timer cannot complete a job, because no session calls it", () => {
  const completed: boolean[] = [];
  const stage = new ScriptedTable({}, { timerFired: (_, { work }) => void completed.push(work.complete(1)) });
  const steps = [
    ["add", "mail"],
    ["set", "t", 1],
  ] as const;
  stage.entry(session("a", ["mail"]), stage.command("a", steps));
  stage.wake(1);
  expect([completed, [...stage.replicated.jobs.jobs()].length]).toEqual([[false], 1]);
});

test("a job that workFailed of another one cancels does not fail too when their worker's session ends", () => {
  const failed: unknown[] = [];
  const stage = new ScriptedTable(
    {},
    { workFailed: (_job, _why, { work, workId }) => void failed.push([workId, work.cancel(2)]) },
  );
  const add = ["add", "mail", { attemptsMax: 1 }] as const;
  stage.entry(session("a"), session("worker", ["mail"], 2), stage.command("a", [add, add]));
  expect(stage.attemptsOf("worker")).toEqual(["1/1", "2/1"]);
  stage.entry({ type: "CloseSession", sessionId: "worker", reason: "Expired" });
  expect([failed, [...stage.replicated.jobs.jobs()]]).toEqual([[[1, true]], []]);
});

test("an admin command does nothing to a state machine without system tables", () => {
  const stage = new ScriptedTable();
  expect(stage.entry(stage.command(OPERATOR_SESSION, [["add", "mail"]]))).toEqual([]);
  expect([stage.replicated.lastAdminCommand, [...stage.replicated.jobs.jobs()]]).toEqual([undefined, []]);
});

describe("a query", () => {
  function run(sessionId: string, ...args: readonly unknown[]) {
    function query(payload: Uint8Array, context?: QueryContext): Uint8Array {
      context?.dependOn(...(args as [string]));
      return payload;
    }
    const stage = new ScriptedTable({}, { query });
    stage.entry(session("a"));
    return runQuery(stage.replicated, { report() {} }, Uint8Array.of(1), { sessionId, caller: undefined }).outcome;
  }

  test.each([[1], ["rows", { from: 1 }], ["rows", { to: 1 }]])("is refused if it depends on %j %j", (...args) => {
    expect(run("a", ...args)).toMatchObject({ type: "InvalidRequest" });
  });

  test("runs only for a session that exists", () => {
    expect([run("a", "rows"), run("gone", "rows")]).toEqual([Uint8Array.of(1), { type: "SessionExpired" }]);
  });
});

test("a snapshot view that gets an error passes it on, and ends", () => {
  const stage = new ScriptedTable();
  stage.entry(session("a"));
  const view = stage.replicated.snapshot();
  expect(() => view.throw(new RangeError())).toThrow(RangeError);
  expect([...view]).toEqual([]);
});
