/** Does what the watchdog's thread does to a call that may still succeed, again and again. */
import { parentPort, workerData } from "node:worker_threads";
import { findHandlerLine } from "../../../runtime/operations/watchdog/thread/handler-line.ts";
import { MainThread } from "../../../runtime/operations/watchdog/thread/main-thread.ts";
import { ENTRIES } from "../../../runtime/operations/watchdog/watchdog-thread.ts";

const main = new MainThread(ENTRIES);
// A session does not keep a thread alive.
setInterval(() => {}, 1_000);
if ((await main.probe()) === undefined) throw new Error("the probe does not answer");
parentPort?.postMessage("ready");
for (let round = 0; ; round++) {
  // Listing the scripts takes as long as a thousand probes.
  if (round % 300 === 150) await findHandlerLine(main, undefined);
  else if (round % 3 === 0) await main.heapBytes();
  else await main.probe();
  Atomics.add(workerData, 0, 1);
}
