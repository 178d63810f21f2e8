import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "hawser/client";
import { type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { build, clubOf, runner, schemaOf } from "../support/club.ts";

test("a cron timer does not fail while a slow leader writes the rules of its zone", async () => {
  const built = await build(schemaOf(1));
  const engine = memoryEngine();
  const propose = engine.propose.bind(engine);
  let commitMs = 0;
  engine.propose = (...args) => sleep(commitMs).then(() => propose(...args));
  const reports: ServerReport[] = [];
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: clubOf(built, {}) };
  const server = await startServer({ ...options, onReport: (report) => reports.push(report) });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  onTestFinished(() => client.close());
  const run = runner((command) => client.submit(command));

  // A schedule waits one second at a time, and the leader writes one zone in each entry.
  commitMs = 1_100;
  await run(({ timers }) => {
    timers.tick.repeat(1, { cron: "@yearly", zone: "Asia/Tokyo" });
    timers.tick.repeat(2, { cron: "@yearly", zone: "Europe/Berlin" });
  });
  await run(() => {});
  commitMs = 0;
  await expect.poll(() => run(({ timers }) => timers.tick.get(2)?.dueAtUnixMs)).toBeDefined();
  expect(reports.filter(({ type }) => type === "stateMachineError")).toEqual([]);
});
