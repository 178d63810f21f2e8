/** The flags with which Node runs a program in TypeScript, and takes hawser from its sources. */
export const sourceFlags: readonly string[] = [
  "--conditions=hawser-source",
  "--import",
  new URL("./typescript-hooks.mjs", import.meta.url).href,
];
