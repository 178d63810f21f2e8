/** Every type goes through `hawser rows` and a real server, in both forms of schema. */

import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "hawser/client";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { findPostgres, startPostgres } from "../../examples/postgresql/postgres-server.ts";
import { buildService } from "../support/build-service.ts";
import { operatorToken } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";
import { serveThings } from "../support/served-things.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { fullRow, ISO, MS, schemas, typeCases } from "../support/type-cases.ts";

const FORMS = ["short", "long"] as const;
const built = { short: await buildService<Untyped>(schemas.short), long: await buildService<Untyped>(schemas.long) };
const handlers: Untyped = { commands: { Run: () => ({ type: "RunResult" }) } };
const start = (form: "short" | "long") => serveThings(service(built[form].definition, handlers));
const DONE = { exitCode: 0, stderr: expect.not.stringContaining("warning") };
const refused = (text: string) => ({ exitCode: 1, stderr: expect.stringContaining(text) });

describe.each(FORMS)("in the %s form", (form) => {
  test.each(Object.entries(typeCases))("%s is read in each spelling", async (name, { value, cells, json = [] }) => {
    const { put, stored } = await start(form);
    const lines = [value, ...json].map((given, id) => JSON.stringify({ id, [name]: given }));
    const records = cells.map((cell, at) => `${100 + at};"${cell.replaceAll('"', '""')}"`);
    expect(await put(lines.join("\n"))).toMatchObject(DONE);
    expect(await put(`id;${name}\n${records.join("\n")}`, "--dialect", "spreadsheet")).toMatchObject(DONE);
    expect((await stored()).map((row) => row[name])).toEqual([...lines, ...records].map(() => value));
  });

  test.each(["", "--iso-times --key-first", "--csv", "--csv --raw", "--csv --iso-times --key-first --escape-text"])(
    'the export "%s" comes back',
    async (options) => {
      const args = options.split(" ").filter(Boolean);
      const from = await start(form);
      const to = await start(form);
      await from.put(`${JSON.stringify(fullRow)}\n{"id":2}`);
      const { stdout } = await from.rows(...args);
      expect(await to.put(stdout, ...args.filter((arg) => arg === "--csv" || arg === "--raw"))).toMatchObject(DONE);
      expect(await to.stored()).toEqual([fullRow, { id: 2 }]);
      expect(stdout.includes(String(MS))).toBe(!args.includes("--iso-times"));
      expect(/^\W*id\b/.test(stdout)).toBe(args.includes("--key-first"));
    },
  );

  test("a backup knows the times, and a time selects rows", async () => {
    const { put, server, folder } = await start(form);
    await put(`{"id":1,"at":${MS},"wait":30000,"times":[${MS}]}\n{"id":2,"at":0}`);
    const backup = join(folder, "backup");
    await writeFile(backup, server.backup());
    const { stdout } = await runHawser(["rows", backup, "things.byAt", "--from", ISO, "--iso-times", "--key-first"]);
    const times = `"times":["${ISO}"]`;
    expect(stdout).toBe(
      `{"id":1,"at":"${ISO}",${form === "short" ? `${times},"wait":30000` : `"wait":30000,${times}`}}\n`,
    );
  });

  test.each<[string | number, string, number]>([
    [46023, "--time-unit days", Date.UTC(2026, 0)],
    [46023, "--time-unit ms", 46023],
    [MS / 1000, "--time-unit s", MS],
    ["2026-01-31 09:30:00.000854+00", "--truncate-times", MS],
    ["2026-01-31 09:30", "--utc", MS],
    ["31.01.2026 10:30+01", "--date-order dmy", MS],
    ["01/31/2026 9:30 AM Z", "--date-order mdy", MS],
  ])("the time %j needs %s", async (given, option, at) => {
    const { put, stored } = await start(form);
    const files = [[`id,at\n1,${given}`, "--csv"], [JSON.stringify({ id: 2, times: [given] })]] as const;
    for (const [content, ...args] of files) {
      expect(await put(content, ...args)).toMatchObject(refused(option));
      expect(await put(content, ...args, ...option.split(" "))).toMatchObject(DONE);
    }
    expect(await stored()).toEqual([
      { id: 1, at },
      { id: 2, times: [at] },
    ]);
  });
});

