import { randomUUID } from "node:crypto";
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { limits, type ServerReport } from "hawser/server";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { checkChain } from "../../runtime/operations/archive/check-chain.ts";
import { ArchiveKeeper } from "../../runtime/operations/archive/keeper.ts";
import type { Chain } from "../../runtime/operations/archive/names.ts";
import type { Opening } from "../../runtime/operations/archive/opening.ts";
import { checkContinuousBackup } from "../../runtime/operations/archive/options.ts";
import { readTree } from "../../runtime/operations/archive/read-tree.ts";
import { Shipper } from "../../runtime/operations/archive/shipper.ts";
import { cleanup } from "../support/admin-stage.ts";
import { order } from "../support/operator-stage.ts";
import { until } from "../support/until.ts";
import {
  at,
  chainNames,
  files,
  freshStage,
  KEY,
  type Running,
  removeOrigins,
  restore,
  restored,
  saying,
  shiftClock,
  start,
  startAnew,
  takeOver,
} from "./stage.ts";

beforeEach(freshStage);

/** Three chains with three commands each. Returns the entry of each command. */
async function threeChains(key?: string): Promise<readonly number[]> {
  const indexes = [];
  for (const commands of ["abc", "def", "ghi"]) {
    const { ship, stop } = await start("data", {
      continuousBackup: { to: at("archive"), key, verifyBytesPerSecond: 0 },
    });
    for (const command of commands) {
      indexes.push((await ship(command)).index);
      const time = Date.now();
      await until(() => Date.now() > time + 2);
    }
    await stop();
  }
  return indexes;
}

const verify = () => restore(at("archive"), "--verify");
const parts = () => files().filter((path) => path.includes("/part-"));
const logsWith = (index = 0) =>
  files().filter((path) => {
    const [, first, last] = /\/log-(\d+)-(\d+)/.exec(path) ?? [];
    return Number(first) <= index && index <= Number(last);
  });
const spansIn = (printed: string) =>
  Array.from(printed.matchAll(/^(\S+) to (\S+) (can|cannot) be restored/gm), ([, from = "", to = "", can]) => {
    return { from, to, can: can === "can" };
  });

/** A restore to both ends of each span does what the span says. */
async function expectTrue(printed: string): Promise<readonly boolean[]> {
  for (const { from, to, can } of spansIn(printed))
    for (const time of [from, to]) {
      rmSync(at("tried"), { recursive: true, force: true });
      expect((await restore(at("archive"), "--data", at("tried"), "--at", time)).code === 0, time).toBe(can);
    }
  return spansIn(printed).map(({ can }) => can);
}

