import { connect } from "hawser/client";
import { type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { built, Probe } from "./probe.ts";

/** Returns a function that starts a server on one store, sends `Run` with a key, and stops without a snapshot. */
function newStore() {
  const directory = newDirectory();
  return async (stateMachine: StateMachine, idempotencyKey: string, options: Partial<ServerOptions> = {}) => {
    const own = { memberId: "a", address: "tcp://127.0.0.1:0", snapshotAtStop: false, onReport() {} };
    const server = await startServer({ ...own, engine: lmdbEngine({ directory }), stateMachine, ...options });
    const client = await connect({ members: { a: server.address }, codec: built.clientCodec() });
    try {
      return (await client.submit({ type: "Run" }, { idempotencyKey: idempotencyKey.padEnd(22) }))["text"];
    } finally {
      await client.close();
      await server.stop();
    }
  };
}

function probeOf(action: Probe["action"], ...settings: ConstructorParameters<typeof Probe>): Probe {
  return Object.assign(new Probe(...settings), { path: "commands.Run", action });
}

test("a store in format 5 gets the rules with format 6, and replays its values", async () => {
  const run = newStore();
  await run(new Probe(undefined).service(1), "old", { logFormatMax: 5, snapshotAtStop: true });
  const strict = probeOf(({ random }) => [random.uuid(), Date.now()], 2);
  const first = await run(strict.service(2, 2), "new");
  expect(first).toMatch(/^[0-9a-f-]{36},\d+$/);
  expect(await run(strict.service(2, 2), "new")).toBe(first);
  expect(await run(strict.service(2, 2), "another")).not.toBe(first);
});

test("a call in format 5 without an edition replays without a budget", async () => {
  const run = newStore();
  const probe = probeOf(({ tables }) => tables.items.has(1), 2, { "commands.Run": { rowsRead: 0 } });
  expect(await run(probe.service(1), "key", { logFormatMax: 5 })).toBe("false");
  expect(await run(probe.service(2), "key")).toBe("false");
});

test("a call that used the platform's randomness leaves a log that fixed code can continue", async () => {
  const run = newStore();
  const faulty = probeOf(() => crypto.randomUUID(), 1);
  await expect(run(faulty.service(), "key")).rejects.toThrow("use context.random");
  await expect(run(faulty.service(), "key", { snapshotAtStop: true })).rejects.toThrow("use context.random");
  expect(await run(probeOf(({ random }) => random.uuid(), 1).service(), "key")).toHaveLength(36);
});

test("a divergence names the command and the likely causes", async () => {
  const run = newStore();
  let counter = 0;
  const probe = probeOf(() => ++counter, 1);
  await run(probe.service(), "key");
  await expect(run(probe.service(), "key")).rejects.toMatchObject({
    code: "ERR_DIVERGED",
    message: expect.stringMatching(/commands\.Run\. Likely causes: .* a variable of a module/),
  });
});
