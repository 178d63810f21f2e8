/** What `hawser rows --sqlite` makes of each type and name. */
import { join } from "node:path";
import * as fc from "fast-check";
import { service } from "hawser/service";
import { beforeEach, expect, test } from "vitest";
import { sqliteTimeOf } from "../../../cli/state/sqlite/sqlite-values.ts";
import { buildService } from "../../support/build-service.ts";
import { edgeLine, edgeSchema } from "../../support/edge-values.ts";
import { serveThings } from "../../support/served-things.ts";
import type { Untyped } from "../../support/short-project.ts";
import { exported, openDatabase, refused, select, useOperatorToken } from "../../support/sqlite-export.ts";
import { fullRow, schemas } from "../../support/type-cases.ts";

beforeEach(useOperatorToken);

async function serve(schema: string) {
  const { definition } = await buildService<Untyped>(schema);
  const served = await serveThings(
    service(definition, { commands: { Run: () => ({ type: "RunResult" }) } } as Untyped),
  );
  return { ...served, path: join(served.folder, "out.db") };
}

test.each(["short", "long"] as const)("each type of the %s form has its SQLite type", async (form) => {
  const { put, url, path } = await serve(schemas[form]);
  await put(`${JSON.stringify(fullRow)}\n{"id":2}`);
  expect(await exported(url, path)).toMatch(/has 2 rows in 1 table, as of entry \d+ of 20/);
  const statement = openDatabase(path).prepare("SELECT * FROM things ORDER BY id");
  const [full, empty] = statement.all();
  const at = "2026-01-31 09:30:00.000";
  expect({ ...full }).toEqual({
    ...fullRow,
    flag: 1,
    at,
    born: "1890-01-01 00:00:00.000",
    raw: Uint8Array.of(0xde, 0xad),
    tags: JSON.stringify(fullRow["tags"]),
    grid: "[[1],[46023]]",
    times: `["${at}"]`,
    seen: `{"a":"${at}"}`,
    visit: `{"at":"${at}"}`,
    payment: `{"type":"Card","until":"${at}"}`,
  });
  expect(Object.values(empty).filter((value) => value !== null)).toEqual([2]);
  expect(statement.columns()[0].name).toBe("id");
  const functions = `date(at), unixepoch(at), at > datetime('2026-01-31T09:00Z'), at < datetime('2026-01-31T10:00Z'),
    strftime('%Y', born), date(payment ->> 'until'), typeof(whole), typeof(amount)`;
  expect(select(path, `SELECT ${functions} FROM things WHERE id = 1`)).toEqual([
    ["2026-01-31", 1769851800, 1, 1, "1890", "2026-01-31", "integer", "real"],
  ]);
});

/** A field, its value in JSON, and that value in SQL. The values of a field are in ascending order. */
const EDGES: readonly (readonly [string, string, string])[] = [
  ["text", '""', "''"],
  ["text", '"007"', "'007'"],
  ["text", '"a\\u0000b😀"', "'a' || char(0) || 'b😀'"],
  ["raw", '""', "x''"],
  ["raw", '"00ff"', "x'00ff'"],
  ["unsigned", '"9007199254740993"', "9007199254740993"],
  ["unsigned", '"9223372036854775807"', "9223372036854775807"],
  ["unsigned", '"9223372036854775808"', "'09223372036854775808'"],
  ["unsigned", '"18446744073709551615"', "'18446744073709551615'"],
  ["signed", '"-9223372036854775808"', "-9223372036854775807 - 1"],
  ["double", '"-Infinity"', "-9e999"],
  ["double", "0.30000000000000004", "0.1 + 0.2"],
  ["double", "2", "2.0"],
  ["double", '"Infinity"', "9e999"],
  ["double", '"NaN"', "'NaN'"],
  ["single", "0.1", "0.1"],
  ["scaled", "-1.15", "-1.15"],
  ["at", "-9007199254740991", "'-9007199254740991'"],
  ["at", "-1", "'1969-12-31 23:59:59.999'"],
  ["at", "253402300799999", "'9999-12-31 23:59:59.999'"],
  ["at", "1000000000000000", "'after 9999: 1000000000000000'"],
  ["second", "1769851800", "datetime(1769851800, 'unixepoch')"],
  ["nano", '"1769851800123456789"', "'2026-01-31 09:30:00.123456789'"],
  ["maybe", "7", "7"],
  ["host", '"::1"', "'::1'"],
  ["colour", '{"unknown":7}', `'{"unknown":7}'`],
  ["blobs", '["00"]', `'["00"]'`],
  ["maybes", "[null,1]", "'[null,1]'"],
  ["doubles", '["NaN",-0.0]', `'["NaN",-0.0]'`],
  ["counts", '{"__proto__":"18446744073709551615"}', `'{"__proto__":"18446744073709551615"}'`],
];

