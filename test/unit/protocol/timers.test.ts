import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import type { ApplyContext } from "../../../runtime/protocol/replicated/state-machine.ts";
import { answersOf, mistakesOf, ScriptedTable, type Step, session } from "../../support/scripted-table.ts";

function opened(...options: ConstructorParameters<typeof ScriptedTable>) {
  const stage = new ScriptedTable(...options);
  stage.entry(session("s"));
  const effectsOf = (steps: Step[]) => stage.entry(stage.command("s", steps));
  return {
    stage,
    submit: (...steps: Step[]) => answersOf(effectsOf(steps))[0],
    mistakeOf: (...steps: Step[]) => mistakesOf(effectsOf(steps))[0],
  };
}

test("timers fire once, never early, by time and then by name", () => {
  const { stage, submit } = opened();
  submit(["set", "b", 10], ["set", "c", 9.1], ["set", "a", 10], ["set", "z", 5], ["set", "z", 11]);
  stage.wake(9);
  expect([stage.news(), stage.replicated.nextDeadlineUnixMs]).toEqual([[], 1_010]);
  stage.restart();
  stage.wake(100);
  stage.wake(100);
  expect([stage.news(), stage.replicated.nextDeadlineUnixMs]).toEqual([
    ["fired a", "fired b", "fired c", "fired z"],
    undefined,
  ]);
});

test("a snapshot that is restored into a running state replaces its timers", () => {
  const { stage, submit } = opened();
  submit(["set", "kept", 20]);
  const [index, records] = [stage.replicated.appliedIndex, [...stage.replicated.snapshot()]];
  submit(["set", "dropped", 10]);
  stage.replicated.restore(index, records);
  stage.wake(100);
  expect(stage.news()).toEqual(["fired kept"]);
});

test("a command does not see a timer that is overdue", () => {
  const { stage, submit } = opened();
  submit(["set", "a", 10]);
  stage.now += 10;
  expect([submit(["cancel", "a"]), stage.news()]).toEqual([expect.stringMatching(/false]$/), ["fired a"]]);
});

test("a timer that sets itself for the past fires once in each entry", () => {
  let count = 0;
  const { stage, submit } = opened({}, { timerFired: (name, { timers }) => timers.set(name, -++count) });
  submit(["set", "a", -5]);
  stage.wake(0);
  expect(count).toBe(0);
  stage.wake(1_000);
  expect([count, stage.replicated.nextDeadlineUnixMs]).toEqual([1, stage.now + 1]);
});

test("a timer that an earlier one cancels in the same entry does not fire", () => {
  const fired: string[] = [];
  const { stage, submit } = opened(
    {},
    { timerFired: (name, { timers }) => void fired.push(`${name} ${timers.cancel("b")}`) },
  );
  submit(["set", "a", 1], ["set", "b", 1]);
  stage.wake(1);
  expect(fired).toEqual(["a true"]);
});

test("an entry fires a limited number, and the deadline stays due for the rest", () => {
  const { stage, submit } = opened({ deadlinesPerEntryMax: 2 });
  submit(["set", "a", 1], ["set", "b", 1], ["set", "c", 1]);
  stage.wake(5);
  expect([stage.news().length, stage.replicated.nextDeadlineUnixMs]).toEqual([2, 1_001]);
  stage.wake(0);
  expect(stage.news()).toEqual(["fired c"]);
});

test("no timer fires in a roll call, or in a store that has moved", () => {
  const { stage, submit } = opened();
  submit(["set", "a", 1]);
  stage.now += 5;
  stage.service({ type: "RollCall" });
  stage.entry();
  stage.service({ type: "Retire" });
  stage.wake(1);
  expect([stage.news(), stage.replicated.nextDeadlineUnixMs, stage.replicated.figures.timers]).toEqual([
    [],
    undefined,
    1,
  ]);
});

test("an error in timerFired is reported, and the timer is gone", () => {
  const { stage, submit } = opened({}, { timerFired: async () => {} });
  submit(["set", "a", 1]);
  expect(stage.wake(1)).toMatchObject([{ type: "stateMachineError", event: "timerFired" }]);
  expect(stage.replicated.figures).toMatchObject({ timers: 0, timerBytes: 0 });
});

test("the limit in bytes refuses new timers, but lets them be moved and exchanged", () => {
  const { stage, submit } = opened({ timersBytesMax: 2 * 129 });
  expect(submit(["set", "a", 1], ["set", "b", 1], ["set", "c", 1])).toContain("no room for another timer");
  submit(["set", "a", 1], ["set", "b", 1]);
  submit(["set", "a", 2], ["cancel", "b"], ["set", "c", 1]);
  stage.wake(5);
  expect(stage.news()).toEqual(["fired c", "fired a"]);
});

