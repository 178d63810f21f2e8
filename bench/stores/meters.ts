/** Counters of Linux: the processor time of processes, and the flushes of a disk. */
import { readdirSync, readFileSync, statSync } from "node:fs";

/** Microseconds that these processes have run, with all their threads and descendants, also those that have ended. */
export function processorUs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + timeOfTree(pid), 0);
}

/** The flushes that the disk of `directory` has done for the whole machine; `undefined` if it does none, or is no disk. */
export function flushCount(directory: string): number | undefined {
  const { dev } = statSync(directory);
  const device = `/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  // Only a whole disk counts flushes, and not its partitions.
  const disk = textOf(`${device}/partition`) === "" ? device : `${device}/..`;
  return Number(textOf(`${disk}/stat`).trim().split(/\s+/)[FLUSHES_FIELD]) || undefined;
}

function timeOfTree(pid: number): number {
  const fields = textOf(`/proc/${pid}/stat`).split(") ").at(-1)?.split(" ") ?? [];
  const [user = 0, system = 0, endedUser = 0, endedSystem = 0] = fields.slice(11, 15).map(Number);
  let threadsUs = 0;
  let descendantsUs = (endedUser + endedSystem) * TICK_US;
  for (const thread of threadsOf(pid)) {
    threadsUs += Number(textOf(`${thread}/schedstat`).split(" ")[0]) / 1_000;
    descendantsUs += processorUs(textOf(`${thread}/children`).split(" ").filter(Boolean).map(Number));
  }
  // The scheduler's times are exact, but lack threads that have exited. The tick counts include those.
  return Math.max(threadsUs, (user + system) * TICK_US) + descendantsUs;
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`);
  } catch {
    return [];
  }
}

/** A process may end at any moment, and its files are then empty. */
function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

const TICK_US = 10_000;
/** See Documentation/block/stat.rst of Linux. */
const FLUSHES_FIELD = 15;
