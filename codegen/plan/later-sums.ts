/** Emits the checksums of a sequence when all of its other bytes are written. A checksum comes after the ones that it covers. */
export class LaterSums {
  readonly #overEarlier: (() => void)[] = [];
  readonly #overLater: (() => void)[] = [];

  get isEmpty(): boolean {
    return this.#overEarlier.length + this.#overLater.length === 0;
  }

  /** `from`: the first part that the checksum covers; `undefined` if it covers all that follow it. */
  add(from: string | undefined, emit: () => void): void {
    if (from === undefined) this.#overLater.unshift(emit);
    else this.#overEarlier.push(emit);
  }

  emit(): void {
    for (const emit of [...this.#overEarlier, ...this.#overLater]) emit();
  }
}
