/** `--try-upgrade` as a team runs it: on the service's own program, with the settings of production. */
import { execFile } from "node:child_process";
import { createReadStream, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { connect } from "hawser/client";
import { startServer, verifyBackup } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { expect, onTestFinished, test } from "vitest";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { tryUpgrade } from "../../runtime/run/try-upgrade.ts";
import { buildService } from "../support/build-service.ts";
import { freePort } from "../support/child-server.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithS3, s3Server } from "../support/s3-server.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: club
tables:
  members: { fields: { id: int, name: string } }
  fees: { fields: { id: int, euros: number } }
timers: { expire: int }
commands:
  Join: { args: { id: int, text: string, staysMs: int? } }
jobs:
  Mail: { args: { id: int } }
`;
const NAMES = [...Array<string>(40).fill("Ann Lee"), "Zoë van Lee", "Bo \u001b[2J\u009b\u202e\nNg"];
const SPLIT = `({ name, ...row }) => ({ ...row, first: name.split(" ")[0], last: name.split(" ")[1] })`;
const CENTS = "conversions: { toCents: { up: (euros) => Math.round(euros * 100), down: (cents) => cents / 100 } }";
const KEY = "a".repeat(32);
const TIMEOUT_MS = 180_000;

/** With `JOIN` in its environment the server adds these members, takes a backup and stops. Its worker leaves a file. */
async function writeServer(project: Project, handlers = "", options = "{}"): Promise<void> {
  const folder = await project.generate();
  const program = `import { appendFileSync } from "node:fs";
    import { writeFile } from "node:fs/promises";
    import { setTimeout as delay } from "node:timers/promises";
    import { connect } from "${folder}/client.ts";
    import { run, service } from "${folder}/server.ts";
    function Join({ id, text, staysMs }, { tables, timers, jobs, atUnixMs }) {
      tables.members.put({ id, name: text });
      if (id < 3) tables.fees.put({ id, euros: 19.99 });
      if (staysMs !== undefined) timers.expire.set(id, atUnixMs + staysMs);
      jobs.add({ type: "Mail", id });
      return {};
    }
    const expire = (id, { tables }) => void tables.members.delete(id);
    const machine = service({ commands: { Join }, timers: { expire }, jobs: { Mail: {} }, ${handlers} }, ${options});
    const effect = () => appendFileSync("effects", "x");
    const { server } = await run(machine, process.env.JOIN ? {} : { jobs: { Mail: effect }, onReport: effect });
    const client = await connect(server.address);
    for (const args of JSON.parse(process.env.JOIN ?? "[]")) await client.join(args);
    while (server.status().continuousBackup?.ageMs > 0) await delay(20);
    await writeFile("club.backup", server.backup());
    if (!process.env.KEEPS_SESSION) await client.$client.close();
    if (!process.env.CRASHES) await server.stop();
    process.exit();`;
  project.write(program, "server.ts");
}

interface Ending {
  readonly status: unknown;
  readonly stdout: string;
  readonly stderr: string;
  readonly lastLine: string;
}

async function runServer(project: Project, args: readonly string[], variables: object = {}): Promise<Ending> {
  mkdirSync(project.path("tmp"), { recursive: true });
  const addresses = { ADDRESS: "tcp://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0", ADMIN_ADDRESS: "off" };
  const env = { ...process.env, TMPDIR: project.path("tmp"), ...addresses, ...variables };
  const options = { cwd: project.folder, env, timeout: 120_000, killSignal: "SIGKILL" } as const;
  const ending = await new Promise<Ending>((resolve) =>
    execFile(process.execPath, [...sourceFlags, "server.ts", ...args], options, (error, stdout, stderr) => {
      const lastLine = (error ? stderr : stdout).trim().split("\n").at(-1) ?? "";
      resolve({ status: error?.code ?? error?.signal ?? 0, stdout, stderr, lastLine });
    }),
  );
  expect(readdirSync(env.TMPDIR).join()).not.toContain("hawser-upgrade");
  return ending;
}

const attempt = (project: Project, variables?: object, source = "club.backup") =>
  runServer(project, ["--try-upgrade", source], variables);
const ending = (status: number, text: RegExp) => ({ status, lastLine: expect.stringMatching(text) });
const PASSES = ending(0, /^The upgrade from version 1 to 2 passes/);
const joining = (names: readonly string[], first = 1) => ({
  JOIN: JSON.stringify(names.map((text, at) => ({ id: first + at, text }))),
});

async function served(variables: object = {}): Promise<Project> {
  const project = await Project.released(schema);
  await writeServer(project);
  expect(await runServer(project, [], { ...joining(NAMES), ...variables })).toMatchObject({ status: 0 });
  return project;
}

async function releaseSplit(project: Project): Promise<string> {
  const part = '{ type: string, was: null, fallback: "" }';
  project.edit(
    "name: string",
    `first: ${part}, last: ${part}`,
    "commands:",
    "migrations: { split: members }\ncommands:",
  );
  return project.edit("euros: number", "cents: { type: int, from: euros, via: toCents }").release();
}

const splitting = (step = SPLIT) => `migrations: { split: ${step} }, ${CENTS}`;

/** The names, times and contents of all files of the project. */
function filesOf(project: Project): readonly string[] {
  return readdirSync(project.folder, { recursive: true, encoding: "utf8" }).flatMap((name) => {
    const stats = statSync(project.path(name));
    return stats.isFile() ? `${name} ${stats.mtimeMs} ${readFileSync(project.path(name), "base64")}` : name;
  });
}

test("a bad split shows among many good rows, and nothing but the copy is touched", {
  timeout: TIMEOUT_MS,
}, async () => {
  const backup = { BACKUP_TO: "archive", HAWSER_BACKUP_KEY: KEY };
  const project = await served(backup);
  expect(await releaseSplit(project)).toMatch(/--try-upgrade BACKUP\. Until you deploy, --amend replaces it\.\s*$/);
  // A listener would fail at this port, and a client of etcd would show.
  const port = await freePort();
  let connectionCount = 0;
  const taken = createServer((socket) => {
    connectionCount += 1;
    socket.destroy();
  }).listen(port, "127.0.0.1");
  onTestFinished(() => void taken.close());
  const url = `http://127.0.0.1:${port}`;
  const addresses = { ADDRESS: `tcp://127.0.0.1:${port}`, HTTP_ADDRESS: url, ADMIN_ADDRESS: url };
  for (const [options, store] of [
    ["{}", { DATA: "data" }],
    ['{ upgrade: "manual" }', { ETCD: url }],
  ] as const) {
    await writeServer(project, splitting(), options);
    const before = filesOf(project);
    const tried = await attempt(project, { ...backup, ...addresses, ...store, AUTO_RESTORE: "true" });
    expect(tried).toMatchObject(PASSES);
    expect(tried.stdout.split("\n").slice(2, -2).join("\n")).toBe(
      [
        "fees: 2 rows before, 2 after; 2 changed, 0 added, 0 deleted",
        ...[1, 2].flatMap((id) => [`  [${id}]`, "    before  euros: 19.99", "    after   cents: 1999"]),
        "members: 42 rows before, 42 after; 42 changed, 0 added, 0 deleted",
        "  [1]",
        '    before  name: "Ann Lee"',
        '    after   first: "Ann", last: "Lee"',
        "  [41]",
        '    before  name: "Zoë van Lee"',
        '    after   first: "Zoë", last: "van"',
        "  [42]",
        String.raw`    before  name: "Bo \u001b[2J??\nNg"`,
        String.raw`    after   first: "Bo", last: "\u001b[2J??\nNg"`,
      ].join("\n"),
    );
    expect(filesOf(project)).toEqual(before);
  }
  expect(connectionCount).toBe(0);
});

