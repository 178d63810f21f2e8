import { createReadStream } from "node:fs";
import { lstat, readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { isImmutable } from "../../state/files/checkpoint-files.ts";
import { errorCodeOf } from "../data-directory.ts";
import type { Finding } from "./findings.ts";

/** Searches for any of several strings, by their UTF-8 bytes. */
export class TextSearch {
  readonly #texts: readonly Buffer[];

  constructor(texts: readonly string[]) {
    this.#texts = texts.map((text) => Buffer.from(text));
  }

  get isEmpty(): boolean {
    return this.#texts.length === 0;
  }

  /** Whether any string or byte array within a decoded record contains a search text. */
  isIn(value: unknown): boolean {
    if (typeof value === "string") return this.isIn(Buffer.from(value));
    if (typeof value !== "object" || value === null) return false;
    if (!ArrayBuffer.isView(value)) return Object.values(value).some((part) => this.isIn(part));
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return this.#texts.some((text) => bytes.includes(text));
  }

  /** Searches all bytes of a file, or of all files below a directory. `decoded`: a checkpoint whose content was searched. */
  async *inFiles(path: string, decoded?: string): AsyncIterable<Finding> {
    try {
      const stats = await lstat(path);
      if (stats.isSymbolicLink()) yield { type: "notSearched", path, reason: "it is a link" };
      if (stats.isFile() && (await this.#isInFile(path))) yield { type: "inFile", path };
      else if (stats.isFile() && isImmutable(basename(path)) && dirname(path) !== decoded)
        yield { type: "notSearched", path, reason: "it is compressed, and may hold deleted rows" };
      if (stats.isDirectory())
        for (const name of (await readdir(path)).sort()) yield* this.inFiles(join(path, name), decoded);
    } catch (error) {
      yield { type: "notSearched", path, reason: errorCodeOf(error) ?? String(error) };
    }
  }

  async #isInFile(path: string): Promise<boolean> {
    // A match can span two chunks.
    const overlap = Math.max(...this.#texts.map(({ length }) => length));
    let bytes = Buffer.alloc(0);
    for await (const piece of createReadStream(path, { highWaterMark: pieceBytes })) {
      bytes = Buffer.concat([bytes.subarray(-overlap), piece]);
      if (this.isIn(bytes)) return true;
    }
    return false;
  }
}

const pieceBytes = 1024 * 1024;
