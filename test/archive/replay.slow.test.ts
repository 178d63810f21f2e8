import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import type { StateMachine } from "hawser/server";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { replayArchive } from "../../runtime/run/replay-archive.ts";
import { Settings, type SettingValues } from "../../runtime/run/settings.ts";
import { limits as etcdLimits } from "../../runtime/storage/engine/etcd/limits.ts";
import { bytes, desk } from "../support/desk.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, restore, saying, start } from "./stage.ts";

beforeEach(freshStage);

/** A running server whose archive has a snapshot, and two commands after it. The second has no check. */
async function running() {
  const served = await start("data", { limits: { lastCheckAfterMs: 600_000 } });
  await until(() => files().some((path) => path.includes("/snapshot-")));
  const { index } = await served.ship("a");
  await served.ship("b");
  return { ...served, index };
}

async function replay(stateMachine: StateMachine = desk({ version: 1 }), more: SettingValues = {}) {
  mkdirSync(at("tmp"), { recursive: true });
  vi.stubEnv("TMPDIR", at("tmp"));
  const settings = Settings.of({ backupTo: at("archive"), data: at("unused"), logLevel: "error", ...more }, DEFAULTS);
  const lines: string[] = [];
  try {
    const problem = await replayArchive({ stateMachine }, settings, (line) => lines.push(line));
    return { problem, printed: lines.join("\n") };
  } finally {
    expect(readdirSync(at("tmp"))).toEqual([]);
    expect(existsSync(at("unused"))).toBe(false);
  }
}

test("a replay beside the server changes nothing, and counts the unchecked entries", async () => {
  const { server, stop } = await running();
  const before = files();
  expect(await replay(undefined, { address: server.address })).toEqual({
    problem: undefined,
    printed: expect.stringMatching(/their outcomes: 1\.\nA restore starts/),
  });
  expect(files()).toEqual(before);
  await stop();
  expect((await replay()).printed).toContain("their outcomes: 0.");
});

test("other outcomes fail the replay of an archive whose files are intact", async () => {
  const { index } = await running();
  expect(await restore(at("archive"), "--verify")).toEqual(saying(0, "--replay-archive"));
  const apply = () => bytes("another answer");
  for (const changed of [desk({ apply, version: 1 }), desk({ apply })])
    expect((await replay(changed)).problem).toContain(`diverges at entry ${index}`);
  expect((await replay(desk({ apply, version: 1 }), { acceptDivergence: index })).problem).toBeUndefined();
  expect((await replay(desk({ version: 2 }))).problem).toContain("ERR_STATE_MACHINE_VERSION");
});

test("a cluster's snapshot must fit into etcd, unless it stays out of it", async () => {
  await running();
  const usual = { ...etcdLimits };
  onTestFinished(() => void Object.assign(etcdLimits, usual));
  Object.assign(etcdLimits, { etcdSnapshotBytesMax: 10 });
  const etcd = "never opened";
  expect((await replay(undefined, { etcd })).problem).toContain("SNAPSHOTS_IN_ETCD=false");
  expect((await replay(undefined, { etcd, snapshotsInEtcd: false })).problem).toBeUndefined();
});

test("a damaged archive fails, and a missing one cannot be tested", async () => {
  await (await running()).stop();
  for (const path of files()) writeFileSync(path, "junk");
  expect((await replay()).problem).toContain("ERR_BACKUP_DAMAGED");
  rmSync(at("archive"), { recursive: true });
  await expect(replay()).rejects.toThrow("has no state");
  expect(existsSync(at("archive"))).toBe(false);
  await expect(replay(undefined, { backupTo: "off" })).rejects.toThrow("needs BACKUP_TO");
});
