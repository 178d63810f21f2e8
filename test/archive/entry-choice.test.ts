/** Which history a restore takes an entry from, if the origins do not name the entry's epoch. */
import { expect, test } from "vitest";
import { planRestore } from "../../runtime/operations/archive/history/restore-plan.ts";
import { type ChainOrigin, historyTree } from "../../runtime/operations/archive/history/tree.ts";
import { chainOf, filesIn } from "../../runtime/operations/archive/names.ts";
import { withGuessedOrigins } from "../../runtime/operations/archive/old-formats/guessed-origins.ts";
import { EPOCHS_MAX } from "../../runtime/protocol/shared/history.ts";

const timeOf = (index: number) => Date.UTC(2030, 0, 1) + index * 10_000;
const snapshot = (index: number, epoch: number) => ["part-1-000001", `snapshot-${index}-${epoch}-${timeOf(index)}-1-1`];
const log = (first: number, last: number, epochBefore: number, epoch: number) =>
  `log-${String(first).padStart(12, "0")}-${last}-${epochBefore}-${epoch}-${timeOf(first)}-${timeOf(last)}`;

function chain(number: number, writer: string, beganAt: number, names: readonly string[]) {
  return filesIn(chainOf(number, timeOf(beganAt), "store", writer), names);
}

test("an old archive gives an entry of a gap that a later chain has filled", () => {
  const chains = [
    chain(3, "c", 10, [log(3, 3, 1, 4), log(4, 6, 4, 5), log(7, 10, 5, 8), ...snapshot(10, 8)]),
    chain(2, "b", 6, [log(6, 6, 5, 5), ...snapshot(6, 5)]),
    chain(1, "a", 2, snapshot(2, 1)),
  ];
  const listed = chains.map((files) => ({ ...files, origin: undefined }));
  const plan = planRestore(historyTree(withGuessedOrigins(listed, new Map())), { index: 3 });
  expect(plan?.logs).toMatchObject([{ file: { epoch: 4 }, from: 3, to: 3 }]);
});

test("a rival's entry does not pass for one whose epoch the service has forgotten", () => {
  const origin = (index: number, epochs: ChainOrigin["epochs"], replaces = {}): ChainOrigin => {
    return { cause: "Leader", atUnixMs: timeOf(index), index, epochs, branchIndex: 0, replaces, restores: [] };
  };
  const early = [{ epoch: 2, index: 1 }];
  const remembered = Array.from({ length: EPOCHS_MAX }, (_, at) => ({ epoch: 81 - EPOCHS_MAX + at, index: 20 + at }));
  const tree = historyTree([
    { ...chain(3, "b", 90, snapshot(90, 80)), origin: origin(90, remembered, { rival: 7 }) },
    { ...chain(2, "a", 6, snapshot(6, 2)), origin: origin(6, early, { rival: 7 }) },
    { ...chain(1, "rival", 3, [...snapshot(3, 2), log(4, 7, 2, 3)]), origin: origin(3, early) },
  ]);
  expect(() => planRestore(tree, { index: 7 })).toThrow("only an abandoned history has entry 7");
});

test("a time before two histories have parted gives their common entry", () => {
  const chains = [
    chain(2, "rival", 9, snapshot(4, 1)),
    chain(1, "a", 2, [...snapshot(2, 1), log(3, 4, 1, 1), log(5, 6, 1, 1)]),
  ];
  const listed = chains.map((files) => ({ ...files, origin: undefined }));
  const tree = historyTree(withGuessedOrigins(listed, new Map()));
  expect(planRestore(tree, { atUnixMs: timeOf(4) + 1 })?.snapshot.index).toBe(4);
  expect(() => planRestore(tree, { atUnixMs: timeOf(5) })).toThrow("both have that time");
});

test("a time among first entries whose clock was ahead is refused with that reason", () => {
  const setBack = `log-000000000003-6-1-1-${timeOf(3)}-${timeOf(-100)}`;
  const listed = [{ ...chain(1, "a", 2, [...snapshot(2, 1), setBack]), origin: undefined }];
  const tree = historyTree(withGuessedOrigins(listed, new Map()));
  expect(() => planRestore(tree, { atUnixMs: timeOf(-101) })).toThrow("from 2 on, whose clock was ahead");
});

test("an old archive does not guess from which history a backup file came", () => {
  const chains = [
    chain(3, "c", 20, [log(1_000, 1_000, 9, 10), ...snapshot(1_000, 10)]),
    chain(2, "b", 10, [log(3, 4, 1, 3), ...snapshot(4, 3)]),
    chain(1, "a", 2, [...snapshot(2, 1), log(3, 5, 1, 2)]),
  ];
  const listed = chains.map((files) => ({ ...files, origin: undefined }));
  const tree = historyTree(withGuessedOrigins(listed, new Map([3, 10].map((epoch) => [epoch, "Restore"]))));
  expect(() => planRestore(tree, { index: 4 })).toThrow("several histories have entry 4");
});

test("a rival's entry is refused if the service had written chains before it, and has forgotten its epoch", () => {
  const common = { cause: "Leader", branchIndex: 0, restores: [], replaces: { rival: 7 } } as const;
  const early = [{ epoch: 2, index: 1 }];
  const remembered = Array.from({ length: EPOCHS_MAX }, (_, at) => ({ epoch: 81 - EPOCHS_MAX + at, index: 20 + at }));
  const tree = historyTree([
    { ...chain(3, "b", 90, snapshot(90, 80)), origin: { ...common, atUnixMs: 3, index: 90, epochs: remembered } },
    { ...chain(2, "a", 6, snapshot(3, 2)), origin: { ...common, atUnixMs: 2, index: 3, epochs: early } },
    {
      ...chain(1, "rival", 3, [...snapshot(3, 2), log(4, 7, 2, 3)]),
      origin: { ...common, atUnixMs: 1, index: 3, epochs: early, replaces: {} },
    },
  ]);
  expect(() => planRestore(tree, { index: 7 })).toThrow("only an abandoned history has entry 7");
});

test("in an old archive, a copy's chain does not hide the restore that the service began with", () => {
  const chains = [
    chain(4, "b", 12, snapshot(9, 3)),
    chain(3, "copy", 9, [log(9, 9, 3, 4), ...snapshot(9, 4)]),
    chain(2, "b", 4, [log(3, 9, 1, 3), ...snapshot(4, 3)]),
    chain(1, "a", 2, snapshot(2, 1)),
  ];
  const listed = chains.map((files) => ({ ...files, origin: undefined }));
  const [newest] = withGuessedOrigins(listed, new Map([3, 4].map((epoch) => [epoch, "Restore"])));
  expect(newest?.origin.branchIndex).toBe(3);
});
