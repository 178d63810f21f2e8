import { readFileSync, statSync } from "node:fs";
import { reasonOf } from "../../output.ts";
import { fileText } from "../../text-file.ts";
import { schemaLengthMax } from "../schema-source.ts";

/** Where the imports of a schema come from. */
export interface ImportSource {
  /** The path of the schema itself. Import paths are relative to its folder. */
  readonly path: string;
  /** Returns the text of a file, or throws an error whose message gives the reason. */
  readonly read: (path: string) => string;
  /** The name of a file in diagnostics. Default: its path. */
  readonly nameOf?: (path: string) => string;
}

/** Reads an imported file from the disk. */
export function readImportedFile(path: string): string {
  let bytes: Uint8Array;
  try {
    const stats = statSync(path);
    if (!stats.isFile()) throw new Error("it is not a file");
    // A larger file must be too long, because a character of a schema takes at most three bytes.
    if (stats.size > 3 * schemaLengthMax) throw new Error(`it has ${stats.size} bytes, too many for a schema`);
    bytes = readFileSync(path);
  } catch (error) {
    throw new Error(reasonOf(error), { cause: error });
  }
  try {
    return fileText(bytes);
  } catch (error) {
    throw new Error("it is not UTF-8 text", { cause: error });
  }
}
