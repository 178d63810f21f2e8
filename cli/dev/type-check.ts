import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, join, parse, resolve, sep } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { ts } from "ts-morph";
import { devFolder } from "./dev-folder.ts";

export interface TypeCheck {
  /** What the compiler has printed; `undefined` if it has found no error. */
  readonly errors: string | undefined;
  /** The files that the compiler has read. Installed packages are left out. */
  readonly inputs: readonly string[];
}

/**
 * Checks a module and all that it imports with the project's own compiler and tsconfig.json. Other files are not checked,
 * so an error in a test or a client does not hold the server back. Returns `undefined` if the project lacks the compiler or
 * tsconfig.json. Checks with another `number` can run at the same time.
 */
export async function checkTypes(entry: string, isColourful: boolean, number = 0): Promise<TypeCheck | undefined> {
  const [program, ...first] = await compilerCommand();
  if (program === undefined || !existsSync("tsconfig.json")) return undefined;
  const config = number === 0 ? devFolder.tsconfig : join(devFolder.root, `tsconfig-${number}.json`);
  const configs = writeConfig(entry, config);
  const args = [...first, "--project", config, "--listFiles", "--pretty", String(isColourful)];
  // TypeScript 7 is written in Go, whose collector takes a quarter of the time by default.
  const env = { GOGC: "400", ...process.env };
  const child = spawn(program, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  const [printed, [exitCode]] = await Promise.all([text(child.stdout), once(child, "close")]);
  const lines = printed.split(/\r?\n/);
  const files = new Set(lines.filter((line) => isAbsolute(line) && /\.([cm]?[jt]sx?|json)$/.test(line)));
  const errors = lines.filter((line) => !files.has(line)).join("\n");
  const inputs = [...configs, ...files].map((file) => resolve(file)).filter(isOwn);
  return { errors: exitCode === 0 ? undefined : errors.trim(), inputs };
}

/** Returns the files that the project's configuration consists of. */
function writeConfig(entry: string, path: string): readonly string[] {
  const own = resolve("tsconfig.json");
  const configs = new Set([own]);
  const readFile = (file: string) => {
    configs.add(file);
    return ts.sys.readFile(file);
  };
  // The project's compiler reports what is wrong with the file.
  const host = { ...ts.sys, readFile, onUnRecoverableConfigFileDiagnostic() {} };
  // Declaration files are listed explicitly, because nothing imports a file that declares globals.
  const declarations = ts
    .getParsedCommandLineOfConfigFile(own, {}, host)
    ?.fileNames.filter((file) => /\.d\.[cm]?ts$/.test(file));
  const compilerOptions = {
    noEmit: true,
    emitDeclarationOnly: false,
    composite: false,
    incremental: false,
    tsBuildInfoFile: null,
    // The default would be the folder of this configuration.
    rootDir: parse(own).root,
  };
  const files = [resolve(entry), ...(declarations ?? [])];
  writeFileSync(path, JSON.stringify({ extends: own, compilerOptions, files, include: [] }));
  return [...configs];
}

/** Empty if the project has no compiler. */
async function compilerCommand(): Promise<readonly string[]> {
  let folder: string;
  try {
    folder = dirname(createRequire(resolve("package.json")).resolve("typescript/package.json"));
  } catch {
    return [];
  }
  try {
    // Runs the native program of TypeScript 7 directly. The script that only launches it takes half as long as the whole
    // check.
    const { default: nativePath } = await import(pathToFileURL(join(folder, "lib", "getExePath.js")).href);
    return [nativePath()];
  } catch {
    return [process.execPath, join(folder, "bin", "tsc")];
  }
}

/** Whether a file belongs to the project. A linked hawser does not, although its path has no node_modules. */
function isOwn(file: string): boolean {
  return !file.split(sep).includes("node_modules") && !file.startsWith(LINKED_HAWSER);
}

const LINKED_HAWSER = join(dirname(createRequire(import.meta.url).resolve("hawser/package.json")), "dist", sep);
