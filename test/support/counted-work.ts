import { Session } from "node:inspector/promises";
import { setFlagsFromString } from "node:v8";

// V8 may leave a function out of its counts once it has optimized it, and when that happens depends on the machine's load.
setFlagsFromString("--no-opt --no-maglev");

/**
 * Counts work instead of time: how often each block of code in a folder runs, as counted by the engine. So a busy
 * machine cannot change the result. Only code that is imported after this module is counted.
 */
const profiler = new Session();
profiler.connect();
await profiler.post("Profiler.enable");
await profiler.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });

/** The number of executed blocks of code in the files of a folder. */
export async function countWork(run: () => unknown, folder = "runtime/protocol"): Promise<number> {
  await profiler.post("Profiler.takePreciseCoverage"); // Resets the counters.
  await run();
  const { result } = await profiler.post("Profiler.takePreciseCoverage");
  return result
    .filter(({ url }) => url.includes(`/${folder}/`))
    .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges.map(({ count }) => count)))
    .reduce((sum, count) => sum + count, 0);
}

/** How often the functions of each file were called since the last count. Only files in these folders of the project count. */
export async function takeCalls(folders: readonly string[]): Promise<Record<string, number>> {
  const { result } = await profiler.post("Profiler.takePreciseCoverage");
  const root = new URL("../../", import.meta.url).href;
  const calls: Record<string, number> = {};
  for (const { url, functions } of result) {
    if (!folders.some((folder) => url.startsWith(`${root}${folder}/`))) continue;
    // The compiler adds `__name` to keep the names of functions.
    const own = functions.filter(({ functionName }) => functionName !== "__name");
    calls[url.slice(root.length)] = own.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  }
  return calls;
}
