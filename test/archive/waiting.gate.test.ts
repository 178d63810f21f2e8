/** When a service waits for its archive, and when it must not. */
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { connect } from "hawser/client";
import type { StartedService } from "hawser/run";
import { limits } from "hawser/server";
import { beforeEach, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { prepareService } from "../../runtime/run/start-service.ts";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { stallSnapshotUploads } from "../support/stalled-uploads.ts";
import { eventually, until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { at, files, freshStage, restore, restored, shiftClock } from "./stage.ts";

beforeEach(() => {
  freshStage();
  Object.assign(limits, { archiveRetryMs: 10 });
});

/** Begins a start with the default settings, and does not wait for it. */
async function begin(settings: object) {
  const adminAddress = `http://127.0.0.1:${await freePort()}`;
  const waits: string[] = [];
  const note = (line: { event?: unknown; problem?: unknown }) => {
    if (line.event === "archiveAwaited") waits.push(`${line.problem}`);
  };
  const program = { stateMachine: desk({ version: 1 }), logger: { debug() {}, info() {}, warn: note, error() {} } };
  const all = { address: "tcp://127.0.0.1:0", adminAddress, backupTo: at("archive"), ...settings };
  const { start, stop } = await prepareService(program, Settings.of(all, DEFAULTS));
  cleanup(stop);
  const started = start();
  started.catch(() => {});
  const readiness = async () => (await fetch(`${adminAddress}/readyz`)).json() as Promise<{ reason: string | null }>;
  return {
    started,
    readiness,
    stop,
    /** Resolves with what the log says, once the probe says that the start waits. */
    async waiting(): Promise<string> {
      await until(() => waits.length > 0);
      expect((await readiness()).reason).toContain("archiveAwaited");
      expect((await fetch(`${adminAddress}/healthz`)).status).toBe(200);
      return waits.at(-1) as string;
    },
  };
}

const launch = async (settings: object) => (await begin(settings)).started;

async function send({ address, server }: StartedService, command: string): Promise<string> {
  await using client = await connect({ members: { [server.status().memberId]: address } });
  await order(client, command);
  return text(await client.query(bytes("")));
}

async function serveOnce(settings: object, command: string): Promise<string> {
  await using service = await launch(settings);
  return await send(service, command);
}

const outages = {
  "cannot be read": () => writeFileSync(at("archive"), ""),
  "is not mounted": () => mkdirSync(at("archive")),
};

/** The result ends the outage. */
function takeAway(outage: keyof typeof outages): () => void {
  renameSync(at("archive"), at("disk"));
  outages[outage]();
  return () => {
    rmSync(at("archive"), { recursive: true });
    renameSync(at("disk"), at("archive"));
  };
}

test.each(["cannot be read", "is not mounted"] as const)("no store serves while its archive %s", async (outage) => {
  await serveOnce({ data: at("data") }, "a");
  cpSync(at("data"), at("old"), { recursive: true });
  await serveOnce({ data: at("data") }, "b");
  const giveBack = takeAway(outage);
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const [old, right] = [await begin({ data: at("old"), address }), await begin({ data: at("data") })];
  for (const start of [old, right]) await start.waiting();
  await expect(connect({ members: { a: address }, connectTimeoutMs: 200 })).rejects.toThrow("no session within");
  giveBack();
  await expect(old.started).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
  expect(await send(await right.started, "c")).toBe("a,b,c");
});

test.each([
  [{}, "ERR_STORE_OUTDATED"],
  [{ backupOwner: "shop", autoRestore: true }, "a,b"],
])("an empty store waits for an archive that cannot be read (%j)", async (settings, outcome) => {
  await serveOnce({ data: at("data"), ...settings }, "a");
  const giveBack = takeAway("cannot be read");
  const empty = await begin({ data: at("empty"), ...settings });
  expect(await empty.waiting()).toContain("If this is a new service");
  giveBack();
  const commands = empty.started.then((service) => send(service, "b"));
  expect(await commands.catch(({ code }) => code)).toBe(outcome);
});

test("the printed code begins a lost archive anew, and only once", async () => {
  await serveOnce({ data: at("data") }, "a");
  rmSync(at("archive"), { recursive: true });
  const first = await begin({ data: at("data") });
  const backupTakeOver = /BACKUP_TAKE_OVER=([\w-]+)/.exec(await first.waiting())?.[1];
  await first.stop();
  const renewed = await launch({ data: at("data"), backupTakeOver });
  await until(() => renewed.server.status().continuousBackup?.ageMs === 0);
  await send(renewed, "b");
  await renewed.stop();
  expect(await restored()).toBe("a,b");
  const mount = takeAway("is not mounted");
  const second = await begin({ data: at("data"), backupTakeOver });
  expect(await second.waiting()).toContain("Mount its disk");
  mount();
  expect(await send(await second.started, "c")).toBe("a,b,c");
});

test("that code has expired when an older copy is put back later", async () => {
  await serveOnce({ data: at("data") }, "a");
  takeAway("is not mounted");
  const first = await begin({ data: at("data") });
  const backupTakeOver = /BACKUP_TAKE_OVER=([\w-]+)/.exec(await first.waiting())?.[1];
  await first.stop();
  shiftClock(2 * 3_600_000);
  expect(await (await begin({ data: at("data"), backupTakeOver })).waiting()).toContain("Mount its disk");
});

test("that code begins no second archive if the first one was back at the start", async () => {
  await serveOnce({ data: at("data") }, "a");
  const mount = takeAway("is not mounted");
  const first = await begin({ data: at("data") });
  const backupTakeOver = /BACKUP_TAKE_OVER=([\w-]+)/.exec(await first.waiting())?.[1];
  await first.stop();
  mount();
  const service = await launch({ data: at("data"), backupTakeOver });
  await until(() => service.server.status().continuousBackup?.ageMs === 0);
  takeAway("is not mounted");
  await send(service, "b");
  await expect.poll(() => service.server.status().continuousBackup?.problem).toContain("Mount its disk");
  expect(files()).toEqual([]);
});

test("a restore says soon that its archive is silent, and goes on when it answers", async () => {
  const settings = { backupOwner: "shop", autoRestore: true };
  await serveOnce({ data: at("data"), ...settings }, "a");
  useLimits({ archiveStartTimeoutMs: 10 });
  const answer = Promise.withResolvers<[]>();
  const listing = vi.spyOn(Archive.prototype, "chains").mockReturnValueOnce(answer.promise);
  cleanup(() => listing.mockRestore());
  const empty = await begin({ data: at("empty"), ...settings });
  expect(await empty.waiting()).toContain("has not answered in time");
  answer.resolve([]);
  expect(await send(await empty.started, "b")).toBe("a,b");
});

test("a store serves at once with its first archive, or with one at another place", async () => {
  await serveOnce({ data: at("data"), backupTo: "off" }, "a");
  await serveOnce({ data: at("data"), backupTo: at("former") }, "b");
  await serveOnce({ data: at("data") }, "c");
  expect(await restored()).toBe("a,b,c");
});

test.each(["new", "restored"])("a %s store admits callers once the archive has its snapshot", async (kind) => {
  if (kind === "restored") {
    await using former = await launch({ data: at("former"), backupTo: "off" });
    await send(former, "a");
    await writeFile(at("file"), former.server.backup());
    await restore(at("file"), "--data", at("data"));
  }
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const failUploads = stallSnapshotUploads();
  const start = await begin({ data: at("data"), address });
  await eventually(async () => expect((await start.readiness()).reason).toContain("has a snapshot"));
  await expect(connect({ members: { a: address }, connectTimeoutMs: 200 })).rejects.toThrow("no session within");
  failUploads();
  const service = await start.started;
  expect(files().filter((path) => path.includes("/snapshot-"))).toHaveLength(1);
  expect(await send(service, "b")).toBe(kind === "new" ? "b" : "a,b");
});

describeWithEtcd("a cluster", () => {
  async function twoMembers() {
    const etcd = (await startEtcd(1)).endpoints.join();
    const [a, b] = [`tcp://127.0.0.1:${await freePort()}`, `tcp://127.0.0.1:${await freePort()}`];
    const shared = { etcd, members: `a=${a},b=${b}` };
    return { a: { ...shared, member: "a", address: a }, b: { ...shared, member: "b", address: b } };
  }

  test.each(["cannot be read", "is not mounted"] as const)(
    "is restarted member by member while its archive %s, but not as a whole",
    async (outage) => {
      const { a, b } = await twoMembers();
      const first = await launch(a);
      await send(first, "a");
      const giveBack = takeAway(outage);
      const joined = await launch(b);
      await first.stop();
      expect(await send(joined, "b")).toBe("a,b");
      await joined.stop();
      // The running service has filled the mount point.
      rmSync(at("archive"), { recursive: true });
      outages[outage]();
      const starts = [await begin(a), await begin(b)];
      for (const start of starts) await start.waiting();
      giveBack();
      const services = await Promise.all(starts.map(({ started }) => started));
      await until(() => services.some(({ server }) => server.leadership.role === "leader"));
      const leader = services.find(({ server }) => server.leadership.role === "leader") as StartedService;
      expect(await send(leader, "c")).toBe("a,b,c");
    },
  );

  test("whose leader stops during the first upload waits for that of its next leader", async () => {
    const { a, b } = await twoMembers();
    const failUploads = stallSnapshotUploads();
    Object.assign(limits, { archiveStopTimeoutMs: 10 });
    const first = await launch(a);
    await until(() => first.server.problemFacts().awaitsSnapshot === true);
    const second = await launch(b);
    await first.stop();
    await until(() => second.server.problemFacts().awaitsSnapshot === true);
    failUploads();
    expect(await send(second, "a")).toBe("a");
    expect(files().filter((path) => path.includes("/snapshot-"))).toHaveLength(1);
  });

  test("that is outdated has no member that serves when its archive is mounted late", async () => {
    const { a, b } = await twoMembers();
    await serveOnce(a, "early");
    await restore(at("archive"), "--data", at("data"), "--take-over");
    await serveOnce({ data: at("data") }, "late");
    const mount = takeAway("is not mounted");
    const starts = [await begin(a), await begin(b)];
    for (const start of starts) await start.waiting();
    mount();
    for (const { started } of starts) await expect(started).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
  });
});
