import { rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { makeDirectory } from "../codegen/make-directory.ts";
import { type OutputChange, OutputError, reasonOf } from "../codegen/output.ts";

export interface FileChange extends OutputChange {
  /** The new content; `undefined` removes the file. */
  readonly text: string | undefined;
}

/** Writes all new contents to temporary files before it replaces any file, so a full or read-only disk changes none. */
export async function applyChanges(changes: readonly FileChange[]): Promise<void> {
  const temporaries: string[] = [];
  for (const { path, text } of changes) {
    if (text === undefined) continue;
    try {
      await makeDirectory(dirname(path));
      temporaries.push(temporaryOf(path));
      await writeFile(temporaryOf(path), text);
    } catch (error) {
      await Promise.allSettled(temporaries.map((temporary) => rm(temporary)));
      throw new OutputError(`cannot write ${path}: ${reasonOf(error)}; no file was changed`, { cause: error });
    }
  }
  for (const { path, text } of changes) await (text === undefined ? rm(path) : rename(temporaryOf(path), path));
}

function temporaryOf(path: string): string {
  return `${path}.${process.pid}.tmp`;
}