describe("hawser restore --verify", () => {
  test("reads all files, and prints one span for a whole archive", async () => {
    await threeChains();
    const { code, printed } = await verify();
    expect([code, await expectTrue(printed)]).toEqual([0, [true]]);
    expect(printed).toContain(`Read ${files().filter((path) => !path.includes("/owner/")).length} files`);
  });

  test("finds damaged snapshots that the newest state does not need", async () => {
    await threeChains();
    const whole = spansIn((await verify()).printed);
    for (const path of parts().slice(0, 2)) writeFileSync(path, "junk");
    const { code, printed } = await verify();
    expect([code, printed.match(/^damaged: .*part-/gm)?.length, await expectTrue(printed)]).toEqual([1, 2, [true]]);
    expect(spansIn(printed)[0]!.from > whole[0]!.from).toBe(true);
  });

  test.each([
    ["changed", (path: string) => writeFileSync(path, "junk")],
    ["lost", (path: string) => rmSync(path)],
  ])("shows the gap behind a %s file of entries", async (_, damage) => {
    const indexes = await threeChains();
    for (const path of logsWith(indexes[4])) damage(path);
    const { code, printed } = await verify();
    expect([code, await expectTrue(printed)]).toEqual([1, [true, false, true]]);
  });

  test("names a chain without the mark of its snapshot, which a kill can leave, and restores past it", async () => {
    await threeChains();
    rmSync(files().filter((path) => path.includes("/snapshot-"))[1] ?? "");
    const { code, printed } = await verify();
    expect(printed).toContain("no snapshot: 000002-");
    expect([code, await expectTrue(printed)]).toEqual([0, [true]]);
    rmSync(parts()[1] ?? "");
    expect(await verify()).toEqual(saying(0, "The archive is intact"));
  });

  test("a damaged end names the last entry that can be restored", async () => {
    const indexes = await threeChains();
    for (const path of logsWith(indexes[8])) writeFileSync(path, "");
    const [, index = ""] = /--at (\d+) gives/.exec((await restore(at("archive"), "--check")).printed) ?? [];
    expect(await restored("--at", index)).toBe("a,b,c,d,e,f,g,h");
  });

  test("names chains with another key, and does not call the archive whole", async () => {
    await threeChains(KEY);
    expect(await verify()).toEqual(saying(2, "3 chains were not verified"));
    expect((await verify()).printed).not.toContain("lacks");
    vi.stubEnv("HAWSER_BACKUP_KEY", KEY);
    expect(await verify()).toEqual(saying(0, "The archive is intact"));
  });

  test("does not take a chain that is being removed for a damaged one", async () => {
    await threeChains();
    const archive = new Archive(at("archive"), undefined);
    const listed = await archive.filesOf((await archive.chains()).at(-1) as Chain);
    await archive.remove(listed.chain);
    expect(await checkChain(archive, listed, 4, () => {})).toBeUndefined();
  });
});

describe("the leader", () => {
  const watchful = (more = {}, snapshotAtStop = false) => {
    Object.assign(limits, { archiveLookMs: 10, archiveVerifyEveryMs: 10 });
    const continuousBackup = { to: at("archive"), verifyBytesPerSecond: 2 ** 30, allowSameDisk: true, ...more };
    return start("data", { continuousBackup, snapshotAtStop });
  };
  const kindsOf = ({ server }: Running) => server.status().continuousBackup?.warnings?.map(({ kind }) => kind) ?? [];

  test("finds a damaged file of an old chain, until the chain is gone", async () => {
    await threeChains();
    const [path = ""] = parts();
    writeFileSync(path, "junk");
    const running = await watchful();
    await expect.poll(() => kindsOf(running)).toEqual(["damaged"]);
    expect(running.telemetry.text()).toMatch(/^hawser_server_backup_warnings\{.*kind="damaged".*\} 1$/m);
    const name = path.slice(at("archive/").length);
    expect(running.reports).toContainEqual(expect.objectContaining({ problem: expect.stringContaining(name) }));
    rmSync(path.replace(/\/part-.*/, ""), { recursive: true });
    await expect.poll(() => kindsOf(running)).toEqual([]);
    await running.stop();
  });

  test("begins a new chain if a file of its own is damaged", async () => {
    const running = await watchful();
    await running.ship("a");
    writeFileSync(parts()[0] ?? "", "junk");
    await until(() => running.reports.filter(({ type }) => type === "backupBegan").length === 2);
    await running.stop();
    expect(await restored()).toBe("a");
  });

  test("pauses after each file for as long as its bytes take", async () => {
    await threeChains();
    const reads = vi.spyOn(Archive.prototype, "read");
    const looks = vi.spyOn(Archive.prototype, "pathsOf");
    cleanup(() => [reads, looks].map((spy) => spy.mockRestore()));
    const running = await watchful({ verifyBytesPerSecond: 1 });
    await until(() => looks.mock.calls.length > 10);
    await running.stop();
    expect(reads).not.toHaveBeenCalled();
  });

  test("warns of an archive that is suddenly empty, but not of the first one of a new store", async () => {
    const first = await watchful({}, true);
    await first.ship("a");
    expect(kindsOf(first)).toEqual([]);
    await first.stop();
    renameSync(at("archive"), at("unmounted"));
    const second = await startAnew("data");
    await second.ship("b");
    expect(kindsOf(second)).toEqual(["was_empty"]);
    await second.stop();
  });

  test("warns of an archive on the disk of the data", async () => {
    const running = await watchful({ allowSameDisk: false });
    await expect.poll(() => kindsOf(running)).toEqual(["same_disk"]);
    await running.stop();
  });
});

