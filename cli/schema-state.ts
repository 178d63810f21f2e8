import type { SchemaState } from "../codegen/evolution/compare-schemas.ts";
import type { SchemaText } from "../codegen/evolution/finding-diagnostics.ts";
import type { Lock } from "../codegen/evolution/lock.ts";
import { GitError, readGitFile, readGitVersionOf } from "../codegen/git-file.ts";
import { reasonOf, replaceFile } from "../codegen/output.ts";
import { CommandError, type CommandOutput } from "./command.ts";
import { countText, printDiagnostics, readTextFile, requirePeers } from "./schema-file.ts";

/** A schema without problems, and its text. */
export type LoadedSchema = SchemaState & SchemaText;

/** Parses and checks a schema's text. Prints its problems to standard error and then returns `undefined`. */
export async function loadSchemaText(
  text: string,
  file: string,
  output: CommandOutput,
): Promise<LoadedSchema | undefined> {
  const { loadSchema } = await requirePeers(() => import("../codegen/schema/load.ts"));
  const { readSchemaSource } = await requirePeers(() => import("../codegen/schema/schema-source.ts"));
  const { DiagnosticSink } = await import("../codegen/schema/diagnostics.ts");
  const result = loadSchema(text, file);
  const source = result.ok ? readSchemaSource(text, new DiagnosticSink(text, file)) : undefined;
  if (result.ok && source !== undefined) return { document: result.document, source, text, file };
  const diagnostics = result.ok ? [] : result.diagnostics;
  await printDiagnostics(diagnostics, output);
  output.printError(`${file} has ${countText(diagnostics.length, "error")}`);
  return undefined;
}

/**
 * Reads the state of a schema that an operand names: a file, `git:REF:PATH` with a path from the root of the
 * repository, or `git:REF`, which means the file `beside` at that commit.
 */
export async function readSchemaState(operand: string, beside: string | undefined): Promise<string> {
  if (!operand.startsWith("git:")) return readTextFile(operand);
  const [ref = "", ...rest] = operand.slice("git:".length).split(":");
  const path = rest.join(":");
  try {
    if (path !== "") return await readGitFile(ref, path, ".");
    if (beside !== undefined) return await readGitVersionOf(beside, ref);
  } catch (error) {
    if (!(error instanceof GitError)) throw error;
    throw new CommandError(error.message, { cause: error });
  }
  throw new CommandError(`${operand} does not name a file; write git:${ref || "REF"}:PATH`);
}

/** The state of the lock beside a schema. */
export type LockState =
  | { readonly kind: "present"; readonly path: string; readonly lock: Lock }
  | { readonly kind: "absent"; readonly path: string; readonly lock: undefined }
  /** The lock has problems, which were already printed. */
  | { readonly kind: "unusable" };

/** Reads the lock beside a schema, and prints its problems to standard error. */
export async function readLockOf({ file, document }: LoadedSchema, output: CommandOutput): Promise<LockState> {
  const { LockError, lockPathOf, parseLock } = await requirePeers(() => import("../codegen/evolution/lock.ts"));
  const path = lockPathOf(file);
  const text = await readIfThere(path);
  if (text === undefined) return { kind: "absent", path, lock: undefined };
  try {
    return { kind: "present", path, lock: parseLock(text, document.protocol, document) };
  } catch (error) {
    if (!(error instanceof LockError)) throw error;
    output.printError(`${path} cannot be used: ${error.message}`);
    return { kind: "unusable" };
  }
}

/** Writes a file atomically. A failure becomes a CommandError. */
export async function writeTextFile(path: string, text: string): Promise<void> {
  try {
    await replaceFile(path, text);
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
