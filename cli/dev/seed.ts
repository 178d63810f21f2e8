import { existsSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { CommandError, type CommandOutput, runCommand } from "../command.ts";
import { rowsCommand } from "../state/rows.ts";
import { devFolder } from "./dev-folder.ts";

/** The files of `--seed`, in the order of their import. Throws a CommandError. */
export function seedFiles(seeds: readonly string[]): readonly string[] {
  return seeds.flatMap((path) => {
    if (!existsSync(path)) throw new CommandError(`the seed ${path} does not exist`);
    const files = statSync(path).isDirectory()
      ? readdirSync(path)
          .sort()
          .map((name) => join(path, name))
      : [path];
    const found = files.filter((file) => file.endsWith(SUFFIX));
    if (found.length > 0) return found;
    throw new CommandError(`the seed ${path} must be a file TABLE${SUFFIX}, or a folder with such files`);
  });
}

/**
 * Imports the files into a new store, as `hawser rows --put --new` does. After an error the store still counts as new, so the next
 * save tries again. `access` are the admin endpoint and the options for its token.
 */
export async function seedStore(
  seeds: readonly string[],
  access: readonly string[],
  output: CommandOutput,
): Promise<void> {
  const importAll = async () => {
    for (const file of seedFiles(seeds)) {
      const print = (line: string) => output.print(`${file}: ${line}`);
      const args = [...access, basename(file, SUFFIX), "--put", file, "--new"];
      if ((await rowsCommand.run(args, { ...output, print })) !== 0) return 1;
    }
    return 0;
  };
  if ((await runCommand("hawser", importAll, output)) === 0) rmSync(devFolder.unseeded, { force: true });
  else output.printError("The seed was not loaded completely. The next save tries again.");
}

const SUFFIX = ".jsonl";