test("a member that saw the store begin warns of an empty archive when it first leads much later", async () => {
  let unixMs = Date.now();
  const reports: ServerReport[] = [];
  const service = { epochs: [], version: 1, format: 2, identity: { storeId: randomUUID() } };
  const replicated = {
    appliedIndex: 1,
    newestUnixMs: unixMs,
    service,
    history: { index: 1, epochs: [], restoreIndex: 0 },
  };
  const shipper = new Shipper(checkContinuousBackup({ to: at("archive") }), {
    spareBytes: () => undefined,
    replicated: replicated as never,
    migrator: undefined,
    codeVersion: 1,
    refusesEntries: false,
    place: { directory: undefined, isCluster: false, isOnDisk: false },
    recorded() {},
    fail: (error) => expect.fail(error.message),
    confirm: async () => {},
    backup: () => Readable.from([]),
    report: (report) => reports.push(report),
    dataDirectory: undefined,
    isSingleMember: true,
    time: () => ({ unixMs, differs: false }),
  });
  cleanup(() => shipper.setLeading(false));
  shipper.applying(new Uint8Array(1))({});
  unixMs += 86_400_000;
  shipper.setLeading(true);
  await until(() => reports.some((report) => report.type === "backupWarning" && report.kind === "was_empty"));
});

test("a file whose key id is damaged is replaced like any other", async () => {
  await threeChains(KEY);
  vi.stubEnv("HAWSER_BACKUP_KEY", KEY);
  for (const path of files().filter((path) => /\/000003-.*\/(part|snapshot)-/.test(path))) {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.with(12, (bytes[12] ?? 0) ^ 1));
    expect(await restored()).toContain("a,b,c,d,e,f,g,h,i");
    writeFileSync(path, bytes);
  }
});

describe("deleted chains that come back", () => {
  async function afterDeletion() {
    await threeChains();
    renameSync(at("archive"), at("deleted"));
    const running = await startAnew("data");
    await running.ship("j");
    const undelete = () => cpSync(at("deleted"), at("archive"), { recursive: true });
    return { ...running, undelete };
  }

  test("are not taken for the newest state", async () => {
    const { stop, undelete } = await afterDeletion();
    await stop();
    undelete();
    expect(await restored()).toContain("i,j");
    removeOrigins();
    expect(await restored()).toContain("i,j");
  });

  test("are not taken for the newest state if their clock was ahead", async () => {
    await threeChains();
    renameSync(at("archive"), at("deleted"));
    const { ship, stop } = await startAnew("data");
    await ship("j");
    await stop();
    // The service's time never goes back by itself, so the name gets the earlier time here.
    const [name = ""] = chainNames();
    renameSync(join(at("archive"), name), join(at("archive"), name.replace(/-\d{8}T/, "-20200101T")));
    cpSync(at("deleted"), at("archive"), { recursive: true });
    expect(await restore(at("archive"), "--check")).toEqual(saying(2, "no single answer"));
  });

  test("get a successor from a running leader", async () => {
    Object.assign(limits, { archiveLookMs: 10 });
    const { stop, undelete } = await afterDeletion();
    undelete();
    await until(() => files().some((path) => /\/000004-.*\/snapshot-/.test(path)));
    await stop();
    expect(await restored()).toContain("i,j");
  });
});

