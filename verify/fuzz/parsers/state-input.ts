import assert from "node:assert/strict";
import { columnsOf } from "../../../cli/state/csv/columns.ts";
import { DIALECTS } from "../../../cli/state/csv/dialect.ts";
import * as headers from "../../../cli/state/csv/find-header.ts";
import { recordsIn } from "../../../cli/state/csv/records.ts";
import type * as rows from "../../../cli/state/csv/row-reader.ts";
import type * as json from "../../../cli/state/import-json.ts";
import type { TableShape } from "../../../cli/state/table-shape.ts";
import type { AnnotatedShape } from "../../../runtime/service/machine/inspection/row-shapes.ts";
import type { Parser } from "../parser-targets.ts";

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

const dialectOf = (input: Uint8Array) => DIALECTS[input.length % (DIALECTS.length + 1)];

const csvHeader: Parser<typeof headers> = {
  name: "csv.header",
  module: "cli/state/csv/find-header.ts",
  seeds: ['"A ""title""\r\nof two lines";;\r\n\r\nText;Float;\r\na;1,5;\r\n', 'list\nsep=|\n"text", "enum"\na\\\tb'],
  dictionary: ['"', ",", ";", "\t", "|", "\r\n", "text", "float", "\\"],
  run({ findHeader }, input) {
    const { line, above } = findHeader(Buffer.from(input).toString(), columns, { dialect: dialectOf(input) });
    for (const record of above) assert.ok(record.line < line);
  },
  isRefusal: ({ name }) => name === "LineError",
};

const csvRows: Parser<typeof rows> = {
  name: "csv.rows",
  module: "cli/state/csv/row-reader.ts",
  seeds: [
    'text,token,boolean,enum,json,$version\r\n"\'=a ""b""\n",00ff,TRUE,open,"[1,{}]",1\r\n,,,,,\r\n',
    "sep=;\ninteger;bigint;Float;instant\n1.234.567;'9007199254740993;-1,5E-07;2026-01-01 10:30+01:00\n",
    'text\ttoken\tlist\t$escaped\na\\n\\303\\xa9\\q\t00\t{{a,"b c"},{}}\t\n',
  ],
  dictionary: ['"', "'", ",", ";", "\t", "\r\n", "E+18", "000", "Z", "mixed", "inf", "\\N", "\\x", "NULL"],
  run({ RowReader }, input) {
    const text = Buffer.from(input).toString();
    const options = { dialect: dialectOf(input), warn() {}, report() {} };
    const { layout, line: headerLine } = headers.findHeader(text, columns, options);
    const [header, ...records] = recordsIn(text, layout).filter((record) => record.line >= headerLine);
    if (header === undefined) return;
    const reader = new RowReader(header, columns, { layout, hasMark: true, hasReturns: false }, options);
    for (const record of records) {
      let problemCount = 0;
      const line = reader.read(record, () => problemCount++)?.text;
      // No row may vanish without a problem.
      assert.equal(line === undefined, problemCount > 0);
      if (line === undefined) continue;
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

export const parsers: readonly Parser[] = [csvHeader, csvRows, jsonRows];
