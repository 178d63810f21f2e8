/** The state from before each upgrade and rollback is kept, listed, read, restored and deleted. */

import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import {
  type ConsensusEngine,
  EngineError,
  type KeptState,
  type KeptStates,
  type ServerOptions,
  type ServerReport,
} from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { decodeKeptMessage, encodeKeptMessage } from "../../generated/kept-state/codec.ts";
import { decodeLogMessage, encodeLogMessage } from "../../generated/log/codec.ts";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { keptFiles } from "../../runtime/storage/engine/kept-files.ts";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import { open, type Served, serve } from "../support/admin-stage.ts";
import { altered } from "../support/altered-engine.ts";
import { build, clubOf, count, type Own, runner, schemaOf } from "../support/club.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { newDirectory } from "../support/directories.ts";
import { pretendFreeSpace } from "../support/free-space.ts";
import { operator, operatorToken, order } from "../support/operator-stage.ts";
import { administer, base64, describeWithEtcd, newPrefix } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { Cluster, NAMES, type Name } from "./cluster.ts";

const [first, second] = [await build(schemaOf(1)), await build(schemaOf(2))];
const KEPT_MS = 14 * 86_400_000;

/** The code of version 2 deletes all counters at its upgrade. With `oldestVersion: 2` it upgrades at its start. */
function secondCode(oldestVersion: 1 | 2) {
  const versionChanged: Own["versionChanged"] = (from, { tables }) => {
    if (from === 1) for (const row of tables.counts.range()) tables.counts.delete(row["id"]);
  };
  return servingOlder(clubOf(second, { versionChanged }, { oldestVersion }));
}

async function start(engine: ConsensusEngine, options: Partial<ServerOptions> = {}) {
  const reports: ServerReport[] = [];
  const onReport = (report: ServerReport) => reports.push(report);
  const served = await serve({ operatorToken }, { engine, stateMachine: clubOf(first), onReport, ...options });
  served.server.stopped.catch(() => {});
  return { ...served, reports };
}

async function add({ server }: Pick<Served, "server">, id: number, mail: string): Promise<void> {
  await using client = await connect({ members: { a: server.address }, codec: first.clientCodec(1) });
  await runner((command) => client.submit(command))(({ tables }) => tables.counts.put(count(id, { mail })));
}

async function mailsIn(source: string): Promise<readonly string[]> {
  const { stdout, exitCode, printed } = await runHawser(["rows", source, "counts"]);
  expect(exitCode, printed).toBe(0);
  return stdout.match(/\w+@example/g) ?? [];
}

async function mailsOf({ server }: Pick<Served, "server">): Promise<unknown> {
  await using client = await connect({ members: { a: server.address }, codec: first.clientCodec(1) });
  const run = runner((command) => client.submit(command));
  return await run(({ tables }) => tables.counts.byMail.range().map((row) => row["mail"]));
}

const keptBy = ({ server }: Pick<Served, "server">) => server.status().keptStates ?? [];

/** Starts version 2 three times, on engines that fail at its record `Version`. Returns the places of the kept states. */
async function failRepeatedly(newEngine: () => ConsensusEngine, options: Partial<ServerOptions> = {}) {
  const places: string[] = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    const engine = newEngine();
    async function propose(payload: Uint8Array) {
      const { message, version } = decodeLogMessage(payload);
      if (!message.service?.some(({ type }) => type === "Version")) return engine.propose(payload);
      // This entry gives the next attempt another index, and so another name.
      await engine.propose(encodeLogMessage({ ...message, service: undefined }, version));
      throw new EngineError("ERR_STORE_FAILED", "the change fails");
    }
    const onReport = (report: ServerReport) => void (report.type === "stateKept" && places.push(report.place));
    const started = start(altered(engine, { propose }), { ...options, stateMachine: secondCode(2), onReport });
    await expect(started.then(({ server }) => server.stopped)).rejects.toThrow("the change fails");
    await engine.stop();
  }
  expect(new Set(places).size).toBe(3);
  return places;
}

