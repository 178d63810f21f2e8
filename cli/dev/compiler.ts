import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, join, parse, relative, resolve, sep } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { ts } from "ts-morph";
import { CommandError, type CommandOutput } from "../command.ts";
import { devFolder } from "./dev-folder.ts";

export interface Compiled {
  /** The code of each module, by its path from the project. `undefined` after errors, which are printed. */
  readonly modules: Readonly<Record<string, string>> | undefined;
  /** The files that the server imports, and those that configure the compiler. Installed packages are left out. */
  readonly inputs: readonly string[];
}

/**
 * Checks and compiles a module and all that it imports, by the project's own compiler and tsconfig.json. So the server runs the
 * code that `tsc` would give it, and a test or a client with an error does not hold it back.
 */
export async function compile(entry: string, output: CommandOutput): Promise<Compiled> {
  const { path, configs } = writeConfig(entry);
  const isColourful = output.paintError("error", "x") !== "x";
  const args = [compilerPath(), "--project", path, "--listFiles", "--pretty", String(isColourful)];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  const [printed, [exitCode]] = await Promise.all([text(child.stdout), once(child, "close")]);
  const lines = printed.split(/\r?\n/);
  const files = new Set(lines.filter((line) => isAbsolute(line) && /\.([cm]?[jt]sx?|json)$/.test(line)));
  const sources = [...files].map((file) => resolve(file)).filter(isOwn);
  // The compiler reads only the declarations of a module in JavaScript.
  const inputs = [
    ...configs,
    ...sources,
    ...sources.filter(isDeclaration).map((file) => file.replace(/\.d(\.[cm]?)ts$/, "$1js")),
  ];
  if (exitCode !== 0) {
    output.printError(
      lines
        .filter((line) => !files.has(line))
        .join("\n")
        .trim(),
    );
    return { modules: undefined, inputs };
  }
  const compiled = sources.filter((file) => /\.(m?ts|tsx)$/.test(file) && !isDeclaration(file)).map(compiledPath);
  const codeOf = (file: string) => readFileSync(join(devFolder.build, "out", relative(DISK, file)), "utf8");
  return { modules: Object.fromEntries(compiled.map((file) => [relative(".", file), codeOf(file)])), inputs };
}

/** The path that the code of a source has in a `Program`. */
export function compiledPath(source: string): string {
  return source.replace(/\.(m?)tsx?$/, ".$1js");
}

function writeConfig(entry: string): { readonly path: string; readonly configs: readonly string[] } {
  const own = resolve("tsconfig.json");
  if (!existsSync(own)) throw new CommandError("dev needs a tsconfig.json beside package.json");
  const configs = new Set([own]);
  const readFile = (file: string) => {
    configs.add(resolve(file));
    return ts.sys.readFile(file);
  };
  // The project's compiler reports what is wrong with the file.
  const host = { ...ts.sys, readFile, onUnRecoverableConfigFileDiagnostic() {} };
  const declarations = ts.getParsedCommandLineOfConfigFile(own, {}, host)?.fileNames.filter(isDeclaration) ?? [];
  const compilerOptions = {
    ...EMITTING,
    rootDir: DISK,
    sourceRoot: pathToFileURL(DISK).href,
    outDir: "out",
    tsBuildInfoFile: "out/tsconfig.tsbuildinfo",
  };
  const config = { extends: own, compilerOptions, files: [resolve(entry), ...declarations], include: [] };
  const path = join(devFolder.build, "tsconfig.json");
  mkdirSync(devFolder.build, { recursive: true });
  writeFileSync(path, JSON.stringify(config));
  return { path, configs: [...configs].filter(isOwn) };
}

function compilerPath(): string {
  try {
    return join(dirname(createRequire(resolve("package.json")).resolve("typescript/package.json")), "bin", "tsc");
  } catch (cause) {
    throw new CommandError("dev needs the package typescript; install it with: npm install --save-dev typescript", {
      cause,
    });
  }
}

/** A linked hawser is no part of the project, although its path has no node_modules. */
function isOwn(file: string): boolean {
  return !file.split(sep).includes("node_modules") && !file.startsWith(LINKED_HAWSER);
}

function isDeclaration(file: string): boolean {
  return /\.d\.[cm]?ts$/.test(file);
}

/** A server may import sources from outside its project, so the output mirrors the whole disk. */
const DISK = parse(resolve()).root;
const LINKED_HAWSER = join(dirname(createRequire(import.meta.url).resolve("hawser/package.json")), "dist", sep);

/** These options replace those with which a project chooses the files that the compiler writes. */
const EMITTING = {
  noEmit: false,
  noEmitOnError: true,
  emitDeclarationOnly: false,
  declaration: false,
  declarationMap: false,
  declarationDir: null,
  isolatedDeclarations: false,
  composite: false,
  incremental: true,
  sourceMap: false,
  mapRoot: null,
  inlineSourceMap: true,
};
