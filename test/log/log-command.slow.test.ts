import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  createReadStream,
  createWriteStream,
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { connect, extendAttempt, type WorkAttempt } from "hawser/client";
import {
  type ConsensusEngine,
  limits,
  restoreBackup,
  type Server,
  type ServerOptions,
  startServer,
} from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, onTestFinished, test } from "vitest";
import { runCommand } from "../../cli/command.ts";
import { logCommand } from "../../cli/store/log.ts";
import { plain } from "../../codegen/paint.ts";
import { encodeCommandMessage, encodeSnapshotMessage } from "../../examples/counter/generated/codec.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { administer, base64, describeWithEtcd, enableUsers, startEtcd } from "../support/real-etcd.ts";
import { root } from "../support/run-program.ts";
import { writeSecret } from "../support/secret-file.ts";

const schema = ["--schema", join(root, "examples/counter/counter.yaml")];

describe("of a data directory", () => {
  test("prints keys, reports of workers and the leader's entries for deadlines, and timers in a snapshot", async () => {
    const directory = newDirectory();
    let isDone = false;
    const stateMachine: ServerOptions["stateMachine"] = {
      apply(command, { timers, work }) {
        timers.set("far", Number.MAX_SAFE_INTEGER);
        timers.set("next century", Date.UTC(2100, 0));
        work.add("job", () => command, { delayMs: 1 });
        return command;
      },
      timerFired() {},
      workDone() {
        isDone = true;
      },
      query: (query) => query,
      snapshot: () => [],
      restore: async () => {},
    };
    const server = await serve(lmdbEngine({ directory }), { stateMachine });
    const job = (_: unknown, attempt: WorkAttempt) =>
      extendAttempt(attempt, 9_000).then(
        () => {},
        () => Buffer.from("paid"),
      );
    await using client = await connect({ members: { a: server.address }, jobs: { job } });
    await client.submit(Buffer.from("buy"), { idempotencyKey: "order 7" });
    await expect.poll(() => isDone).toBe(true);
    expect((await log(directory)).lines).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/ Command .* idempotencyKey="order 7" text="buy"$/),
        expect.stringMatching(/Z Wake$/),
        expect.stringMatching(
          new RegExp(` Limits values={(\\w+: \\d+(, )?)+} storeId="${server.status().identity?.storeId}"$`),
        ),
        expect.stringMatching(new RegExp(` Format format=${newestLogFormat}$`)),
        expect.stringMatching(/ BeginAttempts .* room=1 workIds=\[\] offers=\["job"\]$/),
        expect.stringMatching(/ ExtendWork .* workId=\d+001 attempt=1 timeoutMs=9000$/),
        expect.stringMatching(/ FinishWork .* workId=\d+001 attempt=1 outcome="Done" text="paid"$/),
      ]),
    );
    expect((await log(await backupOf(server))).lines).toEqual(
      expect.arrayContaining([
        'Timer name="next century" firesAt="2100-01-01T00:00:00.000Z"',
        'Timer name="far" firesAt=9007199254740991',
        expect.stringMatching(/^Key owner="" name="order 7" .* text="buy"$/),
      ]),
    );
    // The schema refuses the answer to the command, but hawser's own answers to the worker are not for it to read.
    const responses = (await json(await backupOf(server), ...schema)).filter(({ type }) => type === "Response");
    expect(responses.length).toBeGreaterThan(0);
    expect(responses.filter(({ problem, text }) => problem !== undefined && text !== "buy")).toEqual([]);
  });

  test("prints the commands of a running server, which has them in a write-ahead file", async () => {
    const directory = newDirectory();
    const sessionId = await add(await serve(lmdbEngine({ directory })), 5, -7);
    const { lines } = await log(directory, ...schema);
    expect(lines.filter((line) => line.includes(" Command "))).toEqual([
      expect.stringMatching(
        `^2 20[-\\d]+T[:.\\d]+Z Command sessionId="${sessionId}" requestId=1 .type: "Add", amount: 5.$`,
      ),
      expect.stringMatching(/^3 .* requestId=2 \{type: "Add", amount: -7\}$/),
    ]);
    expect(await json(directory, ...schema, "--from", "3", "--to", "3")).toEqual([
      {
        entry: 3,
        at: expect.any(String),
        term: 1,
        type: "Command",
        sessionId,
        requestId: 2,
        message: { type: "Add", amount: -7 },
      },
    ]);
  });

  test("changes no byte and no time of a directory that a kill has left", async () => {
    const directory = await crashed(1, 2, 3);
    const state = () =>
      [".", ...readdirSync(directory)].map((name) => {
        const path = join(directory, name);
        return [name, statSync(path).mtimeMs, name === "." ? "" : readFileSync(path, "latin1")];
      });
    const before = state();
    expect(await amountsIn(directory)).toEqual([1, 2, 3]);
    expect(state()).toEqual(before);
  });

  test("reads a directory on a file system that is mounted read-only", async ({ skip }) => {
    const directory = await crashed(4);
    const mount = 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"';
    const inNamespace = (...command: string[]) =>
      spawnSync("unshare", ["-rm", "sh", "-c", mount, directory, ...command], { encoding: "utf8" });
    if (inNamespace("true").status !== 0) skip("this system lets the test mount nothing");
    const outcome = inNamespace(process.execPath, ...hawser, "log", directory, ...schema);
    expect(outcome).toMatchObject({ status: 0, stderr: "", stdout: expect.stringContaining("amount: 4") });
  });

  test("says which entries a snapshot has replaced, and prints the snapshot", async () => {
    const directory = newDirectory();
    const server = await serve(lmdbEngine({ directory }));
    await add(server, 1, 2);
    await server.stop();
    const [start, ...records] = await json(directory, ...schema, "--snapshot");
    expect(await json(directory)).toEqual([{ type: "Gone", from: 1, to: start.appliedIndex }]);
    expect(records).toContainEqual({ type: "State", message: { type: "State", total: 2 } });
  });

  test("prints a whole stretch of the log each time, while the server changes files and takes snapshots", async () => {
    const usual = { ...limits };
    onTestFinished(() => void Object.assign(limits, usual));
    Object.assign(limits, { aheadFileBytes: 65_536 });
    const directory = newDirectory();
    const server = await serve(lmdbEngine({ directory }), { snapshotEntries: 150 });
    await using client = await connect({ members: { a: server.address } });
    let isRead = false;
    const writing = (async () => {
      while (!isRead) await client.submit(Buffer.alloc(1_000, "x"));
    })();
    for (let round = 0; round < 5; round++) {
      const answered = server.appliedIndex;
      let next = 1;
      for (const line of await json(directory)) {
        expect([next - 1, next]).toContain(line.entry ?? line.from);
        next = (line.entry ?? line.to) + 1;
      }
      expect(next).toBeGreaterThan(answered);
    }
    isRead = true;
    await writing;
  });

  test("ends when its reader does", async () => {
    const directory = newDirectory();
    const server = await serve(lmdbEngine({ directory }), { snapshotAtStop: false });
    await submit(server, ...Array.from({ length: 8 }, () => Buffer.alloc(500_000)));
    await server.stop();
    const child = spawn(process.execPath, [...hawser, "log", directory], { stdio: ["ignore", "pipe", "inherit"] });
    await once(child.stdout, "data");
    child.stdout.destroy();
    expect(await once(child, "exit")).toEqual([0, null]);
  });

  test("names a damaged entry", async () => {
    const directory = newDirectory();
    const server = await serve(lmdbEngine({ directory }), { snapshotAtStop: false });
    await submit(server, Buffer.from("the first"), Buffer.from("the second"));
    await server.stop();
    const path = join(directory, "data.mdb");
    writeFileSync(path, readFileSync(path, "latin1").replaceAll("the second", "the SECOND"), "latin1");
    expect(await log(directory)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/damaged: entry 3: /) });
  });
});

