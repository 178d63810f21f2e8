import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { resourceLimits } from "node:worker_threads";
import { inMicrotask } from "./next-turn.ts";

/** The result of a full garbage collection. Each collection creates a new object. */
export interface Collection {
  readonly liveBytes: number;
}

/**
 * The heap size at which V8 crashes the process: the limit of the old generation, which holds all long-lived objects.
 * V8 reports only its sum with the young generation, which is a large part of a small heap.
 */
export function heapLimitBytes(): number {
  const total = getHeapStatistics().heap_size_limit;
  const oldMiB = flagValue("max-old-space-size") ?? resourceLimits.maxOldGenerationSizeMb;
  const semiMiB = flagValue("max-semi-space-size");
  const youngBytesMax = semiMiB === undefined ? YOUNG_BYTES_MAX : 3 * semiMiB * MiB;
  // A program may change `NODE_OPTIONS` for its children, so the value counts only if it fits the sum.
  const youngBytes = total - (oldMiB ?? 0) * MiB;
  if (oldMiB !== undefined && youngBytes > 0 && youngBytes <= youngBytesMax) return oldMiB * MiB;
  return total - (semiMiB === undefined ? Math.min(total / 16, YOUNG_BYTES_MAX) : youngBytesMax);
}

/** The most that one collection can move from the young generation into the old one: one of its three semi-spaces. */
export function promotedBytesMax(): number {
  return (getHeapStatistics().heap_size_limit - heapLimitBytes()) / 3;
}

/** The size of live objects plus garbage. */
export function heapUsedBytes(): number {
  return getHeapStatistics().used_heap_size;
}

/** Collects the garbage of the young generation, or all of it. A full collection blocks while it visits every object. */
export function collectGarbage(type: "minor" | "major"): void {
  collect ??= (globalThis.gc as Collect | undefined) ?? exposedCollector();
  collect({ type });
}

/**
 * Lets the running code use all of the heap. V8 otherwise aborts the process if several collections in a row leave the heap
 * more than 80 % full, and when that happens depends on their timing.
 */
export function tolerateFullHeap(): void {
  if (isTolerant || nodeFlags().includes(`--no-${EARLY_ABORT}`)) return;
  isTolerant = true;
  setFlagsFromString(`--no-${EARLY_ABORT}`);
  inMicrotask(() => {
    isTolerant = false;
    setFlagsFromString(`--${EARLY_ABORT}`);
  });
}

type Collect = (options: { readonly type: "minor" | "major" }) => void;

/** V8 gives the function only to contexts that are created while the flag is set. */
function exposedCollector(): Collect {
  setFlagsFromString("--expose-gc");
  const exposed: Collect = runInNewContext("gc");
  setFlagsFromString("--no-expose-gc");
  return exposed;
}

/** Whether the heap is so full that it is worth freeing the `spareBytes` that the caller could free. */
export function isHeapTight(spareBytes: number): boolean {
  limitBytes ??= heapLimitBytes();
  return spareBytes > limitBytes / 32 && heapUsedBytes() > limitBytes * 0.7;
}

/** The size of what counts against `heapLimitBytes`, with its garbage. */
export function oldGenerationBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith("new_"));
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

/** The last full collection since the first call. Between collections, live objects cannot be told from garbage. */
export function lastCollection(): Collection | undefined {
  registry ??= awaitCollection(
    new FinalizationRegistry(() => {
      last = { liveBytes: oldGenerationBytes() };
      if (registry !== undefined) awaitCollection(registry);
    }),
  );
  return last;
}

/**
 * V8 puts a symbol into the old generation, so only a full collection frees it. An object would die in the next young one, which
 * leaves the old generation's garbage. An observer of all collections would run hundreds of times a second.
 */
function awaitCollection(given: FinalizationRegistry<void>): FinalizationRegistry<void> {
  given.register(Symbol(), undefined);
  return given;
}

/**
 * The command line comes after `NODE_OPTIONS`, and the last value counts. 0 stands for the default. This may run within a
 * handler, whose `RegExp.$1` a regular expression would overwrite.
 */
function flagValue(name: string): number | undefined {
  const [, ...rests] = nodeFlags().replaceAll("=", " ").split(`--${name} `);
  return Number.parseInt(rests.at(-1) ?? "", 10) || undefined;
}

export function nodeFlags(): string {
  return `${process.env["NODE_OPTIONS"] ?? ""} ${process.execArgv.join(" ")}`.replaceAll("_", "-");
}

let isTolerant = false;
let registry: FinalizationRegistry<void> | undefined;
let collect: Collect | undefined;
let limitBytes: number | undefined;
let last: Collection | undefined;

const EARLY_ABORT = "detect-ineffective-gcs-near-heap-limit";
const MiB = 2 ** 20;
/** The largest default in any version of Node. */
const YOUNG_BYTES_MAX = 192 * MiB;
