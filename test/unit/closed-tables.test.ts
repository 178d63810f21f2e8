import { expect, test } from "vitest";
import { isLockedTable, lockedTableError } from "../../runtime/protocol/shared/locked-tables.ts";

const closed = lockedTableError("users");

test("a closed table is recognized, also as the cause of another error", () => {
  expect([closed, new Error("no user", { cause: closed })].map(isLockedTable)).toEqual([true, true]);
});

test("an error that only repeats its words, or cannot be read, is no closed table", () => {
  const circle = new Error("round");
  circle.cause = circle;
  const unreadable = Object.defineProperty(new Error("odd"), "cause", {
    get() {
      throw new Error("no cause");
    },
  });
  const thrown = [new Error(`no item ${closed.message}`), closed.message, circle, unreadable, undefined];
  expect(thrown.filter(isLockedTable)).toEqual([]);
});
