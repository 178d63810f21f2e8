import { Readable } from "node:stream";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { columnsOf } from "../../cli/state/csv/columns.ts";
import { cellsOfCopyLine, parsePostgresArray } from "../../cli/state/csv/postgres.ts";
import { readCsv } from "../../cli/state/csv/read-csv.ts";
import { importedRow } from "../../cli/state/import-json.ts";
import { TIME_UNITS, type TimeOptions, timeOfText } from "../../cli/state/import-times.ts";
import { LineIndex } from "../../cli/state/line-index.ts";
import { Spool } from "../../cli/state/spool.ts";
import { tableShapeOf } from "../../cli/state/table-shape.ts";
import { postgresTimeOf } from "../../cli/state/time-texts.ts";
import { annotatedShapes } from "../../codegen/json/annotated-shapes.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { isoTimeOf } from "../../runtime/service/machine/inspection/iso-times.ts";
import { withIsoTimes } from "../../runtime/service/machine/inspection/row-shapes.ts";
import { fullRow, ISO, MS, schemas } from "../support/type-cases.ts";

function reported(text: string) {
  const loaded = loadSchema(text, "schema.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const { document } = loaded;
  return {
    schema: storedSchemaText(document),
    shapes: annotatedShapes(lowerSchema(document), document),
  };
}

const short = reported(schemas.short);
const table = await tableShapeOf(short, "things");
const imported = (text: string, options: TimeOptions = {}, shape = table) =>
  JSON.parse(importedRow(text, shape, { ...options, isExport: false, warn() {} }));

test("times are found at any depth, and a duration is not one", () => {
  const text = withIsoTimes(JSON.stringify(fullRow), table.row, table.shapes);
  expect(text).not.toContain(String(MS));
  expect(JSON.parse(text)).toMatchObject({ times: [ISO], wait: 30_000 });
  expect(imported(text)).toEqual(fullRow);
});

test("a stored schema alone shows its times, and the numbers of a possible duration are not refused", async () => {
  expect(short.schema).not.toContain("presentation");
  const stored = await tableShapeOf({ schema: short.schema }, "things");
  const row = (at: unknown) => ({ at, born: at, visit: { at }, payment: { type: "Card", until: at }, wait: 30_000 });
  expect(imported(JSON.stringify(row(ISO)), {}, stored)).toEqual(row(MS));
});

test.each<[unknown, TimeOptions, number | string]>([
  [0, {}, 0],
  [2 ** 53 - 1, {}, 2 ** 53 - 1],
  [46023, {}, "--time-unit days"],
  [46053.3958333333, { unit: "days" }, MS],
  [20260131, {}, "a date without separators"],
  [202601310930, {}, "a date without separators"],
  [2026, {}, "a year"],
  [MS / 1000, {}, "--time-unit s"],
  [MS * 1000, {}, "--time-unit us"],
  [MS / 1000 + 0.25, { unit: "s" }, MS + 250],
  [MS, { unit: "s" }, "outside the years"],
  [MS + 0.5, {}, "--truncate-times"],
  ["1969-12-31 23:59:59.9995Z", { truncates: true }, -1],
  ["2026-01-01", {}, "--utc"],
  ["2026-01-01", { isUtc: true }, Date.UTC(2026, 0)],
  ["infinity", {}, "nullif(…, 'infinity')"],
  ["-infinity", {}, "greatest(…"],
  ["10000-01-01 00:59:59.999+01", {}, Date.UTC(10_000, 0) - 1],
  ["+010000-02-29T00:00:00.000Z", {}, Date.UTC(10_000, 1, 29)],
  ["10100-02-29 00:00+00", {}, "check that the day exists"],
  ["0001-12-31 19:03:58-04:56:02 BC", {}, Date.parse("0001-01-01T00:00Z")],
  ["15.02.2026", {}, "give --date-order dmy, and --utc"],
  ["01/02/2026", { isUtc: true }, "give --date-order dmy or mdy. "],
  ["15.02.2026", { dateOrder: "dmy" }, "--utc"],
  ["15.02.2026", { dateOrder: "mdy" }, "does not fit --date-order mdy, but dmy"],
  ["15.02.26", { dateOrder: "dmy" }, "year with four digits"],
  ["30.02.2026", { dateOrder: "dmy" }, "check that the day exists"],
  ["15.02/2026", { dateOrder: "dmy" }, "not an unambiguous time"],
  ["1.2.2026", { dateOrder: "dmy", isUtc: true }, Date.UTC(2026, 1, 1)],
  ["1/2/2026", { dateOrder: "mdy", isUtc: true }, Date.UTC(2026, 0, 2)],
  ["2026/1/31 9:30", { dateOrder: "ymd", isUtc: true }, MS],
  ["31-01-2026, 10:30:00 +01:00", { dateOrder: "dmy" }, MS],
  ["1/31/2026 12:30 AM", { dateOrder: "mdy", isUtc: true }, Date.UTC(2026, 0, 31, 0, 30)],
  ["1/31/2026, 12:30:00\u202fPM", { dateOrder: "mdy", isUtc: true }, Date.UTC(2026, 0, 31, 12, 30)],
  ["1/31/2026 13:30 PM", { dateOrder: "mdy", isUtc: true }, "not an unambiguous time"],
  [ISO, { dateOrder: "dmy" }, MS],
])("the time %j with %j gives %j", (at, options, expected) => {
  const read = () => imported(JSON.stringify({ at }), options).at;
  if (typeof expected === "string") expect(read).toThrow(expected);
  else expect(read()).toBe(expected);
});

test("converting a time keeps the other numbers of its row for the service to check", () => {
  const others = '"whole":9007199254740993,"amount":-0.0}';
  expect(importedRow(`{"at":"${ISO}",${others}`, table, { isExport: false, warn() {} })).toBe(`{"at":${MS},${others}`);
});

test("a blank cell gets no default in a version that has its field", async () => {
  const added =
    "id: Id, prio: { type: Id, since: 2, default: 3 }, more: { type: Id, when: kind=Open, since: 2, default: 3 }";
  const text = schemas.long
    .replace("id: Id", `kind: State, ${added}`)
    .replace("doc: A. } }", "doc: A. }, 2: { status: draft, packing: byte, doc: A. } }");
  const shape = await tableShapeOf(reported(text), "things");
  const problemsOf = async (version: number, cells: string) => {
    const problems: string[] = [];
    const report = ({ message }: Error) => problems.push(message);
    const pieces = Readable.from(`id,kind,prio,more\n1,${cells}`);
    for await (const _ of readCsv(pieces, columnsOf(shape, version), { warn() {}, note() {}, report }));
    return problems.join();
  };
  expect(await problemsOf(2, "Open,,1")).toContain("the cell is empty");
  expect(await problemsOf(2, "Open,1,")).toContain("the cell is empty");
  expect(await problemsOf(2, "InProgress,1,")).toBe("");
  expect(await problemsOf(1, "Open,,")).toBe("");
});

test("a time in any unit is read back from its text", async () => {
  const property = fc.property(fc.bigInt(-(10n ** 10n), 10n ** 11n), fc.constantFrom(...TIME_UNITS), (value, unit) => {
    expect(timeOfText(isoTimeOf(value, unit) ?? "", { unit }, {})).toBe(value);
  });
  await fc.assert(property);
});

test("a time of any year is read back as PostgreSQL and JavaScript write it", async () => {
  const property = fc.property(fc.date({ min: new Date("-004000-01-01"), noInvalidDate: true }), (date) => {
    const value = BigInt(date.getTime());
    for (const text of [postgresTimeOf(value, "ms"), date.toJSON()])
      expect(timeOfText(text, { unit: "ms" }, {})).toBe(value);
  });
  await fc.assert(property);
});

test("a time is read as its country writes it", async () => {
  const dates = fc.date({ min: new Date("1000-01-01"), max: new Date("9999-01-01"), noInvalidDate: true });
  const countries = fc.constantFrom(["de", "dmy"], ["en-GB", "dmy"], ["nl", "dmy"], ["en-US", "mdy"], ["ja", "ymd"]);
  const property = fc.property(dates, countries, (date, [locale, dateOrder]) => {
    const text = date.toLocaleString(locale, { timeZone: "UTC" });
    const seconds = BigInt(Math.floor(date.getTime() / 1000));
    expect(timeOfText(text, { unit: "s" }, { dateOrder, isUtc: true })).toBe(seconds);
  });
  await fc.assert(property);
});

test("any texts are read back from PostgreSQL's lines and arrays", async () => {
  const text = fc.string({ unit: fc.constantFrom(...'\\\t\n"{},Nnx1é', "NULL") });
  const property = fc.property(fc.array(fc.option(text, { nil: undefined }), { minLength: 1 }), (values) => {
    const cells = values.map(
      (value) => value?.replace(/[\\\t\n]/g, (mark) => JSON.stringify(mark).slice(1, -1)) ?? "\\N",
    );
    expect(cellsOfCopyLine(cells.join("\t"), "\t")).toEqual(values);
    const items = values.map((value) => (value === undefined ? "NULL" : `"${value.replace(/["\\]/g, "\\$&")}"`));
    expect(parsePostgresArray(`{{${items}}}`)).toEqual([values]);
  });
  await fc.assert(property);
});

test.each(["{", "{a,}", '{"a}', "{a}b", '{"a":1}', "{{{{{{{}}}}}}}"])("%s is no array", (text) => {
  expect(() => parsePostgresArray(text)).toThrow("neither a list");
});

test("an index of lines keeps the first line of each text while it grows", () => {
  const index = new LineIndex();
  const lines = Array.from({ length: 1000 }, (_, line) => line);
  expect(lines.flatMap((line) => index.claim(`[${line}]`, line) ?? [])).toEqual([]);
  expect(lines.map((line) => index.claim(`[${line}]`, 5000))).toEqual(lines);
  expect([index.get("[7]"), index.get("[1000]")]).toEqual([7, undefined]);
});

test("a spool gives its items twice, from memory and from its file", () => {
  const spool = new Spool<string>();
  for (const item of ["a".repeat(4_200_000), "é", "b\n"]) spool.append(item);
  expect([...spool, ...spool].map((item) => item.slice(0, 2))).toEqual(["aa", "é", "b\n", "aa", "é", "b\n"]);
  spool.close();
});