test("a failure has the words of the real start", { timeout: TIMEOUT_MS }, async () => {
  const project = await served();
  const backup = await verifyBackup(createReadStream(project.path("club.backup")));
  await releaseSplit(project);
  const throwing = `(row) => { if (row.id === 41) throw new Error("three words"); return (${SPLIT})(row); }`;
  const badUp = splitting().replace("Math.round(euros * 100)", "euros * 100");
  for (const [handlers, reason] of [
    [splitting(throwing), /three words/],
    [badUp, /toCents/],
    [`${splitting()}, versionChanged() { throw new Error("not today"); }`, /not today/],
  ] as const) {
    await writeServer(project, handlers);
    const tried = await attempt(project);
    const real = await runServer(project, []);
    expect(real).toMatchObject(ending(2, reason));
    expect(tried).toMatchObject({ status: 1 });
    expect(tried.stderr.split("\n").filter((line) => reason.test(line))).toEqual([tried.lastLine]);
    // The store has entries after the backup, and their number depends on timing.
    const asOfBackup = real.lastLine.replace(/(?<=snapshot of entry )\d+/, String(backup.index));
    expect(tried.lastLine).toBe(`The upgrade fails: ${asOfBackup}`);
    await writeServer(project, handlers, '{ upgrade: "manual" }');
    expect(await attempt(project)).toMatchObject(ending(1, reason));
  }
});

