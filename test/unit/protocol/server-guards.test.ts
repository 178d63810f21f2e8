import { expect, test } from "vitest";
import { limits } from "../../../runtime/limits.ts";
import { ChangeCollector } from "../../../runtime/protocol/replicated/entry-changes.ts";
import { refusal } from "../../../runtime/protocol/server/admission.ts";
import { isDismissed } from "../../../runtime/protocol/server/jobs/job-delivery.ts";
import { RuleReads } from "../../../runtime/protocol/server/rule-reads.ts";
import { WatchGuard } from "../../../runtime/protocol/server/watches/watch-guard.ts";
import { keysOf } from "../../../runtime/protocol/shared/job-notices.ts";
import { textOfThrown } from "../../../runtime/protocol/shared/thrown-text.ts";

const many = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, at) => [`c${at}`, ""]));
const reasonFor = (capabilities: Record<string, string>, sessionCount = 0) =>
  refusal({ capabilities, version: 1 }, sessionCount, 4, limits)?.reason;

test.each([
  ["no capability", {}, { a: "" }],
  ["too many capabilities", many(limits.capabilitiesMax + 1), many(limits.capabilitiesMax)],
  [
    "too long capabilities",
    { a: "é".repeat(limits.capabilityBytesMax / 2) },
    { a: "e".repeat(limits.capabilityBytesMax - 1) },
  ],
  ["a wrong number of jobs", { "zraft-work-max": "10000" }, { "zraft-work-max": "9999" }],
  ["wrong versions of jobs", { "zraft-work-versions": "1;2" }, { "zraft-work-versions": "1,2" }],
])("a session with %s is refused, and one just within the rule is not", (_, wrong, right) => {
  expect([reasonFor(wrong), reasonFor(right)]).toEqual(["InvalidCapabilities", undefined]);
});

test("a session beyond sessionsMax is refused", () => {
  const reasons = [limits.sessionsMax - 1, limits.sessionsMax].map((count) => reasonFor({ a: "" }, count));
  expect(reasons).toEqual([undefined, "Overloaded"]);
});

test("a rule that reads many rows depends on their whole table", () => {
  const isAffected = (readCount: number) => {
    const reads = new RuleReads<string>();
    reads.note("ann", ({ dependOn }) => {
      for (let key = 0; key < readCount; key++) dependOn("bans", { from: `${key}`, to: `${key}` });
    });
    const changes = new ChangeCollector();
    changes.add("bans", "other");
    return [...reads.take(changes.collected)].includes("ann");
  };
  expect([8, 9, 20].map(isAffected)).toEqual([false, true, true]);
});

test("a rule that throws does not dismiss a worker", () => {
  const withRule = (refusal: () => string) =>
    isDismissed({ guard: { refusal } } as never, { caller: "ann" } as never, "a");
  expect([withRule(() => "no"), withRule(() => JSON.parse("{"))]).toEqual([true, false]);
});

test("a thrown value that cannot become a text still gets one", () => {
  expect(textOfThrown(Object.create(null))).toMatch(/\w/);
});

test("with rules, the watch of a session that has ended is refused without asking them", () => {
  const refusalWith = (guard: object | undefined) =>
    new WatchGuard({ guard, sessions: new Map() } as never, {} as never).refusal({ sessionId: "gone" } as never, {
      dependOn() {},
    });
  expect([refusalWith({}), refusalWith(undefined)]).toEqual([{ type: "SessionExpired" }, undefined]);
});

test("a job of a store without an identity has only the key that its handler gave it", () => {
  const keys = [undefined, "own"].map((key) => keysOf({ workId: 1, key }, undefined));
  expect(keys).toEqual([{ workKey: undefined }, { workKey: "own" }]);
});
