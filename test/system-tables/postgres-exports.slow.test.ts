/** Exports load into a real PostgreSQL with equal values. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { service } from "hawser/service";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findPostgres, startPostgres } from "../../examples/postgresql/postgres-server.ts";
import { buildService } from "../support/build-service.ts";
import { edgeLine, edgeSchema } from "../support/edge-values.ts";
import { type ServedThings, serveThings } from "../support/served-things.ts";
import type { Untyped } from "../support/short-project.ts";
import { fullRow, ISO, schemas, typeCases } from "../support/type-cases.ts";

const TEXT_FORMAT = ["--dialect", "postgres-text"];

async function serve(schema: string): Promise<ServedThings> {
  const { definition } = await buildService<Untyped>(schema);
  return serveThings(service(definition, { commands: { Run: () => ({ type: "RunResult" }) } } as Untyped));
}

/** A field, its value in JSON, and that value in SQL. */
const EDGES: readonly (readonly [string, string, string])[] = [
  ["name", '""', "''"],
  ["text", '""', "''"],
  ["text", '"\\\\."', "'\\.'"],
  ["text", '"a\\n\\\\.\\nb"', "E'a\\n\\\\.\\nb'"],
  ["raw", '""', "''::bytea"],
  ["raw", '"dead00"', "'\\xdead00'::bytea"],
  ["unsigned", '"18446744073709551615"', "18446744073709551615::numeric"],
  ["signed", '"-9223372036854775808"', "'-9223372036854775808'::bigint"],
  ...["NaN", "Infinity", "-Infinity"].map((word) => ["double", `"${word}"`, `'${word}'::float8`] as const),
  ...["-0.0", "5e-324", "1e+21", "0.30000000000000004"].map((text) => ["double", text, `'${text}'::float8`] as const),
  ["single", "0.1", "0.1::real"],
  ["scaled", "-1.15", "-1.15"],
  ["at", "-1", "'1969-12-31 23:59:59.999Z'::timestamptz"],
  ["at", "-62135596800001", "'0001-01-01Z'::timestamptz - interval '1 ms'"],
  ["at", "253402300800000", "'9999-12-31Z'::timestamptz + interval '24 hours'"],
  ["at", "9007199254740991", "'287396-10-12 08:59:00.991Z'::timestamptz"],
  ["second", "1769851800", "to_timestamp(1769851800)"],
  ["nano", '"1769851800123456000"', "'2026-01-31 09:30:00.123456Z'::timestamptz"],
  ["maybe", "7", "7"],
  ["host", '"::1"', "'::1'::inet"],
  ["colour", '{"unknown":7}', `'{"unknown":7}'`],
  ["blobs", '["00",""]', "array['\\x00'::bytea, '']"],
  ["maybes", "[null,1]", "array[null, 1]"],
  ["maybes", "[]", "'{}'::int[]"],
  ["doubles", '["NaN",1.5]', "array['NaN'::float8, 1.5]"],
  ["counts", '{"a\\\\":"1"}', `'{"a\\\\": "1"}'::jsonb`],
];

