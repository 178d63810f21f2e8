import { connect } from "hawser/client";
import { type ServerOptions, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";

/** Gives a counter seven commands, and returns the count after a clean stop, with the types of the reports. */
async function countAfterStop(own: Partial<StateMachine>, more: Partial<ServerOptions> = {}) {
  const directory = newDirectory();
  const reports: string[] = [];
  let count = 0;
  const start = () => {
    count = 0;
    const counter = { apply: () => Uint8Array.of(++count), query: () => Uint8Array.of(count), async restore() {} };
    return startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: { ...counter, snapshot: () => [], ...own },
      onReport: ({ type }) => reports.push(type),
      ...more,
    });
  };
  const first = await start();
  const client = await connect({ members: { a: first.address } });
  for (let sent = 0; sent < 7; sent++) await client.submit(Uint8Array.of(1));
  await client.close();
  await first.stop();
  await (await start()).stop();
  return { count, reports };
}

test.each<[string, Partial<StateMachine>]>([
  ["an empty array", {}],
  ["an empty chunk", { snapshot: () => [new Uint8Array()] }],
  ["an empty generator", { *snapshot() {} }],
  ["an empty asynchronous generator", { async *snapshot() {} }],
  ["an empty view", { snapshotView: () => [] }],
])("a stop keeps the log of a state machine whose snapshot is %s", async (_what, own) => {
  const { count, reports } = await countAfterStop(own);
  expect(count).toBe(7);
  expect(reports).toContain("snapshotSkipped");
  expect(reports).not.toContain("snapshotFailed");
});

test("a stop stores an empty state if the program has a version or a hook, or asks for that", async () => {
  expect((await countAfterStop({ version: 1 })).count).toBe(0);
  expect((await countAfterStop({ timerFired() {} })).count).toBe(0);
  expect((await countAfterStop({}, { snapshotAtStop: true })).count).toBe(0);
});
