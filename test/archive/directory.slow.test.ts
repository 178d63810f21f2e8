import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { limits, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { type Chain, chainOf, chainsIn, type LogFile, logPath } from "../../runtime/operations/archive/names.ts";
import { cleanup, serve } from "../support/admin-stage.ts";
import { desk } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { writeSecret } from "../support/secret-file.ts";
import { until } from "../support/until.ts";
import {
  at,
  chainNames,
  commandsIn,
  files,
  freshStage,
  KEY,
  restore,
  restored,
  saying,
  start,
  startAnew,
  takeOver,
} from "./stage.ts";

/** Continuous backups to a directory, and restores by the operator's command. */
beforeEach(freshStage);

/** The address of an archive at a provider of S3 that misbehaves. */
async function providerThat(answers: RequestListener): Promise<string> {
  const provider = createServer(answers);
  await once(provider.listen(0, "127.0.0.1"), "listening");
  cleanup(() => provider.close());
  vi.stubEnv("AWS_ACCESS_KEY_ID", "id");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  return `s3://backups?endpoint=http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
}

test("a restore gives the newest state, that of an entry, and that of a time", async () => {
  const first = await start("data");
  await first.ship("a");
  const { index } = await first.ship("b");
  const time = new Date();
  await until(() => Date.now() > time.getTime() + 2);
  await first.ship("c");
  await first.stop();
  const second = await start("data");
  await order(second.client, "d");
  await second.stop();
  expect(await restored()).toBe("a,b,c,d");
  expect(await restored("--at", String(index))).toBe("a,b");
  expect(await restored("--at", time.toISOString())).toBe("a,b");
  const inPostgres = new Date(time.getTime() + 2 * 3_600_000).toISOString().replace("T", " ").replace("Z", "+02");
  expect(await restored("--at", inPostgres)).toBe("a,b");
  expect(await restore(at("archive"), "--check")).toEqual(saying(0, "its files are intact"));
  expect((await restore(at("archive"), "--list")).printed).toMatch(
    /^000001-.*\n {2}snapshot of entry \d+, .*\n {2}entries 1 to \d+, .*\n000002-/,
  );
  for (const wrong of ["2030-01-01 12:00", "2030-02-30T12:00:00Z", "yesterday"])
    expect(await restore(at("archive"), "--check", "--at", wrong)).toEqual(saying(2, "a time with a zone"));
  const inAnHour = new Date(Date.now() + 3_600_000).toISOString();
  expect(await restore(at("archive"), "--check", "--at", inAnHour)).toEqual(saying(2, "in the future"));
});

test("a stop right after the first command with a new archive leaves one that can be restored", async () => {
  await commandsIn("data");
  const { writeOrigin } = Archive.prototype;
  let isStopping = false;
  const spy = vi.spyOn(Archive.prototype, "writeOrigin").mockImplementation(async function (this: Archive, ...args) {
    await writeOrigin.apply(this, args);
    await until(() => isStopping);
  });
  cleanup(() => spy.mockRestore());
  const { client, server } = await start("data");
  await order(client, "a");
  await client.close();
  isStopping = true;
  await server.stop();
  expect(await restored()).toBe("a");
});

test("a restored store ends the sessions, gives no id again, and goes on in the same archive", async () => {
  const old = await start("data");
  const { index } = await old.ship("kept");
  const lost = await old.ship("work");
  await old.client.disconnect();
  await old.server.stop();
  await restore(at("archive"), "--data", at("new"), "--at", String(index));
  const renewed = await takeOver("new");
  expect(renewed.server.sessionCount).toBe(1);
  const next = await renewed.ship("work");
  expect(next.id).toBeGreaterThan(lost.id);
  expect(next.workId).toBeGreaterThan(lost.workId);
  await order(renewed.client, "later");
  await renewed.stop();
  expect(await restored()).toBe("kept,work,later");
  expect(await restored("--chain", "1")).toBe("kept,work");
  expect(await restore(at("archive"), "--check")).toEqual(saying(0, "a history with other entries. --chain 000001-"));
});

describe("damage", () => {
  test.each([
    [
      "a changed byte",
      (path: string) =>
        writeFileSync(
          path,
          readFileSync(path).map((byte, at, all) => (at === all.length - 9 ? ~byte : byte)),
        ),
      "was changed",
    ],
    ["a cut file", (path: string) => writeFileSync(path, readFileSync(path).subarray(0, 30)), "was changed"],
    ["an empty file", (path: string) => writeFileSync(path, ""), "was changed"],
    [
      "a file in the place of another",
      (path: string) => cpSync(files().find((one) => one.includes("/part-")) ?? "", path),
      "was changed",
    ],
    ["a missing file", (path: string) => rmSync(path), "it lacks entry"],
  ])("%s is named, with and without a key, and the state before it can be restored", async (_, damage, problem) => {
    for (const key of [undefined, KEY]) {
      for (const folder of ["archive", "data", "restored"]) rmSync(at(folder), { recursive: true, force: true });
      vi.stubEnv("HAWSER_BACKUP_KEY", key);
      const { ship, stop } = await start("data", { continuousBackup: { to: at("archive"), key } });
      const { index } = await ship("a");
      const next = await ship("b");
      await ship("c");
      await stop();
      const logs = files().filter((path) => path.includes("/log-"));
      damage(logs.findLast((path) => Number(/\/log-(\d+)/.exec(path)?.[1]) <= next.index) ?? "");
      expect(await restore(at("archive"), "--check")).toEqual(saying(1, problem));
      expect(await restore(at("archive"), "--data", at("restored"))).toEqual(saying(1, problem));
      // The failed restore is repeated into the same store.
      expect(await restore(at("archive"), "--data", at("restored"), "--if-empty", "--at", String(index))).toEqual(
        saying(0, "The store has the state"),
      );
      expect(await commandsIn("restored")).toBe("a");
    }
  });

  test.each([
    ["changed", (path: string) => writeFileSync(path, "")],
    ["missing", (path: string) => rmSync(path)],
  ])("a restore takes older snapshots for those with a %s part, and reaches the last entry", async (fault, damage) => {
    for (const command of "abc") {
      const { ship, stop } = await start("data");
      await ship(command);
      await stop();
    }
    const [oldest = "", ...newer] = files().filter((path) => path.includes("/part-"));
    for (const path of newer) damage(path);
    expect(await restore(at("archive"), "--check")).toEqual(saying(1, fault));
    const { code, printed } = await restore(at("archive"), "--data", at("restored"));
    expect([code, printed.match(/so other files are taken/g)?.length]).toEqual([0, 2]);
    expect(await commandsIn("restored")).toBe("a,b,c");
    damage(oldest);
    expect(await restore(at("archive"), "--data", at("other"))).toEqual(saying(1, fault));
  });

  test("servers refuse a store whose restore has failed after some entries", async () => {
    const { ship, stop } = await start("data");
    for (const command of "abcd") await ship(command);
    await stop();
    writeFileSync(files().findLast((path) => path.includes("/log-")) ?? "", "");
    expect((await restore(at("archive"), "--data", at("half"))).code).toBe(1);
    await expect(start("half")).rejects.toMatchObject({ code: "ERR_RESTORE_UNFINISHED" });
  });
});

test("a restore says whether its key is missing, wrong or needless, and creates no store then", async () => {
  const { ship, stop } = await start("data", { continuousBackup: { to: at("archive"), key: KEY } });
  await ship("a");
  await stop();
  const attempt = () => restore(at("archive"), "--data", at("restored"));
  expect(await attempt()).toEqual(saying(2, "is encrypted: set HAWSER_BACKUP_KEY"));
  vi.stubEnv("HAWSER_BACKUP_KEY", KEY.toUpperCase());
  expect(await attempt()).toEqual(saying(2, "with another key"));
  expect(JSON.stringify(await attempt())).not.toContain("--at ");
  expect(existsSync(at("restored"))).toBe(false);
  vi.stubEnv("HAWSER_BACKUP_KEY", undefined);
  writeSecret(at("key"), `\uFEFF${KEY}\r\n`);
  vi.stubEnv("HAWSER_BACKUP_KEY_FILE", at("key"));
  expect(await restored()).toBe("a");
  rmSync(at("archive"), { recursive: true });
  const plain = await startAnew("data");
  await plain.ship("b");
  await plain.stop();
  expect(await restore(at("archive"), "--check")).toEqual(saying(2, "is not encrypted"));
});

test("a start script may pass settings on with their carriage returns", async () => {
  const { ship, stop } = await start("lost");
  await ship("a");
  await stop();
  await restore(`${at("archive")}\r`, `--data=${at("data")}\r`, "--if-empty", "--if-archived");
  expect(await commandsIn("data")).toBe("a");
});

test("one line of a start script fits the first start, a restart, a lost disk, and an archive that is away", async () => {
  const script = () => restore(at("archive"), "--data", at("data"), "--if-empty", "--if-archived");
  expect(await script()).toEqual(saying(0, "no state of a continuous backup, so nothing is restored"));
  const { ship, stop } = await start("data");
  await ship("a");
  expect(await script()).toEqual(saying(0, "The store has data"));
  await stop();
  rmSync(at("data"), { recursive: true });
  mkdirSync(at("data"));
  expect(await script()).toEqual(saying(0, "The store has the state"));
  renameSync(at("archive"), at("elsewhere"));
  expect(await script()).toEqual(saying(0, "The store has data"));
  expect(await commandsIn("data")).toBe("a");
  expect(await restore(at("elsewhere"), "--data", at("data"))).toEqual(saying(2, "the store is not empty"));
});

test("a store that retires ships the entries that wait, and begins no chain at its next start", async () => {
  Object.assign(limits, { archiveEveryMs: 3_600_000 });
  const { server, client } = await start("data");
  await until(() => files().some((path) => path.includes("/snapshot-")));
  const { index } = await order(client, "a");
  await client.disconnect();
  await server.retire();
  await expect.poll(() => files().join()).toMatch(new RegExp(`/log-\\d+-${index}-`));
  await server.stop();
  const before = files();
  const options = { engine: lmdbEngine({ directory: at("data") }), continuousBackup: { to: at("archive") } };
  const again = await serve({}, { ...options, stateMachine: desk({ version: 1 }) });
  expect(again.server.status().continuousBackup).toBeUndefined();
  await again.server.stop();
  expect(files()).toEqual(before);
  expect(await restored()).toBe("a");
});

test("a server with an empty or another store leaves the archive of the lost store alone", async () => {
  const lost = await start("data");
  await lost.ship("a");
  await lost.stop();
  const before = files();
  await expect(start("empty")).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
  await commandsIn("other");
  await expect(start("other")).rejects.toThrow("is the archive of another store");
  expect(files()).toEqual(before);
  expect(await restored()).toBe("a");
});

test("a place that cannot be written delays no command, shows in the metrics, and catches up", async () => {
  const { server, client, ship, reports, telemetry, stop } = await start("data");
  await ship("a");
  await until(() => files().length > 2);
  renameSync(at("archive"), at("aside"));
  writeFileSync(at("archive"), "");
  await order(client, "b");
  await until(() => reports.some(({ type }) => type === "backupFailed"));
  expect(telemetry.text()).toContain('hawser_server_backup_problem{member="a"} 1\n');
  rmSync(at("archive"));
  renameSync(at("aside"), at("archive"));
  await ship("c");
  await until(() => server.status().continuousBackup?.problem === undefined);
  await stop();
  expect(await restored()).toBe("a,b,c");
});

test("old chains are removed, but not the one that a restore to the oldest kept time needs", async () => {
  const numbers = () => chainNames().map((name) => Number(name.slice(0, 6)));
  const real = Date.now;
  for (const daysAgo of [30, 20, 13, 5]) {
    const clock = vi.spyOn(Date, "now").mockImplementation(() => real() - daysAgo * 86_400_000);
    cleanup(() => clock.mockRestore());
    const { ship, stop } = await start("data", {
      continuousBackup: { to: at("archive"), keepDays: 100, verifyBytesPerSecond: 0 },
    });
    await ship(`${daysAgo}`);
    await stop();
    clock.mockRestore();
  }
  // The chain of 13 days ago has no snapshot, so the one before it must stay.
  rmSync(files().find((path) => /000003-.*\/snapshot-/.test(path)) ?? "");
  writeFileSync(at("archive/notes.txt"), "not hawser's");
  const { stop } = await start("data");
  await until(() => !numbers().includes(1));
  await stop();
  rmSync(at("archive/notes.txt"));
  expect(numbers()).toEqual([2, 3, 4, 5]);
  expect(await restored("--at", new Date(Date.now() - 7 * 86_400_000).toISOString())).toBe("30,20,13");
});

test("an old copy of the store does not become the newest state, also if the store was once restored", async () => {
  const first = await start("data");
  await first.ship("a");
  await first.stop();
  await restore(at("archive"), "--data", at("new"), "--take-over");
  for (const command of ["b", "c"]) {
    const { ship, stop } = await start("new");
    await ship(command);
    await stop();
    if (command === "b") cpSync(at("new"), at("copy"), { recursive: true });
  }
  for (const data of ["data", "copy"]) await expect(start(data)).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
  expect(await restored()).toBe("a,b,c");
});

test("files that vanish under a running server are reported, and a new chain replaces them", async () => {
  Object.assign(limits, { archiveLookMs: 20 });
  const { ship, stop, reports } = await start("data");
  await ship("a");
  rmSync(files().find((path) => path.includes("/part-")) ?? "");
  await until(() => reports.some(({ type }) => type === "backupResumed"));
  expect(reports).toContainEqual({
    type: "backupFailed",
    problem: expect.stringContaining("are gone from the archive"),
  });
  await stop();
  expect(await restored()).toBe("a");
});

test("a failed part is removed and its name is not used again, and a failed mark is repeated", async () => {
  const { write } = Archive.prototype;
  const failing = new Set(["BackupPart", "BackupComplete"]);
  const spy = vi.spyOn(Archive.prototype, "write").mockImplementation(async function (this: Archive, path, content) {
    await write.call(this, path, content);
    if (failing.delete(content.type)) throw new Error("no answer");
  });
  cleanup(() => spy.mockRestore());
  const looks = vi.spyOn(Archive.prototype, "pathsOf");
  cleanup(() => looks.mockRestore());
  Object.assign(limits, { archiveLookMs: 20 });
  const { ship, stop, reports } = await start("data");
  await ship("a");
  await until(() => looks.mock.calls.length > 1);
  await stop();
  const names = files()
    .filter((path) => !path.includes("/owner/"))
    .map((path) => path.split("/").at(-1));
  expect(names.filter((name) => !name?.startsWith("log-"))).toEqual([
    "origin",
    "part-2-000001",
    expect.stringMatching(/^snapshot-.*-2-1$/),
  ]);
  expect(reports).not.toContainEqual({ type: "backupFailed", problem: expect.stringContaining("are gone") });
  expect(await restored()).toBe("a");
});

test("a restore names the entry before a start whose snapshot is missing", async () => {
  for (const command of ["a", "b"]) {
    const { ship, stop } = await start("data");
    await ship(command);
    await stop();
  }
  rmSync(files().findLast((path) => path.includes("/snapshot-")) ?? "");
  const [, index = ""] =
    /its snapshot is missing.* --at (\d+)/.exec((await restore(at("archive"), "--check")).printed) ?? [];
  expect([await restored(), await restored("--at", index)]).toEqual(["a,b", "a"]);
});

test("a later chain that repeats the first entries of a leader is no sign of a missing snapshot", async () => {
  let entry = "";
  for (const command of ["a", "b", "c"]) {
    const { ship, stop } = await start("data", { snapshotAtStop: false });
    await until(() => files().filter((path) => path.includes("/snapshot-")).length > "abc".indexOf(command));
    const { index } = await ship(command);
    if (command === "b") entry = String(index);
    await stop();
  }
  const { printed } = await restore(at("archive"), "--check", "--at", entry);
  expect(printed).toMatch(/^Reading the snapshot of entry \d+ in 000002-.*\nThe archive has the state/);
});

test.each([
  ["without a token", ""],
  ["with the same token again", "<NextContinuationToken>same</NextContinuationToken>"],
])("a listing of S3 that is cut short %s fails a restore", async (_, token) => {
  const source = await providerThat((_, response) =>
    response.end(`<ListBucketResult><IsTruncated>true</IsTruncated>${token}</ListBucketResult>`),
  );
  expect(await restore(source, "--data", at("restored"), "--if-archived")).toEqual(
    saying(2, "the provider has cut a listing short"),
  );
});

test("a place that forbids deleting is named as such", async () => {
  const listing = "<ListBucketResult><Contents><Key>chain/part-1-000001</Key></Contents></ListBucketResult>";
  const archive = new Archive(
    await providerThat((request, response) => response.writeHead(request.method === "GET" ? 200 : 403).end(listing)),
    undefined,
  );
  cleanup(() => archive.close());
  await expect(archive.removeParts({ name: "chain" } as Chain)).rejects.toThrow("cannot delete files of chain");
});

test("an origin that may not be read counts as absent, and one that fails to load does not", async () => {
  let status = 403;
  const address = await providerThat((_, response) => response.writeHead(status).end("<Error><Code>No</Code></Error>"));
  const archive = new Archive(address, undefined);
  cleanup(() => archive.close());
  expect(await archive.originOf({ name: "chain" } as Chain)).toBeUndefined();
  status = 500;
  await expect(archive.originOf({ name: "chain" } as Chain)).rejects.toThrow("cannot give chain/origin");
});

test.each([
  ["its successor's entries is no rival", 0, undefined],
  ["entries of another history is a rival", 1, expect.stringContaining("another server writes")],
])("a former leader that uploads %s", async (_, epochOffset, problem) => {
  Object.assign(limits, { archiveLookMs: 20 });
  const first = await start("data");
  await first.ship("a");
  await first.stop();
  const listings = vi.spyOn(Archive.prototype, "chains");
  cleanup(() => listings.mockRestore());
  const second = await start("data");
  await second.ship("b");

  const archive = listings.mock.contexts[0] as Archive;
  const [present, former] = (await archive.chains()) as [Chain, Chain];
  const log = (await archive.filesOf(present)).logs.at(-1) as LogFile;
  const entries = await archive.read(logPath(log), "Entries");
  await archive.write(logPath({ ...log, chain: former, epoch: log.epoch + epochOffset }), entries);
  // Each check lists the chains once, so the second listing follows a complete check.
  listings.mockClear();
  await until(() => listings.mock.calls.length >= 2);
  expect(second.reports.find((report) => report.type === "backupFailed")?.problem).toEqual(problem);
  await second.stop();
  if (problem === undefined) expect(await restored()).toBe("a,b");
});

test.each([[[]], [["origin.new"]], [["part-1-000001"]]])(
  "a leader that died when its chain had the files %j is no rival",
  async (names) => {
    Object.assign(limits, { archiveLookMs: 5 });
    const first = await start("data");
    await first.ship("a");
    await first.stop();
    const [last] = chainsIn(readdirSync(at("archive"))) as [Chain];
    const dead = at(`archive/${chainOf(last.number + 1, Date.now(), last.storeId, "0123456789ab").name}`);
    mkdirSync(dead);
    for (const name of names) writeFileSync(join(dead, name), "cut");

    const second = await start("data");
    await second.ship("b");
    const listings = vi.spyOn(Archive.prototype, "chains");
    cleanup(() => listings.mockRestore());
    await until(() => listings.mock.calls.length >= 3);
    await second.stop();
    expect(second.reports.filter(({ type }) => type === "backupFailed")).toEqual([]);
    expect(await restored()).toBe("a,b");
    expect(await restore(at("archive"), "--verify")).toEqual(saying(0, "The archive is intact"));
  },
);

test("a copy of the store that writes to the same place is reported", async () => {
  Object.assign(limits, { archiveLookMs: 20 });
  const first = await start("data");
  await first.ship("a");
  await first.stop();
  cpSync(at("data"), at("copy"), { recursive: true });
  const both: Awaited<ReturnType<typeof serve>>[] = [];
  for (const data of ["data", "copy"]) {
    const options = {
      engine: lmdbEngine({ directory: at(data) }),
      continuousBackup: { to: at("archive") },
      onReport() {},
    };
    both.push(await serve({}, { ...options, stateMachine: desk({ version: 1 }) }));
  }
  await expect
    .poll(() => both.map(({ server }) => server.status().continuousBackup?.problem).join())
    .toContain("another server writes");
});

test.each([
  [{ to: "" }, "continuousBackup.to"],
  [{ to: "gs://bucket" }, "cannot be at gs://"],
  [{ to: "s3://id:secret@bucket/shop" }, "Credentials belong in AWS_ACCESS_KEY_ID"],
  [{ to: "s3://bucket/shop?endpont=x" }, "s3://BUCKET/PREFIX"],
  [{ to: "s3://bucket/shop?endpoint=http://127.0.0.1:1&style=host" }, "style=virtual"],
  [{ to: join("a", "b"), key: "short" }, "needs 32 characters"],
  [{ to: "a", keepDays: 0 }, "a whole number from 1"],
])("the option %j is refused", async (continuousBackup, problem) => {
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: desk() };
  await expect(startServer({ ...options, continuousBackup })).rejects.toThrow(problem);
});