describe.skipIf(findPostgres() === undefined && process.env["CI"] === undefined)("PostgreSQL", () => {
  let postgres: Awaited<ReturnType<typeof startPostgres>>;
  beforeAll(async () => {
    postgres = await startPostgres();
  });
  afterAll(() => postgres[Symbol.asyncDispose]());

  function psql(sql: string): string {
    const { host, port, user, password } = postgres.options;
    const env = { PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password, PGTZ: "Europe/Berlin" };
    const args = ["-XAtqc", sql, "postgres"];
    return execFileSync(join(findPostgres() ?? "", "psql"), args, { env, encoding: "utf8", stdio: "pipe" });
  }

  /** Loads an export into the table `loaded`, which has the columns of `expected` in the export's order. */
  async function load({ rows, folder }: ServedThings, args: readonly string[]): Promise<void> {
    const { stdout, exitCode } = await rows(...args);
    expect(exitCode).toBe(0);
    const path = join(folder, "export");
    writeFileSync(path, stdout);
    const names = stdout.slice(0, stdout.indexOf("\n")).replace(/\w+/g, '"$&"').replaceAll("\t", ",");
    psql("drop table if exists loaded; create table loaded (like expected)");
    psql(`\\copy loaded (${names}) from '${path}' (${args.includes("--csv") ? "format csv, " : ""}header match)`);
  }

  const contentOf = (table: string) => psql(`copy (select * from ${table} order by 1) to stdout`);

  function expectTypes(changed: Readonly<Record<string, string>>): void {
    const values = Object.entries(typeCases).map(([name, { sql }]) => `${changed[name] ?? sql} as "${name}"`);
    psql(`drop table if exists expected; create table expected as select 1 as id, ${values}`);
    psql("insert into expected (id) values (2)");
  }

  test.each(["short", "long"] as const)("reads each type of the %s form", async (form) => {
    const things = await serve(schemas[form]);
    await things.put(`${JSON.stringify(fullRow)}\n{"id":2}`);
    const jsonb = (value: unknown) => `'${JSON.stringify(value)}'::jsonb`;
    const changed = {
      state: "'InProgress'",
      grid: jsonb(fullRow["grid"]),
      seen: jsonb({ a: ISO }),
      visit: jsonb({ at: ISO }),
    };
    expectTypes(changed);
    await load(things, TEXT_FORMAT);
    expect(contentOf("loaded")).toBe(contentOf("expected"));

    expectTypes({ ...changed, raw: "'dead'", tags: jsonb(fullRow["tags"]), times: jsonb([ISO]) });
    await load(things, ["--csv", "--raw", "--iso-times"]);
    expect(contentOf("loaded")).toBe(contentOf("expected"));
    expect((await things.rows("--csv", "--raw")).stderr).toMatch(/bytea .* raw .*--dialect postgres-text/);
  });

  test("reads the values at the edges of their types, and gives them back", async () => {
    const things = await serve(edgeSchema);
    await things.put(EDGES.map(([field, json], id) => edgeLine(id, field, json)).join("\n"), "--rows-version", "1");
    const columns = [...new Map(EDGES.map(([field, , sql]) => [field, `${sql} as "${field}"`])).values()];
    psql(`drop table if exists expected; create table expected as select 1 as id, ${columns} limit 0`);
    psql("alter table expected alter name set default '', alter name set not null");
    psql(EDGES.map(([field, , sql], id) => `insert into expected (id, "${field}") values (${id}, ${sql})`).join(";"));
    await load(things, TEXT_FORMAT);
    expect(contentOf("loaded")).toBe(contentOf("expected"));

    for (const file of [psql("copy loaded to stdout (header)"), (await things.rows(...TEXT_FORMAT)).stdout]) {
      const copy = await serve(edgeSchema);
      expect(await copy.put(file, ...TEXT_FORMAT)).toMatchObject({ exitCode: 0 });
      expect(await copy.stored()).toEqual(await things.stored());
    }

    await things.put(edgeLine(0, "nano", '"1769851800123456789"'));
    expect((await things.rows(...TEXT_FORMAT)).stderr).toContain("rounds the nanoseconds in nano");
    await things.put(edgeLine(0, "text", '"a\\u0000b"'));
    expect(await things.rows(...TEXT_FORMAT)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("U+0000") });
  });

  test.each([
    ["name: string", 'name\nA\n"\\."\nb\n', "select unnest(array['A', '\\.', 'b']) as name"],
    [
      "name: string, note: string, other: string?",
      'name,note,other\na,"",\n',
      "select 'a' as name, '' as note, null as other",
    ],
  ])("reads the raw CSV of { %s } without a loss", async (fields, csv, sql) => {
    const things = await serve(
      `service: things\ntables:\n  things: { fields: { ${fields} }, key: name }\ncommands:\n  Run: {}\n`,
    );
    expect(await things.put(csv, "--csv", "--raw")).toMatchObject({ exitCode: 0 });
    psql(`drop table if exists expected; create table expected as ${sql}`);
    await load(things, ["--csv", "--raw"]);
    expect(contentOf("loaded")).toBe(contentOf("expected"));
  });
});