/** Rewrites the labels in a directory, as if its states had been kept that much earlier. */
async function age(directory: string, byMs: number): Promise<void> {
  for (const { name, label, place } of await keptFiles(directory).list())
    writeFileSync(join(dirname(place), `${name}.label`), aged(label, byMs));
}

function aged(label: Uint8Array, byMs: number): Uint8Array {
  const { message } = decodeKeptMessage(label);
  return encodeKeptMessage({ ...message, keptAt: message.keptAt - byMs, expiresAt: message.expiresAt - byMs }, 1);
}

describe.each(["memory", "disk"] as const)("with the state in %s", (stateStorage) => {
  const folderIn = (directory: string) => join(directory, stateStorage === "disk" ? "state" : "", "kept");
  const startIn = (directory: string, options: Partial<ServerOptions> = {}) =>
    start(lmdbEngine({ directory }), { stateStorage, ...options });

  /** A stopped store in version 1, with one row. */
  async function oldStore(): Promise<string> {
    const directory = newDirectory();
    const served = await startIn(directory);
    await add(served, 1, "ann@example");
    await served.server.stop();
    return directory;
  }

  test("status, rows and restore find what an upgrade at the start has deleted", async () => {
    const directory = await oldStore();
    const served = await startIn(directory, { stateMachine: secondCode(2) });
    const [kept] = keptBy(served);
    const { place = "", index, keptAtUnixMs = 0 } = kept ?? {};
    expect(kept).toMatchObject({ fromVersion: 1, toVersion: 2, expiresAtUnixMs: keptAtUnixMs + KEPT_MS });
    expect(served.reports).toContainEqual({ type: "stateKept", index, place });
    expect([dirname(place), statSync(place).mode & 0o077]).toEqual([folderIn(directory), 0]);

    const { at, restore, status } = operator();
    const until = new Date(keptAtUnixMs + KEPT_MS).toJSON().replace(/\.\d+/, "");
    expect((await status(served.admin.address)).printed).toContain(
      `version 1 at entry ${index}, before the upgrade to 2, until ${until} in ${place} on a`,
    );
    expect(await mailsIn(place)).toEqual(["ann@example"]);
    await served.server.stop();
    expect(await mailsIn(directory)).toEqual([]);

    const flags = stateStorage === "disk" ? ["--on-disk"] : [];
    expect(await restore(place, "--data", at("back"), ...flags)).toMatchObject({ code: 0 });
    expect(await mailsOf(await startIn(at("back")))).toEqual(["ann@example"]);
  });

  test("the previous release of a short-form service opens it, after a conversion and a migration", async () => {
    const fields = "id: id, euros: int, phone: string";
    const project = await Project.released(
      `service: shop\ntables: { items: { fields: { ${fields} } } }\ncommands: { Add: {} }\n`,
    );
    const item = { id: 1, euros: 5, phone: "555" };
    const commands = { Add: (_: unknown, { tables }: Untyped) => void tables.items.put(item) };
    const [directory, former] = [newDirectory(), await project.build()];
    const { server } = await startIn(directory, { stateMachine: former.service({ commands }) });
    const client = await former.connect(server.address);
    await client.add();
    await client.$close();
    await server.stop();

    const changed = "id: id, cents: { type: int, from: euros, via: toCents }, phone: string";
    await project.edit(fields, changed).release();
    await project.edit("commands:", "migrations: { tidy: items }\ncommands:").release();
    const conversions = { toCents: { up: (euros: number) => euros * 100, down: (cents: number) => cents / 100 } };
    const migrations = { tidy: (row: object) => ({ ...row, phone: "" }) };
    const stateMachine = (await project.build()).service({ commands, conversions, migrations });
    const place = keptBy(await startIn(directory, { stateMachine }))[0]?.place ?? "";
    const { stdout, printed } = await runHawser(["rows", place, "items"]);
    expect(JSON.parse(stdout), printed).toEqual(item);

    const { at, restore } = operator();
    for (const flags of stateStorage === "disk" ? [[], ["--on-disk"]] : [[]]) {
      const back = at(`back${flags}`);
      expect(await restore(place, "--data", back, ...flags)).toMatchObject({ code: 0 });
      const { server } = await startIn(back, { stateMachine: former.service({ commands }) });
      expect([server.status().version, ...(server.inspect()?.rows("items") ?? [])]).toEqual([1, item]);
    }
  });

  test("each upgrade and rollback has its own, also between the same versions and after a restart", async () => {
    const directory = await oldStore();
    let served = await startIn(directory, { stateMachine: secondCode(1) });
    await served.server.upgrade();
    await add(served, 2, "bob@example");
    await served.server.upgrade({ version: 1, acceptLoss: true });
    await add(served, 3, "cat@example");
    await served.server.upgrade();
    await served.server.upgrade({ version: 1, acceptLoss: true });
    await served.server.stop();
    served = await startIn(directory, { stateMachine: secondCode(2) });
    expect(keptBy(served).map(({ toVersion }) => toVersion)).toEqual([2, 1, 2, 1, 2]);
    const mails = [];
    for (const { place } of keptBy(served)) mails.push(await mailsIn(place));
    expect(mails).toEqual([["ann@example"], ["bob@example"], ["bob@example", "cat@example"], [], []]);
  });

  test("a start that fails again and again keeps only one", async () => {
    const directory = await oldStore();
    const engine = () => lmdbEngine({ directory });
    const places = await failRepeatedly(engine, { stateStorage });
    expect(readdirSync(folderIn(directory))).toHaveLength(2);
    expect(places.map((place) => existsSync(place))).toEqual([false, false, true]);
    expect(keptBy(await startIn(directory, { stateMachine: secondCode(2) }))).toHaveLength(1);
  });

  test("a store that was restored beside it does not take it for a failed attempt of its own", async () => {
    const directory = await oldStore();
    const { at, backup, restore } = operator();
    let served = await startIn(directory, { stateMachine: secondCode(1) });
    expect(await backup(served.admin.address, "--out", at("early"))).toMatchObject({ code: 0 });
    await add(served, 2, "bob@example");
    await served.server.upgrade();
    await served.server.stop();
    expect(await restore(at("early"), "--data", at("back"))).toMatchObject({ code: 0 });
    cpSync(folderIn(directory), folderIn(at("back")), { recursive: true });

    served = await startIn(at("back"), { stateMachine: secondCode(1) });
    for (const id of [3, 4]) await add(served, id, `new${id}@example`);
    await served.server.upgrade();
    const [former, own] = keptBy(served);
    expect(own?.index).toBeGreaterThan(former?.index ?? Number.NaN);
    expect(await mailsIn(former?.place ?? "")).toEqual(["ann@example", "bob@example"]);
  });

  test("a running server deletes it after 14 days, and what a killed one has left", async () => {
    const directory = await oldStore();
    const served = await startIn(directory, { stateMachine: secondCode(1) });
    await served.server.upgrade();
    await age(directory, 60_000);
    await served.server.upgrade({ version: 1 });
    const [, later] = keptBy(served);
    await served.server.stop();
    // The first state expires while the next server runs.
    await age(directory, KEPT_MS - 60_000 - 3_000);
    mkdirSync(join(folderIn(directory), "killed.partial"));
    const next = await startIn(directory);
    await expect.poll(() => keptBy(next).map(({ name }) => name), { timeout: 20_000 }).toEqual([later?.name]);
    expect(readdirSync(folderIn(directory)).sort()).toEqual(
      [basename(later?.place ?? ""), `${later?.name}.label`].sort(),
    );
  });

  test("a clock that was behind at the upgrade does not shorten its 14 days", async () => {
    const directory = await oldStore();
    const rightNow = Date.now;
    const beganAt = rightNow();
    const clock = vi.spyOn(Date, "now").mockImplementation(() => rightNow() - 2 * KEPT_MS);
    onTestFinished(() => clock.mockRestore());
    const served = await startIn(directory, { stateMachine: secondCode(2) });
    expect(keptBy(served)[0]?.expiresAtUnixMs).toBeGreaterThan(beganAt + 0.9 * KEPT_MS);
  });

  test("hawser compact deletes it, so that an erased row is in no file", async () => {
    const directory = await oldStore();
    await (await startIn(directory, { stateMachine: secondCode(2) })).server.stop();
    const { exitCode, printed } = await runHawser(["compact", directory, "--find", "ann@example"]);
    expect(printed).toMatch(/version-1-to-2-.* is deleted/);
    expect(printed).not.toContain("does not belong");
    expect([exitCode, readdirSync(folderIn(directory))], printed).toEqual([0, []]);
  });

  test.each(["lacks space", "cannot be written"])("the version stays if the folder %s", async (problem) => {
    const directory = await oldStore();
    const served = await startIn(directory, { stateMachine: secondCode(1) });
    const freeMiB = { any: problem === "lacks space" ? 64 : 1_000 };
    pretendFreeSpace(() => (stateStorage === "disk" ? join(directory, "state") : folderIn(directory)), freeMiB);
    if (problem === "cannot be written") writeFileSync(folderIn(directory), "");
    await expect(served.server.upgrade()).rejects.toMatchObject({
      name: "EngineError",
      code: "ERR_STATE_MACHINE_VERSION",
      message: expect.stringMatching(/^version 1 stays active, .*(space|not a directory).* add --accept-loss$/),
    });
    if (problem === "lacks space") expect(readdirSync(folderIn(directory))).toEqual([]);
    expect([served.server.status().version, await mailsOf(served)]).toEqual([1, ["ann@example"]]);

    await served.server.upgrade({ acceptLoss: true });
    expect([served.server.status().version, keptBy(served)]).toEqual([2, []]);
    expect(served.reports).toContainEqual({ type: "stateNotKept", version: 1, problem: expect.any(String) });
    // A state on disk must go on with its own checkpoints.
    await served.server.snapshot();
  });
});

