import * as fc from "fast-check";
import { expect, test } from "vitest";
import { PassingMap, PassingSet } from "../../../runtime/protocol/collections/passing-map.ts";

/** `pass` sends enough keys through the map to make it move its entries. */
const sequences = fc.array(
  fc.tuple(fc.constantFrom("set", "delete", "pass", "clear", "iterate", "next", "stop"), fc.nat(12)),
  { size: "large" },
);

function observe(map: PassingMap<number, number> | Map<number, number>, steps: readonly [string, number][]): unknown {
  const seen: unknown[] = [];
  const iterators: Iterator<number>[] = [];
  for (const [index, [step, key]] of steps.entries()) {
    if (step === "set") map.set(key, index);
    if (step === "delete") seen.push(map.delete(key));
    if (step === "clear") map.clear();
    if (step === "iterate") {
      const iterator = (key % 2 === 0 ? map.keys() : map.values())[Symbol.iterator]();
      iterators.push(iterator);
    }
    if (step === "next") seen.push(iterators[key % iterators.length]?.next().value);
    if (step === "stop") iterators.pop()?.return?.();
    for (let other = 100; step === "pass" && other < 400; other++) {
      map.set(other, other);
      map.delete(other);
    }
    seen.push(map.size, map.has(key), map.get(key));
  }
  return [seen, [...map.keys()], [...map.values()]];
}

test("a passing map behaves like a Map, also if it changes during iterations", async () => {
  await fc.assert(
    fc.property(sequences, (steps) => {
      expect(observe(new PassingMap(), steps)).toEqual(observe(new Map(), steps));
    }),
  );
});

test("a passing set keeps its order while thousands of items pass", () => {
  const set = new PassingSet<number>().add(-1);
  for (let item = 0; item < 5_000; item++) set.add(item).delete(item - 3 < 0 ? Number.NaN : item - 3);
  expect([set.size, set.has(-1), set.has(0), ...set]).toEqual([4, true, false, -1, 4_997, 4_998, 4_999]);
});
