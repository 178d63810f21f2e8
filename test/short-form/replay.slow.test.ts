/** `--replay-archive` as an operator runs it: on a generated service's own program, with the server's settings. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { Project } from "../support/short-project.ts";

const schema = `service: notes
tables:
  notes: { fields: { id: id, text: string } }
commands:
  Add: { args: { count: int }, returns: { pid: int } }
`;
const MIGRATION = "migrations: { shorten: notes }\ncommands:";

/**
 * `pid` is the source of the command's answer. With `COUNT` in its environment, the server adds so many rows. They
 * are only in the archive's log, because the archive is put back to its state before the stop.
 */
async function writeServer(project: Project, pid = "0", migrations = "{}"): Promise<void> {
  const folder = await project.generate();
  const program = `import { cpSync, readdirSync, renameSync, rmSync } from "node:fs";
    import { setTimeout as delay } from "node:timers/promises";
    import { connect } from "${folder}/client.ts";
    import { run, service } from "${folder}/server.ts";
    function Add({ count }, { tables, newId }) {
      for (let at = 0; at < count; at++) tables.notes.put({ id: newId(), text: "x".repeat(1000) });
      return { pid: ${pid} };
    }
    const { server } = await run(service({ commands: { Add }, migrations: ${migrations} }));
    const client = process.env.COUNT && (await connect(server.address));
    while (server.status().continuousBackup?.ageMs !== 0) await delay(20);
    for (let left = Number(process.env.COUNT); left > 0; left -= 500) await client.add({ count: 500 });
    if (client) {
      const isArchived = (path) => path.includes("log-") && path.includes("-" + server.appliedIndex + "-") && !path.endsWith("new");
      while (!readdirSync("archive", { recursive: true }).some(isArchived)) await delay(20);
      cpSync("archive", "archive-copy", { recursive: true });
      await client.$client.close();
    }
    await server.stop();
    if (client) {
      rmSync("archive", { recursive: true });
      renameSync("archive-copy", "archive");
    }`;
  project.write(program, "server.ts");
}

function runServer(project: Project, args: readonly string[], variables: object = {}) {
  mkdirSync(project.path("tmp"), { recursive: true });
  const env = {
    ...process.env,
    TMPDIR: project.path("tmp"),
    ADDRESS: "tcp://127.0.0.1:0",
    HTTP_ADDRESS: "http://127.0.0.1:0",
    ADMIN_ADDRESS: "off",
    BACKUP_TO: "archive",
    BACKUP_OWNER: "notes",
    HAWSER_BACKUP_KEY: "a".repeat(32),
    ...variables,
  };
  const options = { cwd: project.folder, env, encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [...sourceFlags, "server.ts", ...args], options);
  expect(readdirSync(env.TMPDIR).join()).not.toContain("hawser-replay");
  return { status, lastLine: (status === 0 ? stdout : stderr).trim().split("\n").at(-1) };
}

const replay = (project: Project, variables?: object) => runServer(project, ["--replay-archive"], variables);
const ending = (status: number, text: RegExp) => ({ status, lastLine: expect.stringMatching(text) });

async function served(count: number, pid?: string): Promise<Project> {
  const project = await Project.released(schema);
  await writeServer(project, pid);
  expect(runServer(project, [], { COUNT: String(count) })).toMatchObject({ status: 0 });
  return project;
}

test("a handler that is not deterministic gives 1, and a wrong key 2", async () => {
  const project = await served(500, "process.pid");
  expect(replay(project)).toEqual(ending(1, /^A restore with this code fails: .*ERR_DIVERGED/));
  expect(replay(project, { HAWSER_BACKUP_KEY: "b".repeat(32) })).toEqual(ending(2, /key/));
});

test("the replay agrees with a real restore before and after a release", async () => {
  const project = await served(5000);
  expect(replay(project)).toEqual(ending(0, /^A restore starts with this code, in version 1 /));
  await project.edit("commands:", MIGRATION).release();
  await writeServer(project, "0", '{ shorten: (note) => ({ ...note, text: "" }) }');
  // A restore takes its archive over.
  cpSync(project.path("archive"), project.path("copy"), { recursive: true });
  const real = runServer(project, ["--auto-restore", "--data", "empty"], { BACKUP_TO: "copy" });
  expect(real).toEqual(ending(2, /ERR_STATE_MACHINE_VERSION/));
  expect(replay(project)).toEqual({ status: 1, lastLine: `A restore with this code fails: ${real.lastLine}` });
  runServer(project, []);
  runServer(project, []);
  expect(replay(project)).toEqual(ending(0, /in version 2 /));
}, 120_000);

test("a state that has outgrown the heap gives 1", async () => {
  const project = await served(100_000);
  runServer(project, []);
  const NODE_OPTIONS = "--max-old-space-size=96 --max-semi-space-size=4";
  expect(replay(project, { NODE_OPTIONS })).toEqual(ending(1, /ERR_HEAP_TOO_SMALL/));
}, 120_000);
