import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isMainThread, Worker, workerData } from "node:worker_threads";
import { zeromq } from "hawser/transport/zeromq";
import { zmtp } from "hawser/transport/zmtp";

/** Starts one worker thread for each number. It listens, and exits after that many turns of the event loop, or frames. */
const [unit, ...counts] = process.argv.slice(2);

if (isMainThread) {
  for (const count of counts) {
    await once(new Worker(new URL(import.meta.url), { argv: [unit], workerData: Number(count) }), "exit");
  }
} else {
  let frames = 0;
  const received = () => {
    frames += 1;
    // Blocks the thread, so that the other frames are there without a wait.
    if (frames === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    if (frames === workerData) queueMicrotask(() => process.exit());
  };
  const listening = zeromq.listen("tcp://127.0.0.1:0", { received, connected() {}, lost() {}, failed() {} });
  if (unit === "turns") {
    for (let turn = 0; turn < workerData; turn++) await nextTurn();
    process.exit();
  }
  const client = zmtp.connect((await listening).address, { received() {}, lost() {} });
  for (let count = 0; count < 2_000; count++) client.send(Buffer.from("x"));
}