test("only the upgrade changes rows, and added and deleted rows show", { timeout: TIMEOUT_MS }, async () => {
  const staysMs = 15_000;
  const project = await served();
  await runServer(project, [], { JOIN: JSON.stringify([{ id: 50, text: "Cy", staysMs }]), KEEPS_SESSION: "1" });
  const dueAt = Date.now() + staysMs;
  await project.release("--bump");
  const handlers = `sessionEnded: (_session, _reason, { tables }) => void tables.members.delete(7),
    versionChanged(_from, { tables }) {
      tables.fees.delete(1);
      for (const id of [0, 9]) tables.fees.put({ id, euros: 5 });
    }`;
  await writeServer(project, handlers);
  await expect.poll(Date.now, { timeout: 2 * staysMs }).toBeGreaterThan(dueAt);
  const { stdout } = await attempt(project);
  expect(stdout).toContain("members: 43 rows before, 43 after; 0 changed, 0 added, 0 deleted\n");
  expect(stdout).toContain("fees: 2 rows before, 3 after; 0 changed, 2 added, 1 deleted");
  expect(stdout).toContain("  [0]\n    before  (no row)\n    after   euros: 5, id: 0\n");
  expect(stdout).toContain("  [1]\n    before  euros: 19.99, id: 1\n    after   (no row)\n");
});

test("a source that is unusable, current or newer does not pass", { timeout: TIMEOUT_MS }, async () => {
  const project = await served();
  const firstCode = project.read("server.ts");
  expect(await attempt(project)).toMatchObject(ending(2, /has version 1 already/));
  await project.release("--bump");
  await writeServer(project);
  expect(await attempt(project, {}, "missing")).toMatchObject(ending(2, /missing cannot be read \(ENOENT\)/));
  expect(existsSync(project.path("missing"))).toBe(false);
  expect(await attempt(project, {}, "data")).toMatchObject(ending(2, /If it is a data directory/));
  writeFileSync(project.path("cut"), readFileSync(project.path("club.backup")).subarray(0, -10));
  expect(await attempt(project, {}, "cut")).toMatchObject(ending(2, /ERR_BACKUP_DAMAGED/));
  await runServer(project, [], joining([]));
  project.write(firstCode, "server.ts");
  expect(await attempt(project)).toMatchObject(ending(1, /version 2.*ERR_STATE_MACHINE_VERSION/));
});

async function expectSnapshotOnly(place: (project: Project) => Promise<string>): Promise<void> {
  const project = await served();
  const archive = await place(project);
  const backup = { BACKUP_TO: archive, HAWSER_BACKUP_KEY: KEY };
  // The first start uploads the snapshot, and the second one reuses it. Its clean stop would upload another.
  await runServer(project, [], { ...backup, ...joining([]) });
  await runServer(project, [], { ...backup, ...joining(["Di Ng"], 50), CRASHES: "1" });
  await releaseSplit(project);
  await writeServer(project, splitting());
  const tried = await attempt(project, backup, archive);
  expect(tried).toMatchObject(PASSES);
  expect(tried.stdout).toMatch(/Entries after this snapshot that are left out.*: [1-9]/);
  expect(tried.stdout).toContain("members: 42 rows before");
  expect(await attempt(project, { HAWSER_BACKUP_KEY: "b".repeat(32) }, archive)).toMatchObject(ending(2, /key/));
}

test("an encrypted archive gives its newest snapshot, and the report says so", { timeout: TIMEOUT_MS }, () =>
  expectSnapshotOnly(async () => "archive"),
);

