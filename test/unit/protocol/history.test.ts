import { expect, test } from "vitest";
import { ServiceState } from "../../../runtime/protocol/replicated/service-state.ts";
import { EPOCHS_MAX, hasReached } from "../../../runtime/protocol/shared/history.ts";

const epochs = [
  { epoch: 7, index: 5 },
  { epoch: 9, index: 11 },
];

test.each([
  [0, 4, true],
  [0, 5, false],
  [7, 4, false],
  [7, 5, true],
  [7, 10, true],
  [7, 11, false],
  [8, 11, false],
  [9, 20, true],
  [9, 21, false],
])("epoch %i at entry %i is in the history: %s", (epoch, index, isThere) => {
  expect(hasReached({ index: 20, epochs, restoreIndex: 0 }, { epoch, index })).toBe(isThere);
});

test("nothing from before a restore counts as reached", () => {
  expect(hasReached({ index: 20, epochs, restoreIndex: 12 }, { epoch: 7, index: 6 })).toBe(false);
});

test("a client that has slept through 1,000 leaderships is not refused, and the list stays short", () => {
  const state = new ServiceState();
  for (let index = 1; index <= 2_000; index++) state.begin(index, 2, Math.ceil(index / 2));
  expect(state.epochs).toHaveLength(EPOCHS_MAX);
  expect(hasReached({ index: 2_000, epochs: state.epochs, restoreIndex: 0 }, { epoch: 1, index: 2 })).toBe(true);
});
