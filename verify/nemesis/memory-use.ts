import { readFileSync } from "node:fs";
import { collectGarbage } from "../../test/support/collect-garbage.ts";
import type { MemorySample } from "./growth.ts";

export type MemoryUse = Omit<MemorySample, "atMs">;

/** The memory of this process after garbage collection. */
export function memoryUse(): MemoryUse {
  collectGarbage();
  const { heapUsed, external, rss } = process.memoryUsage();
  return { heapBytes: heapUsed + external, residentBytes: anonymousBytes() ?? rss };
}

/**
 * The memory without pages of files. The store is mapped into memory, and the kernel keeps as many of its pages as it
 * can.
 */
function anonymousBytes(): number | undefined {
  try {
    const kilobytes = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
    return kilobytes === undefined ? undefined : Number(kilobytes) * 1_024;
  } catch {
    return undefined;
  }
}
