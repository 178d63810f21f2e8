import type { CodecModule } from "./codec-module.ts";

/** A piece of a frame that is written when the values of all pieces are known. */
export interface Chunk {
  /** The expression for a number or bytes. */
  text: string;
  /** The code of `struct` for it; `undefined` if the text gives bytes of its own. */
  readonly code?: string | undefined;
  readonly order?: "big" | "little" | undefined;
  /** The size in bytes; `undefined` for a variable whose bytes are counted when the code runs. */
  readonly size: number | undefined;
}

/** The pieces of a frame, message or value in their order. */
export class Chunks {
  readonly all: Chunk[] = [];
  readonly #file: CodecModule;
  /** Where they begin in the frame. */
  readonly #start: string;

  constructor(file: CodecModule, start: string) {
    this.#file = file;
    this.#start = start;
  }

  push(chunk: Chunk): Chunk {
    this.all.push(chunk);
    return chunk;
  }

  /** Where the next piece begins. */
  get place(): string {
    return this.placeBehind(0);
  }

  /** The place some bytes behind the last piece. */
  placeBehind(bytes: number): string {
    const size = this.sizeText(0, this.all.length, bytes);
    return size === "0" ? this.#start : `${this.#start} + ${size}`;
  }

  /** The expression for the bytes of the pieces from one index on, and `more` bytes. */
  sizeText(from: number, to: number = this.all.length, more = 0): string {
    let fixed = more;
    const lengths: string[] = [];
    for (const { size, text } of this.all.slice(from, to)) {
      if (size === undefined) lengths.push(`len(${text})`);
      else fixed += size;
    }
    return [...(fixed === 0 ? [] : [String(fixed)]), ...lengths].join(" + ") || "0";
  }

  /** Puts one piece in place of some. */
  replace(from: number, to: number, text: string): void {
    this.all.splice(from, to - from, { text, size: undefined });
  }

  /** The expression for the bytes of some pieces, behind those of `head`. */
  joinText(from = 0, to: number = this.all.length, head: readonly string[] = []): string {
    const texts = [...head];
    let packed: Chunk[] = [];
    let order: "big" | "little" | undefined;
    const flush = () => {
      if (packed.length > 0) texts.push(this.#packText(packed, order ?? "big"));
      packed = [];
      order = undefined;
    };
    for (const chunk of this.all.slice(from, to)) {
      if (chunk.code === undefined) {
        flush();
        texts.push(chunk.text);
        continue;
      }
      if (chunk.order !== undefined && order !== undefined && chunk.order !== order) flush();
      order ??= chunk.order;
      packed.push(chunk);
    }
    flush();
    const [first, second] = texts;
    if (first === undefined) return 'b""';
    if (second === undefined) return first;
    return texts.length === 2 ? `${first} + ${second}` : `b"".join((${texts.join(", ")}))`;
  }

  #packText(chunks: readonly Chunk[], order: "big" | "little"): string {
    const [only] = chunks;
    // Bytes need no call if they stand alone.
    if (chunks.length === 1 && only?.code?.endsWith("s") === true) return only.text;
    const struct = this.#file.struct(chunks.map(({ code }) => code).join(""), order);
    return `${struct}.pack(${chunks.map(({ text }) => text).join(", ")})`;
  }
}