test("a state on disk shares its files, becomes a backup file, and shows its damage", async () => {
  const filesIn = (place: string) =>
    readdirSync(place, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".sst"));
  let isShared = false;
  // After the upgrade the store may compact its files at any time, which leaves the old ones to the kept state alone.
  const onReport = (report: ServerReport) => {
    if (report.type !== "stateKept") return;
    isShared = filesIn(report.place).some((name) => statSync(join(report.place, name)).nlink > 1);
  };
  const options = { stateStorage: "disk", stateMachine: secondCode(1), onReport } as const;
  const served = await start(lmdbEngine({ directory: newDirectory() }), options);
  await served.server.upgrade({ version: 1 });
  await add(served, 1, "ann@example");
  await served.server.upgrade();
  const place = keptBy(served).at(-1)?.place ?? "";
  const files = filesIn(place);
  expect(isShared).toBe(true);

  const { at, restore } = operator();
  expect(await runHawser(["backup", "--kept", place, "--out", at("file")])).toMatchObject({ exitCode: 0 });
  expect(await mailsIn(at("file"))).toEqual(["ann@example"]);
  rmSync(join(place, files[0] ?? ""));
  expect(await restore(place, "--check")).toEqual({ code: 1, printed: expect.stringMatching(/\.sst is missing$/) });
});

