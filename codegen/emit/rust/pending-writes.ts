import { plus } from "./expressions.ts";
import type { Lines } from "./rust-text.ts";

/** Bytes as an expression. Their size is a number, or an expression. */
export interface Write {
  bytes: string;
  readonly size: number | string;
}

/**
 * The writes that an encoder has reached but not printed yet. Holding them back joins those of a fixed size, which then need one check
 * of the vector's capacity. It also lets a length be written before the bytes that it counts, so that a varint does not move them.
 */
export class PendingWrites {
  #writes: Write[] = [];

  /** The offset in the frame after all of them. */
  get here(): string {
    const sizes = this.#writes.map(({ size }) => size);
    const fixed = sizes.reduce<number>((sum, size) => sum + (typeof size === "number" ? size : 0), 0);
    return plus(["out.offset()", ...sizes.filter((size) => typeof size === "string")].join(" + "), fixed);
  }

  /**
   * Whether the limit of pending writes is reached. There is a limit because every offset expression includes all pending
   * sizes.
   */
  get isFull(): boolean {
    return this.#writes.length >= 16 || this.#writes.filter(({ size }) => typeof size === "string").length > 2;
  }

  get isFixed(): boolean {
    return this.#writes.every(({ size }) => typeof size === "number");
  }

  add(write: Write): void {
    this.#writes.push(write);
  }

  has(write: Write): boolean {
    return this.#writes.includes(write);
  }

  /** Prints the pending writes that precede `write`, and forgets `write` itself. */
  flushBefore(write: Write): Lines {
    const index = this.#writes.indexOf(write);
    const after = this.#writes.splice(index).slice(1);
    const lines = this.flush();
    this.#writes = after;
    return lines;
  }

  flush(): Lines {
    const groups: Write[][] = [];
    for (const write of this.#writes.splice(0)) {
      const last = groups.at(-1);
      if (typeof write.size === "number" && typeof last?.[0]?.size === "number") last.push(write);
      else groups.push([write]);
    }
    return groups.map((group) => {
      const parts = group.map(({ bytes }) => bytes).join(", ");
      if (group.length === 1) return `out.put(${parts});`;
      return `out.put_all::<${group.reduce((sum, { size }) => sum + Number(size), 0)}>(&[${parts}]);`;
    });
  }
}
