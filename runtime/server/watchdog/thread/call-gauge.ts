import type { ThreadData } from "../thread-messages.ts";
import type { MainThread } from "./main-thread.ts";

/** Measures one call from outside, from the first tick that has seen it. */
export class CallGauge {
  cpuMs = 0;
  /** For how long the watching thread has been able to run. */
  awakeMs = 0;
  /** The part of the free heap that the call has certainly taken, from 0 to 1. */
  heapShare = 0;
  /** For how long the inspector has not answered. The call is then in native code. */
  silentMs = 0;
  readonly #data: ThreadData;
  readonly #main: MainThread;
  #usedMs = processMs();
  #leastHeapBytes = Number.POSITIVE_INFINITY;
  #isAsking = false;
  #firstResidentBytes = residentBytes();

  constructor(data: ThreadData, main: MainThread) {
    this.#data = data;
    this.#main = main;
  }

  /** Whether native code has taken a quarter of the heap's limit. The heap cannot be measured meanwhile. */
  get fillsMemoryNatively(): boolean {
    const grownBytes = residentBytes() - this.#firstResidentBytes;
    return this.silentMs > 0 && grownBytes > this.#data.heapLimitBytes / 4;
  }

  tick(passedMs: number): void {
    this.awakeMs += passedMs;
    const usedMs = processMs();
    // The usage is that of all threads. A little is this thread's own, and more than a tick cannot be the handler's.
    const spentMs = Math.min(usedMs - this.#usedMs, passedMs);
    if (spentMs > passedMs / 10) this.cpuMs += spentMs;
    this.#usedMs = usedMs;
    if (this.#isAsking) this.silentMs += passedMs;
    else void this.#measureHeap();
  }

  async #measureHeap(): Promise<void> {
    this.#isAsking = true;
    const usedBytes = await this.#main.heapBytes();
    this.#isAsking = false;
    this.silentMs = 0;
    if (usedBytes === undefined) return;
    const { heapLimitBytes, youngBytesMax } = this.#data;
    // The first measurement may include garbage that is collected later.
    this.#leastHeapBytes = Math.min(this.#leastHeapBytes, usedBytes);
    const takenBytes = usedBytes - youngBytesMax - this.#leastHeapBytes;
    this.heapShare = takenBytes > 0 ? takenBytes / Math.max(takenBytes, heapLimitBytes - this.#leastHeapBytes) : 0;
  }
}

function processMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

function residentBytes(): number {
  try {
    return process.memoryUsage.rss();
  } catch {
    // The process may be out of file descriptors.
    return Number.NaN;
  }
}
