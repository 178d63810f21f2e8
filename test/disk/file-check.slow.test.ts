import { basename } from "node:path";
import { connect } from "hawser/client";
import { limits, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { build, clubOf, count, runner, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { flipBit, largestFileIn, problemsOfServer } from "./cluster.ts";

test("a single server names a damaged file that nothing reads, says how to restore, and goes on", async () => {
  const { stateCheckPauseMs } = limits;
  Object.assign(limits, { stateCheckPauseMs: 10 });
  onTestFinished(() => void Object.assign(limits, { stateCheckPauseMs }));
  const built = await build(schemaOf(1));
  const directory = newDirectory();
  const reports: ServerReport[] = [];
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: clubOf(built),
    stateStorage: "disk",
    onReport: (report) => reports.push(report),
  });
  await using client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  const run = runner((command) => client.submit(command));
  await run(({ tables }) => tables.counts.put(count(1)));
  await server.snapshot();
  const path = largestFileIn(directory);
  flipBit(path);
  const problem = expect.stringMatching(`${basename(path)} is damaged.*hawser restore`);
  await expect.poll(() => problemsOfServer(server)["state_damaged"]).toEqual(problem);
  expect(reports).toContainEqual({ type: "engineProblem", problem });
  expect(await run(() => "answered")).toBe("answered");
});
