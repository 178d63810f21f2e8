/**
 * Makes V8 wait ten times as long before it optimizes a function. Most programs of tests end within seconds, and would
 * spend a quarter of their processor time on code that they hardly use afterwards. Node 20 has another name for the flag.
 */
function lateOptimization(version: string): string {
  return version.startsWith("20.") ? "--interrupt-budget=1350000" : "--invocation-count-for-turbofan=30000";
}

/** The flags with which any version of Node runs a program in TypeScript, and takes hawser from its sources. */
export const loaderFlags: readonly string[] = [
  "--conditions=hawser-source",
  "--import",
  new URL("./typescript-hooks.mjs", import.meta.url).href,
];

/** The flags for a program that runs on this process's Node. */
export const sourceFlags: readonly string[] = sourceFlagsOf(process.versions.node);

export function sourceFlagsOf(version: string): readonly string[] {
  return [lateOptimization(version), ...loaderFlags];
}
