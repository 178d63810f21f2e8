import { buffer } from "node:stream/consumers";
import { connect } from "hawser/client";
import { restoreBackup, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";

const DAY_MS = 86_400_000;

/** A command sets two timers, one of them beyond the range of `setTimeout`, and adds work with a single attempt. */
async function serve(directory: string, address: string, events: string[]) {
  const stateMachine: StateMachine = {
    apply(command, { id, atUnixMs, timers, work }) {
      timers.set("near", atUnixMs + DAY_MS / 4);
      timers.set("far", atUnixMs + 30 * DAY_MS);
      work.add("job", () => command, { attemptsMax: 1, timeoutMs: DAY_MS });
      return Buffer.from(String(id));
    },
    timerFired: (name) => void events.push(`fired ${name}`),
    workDone: (_piece, _result, { attempt }) => void events.push(`done in attempt ${attempt}`),
    workFailed: (_piece, problem) => void events.push(problem),
    query: (query) => query,
    snapshot: () => [],
    restore: async () => {},
  };
  const server = await startServer({
    memberId: "a",
    address,
    engine: lmdbEngine({ directory }),
    stateMachine,
    onReport() {},
  });
  onTestFinished(() => server.stop());
  return server;
}

test.each([
  ["a move", true],
  ["a restore", false],
])("timers, keys and running work outlast %s that takes half a day", async (_name, keepSessions) => {
  const events: string[] = [];
  const old = await serve(newDirectory(), `tcp://127.0.0.1:${await freePort()}`, events);
  const members = { a: old.address };
  const finishers: (() => void)[] = [];
  const work = { job: () => new Promise<void>((resolve) => finishers.push(resolve)) };
  await using worker = await connect({ members, jobs: work });
  const first = await worker.submit(Buffer.from("buy"), { idempotencyKey: "k" });
  await expect.poll(() => finishers.length).toBe(1);
  await old.retire();
  const backup = await buffer(old.backup());
  await old.stop();

  const realNow = Date.now;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => realNow() + DAY_MS / 2);
  onTestFinished(() => clock.mockRestore());
  const directory = newDirectory();
  await restoreBackup(lmdbEngine({ directory }), [backup], { keepSessions });
  await serve(directory, members.a, events);
  await expect.poll(() => events).toEqual(["fired near"]);

  await using other = await connect({ members, jobs: { job: () => {} } });
  expect(await other.submit(Buffer.from("buy"), { idempotencyKey: "k" })).toEqual(first);
  // After a move the first worker still holds the job. After a restore the other one gets it.
  if (keepSessions) {
    expect(events).toEqual(["fired near"]);
    finishers[0]?.();
  }
  await expect.poll(() => events).toEqual(["fired near", "done in attempt 1"]);
  finishers[0]?.();
});
