import { createReadStream, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { connect } from "node:net";
import { gzipSync } from "node:zlib";
import {
  limits,
  NotLeaderError,
  restoreBackup,
  type ServerOptions,
  type ServerReport,
  verifyBackup,
} from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, test, vi } from "vitest";
import { ask, authorization, cleanup, open, serve, token } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { operator, operatorToken, order } from "../support/operator-stage.ts";

/** Tests backups, restores and upgrades on one machine, by the commands that an operator uses. */
const start = (more: Partial<ServerOptions> = {}) => serve({ operatorToken }, { stateMachine: desk(), ...more });
const startIn = (directory: string, more: Partial<ServerOptions> = {}) =>
  start({ engine: lmdbEngine({ directory }), ...more });
const asOperator = { authorization: `Bearer ${operatorToken}` };
const saying = (code: number, part: string) => ({ code, printed: expect.stringContaining(part) });

/** 32 MiB, which is more than the buffers of a connection hold. */
function* largeState(): Generator<Uint8Array> {
  for (let count = 0; count < 512; count++) yield new Uint8Array(65_536);
}

describe("the operator's routes", () => {
  const routes = [
    ["GET", "/api/leader"],
    ["GET", "/api/backup"],
    ["POST", "/api/snapshot"],
    ["POST", "/api/upgrade"],
    ["GET", "/api/time"],
    ["POST", "/api/set-time"],
    ["GET", "/api/skipped"],
    ["POST", "/api/retire"],
  ] as const;

  test.each(routes)("%s %s is closed without the operator's token", async (method, path) => {
    const statusAt = async ({ admin }: Awaited<ReturnType<typeof serve>>, headers = {}, how: string = method) =>
      (await ask(admin, path, { method: how, headers })).status;
    expect(await statusAt(await serve())).toBe(403);
    expect(await statusAt(await serve({ token }), authorization)).toBe(403);
    const served = await serve({ token, operatorToken });
    expect(await statusAt(served)).toBe(401);
    expect(await statusAt(served, authorization)).toBe(401);
    expect(await statusAt(served, asOperator, method === "GET" ? "POST" : "GET")).toBe(405);
    expect(served.server.status().isRetired).toBeUndefined();
    expect(await statusAt(served, asOperator)).toBe(200);
  });

  test.each([
    ["upgrade?version=one", "version must be a whole number"],
    ["upgrade?version=1&version=2", "version is given twice"],
    ["try-upgrade?accept-loss=no", "accept-loss takes no value"],
    ["try-upgrade?loss", "takes version=…, log-format=…, accept-loss"],
    ["set-time?forse", "takes force"],
    ["move-leader?member=b", "takes to=…"],
  ])("%s is refused", async (target, problem) => {
    const answer = await ask((await start()).admin, `/api/${target}`, { method: "POST", headers: asOperator });
    expect(answer).toMatchObject({ status: 400, body: expect.stringContaining(problem) });
  });

  test("hawser upgrade changes the version, and goes back", async () => {
    const { upgrade } = operator();
    const served = await start({ stateMachine: desk({ version: 2, oldestVersion: 1 }) });
    const { admin, server, telemetry } = served;
    await order(await open(served), "a");
    expect(await upgrade(admin.address, "--to", "1")).toEqual(saying(0, "version 1 is active"));
    expect(telemetry.text()).toContain('hawser_server_state_machine_version{member="a",which="in_force"} 1\n');
    expect(telemetry.text()).toContain('hawser_server_state_machine_version{member="a",which="newest"} 2\n');
    expect(await upgrade(admin.address, "--to", "3")).toEqual(saying(2, "cannot run version 3"));
    expect((await ask(admin, "/api/upgrade?to=1", { method: "POST", headers: asOperator })).status).toBe(400);
    expect(server.status().version).toBe(1);
    expect(await upgrade(admin.address)).toEqual(saying(0, "version 2 is active from entry"));
    expect(await upgrade(admin.address)).toEqual(saying(0, "version 2 is already active"));
  });
});

