import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reasonOf } from "../../codegen/output.ts";
import { CommandError } from "../command.ts";

/**
 * A list of JSON values outside the heap, which can be read several times. A long list continues in a temporary file.
 * That file has no name, so not even a killed import leaves rows behind.
 */
export class Spool<Item> implements Iterable<Item> {
  /** The bytes of each item, or their place in the file. */
  #blocks: (Buffer | { readonly position: number; readonly length: number })[] = [];
  #memoryBytes = 0;
  #fileBytes = 0;
  #file: number | undefined;

  /** Throws a CommandError if the disk is full. */
  append(item: Item): void {
    const bytes = Buffer.from(JSON.stringify(item));
    if (this.#memoryBytes > MEMORY_BYTES_MAX) this.#file ??= temporaryFile();
    if (this.#file === undefined) {
      this.#blocks.push(bytes);
      this.#memoryBytes += bytes.length;
      return;
    }
    try {
      writeFileSync(this.#file, bytes);
    } catch (cause) {
      const problem = `cannot write a temporary file in ${tmpdir()}: ${reasonOf(cause)}`;
      throw new CommandError(`${problem}. Set TMPDIR to a folder with more space`, { cause });
    }
    this.#blocks.push({ position: this.#fileBytes, length: bytes.length });
    this.#fileBytes += bytes.length;
  }

  *[Symbol.iterator](): Generator<Item> {
    for (const block of this.#blocks) {
      const bytes = "position" in block ? Buffer.alloc(block.length) : block;
      if ("position" in block) readSync(this.#file as number, bytes, block);
      yield JSON.parse(bytes.toString());
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#blocks = [];
  }
}

function temporaryFile(): number | undefined {
  const path = join(tmpdir(), `hawser-import-${randomUUID()}`);
  try {
    const file = openSync(path, "wx+", 0o600);
    unlinkSync(path);
    return file;
  } catch {
    // A container may have no writable folder. The items then stay in memory.
    return undefined;
  }
}

const MEMORY_BYTES_MAX = 4 * 1024 * 1024;
