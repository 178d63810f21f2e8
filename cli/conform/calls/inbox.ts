/** A conversation has gone another way than it must. */
export class Deviation extends Error {
  override readonly name = "Deviation";
}

/** Holds what has arrived, until a conversation expects it. */
export class Inbox<Item> {
  readonly items: Item[] = [];
  readonly #timeoutMs: number;
  #changed = Promise.withResolvers<void>();
  #failure: { readonly error: unknown } | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  add(item: Item): void {
    this.items.push(item);
    this.#notify();
  }

  /** Nothing more will arrive. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#notify();
  }

  /** Waits for the first item that fits, and removes it. `what` names it in the error. */
  async take(what: string, fits: (item: Item) => boolean = () => true): Promise<Item> {
    const timeout = Promise.withResolvers<never>();
    const late = () => timeout.reject(new Deviation(`waited ${this.#timeoutMs / 1000} s for ${what}`));
    const timer = setTimeout(late, this.#timeoutMs);
    try {
      for (;;) {
        const index = this.items.findIndex(fits);
        if (index >= 0) return this.items.splice(index, 1)[0] as Item;
        if (this.#failure !== undefined) throw this.#failure.error;
        await Promise.race([this.#changed.promise, timeout.promise]);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  #notify(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