test("commands go on while the state is kept for an upgrade that only adds", async () => {
  const project = await Project.released(
    "service: shop\ntables: { items: { fields: { id: id } } }\ncommands: { Add: {} }\n",
  );
  const commands = { Add: (_: unknown, { id, tables }: Untyped) => void tables.items.put({ id }) };
  const [directory, former] = [newDirectory(), await project.build()];
  const old = await start(lmdbEngine({ directory }), { stateMachine: former.service({ commands }) });
  const before = await former.connect(old.server.address);
  await before.add();
  await before.$close();
  await old.server.stop();

  await project.edit("id: id }", 'id: id, note: "string?" }').release();
  const [engine, begun, mayEnd] = [lmdbEngine({ directory }), deferred(), deferred()];
  const files = engine.keptStates as KeptStates;
  const keep: KeptStates["keep"] = async (...all) => {
    begun.resolve();
    await mayEnd.promise;
    return files.keep(...all);
  };
  const stateMachine = (await project.build()).service({ commands }, { upgrade: "manual" });
  const served = await start(altered(engine, { keptStates: { ...files, keep } }), { stateMachine });
  const upgrade = served.server.upgrade();
  await begun.promise;
  const client = await former.connect(served.server.address);
  await client.add();
  await client.$close();
  mayEnd.resolve();
  expect([(await upgrade).version, keptBy(served).length]).toEqual([2, 1]);
});

