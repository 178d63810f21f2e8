import { inspect } from "node:util";
import * as fc from "fast-check";
import { type Range, type ReadTables, service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { expect, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { tries } from "../support/effort.ts";

/**
 * Runs random commands against tables and against plain arrays. The twin of `testMachine` adds a restore after each entry,
 * and finds each change that a watch would miss.
 */
type Types = AnyTypes<"byNumber" | "byText" | "byPair" | "byRest", "kinds" | "bigs">;
type TableName = keyof Types["tables"];
type Row = Record<string, unknown>;

const keys = { byNumber: ["number"], byText: ["text"], byPair: ["text", "number"], byRest: ["flag", "blob", "uuid"] };
const indexes = { kinds: ["kind", "text"], bigs: ["big"] };
const tableNames = Object.keys(keys) as TableName[];

const { definition, clientCodec } = await buildService<Types>(`
protocol: model
doc: Tables with keys of every type.
frame: { version: u8, tag: u8 }
types:
  Step: { type: u32, example: 1, doc: A position in the test's list. }
  Kind: { doc: Its names sort in another order than its tags., enum: u16, values: { Zeta: { tag: 1, doc: One. }, Alpha: { tag: 300, doc: Two. } } }
  Item:
    doc: A row.
    struct:
      number: { type: i53, example: 1, doc: Signed. }
      text: { type: string<u8>, example: a, doc: Any text. }
      kind: Kind
      big: { type: i64?, example: 1, doc: Optional. }
      flag: { type: bool, example: true, doc: A flag. }
      blob: { type: bytes<u8>, example: a, doc: Bytes. }
      uuid: { type: uuid, example: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21, doc: A UUID. }
tables:
${tableNames.map((name, tag) => `  ${name}: ${JSON.stringify({ tag, row: "Item", key: keys[name], indexes })}`).join("\n")}
messages:
  command: { Run: { tag: 1, doc: Makes some changes., fields: { step: Step } } }
  result: { Done: { tag: 1, doc: Kept. }, Refused: { tag: 2, doc: Undone. } }
  query: { Read: { tag: 1, doc: Reads some rows., fields: { step: Step } } }
  queryResult: { Seen: { tag: 1, doc: The rows., fields: { text: { type: string<u32>, example: a, doc: As text. } } } }
flows:
  run: { ask: Run, answer: [Done], refusal: [Refused] }
  read: { ask: Read, answer: [Seen] }
`);

const edges = [0, 1, 255, 256, 65_535, 2 ** 32, 2 ** 40, 1_767_225_600_000, 2 ** 48, Number.MAX_SAFE_INTEGER].flatMap(
  (one) => [one, -one || 0, 1 - one],
);
const row = fc.record(
  {
    number: fc.constantFrom(...edges),
    text: fc.string({ unit: fc.constantFrom("\0", "\x01", "\x02", "a", "é", "\uffff", "😀"), maxLength: 2 }),
    kind: fc.constantFrom("Zeta", "Alpha"),
    big: fc.constantFrom(undefined, -(2n ** 63n), -257n, -256n, -1n, 0n, 255n, 256n, 2n ** 63n - 1n),
    flag: fc.boolean(),
    blob: fc.array(fc.constantFrom(0, 1, 255), { maxLength: 2 }).map((bytes) => Uint8Array.from(bytes)),
    uuid: fc.constantFrom("0a", "0A", "0B", "ff").map((start) => `${start}9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21`),
  },
  { noNullPrototype: true },
);
const table = fc.constantFrom(...tableNames);
const change = fc.record({ table, row, puts: fc.constantFrom(true, true, false) });
const command = fc.record({
  changes: fc.array(change, { maxLength: 12 }),
  end: fc.constantFrom("Done", "Done", "Done", "Refused", "throw", "bad row"),
});
const bound = fc.option(fc.record({ row, parts: fc.nat(3) }), { nil: undefined, freq: 2 });
const read = fc.record({
  table,
  how: fc.constantFrom("rows", "rows", "kinds", "bigs", "get", "size"),
  row,
  bounds: fc.dictionary(fc.constantFrom("prefix", "from", "to", "after", "before"), bound, { maxKeys: 2 }),
  limit: fc.constantFrom(undefined, 0, 1, 2, 5),
  reverse: fc.boolean(),
});
type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
type Command = ValueOf<typeof command>;
type Read = ValueOf<typeof read>;

test("tables, indexes and watches agree with sorted arrays, and a refusal or a throw changes nothing", async () => {
  const runs = fc.property(
    fc.array(command, { minLength: 8, maxLength: 16 }),
    fc.array(read, { minLength: 20, maxLength: 20 }),
    async (commands, reads) => {
      const session = await testMachine(() => machineFor(commands, reads), { codec: clientCodec(1) }).session();
      const watches = await Promise.all(reads.map((_, step) => session.watch({ type: "Read", step })));
      let model: Record<TableName, readonly Row[]> = { byNumber: [], byText: [], byPair: [], byRest: [] };
      for (const [step, { changes, end }] of commands.entries()) {
        const outcome = await session.submit({ type: "Run", step }).catch((error) => ({ type: error.code }));
        expect(outcome.type).toBe(end === "Done" || end === "Refused" ? end : "ERR_INVALID_REQUEST");
        for (const { table, row, puts } of end === "Done" ? changes : []) {
          const others = model[table].filter((other) => compare(other, row, keys[table]) !== 0);
          model = { ...model, [table]: puts ? [...others, { ...row, uuid: row.uuid.toLowerCase() }] : others };
        }
        expect(watches.map(({ latest }) => latest["text"])).toEqual(
          reads.map((one) => shown(expected(one, model[one.table]))),
        );
      }
    },
  );
  await fc.assert(runs, { numRuns: tries(40) });
});

function machineFor(commands: readonly Command[], reads: readonly Read[]) {
  return service(definition, {
    commands: {
      Run({ step }, { tables }) {
        const { changes, end } = commands[Number(step)] as Command;
        for (const { table, row, puts } of changes) {
          if (puts) tables[table].put(row);
          else tables[table].delete(...partsOf(row, keys[table]));
        }
        if (end === "throw") throw new Error("no");
        if (end === "bad row") tables.byText.put({ text: "no other field" });
        return { type: end };
      },
    },
    queries: {
      Read: ({ step }, { tables }) => ({ type: "Seen", text: shown(actual(reads[Number(step)] as Read, tables)) }),
    },
    work: {},
  });
}

function actual(read: Read, tables: ReadTables<Types>): unknown {
  const { how, row, limit, reverse } = read;
  const table = tables[read.table];
  if (how === "size") return table.size;
  if (how === "get") return [table.get(...partsOf(row, keys[read.table]))].filter((one) => one !== undefined);
  const bounds = boundsOf(read).map(({ name, row, fields }) => [name, partsOf(row, fields)]);
  const range: Range<unknown[]> = { ...Object.fromEntries(bounds), limit, reverse };
  const order = how === "rows" ? table : table[how];
  // Both ways of reading must agree with the model.
  return limit === undefined && reverse ? [...Reflect.get(order, "iterate")(range)] : order.range(range);
}

function expected(read: Read, rows: readonly Row[]): unknown {
  if (read.how === "size") return rows.length;
  if (read.how === "get") return rows.filter((row) => compare(row, read.row, keys[read.table]) === 0);
  const signs: Record<string, number[]> = { prefix: [0], from: [0, 1], to: [-1, 0], after: [1], before: [-1] };
  const sorted = rows
    .filter((row) => fieldsOf(read).every((field) => row[field] !== undefined))
    .filter((row) =>
      boundsOf(read).every((bound) => signs[bound.name]?.includes(compare(row, bound.row, bound.fields))),
    )
    .sort((a, b) => compare(a, b, fieldsOf(read)));
  return (read.reverse ? sorted.reverse() : sorted).slice(0, read.limit);
}

function fieldsOf({ table, how }: Read): readonly string[] {
  return [...new Set([...(how === "kinds" || how === "bigs" ? indexes[how] : []), ...keys[table]])];
}

function boundsOf(read: Read) {
  return Object.entries(read.bounds).flatMap(([name, bound]) => {
    if (bound === undefined) return [];
    const row = { ...bound.row, big: bound.row.big ?? 0n };
    return [{ name, row, fields: fieldsOf(read).slice(0, bound.parts + 1) }];
  });
}

function partsOf(row: Row, fields: readonly string[]): unknown[] {
  return fields.map((field) => row[field]);
}

function compare(a: Row, b: Row, fields: readonly string[]): number {
  for (const field of fields) {
    const [x, y] = [rank(field, a[field]), rank(field, b[field])];
    if (x !== y) return x < y ? -1 : 1;
  }
  return 0;
}

function rank(field: string, value: unknown): string | number | bigint {
  if (field === "kind") return value === "Zeta" ? 1 : 300;
  if (field === "uuid") return String(value).toLowerCase();
  return value instanceof Uint8Array ? Buffer.from(value).toString("hex") : (value as string | number | bigint);
}

function shown(value: unknown): string {
  const fields = ["number", "text", "kind", "big", "flag", "blob", "uuid"];
  const rowText = (row: Row) => JSON.stringify(fields.map((field) => String(row[field])));
  return Array.isArray(value) ? value.map(rowText).join("\n") : inspect(value);
}
