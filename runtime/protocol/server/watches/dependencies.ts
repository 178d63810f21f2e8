import { type Interval, Intervals } from "../../collections/intervals.ts";
import type { EntryChanges } from "../../replicated/entry-changes.ts";

/** A part of the state that a query has read: the keys of a topic between two bounds, which are included. */
export interface Dependency {
  readonly topic: string;
  readonly from: string;
  readonly to: string | undefined;
}

/** Finds the readers that a change affects, in time that does not depend on the number of other readers. */
export class Dependencies<Reader> {
  readonly #topics = new Map<string, Intervals<Reader>>();
  readonly #intervals = new Map<Reader, readonly (readonly [topic: string, Interval<Reader>])[]>();
  readonly #ofEverything = new Set<Reader>();

  /** Adds a reader that is not present. A reader without dependencies depends on every call of the state machine. */
  add(reader: Reader, dependencies: readonly Dependency[]): void {
    if (dependencies.length === 0) {
      this.#ofEverything.add(reader);
      return;
    }
    const intervals = dependencies.map(({ topic, from, to }) => {
      const readers = this.#topics.get(topic) ?? new Intervals();
      this.#topics.set(topic, readers);
      return [topic, readers.add(from, to, reader)] as const;
    });
    this.#intervals.set(reader, intervals);
  }

  delete(reader: Reader): void {
    this.#ofEverything.delete(reader);
    for (const [topic, interval] of this.#intervals.get(reader) ?? []) {
      const readers = this.#topics.get(topic);
      readers?.delete(interval);
      if (readers?.isEmpty === true) this.#topics.delete(topic);
    }
    this.#intervals.delete(reader);
  }

  /** Removes and returns the readers that the changes affect. */
  take({ hasCalls, topics }: EntryChanges): ReadonlySet<Reader> {
    const taken = new Set(hasCalls ? this.#ofEverything : undefined);
    if (taken.size > 0) this.#ofEverything.clear();
    for (const [topic, keys] of topics) {
      for (const key of keys ?? [undefined]) {
        const readers = this.#topics.get(topic);
        if (readers === undefined) break;
        for (const reader of readers.find(key)) {
          taken.add(reader);
          this.delete(reader);
        }
      }
    }
    return taken;
  }

  /** Removes and returns every reader. */
  takeAll(): ReadonlySet<Reader> {
    const taken = new Set([...this.#ofEverything, ...this.#intervals.keys()]);
    this.#topics.clear();
    this.#intervals.clear();
    this.#ofEverything.clear();
    return taken;
  }
}
