/** What one log entry has changed in the application's state. This data exists for watches, and is never stored. */
export interface EntryChanges {
  /** Whether the entry has called the state machine, which may then have changed anything. */
  readonly hasCalls: boolean;
  /** The topics of `context.changed`, each with its changed keys, or with `undefined` if the whole topic has changed. */
  readonly topics: ReadonlyMap<string, ReadonlySet<string> | undefined>;
}

/**
 * Collects the changes of the present entry. It groups them by topic only on demand, because often there are no
 * watches.
 */
export class ChangeCollector {
  hasCalls = false;
  #topics = new Map<string, Set<string> | undefined>();
  /** The changes that are not in `#topics` yet, as alternating topics and keys. */
  #listed: (string | undefined)[] = [];
  #keysLength = 0;

  /** A live view of the changes of the current entry. */
  readonly collected: EntryChanges = Object.defineProperties({} as EntryChanges, {
    hasCalls: { enumerable: true, get: () => this.hasCalls },
    topics: { enumerable: true, get: () => this.#sorted() },
  });

  begin(): void {
    this.hasCalls = false;
    this.#keysLength = 0;
    if (this.#topics.size > 0) this.#topics = new Map();
    if (this.#listed.length > 0) this.#listed = [];
  }

  add(topic: string, key: string | undefined): void {
    if (typeof topic !== "string" || (key !== undefined && typeof key !== "string")) {
      throw new TypeError(
        `a topic and its key must be strings, not ${typeof (typeof topic === "string" ? key : topic)}`,
      );
    }
    this.#keysLength += key?.length ?? 0;
    if (this.#listed.push(topic, this.#keysLength > KEYS_LENGTH_MAX ? undefined : key) >= LISTED_MAX) this.#sorted();
  }

  #sorted(): EntryChanges["topics"] {
    const topics = this.#topics;
    const listed = this.#listed;
    this.#listed = [];
    for (let at = 0; at < listed.length; at += 2) {
      const topic = listed[at] as string;
      const key = listed[at + 1];
      if (key === undefined || topics.get(topic)?.size === KEYS_MAX) topics.set(topic, undefined);
      else if (topics.has(topic)) topics.get(topic)?.add(key);
      else topics.set(topic, new Set([key]));
    }
    return topics;
  }
}

/** Bounds the memory for an entry that names the same changes again and again. */
const LISTED_MAX = 64 * 1024;
/** With more changed keys the whole topic counts as changed, so that an entry which changes all rows needs no heap for each. */
const KEYS_MAX = 16 * 1024;
/** Like `KEYS_MAX`, for keys that are few but long: the total characters of an entry's keys. */
const KEYS_LENGTH_MAX = 1024 * 1024;
