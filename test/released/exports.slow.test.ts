/** What a release has exported from its own store imports today. Only ambiguous values in a file without a mark need an option. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { service } from "hawser/service";
import { expect, test } from "vitest";
import { buildService } from "../support/build-service.ts";
import {
  describeWithReleasedSources,
  type Release,
  release020,
  release030,
  release040,
  release050,
  runReleased,
} from "../support/released-code.ts";
import { serveThings } from "../support/served-things.ts";

const long = `protocol: things
doc: A.
versions: { 1: { status: draft, packing: byte, doc: A. } }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
types:
  Text: { type: string<u8>, example: a, doc: A. }
  At: { type: i53, as: instant, unit: ms, example: 1, doc: A. }
  Times: { type: "list<u8, At>", example: [1], doc: A. }
  Thing: { doc: A., struct: { name: Text, at: At, times: Times } }
tables:
  things: { tag: 1, row: Thing, key: [name] }
messages:
  command: { Run: { tag: 1, doc: A. } }
  result: { RunResult: { tag: 1, doc: A. } }
flows:
  run: { ask: Run, answer: [RunResult] }
`;
const short = (fields: string) =>
  `service: things\ntables:\n  things: { fields: { ${fields} }, key: name }\ncommands:\n  Run: {}\n`;
const things = [
  { name: "C:\\new", at: 46023, times: [1769851800, 0] },
  { name: "\\N", at: 1769851800, times: [] },
  { name: 'a "b", c\u2028', at: 20260131, times: [2026] },
];
const RAW = ["--csv --raw", "--csv --raw --delimiter tab"];

/** A program for the release that stores these rows. */
function program(rows: readonly object[], directory: string): string {
  return `import { connect } from "hawser/client";
    import { startServer } from "hawser/server";
    import { lmdbEngine } from "hawser/server/lmdb";
    import { service } from "hawser/service";
    import { clientCodec } from "./generated/codec.ts";
    import { definition } from "./generated/service.ts";
    function Run(_, { tables }) {
      for (const row of ${JSON.stringify(rows)}) tables.things.put(row);
      return { type: "RunResult" };
    }
    const stateMachine = service(definition, { commands: { Run } });
    const engine = lmdbEngine({ directory: ${JSON.stringify(directory)} });
    const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine });
    const client = await connect({ members: { a: server.address }, codec: clientCodec(1) });
    await client.submit({ type: "Run" });
    await client.close();
    await server.stop();`;
}

async function serveToday(schema: string) {
  const { definition } = await buildService(schema);
  return serveThings(service(definition, { commands: { Run: () => ({ type: "RunResult" }) } } as never));
}

const longCase = { name: "the long form", schema: long, rows: things };
const shortCase = {
  name: "the short form",
  schema: short("name: string, at: time, times: list<time>"),
  rows: things,
  exports: ["", ...RAW, "--csv --raw --with-version", "--csv"],
};
const oneColumn = { name: "one column", schema: short("name: string"), rows: things.map(({ name }) => ({ name })) };
const LOCAL = ["--csv --decimal ,", "--csv --delimiter ; --decimal ,", "--csv --delimiter tab"];
const usualCase = {
  name: "usual values",
  schema: short("name: string, kg: number, at: time, note: string?"),
  rows: [
    { name: 'Öse; 5", "klein"', kg: 1.234, at: 1769851800000, note: "a\nb" },
    { name: "Übrige", kg: 4.5, at: 0 },
  ],
  exports: ["", "--with-version", "--csv", ...LOCAL, ...RAW],
  isAmbiguous: false,
};
const protectedCase = {
  ...usualCase,
  name: "texts that a spreadsheet would change",
  rows: ["'007", "007", "=1", "\\N"]
    .map((name) => ({ name, kg: 0.1 + 0.2, at: 46023, note: "" }))
    .sort((a, b) => (a.name < b.name ? -1 : 1)),
  exports: ["--with-version", "--csv", ...LOCAL],
};
interface Case {
  readonly name: string;
  readonly schema: string;
  readonly rows: readonly object[];
  readonly exports: readonly string[];
  readonly isAmbiguous?: boolean;
}
const releases: readonly { readonly release: Release; readonly cases: readonly Case[] }[] = [
  { release: release020, cases: [{ ...longCase, exports: [""] }] },
  {
    release: release030,
    cases: [
      { ...longCase, exports: ["", ...RAW, "--csv"] },
      shortCase,
      { ...shortCase, ...oneColumn, exports: RAW },
      usualCase,
      protectedCase,
    ],
  },
  { release: release040, cases: [usualCase, protectedCase] },
  { release: release050, cases: [usualCase, protectedCase] },
];

for (const { release, cases } of releases)
  describeWithReleasedSources(release, `the exports of ${release.name}`, (sources) => {
    test.each(cases)("of $name import without a change", async ({ schema, rows, exports, isAmbiguous = true }) => {
      const folder = mkdtempSync(join(sources(), "things-"));
      const at = (name: string) => join(folder, name);
      const oldHawser = (...args: string[]) => runReleased(sources(), "cli/main.ts", ...args);
      writeFileSync(at("schema.yaml"), schema);
      writeFileSync(at("main.ts"), program(rows, at("data")));
      oldHawser("generate", at("schema.yaml"), "--out", at("generated"), "--import-extension", ".ts");
      runReleased(sources(), at("main.ts"));
      for (const options of exports) {
        const args = options.split(" ").filter(Boolean);
        const file = oldHawser("rows", at("data"), "things", ...args);
        const format = args.filter((arg) => arg === "--csv");
        const { put, stored } = await serveToday(schema);
        // Only the CSV for spreadsheets is marked as an export. Any program could have written the others.
        const needsOptions = isAmbiguous && options !== "--csv";
        if (needsOptions) expect(await put(file, ...format), options).toMatchObject({ exitCode: 1 });
        const stated = needsOptions
          ? ["--time-unit", "ms", ...(args.includes("--raw") ? ["--dialect", "raw"] : [])]
          : [];
        expect(await put(file, ...format, ...stated), `${options}\n${file}`).toMatchObject({ exitCode: 0 });
        expect(await stored()).toEqual(rows);
      }
    });
  });