describe("of a backup", () => {
  test("prints its sessions and its state, and fails if the file is cut off", async () => {
    const server = await serve(memoryEngine());
    await using client = await connect({ members: { a: server.address } });
    await add(server, 1, 2, 3);
    const path = await backupOf(server);
    const lines = await json(path, ...schema);
    expect(lines.slice(0, 2).map(({ type }) => type)).toEqual(["Backup", "Start"]);
    expect(lines).toContainEqual(expect.objectContaining({ type: "Session", sessionId: client.sessionId }));
    expect(lines).toContainEqual({ type: "State", message: { type: "State", total: 3 } });
    truncateSync(path, statSync(path).size - 1);
    expect(await log(path)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("cut off") });
  });

  test("a store that was restored from it has the indexes that its server has", async () => {
    const directory = newDirectory();
    await expectIndexesOfServer(() => lmdbEngine({ directory }), directory);
  });
});

test("texts stay texts, and cannot pass for lines or move the cursor", async () => {
  const directory = newDirectory();
  const texts = ['Größe 倉庫 🙂 "a"\n9 Command', "right\u202eleft\u2028"];
  const payloads = [...texts, "\u001b[2J"].map((text) => Buffer.from(text));
  await submit(await serve(lmdbEngine({ directory })), ...payloads, Buffer.from([0xff]));
  const commands = (await log(directory)).lines.filter((line) => line.includes(" Command "));
  expect(commands.map((line) => line.replace(/.* requestId=\d /, ""))).toEqual([
    'text="Größe 倉庫 🙂 \\"a\\"\\n9 Command"',
    'text="right\\u202eleft\\u2028"',
    "payload=0x1b5b324a",
    "payload=0xff",
  ]);
  const refused = (await json(directory, ...schema)).filter(({ type }) => type === "Command");
  expect(refused.map(({ text }) => text)).toEqual([...texts, undefined, undefined]);
  expect(refused[3]).toMatchObject({ problem: expect.stringContaining("255"), payload: { $bytes: "ff" } });
});

