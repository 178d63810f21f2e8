import { constants } from "node:buffer";
import { readFile } from "node:fs/promises";
import type { SchemaText } from "../../codegen/evolution/finding-diagnostics.ts";
import { reasonOf } from "../../codegen/output.ts";
import type { Diagnostic } from "../../codegen/schema/diagnostics.ts";
import { isLibrary, type SchemaDocument } from "../../codegen/schema/document.ts";
import type { LoadResult } from "../../codegen/schema/load.ts";
import { fileText } from "../../codegen/text-file.ts";
import { CommandError, type CommandOutput } from "../command.ts";

/** Reads and checks a schema. Prints its problems to standard error and then returns `undefined`. */
export async function loadSchemaFile(path: string, output: CommandOutput): Promise<SchemaDocument | undefined> {
  return (await loadProtocolFile(path, output))?.document;
}

/** Like `loadSchemaFile`, and returns the text and the positions too. `onImport` gets each imported file. */
export async function loadProtocolFile(
  path: string,
  output: CommandOutput,
  onImport?: (path: string) => void,
): Promise<(LoadResult & SchemaText & { readonly ok: true }) | undefined> {
  const text = await readTextFile(path);
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const { readImportedFile } = await import("../../codegen/schema/imports/import-source.ts");
  const read = (file: string) => {
    const imported = readImportedFile(file);
    onImport?.(file);
    return imported;
  };
  const result = loadSchema(text, path, { path, read });
  if (result.ok && !isLibrary(result.document)) return { ...result, text, file: path };
  if (result.ok) throw onlyTypesError(path);
  await printDiagnostics(result.diagnostics, output);
  output.printError(`${path} has ${countText(result.diagnostics.length, "error")}`);
  return undefined;
}

export function onlyTypesError(path: string): CommandError {
  return new CommandError(`${path} has only types, and no messages; name a schema that imports them`);
}

/** Prints diagnostics to standard error, with an empty line after each. */
export async function printDiagnostics(diagnostics: readonly Diagnostic[], output: CommandOutput): Promise<void> {
  const { renderDiagnostics } = await import("../../codegen/schema/diagnostics.ts");
  output.printError(renderDiagnostics(diagnostics, output.paintError));
}

/** Reads a text file of any kind. */
export async function readTextFile(path: string): Promise<string> {
  const bytes = await readBinaryFile(path);
  try {
    return fileText(bytes);
  } catch (error) {
    const isTooLong = bytes.length > constants.MAX_STRING_LENGTH;
    const why = isTooLong ? `it has more than ${constants.MAX_STRING_LENGTH} bytes` : "it is not UTF-8 text";
    throw new CommandError(`cannot read ${path}: ${why}`, { cause: error });
  }
}

export async function readBinaryFile(path: string): Promise<Uint8Array> {
  try {
    return await readFile(path);
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${reasonOf(error)}`, { cause: error });
  }
}

/** `1 error`, `2 errors` */
export function countText(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}