test("--fill gives a value to a field that the file lacks, and overrides none", async () => {
  const { definition } = await buildService<Untyped>(`service: things
tables:
  things: { fields: { tenant: string, id: id, at: time, note: string? }, key: [tenant, id] }
commands:
  Run: {}
`);
  const { put, stored } = await serveThings(service(definition, handlers));
  const fills = ["--fill", "Tenant=a=b", "--fill", "at=31.01.2026 09:30", "--date-order", "dmy", "--utc"];
  for (const [content, ...args] of [["id\n1", "--csv"], ['{"id":2}']] as const) {
    expect(await put(content, ...args)).toMatchObject(refused("--fill at=VALUE --fill tenant=VALUE"));
    expect(await put(content, ...args, ...fills)).toMatchObject(DONE);
  }
  expect(await put("id,tenant\n3,c", "--csv", ...fills)).toMatchObject(refused("--skip-column"));
  expect(await put('{"id":3,"tenant":"c"}', ...fills)).toMatchObject(refused("the row has tenant"));
  expect(await put("id,tenant\n3,c", "--csv", "--skip-column", "tenant", ...fills)).toMatchObject(DONE);
  for (const [fill, problem] of [
    ["note=", "must be like"],
    ["nota=a", "the fields are"],
    ["tenant=b", "twice"],
    ["id=x", '--fill id: "x" is not a number'],
  ] as const)
    expect(await put("{}", ...fills, "--fill", fill)).toMatchObject({ ...refused(problem), exitCode: 2 });
  expect(await stored()).toEqual([1, 2, 3].map((id) => ({ tenant: "a=b", id, at: MS })));
});