test.each([
  [[], "log needs one data directory"],
  [["EMPTY"], "has no store of hawser"],
  [["EMPTY"], "If it is the archive of BACKUP_TO, restore it first: hawser restore ARCHIVE --data"],
  [["EMPTY/missing"], "no such file or directory"],
  [["--data", "EMPTY/missing"], "has no store of hawser"],
  [["EMPTY", "--from", "0"], '--from is "0"'],
  [["EMPTY", "--from", "3", "--to", "2"], "--from 3 is after --to 2"],
  [["EMPTY", "--snapshot", "--to", "2"], "a snapshot or a backup has none"],
  [["EMPTY", ...schema, "--family", "order"], "one of command, result"],
  [[join(root, "README.md")], "does not begin like a backup"],
  [["--etcd", "localhost"], "it must be a URL"],
])("refuses %j, and creates nothing", async (args, problem) => {
  const directory = newDirectory();
  const outcome = await log(...args.map((argument) => argument.replace("EMPTY", directory)));
  expect(outcome).toEqual({ exitCode: 2, lines: [], stderr: expect.stringContaining(problem) });
  expect(readdirSync(directory)).toEqual([]);
});

describeWithEtcd("of etcd", () => {
  test("prints more than one page for a user, under a prefix, and writes nothing", async () => {
    const { endpoints } = await startEtcd(1);
    const [endpoint = ""] = endpoints;
    const server = await serve(etcdEngine({ endpoints, memberId: "a", prefix: "shop/" }), { snapshotAtStop: false });
    const amounts = Array.from({ length: 40 }, (_, index) => index);
    await add(server, ...amounts);
    await server.stop();
    const revision = async () =>
      Reflect.get(Object(await administer(endpoint, "kv/range", { key: base64("a") })), "header").revision;
    const before = await revision();
    const store = ["--etcd", endpoint, "--prefix", "shop/"];
    expect(await amountsIn(...store)).toEqual(amounts);
    expect((await log("--etcd", endpoint)).stderr).toContain("no store under the prefix hawser/");
    expect(await revision()).toBe(before);

    await enableUsers(endpoint, "shop/");
    expect(await log(...store)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("cannot read etcd") });
    const password = join(newDirectory(), "password");
    writeSecret(password, "secret\n");
    expect(await amountsIn(...store, "--user", "hawser", "--password-file", password)).toEqual(amounts);
  });

  test("a restored store has the indexes of its server, even if only members have the snapshot", async () => {
    const { endpoints } = await startEtcd(1);
    const snapshots = { directory: newDirectory(), address: "http://127.0.0.1:0", inEtcd: false };
    const store = ["--etcd", endpoints.join()];
    await expectIndexesOfServer(() => etcdEngine({ endpoints, memberId: "a", snapshots }), ...store);
  });

  test("prints the snapshot and the later entries over TLS", async () => {
    const certificates = new Certificates();
    const { certFile, keyFile } = certificates.sign("etcd");
    const ca = certificates.ca.certFile;
    const flags = ["--cert-file", certFile, "--key-file", keyFile, "--trusted-ca-file", ca, "--client-cert-auth"];
    const { endpoints } = await startEtcd(1, { clientScheme: "https", flags });
    const tls = { ca: pemOf(ca), cert: pemOf(certFile), key: pemOf(keyFile) };
    const server = await serve(etcdEngine({ endpoints, memberId: "a", tls }));
    await add(server, 1);
    await server.snapshot();
    await add(server, 2);
    const store = ["--etcd", endpoints.join(), "--cacert", ca, "--cert", certFile, "--key", keyFile];
    expect((await amountsIn(...store)).at(-1)).toBe(2);
    expect(await json(...store, ...schema, "--snapshot")).toContainEqual({
      type: "State",
      message: { type: "State", total: 1 },
    });
  });
});

