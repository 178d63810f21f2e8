import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { Backlog } from "../../runtime/shared/shell/backlog.ts";

test("a process is behind for as long as each turn brings more", async () => {
  let arrivals = 0;
  let isFlooded = true;
  const backlog = new Backlog(() => (isFlooded ? ++arrivals : arrivals));
  expect(backlog.take()).toBe(false);
  for (let turn = 1; turn <= 10; turn++) {
    await nextTurn();
    expect(backlog.take()).toBe(true);
  }
  isFlooded = false;
  await nextTurn();
  await nextTurn();
  expect(backlog.take()).toBe(false);
  backlog.stop();
});

test("one quiet turn since it was asked is enough, whatever came before and after", async () => {
  let arrivals = 0;
  const backlog = new Backlog(() => arrivals);
  backlog.take();
  await nextTurn();
  arrivals += 1;
  await nextTurn();
  expect(backlog.take()).toBe(false);
  backlog.stop();
});
