/** Without an edition, 0.5.0 refused NaN only in the fields that said `finite: true`. A replay must do the same. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { OldProject, runIn } from "../support/old-project.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import type { Project } from "../support/short-project.ts";

const stated = "{ type: number, finite: true }";

const schema = `service: gauge
imports: { ./short.yaml: [Short], ./long.yaml: [Long] }
types:
  Ratio: number
  Weight: ${stated}
  Shape: { cases: { Round: { loose: number, firm: ${stated} } } }
tables:
  readings:
    fields:
      id: id
      ratio: number?
      weight: { type: number?, finite: true }
      looseAlias: Ratio?
      firmAlias: Weight?
      limitedAlias: { type: Ratio?, finite: true }
      looseList: list<number>?
      firmList: { type: list<number>?, finite: true }
      shape: Shape?
      short: Short?
      long: Long?
commands:
  Measure: { args: { place: string, loose: number, firm: ${stated} }, returns: { loose: number, firm: ${stated} } }
jobs:
  Report: { args: { loose: number, firm: ${stated} } }
`;

const imported = {
  "short.yaml": `service: parts\ntypes: { Short: { fields: { loose: number, firm: ${stated} } } }\n`,
  "long.yaml": `protocol: parts
doc: Parts.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u16, tag: u16 }
types: { Long: { type: f64, finite: true, example: 1, doc: A length. } }
messages: { part: { Part: { tag: 1, doc: A part., fields: { long: Long } } } }
`,
};

/** Each command puts NaN in one place, and writes a row unless it fails. */
const handler = `const [loose, firm] = [{ loose: NaN, firm: 1 }, { loose: 1, firm: NaN }];
  const rows = {
    ratio: { ratio: NaN }, weight: { weight: NaN },
    looseAlias: { looseAlias: NaN }, firmAlias: { firmAlias: NaN }, limitedAlias: { limitedAlias: NaN },
    looseList: { looseList: [Infinity] }, firmList: { firmList: [Infinity] },
    looseCase: { shape: { type: "Round", ...loose } }, firmCase: { shape: { type: "Round", ...firm } },
    looseImport: { short: loose }, firmImport: { short: firm }, longImport: { long: NaN },
  };
  const [reports, results] = [{ looseJob: loose, firmJob: firm }, { looseResult: loose, firmResult: firm }];
  const places = Object.keys({ ...rows, ...reports, ...results });
  const Measure = ({ place }, { id, tables, jobs }) => {
    tables.readings.put({ id, ...rows[place] });
    if (reports[place]) jobs.add({ type: "Report", ...reports[place] });
    return results[place] ?? { loose: 1, firm: 1 };
  };
  const handlers = { commands: { Measure }, jobs: { Report: {} } };`;

const writes = `for (const place of places)
    await client.measure({ place, loose: 1, firm: 1 }).then(() => console.log(place), ({ message }) => {
      if (!message.includes("finite")) console.log(place, message);
    });
  // Each entry has the digest of those before it.
  await client.measure({ place: "", loose: NaN, firm: 1 });
  await client.measure({ place: "", loose: 1, firm: 1 });`;

const accepted = ["ratio", "looseAlias", "looseList", "looseCase", "looseImport", "looseJob", "looseResult"];

/** Runs `calls` and prints the rows. The kill leaves the commands in the log, and in no snapshot. */
function program(handlers: string, calls = ""): string {
  return `import { startServer } from "hawser/server";
    import { lmdbEngine } from "hawser/server/lmdb";
    import { connect } from "./generated/client.ts";
    import { service } from "./generated/server.ts";
    ${handlers}
    const engine = lmdbEngine({ directory: "data" });
    const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine, onReport() {} };
    const server = await startServer({ ...member, stateMachine: service(handlers) });
    const client = await connect(server.address);
    ${calls}
    console.log("rows:", [...server.inspect().rows("readings")].length);
    process.kill(process.pid, "SIGKILL");`;
}

