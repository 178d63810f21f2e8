/**
 * A map whose idle values stay until it has doubled. It suits counters that return to zero after each request, because V8
 * keeps rebuilding a map that gains and loses a key each time.
 */
export class SweptMap<Key, Value> extends Map<Key, Value> {
  readonly #isIdle: (value: Value) => boolean;
  #sweepAtSize = SWEEP_SIZE_MIN;

  constructor(isIdle: (value: Value) => boolean) {
    super();
    this.#isIdle = isIdle;
  }

  override set(key: Key, value: Value): this {
    if (this.size >= this.#sweepAtSize) {
      for (const [otherKey, other] of this) if (this.#isIdle(other)) this.delete(otherKey);
      this.#sweepAtSize = Math.max(SWEEP_SIZE_MIN, 2 * this.size);
    }
    return super.set(key, value);
  }
}

const SWEEP_SIZE_MIN = 256;
