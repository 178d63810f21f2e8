import { expect } from "vitest";
import { MemoryTree } from "../../runtime/storage/state/memory-tree.ts";
import type { StateStore } from "../../runtime/storage/state/state-store.ts";
import type { Key, Span, Tree } from "../../runtime/storage/state/tree.ts";

const units = ["", "\0", "a", "b", "\xfe", "\xff", "\u0100", "\ud800", "\uffff"];
const heads = ["", "", "\uffff".repeat(599), "h".repeat(600), "h".repeat(5_000)];

export const keyKinds: Readonly<Record<string, readonly Key[]>> = {
  numbers: [...Array.from({ length: 200 }, (_, at) => at - 100), -0, 2 ** 53 - 1, 1 - 2 ** 53],
  texts: units.flatMap((first) => units.map((second) => first + second)),
  "long texts": heads.flatMap((head) => units.flatMap((unit) => [head + unit, head + unit + unit])),
};

/** Does the same random operations on a tree of the store, on its copies and on trees in memory, and compares each result. */
export function compareWithMemory(store: StateStore, keys: readonly Key[], random: () => number, steps: number): void {
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)] as Item;
  const bound = () => (random() < 0.25 ? undefined : pick(keys));
  const same = (actual: unknown, wanted: unknown) => expect(JSON.stringify(actual)).toBe(JSON.stringify(wanted));
  const neighbours = [store.tree("before"), store.tree("tested"), store.tree("after")] as const;
  for (const tree of [neighbours[0], neighbours[2]]) tree.replace(pick(keys), undefined, "neighbour");
  const twins: [Tree, Tree][] = [[neighbours[1], new MemoryTree()]];
  let walks: Iterable<unknown>[] = [[], []];
  let span: Span = {};
  let position: Key | undefined;
  for (let step = 0; step < steps; step++) {
    const both = random() < 0.6 ? twins[0]! : pick(twins);
    const compare = (run: (tree: Tree) => unknown) => same(run(both[0]), run(both[1]));
    // Spans repeat, so that cached ones meet changes.
    if (random() < 0.1) span = { low: bound(), high: bound(), reverse: random() < 0.5 };
    const key = pick(keys);
    const limit = pick([1, 2, 7, Number.POSITIVE_INFINITY]);
    const choice = random();
    if (choice < 0.5) {
      // The tree fills and empties in turns.
      const deletes = random() < (step % 1_000 < 500 ? 0.2 : 0.9);
      const value = deletes ? undefined : `${step}\xff`.repeat(random() < 0.01 ? 20_000 : 1);
      const old = both[1].get(key);
      for (const tree of both) tree.replace(key, old, value);
    } else if (choice < 0.6) compare((tree) => [tree.get(key), tree.size]);
    else if (choice < 0.75)
      compare((tree) => {
        const pairs: unknown[] = [];
        return [tree.visit(span, (...pair) => pairs.push(pair) < limit), pairs];
      });
    else if (choice < 0.8) compare((tree) => tree.count(span, limit));
    else if (choice < 0.92) {
      compare((tree) => tree.after(position));
      position = both[1].after(position)?.[0];
    } else if (choice < 0.97) store.write(limit);
    else if (choice < 0.99) {
      same([...walks[0]!], [...walks[1]!]);
      walks = both.map((tree) => tree.walk(span));
    } else {
      twins.push([both[0].copy(), both[1].copy()]);
      if (twins.length > 4) twins.splice(1, 1)[0]![0].release();
    }
  }
  same([...walks[0]!], [...walks[1]!]);
  for (const [tree] of twins) tree.release();
}
