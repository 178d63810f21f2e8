import { checkSnapshotView } from "hawser/server";
import { expect, test } from "vitest";

/** Counts by name, with a view that is right or has a mistake. */
class Counts {
  readonly counts = new Map([["a", { count: 1 }]]);

  *snapshot() {
    yield* this.counts.values();
  }

  /** Replaces a value. */
  add = () => void this.counts.set("a", { count: 2 });
}

const viewOf = (machine: Counts, snapshotView: () => Iterable<unknown>) => Object.assign(machine, { snapshotView });

test("a view of references passes if commands replace the values", async () => {
  const machine = new Counts();
  await checkSnapshotView(
    viewOf(machine, () => [...machine.counts.values()]),
    machine.add,
  );
});

test("a view that is read too late, or whose values change in place, is found", async () => {
  const late = new Counts();
  const isWrong = "chunk 0 of the view is not that of the snapshot before";
  await expect(
    checkSnapshotView(
      viewOf(late, () => late.snapshot()),
      late.add,
    ),
  ).rejects.toThrow(isWrong);
  const changed = new Counts();
  const changeInPlace = () => {
    for (const value of changed.counts.values()) value.count += 1;
  };
  await expect(
    checkSnapshotView(
      viewOf(changed, () => [...changed.counts.values()]),
      changeInPlace,
    ),
  ).rejects.toThrow(isWrong);
  const longer = new Counts();
  await expect(
    checkSnapshotView(
      viewOf(longer, () => [...longer.counts.values(), { count: 3 }]),
      longer.add,
    ),
  ).rejects.toThrow("chunk 1 of the view");
});

test("a test without a view or without a change is refused", async () => {
  const machine = new Counts();
  await expect(checkSnapshotView(machine, machine.add)).rejects.toThrow("has no snapshotView()");
  const viewed = viewOf(machine, () => [...machine.counts.values()]);
  await expect(checkSnapshotView(viewed, () => {})).rejects.toThrow("the test shows nothing");
});
