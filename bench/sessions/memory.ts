import { readFileSync } from "node:fs";
import type { MemoryMeasurements } from "./requests.ts";

/** The memory of this process after garbage collection. */
export async function memory(): Promise<MemoryMeasurements> {
  // Objects that the first collection frees can keep others alive until the next one, such as buffers and objects with
  // finalizers.
  for (let round = 0; round < 3; round++) {
    globalThis.gc?.();
    await new Promise((resolve) => setImmediate(resolve));
  }
  const { heapUsed, external, rss } = process.memoryUsage();
  return { heapBytes: heapUsed + external, residentBytes: ownResidentBytes() ?? rss };
}

/** Only Linux separates a process's own pages from those of mapped files. */
function ownResidentBytes(): number | undefined {
  try {
    const kibibytes = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
    return kibibytes === undefined ? undefined : Number(kibibytes) * 1_024;
  } catch {
    return undefined;
  }
}
