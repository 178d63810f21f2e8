import { expect, test } from "vitest";
import { countWork } from "../../support/counted-work.ts";
import { WatchStage } from "../../support/watch-stage.ts";

test.each([
  ["rows of their own", (number: number) => `get k${number}`, "k7"],
  ["ranges of their own", (number: number) => `range k${number}a k${number}z`, "k7m"],
])("a change costs little more beside ten times as many watches of %s", async (_, queryOf, changedKey) => {
  const workBeside = async (count: number) => {
    const stage = new WatchStage(1);
    for (let number = 0; number < count; number++) stage.watch(0, number, queryOf(number), 8);
    stage.settle();
    return countWork(() => {
      stage.submit(`set ${changedKey} 1`);
      stage.settle();
    });
  };
  const few = await workBeside(400);
  expect(few).toBeGreaterThan(100);
  expect(await workBeside(4_000)).toBeLessThan(2 * few);
});
