import { expect, test } from "vitest";
import { limits } from "../../../runtime/limits.ts";
import { PostponedQuery } from "../../../runtime/protocol/replicated/call-watcher.ts";
import { ChangeCollector } from "../../../runtime/protocol/replicated/entry-changes.ts";
import { Session } from "../../../runtime/protocol/replicated/session.ts";
import { refusal } from "../../../runtime/protocol/server/admission.ts";
import { isDismissed } from "../../../runtime/protocol/server/jobs/job-delivery.ts";
import { JobTranscoder } from "../../../runtime/protocol/server/jobs/job-transcoding.ts";
import { PendingReads } from "../../../runtime/protocol/server/pending-reads.ts";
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

test("a watch whose rule is postponed is asked to wait, and no bug is reported", () => {
  const reports: unknown[] = [];
  const guard = {
    checkQuery() {
      throw new PostponedQuery();
    },
  };
  const state = { guard, sessions: new Map([["s", { infoFor: () => ({}) }]]) };
  const watchGuard = new WatchGuard(state as never, { report: (report: unknown) => reports.push(report) } as never);
  const answer = watchGuard.refusal({ sessionId: "s", query: { text: "" } } as never, { dependOn() {} });
  expect([answer?.type, reports]).toEqual(["Overloaded", []]);
});

test("a job of a store without an identity has only the key that its handler gave it", () => {
  const keys = [undefined, "own"].map((key) => keysOf({ workId: 1, key }, undefined));
  expect(keys).toEqual([{ workKey: undefined }, { workKey: "own" }]);
});

test("a barrier from before a change of leadership lets no later read join the present one", () => {
  const reads = new PendingReads({ read() {} } as never, {} as never);
  const read = (sessionId: string) => ({ type: "query", sessionId }) as never;
  reads.add(read("former"));
  reads.clear();
  reads.add(read("first"));
  reads.add(read("late"));
  reads.join(1);
  expect([reads.take(1), reads.take(2)]).toEqual([[], [read("first")]]);
});

test("the leader stores the versions of a gateway's polls only for job types of the schema", () => {
  const service = { definition: { versions: [1, 2], flows: [{ kind: "work", ask: "Mail" }] }, transcoded() {} };
  const transcoder = new JobTranscoder({} as never, service as never);
  const known = ["Mail", "Other"].map((capability) => {
    transcoder.declare("s1", capability, { named: [2], hasUnnamed: false });
    return transcoder.knownVersions({ sessionId: "s1", isGateway: true } as never, { workId: 1, capability });
  });
  expect(known).toEqual([[2], undefined]);
});

test("a session's full outbox takes no further server request, and uses up no id", () => {
  const session = new Session({ capabilities: {} } as never, { ...limits, serverRequestsPendingMax: 1 });
  expect([1, 2].map((byte) => session.enqueue(Uint8Array.of(byte), 0))).toEqual([true, false]);
  expect(session.outbox).toEqual([{ requestId: 1, payload: Uint8Array.of(1), createdAt: 0 }]);
  expect(session.lastServerRequestId).toBe(1);
});
