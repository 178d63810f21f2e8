import { startService } from "hawser/run";
import { expect, onTestFinished } from "vitest";
import { Child } from "../support/child-process.ts";
import { loaderFlags } from "../support/node-flags.ts";
import { Project } from "../support/short-project.ts";
import { until } from "../support/until.ts";
import { knownBug } from "./known-bug.ts";

knownBug("export-hangs", "the program gives run no arguments", async () => {
  const project = await Project.released(
    "service: shelf\ntables: { items: { fields: { id: id } } }\ncommands: { Add: {} }\n",
  );
  const { connect, folder, service } = await project.build();
  const archive = project.path("archive");
  const local = { address: "tcp://127.0.0.1:0", adminAddress: "off" };
  await using production = await startService({
    stateMachine: service({ commands: { Add() {} } }),
    settings: { ...local, data: project.path("data"), backupTo: archive, logLevel: "error" },
  });
  await using client = await connect(production.address);
  await client.add();
  await until(() => production.server.status().continuousBackup?.ageMs === 0);

  const defaults = { ...local, data: project.path("other-data"), httpAddress: "http://127.0.0.1:0" };
  const program = `import { run, service } from "${folder}/server.ts";
    await run(service({ commands: { Add() {} } }), ${JSON.stringify({ defaults, args: [] })});`;
  project.write(program, "server.ts");
  const args = ["rows", archive, "--sqlite", project.path("out.db"), "--server", project.path("server.ts")];
  const rows = new Child("../cli/main.ts", args, `NODE_OPTIONS="${loaderFlags.join(" ")}" exec "$@"`);
  onTestFinished(async () => {
    // This signal also ends the program.
    rows.process.kill("SIGTERM");
    await rows.ended();
  });
  const serves = () => rows.errors.includes('"event":"serving"');
  await until(() => serves() || rows.process.exitCode !== null);
  return () => expect(serves(), rows.errors).toBe(false);
});