describeWithS3(
  "an archive in S3",
  (kind) =>
    test("gives its newest snapshot", { timeout: TIMEOUT_MS }, () =>
      expectSnapshotOnly(async (project) => (await s3Server(kind, project.path("s3"))).address),
    ),
  ["SeaweedFS"],
);

test("an archive whose rows are all in later entries does not pass", { timeout: TIMEOUT_MS }, async () => {
  const project = await Project.released(schema);
  await writeServer(project);
  await runServer(project, [], { BACKUP_TO: "archive", ...joining([]) });
  await runServer(project, [], { BACKUP_TO: "archive", ...joining(NAMES), CRASHES: "1" });
  await releaseSplit(project);
  await writeServer(project, splitting());
  expect(await attempt(project, {}, "archive")).toMatchObject(ending(2, /has no rows yet/));
});

const LONG_FORM = `protocol: bank
versions: { 1: { status: draft }, 2: { status: draft } }
frame: { version: u8, tag: u8 }
types:
  Account: { struct: { id: u64, cents: u32, bonus: { type: u32, since: 2, default: 0 } } }
tables:
  accounts: { tag: 1, row: Account, key: [id] }
messages:
  command:
    Open: { tag: 1 }
  result:
    Opened: { tag: 1 }
flows:
  open: { ask: Open, answer: [Opened] }
`;

test("a service in the long form is upgraded too", async () => {
  const { definition } = await buildService(LONG_FORM);
  const id = 2n ** 60n;
  const handlers: Untyped = {
    commands: {
      Open(_: unknown, { tables }: Untyped) {
        for (const more of [0n, 1n]) tables.accounts.put({ id: id + more, cents: 5, bonus: 0 });
        return { type: "Opened" };
      },
    },
    versionChanged(_: unknown, { tables }: Untyped) {
      tables.accounts.delete(id);
      tables.accounts.put({ id: id + 1n, cents: 5, bonus: 7 });
    },
  };
  const first = service(definition, handlers, { version: 1, schemaVersionOf: () => 1 });
  const address = "tcp://127.0.0.1:0";
  const server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine: first });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address } });
  await client.submit(definition.codecs.command?.encode({ type: "Open" }, 1) as Uint8Array);
  await client.close();
  const backup = new Project("").path("bank.backup");
  await writeFile(backup, server.backup());

  const lines: string[] = [];
  const stateMachine = service(definition, handlers, { oldestVersion: 1 });
  const settings = Settings.of({ logLevel: "error" }, DEFAULTS);
  expect(await tryUpgrade({ stateMachine }, settings, backup, (line) => lines.push(line))).toBeUndefined();
  expect(lines.slice(2, 6)).toEqual([
    "accounts: 2 rows before, 1 after; 1 changed, 0 added, 1 deleted",
    `  ["${id + 1n}"]`,
    "    before  bonus: 0",
    "    after   bonus: 7",
  ]);
});

test("the flag takes one source, and no other task", () => {
  const parse = (...args: string[]) => new Settings(args, {}, DEFAULTS);
  expect(() => parse("--try-upgrade")).toThrow("argument missing");
  expect(() => parse("--try-upgrade=")).toThrow("needs one backup or archive");
  expect(() => parse("--try-upgrade=a", "--try-upgrade=b")).toThrow("needs one backup or archive");
  expect(() => parse("--try-upgrade=a", "--replay-archive")).toThrow("exclude each other");
});

test("a trial shows a rollback's losses, and passes with --accept-loss", { timeout: TIMEOUT_MS }, async () => {
  const project = await served();
  await project.edit("commands:", "migrations: { split: members }\ncommands:").release();
  const deleting = "{ up: (row) => row, down: (row) => (row.id === 41 ? null : row) }";
  await writeServer(project, `migrations: { split: ${deleting} }`);
  expect(await runServer(project, [])).toMatchObject({ status: 0 });
  const flags = ["--roll-back", "--try-upgrade", "club.backup"];
  expect(await runServer(project, flags)).toMatchObject(
    ending(1, /The rollback fails: .*\[ 41 \] of members would be lost/),
  );
  const accepted = await runServer(project, [...flags, "--accept-loss"]);
  expect(accepted).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/1 deleted.*rollback from version 2 to 1 passes/s),
  });
});
