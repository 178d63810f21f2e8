import { rmSync, writeFileSync } from "node:fs";
import { limits } from "hawser/server";
import { beforeEach, expect, test } from "vitest";
import { copyStore } from "../support/copy-store.ts";
import { order } from "../support/operator-stage.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, KEY, removeOrigins, restore, restored, saying, start } from "./stage.ts";

beforeEach(freshStage);

const snapshotCount = () => files().filter((path) => path.includes("/snapshot-")).length;

/** Without a snapshot at the stop, each start replays the whole log. */
async function run(command: string, more = {}): Promise<void> {
  const { ship, stop } = await start("data", {
    snapshotAtStop: false,
    continuousBackup: { to: at("archive") },
    ...more,
  });
  await ship(command);
  await stop();
}

test("a server that has replayed all entries since the archive's snapshot uploads no other", async () => {
  for (const command of "abc") await run(command);
  expect([snapshotCount(), await restored()]).toEqual([1, "a,b,c"]);
  expect((await restore(at("archive"), "--list")).printed).toMatch(
    /000003-.*\n {2}uses the snapshot in 000001-.*\n.*\n {2}began with a restart or a new leader, and continues entry \d+/,
  );
  expect(await restore(at("archive"), "--check", "--chain", "1")).toEqual(saying(0, "left out. --chain 000003-"));
  for (const flag of ["--verify", "--check"]) {
    const { code, printed } = await restore(at("archive"), flag);
    expect([code, printed]).toEqual([0, expect.not.stringMatching(/no snapshot|missing/)]);
  }
});

test.each<[string, () => object]>([
  ["another key", () => ({ continuousBackup: { to: at("archive"), key: KEY } })],
  ["no verification", () => ({ continuousBackup: { to: at("archive"), verifyBytesPerSecond: 0 } })],
  ["refused entries", () => ({ refuseEntries: [1e6] })],
])("a start with %s uploads a snapshot", async (_, options) => {
  await run("a");
  await run("b", options());
  expect(snapshotCount()).toBe(2);
});

test("an archive without origins is continued with a snapshot", async () => {
  await run("a");
  removeOrigins();
  for (const command of "bc") await run(command);
  expect([snapshotCount(), await restored()]).toEqual([2, "a,b,c"]);
});

test("entries that the archive has missed need a snapshot", async () => {
  await run("a");
  const blind = await start("data", { continuousBackup: undefined, snapshotAtStop: true });
  await order(blind.client, "b");
  await blind.stop();
  await run("c");
  expect([snapshotCount(), await restored()]).toEqual([2, "a,b,c"]);
});

test.each([
  ["lost", (path: string) => rmSync(path), 1],
  ["damaged", (path: string) => writeFileSync(path, "junk"), 2 ** 30],
])("a leader replaces a reused snapshot whose part is %s", async (_, damage, verifyBytesPerSecond) => {
  await run("a");
  damage(files().find((path) => path.includes("/part-")) ?? "");
  const { ship, stop } = await start("data", { continuousBackup: { to: at("archive"), verifyBytesPerSecond } });
  await until(() => snapshotCount() === 2);
  await ship("b");
  await stop();
  expect(await restored()).toBe("a,b");
});

test("a damaged origin is reported, and stops neither a restore nor the backup", async () => {
  for (const command of "ab") await run(command);
  writeFileSync(files().findLast((path) => path.endsWith("/origin")) ?? "", "junk");
  expect(await restore(at("archive"), "--verify")).toEqual(saying(1, "/origin was changed"));
  expect(await restored()).toBe("a,b");
  await run("c");
  expect(await restored()).toBe("a,b,c");
});

test("a clone takes over from an original that has written more, and has stopped since", async () => {
  const old = await start("data");
  const { index } = await old.ship("a");
  // The original is idle once it has logged the check of that command.
  await until(() => old.server.appliedIndex > index && old.server.status().continuousBackup?.ageMs === 0);
  copyStore(at("data"), at("new"));
  const first = await start("new");
  await first.ship("x");
  await first.stop();
  await order(old.client, "b");
  await old.stop();
  expect(await restore(at("archive"), "--check")).toEqual(saying(2, "neither has replaced the other"));
  Object.assign(limits, { archiveLookMs: 10 });
  const second = await start("new");
  await until(() => second.reports.filter(({ type }) => type === "backupBegan").length === 2);
  await second.stop();
  expect(await restored()).toBe("a,x");
});
