/** A service whose schema lacks `systemTables`, before and after its log reaches format 6. */
import { connect } from "hawser/client";
import { type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { decodeTablesMessage } from "../../generated/tables/codec.ts";
import { build, type Club, clubOf, type Own, runner, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";

const built = await build(schemaOf(2, 0));

interface Served {
  readonly server: Server;
  readonly run: Club["run"];
  /** The type of the first chunk of a snapshot in the log's present format. */
  firstChunk(): string;
  /** What the handlers have thrown by accident. */
  readonly errors: readonly unknown[];
}

/** Leaves no snapshot at its stop, so that the next start replays the log. */
async function serving(
  directory: string,
  logFormatMax: 5 | undefined,
  own: Own,
  use: (club: Served) => Promise<void>,
): Promise<void> {
  const stateMachine = clubOf(built, own, { version: 1, schemaVersionOf: () => 1 });
  const errors: unknown[] = [];
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine,
    logFormatMax,
    snapshotAtStop: false,
    onReport: (report) => void (report.type === "stateMachineError" && errors.push(report.error)),
  });
  await using client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  const firstChunk = () => {
    const [chunk] = stateMachine.snapshot({ version: 1, logFormat: server.status().logFormat }) as Iterable<Uint8Array>;
    return decodeTablesMessage(chunk as Uint8Array).message.type;
  };
  await use({ server, run: runner((command) => client.submit(command)), firstChunk, errors });
}

test("a timer whose handler throws is lost in format 5, and stored from format 6 on", async () => {
  const directory = newDirectory();
  const fired = new Set<unknown>();
  const tick = (key: unknown) => {
    fired.add(key);
    throw new Error("it fails");
  };
  const timersOf = (server: Server) => [...(server.inspect()?.timers() ?? [])].map(({ key, state }) => [key, state]);
  await serving(directory, 5, { timers: { tick } }, async ({ server, run, errors }) => {
    await run(({ timers, atUnixMs }) => [timers.tick.set(1, atUnixMs), timers.tick.set(2, atUnixMs + 3_600_000)]);
    await expect.poll(() => fired.has(1)).toBe(true);
    expect(timersOf(server)).toEqual([[2, "waiting"]]);
    await expect(run(({ timers }) => timers.tick.repeat(3, { everyMs: 1_000 }))).rejects.toThrow("has a bug");
    expect(String(errors.at(-1))).toContain("needs systemTables");
  });
  await serving(directory, undefined, { timers: { tick } }, async ({ server, run }) => {
    expect(timersOf(server)).toEqual([[2, "waiting"]]);
    await run(({ timers, atUnixMs }) => timers.tick.set(2, atUnixMs));
    await expect.poll(() => timersOf(server)).toEqual([[2, "failed"]]);
  });
});

test("a snapshot has a catalog only from format 6 on, because 0.5.0 would refuse it", async () => {
  const directory = newDirectory();
  await serving(directory, 5, {}, async ({ run, firstChunk }) => {
    await run(({ tables }) => tables.users.put({ id: 1, mail: "a" }));
    expect(firstChunk()).toBe("Rows");
  });
  await serving(directory, undefined, {}, async ({ run, firstChunk }) => {
    expect(await run(({ tables }) => tables.users.size)).toBe(1);
    expect(firstChunk()).toBe("Catalog");
  });
});

test("the first entry of a new store can be an admin command", async () => {
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory: newDirectory() }),
    stateMachine: clubOf(built, {}, { version: 1, schemaVersionOf: () => 1 }),
  });
  await expect(server.order({ type: "ChangeTimers", action: "Retry", names: [] }, "operator")).resolves.toMatchObject({
    changed: 0,
  });
});