test("values at the edges of their types arrive exactly, and sort in their order", async () => {
  const { put, url, path } = await serve(edgeSchema);
  const lines = EDGES.map(([field, json], id) => edgeLine(id, field, json));
  expect(await put(lines.join("\n"), "--rows-version", "1")).toMatchObject({ exitCode: 0 });
  await exported(url, path);
  for (const [id, [field, , sql]] of EDGES.entries()) {
    const [[isEqual, type, expectedType] = []] = select(
      path,
      `SELECT "${field}" IS (${sql}), typeof("${field}"), typeof(${sql}) FROM things WHERE id = ${id}`,
    );
    expect([isEqual, type], `${field}: ${sql}`).toEqual([1, expectedType]);
    const sorted = select(path, `SELECT id FROM things WHERE "${field}" NOT NULL ORDER BY "${field}"`).flat();
    expect(sorted).toEqual(EDGES.flatMap(([other], at) => (other === field ? at : [])));
  }
  expect(select(path, "SELECT date(nano) FROM things WHERE nano NOT NULL")).toEqual([["2026-01-31"]]);
});

test("a time is the text that SQLite itself writes for it", async () => {
  const statement = openDatabase(":memory:").prepare("SELECT datetime(? / 1000.0, 'unixepoch', 'subsec') AS text");
  const property = fc.property(fc.integer({ min: Date.UTC(1000, 0), max: Date.UTC(10_000, 0) - 1 }), (unixMs) => {
    expect(sqliteTimeOf(unixMs, "ms")).toBe(statement.get(unixMs).text);
  });
  await fc.assert(property);
});

test("keys and indexes carry over, whatever their names", async () => {
  const { put, url, path } = await serve(`service: things
tables:
  things:
    fields: { order: int, tenant: string, select: string?, user: int, rowid: int }
    key: [tenant, order]
    indexes: { index: { unique: [tenant, select] }, byUser: user, byuser: [user, rowid] }
  group: { fields: { id: id } }
  sqliteMaster: { fields: { id: id } }
commands:
  Run: {}
`);
  const csv = "tenant,order,select,user,rowid\na,1,,1,7\na,2,,1,7\na,3,x,1,7\nb,3,x,1,7";
  expect(await put(csv, "--csv")).toMatchObject({ exitCode: 0 });
  await exported(url, path);
  const names = (type: string) =>
    select(
      path,
      `SELECT name FROM sqlite_schema WHERE type = '${type}' AND name NOT GLOB 'sqlite_*' ORDER BY 1`,
    ).flat();
  expect(names("table")).toEqual(["_hawser", "group", "sqliteMaster", "things"]);
  expect(names("index")).toEqual(["things.byUser", "things.byuser_2", "things.index"]);
  expect(select(path, "SELECT name FROM pragma_index_info('things.byuser_2')")).toEqual([["user"], ["rowid"]]);
  expect(select(path, "SELECT name FROM pragma_table_info('things') WHERE pk ORDER BY pk").flat()).toEqual([
    "tenant",
    "order",
  ]);
  expect(select(path, "SELECT name FROM pragma_table_info('things') WHERE NOT \"notnull\"")).toEqual([["select"]]);
  expect(select(path, "SELECT sum(user), sum(rowid) FROM things")).toEqual([[4, 28]]);
  expect(() => select(path, `UPDATE things SET "select" = 'x'`)).toThrow("UNIQUE");

  await exported(url, path, "group", "sqliteMaster");
  expect(names("table")).toEqual(["_hawser", "group", "sqliteMaster"]);
  expect(await refused(url, path, "thing")).toContain("the service has no table 'thing', only");
});

test.each([
  ["sqlite_a: { fields: { id: id } }", "sqlite_a"],
  ["a: { fields: { id: id, iD: id } }", "differ only in case"],
  ["ab: { fields: { id: id } }, aB: { row: Other, fields: { id: id } }", "differ only in case"],
])("no schema can have names that SQLite refuses: %s", async (tables, problem) => {
  await expect(buildService(`service: a\ntables: { ${tables} }\ncommands: { Run: {} }\n`)).rejects.toThrow(problem);
});