describe("a custom state machine", () => {
  async function upgraded(oldestVersion: number) {
    const directory = newDirectory();
    const old = await start(lmdbEngine({ directory }), { stateMachine: desk() });
    await order(await open(old), "old");
    await old.server.stop();
    const served = await start(lmdbEngine({ directory }), { stateMachine: desk({ version: 2, oldestVersion }) });
    await served.server.upgrade();
    return served;
  }

  test("has its state kept", async () => {
    const [kept] = keptBy(await upgraded(1));
    const { at, restore } = operator();
    expect(await restore(kept?.place ?? "", "--data", at("back"))).toMatchObject({ code: 0 });
    const back = await start(lmdbEngine({ directory: at("back") }), { stateMachine: desk() });
    expect(text(await (await open(back)).query(bytes("")))).toBe("old");
  });

  test("upgrades with a warning if it cannot write the old version", async () => {
    const served = await upgraded(2);
    expect([served.server.status().version, keptBy(served)]).toEqual([2, []]);
    expect(served.reports).toContainEqual({
      type: "stateNotKept",
      version: 1,
      problem: expect.stringContaining("oldestVersion"),
    });
  });
});

describe("another engine", () => {
  async function used(engine: ConsensusEngine, options: Partial<ServerOptions> = {}) {
    const served = await start(engine, { stateMachine: desk({ version: 2, oldestVersion: 1 }), ...options });
    await order(await open(served), "old");
    return served;
  }
  const own = () => new LocalCluster(["a"]).engine("a");
  const withoutPlace = () => altered(own(), { keptStates: undefined, notes: undefined });

  test("keeps and lists the state in its own place", async () => {
    const served = await used(altered(own(), { notes: undefined }));
    await served.server.upgrade({ version: 1 });
    expect(keptBy(served)).toMatchObject([{ fromVersion: 2, toVersion: 1, place: expect.stringMatching(/ of a$/) }]);
  });

  test("without such a place needs acceptLoss", async () => {
    const { server } = await used(withoutPlace());
    await expect(server.upgrade({ version: 1 })).rejects.toThrow("the engine has no keptStates");
    expect(await server.upgrade({ version: 1, acceptLoss: true })).toMatchObject({ version: 1 });
  });

  test("needs none with a continuous backup, or if it stores nothing", async () => {
    const backedUp = await used(withoutPlace(), { continuousBackup: { to: newDirectory() } });
    for (const { server } of [backedUp, await used(memoryEngine())])
      expect(await server.upgrade({ version: 1 })).toMatchObject({ version: 1 });
  });
});

