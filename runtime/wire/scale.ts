import { invalidValue, outOfRange } from "./wire-error.ts";

/** Converts between the raw number on the wire and the physical value that programs see. All languages compute the same bits. */
export class Scale {
  readonly #times: number;
  readonly #plus: number;
  readonly #over: number;
  readonly #min: number;
  readonly #max: number;

  /** The physical value is `(raw * times + plus) / over`. Encoders write the raw numbers from `min` to `max`. */
  constructor(times: number, plus: number, over: number, min: number, max: number) {
    this.#times = times;
    this.#plus = plus;
    this.#over = over;
    this.#min = min;
    this.#max = max;
  }

  /** The physical value that a decoder gives for a raw number. It does not check that the type has this number. */
  fromRaw(raw: number): number {
    return (raw * this.#times + this.#plus) / this.#over;
  }

  /**
   * The raw number that an encoder writes for a physical value. It rounds to the nearest, with ties away from 0. For a
   * decoded value it is the number that the frame had. Throws WireError for NaN, infinities and values that are out of
   * range.
   */
  toRaw(value: number, path = "value", offset = 0): number {
    if (!Number.isFinite(value)) throw invalidValue(path, offset, value, "a finite number");
    const below = Math.floor((value * this.#over - this.#plus) / this.#times);
    // The quotient would miss halves such as 1.005, whose double is a little less.
    const half = this.fromRaw(below + 0.5);
    const isAbove = value === half ? below >= 0 : value > half === this.#times > 0;
    const raw = below + (isAbove ? 1 : 0);
    if (raw >= this.#min && raw <= this.#max) return raw;
    const limit = this.fromRaw(raw < this.#min ? this.#min : this.#max);
    throw outOfRange(path, offset, value, `the ${value < limit ? "smallest" : "largest"} is ${limit}`);
  }
}