async function runToday(project: Project, main: string): Promise<string> {
  const { exitCode, printed } = await project.run(
    "generate",
    "--out",
    project.path("generated"),
    "--import-extension",
    ".ts",
  );
  expect(exitCode, printed).toBe(0);
  return runIn(project.folder, main);
}

describeWithReleasedSources(release050, "a killed store of a draft of 0.5.0", (sources) => {
  test("replays NaN beside fields that say finite, also after a release and after renames", async () => {
    const old = new OldProject(sources(), schema);
    for (const [name, text] of Object.entries(imported)) writeFileSync(join(old.folder, name), text);
    old.generate();
    const rows = `rows: ${accepted.length + 2}`;
    expect(runIn(old.folder, program(handler, writes))).toBe([...accepted, rows].join("\n"));

    expect(await runToday(old.upgraded(), program(handler))).toBe(rows);
    const unlimited = old.upgraded().edit("ratio: number?", "ratio: { type: number?, finite: false }");
    expect(await runToday(unlimited, program(handler))).toBe(rows);

    // After a release only the history knows which fields have said finite.
    const released = old.upgraded();
    await released.release();
    released.edit("weight: { type: number?, finite: true }", "weight: number?");
    expect(await runToday(released, program(handler))).toBe(rows);

    const renamed = old.upgraded();
    await renamed.release();
    renamed.edit(`Weight: ${stated}`, "Mass: { type: number, was: Weight }", "Weight?", "Mass?");
    renamed.edit("  Shape: { cases", "  Figure: { was: Shape, cases", "Shape?", "Figure?");
    renamed.edit("weight: { type: number?, finite: true }", "load: { type: number?, was: weight }");
    await renamed.release();
    // A later release replays the entries of an earlier one only with a manual upgrade.
    const manual = program(handler.replace("{ weight: NaN }", "{ load: NaN }")).replace(
      "service(handlers)",
      'service(handlers, { upgrade: "manual" })',
    );
    expect(await runToday(renamed, manual)).toBe(rows);
  });

  test("refuses NaN for the callers of a release that said finite, although the draft does not", async () => {
    const old = new OldProject(
      sources(),
      `service: gauge
tables: { readings: { fields: { id: id } } }
commands: { Measure: { returns: { value: ${stated} } } }
`,
    );
    old.release();
    old.generate();
    cpSync(join(old.folder, "generated"), join(old.folder, "first"), { recursive: true });
    old.edit(stated, "number, note: string?");
    old.generate();
    const handlers = `const Measure = (_, { id, tables }) => (tables.readings.put({ id }), { value: NaN });
      const handlers = { commands: { Measure } };`;
    const calls = `const first = await (await import("./first/client.ts")).connect(server.address);
      for (const caller of [first, client, client])
        console.log(await caller.measure().then(({ value }) => value, ({ message }) => /finite/.exec(message)?.[0]));`;
    expect(runIn(old.folder, program(handlers, calls))).toBe("finite\nNaN\nNaN\nrows: 2");
    expect(await runToday(old.upgraded(), program(handlers))).toBe("rows: 2");
  });

  // Today the same text means that the field stays finite, and the schema cannot tell which was meant.
  test("whose only change has removed finite is refused untouched, and opens with finite: false", async () => {
    const old = new OldProject(
      sources(),
      `service: gauge
tables: { readings: { fields: { id: id, value: ${stated} } } }
commands: { Measure: {} }
`,
    );
    old.release();
    old.edit(stated, "number");
    old.generate();
    const handlers = `const Measure = (_, { id, tables }) => void tables.readings.put({ id, value: NaN });
      const handlers = { commands: { Measure } };`;
    expect(runIn(old.folder, program(handlers, "await client.measure(); await client.measure();"))).toBe("rows: 2");
    const project = old.upgraded();
    expect(await runToday(project, program(handlers))).toContain("ERR_STATE_MACHINE_VERSION");
    project.edit("value: number", "value: { type: number, finite: false }");
    expect(await runToday(project, program(handlers))).toBe("rows: 2");
  });
});
