import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { answersOf, ScriptedTable, type Step, session } from "../../support/scripted-table.ts";

function opened(...options: ConstructorParameters<typeof ScriptedTable>) {
  const stage = new ScriptedTable(...options);
  stage.entry(
    session("ann1", [], undefined, "user ann"),
    session("ann2", [], undefined, "user ann"),
    session("gateway"),
  );
  const keyed = (sessionId: string, name: string, steps: Step[] = [], caller?: string) =>
    stage.command(sessionId, steps, { key: { name, keptFor: 100 }, caller });
  return { stage, keyed, submit: (...parts: Parameters<typeof keyed>) => answersOf(stage.entry(keyed(...parts)))[0] };
}

test("a key gives its first result in the owner's other sessions, after a restart too, until it expires", () => {
  const { stage, submit } = opened();
  const first = submit("ann1", "k");
  stage.entry({ type: "CloseSession", sessionId: "ann1", reason: "Expired" });
  stage.restart();
  stage.now += 99;
  expect([submit("ann2", "k"), submit("gateway", "k", [], "user ann")]).toEqual([first, first]);
  stage.now += 1;
  expect(submit("ann2", "k")).not.toBe(first);
});

test("owners do not share keys, however their names and keys are cut", () => {
  const { submit } = opened();
  const results = [
    ["user a", "bc"],
    ["user ab", "c"],
    ["", "user abc"],
    ["user b", "bc"],
  ].map(([caller, key = ""]) => submit("gateway", key, [], caller));
  expect(results.map((result) => JSON.parse(result ?? "")[1])).toEqual(["user a", "user ab", null, "user b"]);
});

test("a request that comes again gets its own answer, also when the key has changed its meaning since", () => {
  const { stage, keyed } = opened();
  const records = [keyed("ann1", "k"), keyed("ann1", "k"), keyed("ann1", "k", [["cancel", "a"]])];
  const effects = stage.entry(...records);
  expect(effects).toMatchObject([{ index: 2 }, { firstIndex: 2 }, { failure: "KeyReused" }]);
  stage.now += 1_000;
  stage.restart();
  expect(stage.entry(...records)).toEqual(effects);
});

test("commands with the same length and CRC are told apart", () => {
  const { stage } = opened({}, { apply: (command) => command });
  const [one, other] = ["plumless", "buckeroo"].map((text) => Buffer.from(text)) as [Buffer, Buffer];
  expect(crc32(one)).toBe(crc32(other));
  const records = [one, other].map((payload) =>
    stage.command("ann1", [], { payloads: [payload], key: { name: "k", keptFor: 9 } }),
  );
  expect(answersOf(stage.entry(...records))).toEqual(["plumless", "KeyReused"]);
});

test("a throw leaves the key free", () => {
  const { submit } = opened();
  expect([submit("ann1", "k", [["throw"]]), submit("ann1", "k")]).toEqual([
    "refused",
    expect.stringContaining("user ann"),
  ]);
});

test("a result that cannot be sent uses the key up", () => {
  let count = 0;
  const { submit } = opened({}, { apply: () => ++count as never });
  expect([submit("ann1", "k"), submit("ann2", "k"), count]).toEqual(["evicted", "evicted", 1]);
});

test("at the limit old keys stay and new ones are refused, until others expire", () => {
  const { stage, submit } = opened({ idempotencyKeysBytesMax: 800 });
  const first = submit("ann1", "a");
  stage.now += 50;
  submit("ann1", "b");
  expect([submit("ann1", "c"), submit("ann2", "a"), stage.replicated.figures.keys]).toEqual(["KeysFull", first, 2]);
  stage.now += 50;
  expect(submit("ann1", "c")).toContain("user ann");
  stage.wake(100);
  expect(stage.replicated.figures).toMatchObject({ keys: 0, keyBytes: 0 });
});

test("a key that has expired gives no answer, even if it waits for its removal", () => {
  const { stage, submit } = opened({ deadlinesPerEntryMax: 1 });
  const [last] = ["a", "b", "c", "d", "e"].map((name) => submit("ann1", name)).slice(-1);
  stage.now += 100;
  expect(submit("ann1", "e")).not.toBe(last);
});

test.each([
  ["user ann", 50],
  ["", 94],
  ["a public key", 94],
])(
  "the owner '%s' gets %i percent of the room, and leaves the rest to others, after a restart too",
  (owner, percent) => {
    const { stage, keyed, submit } = opened({ idempotencyKeysBytesMax: 100_000 });
    stage.entry(...Array.from({ length: 600 }, (_, count) => keyed("gateway", `k${count}`, [], owner)));
    expect(Math.round(stage.replicated.figures.keyBytes / 1_000)).toBe(percent);
    stage.restart();
    expect(submit("gateway", "next", [], owner)).toBe("KeysFull");
    expect(submit("gateway", "k0", [], owner)).not.toBe("KeysFull");
    expect(submit("gateway", "next", [], "user bob")).toContain("user bob");
    stage.now += 100;
    expect(submit("gateway", "next", [], owner)).not.toBe("KeysFull");
  },
);
