import { expect, test } from "vitest";
import type { MemberNote } from "../../generated/log/messages.ts";
import type { MemberContext } from "../../runtime/protocol/member/member-context.ts";
import { MemberNotes } from "../../runtime/protocol/member/member-notes.ts";
import { nextRecoveryStep, type SearchInputs } from "../../runtime/storage/engine/etcd/core/snapshot-search.ts";
import { LogWindow } from "../../runtime/storage/engine/etcd/snapshots/log-window.ts";
import type { SnapshotCopy } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import type { StoreView } from "../../runtime/storage/engine/etcd/store/store-transactions.ts";

function held(memberId: string, index: number, isLost = false) {
  const place = { address: memberId, certificate: undefined, secret: new Uint8Array() };
  const record: SnapshotCopy = {
    type: "copy",
    index,
    digest: `${memberId}${index}`,
    byteLength: 1,
    formerIndex: 0,
    isLost,
    place,
  };
  return { memberId, record, isBeside: false, revision: 1 };
}

/** The next step of the member `c`, if the log begins after entry 10. */
function stepWith(inputs: Partial<SearchInputs>) {
  const view = { cut: { index: 10, revision: 1 } } as StoreView;
  return nextRecoveryStep({
    view,
    copies: [],
    memberId: "c",
    files: [],
    committedIndex: 0,
    refusedIndex: 0,
    avoided: new Map(),
    ...inputs,
  });
}

test("a fetched snapshot is loaded although its holder has promised a newer one", () => {
  const { record } = held("a", 11);
  const inputs = { copies: [held("a", 12)], files: [record] };
  expect(stepWith(inputs)).toMatchObject({ type: "announce" });
  expect(stepWith({ ...inputs, fetched: record })).toMatchObject({ type: "file", file: record });
});

test("a member returns to the holder whose files it has, unless they could not be read", () => {
  const copies = [held("a", 11), held("b", 12)];
  expect(stepWith({ copies })).toMatchObject({ index: 12 });
  expect(stepWith({ copies, source: { memberId: "a", isAvoided: false } })).toMatchObject({ index: 11 });
  expect(stepWith({ copies, source: { memberId: "b", isAvoided: true } })).toMatchObject({ index: 11 });
});

test("a damaged state is loaded only if no other member promises one", () => {
  const own = held("c", 12, true);
  const inputs = { lastResorts: [own.record], avoided: new Map([["a", "it is down"]]) };
  expect(stepWith({ ...inputs, copies: [own, held("a", 11)] })).toMatchObject({ type: "none" });
  expect(stepWith({ ...inputs, copies: [own, held("a", 11, true)] })).toMatchObject({ type: "file" });
});

test("a fetch makes no space by deleting older snapshots if the promised one is lost", () => {
  const begun = { memberId: "c", record: { type: "fetch", index: 11 }, isBeside: true, revision: 1 } as const;
  const copies = [held("a", 11), held("c", 12, true), begun];
  expect(stepWith({ copies })).toMatchObject({ type: "fetch", promised: undefined });
});

test("the log waits for the oldest snapshot within its window", () => {
  const window = new LogWindow(16_000);
  for (let index = 1; index <= 100; index++) window.logged(index, 1_000);
  const copies = [held("a", 80), held("b", 88, true), held("c", 90), held("d", 95)];
  expect(window.keptIndex(copies, 0)).toBe(90);
  expect(window.keptIndex(copies, 91)).toBe(95);
  window.restored();
  expect(window.keptIndex(copies, 0)).toBeUndefined();
});

test.each([
  ["all others say so", { b: { isOnDisk: true }, c: { isOnDisk: true }, removed: {} }, true],
  ["a stopped member was in memory", { b: { isOnDisk: true }, c: { isStopped: true } }, false],
  ["a member has no note yet", { b: { isOnDisk: true } }, false],
])("whether all members are on disk, if %s", (_, read, expected) => {
  const options = { isStateOnDisk: true, engine: { hasNotes: true }, versions: {}, endpoint: { memberId: "a" } };
  const notes = new MemberNotes({ options, memberIds: ["a", "b", "c"] } as unknown as MemberContext);
  expect(notes.areAllOnDisk).toBe(false);
  notes.lastRead = new Map(Object.entries(read) as [string, MemberNote][]);
  expect(notes.areAllOnDisk).toBe(expected);
});
