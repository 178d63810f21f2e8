import { exec, execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { CommandError } from "../command.ts";

/** The parts of a package.json that `hawser init` reads. */
export interface Manifest {
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

/** The root of this module's package, whether the module is compiled or not. */
export function packageRoot(): string {
  return dirname(createRequire(import.meta.url).resolve("hawser/package.json"));
}

export async function readManifest(directory: string): Promise<Manifest> {
  return JSON.parse(await readFile(join(directory, "package.json"), "utf8"));
}

/** The package as a tarball that every package manager can install. */
export interface PackedPackage {
  readonly name: string;
  readonly content: Uint8Array;
}

/** Packs the package at `root`. If it runs from its sources, npm compiles them first. */
export async function pack(root: string, tell: (line: string) => void): Promise<PackedPackage> {
  const isCompiled = import.meta.url.endsWith(".js");
  tell(
    `${isCompiled ? "Packing" : "Compiling and packing"} this copy of hawser for the service. That can take a minute.`,
  );
  const folder = await mkdtemp(join(tmpdir(), "hawser-init-"));
  try {
    await npm([
      "pack",
      root,
      "--loglevel",
      "error",
      "--pack-destination",
      folder,
      ...(isCompiled ? ["--ignore-scripts"] : []),
    ]);
    const [name = ""] = await readdir(folder);
    return { name, content: await readFile(join(folder, name)) };
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : String(error);
    throw new CommandError(`cannot pack ${root} for the service: ${reason}`, { cause: error });
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** On Windows npm is a batch file, which only a shell can start. A path has no double quote there. */
async function npm(args: readonly string[]): Promise<void> {
  if (process.platform !== "win32") await promisify(execFile)("npm", args);
  else await promisify(exec)(`npm ${args.map((argument) => `"${argument}"`).join(" ")}`);
}
