import { build } from "esbuild";

/** The generated module with the program of the watchdog's thread, as a path from the root of the repository. */
export const watchdogProgramModule = "runtime/server/watchdog/generated/thread.ts";

/** Returns the text of this module. The program imports generated codecs, so their files must be current. */
export async function bundleWatchdogProgram(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: ["runtime/server/watchdog/thread/main.ts"],
    absWorkingDir: process.cwd(),
    bundle: true,
    platform: "node",
    conditions: ["hawser-source"],
    format: "cjs",
    target: "node20",
    minify: true,
    write: false,
    legalComments: "none",
    logLevel: "silent",
  });
  return `// Generated from runtime/server/watchdog/thread by \`npm run codegen\`. Do not edit.

export const threadProgram: string = ${JSON.stringify(outputFiles[0]?.text)};
`;
}
