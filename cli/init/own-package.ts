import { exec, execFile } from "node:child_process";
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { CommandError } from "../command.ts";

/** The parts of a package.json that `hawser init` reads. */
export interface Manifest {
  readonly files?: readonly string[];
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

/** Packs the package at `root`. If it runs from its sources, they are compiled first. */
export async function pack(root: string, tell: (line: string) => void): Promise<PackedPackage> {
  const isCompiled = import.meta.url.endsWith(".js");
  tell(
    `${isCompiled ? "Packing" : "Compiling and packing"} this copy of hawser for the project. That can take a minute.`,
  );
  const folder = await mkdtemp(join(tmpdir(), "hawser-init-"));
  try {
    if (!isCompiled) await npm("run", "build", "--prefix", root);
    const copy = join(folder, "package");
    await copyWithoutScripts(root, copy);
    await npm("pack", copy, "--loglevel", "error", "--pack-destination", folder);
    const name = (await readdir(folder)).find((file) => file.endsWith(".tgz")) ?? "";
    return { name, content: await readFile(join(folder, name)) };
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim() : String(error);
    throw new CommandError(`cannot pack ${root} for the project: ${reason}`, { cause: error });
  } finally {
    await rm(folder, { recursive: true });
  }
}

/**
 * Copies the parts of a package from which npm picks its files. The scripts work only in a clone, and npm 10 would run
 * `prepare` in spite of `--ignore-scripts`.
 */
async function copyWithoutScripts(root: string, copy: string): Promise<void> {
  const { scripts: _scripts, ...manifest } = await readManifest(root);
  const packed = manifest.files?.map((pattern) => pattern.split("/")[0]) ?? [];
  const filter = (path: string): boolean => !["node_modules", "venv", "data"].includes(basename(path));
  for (const name of await readdir(root)) {
    if (!packed.includes(name) && !name.endsWith(".md") && name !== "LICENSE") continue;
    await cp(join(root, name), join(copy, name), { recursive: true, filter });
  }
  await writeFile(join(copy, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** On Windows npm is a batch file, which only a shell can start. A path has no double quote there. */
async function npm(...args: readonly string[]): Promise<void> {
  if (process.platform !== "win32") await promisify(execFile)("npm", args);
  else await promisify(exec)(`npm ${args.map((argument) => `"${argument}"`).join(" ")}`);
}
