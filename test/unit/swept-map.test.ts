import { expect, test } from "vitest";
import { SweptMap } from "../../runtime/protocol/collections/swept-map.ts";

test("busy values stay, and idle ones cost a bounded amount of memory and work", () => {
  let visits = 0;
  const map = new SweptMap<number, boolean>((isBusy) => ++visits > 0 && !isBusy);
  for (let key = 0; key < 100_000; key++) map.set(key, key % 100 === 0);
  expect([...map.values()].filter(Boolean)).toHaveLength(1_000);
  expect(map.size).toBeLessThanOrEqual(2_000);
  expect(visits).toBeLessThanOrEqual(200_000);
});
