import type { EntryChanges } from "../replicated/entry-changes.ts";
import type { RuleReader } from "../replicated/state-machine.ts";
import { Dependencies, type Dependency } from "./watches/dependencies.ts";

/**
 * Remembers the rows that a service's rules have read for each subject, so that a change finds the subjects that it
 * affects.
 */
export class RuleReads<Subject> {
  readonly #dependencies = new Dependencies<Subject>();
  readonly #known = new Map<Subject, readonly Dependency[]>();

  /** Runs rules, and records the rows that they read in place of their earlier reads for this subject. */
  note<Verdict>(subject: Subject, run: (reader: RuleReader) => Verdict): Verdict {
    const read: Dependency[] = [];
    let count = 0;
    const dependOn: RuleReader["dependOn"] = (topic, { from = "", to } = {}) => {
      if (++count <= READS_MAX) read.push({ topic, from, to });
      else if (!read.some((one) => one.topic === topic && one.from === "" && one.to === undefined))
        read.push({ topic, from: "", to: undefined });
    };
    try {
      return run({ dependOn });
    } finally {
      this.#replace(subject, read);
    }
  }

  delete(subject: Subject): void {
    if (this.#known.delete(subject)) this.#dependencies.delete(subject);
  }

  /** Forgets and returns the subjects that the changes concern. */
  take(changes: EntryChanges): Iterable<Subject> {
    if (this.#known.size === 0) return NONE;
    const taken = this.#dependencies.take(changes);
    for (const subject of taken) this.#known.delete(subject);
    return taken;
  }

  #replace(subject: Subject, read: readonly Dependency[]): void {
    const known = this.#known.get(subject) ?? NONE;
    if (known.length === read.length && known.every((one, at) => isSame(one, read[at] as Dependency))) return;
    this.delete(subject);
    if (read.length === 0) return;
    this.#known.set(subject, read);
    this.#dependencies.add(subject, read);
  }
}

function isSame(one: Dependency, other: Dependency): boolean {
  return one.topic === other.topic && one.from === other.from && one.to === other.to;
}

const NONE: readonly never[] = [];
/** Further reads count as reads of their whole tables, which bounds the memory for one subject. */
const READS_MAX = 8;