const hawser = [...sourceFlags, join(root, "cli/main.ts")];

/** Runs the command. Beside a server on LMDB it needs a process of its own, because LMDB opens a store once in each. */
async function log(...args: readonly string[]) {
  if (args[0] !== undefined && existsSync(join(args[0], "data.mdb"))) return logInChild(args);
  const [lines, errors]: [string[], string[]] = [[], []];
  const output = { print: (line: string) => lines.push(line), printError: (line: string) => errors.push(line) };
  const plainOutput = { ...output, paint: plain, paintError: plain };
  const exitCode = await runCommand("hawser", () => logCommand.run(args, plainOutput), plainOutput);
  return { exitCode, lines, stderr: errors.join("\n") };
}

async function logInChild(args: readonly string[]) {
  const child = spawn(process.execPath, [...hawser, "log", ...args]);
  const [stdout, stderr, [exitCode]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, "close"),
  ]);
  return { exitCode, lines: stdout.split("\n").slice(0, -1), stderr };
}

async function json(...args: readonly string[]) {
  const { lines, ...outcome } = await log(...args, "--json");
  expect(outcome).toEqual({ exitCode: 0, stderr: "" });
  return lines.map((line) => JSON.parse(line));
}

async function amountsIn(...args: readonly string[]): Promise<readonly number[]> {
  return (await json(...args, ...schema)).flatMap(({ message }) => message?.amount ?? []);
}

/** Starts a server that takes any bytes, and whose state is the number of commands. */
async function serve(engine: ConsensusEngine, options: Partial<ServerOptions> = {}): Promise<Server> {
  let total = 0;
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: {
      apply: () => Uint8Array.of(total++),
      query: (query) => query,
      snapshot: () => [encodeSnapshotMessage({ type: "State", total })],
      async restore(chunks) {
        for await (const _ of chunks);
      },
    },
    ...options,
  });
  onTestFinished(() => server.stop());
  return server;
}

/** Returns the id of the session. */
async function submit({ address }: Server, ...commands: readonly Uint8Array[]): Promise<string> {
  await using client = await connect({ members: { a: address } });
  for (const command of commands) await client.submit(command);
  return client.sessionId;
}

function add(server: Server, ...amounts: readonly number[]): Promise<string> {
  return submit(server, ...amounts.map((amount) => encodeCommandMessage({ type: "Add", amount })));
}

async function backupOf(server: Server): Promise<string> {
  const path = join(newDirectory(), "service.backup");
  await pipeline(server.backup(), createWriteStream(path));
  return path;
}

/** A restore lets the indexes jump, while the engine counts from 1. */
async function expectIndexesOfServer(engine: () => ConsensusEngine, ...store: readonly string[]): Promise<void> {
  const original = await serve(memoryEngine());
  await add(original, 1);
  await restoreBackup(engine(), createReadStream(await backupOf(original)));
  const server = await serve(engine());
  const before = server.appliedIndex;
  await add(server, 9);
  const { entry } = (await json(...store, "--from", String(before + 1))).find(({ type }) => type === "Command");
  expect(before).toBeGreaterThan(1_000);
  expect(entry).toBeGreaterThan(before);
  expect(entry).toBeLessThan(server.appliedIndex);
}

/** The files of a server as a kill leaves them. */
async function crashed(...amounts: readonly number[]): Promise<string> {
  const [running, copy] = [newDirectory(), newDirectory()];
  await add(await serve(lmdbEngine({ directory: running })), ...amounts);
  copyStore(running, copy);
  writeFileSync(join(copy, "hawser-0a0b0c0d.sock"), "");
  return copy;
}
