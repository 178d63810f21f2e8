/** A log gets the newest format without its owner, and keeps a backup for a rollback. */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { readBackup } from "../../runtime/operations/backup/backup-file.ts";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { open, type Served, serve } from "../support/admin-stage.ts";
import { altered } from "../support/altered-engine.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { newDirectory } from "../support/directories.ts";
import { pretendFreeSpace } from "../support/free-space.ts";
import { operator, operatorToken, order } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { eventually } from "../support/until.ts";

async function start(directory: string, options: Partial<ServerOptions> = {}) {
  const reports: ServerReport[] = [];
  const onReport = (report: ServerReport) => reports.push(report);
  const own = { engine: lmdbEngine({ directory }), stateMachine: desk(), onReport };
  return { ...(await serve({ operatorToken }, { ...own, ...options })), reports };
}

/** A stopped store in format 5, with the command "old". */
async function oldStore(): Promise<string> {
  const directory = newDirectory();
  const served = await start(directory, { logFormatMax: 5 });
  const client = await open(served);
  await order(client, "old");
  await client.close();
  await served.server.stop();
  return directory;
}

const formatOf = ({ server }: Pick<Served, "server">) => server.status().logFormat;
const keptIn = (directory: string) => join(directory, "kept", "before-log-format-6.backup");
const commandsOf = async (served: Served) => text(await (await open(served)).query(bytes("")));
const reasonOf = ({ server }: Pick<Served, "server">) =>
  problemsOf(server.problemFacts()).find(({ name }) => name === "log_format_held")?.text;

test("a new store has format 6 and large ids, and keeps no backup", async () => {
  const directory = newDirectory();
  const served = await start(directory);
  const { id, workId } = await order(await open(served), "work");
  expect(Math.min(id, workId)).toBeGreaterThan(2 ** 41);
  expect([formatOf(served), existsSync(join(directory, "kept"))]).toEqual([6, false]);
});

test("an older store has format 6 at its first call, and its kept backup has format 5", async () => {
  const directory = await oldStore();
  const served = await start(directory);
  expect((await order(await open(served), "new")).id).toBeGreaterThan(2 ** 41);
  expect([formatOf(served), reasonOf(served)]).toEqual([6, undefined]);
  expect(served.reports).toContainEqual(expect.objectContaining({ type: "stateKept" }));
  expect(statSync(keptIn(directory)).mode & 0o777).toBe(0o600);

  const { at, restore } = operator();
  expect(await restore(keptIn(directory), "--data", at("back"))).toMatchObject({ code: 0 });
  const back = await start(at("back"), { logFormatMax: 5 });
  expect([await commandsOf(back), formatOf(back)]).toEqual(["old", 5]);
});

test("hawser compact deletes the kept backup, which may hold erased data", async () => {
  const directory = await oldStore();
  await (await start(directory)).server.stop();
  expect(existsSync(keptIn(directory))).toBe(true);
  expect(await runHawser(["compact", directory])).toMatchObject({ exitCode: 0 });
  expect(readdirSync(join(directory, "kept"))).toEqual([]);
  expect(await commandsOf(await start(directory))).toBe("old");
});

describe("logFormatMax", () => {
  test("keeps format 5, and the status says so", async () => {
    const served = await start(await oldStore(), { logFormatMax: 5 });
    await expect.poll(() => reasonOf(served)).toContain("LOG_FORMAT_MAX is 5");
    await expect(served.server.upgrade({ logFormat: newestLogFormat })).rejects.toThrow("LOG_FORMAT_MAX is 5");
    expect(formatOf(served)).toBe(5);
  });

  test("refuses the start on a store in format 6, and names the backup", async () => {
    const directory = await oldStore();
    await (await start(directory)).server.stop();
    await expect(start(directory, { logFormatMax: 5 })).rejects.toMatchObject({
      code: "ERR_STORE_VERSION",
      message: expect.stringContaining("restore the backup before-log-format-6"),
    });
  });

  test.each([1, 4, 7])("%i is refused", async (logFormatMax) => {
    await expect(start(newDirectory(), { logFormatMax: logFormatMax as 5 })).rejects.toThrow("logFormatMax is");
  });
});

