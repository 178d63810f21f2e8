import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect } from "vitest";
import { deferred } from "../../runtime/shell/deferred.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { slowed } from "../support/slowed-engine.ts";
import { until } from "../support/until.ts";
import { knownBug } from "./known-bug.ts";

knownBug("repeated-attempt", "the leader is too busy for the report", async () => {
  const project = await Project.released(
    "service: post\nedition: 2\ncommands: { Send: {}, Note: {} }\njobs: { Mail: {} }\n",
  );
  const post = await project.build();
  const Send = (_: Untyped, { jobs }: Untyped) => void jobs.add({ type: "Mail" });
  let disk = Promise.resolve();
  let [isOverloaded, isDone] = [false, false];
  function done(): void {
    isDone = true;
  }
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: slowed(memoryEngine(), () => disk),
    stateMachine: post.service({ commands: { Send, Note() {} }, jobs: { Mail: { retryAfterMs: 1, done } } }),
    limits: { sessionProposalsMax: 1 },
    onReport({ type }) {
      isOverloaded ||= type === "overloaded";
    },
  });
  const [mailed, written] = [deferred(), deferred()];
  const attempts: number[] = [];
  function Mail(_: Untyped, { attempt }: Untyped): Promise<void> {
    attempts.push(attempt);
    return mailed.promise;
  }

  const worker = await post.connect(server.address, { jobs: { Mail } });
  await worker.send();
  await until(() => attempts.length === 1);
  disk = written.promise;
  worker.note().catch(() => {});
  mailed.resolve();
  await until(() => isOverloaded);
  const closed = worker.$close();
  written.resolve();
  await closed;

  await using _next = await post.connect(server.address, { jobs: { Mail } });
  await until(() => attempts.length > 1 || isDone);
  return () => expect(attempts).not.toEqual([1, 1]);
});
