import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { connect } from "hawser/client";
import { restoreBackup, type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { replay } from "hawser/testing";
import { expect, onTestFinished, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { useLimits } from "../support/use-limits.ts";
import { codec, shop } from "./shop.ts";

const seat = (name: string) => ({ type: "Seat", seat: name }) as const;
const KEY = { idempotencyKey: "k" };

async function serve(directory: string, options: Partial<ServerOptions> = {}) {
  const engine = lmdbEngine({ directory });
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: shop(),
    onReport() {},
    ...options,
  });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address }, codec });
  onTestFinished(() => client.close());
  return { server, client };
}

/** A running shop with a snapshot, and after it a hold under a key and an unpaid seat. */
async function busyShop() {
  const directory = newDirectory();
  const { server, client } = await serve(directory);
  await client.submit({ type: "Hold", seat: "A1" });
  await server.snapshot();
  const held = await client.submit({ type: "Hold", seat: "B1" }, KEY);
  await client.submit({ type: "Buy", seat: "A1" });
  await client.submit({ type: "Ping" });
  return { directory, server, held };
}

test.each(["directory", "backup", "final backup", "restored store"])(
  "a test goes on with the timers, work and keys of a %s",
  async (kind) => {
    const { directory, server, held } = await busyShop();
    if (kind === "final backup") await server.retire();
    const [backup, restored] = [join(newDirectory(), "shop.backup"), newDirectory()];
    await pipeline(server.backup(), createWriteStream(backup));
    if (kind === "restored store") await restoreBackup(lmdbEngine({ directory: restored }), server.backup());
    const source = kind.endsWith("backup") ? { backup } : { directory: kind === "directory" ? directory : restored };
    const machine = await replay(shop, { ...source, codec });
    expect(machine.replayed.comparedEntries >= 2).toBe(kind === "directory");
    const ann = await machine.session();
    expect(await ann.submit({ type: "Hold", seat: "B1" }, KEY)).toEqual(held);
    await (await ann.takeWork("Charge"))?.done({ type: "Charged" });
    await machine.advance(60_000);
    expect([await ann.query(seat("A1")), await ann.query(seat("B1"))]).toEqual(["sold", "free"]);
  },
);

test("it names the entry at which new code diverges", async () => {
  const { directory, held } = await busyShop();
  const stricter = (): StateMachine => {
    const machine = shop();
    return {
      ...machine,
      apply: (command, context) => machine.apply(command, { ...context, atUnixMs: context.atUnixMs - 1 }),
    };
  };
  await expect(replay(stricter, { directory })).rejects.toMatchObject({
    code: "ERR_DIVERGED",
    message: expect.stringContaining(`diverges at entry ${held.index}`),
  });
});

test("it compares the last answer too, which the log has no check for", async () => {
  useLimits({ lastCheckAfterMs: 3_600_000 });
  const directory = newDirectory();
  const { client } = await serve(directory);
  await client.submit({ type: "Hold", seat: "A1" });
  const refusing = (): StateMachine => ({
    ...shop(),
    apply() {
      throw new Error("sold out");
    },
  });
  await expect(replay(refusing, { directory })).rejects.toMatchObject({ code: "ERR_DIVERGED" });
  const { replayed } = await replay(shop, { directory });
  expect(replayed.comparedEntries).toBe(replayed.entries);
});

test("code without the store's version cannot run its entries, but upgrades its backup", async () => {
  const { directory, server } = await busyShop();
  const from: number[] = [];
  const next = (): StateMachine => ({ ...shop(), version: 2, versionChanged: (version) => void from.push(version) });
  await expect(replay(next, { directory })).rejects.toMatchObject({ code: "ERR_STATE_MACHINE_VERSION" });
  await replay(next, { backup: server.backup() });
  expect(from).toEqual([1]);
});

test("it tells a faulty restore from a damaged backup and from a wrong path", async () => {
  const { server } = await busyShop();
  const bytes = await buffer(server.backup());
  await expect(replay(shop, { backup: [bytes.subarray(0, -9)] })).rejects.toMatchObject({ code: "ERR_BACKUP_DAMAGED" });
  await expect(
    replay(() => ({ ...shop(), restore: () => Promise.reject(new Error("old layout")) }), { backup: [bytes] }),
  ).rejects.toThrow("old layout");
  await expect(replay(shop, { backup: join(newDirectory(), "none") })).rejects.toMatchObject({ code: "ENOENT" });
  await expect(replay(shop, { directory: newDirectory() })).rejects.toMatchObject({ name: "EngineError" });
  await expect(replay(shop, {})).rejects.toThrow("give either directory or backup");
});

test("a backup of a version that the code lacks goes to the newest version in one change", async () => {
  const { server } = await busyShop();
  const changes: number[][] = [];
  const versionChanged = (from: number, { version }: { version: number }) => void changes.push([from, version]);
  await replay(() => ({ ...shop(), version: 3, oldestVersion: 2, versionChanged }), { backup: server.backup() });
  expect(changes).toEqual([[1, 3]]);
});
