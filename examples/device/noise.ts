import { Transform } from "node:stream";

/** One direction of a bad cable. It damages about one byte in a hundred, and the same bytes for the same seed. */
export class Noise extends Transform {
  readonly counts: Record<"lost" | "flipped" | "stray", number> = { lost: 0, flipped: 0, stray: 0 };
  #state: number;

  constructor(seed: number) {
    super();
    this.#state = seed;
  }

  override _transform(chunk: Uint8Array, _encoding: string, done: (error: null, chunk: Uint8Array) => void): void {
    done(null, Uint8Array.from([...chunk].flatMap((byte) => this.#damaged(byte))));
  }

  #damaged(byte: number): readonly number[] {
    const fault = (["lost", "flipped", "stray"] as const)[this.#below(300)];
    if (fault === undefined) return [byte];
    this.counts[fault]++;
    if (fault === "lost") return [];
    return fault === "flipped" ? [byte ^ (1 << this.#below(8))] : [this.#below(256), byte];
  }

  #below(limit: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }
}
