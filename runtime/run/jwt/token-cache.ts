import { limits } from "../limits.ts";

/** Remembers a value for the tokens that were used last, up to `limits.jwtCacheBytesMax` of them. */
export class TokenCache<Value> {
  /** When the newer half is full, it takes the place of the older one. So no token needs a time or a place in a list. */
  #newer = new Map<string, Value>();
  #older = new Map<string, Value>();
  #newerBytes = 0;

  get(token: string): Value | undefined {
    const newer = this.#newer.get(token);
    if (newer !== undefined) return newer;
    const older = this.#older.get(token);
    if (older !== undefined) this.set(token, older);
    return older;
  }

  set(token: string, value: Value): void {
    if (this.#newerBytes + token.length > limits.jwtCacheBytesMax / 2) {
      this.#older = this.#newer;
      this.#newer = new Map();
      this.#newerBytes = 0;
    }
    this.#newer.set(token, value);
    this.#newerBytes += token.length;
  }
}
