/** A schema that 0.5.0 has deployed without a release. */
import { expect } from "vitest";
import { OldProject, runIn } from "../support/old-project.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import { knownBug } from "./known-bug.ts";

const schema = `service: gauge
tables: { readings: { fields: { id: id, ratio: number, weight: { type: number, finite: true } } } }
commands: { Measure: {} }
`;

const program = `import { startServer } from "hawser/server";
  import { lmdbEngine } from "hawser/server/lmdb";
  import { connect } from "./generated/client.ts";
  import { service } from "./generated/server.ts";
  const Measure = (_, { id, tables }) => void tables.readings.put({ id, ratio: NaN, weight: 1 });
  const engine = lmdbEngine({ directory: "data" });
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine, onReport() {} };
  const server = await startServer({ ...member, stateMachine: service({ commands: { Measure } }) });
  const client = await connect(server.address);
  // The second entry has the digest of the first.
  if (server.status().logFormat < 6) for (const _ of [1, 2]) await client.measure();
  console.log("rows:", [...server.inspect().rows("readings")].length);
  process.kill(process.pid, "SIGKILL");`;

describeWithReleasedSources(release050, "a draft of 0.5.0", (sources) => {
  knownBug("finite-draft", "its killed store has NaN beside a finite field", async () => {
    const old = new OldProject(sources(), schema);
    old.generate();
    expect(runIn(old.folder, program)).toBe("rows: 2");
    async function start(finite: string): Promise<string> {
      const project = old.upgraded().edit("ratio: number", `ratio: { type: number${finite} }`);
      await project.run("generate", "--out", project.path("generated"), "--import-extension", ".ts");
      return runIn(project.folder, program);
    }
    expect(await start(", finite: false")).toBe("rows: 2");
    const printed = await start("");
    return () => expect(printed).toBe("rows: 2");
  });
});
