import type { FramePart } from "../interpret/frame-part.ts";
import type { Plain } from "../model/model.ts";

/** The raw numbers and bytes of a frame, by the paths of its reading. */
export class WireFacts {
  readonly #frame: Uint8Array;
  readonly #parts: readonly FramePart[];
  readonly #byPath: ReadonlyMap<string, readonly FramePart[]>;

  constructor(frame: Uint8Array, parts: readonly FramePart[]) {
    this.#frame = frame;
    this.#parts = parts;
    const byPath = new Map<string, FramePart[]>();
    for (const part of parts) {
      const others = byPath.get(part.path);
      if (others === undefined) byPath.set(part.path, [part]);
      else others.push(part);
    }
    this.#byPath = byPath;
  }

  /** The byte at which a value begins. */
  byteOf(path: string): number | undefined {
    const part = this.#byPath.get(path)?.[0] ?? this.#inside(path)[0];
    return part === undefined ? undefined : part.bit >> 3;
  }

  numberOf(path: string): bigint | undefined {
    return this.#byPath.get(path)?.find(({ number }) => number !== undefined)?.number;
  }

  /** The tag of the message or case at a path, as a number or text, and as the text of its bytes. */
  tagsOf(path: string): readonly Plain[] {
    const isOutermost = path === "frame";
    const part = this.#parts.find((one) => {
      const isHere = isOutermost ? one.path.startsWith("frame.") : one.path === path || one.path === `${path}.tag`;
      return one.tag !== undefined && isHere;
    });
    return part?.tag === undefined ? [] : [part.tag, Buffer.from(part.bytes).toString("latin1")];
  }

  /** Whether a value has these bytes, with or without the length before them. */
  hasBytes(path: string, bytes: Uint8Array): boolean {
    const parts = this.#inside(path);
    const last = parts.at(-1);
    if (last === undefined) return false;
    return parts.slice(0, 2).some(({ bit }) => {
      const whole = this.#frame.subarray(bit >> 3, Math.ceil((last.bit + last.bitCount) / 8));
      return Buffer.compare(whole, bytes) === 0;
    });
  }

  #inside(path: string): readonly FramePart[] {
    return this.#parts.filter((part) => {
      return part.path === path || part.path.startsWith(`${path}.`) || part.path.startsWith(`${path}[`);
    });
  }
}