test("the last intact snapshot outlives its retention while the later ones are damaged", async () => {
  await threeChains();
  for (const path of parts().slice(1)) writeFileSync(path, "cut");
  const options = { to: at("archive"), keepDays: 1, allowSameDisk: true, verifyBytesPerSecond: 1 };
  const checked = checkContinuousBackup(options) as NonNullable<ReturnType<typeof checkContinuousBackup>>;
  const time = () => ({ unixMs: Date.now() + 5 * 86_400_000, differs: false });
  const keeper = new ArchiveKeeper(checked, {
    dataDirectory: undefined,
    isSingleMember: true,
    time,
    warn() {},
    damaged() {},
  });
  cleanup(() => keeper.end());
  Object.assign(limits, { archiveClockDoubtMs: 0 });
  const [chains, before] = [await checked.archive.chains(), files()];
  const tree = await readTree(checked.archive);
  await keeper.check({ chain: { ...chains[0], number: 4 }, origin: { cause: "Leader" }, tree } as Opening, chains);
  expect(files()).toEqual(before);
});

test("--accept-end restores a time at which the service was idle", async () => {
  const idle = await start("data");
  await idle.ship("a");
  const time = new Date(Date.now() + 60_000).toJSON();
  expect(await restore(at("archive"), "--check", "--at", time)).toEqual(saying(2, "--accept-end"));
  expect(await restored("--at", time, "--accept-end")).toBe("a");
});

test.each([
  ["its newest state", () => []],
  ["an earlier entry", (index: number) => ["--at", String(index)]],
])("a time that the archive has missed stays refused after a restore of %s", async (_, argsFor) => {
  const [first = 0] = await threeChains();
  const unseen = await start("data", { continuousBackup: undefined });
  await order(unseen.client, "lost");
  const time = new Date();
  await unseen.stop();
  await until(() => Date.now() > time.getTime());
  await restore(at("archive"), "--data", at("new"), ...argsFor(first));
  const renewed = await takeOver("new");
  await renewed.ship("later");
  await renewed.stop();
  const refused = await restore(at("archive"), "--check", "--at", time.toJSON());
  expect(refused).toEqual(saying(2, "the history before a restore ends with entry"));
  expect(await restore(at("archive"), "--check", "--at", time.toJSON(), "--accept-end")).toEqual(refused);
  expect(await restored(...(/--at \d+ --chain \S+/.exec(refused.printed)?.[0].split(" ") ?? []))).toBe(
    "a,b,c,d,e,f,g,h,i",
  );
  const { printed } = await verify();
  expect(await expectTrue(printed)).toEqual([true, true]);
  expect(spansIn(printed).filter(({ from, to }) => from <= time.toJSON() && time.toJSON() <= to)).toEqual([]);
});

test("the old key restores a time whose entries a chain with a new key repeats", async () => {
  const old = await start("data", { snapshotAtStop: false, continuousBackup: { to: at("archive"), key: KEY } });
  await old.ship("a");
  const time = new Date();
  await until(() => Date.now() > time.getTime() + 2);
  await old.ship("b");
  await old.stop();
  const next = await start("data", { continuousBackup: { to: at("archive"), key: KEY.replace("0", "f") } });
  await next.ship("c");
  await next.stop();
  vi.stubEnv("HAWSER_BACKUP_KEY", KEY);
  expect(await restored("--at", time.toJSON())).toBe("a");
  expect(await restore(at("archive"), "--check")).toEqual(saying(2, "another key"));
});

test("a restore stops at its time if several files replace a damaged one", async () => {
  const old = await start("data", { snapshotAtStop: false });
  await old.ship("a");
  const time = new Date();
  await until(() => Date.now() > time.getTime() + 2);
  const { index } = await old.ship("b");
  await old.stop();
  const next = await start("data");
  await next.ship("c");
  await next.stop();
  expect(logsWith(index)).toHaveLength(2);
  writeFileSync(logsWith(index)[1] ?? "", "damaged");
  expect(await restored("--at", time.toJSON())).toBe("a");
});