test("an export of the short form keeps its look, and imports even with times in 1970", async () => {
  const { put, rows, stored } = await start("short");
  await put(`{"id":1,"at":46023}\n{"id":2,"at":${MS}}`, "--time-unit", "ms");
  const csv = (await rows("--csv")).stdout;
  expect(csv).toMatch(/^\ufeffamount,at,born,.*\n,46023,.*\n,'1769851800000,/);
  const warned = { exitCode: 0, stderr: expect.stringMatching(/warning: .*--time-unit/) };
  expect(await put(csv, "--csv")).toMatchObject(warned);
  expect(await put((await rows("--with-version")).stdout)).toMatchObject(warned);
  expect(await put((await rows()).stdout, "--rows-version", "1")).toMatchObject(warned);
  expect(await put(csv.replaceAll("\n", "\r\n"), "--csv")).toMatchObject(refused("--time-unit days"));
  expect(await put('{"id":1,"whole":"2026-01-31T09:30:00+00:00"}')).toMatchObject(refused("09:30:00+00:00"));
  expect(await stored()).toEqual([
    { id: 1, at: 46023 },
    { id: 2, at: MS },
  ]);
});

test("the admin page gets the times of a job as times, and an import keeps to finite and characters", async () => {
  const { definition, clientCodec } = await buildService<Untyped>(`service: things
tables:
  things: { fields: { id: id, price: number, name: { type: string, characters: ..2 } } }
commands:
  Run: {}
jobs:
  Remind: { args: { at: time, count: int } }
`);
  const Run = (_: unknown, { work }: Untyped) => {
    work.add({ type: "Remind", at: MS, count: MS });
    return { type: "RunResult" };
  };
  const { server, url, put } = await serveThings(
    service(definition, { commands: { Run }, work: { Remind: {} } } as Untyped),
  );
  await using client = await connect({ members: { a: server.address }, codec: clientCodec(1) });
  await client.submit({ type: "Run" });
  const answer = await fetch(`${url}/api/jobs?iso-times`, { headers: { authorization: `Bearer ${operatorToken}` } });
  expect(await answer.json()).toMatchObject({ jobs: [{ piece: { at: ISO, count: MS } }] });
  expect(await put("id,price,name\n1,NaN,a", "--csv")).toMatchObject(refused("finite"));
  expect(await put("id,price,name\n1,1,abc", "--csv")).toMatchObject(refused("at most 2 characters"));
  expect(await put("id,price,name\n1,1,起重", "--csv")).toMatchObject(DONE);
});

test("a release changes neither what a blank cell means, nor which files can be read", async () => {
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", operatorToken);
  onTestFinished(() => void vi.unstubAllEnvs());
  const fields = "title: string, cost: int";
  const project = await Project.released(
    `service: things\ntables:\n  things: { fields: { id: id, at: time, ${fields} } }\ncommands:\n  Run: {}\n`,
  );
  const deploy = async () =>
    serveThings(
      (await project.build()).service(handlers, { upgrade: "manual" }),
      lmdbEngine({ directory: project.path("data") }),
    );
  const first = await deploy();
  expect(await first.put(`id,at,title,cost\n1,${ISO},a,7`, "--csv")).toMatchObject(DONE);
  const csv = (await first.rows("--csv")).stdout;
  const json = (await first.rows()).stdout;
  await first.stop();
  await project
    .edit(fields, "name: { type: string, was: title }, prio: { type: int, fallback: 3, was: null }")
    .release();
  expect(project.read("schema.history.yaml")).not.toContain("presentation");

  const { put, rows, stored, url, server } = await deploy();
  const unchanged = { stdout: "1 row read, 0 changed\n" };
  expect(await put(csv, "--csv")).toMatchObject(unchanged);
  expect(await put(json)).toMatchObject(unchanged);
  expect(await runHawser(["upgrade", url])).toMatchObject({ exitCode: 0 });
  await expect.poll(() => server.status().isRewriting).toBeFalsy();
  expect(await put(`id,at,name,prio\n1,${ISO},a,9`, "--csv")).toMatchObject(DONE);
  expect(await put(`id,at,name,prio\n1,${ISO},a,`, "--csv")).toMatchObject(refused("(prio): the cell is empty"));
  expect(await put('{"id":1,"at":0,"name":"a","prio":null}')).toMatchObject(refused("prio: is null"));
  expect(await put("id,other", "--csv")).toMatchObject(refused("which are at, id, name, prio\n"));
  const without = (id: number) => `{"id":${id},"at":${MS},"name":"a"}\n`;
  expect(await put(without(2) + without(1))).toMatchObject(
    refused("line 2: the row [ 1 ] of things would lose its prio"),
  );
  expect(await put(without(1), "--was", (await rows()).stdout)).toMatchObject(refused("would lose its prio"));
  expect(await stored()).toEqual([{ id: 1, at: MS, name: "a", prio: 9 }]);
  expect(await put(`${without(2)}{"id":1,"at":${MS},"name":"a","prio":8}`)).toMatchObject(DONE);
  expect(await put(without(2))).toMatchObject(unchanged);
  expect((await stored()).map(({ prio }) => prio)).toEqual([8, 3]);
});

test("a record that lacks a field does not replace a stored value with the fallback", async () => {
  const project = await Project.released(`service: things
types:
  Address: { fields: { city: string } }
tables:
  things: { fields: { id: id, address: Address } }
commands:
  Run: {}
`);
  await project.edit("city: string", "city: string, zip: { type: int, fallback: 0 }").release();
  const { put, stored } = await serveThings((await project.build()).service(handlers));
  const row = { id: 1, address: { city: "a", zip: 7 } };
  expect(await put(JSON.stringify(row))).toMatchObject(DONE);
  expect(await put('{"id":1,"address":{"city":"a"}}')).toMatchObject(refused("lacks address.zip"));
  expect(await put('id,address\n1,"{""city"":""a""}"', "--csv")).toMatchObject(refused("lacks address.zip"));
  expect(await stored()).toEqual([row]);
});

test("one run lists each kind of problem of a spreadsheet, and its cures import the file", async () => {
  const { definition } = await buildService<Untyped>(`service: things
tables:
  things:
    fields: { id: id, name: { type: string, characters: ..8 }, kg: number, price: number, at: time }
    indexes: { byName: { unique: [name] } }
commands:
  Run: {}
`);
  const { put, rows, stored, folder } = await serveThings(service(definition, handlers));
  const putLines = async (lines: readonly string[], ...args: string[]) => {
    await writeFile(join(folder, "parts.csv"), Buffer.from(lines.join("\r\n"), "latin1"));
    return rows("--put", join(folder, "parts.csv"), ...args);
  };
  await put(`{"id":9,"name":"taken","kg":1,"price":1,"at":${MS}}`);
  const sheet = [
    "Teile, Stand Januar;;;;;",
    ";;;;;",
    "ID;Name;kg;Price;At;Lager",
    "1;Öse;1.250;4,5;31.01.2026 09:30;a",
    "2;Mutter;2.500;3;31.01.2026 09:30;b",
  ];
  const mistakes = [
    `3;Niete;1;3,50 \x80;${ISO};`,
    `4;Unterlegscheibe;1;1;${ISO};`,
    `5;Stift;1;1;${ISO};`,
    `5;Bolzen;1;1;${ISO};`,
    `6;taken;1;1;${ISO};`,
    `7;Sicherungsring;1;1;${ISO};`,
    "Summe;;;12;;",
  ];
  const { exitCode, stderr } = await putLines([...sheet, ...mistakes]);
  expect(exitCode).toBe(1);
  expect(stderr.split("\n").filter((line) => line.includes("parts.csv, "))).toEqual(
    [
      /line 3, column 6: "Lager" .*--skip-column/,
      /line 4: .*--encoding windows-1252/,
      /line 4, column 3 \(kg\): .*--decimal , \(also in line 5\)/,
      /line 4, column 5 \(at\): .*--date-order dmy, and --utc/,
      /line 6, column 4 \(price\): .*without a unit or a currency/,
      /line 7: .*at most 8 characters.*also in line 11/,
      /line 9: line 8 has the key/,
      /line 10: .*the stored row \[9\]/,
      /line 12, column 1 \(id\): .*remove the row if it is a total/,
      /line 12, column 3 \(kg\): the cell is empty/,
      /line 12, column 5 \(at\): the cell is empty/,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
  expect(await stored()).toHaveLength(1);
  const cures = "--skip-column Lager --encoding windows-1252 --decimal , --date-order dmy --utc".split(" ");
  expect(await putLines(sheet, ...cures)).toMatchObject(DONE);
  expect((await stored()).slice(0, 2)).toEqual([
    { id: 1, name: "Öse", kg: 1250, price: 4.5, at: MS },
    { id: 2, name: "Mutter", kg: 2500, price: 3, at: MS },
  ]);
});

test("the check says where it has given up on a file with very many refused rows", async () => {
  const { put } = await start("short");
  const { stderr } = await put(Array.from({ length: 1200 }, (_, id) => `{"id":${id},"flag":7}`).join("\n"));
  expect(stderr).toMatch(/line 1: .*also in lines 2, 3, 4, 5, 6 and 994 more\)\n.*none from line 1001 on\.\nNo row is/);
});

test.skipIf(findPostgres() === undefined && process.env["CI"] === undefined)(
  "PostgreSQL's exports are refused with an option, which then reads them",
  async () => {
    await using postgres = await startPostgres();
    const { host, port, user, password } = postgres.options;
    const env = { PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password, PGTZ: "Europe/Berlin" };
    const psql = (sql: string) =>
      execFileSync(join(findPostgres() ?? "", "psql"), ["-XAtc", sql, "postgres"], { env, encoding: "utf8" });
    const values = Object.entries(typeCases).map(([name, { sql }]) => `${sql} as "${name}"`);
    psql(`create table things as select 1 as id, ${values}; insert into things (id) values (2)`);
    for (const form of FORMS)
      for (const [sql, option] of [
        ["copy things to stdout (header)", "--dialect postgres-text"],
        ["copy things to stdout (format csv, header)", "--raw"],
        ["copy things to stdout (format csv, header, null '\\N')", "--null \\N"],
        ["select row_to_json(things) from things", undefined],
      ] as const) {
        const { put, stored } = await start(form);
        if (option) expect(await put(psql(sql), "--csv")).toMatchObject(refused(option.replace("\\N", "'\\N'")));
        expect(await put(psql(sql), ...(option ? ["--csv", ...option.split(" ")] : []))).toMatchObject(DONE);
        expect(await stored()).toEqual([fullRow, { id: 2 }]);
      }
  },
);
