import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** What `test/engine/note-writes.c` has noted. */
interface Note {
  readonly kind: string;
  readonly name: string;
  readonly position: number;
  readonly bytes: Buffer;
}

/** The writes of a process, from which the disk of any moment can be made. */
export class MadeUpDisk {
  readonly #notes: readonly Note[];

  constructor(path: string) {
    this.#notes = [...notesOf(readFileSync(path))];
  }

  /** Number of writes, flushes and removals. */
  get length(): number {
    return this.#notes.length;
  }

  /** The greatest position of a byte that was written to the file `name` before note `end`. */
  greatestMark(name: string, end: number): number {
    return this.#notes
      .slice(0, end)
      .reduce((most, note) => (note.name === name ? Math.max(most, note.position) : most), 0);
  }

  /**
   * Writes into `directory` what a disk may hold if the power fails during note `cut`. Everything that was flushed is there.
   * Each other sector is there or not, and so is each file that was made or removed. `before` has the files that the
   * process found at its start.
   */
  write(directory: string, cut: number, random: () => number, before: ReadonlyMap<string, Buffer> = new Map()): void {
    const flushed = new Map<string, number>();
    for (const { kind, name, position } of this.#notes.slice(0, cut)) if (kind === "F") flushed.set(name, position);
    const isSure = (name: string, number: number) => number < cut && number < (flushed.get(name) ?? 0);
    const files = new Map(before);
    const missing = new Set<string>();
    for (const [number, { kind, name, position, bytes }] of this.#notes.slice(0, cut + 1).entries()) {
      if (kind === "U" && (isSure(".", number) || random() < 0.5)) missing.add(name);
      if (kind !== "W" && kind !== "D") continue;
      if (!files.has(name) && !isSure(".", number) && random() < 0.5) missing.add(name);
      const former = files.get(name) ?? Buffer.alloc(0);
      const file = Buffer.concat([former, Buffer.alloc(Math.max(0, position + bytes.length - former.length))]);
      const isWhole = isSure(name, number) || (kind === "D" && number < cut);
      for (let from = 0; from < bytes.length;) {
        const to = Math.min(bytes.length, from + sectorBytes - ((position + from) % sectorBytes));
        if (isWhole || random() < 0.5) bytes.copy(file, position + from, from, to);
        from = to;
      }
      files.set(name, file);
    }
    for (const [name, file] of files) {
      if (missing.has(name)) continue;
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), file);
    }
  }
}

function* notesOf(content: Buffer): Generator<Note> {
  for (let at = 0; at < content.length;) {
    const end = content.indexOf("\n", at);
    const [kind = "", name = "", position, length] = content.toString("latin1", at, end).split(" ");
    at = end + 1 + Number(length);
    yield { kind, name, position: Number(position), bytes: content.subarray(end + 1, at) };
  }
}

const sectorBytes = 512;