describe.each([5, 6] as const)("a backup of a log in format %i", (logFormatMax) => {
  test("has what was answered; each restore ends the sessions, frees their work, and repeats no id", async () => {
    const { at, backup, restore } = operator();
    const reports: ServerReport[] = [];
    const old = await start({ logFormatMax, onReport: (report) => reports.push(report) });
    const client = await open(old, { capabilities: { print: "1" } });
    await order(client, "work");
    expect(await backup(old.admin.address, "--out", at("b"))).toEqual(saying(0, "sessions: 1, unfinished jobs: 1"));
    expect(statSync(at("b")).mode & 0o777).toBe(0o600);
    await expect.poll(() => reports.map(({ type }) => type)).toContain("backupTaken");
    let last = await order(client, "work");

    for (const name of ["first", "second"]) {
      expect(await restore(at("b"), "--data", at(name))).toEqual(saying(0, "all sessions then end"));
      const served = await startIn(at(name));
      expect(served.server.status()).toMatchObject({ sessionCount: 0, logFormat: 6 });
      const worker = await open(served, { capabilities: { print: "1" } });
      expect(text(await worker.query(bytes("")))).toBe("work");
      const { value } = await worker.serverRequests[Symbol.asyncIterator]().next();
      expect(text(value.payload)).toBe("work");
      const next = await order(worker, "work");
      for (const key of ["id", "index", "workId"] as const) expect(next[key], key).toBeGreaterThan(last[key]);
      last = next;
      const committed = /^hawser_server_log_committed\S* (.*)$/m.exec(served.telemetry.text())?.[1];
      expect(Number(committed)).toBeGreaterThanOrEqual(next.index);
    }
  });

  test("tells a client of the old store that it was restored", async () => {
    const { at, backup, restore } = operator();
    const old = await start({ logFormatMax, address: `tcp://127.0.0.1:${await freePort()}` });
    const { address } = old.server;
    const client = await open(old);
    await backup(old.admin.address, "--out", at("b"));
    await order(client, "lost");
    await old.server.stop();
    await restore(at("b"), "--data", at("data"));
    await startIn(at("data"), { address });
    await expect(order(client, "next")).rejects.toMatchObject({
      code: "ERR_SESSION_EXPIRED",
      message: expect.stringContaining("restored"),
    });
  });
});

describe("hawser backup", () => {
  test("keeps the former file, and the service, if the state machine fails halfway", async () => {
    const { at, backup } = operator();
    function* snapshot(): Generator<Uint8Array> {
      yield* largeState();
      throw new Error("a field is missing");
    }
    const served = await start({ stateMachine: desk({ snapshot }), snapshotAtStop: false });
    writeFileSync(at("b"), "yesterday");
    expect(await backup(served.admin.address, "--out", at("b"), "--final")).toEqual(saying(2, "a field is missing"));
    expect(readFileSync(at("b"), "utf8")).toBe("yesterday");
    expect(readdirSync(at(""))).toEqual(["b", "token"]);
    await order(await open(served), "a");
    const response = await fetch(`${served.admin.address}/api/backup`, { headers: asOperator });
    await expect(response.arrayBuffer()).rejects.toThrow("terminated");
    // nginx asks in HTTP/1.0, where an ordinary close would end the body.
    const socket = connect(Number(new URL(served.admin.address).port), "127.0.0.1");
    socket.write(`GET /api/backup HTTP/1.0\r\nAuthorization: ${asOperator.authorization}\r\n\r\n`);
    expect(await socket.toArray()).toEqual([]);
  });

  test("fails if the server stops meanwhile", async () => {
    const { at, backup } = operator();
    function snapshotView(): Iterable<Uint8Array> {
      void served.server.stop();
      return largeState();
    }
    const served = await start({ stateMachine: desk({ snapshotView }), snapshotAtStop: false });
    expect((await backup(served.admin.address, "--out", at("b"))).code).toBe(2);
    expect(readdirSync(at(""))).toEqual(["token"]);
  });

  test("names what is wrong before it retires anything", async () => {
    const { at, backup } = operator();
    const { admin, server } = await start();
    const final = (url: string, out: string) => backup(url, "--final", "--out", at(out));
    expect(await final(admin.address, "missing/b")).toEqual(saying(2, "ENOENT"));
    expect(await final(admin.address, "")).toEqual(saying(2, "not a regular file"));
    expect(await final(server.address, "b")).toEqual(saying(2, "not the URL of an admin endpoint"));
    expect(await final((await serve()).admin.address, "b")).toEqual(
      saying(2, "the paths for operators are disabled, because the server has no operatorToken"),
    );
    expect(await final((await serve({ operatorToken: token })).admin.address, "b")).toEqual(
      saying(2, "not the operator's token"),
    );
    vi.stubEnv("TMPDIR", at("missing"));
    cleanup(() => vi.unstubAllEnvs());
    expect(await final(admin.address, "b")).toEqual(saying(2, "TMPDIR"));
    expect(server.status().isRetired).toBeUndefined();
  });

  test("a reader that stalls delays neither commands nor snapshots, and is dropped at last", async () => {
    const served = await start({ stateMachine: desk({ snapshot: largeState }), snapshotAtStop: false });
    const client = await open(served);
    const stalled = served.server.backup();
    const { value: first } = await stalled.next();
    const { index } = await order(client, "later");
    expect((await served.server.snapshot()).index).toBeGreaterThanOrEqual(index);
    async function* whole(): AsyncGenerator<Uint8Array> {
      yield first as Uint8Array;
      yield* stalled;
    }
    expect((await verifyBackup(whole())).index).toBeLessThan(index);

    const { adminBackupSilenceMaxMs, adminBackupsMax } = limits;
    cleanup(() => Object.assign(limits, { adminBackupSilenceMaxMs, adminBackupsMax }));
    Object.assign(limits, { adminBackupSilenceMaxMs: 1_500, adminBackupsMax: 1 });
    const statusOfUnread = () =>
      new Promise((resolve) => {
        const url = `${served.admin.address}/api/backup`;
        const request = get(url, { headers: asOperator }, ({ statusCode }) => resolve(statusCode)).on(
          "error",
          () => {},
        );
        cleanup(() => request.destroy());
      });
    expect(await statusOfUnread()).toBe(200);
    expect(await statusOfUnread()).toBe(503);
    await expect.poll(statusOfUnread, { interval: 500 }).toBe(200);
  });
});

