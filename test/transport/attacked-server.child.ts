import { readdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { zmtp } from "../../runtime/transport/zmtp/index.ts";
import { collectGarbage } from "../support/collect-garbage.ts";
import { ServerEnd } from "../support/ends.ts";

/**
 * Runs an echoing server in its own process, for attacks: over WebSocket with the argument `websocket`, otherwise over
 * TCP. It prints `listens ADDRESS`. It answers `memory`,
 * `descriptors` and `cpu` with `memory BYTES`, `descriptors COUNT` and, a second later, `cpu SHARE`.
 */
const isWeb = process.argv[2] === "websocket";
const [transport, address] = isWeb ? [webSocketServer(), "ws://127.0.0.1:0"] : [zmtp, "tcp://127.0.0.1:0"];
const server = await ServerEnd.listen(transport, address, { echoes: true });
console.log(`listens ${server.listener.address}`);
createInterface({ input: process.stdin }).on("line", async (question) => {
  if (question === "memory") console.log(`memory ${await memory()}`);
  if (question === "descriptors") console.log(`descriptors ${readdirSync("/proc/self/fd").length}`);
  if (question === "cpu") console.log(`cpu ${await cpuShare()}`);
});

/** The memory in use, without garbage and without the allocator's reserve. */
async function memory(): Promise<number> {
  // The memory of sockets becomes free some turns after they close.
  for (let round = 0; round < 3; round++) {
    collectGarbage();
    await delay(10);
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

async function cpuShare(): Promise<number> {
  const before = process.cpuUsage();
  await delay(1_000);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000_000;
}
