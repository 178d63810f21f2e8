import { getHeapSpaceStatistics } from "node:v8";
import { runInNewContext } from "node:vm";
import type { InspectorEntries } from "./thread-messages.ts";

/**
 * Makes the only function that runs in the middle of a call that may still succeed. It must share no state with the handler.
 * So it has a context of its own, whose `Error` never reaches source maps or the program's `prepareStackTrace`. It uses no
 * regular expression, because V8 keeps a running match in memory that all contexts share.
 */
export function newProbe(): InspectorEntries["probe"] {
  return runInNewContext(SOURCE, { threadCpuUsage: process.threadCpuUsage, getHeapSpaceStatistics });
}

const SOURCE = `
Error.stackTraceLimit = 50;
Error.prepareStackTrace = (_, sites) =>
  sites.map((site) => [site.getFileName(), site.getLineNumber(), site.getColumnNumber(), site.getFunctionName()]);
() => {
  const stack = new Error().stack;
  // V8 returns a text if the handler is formatting a stack itself. The first frames are this one and the inspector's.
  const sites = Array.isArray(stack) ? stack.slice(2) : [];
  const usage = threadCpuUsage();
  let oldBytes = 0;
  let youngLargeBytes = 0;
  const spaces = getHeapSpaceStatistics();
  // This runs no method of the program's context, which the program could have replaced.
  for (let position = 0; position < spaces.length; position++) {
    const { space_name: name, space_used_size: bytes } = spaces[position];
    if (name === "new_large_object_space") youngLargeBytes = bytes;
    else if (name !== "new_space") oldBytes += bytes;
  }
  return JSON.stringify({ sites, oldBytes, youngLargeBytes, cpuMs: (usage.user + usage.system) / 1000 });
}`;
