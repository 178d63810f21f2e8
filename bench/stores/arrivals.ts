/** The arrivals of an open loop: calls start when they are due, whether or not earlier ones have ended. */
import { Worker } from "node:worker_threads";
import { randomNumbers } from "./random.ts";

/** The times of Poisson arrivals, in milliseconds from the start. The same seed gives the same times. */
export function poissonTimes(perSecond: number, durationMs: number, seed: number): Float64Array {
  const random = randomNumbers(seed);
  const gapMs = (): number => (-Math.log((1 + random(STEPS)) / STEPS) * 1_000) / perSecond;
  const times: number[] = [];
  for (let atMs = gapMs(); atMs < durationMs; atMs += gapMs()) times.push(atMs);
  return Float64Array.from(times);
}

/** The delays of calls. Both count from the time at which each call was due. */
export interface Delays {
  /** The time until the call started. The store is not responsible for this part of the latency. */
  readonly latenessMs: Float64Array;
  /** Until the answer. */
  readonly latencyMs: Float64Array;
}

/** Begins one call at each time, and resolves when all have ended. Rejects with the first error of a call. */
export function callAt(times: Float64Array, call: (index: number) => Promise<unknown>): Promise<Delays> {
  const delays = { latenessMs: new Float64Array(times.length), latencyMs: new Float64Array(times.length) };
  const clock = new Worker(CLOCK, { eval: true, execArgv: [], workerData: times });
  let [begun, ended] = [0, 0];
  return new Promise<Delays>((resolve, reject) => {
    function begin(index: number, dueAt: number): void {
      delays.latenessMs[index] = nowMs() - dueAt;
      call(index).then(() => {
        delays.latencyMs[index] = nowMs() - dueAt;
        if (++ended === times.length) resolve(delays);
      }, reject);
    }
    clock.on("error", reject).on("message", (startedAt: number) => {
      for (const now = nowMs(); begun < times.length && startedAt + times[begun]! <= now; begun++) {
        begin(begun, startedAt + times[begun]!);
      }
    });
    if (times.length === 0) resolve(delays);
  }).finally(() => clock.terminate());
}

/** All threads have the same time by this clock. */
function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/**
 * A thread that wakes the event loop whenever calls are due. Node's timers have only whole milliseconds, and polling would
 * take a core from the server. It is JavaScript, because the loader of TypeScript does not reach threads in every Node.
 */
const CLOCK = `
  const { parentPort, workerData: times } = require("node:worker_threads");
  const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const startedAt = nowMs();
  let wokeAt = -Infinity;
  for (const time of times) {
    if (startedAt + time <= wokeAt) continue;
    while ((wokeAt = nowMs()) < startedAt + time) Atomics.wait(never, 0, 0, startedAt + time - wokeAt);
    parentPort.postMessage(startedAt);
  }`;

const STEPS = 1_000_000;
