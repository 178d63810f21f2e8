import { type Entry, restoreBackup } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, test, vi } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { hasData, openDirectorySource, readLog } from "../../runtime/storage/engine/inspection/index.ts";
import { cleanup, open, serve } from "../support/admin-stage.ts";
import { intercepted, skippingEmptyEntries } from "../support/altered-engine.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { operator, order } from "../support/operator-stage.ts";

test.each([true, false])(
  "empty entries and gaps mean the same over restarts, with snapshotAtStop: %s",
  async (snapshotAtStop) => {
    const cluster = new LocalCluster(["a"]);
    const commands = [];
    for (const command of ["skips", "delivers", "skips", "delivers"]) {
      const engine = command === "skips" ? skippingEmptyEntries(cluster.engine("a")) : cluster.engine("a");
      const served = await serve({}, { engine, stateMachine: desk({ version: 2 }), snapshotAtStop });
      const client = await open(served);
      await order(client, command);
      commands.push(command);
      expect(text(await client.query(bytes("")))).toBe(commands.join());
      await client.close();
      await served.server.stop();
    }
  },
);

test("a log of empty entries is empty, and its member does not lag", async () => {
  const engine = memoryEngine();
  const { server } = await serve({}, { engine });
  await engine.propose(new Uint8Array());
  await engine.readBarrier();
  expect(server.status()).toMatchObject({ phase: "serving", appliedIndex: 0, committedIndex: 0 });
});

test("a backup is restored into a Raft", async () => {
  const original = await serve({}, { stateMachine: desk() });
  await order(await open(original), "a");
  const cluster = new LocalCluster(["a"]);
  await restoreBackup(cluster.engine("a"), original.server.backup());
  const client = await open(await serve({}, { engine: cluster.engine("a"), stateMachine: desk() }));
  await order(client, "b");
  expect(text(await client.query(bytes("")))).toBe("a,b");
});

test("the readers of a store pass over empty entries", async () => {
  const directory = operator().at("data");
  const engine = lmdbEngine({ directory });
  const { server } = await serve({}, { engine, snapshotAtStop: false });
  await engine.propose(new Uint8Array());
  await server.upgrade();
  await engine.propose(new Uint8Array());
  await server.stop();
  expect(await hasData(() => openDirectorySource(directory))).toBe(true);
  const source = await openDirectorySource(directory);
  cleanup(() => source.close());
  const items = [];
  for await (const item of readLog(source, 1, 3)) items.push(item);
  expect(items).toMatchObject([{ type: "entry", entry: { index: 2 } }]);
});

test.each<[Partial<Entry>, string]>([
  [{ index: 2 }, "delivered entry 2, but its index must be a whole number above 2"],
  [{ index: 1 }, "delivered entry 1, but"],
  [{ index: 2.5 }, "delivered entry 2.5, but"],
  [{ index: Number.NaN }, "delivered entry NaN, but"],
  [{ payload: null as never }, "delivered entry 3, but its payload must be a Uint8Array"],
  [{ payload: Uint8Array.of(2) }, "entry 3 of the log is damaged, or was not written by hawser"],
])("an entry with %o stops the server, and is named", async (change, message) => {
  const engine = intercepted(memoryEngine(), ({ onEntry }) => ({
    onEntry: (entry) => onEntry(entry.index === 3 ? { ...entry, ...change } : entry),
  }));
  const { server } = await serve({}, { engine, onReport: vi.fn() });
  for (let count = 0; count < 3; count++) await engine.propose(new Uint8Array());
  await expect(server.stopped).rejects.toMatchObject({
    code: "ERR_STORE_CORRUPT",
    message: expect.stringContaining(message),
  });
});
