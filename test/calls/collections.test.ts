import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Chain } from "../../runtime/calls/core/chain.ts";
import type { Flow } from "../../runtime/calls/core/flows.ts";
import { IdTable } from "../../runtime/calls/core/id-table.ts";

test("a chain has the items of a set, in its order, also if a visit deletes others", async () => {
  const step = fc.tuple(fc.constantFrom("add", "add", "delete", "visit"), fc.nat(20));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps): void => {
      const [chain, set] = [new Chain<number>(), new Set<number>()];
      const places: ReturnType<typeof chain.add>[] = [];
      for (const [kind, at] of steps) {
        if (kind === "add") set.add(places.push(chain.add(places.length)) - 1);
        else if (kind === "delete") {
          chain.delete(places[at]);
          set.delete(at);
        } else {
          const [visited, expected]: [number[], number[]] = [[], []];
          chain.forEach((item) => void (visited.push(item) && chain.delete(places[item + at])));
          for (const item of set) if (expected.push(item)) set.delete(item + at);
          expect(visited).toEqual(expected);
        }
        expect([chain.toArray(), chain.size, chain.first]).toEqual([[...set], set.size, [...set][0]]);
      }
    }),
  );
});

const flow: Flow = { method: "get", versions: [1], ask: "Get", answers: ["Got"], match: "id" };

test("ids that share a slot stay apart", async () => {
  const ids = [0, 256, 512, -256, 2 ** 32, 2 ** 53, 2n ** 53n + 1n, 0.5, "0256", "a", "", Uint8Array.of(0), { a: 0 }];
  await fc.assert(
    fc.property(fc.array(fc.nat(ids.length - 1), { maxLength: 60 }), (toggled): void => {
      const [table, used] = [new IdTable<number>(), new Set<number>()];
      for (const at of toggled) {
        if (used.delete(at)) table.release(flow, ids[at]);
        else if (used.add(at)) table.reserve(flow, ids[at], at);
        expect(ids.map((id) => table.get(flow, id))).toEqual(ids.map((_, each) => (used.has(each) ? each : undefined)));
      }
    }),
  );
});

test.each([
  ["number", 1, 2],
  ["bigint", 1n, 2n],
  ["string", "1", "2"],
] as const)("the search for a free %s skips an id that the caller has given", (type, given, next) => {
  const counted = { ...flow, ids: { type, min: 1, max: 2 } };
  const table = new IdTable<string>();
  table.reserve(counted, given, "first");
  expect(table.findFree(counted, undefined)).toEqual({ id: next });
  table.reserve(counted, next, "second");
  expect([table.findFree(counted, undefined), table.get(counted, next)]).toEqual([undefined, "second"]);
});
