/** The flags with which Node runs a program in TypeScript, and takes hawser from its sources. */
export const loaderFlags: readonly string[] = [
  "--conditions=hawser-source",
  "--import",
  new URL("./typescript-hooks.mjs", import.meta.url).href,
];

/**
 * The same, and V8 waits ten times as long before it optimizes a function. Most programs of tests end within seconds, and
 * would spend a quarter of their processor time on code that they hardly use afterwards.
 */
export const sourceFlags: readonly string[] = ["--invocation-count-for-turbofan=30000", ...loaderFlags];

/** The variables with which a program takes RocksDB's binding from another project, which may lack it. */
export function withBindingOf(project: string): Record<string, string> {
  return { BINDING_PROJECT: project, NODE_OPTIONS: `--import ${new URL("./binding-folder.mjs", import.meta.url)}` };
}
