import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { type Client, connect } from "hawser/client";
import { type SettingValues, type StartServiceOptions, startService } from "hawser/run";
import { UnavailableError } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { expect, type TestContext, test, vi } from "vitest";
import { cleanup } from "../support/admin-stage.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { clientCodec } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import { as, post, user, watch } from "./stage.ts";

async function start(options: StartServiceOptions, given: SettingValues) {
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} };
  const settings = { address: "tcp://127.0.0.1:0", adminAddress: "http://127.0.0.1:0", operatorToken, ...given };
  const started = await startService({ ...options, logger, settings });
  cleanup(started.stop);
  return { ...started, warnings: logger.warn.mock.calls };
}

/** Runs the bank once, and then fills its disk. */
async function bankOnFullDisk(context: TestContext, freeBytes: number, settings: SettingValues = {}) {
  const { at } = operator();
  mkdirSync(at("disk"));
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=80m", "tmpfs", at("disk")], { stdio: "pipe" });
  } catch (error) {
    context.skip(`no small disk can be mounted: ${error}`);
  }
  cleanup(() => execFileSync("umount", ["--lazy", at("disk")]));
  const startBank = () =>
    start(
      { stateMachine: bank({ letterAttemptsMax: 1 }), api, user, webSocket: true },
      { ...settings, data: at("disk/data"), httpAddress: "http://127.0.0.1:0", admitAnonymous: true },
    );
  const deposit = (url?: string) => post(`${url}/commands/Deposit`, { account: "ann", amount: 7 }, as("ann"));
  const first = await startBank();
  await deposit(first.httpAddress);
  await post(`${first.httpAddress}/commands/Post`, { account: "ann" }, as("ann"));
  await first.stop();
  const { bavail, bsize } = statfsSync(at("disk"));
  writeFileSync(at("disk/filler"), Buffer.alloc(bavail * bsize - freeBytes));
  return { startBank, deposit, freeSpace: () => rmSync(at("disk/filler")) };
}

test.for([5, undefined] as const)(
  "after a restart on a full disk, new clients query and watch (format %s)",
  async (logFormatMax, context) => {
    const { startBank, deposit, freeSpace } = await bankOnFullDisk(context, 3 * 2 ** 20, { logFormatMax });
    const { server, httpAddress } = await startBank();
    const options = { members: { a: server.address }, codec: clientCodec(2) };
    const query = { type: "GetBalance", account: "ann" } as const;
    for (const protocolVersionMax of [1, 4, 5] as const) {
      await using reader = await connect({ ...options, protocolVersionMax });
      expect(await reader.query(query)).toMatchObject({ balance: 7 });
    }
    await expect.poll(() => server.sessionCount).toBe(0);
    await using browser = await connect({
      ...options,
      members: { a: `${httpAddress?.replace("http", "ws")}/hawser` },
      transport: webSocket({ token: "token-of-ann" }),
    });
    const answers = browser.watch(query)[Symbol.asyncIterator]();
    expect((await answers.next()).value).toMatchObject({ balance: 7 });
    const Letter = vi.fn(() => ({ type: "Sent", postage: 1 }) as const);
    const worker = connect({ ...options, jobs: { Letter } });
    cleanup(async () => (await worker).close());
    const events = await watch(`${httpAddress}/watch/GetMine`, as("ann"));
    expect(await events.next()).toMatchObject({ balance: 7 });
    const refused = browser.submit({ type: "Deposit", account: "ann", amount: 1 }, { timeoutMs: 400 });
    await expect(refused).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
    await (await connect(options)).close();
    expect([server.status().commitProblem, Letter.mock.calls]).toEqual(["storageFull", []]);

    freeSpace();
    await expect.poll(() => deposit(httpAddress)).toMatchObject({ status: 200 });
    expect([(await answers.next()).value, await events.next()]).toMatchObject([{ balance: 14 }, { balance: 14 }]);
    await expect.poll(() => browser.query({ type: "GetBalance", account: "postage" })).toMatchObject({ balance: 1 });
  },
);