test.each([
  ["\ud800", 1, "half of a surrogate pair"],
  ["é".repeat(513), 1, "1026 bytes, the limit is 1024"],
  [7, 1, "must be a string, not number"],
  ["a", Number.NaN, "not NaN"],
  ["a", Number.POSITIVE_INFINITY, "not Infinity"],
  ["a", new Date(5), "not object"],
])("a wrong timer is refused: %#", (name, at, problem) => {
  const apply = (_command: Uint8Array, { timers }: ApplyContext) => timers.set(name as string, at as number) as never;
  expect(opened({}, { apply }).mistakeOf()).toContain(problem);
});

test("a name comes back from a snapshot as it was, also with a byte order mark", () => {
  const { stage, submit } = opened();
  const names = ["", "\0", "\ufeffa", "🎟"];
  submit(...names.map((name, position): Step => ["set", name, position + 1]));
  stage.restart();
  stage.wake(9);
  expect(stage.news()).toEqual(names.map((name) => `fired ${name}`));
});

test("a state machine without timerFired cannot set a timer", () => {
  expect(opened({}, { timerFired: undefined as never }).mistakeOf(["set", "a", 1])).toContain(
    "must have the method timerFired",
  );
});

test("a context sets no timer after its call", () => {
  let old: ApplyContext | undefined;
  const { submit, mistakeOf } = opened(
    {},
    {
      apply: (_command, context) => {
        old?.timers.set("a", 1);
        old = context;
        return new Uint8Array();
      },
    },
  );
  submit();
  expect(mistakeOf()).toContain("only during the call");
  expect(() => old?.changed("a")).toThrow("only during the call");
});

test("format 1 says how to upgrade", () => {
  const stage = new ScriptedTable();
  stage.format = 1;
  stage.entry(session("s"));
  const commands: Step[][] = [[["set", "a", 1]], [["add", "a", {}]], [["add", "a"], ["discard"]]];
  for (const steps of commands)
    expect(answersOf(stage.entry(stage.command("s", steps)))[0]).toContain("hawser upgrade");
});

test("an entry's changes name its topics and keys", () => {
  const { stage, submit } = opened(
    {},
    {
      apply: (_command, { changed }) => {
        for (const [topic, key] of [["a", "1"], ["a", "2"], ["b", "1"], ["b"], ["b", "2"]] as const)
          changed(topic, key);
        return new Uint8Array();
      },
    },
  );
  submit();
  expect(stage.replicated.changes).toEqual({
    hasCalls: true,
    topics: new Map([
      ["a", new Set(["1", "2"])],
      ["b", undefined],
    ]),
  });
  stage.wake(1);
  expect(stage.replicated.changes).toEqual({ hasCalls: false, topics: new Map() });
});

test("the digest has the bytes that the schema of the log describes", () => {
  const { stage } = opened(
    {},
    {
      apply: (_command, { timers, work, addToDigest }) => {
        addToDigest(Buffer.from("row"));
        timers.set("t", 1_005);
        timers.set("u", 1_005);
        timers.cancel("u");
        work.add("c", () => Buffer.from("p"), { attemptsMax: 2, timeoutMs: 3, retryAfterMs: 4, retryAfterMaxMs: 5 });
        return Buffer.from("ok");
      },
    },
  );
  const part = (kind: number, value: number | string) => {
    const head = Buffer.of(kind, 0, 0, 0, 0);
    head.writeUInt32BE(typeof value === "string" ? value.length : value, 1);
    return Buffer.concat([head, Buffer.from(typeof value === "string" ? value : "")]);
  };
  const expectDigest = (...parts: [number, number | string][]) =>
    expect(stage.replicated.service.checks.unchecked.at(-1)?.digest).toBe(
      crc32(Buffer.concat(parts.map((each) => part(...each)))),
    );
  const key = { name: "k", keptFor: 99 };
  stage.entry(stage.take("s", "c", 1), stage.command("s", [], { key }));
  expectDigest(
    [14, "row"],
    [7, "t"],
    [7, 1_005],
    [7, "u"],
    [7, 1_005],
    [8, "u"],
    [5, "c"],
    [5, "p"],
    [10, 2],
    [10, 3],
    [10, 4],
    [10, 5],
    [10, 0],
    [1, "ok"],
    [12, 2],
  );
  stage.now += 5;
  stage.entry(stage.command("s", [], { key }), stage.command("s", [["throw"]], { key }));
  expectDigest([9, "t"], [11, 1], [11, 1], [12, 2], [13, 1]);
});
