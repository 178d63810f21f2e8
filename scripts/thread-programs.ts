import { build } from "esbuild";

/**
 * The folders that have the program of a thread in `thread/`. Each program becomes a text in `generated/thread.ts`, because
 * a user's bundler would not copy a file that only a `Worker` names.
 */
export const threadFolders: readonly string[] = ["runtime/operations/watchdog", "runtime/storage/state/files"];

/** Returns the text of the generated module. A program may import generated codecs, so their files must be current. */
export async function bundleThreadProgram(folder: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [`${folder}/thread/main.ts`],
    absWorkingDir: process.cwd(),
    bundle: true,
    platform: "node",
    conditions: ["hawser-source"],
    format: "cjs",
    target: "node26",
    minify: true,
    write: false,
    legalComments: "none",
    logLevel: "silent",
  });
  return `// Generated from ${folder}/thread by \`npm run codegen\`. Do not edit.

export const threadProgram: string = ${JSON.stringify(outputFiles[0]?.text)};
`;
}
