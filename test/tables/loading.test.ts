import * as fc from "fast-check";
import type { FamilyCodec, TableDefinition } from "hawser/service";
import { expect, test } from "vitest";
import { sortByText } from "../../runtime/service/machine/indexes/radix-sort.ts";
import { RowSums } from "../../runtime/service/machine/tables/row-sums.ts";
import { textOf } from "../../runtime/service/machine/tables/row-text.ts";
import { type Row, StoredTable } from "../../runtime/service/machine/tables/stored-table.ts";
import type { MemoryTree } from "../../runtime/storage/state/memory-tree.ts";
import { buildService } from "../support/build-service.ts";
import { tries } from "../support/effort.ts";

const { definition } = await buildService(`
protocol: loading
doc: A table with indexes of each form.
frame: { version: u8, tag: u8 }
types:
  Id: { type: i53, example: 1, doc: A number. }
  Text: { type: string<u16>, example: a, doc: A text. }
  Item: { doc: A row., struct: { id: Id, text: Text, mark: Id? } }
tables:
  items: { tag: 1, row: Item, key: [id], indexes: { byText: [text], byMark: [mark], byId: [id] } }
messages:
  command: { Run: { tag: 1, doc: Does nothing. } }
  result: { Done: { tag: 1, doc: Kept. } }
flows:
  run: { ask: Run, answer: [Done] }
`);

function emptyTable() {
  const sums = new RowSums();
  const table = new StoredTable(definition.tables[0] as TableDefinition, definition.codecs.row as FamilyCodec, sums);
  const write = (id: number, row: Row | undefined) =>
    table.replace(id, table.rows.tree.get(id), row && textOf(table.encode(row, 1)));
  return { table, sums, write };
}

async function loaded(rows: Iterable<Row>) {
  const made = emptyTable();
  for (const row of rows) made.table.load(row, textOf(made.table.encode(row, 1)), 1);
  await made.table.finishLoading();
  return made;
}

function contentOf({ table, sums }: ReturnType<typeof emptyTable>) {
  return { heapBytes: sums.heapBytes, indexes: [...table.indexes.values()].map(({ tree }) => [...tree.walk()]) };
}

const text = fc.string({ unit: fc.constantFrom("\0", "\x01", "a", "b", "ÿ", "€", "\uffff", "😀"), maxLength: 5 });

test("texts are sorted as JavaScript compares them", async () => {
  const narrow = fc.string({ unit: fc.constantFrom("\0", "a", "b"), maxLength: 8 });
  const texts = fc.oneof(...[text, narrow].map((one) => fc.array(one, { maxLength: 400, size: "max" })));
  await fc.assert(
    fc.property(text, texts, (start, ends) => {
      const given = ends.map((end) => start + end);
      const positions = Uint32Array.from(given.keys());
      Array.from(sortByText(positions, given));
      expect(Array.from(positions, (position) => given[position])).toEqual(given.toSorted());
    }),
    { numRuns: tries(100) },
  );
});

test("a loaded table has the indexes and the heap of one that has come to its rows by changes", async () => {
  const id = fc.integer({ min: -40, max: 40 });
  const fields = fc.option(fc.record({ text, mark: fc.option(id, { nil: undefined }) }), { nil: undefined });
  await fc.assert(
    fc.property(fc.array(fc.tuple(id, fields), { maxLength: 200, size: "max" }), async (changes) => {
      const changed = emptyTable();
      for (const [id, fields] of changes) changed.write(id, fields && { id, ...fields });
      const rows = [...new Map(changes)].flatMap(([id, fields]) => (fields === undefined ? [] : [{ id, ...fields }]));
      expect(contentOf(await loaded(rows))).toEqual(contentOf(changed));
    }),
    { numRuns: tries(30) },
  );
});

test("a key counts once for each index, and twice with a character beyond Latin-1", async () => {
  const heapOf = async (text: string) => (await loaded([{ id: 1, text }])).sums.heapBytes;
  const [short, long, wide] = [await heapOf("x"), await heapOf("x".repeat(801)), await heapOf("€".padEnd(799, "x"))];
  expect([long - short, Math.round((wide - long) / 100) * 100]).toEqual([2 * 800, 800]);
});

test("an index that was joined from several parts is whole, and its copy keeps its rows while it shrinks", async () => {
  const count = 2 * 65_536 + 1;
  const rows = Array.from({ length: count }, (_, id) => ({ id, text: `${(id * 7_919) % count}` }));
  const { table, write } = await loaded(rows);
  const copy = emptyTable().table;
  copy.copyFrom(table);
  const indexOf = ({ indexes }: StoredTable) => (indexes.get("byText")!.tree as MemoryTree).pairs;
  for (const { id } of rows) if (id % 1_000 !== 0) write(id, undefined);
  for (const one of [table, copy]) indexOf(one)?.checkValid(true);
  expect([indexOf(table)?.size, indexOf(copy)?.size]).toEqual([132, count]);
});
