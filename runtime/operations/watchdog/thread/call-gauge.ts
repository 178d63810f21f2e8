import { readSync } from "node:fs";
import type { ProbeResult, ThreadData } from "../thread-messages.ts";
import type { MainThread } from "./main-thread.ts";

/** Measures one call from outside, from the first tick that has seen it. Under doubt a measurement is too low, never too high. */
export class CallGauge {
  /** The processor time of the handler's thread alone. It stays 0 on a platform that does not tell it. */
  cpuMs = 0;
  /** For how long the watching thread has been able to run. */
  awakeMs = 0;
  /** The part of the free heap that the call has taken, from 0 to 1. */
  heapShare = 0;
  /** For how long the inspector has not answered. The call is then in native code. */
  silentMs = 0;
  readonly #data: ThreadData;
  readonly #main: MainThread;
  readonly #onAnswer: () => void;
  readonly #firstResidentBytes = residentBytes();
  /** The thread's time at the last measurement. */
  #totalCpuMs: number | undefined;
  #askedAtCpuMs: number | undefined;
  #pauses = 0;
  #leastHeapBytes = Number.POSITIVE_INFINITY;
  #isAsking = false;

  /** `onAnswer` is called after each measurement of the heap, which can be full by the next tick. */
  constructor(data: ThreadData, main: MainThread, onAnswer: () => void) {
    this.#onAnswer = onAnswer;
    this.#data = data;
    this.#main = main;
    this.#readStatFile();
  }

  /** Whether the memory has grown by a quarter of the heap's limit while the call works in native code. */
  get fillsMemoryNatively(): boolean {
    if (this.silentMs === 0 || this.cpuMs === 0) return false;
    return residentBytes() - this.#firstResidentBytes > this.#data.heapLimitBytes / 4;
  }

  tick(passedMs: number): void {
    this.awakeMs += passedMs;
    this.#readStatFile();
    if (this.#isAsking) this.silentMs += passedMs;
    // Each question takes a little of the handler's time, and a call that has only waited has not changed the heap.
    else if (this.#data.statFile === undefined || this.cpuMs !== this.#askedAtCpuMs) void this.#ask();
  }

  /** Leaves out the processor time until `work` is done, because the inspector does it on the handler's thread. */
  async uncounted<Value>(work: Promise<Value>): Promise<Value> {
    this.#pauses += 1;
    try {
      return await work;
    } finally {
      this.#pauses -= 1;
      this.#totalCpuMs = undefined;
    }
  }

  #readStatFile(): void {
    const { statFile } = this.#data;
    if (statFile !== undefined) this.#setCpuTime(cpuMsIn(statFile));
  }

  async #ask(): Promise<void> {
    this.#isAsking = true;
    this.#askedAtCpuMs = this.cpuMs;
    const { statFile, heapLimitBytes, youngBytesMax } = this.#data;
    const usedBytes = await this.#main.heapBytes();
    // Near the limit, the unknown size of the young generation would hide too much of the call's growth.
    const isNearLimit = usedBytes !== undefined && usedBytes + 3 * youngBytesMax > heapLimitBytes;
    const probed = isNearLimit || statFile === undefined ? await this.#main.probe() : undefined;
    if (statFile === undefined) this.#setCpuTime(probed?.cpuMs);
    if (probed !== undefined) this.#setHeapSize(countedBytes(probed, youngBytesMax), 0);
    else if (usedBytes !== undefined) this.#setHeapSize(usedBytes, youngBytesMax);
    this.#isAsking = false;
    this.silentMs = 0;
    this.#onAnswer();
  }

  #setCpuTime(totalMs: number | undefined): void {
    if (totalMs === undefined) return;
    const spentMs = totalMs - (this.#totalCpuMs ?? totalMs);
    this.#totalCpuMs = totalMs;
    if (this.#pauses === 0 && spentMs > PROBE_CPU_MS_MAX) this.cpuMs += spentMs;
  }

  /** `youngBytesMax`: how much of `usedBytes` may be in the young generation, which does not count against the limit. */
  #setHeapSize(usedBytes: number, youngBytesMax: number): void {
    const { heapLimitBytes } = this.#data;
    // The first measurement may include garbage that is collected later.
    this.#leastHeapBytes = Math.min(this.#leastHeapBytes, usedBytes);
    const takenBytes = usedBytes - youngBytesMax - this.#leastHeapBytes;
    this.heapShare = takenBytes > 0 ? takenBytes / Math.max(takenBytes, heapLimitBytes - this.#leastHeapBytes) : 0;
  }
}

/**
 * Only a single object can exceed the young generation, such as an array that has just grown. It counts, because the next
 * collection would move it into the old generation, and abort the process if it does not fit.
 */
function countedBytes({ oldBytes, youngLargeBytes }: ProbeResult, youngBytesMax: number): number {
  return oldBytes + (youngLargeBytes > youngBytesMax ? youngLargeBytes : 0);
}

/** The sum of `utime` and `stime`, the fields 14 and 15 of proc_pid_stat(5). Field 2 is a name that may have spaces. */
function cpuMsIn(statFile: number): number {
  const buffer = Buffer.alloc(1_024);
  const text = buffer.toString("latin1", 0, readSync(statFile, buffer, 0, buffer.length, 0));
  const fromField3 = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return (Number(fromField3[11]) + Number(fromField3[12])) * CLOCK_TICK_MS;
}

function residentBytes(): number {
  try {
    return process.memoryUsage.rss();
  } catch {
    // The process may be out of file descriptors.
    return Number.NaN;
  }
}

/** Linux's `USER_HZ` is 100 on all processors that Node runs on. */
const CLOCK_TICK_MS = 10;
/** Less than this between two measurements may be the time of the probe itself. */
const PROBE_CPU_MS_MAX = 5;