describe("if the backup fails", () => {
  async function startBlocked() {
    const directory = await oldStore();
    writeFileSync(join(directory, "kept"), "");
    return { ...(await start(directory)), directory };
  }

  test("the server serves on and says why, until an attempt succeeds", async () => {
    const served = await startBlocked();
    await order(await open(served), "new");
    expect([formatOf(served), reasonOf(served)]).toEqual([5, expect.stringContaining("its backup has failed")]);
    expect(served.reports).toContainEqual(expect.objectContaining({ type: "logFormatHeld", logFormat: 5 }));
    const upgrade = () => operator().upgrade(served.admin.address, "--log-format", "6");
    expect(await upgrade()).toMatchObject({ code: 2, printed: expect.stringContaining("--accept-loss") });

    rmSync(join(served.directory, "kept"));
    expect(await upgrade()).toMatchObject({ code: 0 });
    expect([formatOf(served), reasonOf(served), existsSync(keptIn(served.directory))]).toEqual([6, undefined, true]);
  });

  test("for lack of space, it leaves no file, and the next attempt also removes that of a killed process", async () => {
    const directory = await oldStore();
    const [folder, freeMiB] = [join(directory, "kept"), { kept: 64 }];
    pretendFreeSpace(() => folder, freeMiB);
    const served = await start(directory);
    expect([formatOf(served), reasonOf(served)]).toEqual([5, expect.stringContaining("half of the free space")]);
    expect(readdirSync(folder)).toEqual([]);

    writeFileSync(join(folder, "killed.partial"), "");
    freeMiB.kept = 65;
    await served.server.upgrade({ logFormat: newestLogFormat });
    expect([formatOf(served), readdirSync(folder)]).toEqual([6, ["before-log-format-6.backup"]]);
  });

  test("an operator can go on without it", async () => {
    const served = await startBlocked();
    const ran = await operator().upgrade(served.admin.address, "--log-format", "6", "--accept-loss");
    expect([ran.code, formatOf(served), await commandsOf(served)]).toEqual([0, 6, "old"]);
  });
});

describe("a start whose upgrade is refused", () => {
  async function upgradingStart(step: () => unknown) {
    const project = await Project.released(
      "service: notes\ntables: { notes: { fields: { id: id } } }\ncommands: { Add: {} }\n",
    );
    const commands = { Add: (_: unknown, { id, tables }: Untyped) => void tables.notes.put({ id }) };
    const [directory, former] = [newDirectory(), await project.build()];
    const startFormer = () => start(directory, { stateMachine: former.service({ commands }), logFormatMax: 5 });
    const { server } = await startFormer();
    const client = await former.connect(server.address);
    await client.add();
    await client.$close();
    await server.stop();
    await project.edit("commands:", "migrations: { check: notes }\ncommands:").release();
    const check = (note: unknown) => (step() === null ? null : note);
    const stateMachine = (await project.build()).service({ commands, migrations: { check } });
    return { started: start(directory, { stateMachine }), startFormer };
  }

  async function refusedStart(step: () => unknown) {
    const { started, startFormer } = await upgradingStart(step);
    return { refusal: await started.then(String, String), startFormer };
  }

  test("is the only one that reports a failure", async () => {
    const { server, reports } = await (await upgradingStart(() => {})).started;
    await server.stop();
    const types = reports.map(({ type }) => type);
    expect(types).toContain("versionChanged");
    expect(types).not.toContain("snapshotFailed");
  });

  test("names a step that remembers the rows of the trial, and would delete them all afterwards", async () => {
    let callCount = 0;
    const { refusal, startFormer } = await refusedStart(() => (++callCount > 1 ? null : undefined));
    expect(refusal).toMatch(/a second run gives other rows: the row .* of notes would be lost.* not in variables/s);
    expect(formatOf(await startFormer())).toBe(5);
  });

  test("keeps format 5, so the former build starts again", async () => {
    const { refusal, startFormer } = await refusedStart(() => JSON.parse("{"));
    expect(refusal).toMatch(/version 2 cannot be activated.*first deploy the active version with this hawser/s);
    expect(formatOf(await startFormer())).toBe(5);
  });

  test("only after the log has switched names the ways back", async () => {
    let callCount = 0;
    const { refusal } = await refusedStart(() => ++callCount > 2 && JSON.parse("{"));
    expect(refusal).toMatch(/SyntaxError.*The log has got format 6.*before-log-format-6/s);
  });
});

