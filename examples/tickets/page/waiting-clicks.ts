import type { Buy, Hold, Release } from "../generated/types.ts";

export type Command = Hold | Buy | Release;

/** A command with the key that makes it safe to send again. */
export interface Click {
  readonly command: Command;
  readonly idempotencyKey: string;
}

/** The clicks that have no answer yet, at most one for each seat. The tab stores them, so that a reload loses none. */
export class WaitingClicks {
  readonly #storageKey: string;
  readonly #bySeat: Map<string, Click>;

  constructor(customer: string) {
    this.#storageKey = `clicks of ${customer}`;
    this.#bySeat = new Map(JSON.parse(sessionStorage.getItem(this.#storageKey) ?? "[]"));
  }

  get all(): readonly Click[] {
    return [...this.#bySeat.values()];
  }

  get seats(): ReadonlySet<string> {
    return new Set(this.#bySeat.keys());
  }

  /** Returns `undefined` if the seat already has a waiting click. */
  add(command: Command): Click | undefined {
    if (this.#bySeat.has(command.seat)) return undefined;
    const click = { command, idempotencyKey: crypto.randomUUID() };
    this.#bySeat.set(command.seat, click);
    this.#save();
    return click;
  }

  remove({ command }: Click): void {
    this.#bySeat.delete(command.seat);
    this.#save();
  }

  #save(): void {
    sessionStorage.setItem(this.#storageKey, JSON.stringify([...this.#bySeat]));
  }
}
