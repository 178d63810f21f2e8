/** Runs the server with many sessions in its own process: `server.child.ts DIRECTORY PORT SESSION-TIMEOUT-MS`. */
import { readFileSync } from "node:fs";
import { type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { echo } from "../echo.ts";
import { answerRequests } from "../transport/requests.ts";
import type { MemoryMeasurements, RequestToServer } from "./requests.ts";

const [, , directory = "", port = "0", sessionTimeoutMs = "0"] = process.argv;
let expired = 0;
let firstAt = 0;
let lastAt = 0;

const server = await startServer({
  memberId: "a",
  address: `tcp://127.0.0.1:${port}`,
  engine: lmdbEngine({ directory }),
  stateMachine: echo,
  sessionTimeoutMs: Number(sessionTimeoutMs),
  onReport: report,
});
answerRequests<RequestToServer>({ port: Number(/\d+$/.exec(server.address)?.[0]) }, ({ kind }) => {
  if (kind === "cpu") return cpuUs();
  return kind === "memory" ? memory() : { expired, firstAt, lastAt };
});

function report(what: ServerReport): void {
  if (what.type !== "sessionEnded") return;
  lastAt = Date.now();
  if (expired === 0) firstAt = lastAt;
  expired += 1;
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

async function memory(): Promise<MemoryMeasurements> {
  // Objects that the first collection frees can keep others alive until the next one, such as buffers and objects with
  // finalizers.
  for (let round = 0; round < 3; round++) {
    globalThis.gc?.();
    await new Promise((resolve) => setImmediate(resolve));
  }
  const { heapUsed, external, rss } = process.memoryUsage();
  return { heapBytes: heapUsed + external, residentBytes: ownResidentBytes() ?? rss };
}

/** Only Linux separates a process's own pages from those of mapped files. */
function ownResidentBytes(): number | undefined {
  try {
    const kibibytes = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
    return kibibytes === undefined ? undefined : Number(kibibytes) * 1_024;
  } catch {
    return undefined;
  }
}
