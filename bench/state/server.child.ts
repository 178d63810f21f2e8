/** Runs the server with a large state in its own process: `server.child.ts DIRECTORY MEBIBYTES view|copy`. */
import { readFileSync } from "node:fs";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { answerRequests } from "../transport/requests.ts";
import type { StateRequest } from "./requests.ts";
import { Values } from "./values.ts";

const [, , directory = "", mebibytes = "0", kind = ""] = process.argv;
const values = new Values();
let memoryBytes = 0;
let memoryMaxBytes = 0;
const sampling = setInterval(sampleMemory, 10).unref();

const engine = lmdbEngine({ directory });
const save = engine.saveSnapshot.bind(engine);
const snapshot = new Promise((resolve, reject) => {
  engine.saveSnapshot = async (index, chunks) => {
    const from = Date.now();
    const beforeBytes = memoryBytes;
    memoryMaxBytes = 0;
    try {
      await save(index, chunks);
      resolve({ from, until: Date.now(), grownBytes: memoryMaxBytes - beforeBytes });
      clearInterval(sampling);
    } catch (error) {
      reject(error);
    }
  };
});

const beganAt = performance.now();
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine,
  stateMachine: kind === "view" ? Object.assign(values, { snapshotView: () => values.view() }) : values,
  // The first seconds show how long commands take without a snapshot.
  snapshotEntries: 1_000,
});
const start = { tookMs: performance.now() - beganAt, values: values.size };
if (values.size === 0) values.fill(Number(mebibytes));
globalThis.gc?.();
answerRequests<StateRequest>({ port: Number(/\d+$/.exec(server.address)?.[0]) }, (request) => {
  return request.kind === "start" ? start : snapshot;
});

/** Notes the process's own resident memory, without the pages of the store's file, which the system can free. */
function sampleMemory(): void {
  const kibibytes = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
  memoryBytes = Number(kibibytes) * 1_024;
  memoryMaxBytes = Math.max(memoryMaxBytes, memoryBytes);
}
