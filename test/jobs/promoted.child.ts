/** Runs jobs through a server and its client, and prints how many bytes each leaves in the old generation. */
import { GCProfiler, type GCProfilerResult } from "node:v8";
import { connect } from "hawser/client";
import { jobsOf, type StateMachine, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";

const BATCH = 50;
const payload = new Uint8Array(40);
let [unfinished, finished] = [0, () => {}];
const stateMachine: StateMachine = {
  apply(command, context) {
    jobsOf(context).add("job", () => command, { timeoutMs: 1e9 });
    return payload;
  },
  query: () => payload,
  workDone() {
    if (--unfinished === 0) finished();
  },
  workFailed() {},
  *snapshot() {},
  async restore() {},
};
const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine });
const client = await connect({ members: { a: server.address }, jobs: { job() {} }, jobConcurrency: BATCH });

async function runJobs(count: number): Promise<void> {
  for (let done = 0; done < count; done += BATCH) {
    unfinished = BATCH;
    const allFinished = new Promise<void>((resolve) => (finished = resolve));
    await Promise.all([allFinished, ...Array.from({ length: BATCH }, () => client.submit(payload))]);
  }
}

function oldBytes({ heapSpaceStatistics }: GCProfilerResult["statistics"][number]["afterGC"]): number {
  return heapSpaceStatistics.find(({ spaceName }) => spaceName === "old_space")?.spaceUsedSize ?? Number.NaN;
}

// The compiler's own data is long-lived, so the code is warm first.
await runJobs(30_000);
const profiler = new GCProfiler();
profiler.start();
await runJobs(30_000);
const scavenges = profiler.stop().statistics.filter(({ gcType }) => gcType === "Scavenge");
const promoted = scavenges.reduce((sum, { beforeGC, afterGC }) => sum + oldBytes(afterGC) - oldBytes(beforeGC), 0);
console.log(JSON.stringify({ scavenges: scavenges.length, bytesPerJob: Math.round(promoted / 30_000) }));
await client.close();
await server.stop();