test("sessions that use up the reserve leave enough space for a start", async (context) => {
  const { startBank } = await bankOnFullDisk(context, 3 * 2 ** 20);
  const first = await startBank();
  const options = {
    members: { a: first.server.address },
    capabilities: { a: "x".repeat(3_000) },
    connectTimeoutMs: 2_000,
  };
  const clients: Client[] = [];
  cleanup(() => Promise.all(clients.map((client) => client.close())));
  async function connectUntilRefused(): Promise<never> {
    for (;;) clients.push(await connect(options));
  }
  await expect(connectUntilRefused()).rejects.toThrow("the disk is full");
  await first.stop();
  const { httpAddress } = await startBank();
  expect(await post(`${httpAddress}/queries/GetMine`, {}, as("ann"))).toMatchObject({ body: { balance: 7 } });
});

test("without space for a session, HTTP queries are answered, and commands name the cause until space is freed", async (context) => {
  const { startBank, deposit, freeSpace } = await bankOnFullDisk(context, 2.25 * 2 ** 20);
  const { httpAddress } = await startBank();
  expect(await post(`${httpAddress}/queries/GetMine`, {}, as("ann"))).toMatchObject({ body: { balance: 7 } });
  expect(await post(`${httpAddress}/queries/GetMine`, {}, as("bob"))).toMatchObject({ body: { balance: 0 } });
  useLimits({ httpCallTimeoutMs: 1_000 });
  expect(await deposit(httpAddress)).toMatchObject({
    status: 503,
    body: { code: "ERR_NO_LEADER", limit: "storage", detail: expect.stringContaining("the disk is full") },
  });
  freeSpace();
  await expect.poll(() => deposit(httpAddress)).toMatchObject({ status: 200 });
});

test("a command that finds the store full names that cause, also if the API has its session", async () => {
  const engine = memoryEngine();
  const { httpAddress } = await start(
    { stateMachine: bank(), api, engine: () => engine },
    { httpAddress: "http://127.0.0.1:0" },
  );
  const deposit = () => post(`${httpAddress}/commands/Deposit`, { account: "ann", amount: 7 });
  await deposit();
  const propose = vi.spyOn(engine, "propose").mockRejectedValue(new UnavailableError("full", { isStorageFull: true }));
  useLimits({ httpCallTimeoutMs: 300 });
  await expect.poll(deposit).toMatchObject({ status: 429, body: { code: "ERR_OVERLOADED", limit: "storage" } });
  propose.mockRestore();
});

test.each(["STOP_SNAPSHOT_TIMEOUT_MS", "/api/snapshot"])(
  "after a stop without its snapshot, %s lets the release start",
  async (remedy) => {
    const data = operator().at("data");
    function startRelease(version: number, stopSnapshotTimeoutMs: number) {
      async function* snapshot() {
        await delay(300);
        yield Uint8Array.of(1);
      }
      async function restore(chunks: AsyncIterable<Uint8Array>) {
        for await (const _ of chunks);
      }
      const echo = (bytes: Uint8Array) => bytes;
      return start(
        { stateMachine: { version, apply: echo, query: echo, snapshot, restore } },
        { data, stopSnapshotTimeoutMs },
      );
    }
    const first = await startRelease(1, 1);
    const client = await connect({ members: { a: first.address } });
    await client.submit(Uint8Array.of(1));
    await client.close();
    await first.stop();
    expect(first.warnings).toContainEqual([
      expect.objectContaining({ event: "snapshotSkipped" }),
      expect.stringContaining(remedy),
    ]);
    await expect(startRelease(2, 1)).rejects.toThrow(remedy);

    const isRequest = remedy.startsWith("/");
    const former = await startRelease(1, isRequest ? 1 : 60_000);
    const headers = { authorization: `Bearer ${operatorToken}` };
    if (isRequest) await fetch(former.adminAddress + remedy, { method: "POST", headers });
    await former.stop();
    expect((await startRelease(2, 1)).server.status().version).toBe(2);
  },
);