test("an engine without a place for the backup keeps its format", async () => {
  const directory = await oldStore();
  const served = await start(directory, { engine: altered(lmdbEngine({ directory }), { keptStates: undefined }) });
  expect([formatOf(served), reasonOf(served)]).toEqual([5, expect.stringContaining("no place for a backup")]);
});

test("hawser upgrade takes no log back", async () => {
  const served = await start(await oldStore());
  const ran = await operator().upgrade(served.admin.address, "--log-format", "5");
  expect(ran).toMatchObject({ code: 2, printed: expect.stringContaining("before-log-format-6") });
});

describe("a cluster", () => {
  /** Three members in format 5, of which only c lacks format 6. a leads, and its snapshots wait for `beforeSnapshot`. */
  async function mixedCluster(beforeSnapshot = async () => {}) {
    const cluster = new LocalCluster(["a", "b", "c"]);
    const address = async () => `tcp://127.0.0.1:${await freePort()}`;
    const members = { a: await address(), b: await address(), c: await address() };
    const kept: string[] = [];
    const running: Record<string, Pick<Served, "server">> = {};
    async function restart(memberId: keyof typeof members, logFormatMax: 5 | 6) {
      await running[memberId]?.server.stop();
      const engine = cluster.engine(memberId);
      const save = engine.saveSnapshot.bind(engine);
      if (memberId === "a") engine.saveSnapshot = (...all) => beforeSnapshot().then(() => save(...all));
      async function keep(name: string, frames: AsyncIterable<Uint8Array>): Promise<string> {
        let format: number | undefined;
        for await (const progress of readBackup(frames)) format = progress.format;
        kept.push(`${memberId} keeps ${name} in format ${format}`);
        return name;
      }
      // With a view the member goes on applying entries during a snapshot.
      const machine = desk();
      const stateMachine = Object.assign(machine, { snapshotView: () => [...(machine.snapshot() as Uint8Array[])] });
      const own = { memberId, members, address: members[memberId], stateMachine, logFormatMax, onReport() {} };
      const keptStates = { ...engine.keptStates, keep };
      const server = await startServer({ ...own, engine: Object.assign(engine, { keptStates }) });
      onTestFinished(() => server.stop());
      running[memberId] = { server };
      return { server };
    }
    await Promise.all([restart("a", 5), restart("b", 5), restart("c", 5)]);
    await (await connect({ members })).close();
    const [a, b] = [await restart("a", 6), await restart("b", 6)];
    await eventually(async () => {
      const leader = Object.values(running).find(({ server }) => server.leadership.role === "leader");
      if (leader?.server !== a.server) await leader?.server.moveLeadership({ to: "a" });
      expect(a.server.leadership.role).toBe("leader");
    });
    await expect.poll(() => reasonOf(a)).toContain("it waits until c can read it");
    return { cluster, members, kept, restart, a, b };
  }

  test("waits for its last member", async () => {
    const { kept, restart, a, b } = await mixedCluster();
    expect([formatOf(a), kept]).toEqual([5, []]);
    const c = await restart("c", 6);
    await expect.poll(() => [a, b, c].map(formatOf)).toEqual([6, 6, 6]);
    expect(kept).toEqual([expect.stringContaining("keeps before-log-format-6 in format 5")]);
  });

  test("whose leader is deposed while its backup waits for a snapshot keeps no state in format 6", async () => {
    let [held, release] = [Promise.resolve(), () => {}];
    const { cluster, members, kept, restart, a, b } = await mixedCluster(() => held);
    await (await connect({ members })).close();
    held = new Promise((resolve) => (release = resolve));
    const snapshot = a.server.snapshot().catch(() => {});
    await restart("c", 6);
    // An attempt fails quickly until the leader has read that c is ready. Then it waits for the snapshot.
    let attempt: Promise<unknown> | undefined;
    await eventually(async () => {
      attempt = a.server.upgrade({ logFormat: newestLogFormat }).catch(String);
      const roundTrips = async () => {
        for (let count = 0; count < 3; count++) await (await connect({ members })).close();
      };
      expect(await Promise.race([attempt, roundTrips()])).toBeUndefined();
    });
    cluster.block("a", "both");
    await expect.poll(() => formatOf(b)).toBe(6);
    cluster.block("a", "none");
    await expect.poll(() => formatOf(a)).toBe(6);
    release();
    await Promise.all([snapshot, attempt]);
    expect(kept).toEqual([expect.stringMatching(/^[bc] keeps before-log-format-6 in format 5$/)]);
  });
});
