import { withMethods } from "../shared/shell/check-options.ts";

/** Groups items by their `AbortSignal`. Each signal gets one listener, because Node warns of more than ten. */
export class AbortGroups<Item> {
  readonly #groups = new Map<AbortSignal, Set<Item>>();
  readonly #listener: (event: Event) => void;

  constructor(aborted: (items: Iterable<Item>, reason: unknown) => void) {
    this.#listener = ({ target }) => {
      const signal = target as AbortSignal;
      aborted(this.#groups.get(signal) ?? [], signal.reason);
    };
  }

  /** Returns a function that takes the item out of its group. */
  watch(signal: AbortSignal, item: Item): () => void {
    withMethods("signal", signal, ["addEventListener"]);
    const group = this.#groups.get(signal) ?? new Set();
    if (group.size === 0) signal.addEventListener("abort", this.#listener);
    this.#groups.set(signal, group.add(item));
    return () => {
      group.delete(item);
      if (group.size > 0) return;
      this.#groups.delete(signal);
      signal.removeEventListener("abort", this.#listener);
    };
  }
}
