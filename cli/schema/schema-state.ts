import { readFile } from "node:fs/promises";
import { dirname, relative, resolve, sep } from "node:path";
import type { SchemaState } from "../../codegen/evolution/compare-schemas.ts";
import type { SchemaText } from "../../codegen/evolution/finding-diagnostics.ts";
import type { Lock } from "../../codegen/evolution/lock.ts";
import { GitError, readGitFile, readGitFileNow } from "../../codegen/git-file.ts";
import { reasonOf, replaceFile } from "../../codegen/output.ts";
import { realPath } from "../../codegen/schema/imports/import-paths.ts";
import type { ImportSource } from "../../codegen/schema/imports/import-source.ts";
import type { LoadOptions, LoadResult } from "../../codegen/schema/load.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { countText, printDiagnostics, readTextFile } from "./schema-file.ts";

/** A schema without problems, and its text. */
export type LoadedSchema = SchemaState & SchemaText & Pick<LoadResult & { readonly ok: true }, "short">;

/** Parses and checks a schema's text. Prints its problems to standard error and then returns `undefined`. */
export async function loadSchemaText(
  text: string,
  file: string,
  output: CommandOutput,
  imports?: ImportSource,
  options?: LoadOptions,
): Promise<LoadedSchema | undefined> {
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const result = loadSchema(text, file, imports, options);
  if (result.ok) return { document: result.document, source: result.source, short: result.short, text, file };
  const { diagnostics } = result;
  await printDiagnostics(diagnostics, output);
  output.printError(`${file} has ${countText(diagnostics.length, "error")}`);
  return undefined;
}

/**
 * Loads the revision of a schema that an operand names: a file, `git:REF:PATH` with a path from the root of the
 * repository, or `git:REF`, which means the file `beside` at that commit. Its imports come from the same commit.
 */
export async function loadSchemaState(
  operand: string,
  beside: string | undefined,
  output: CommandOutput,
): Promise<LoadedSchema | undefined> {
  if (!operand.startsWith("git:")) return loadSchemaText(await readTextFile(operand), operand, output);
  const [ref = "", ...rest] = operand.slice("git:".length).split(":");
  const path = rest.join(":") || beside;
  if (path === undefined) throw new CommandError(`${operand} does not name a file; write git:${ref || "REF"}:PATH`);
  const directory = rest.join(":") === "" ? dirname(path) : undefined;
  // Git takes a path from the current directory if it begins with "./", and any other from the root of the repository.
  const inGit = (file: string) => {
    const name = (directory === undefined ? file : relative(directory, file)).replaceAll(sep, "/");
    return directory === undefined && !/^\.\.?\//.test(path) ? name : `./${name.replace(/^\.\//, "")}`;
  };
  let text: string;
  try {
    text = await readGitFile(ref, inGit(path), directory ?? ".");
  } catch (error) {
    if (!(error instanceof GitError)) throw error;
    throw new CommandError(error.message, { cause: error });
  }
  const { readImportedFile } = await import("../../codegen/schema/imports/import-source.ts");
  // Git does not follow links, and has no installed packages. So links and packages are taken from the disk in their
  // current state.
  const read = (file: string) => {
    const [real, folder] = [realPath(file), directory ?? "."];
    if (real.split(sep).includes("node_modules")) return readImportedFile(file);
    const behindLinks = `./${relative(realPath(folder), real).replaceAll(sep, "/")}`;
    return readGitFileNow(ref, real === resolve(file) ? inGit(file) : behindLinks, folder);
  };
  return loadSchemaText(text, operand, output, { path, read, nameOf: (file) => `git:${ref}:${file}` });
}

/** The state of the lock beside a schema. */
export type LockState =
  | { readonly kind: "present"; readonly path: string; readonly lock: Lock }
  | { readonly kind: "absent"; readonly path: string; readonly lock: undefined }
  /** The lock has problems, which were already printed. */
  | { readonly kind: "unusable" };

/** Reads the lock beside a schema, and prints its problems to standard error. */
export async function readLockOf({ file, document, short }: LoadedSchema, output: CommandOutput): Promise<LockState> {
  const { LockError, lockPathOf, parseLock } = await import("../../codegen/evolution/lock.ts");
  const path = lockPathOf(file);
  const text = await readIfThere(path);
  if (text === undefined) return { kind: "absent", path, lock: undefined };
  try {
    return { kind: "present", path, lock: parseLock(text, document.protocol, document) };
  } catch (error) {
    if (!(error instanceof LockError)) throw error;
    const problem = short
      ? `${error.message.split("; ")[0]}; take it from version control, or run hawser recover ${file}`
      : error.message;
    output.printError(`${path} cannot be used: ${problem}`);
    return { kind: "unusable" };
  }
}

/** Writes a file atomically. A failure becomes a CommandError. */
export async function writeTextFile(path: string, text: string): Promise<void> {
  try {
    // An editor on Windows may need the byte order mark that it has written.
    const former = await readFile(path, "utf8").catch(() => "");
    await replaceFile(path, former.startsWith("\ufeff") ? `\ufeff${text}` : text);
  } catch (error) {
    throw new CommandError(`cannot write ${path}: ${reasonOf(error)}`, { cause: error });
  }
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readTextFile(path);
  } catch (error) {
    const { cause } = error instanceof Error ? error : {};
    if (cause instanceof Error && "code" in cause && cause.code === "ENOENT") return undefined;
    throw error;
  }
}
