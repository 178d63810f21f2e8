import assert from "node:assert/strict";
import { columnsOf } from "../../../cli/state/csv/columns.ts";
import { DIALECTS } from "../../../cli/state/csv/dialect.ts";
import type * as csv from "../../../cli/state/csv/read-csv.ts";
import type * as json from "../../../cli/state/import-json.ts";
import type { TableShape } from "../../../cli/state/table-shape.ts";
import type * as lines from "../../../cli/state/text-lines.ts";
import type { AnnotatedShape } from "../../../runtime/service/inspection/row-shapes.ts";
import type { Parser } from "../parser-targets.ts";

const textLines: Parser<typeof lines> = {
  name: "text.lines",
  module: "cli/state/text-lines.ts",
  seeds: ['\uFEFF{"a":"é"}\r\n\r\n{}\r{}\n', Buffer.from('\uFEFF{"a":"😀"}\r\n{}', "utf16le")],
  dictionary: ["\r", "\n", "\uFEFF", "\x1a", Uint8Array.of(0xfe, 0xff)],
  run({ LineSplitter }, input) {
    const split = (chunks: readonly Uint8Array[]) => {
      const splitter = new LineSplitter(1_000);
      return [...chunks.flatMap((chunk) => [...splitter.push(chunk)]), ...splitter.end()];
    };
    const whole = split([input]);
    assert.deepEqual(split(Array.from(input, (byte) => Uint8Array.of(byte))), whole);
    for (const { text } of whole) assert.match(text, /^[^\r\n]+$/);
  },
  isRefusal: ({ name }) => name === "LineError",
};

const instant: AnnotatedShape = { kind: "integer", min: 0, max: 2 ** 52, time: { unit: "ms" } };
const FIELDS: Readonly<Record<string, AnnotatedShape>> = {
  text: { kind: "text" },
  token: { kind: "bytes" },
  boolean: { kind: "boolean" },
  integer: { kind: "integer", min: 0, max: 9 },
  bigint: { kind: "bigint", min: "0", max: "9" },
  float: { kind: "float", bits: 64 },
  enum: { kind: "enum", names: ["Open"], numbers: [1] },
  json: { kind: "map", item: instant },
  list: { kind: "list", item: { kind: "list", item: { kind: "text" } } },
  instant,
};
const fields = Object.entries(FIELDS).map(([name, shape]) => ({ name, shape, isOptional: true }));
const table: TableShape = { row: { kind: "record", fields }, shapes: {}, isShortForm: true };
const columns = columnsOf(table, 1);

const csvRows: Parser<typeof csv> = {
  name: "csv.rows",
  module: "cli/state/csv/read-csv.ts",
  seeds: [
    'text,token,boolean,enum,json,$version\r\n"\'=a ""b""\n",00ff,TRUE,open,"[1,{}]",1\r\n,,,,,\r\n',
    "sep=;\ninteger;bigint;Float;instant\n1.234.567;'9007199254740993;-1,5E-07;2026-01-01 10:30+01:00\n",
    'text\ttoken\tlist\t$escaped\na\\n\\303\\xa9\\q\t00\t{{a,"b c"},{}}\t\n',
  ],
  dictionary: ['"', "'", ",", ";", "\t", "\r\n", "E+18", "000", "Z", "mixed", "inf", "\\N", "\\x", "NULL"],
  run({ readCsv }, input) {
    const text = Buffer.from(input).toString();
    const dialect = DIALECTS[input.length % (DIALECTS.length + 1)];
    const read = (pieces: readonly string[]) =>
      [...readCsv(pieces, columns, { dialect, warn() {} })].flatMap(({ rows }) => rows);
    const rows = read([text]);
    assert.deepEqual(read([text.slice(0, text.length >> 1), text.slice(text.length >> 1)]), rows);
    for (const { text: line } of rows) {
      // A cell must not inject a line break or an extra property into its row.
      assert.match(line, /^\{[^\r\n]*\}$/);
      for (const name of Object.keys(JSON.parse(line))) assert.match(name, /^[a-z]+$|^\$version$/);
    }
  },
  isRefusal: ({ name }) => name === "LineError",
};

const jsonRows: Parser<typeof json> = {
  name: "json.rows",
  module: "cli/state/import-json.ts",
  seeds: [
    '{"instant":"2026-01-31T09:30:00.123456+01:00","json":{"a":1769851800000},"token":"\\\\x00","enum":"open"}',
    '{"instant":"15.02.2026, 9:30 PM +01","json":{"a":"10000-01-01 00:59:59.999+01","b":"0044-03-15 12:00+00 BC"}}',
  ],
  dictionary: ["Z", "46023.5", "1e999", "-0", "null", "__proto__", " BC", "infinity", "/"],
  run({ importedRow }, input) {
    const rules = { isExport: true, truncates: true, dateOrder: "dmy", warn() {} } as const;
    const row = importedRow(Buffer.from(input).toString(), table, rules);
    assert.equal(importedRow(row, table, rules), row);
  },
  isRefusal: ({ name }) => name === "ValueError",
};

export const parsers: readonly Parser[] = [textLines, csvRows, jsonRows];
