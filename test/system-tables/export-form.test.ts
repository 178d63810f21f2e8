/** Which files with doubtful values count as exports. test/released has the real exports of releases. */
import { expect, test } from "vitest";
import { columnsOf } from "../../cli/state/csv/columns.ts";
import { readCsv } from "../../cli/state/csv/read-csv.ts";
import { importedRow } from "../../cli/state/import-json.ts";
import type { TimeOptions } from "../../cli/state/import-times.ts";
import type { TableShape } from "../../cli/state/table-shape.ts";

const time = { kind: "integer", min: 0, max: Number.MAX_SAFE_INTEGER, time: { unit: "ms" } } as const;
const fields = [
  { name: "at", shape: time },
  { name: "flag", shape: { kind: "boolean" }, isOptional: true },
  { name: "note", shape: { kind: "text" }, versions: { since: 1, formerNames: [{ before: 2, name: "memo" }] } },
  { name: "later", shape: { kind: "text" }, isOptional: true, versions: { since: 2 } },
] as const;

/** Imports CSV or one line of JSON, and returns the warnings. */
function warningsOf(text: string, isStrict = false, times: TimeOptions = {}): string {
  const table: TableShape = { row: { kind: "record", fields }, shapes: {}, isShortForm: true, isStrict };
  const warnings: string[] = [];
  const warn = (warning: string) => warnings.push(warning);
  if (text.startsWith("{")) importedRow(text, table, { isExport: false, warn });
  else Array.from(readCsv([text], columnsOf(table, 2), { warn, times }));
  return warnings.join("\n");
}

test.each([
  ['{"at":46023,"note":"a \\" b"}', "--time-unit days"],
  ['{"at":1769851800,"memo":""}', "--time-unit s"],
  ['at,flag,note,later\n46023,true,"a,b",\n', "--time-unit days"],
  ["at,flag,memo,$version\n46023,,a,1\n", "--time-unit days"],
  ["at,flag,note\n0,,\\N\n", "--null"],
  ["at\tflag\tnote\n0\ttrue\t\\N\n", "--dialect postgres-text"],
  ["at\tflag\tnote\n0\ttrue\tC:\\new\n", "--dialect postgres-text"],
])("the export %j gets a warning that names %s, and a strict service refuses it", (text, option) => {
  expect(warningsOf(text)).toContain(option);
  expect(() => warningsOf(text, true)).toThrow(option);
});

test.each([
  '{"at": 46023,"note":"a"}',
  '{"note":"a","at":46023}',
  '{"at":46023,"flag":null,"note":"a"}',
  "at,note\n46023,a\n",
  "flag,at,note\n,46023,a\n",
  "At,flag,note\n46023,,a\n",
  "\ufeffat,flag,note\n46023,,a\n",
  "at,flag,note\r\n46023,,a\r\n",
  "at,flag,note\n46023,,a",
  'at,flag,note\n46023,,"a"\n',
  "at,flag,note\n46023,,a\n0,TRUE,a\n",
])("%j is no export, and is refused with its remedy", (text) => {
  expect(() => warningsOf(text)).toThrow("--time-unit days");
});

test.each([
  ["at\tflag\tnote\n0\tt\t\\N\n", "--dialect postgres-text"],
  ["at\tflag\tnote\n0\ttrue\ta,b\\nc\n", "--dialect postgres-text"],
  ["at\tflag\tnote\n2026-01-31 09:30:00+00\ttrue\t\\N\n", "--dialect postgres-text"],
  ["note\tat\nC:\\tools\\new\t0\n", "--dialect postgres-text"],
  ['note,at,later\na,0,""\n', "--raw"],
  ["note,at\n'007,0\n", "--raw"],
])("%j is read as by hawser 0.3.0 with a warning that names %s, and a strict service refuses it", (text, option) => {
  expect(warningsOf(text)).toContain(option);
  expect(() => warningsOf(text, true)).toThrow(option);
});

test("\\N is refused in a column that cannot hold that text", () => {
  expect(() => warningsOf("at\tflag\tnote\n0\t\\N\ta\n")).toThrow("neither true nor false");
  expect(() => warningsOf("at\tflag\tnote\n0\t\\N\ta\n", true)).toThrow("--dialect postgres-text");
});

test("null in a field with a fallback gets a warning, and a strict service refuses it", () => {
  const size = { name: "size", shape: time, default: "1", isNullAbsent: true, versions: { since: 2 } };
  const table: TableShape = { row: { kind: "record", fields: [size] }, shapes: {}, isShortForm: true };
  const warnings: string[] = [];
  const rules = { isExport: false, warn: (text: string) => warnings.push(text) };
  expect(importedRow('{"size":null}', table, rules)).toBe('{"size":null}');
  expect(warnings).toEqual([expect.stringContaining("null in size gets its fallback")]);
  expect(() => importedRow('{"size":null}', { ...table, isStrict: true }, rules)).toThrow("needs a value");
});

test("a birthday in January 1970 is not taken for seconds, if its column has other milliseconds", () => {
  const inColumn = (...cells: number[]) => warningsOf(`at,note\n${cells.join(",\n")},`);
  const [usual, early] = [Date.UTC(1990, 0, 1), Date.UTC(1970, 0, 15)];
  expect(inColumn(usual, early)).toContain("imported as it is");
  expect(() => inColumn(0, early)).toThrow("--time-unit s");
  expect(() => inColumn(usual, usual / 1000)).toThrow("--time-unit s");
  expect(() => inColumn(usual, usual * 1000)).toThrow("--time-unit us");
});

test("a date without separators is not taken for seconds, unless its column has real seconds", () => {
  const inSeconds = (...cells: number[]) => warningsOf(`at,note\n${cells.join(",\n")},`, false, { unit: "s" });
  expect(() => inSeconds(0, 20260131)).toThrow("a date without separators");
  expect(() => inSeconds(202601310930)).toThrow("a date without separators");
  expect(inSeconds(1769851800, 20260131)).toContain("a date without separators");
  expect(inSeconds(Date.UTC(1970, 7, 23) / 1000)).toBe("");
});
