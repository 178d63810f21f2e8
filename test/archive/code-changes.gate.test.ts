/** A disk is lost just after the code has changed, before the new code has uploaded a snapshot. */
import { startService } from "hawser/run";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { repairArchive } from "../../runtime/run/repair-archive.ts";
import { rollBack } from "../../runtime/run/roll-back.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { cleanup } from "../support/admin-stage.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, KEY, restore, saying } from "./stage.ts";

beforeEach(() => {
  freshStage();
  vi.stubEnv("HAWSER_BACKUP_KEY", KEY);
});

const schema = `service: fees
tables:
  fees: { fields: { id: id, cents: int } }
commands:
  Pay: { returns: { all: list<int> } }
`;

/** `fee` stands for a file that the handler reads. */
function codeOf(build: Build, fee: number, migrations = {}) {
  function Pay(_: unknown, { tables, id }: Untyped) {
    tables.fees.put({ id, cents: fee });
    return { all: tables.fees.range({ limit: 100 }).map(({ cents }: Untyped) => cents) };
  }
  return { connect: build.connect, machine: () => build.service({ commands: { Pay }, migrations }) };
}

type Code = ReturnType<typeof codeOf>;

const settingsOf = () => ({ backupTo: at("archive"), backupKey: KEY, backupOwner: "fees", logLevel: "error" }) as const;

async function launch(code: Code, data: string, more = {}) {
  const own = { address: "tcp://127.0.0.1:0", adminAddress: "off", autoRestore: true, data: at(data) };
  const started = await startService({ stateMachine: code.machine(), settings: { ...settingsOf(), ...own, ...more } });
  cleanup(() => started.stop());
  const { server } = started;
  async function pay(): Promise<number[]> {
    const client = await code.connect(started.address);
    const { all } = await client.pay();
    await client.$client.close();
    await until(() => files().some((path) => new RegExp(`/log-\\d+-${server.appliedIndex}-`).test(path)));
    return all;
  }
  return { ...started, pay, backup: () => server.status().continuousBackup };
}

/** Makes the uploads of snapshots hang. The result lets them fail while it stops the server. */
function holdSnapshots() {
  const { write } = Archive.prototype;
  const held = deferred();
  const spy = vi.spyOn(Archive.prototype, "write").mockImplementation(function (this: Archive, path, content) {
    return content.type === "BackupPart" ? held.promise : write.call(this, path, content);
  });
  cleanup(() => spy.mockRestore());
  return async ({ stop }: { stop(): Promise<unknown> }) => {
    held.reject(new Error("the upload has failed"));
    await stop();
    spy.mockRestore();
  };
}

const repair = (code: Code) =>
  repairArchive({ stateMachine: code.machine() }, Settings.of(settingsOf(), DEFAULTS), () => {});

describe.each(["a release", "a changed file"])("after %s", (change) => {
  const migrated = change === "a release" ? [100, 100] : [1, 1];

  async function firstRun() {
    const project = await Project.released(schema);
    const build = await project.build();
    const former = codeOf(build, 1);
    let newer = codeOf(build, 2);
    if (change === "a release") {
      await project.edit("commands:", "migrations: { scale: fees }\ncommands:").release();
      newer = codeOf(await project.build(), 2, { scale: (row: Untyped) => ({ ...row, cents: row.cents * 100 }) });
    }
    const first = await launch(former, "data");
    await first.pay();
    await until(() => first.backup()?.ageMs === 0);
    await first.pay();
    return { first, former, newer, wrong: codeOf(build, 3) };
  }

  test("the new code restores the snapshot of the stop, if it has never seen the disk", async () => {
    const { first, newer } = await firstRun();
    await first.stop();
    const restored = await launch(newer, "new");
    expect(await restored.pay()).toEqual([...migrated, 2]);
    await restored.stop();
    expect(await (await launch(newer, "new")).pay()).toEqual([...migrated, 2, 2]);
  });

  test("the new code restores its own entries on top of that snapshot", async () => {
    const { first, newer } = await firstRun();
    await first.stop();
    const lose = holdSnapshots();
    const second = await launch(newer, "data");
    await second.pay();
    expect(second.backup()?.problem).toBeUndefined();
    await lose(second);
    expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
    expect(await (await launch(newer, "new")).pay()).toEqual([...migrated, 2, 2]);
  });

  test("without that snapshot the checks fail, until the former code has repaired the archive", async () => {
    const { first, former, newer, wrong } = await firstRun();
    await holdSnapshots()(first);
    const lose = holdSnapshots();
    const second = await launch(newer, "data");
    await second.pay();
    expect(second.backup()?.problem).toContain("need the former code");
    await lose(second);
    expect(await restore(at("archive"), "--verify")).toEqual(saying(1, "--repair-archive"));
    await expect(launch(newer, "new")).rejects.toThrow("--repair-archive");
    const before = files();
    for (const code of [newer, wrong]) expect(await repair(code)).toContain("this code cannot replay entry");
    expect(files()).toEqual(before);
    expect(await repair(former)).toBeUndefined();
    expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
    expect(await (await launch(newer, "empty")).pay()).toEqual([...migrated, 2, 2]);
  });
});

test.each([
  { hasServed: true, losesStop: true },
  { hasServed: false, losesStop: true },
  { hasServed: false, losesStop: false },
])(
  "one repair supplies the snapshot of a rollback (the older code has served: $hasServed, the stop's snapshot is lost: $losesStop)",
  async ({ hasServed, losesStop }) => {
    const project = await Project.released(schema);
    const older = codeOf(await project.build(), 1);
    await project.edit("cents: int", "cents: int, note: string?").release();
    const newer = codeOf(await project.build(), 2);
    const first = await launch(newer, "data");
    await first.pay();
    await until(() => first.backup()?.ageMs === 0);
    await first.pay();
    await (losesStop ? holdSnapshots()(first) : first.stop());
    const settings = Settings.of({ ...settingsOf(), data: at("data") }, DEFAULTS);
    await holdSnapshots()({ stop: () => rollBack({ stateMachine: newer.machine() }, settings) });
    if (hasServed) {
      const lose = holdSnapshots();
      const second = await launch(older, "data");
      await second.pay();
      await lose(second);
    }
    expect(await restore(at("archive"), "--verify")).toEqual(saying(1, "--repair-archive"));
    await expect(launch(older, "new")).rejects.toThrow("--repair-archive");
    expect(await repair(newer)).toBeUndefined();
    expect(await (await launch(older, "new")).pay()).toEqual(hasServed ? [2, 2, 1, 1] : [2, 2, 1]);
  },
);
