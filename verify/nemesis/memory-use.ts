import { readFileSync } from "node:fs";
import { getHeapCodeStatistics } from "node:v8";
import { collectGarbage } from "../../test/support/collect-garbage.ts";
import type { MemorySample } from "./growth.ts";

export type MemoryUse = Omit<MemorySample, "atMs">;

/** The memory of this process after garbage collection. */
export function memoryUse(): MemoryUse {
  collectGarbage();
  const { heapUsed, external, rss } = process.memoryUsage();
  // V8 goes on compiling for many minutes, as rare events come, which would look like a leak.
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  return { heapBytes: heapUsed + external - codeBytes, residentBytes: anonymousBytes() ?? rss };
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