describeWithEtcd("in a cluster", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  const flagsOf = (prefix: string) => ["--etcd", etcd.endpoints.join(), "--prefix", prefix];
  const engineOf = (prefix: string) => etcdEngine({ endpoints: etcd.endpoints, prefix, memberId: "a" });

  async function keysOf(prefix: string): Promise<readonly string[]> {
    const range = { key: base64(`${prefix}retained/`), range_end: base64(`${prefix}retained0`), keys_only: true };
    const { kvs = [] } = (await administer(etcd.endpoints[0] ?? "", "kv/range", range)) as { kvs?: { key: string }[] };
    return kvs.map(({ key }) => atob(key).slice(`${prefix}retained/`.length));
  }

  const put = (key: string, value: Uint8Array | string) =>
    administer(etcd.endpoints[0] ?? "", "kv/put", { key: base64(key), value: base64(value) });

  async function oldStore(): Promise<string> {
    const prefix = newPrefix();
    const served = await start(engineOf(prefix));
    await add(served, 1, "ann@example");
    await served.server.stop();
    return prefix;
  }

  async function upgraded(prefix: string) {
    const served = await start(engineOf(prefix), { stateMachine: secondCode(2) });
    await expect.poll(() => served.reports).toContainEqual(expect.objectContaining({ type: "versionComplete" }));
    return served;
  }

  test("etcd has the state, which hawser backup fetches and hawser compact deletes", async () => {
    const prefix = await oldStore();
    const served = await upgraded(prefix);
    const name = keptBy(served)[0]?.name ?? "";
    const { at, restore, status } = operator();
    expect((await status(served.admin.address)).printed).toContain(`in etcd, under ${prefix}retained/${name}/\n`);
    const fetched = await runHawser(["backup", "--kept", name, ...flagsOf(prefix), "--out", at("file")]);
    expect([fetched.exitCode, await mailsIn(at("file"))]).toEqual([0, ["ann@example"]]);
    const back = newPrefix();
    expect(await restore(at("file"), ...flagsOf(back))).toMatchObject({ code: 0 });
    expect(await mailsOf(await start(engineOf(back)))).toEqual(["ann@example"]);

    expect(await runHawser(["compact", ...flagsOf(newPrefix())])).toMatchObject({ exitCode: 2 });
    const { exitCode, printed } = await runHawser(["compact", ...flagsOf(prefix)]);
    expect([exitCode, printed.match(/\S+ is deleted/g)]).toEqual([0, [`"${prefix}retained/${name}/" is deleted`]]);
    expect(await keysOf(prefix)).toEqual([]);
  });

  test("etcd keeps neither failed nor unfinished attempts, nor an expired state", async () => {
    const prefix = await oldStore();
    await put(`${prefix}retained/.labels/killed`, "");
    await put(`${prefix}retained/killed/0000000000000000`, "ann@example");
    await failRepeatedly(() => engineOf(prefix));
    const served = await upgraded(prefix);
    const name = keptBy(served)[0]?.name ?? "";
    expect((await keysOf(prefix)).filter((key) => !key.includes(name))).toEqual([]);
    await served.server.stop();

    // A member that has got a directory since must still delete it.
    const snapshots = { directory: newDirectory(), address: "http://127.0.0.1:0" };
    const engine = etcdEngine({ endpoints: etcd.endpoints, prefix, memberId: "a", snapshots });
    const [{ label }] = (await (engine.keptStates as KeptStates).list()) as [KeptState];
    await put(`${prefix}retained/.labels/${name}`, aged(label, KEPT_MS));
    await start(engine, { stateMachine: secondCode(2) });
    await expect.poll(() => keysOf(prefix)).toEqual([]);
  });

  test("a member with its state on disk lists what it has kept, also after it has stopped leading", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    await cluster.startAll();
    await cluster.run(({ tables }) => tables.counts.put(count(1, { mail: "ann@example" })));
    for (const name of ["c", "b", "a"] as const) await cluster.start(name, { stateMachine: secondCode(1) });
    const leader = await cluster.leader();
    await leader.upgrade();
    await leader.moveLeadership();
    const admins = await Promise.all(
      NAMES.map((name) => startAdminEndpoint({ server: cluster.server(name), operatorToken })),
    );
    onTestFinished(async () => void (await Promise.all(admins.map((admin) => admin.stop()))));
    const { printed } = await operator().status(...admins.map(({ address }) => address), "--json");
    const { keptStates } = JSON.parse(printed);
    const keeper = leader.status().memberId as Name;
    expect(keptStates).toMatchObject([{ fromVersion: 1, toVersion: 2, members: [keeper] }]);
    expect(await mailsIn(keptStates[0].place)).toEqual(["ann@example"]);

    await cluster.stop(keeper);
    const member = [...flagsOf(cluster.store.prefix), "--member", keeper];
    const compacted = await runHawser(["compact", cluster.directoryOf(keeper), ...member]);
    expect([compacted.exitCode, existsSync(keptStates[0].place)], compacted.printed).toEqual([0, false]);
  });
});
