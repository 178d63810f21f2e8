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
import { fullRow, MS, schemas } from "../../support/type-cases.ts";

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
  const at = "2026-01-31 09:30:00";
  expect({ ...full }).toEqual({
    ...fullRow,
    flag: 1,
    at,
    born: "1890-01-01 00:00:00",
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

test("a time is the text that SQLite itself writes for it, in each unit", async () => {
  const statement = openDatabase(":memory:").prepare(
    "SELECT datetime(:ms / 1000.0, 'unixepoch') AS whole, datetime(:ms / 1000.0, 'unixepoch', 'subsec') AS exact",
  );
  const seconds = fc.integer({ min: Date.UTC(1000, 0) / 1000, max: Date.UTC(10_000, 0) / 1000 - 1 });
  const property = fc.property(seconds, fc.constantFrom(0, 1, 10, 500, 999), (second, fraction) => {
    const ms = second * 1000 + fraction;
    const { whole, exact } = statement.get({ ms });
    const texts = [sqliteTimeOf(ms, "ms"), sqliteTimeOf(`${ms}000`, "us"), sqliteTimeOf(`${ms}000000`, "ns")];
    expect(texts).toEqual(texts.map(() => (fraction === 0 ? whole : exact)));
  });
  await fc.assert(property);
});

test("queries give the right rows at their bounds", async () => {
  const { put, url, path } = await serve(`service: things
types:
  Visit: { fields: { at: time, big: u64, low: i64 } }
tables:
  things: { fields: { id: id, at: time, big: u64, visit: Visit, bigs: list<u64> } }
commands:
  Run: {}
`);
  const bigs = ["5", "100", "9007199254740993", "9223372036854775808", "18446744073709551615"];
  const rows = [-1000, -1, 0, 1, 1000].map((distance, id) => {
    const [at, big] = [MS + distance, bigs[id]];
    const low = id === 0 ? "-9223372036854775808" : `-${id}`;
    return JSON.stringify({ id, at, big, visit: { at, big, low }, bigs: [big] });
  });
  expect(await put(rows.join("\n"))).toMatchObject({ exitCode: 0 });
  await exported(url, path);
  const ids = (condition: string) => select(path, `SELECT id FROM things WHERE ${condition} ORDER BY id`).join("");
  const bound = "datetime('2026-01-31T10:30+01:00')";
  for (const at of ["at", "visit ->> 'at'"]) {
    const answers = ["<", "<=", "=", ">=", ">"].map((operator) => ids(`${at} ${operator} ${bound}`));
    expect(answers, at).toEqual(["01", "012", "2", "234", "34"]);
    expect(ids(`${at} BETWEEN datetime('2026-01-31T09:29:59Z') AND ${bound}`)).toBe("012");
  }
  for (const big of ["big", "visit ->> 'big'", "bigs ->> 0"]) {
    const conditions = ["< 100", "= 100", "> 100", "= 9007199254740992", "= 9007199254740993", "= big"];
    const answers = conditions.map((condition) => ids(`${big} ${condition}`));
    expect(answers, big).toEqual(["0", "1", "234", "", "2", "01234"]);
    expect(select(path, `SELECT id FROM things ORDER BY ${big}`).join("")).toBe("01234");
  }
  expect([ids("visit ->> 'low' < -3"), ids("visit ->> 'low' = -9223372036854775807 - 1")]).toEqual(["04", "0"]);
});

test("a service that has had no command gives empty tables", async () => {
  const { url, path, server } = await serve(schemas.short);
  expect(await exported(url, path)).toContain("has 0 rows in 1 table");
  expect(server.appliedIndex).toBe(0);
  expect(select(path, "SELECT count(id), count(at) FROM things")).toEqual([[0, 0]]);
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
