import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Fifo } from "../../runtime/protocol/collections/fifo.ts";

/** Runs of thousands make the queue shorten its array. */
const run = fc.record({
  action: fc.constantFrom("push", "push", "push", "shift", "shift", "takeAll"),
  count: fc.oneof(fc.nat(3), fc.nat(3_000)),
});

test("a queue behaves like an array", async () => {
  await fc.assert(
    fc.property(fc.array(run, { maxLength: 20 }), (runs) => {
      const fifo = new Fifo<number>();
      const array: number[] = [];
      let next = 0;
      for (const { action, count } of runs) {
        if (action === "takeAll") expect(fifo.takeAll().join()).toBe(array.splice(0).join());
        for (let left = action === "push" ? count : 0; left > 0; left--) {
          fifo.push(next);
          array.push(next++);
        }
        const shifted = (queue: Pick<Fifo<number>, "shift">) => Array.from({ length: count }, () => queue.shift());
        if (action === "shift") expect(shifted(fifo).join()).toBe(shifted(array).join());
        expect([fifo.size, fifo.first]).toEqual([array.length, array[0]]);
      }
    }),
  );
});