describe("hawser restore", () => {
  async function taken(): Promise<ReturnType<typeof operator>> {
    const stage = operator();
    const served = await start();
    await order(await open(served), "a");
    await stage.backup(served.admin.address, "--out", stage.at("b"));
    return stage;
  }

  test("--check writes nothing, and a damaged file reaches no store", async () => {
    const { at, restore } = await taken();
    expect(await restore(at("b"), "--check", "--data", at("data"))).toEqual(saying(0, "is an intact backup"));
    const whole = readFileSync(at("b"));
    writeFileSync(at("cut"), whole.subarray(0, -1));
    writeFileSync(at("packed"), gzipSync(whole));
    expect(await restore(at("cut"), "--data", at("data"))).toEqual(saying(1, "cut off"));
    expect(await restore(at("packed"), "--check")).toEqual(saying(1, "unpack it first"));
    expect(await restore(at("b"), "--data", at("data"), "--move")).toEqual(saying(2, "--final"));
    expect(await restore(at("missing"), "--check")).toEqual(saying(2, "ENOENT"));
    expect(existsSync(at("data"))).toBe(false);
  });

  test.each([true, false])("leaves a store with data as it is (snapshot: %s)", async (snapshotAtStop) => {
    const { at, restore } = await taken();
    const served = await startIn(at("data"), { snapshotAtStop });
    const client = await open(served);
    await order(client, "precious");
    await client.close();
    expect(await restore(at("b"), "--data", at("data"))).toMatchObject({ code: 2 });
    await served.server.stop();
    expect(await restore(at("b"), "--data", at("data"))).toEqual(saying(2, "not empty"));
    expect(text(await (await open(await startIn(at("data")))).query(bytes("")))).toBe("precious");
  });

  test("a refused restore leaves a directory without its data file as it is", async () => {
    const { at } = await taken();
    await (await startIn(at("data"))).server.stop();
    rmSync(at("data/data.mdb"));
    writeFileSync(at(`data/${"0".repeat(32)}.ahead`), "");
    const before = readdirSync(at("data"));
    const refusal = { code: "ERR_STORE_CORRUPT", message: expect.stringContaining("move the directory away") };
    const restored = restoreBackup(lmdbEngine({ directory: at("data") }), createReadStream(at("b")));
    await expect(restored).rejects.toMatchObject({ code: refusal.code });
    expect(readdirSync(at("data"))).toEqual(before);
    await expect(startIn(at("data"))).rejects.toMatchObject(refusal);
  });

  test("servers refuse a restore that has failed, until it is repeated", async () => {
    const { at } = await taken();
    const engine = () => lmdbEngine({ directory: at("data") });
    const cut = [readFileSync(at("b")).subarray(0, -1)];
    await expect(restoreBackup(engine(), cut)).rejects.toMatchObject({ code: "ERR_BACKUP_DAMAGED" });
    await expect(startIn(at("data"))).rejects.toMatchObject({ code: "ERR_RESTORE_UNFINISHED" });
    const deposed = Object.assign(engine(), { propose: () => Promise.reject(new NotLeaderError()) });
    await expect(restoreBackup(deposed, createReadStream(at("b")))).rejects.toThrow(/lost its claim.*repeat it/);
    await restoreBackup(engine(), createReadStream(at("b")));
    const { server } = await startIn(at("data"), { snapshotAtStop: false });
    const { appliedIndex } = server;
    await server.stop();
    const again = await startIn(at("data"));
    expect(again.server.appliedIndex).toBeGreaterThanOrEqual(appliedIndex);
    expect(text(await (await open(again)).query(bytes("")))).toBe("a");
  });
});

test("a retired store serves nobody, also after a restart, and still gives its final backup", async () => {
  const { at, backup, restore } = operator();
  const first = await startIn(at("data"));
  const client = await open(first);
  await order(client, "a");
  await first.server.retire();
  await expect(client.query(bytes(""), { timeoutMs: 300 })).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
  await first.server.stop();
  const reports: ServerReport[] = [];
  const again = await startIn(at("data"), { onReport: (report) => reports.push(report) });
  expect(reports).toContainEqual({ type: "retired" });
  expect(await ask(again.admin, "/readyz")).toMatchObject({ status: 503, body: expect.stringContaining("has moved") });
  await expect(open(again, { signal: AbortSignal.timeout(300) })).rejects.toMatchObject({ name: "TimeoutError" });
  expect(await backup(again.admin.address, "--out", at("b"))).toEqual(saying(0, "final backup"));
  expect(await restore(at("b"), "--data", at("new"))).toEqual(saying(2, "--move"));
  expect(await restore(at("b"), "--data", at("new"), "--end-sessions")).toMatchObject({ code: 0 });
  expect((await startIn(at("new"))).server.sessionCount).toBe(0);
});
