import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { heapLimitBytes, nodeFlags } from "../shared/shell/heap-gauge.ts";

/**
 * Keeps long answers from causing full collections. V8 14 starts one after each 64 MB of new buffers, and each visits the whole
 * state. With this flag, buffers count like other garbage, whose allowance grows with the heap. Later versions of V8 do that by
 * themselves (https://issues.chromium.org/issues/361124432). It affects the whole process.
 *
 * That allowance ends at twice the heap's limit, so with many live buffers V8 would collect all the time. The flag is off then.
 */
export function countBuffersWithHeap(): void {
  if (!process.versions.v8.startsWith("14.") || nodeFlags().includes(FLAG)) return;
  const bufferBytesMax = heapLimitBytes() * HEAP_SHARE_MAX;
  let isOn = false;
  const check = (): void => {
    const fits = getHeapStatistics().external_memory < bufferBytesMax;
    if (fits !== isOn) setFlagsFromString(fits ? `--${FLAG}` : `--no-${FLAG}`);
    isOn = fits;
  };
  check();
  setInterval(check, CHECK_EVERY_MS).unref();
}

const FLAG = "external-memory-accounted-in-global-limit";
/** Even a full heap then leaves a quarter of the allowance for garbage. */
const HEAP_SHARE_MAX = 0.5;
const CHECK_EVERY_MS = 1_000;