test("a time between a restore and the switch to its store needs a chain", async () => {
  const old = await start("data");
  await old.ship("a");
  await restore(at("archive"), "--data", at("new"));
  const restoredAt = Date.now();
  await until(() => Date.now() > restoredAt + 2);
  await old.ship("b");
  const time = new Date();
  await until(() => Date.now() > time.getTime() + 2);
  await old.stop();
  const renewed = await takeOver("new");
  await renewed.ship("x");
  await renewed.stop();
  expect(await restore(at("archive"), "--check", "--at", time.toJSON())).toEqual(saying(2, "both have that time"));
  expect(await restored("--at", time.toJSON(), "--chain", "1")).toBe("a,b");
  expect(await restored()).toBe("a,x");
});

test.each(["is damaged", "has another key"])(
  "a missed time stays refused if the file of the restore %s",
  async (fate) => {
    vi.stubEnv("HAWSER_BACKUP_KEY", KEY);
    await threeChains(KEY);
    const unseen = await start("data", { continuousBackup: undefined });
    await order(unseen.client, "lost");
    const time = new Date();
    await unseen.stop();
    await until(() => Date.now() > time.getTime());
    await restore(at("archive"), "--data", at("new"));
    const key = fate === "is damaged" ? KEY : KEY.replace("0", "f");
    const renewed = await takeOver("new", { key });
    await renewed.ship("later");
    await renewed.stop();
    if (key === KEY)
      for (const path of files().filter((one) => /000004-.*\/log-/.test(one))) writeFileSync(path, "junk");
    expect(await restore(at("archive"), "--check", "--at", time.toJSON())).toEqual(saying(2, "before a restore ends"));
    removeOrigins();
    const refused = await restore(at("archive"), "--check", "--at", time.toJSON());
    expect(refused).toEqual(saying(2, "the history before an unreadable file ends with entry"));
    const advice = /--at \d+ --chain \S+/.exec(refused.printed)?.[0] ?? "";
    expect(await restored(...advice.split(" "))).toBe("a,b,c,d,e,f,g,h,i");
  },
);

async function shipOnce(
  data: string,
  command: string,
  begin: (data: string) => Promise<Running> = start,
): Promise<number> {
  const { ship, stop } = await begin(data);
  const { index } = await ship(command);
  await stop();
  return index;
}

test("the indexes that the restore of a backup file skips are no gap", async () => {
  const old = await start("data");
  await old.ship("a");
  await writeFile(at("file"), old.server.backup());
  await old.ship("b");
  await old.stop();
  await restore(at("file"), "--data", at("new"));
  await shipOnce("new", "x", takeOver);
  const { code, printed } = await verify();
  expect([code, await expectTrue(printed)]).toEqual([0, [true, true]]);
});

test("an index that the restore of a backup file has skipped gives the earlier history's entry", async () => {
  const old = await start("data");
  await old.ship("a");
  await writeFile(at("file"), old.server.backup());
  await old.stop();
  const index = await shipOnce("data", "b");
  await restore(at("file"), "--data", at("new"));
  await shipOnce("new", "x", takeOver);
  expect(await restored("--at", `${index}`)).toBe("a,b");
});

test("the lost last chain of an abandoned history is damage", async () => {
  const [first] = await threeChains();
  await restore(at("archive"), "--data", at("new"), "--at", `${first}`);
  await shipOnce("new", "x", takeOver);
  rmSync(dirname(parts()[2] ?? ""), { recursive: true });
  expect(await verify()).toEqual(saying(1, "no chain has the number 3,"));
});

test("after a restore with a clock that was behind, a refusal names the chain that has the time", async () => {
  const setClock = shiftClock(-300_000);
  const first = await shipOnce("data", "a");
  setClock(0);
  await shipOnce("data", "b");
  const time = new Date().toJSON();
  setClock(1_000);
  await shipOnce("data", "c");
  setClock(-200_000);
  await restore(at("archive"), "--data", at("new"), "--at", `${first}`);
  await shipOnce("new", "x", takeOver);
  setClock(1_000);
  const [, chain = ""] =
    /the histories of (\S+) and/.exec((await restore(at("archive"), "--check", "--at", time)).printed) ?? [];
  expect(await restored("--at", time, "--chain", chain)).toBe("a,b");
});
