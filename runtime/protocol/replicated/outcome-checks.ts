import type { EntryOutcome, OutcomeCheck } from "../../../generated/log/messages.ts";

/**
 * The outcomes of this member that it has not compared with the leader's yet.
 *
 * Theory of operation. The leader answers clients when it applies an entry, so it can write that entry's digest only into a
 * later entry. Every member keeps its own digests until that check arrives. The digests are part of snapshots, so a member
 * cannot hide a difference by a snapshot and a restart. A check may repeat outcomes, because the leader can propose several
 * entries before it has applied the first of them.
 */
export class OutcomeChecks {
  #checkedIndex = 0;
  /** Oldest first. The array is replaced when outcomes leave it, and is short while the leader keeps up. */
  #unchecked: EntryOutcome[] = [];

  /** The last entry that a check has covered. */
  get checkedIndex(): number {
    return this.#checkedIndex;
  }

  get unchecked(): readonly EntryOutcome[] {
    return this.#unchecked;
  }

  /** Stands for all unchecked outcomes in the note of a single server's last answer. */
  get uncheckedDigest(): number {
    let sum = 0;
    for (const { digest } of this.#unchecked) sum = (sum + digest) >>> 0;
    return sum;
  }

  add(outcome: EntryOutcome): void {
    this.#unchecked.push(outcome);
  }

  /** The check for a leader's next entry. */
  next(appliedIndex: number): OutcomeCheck {
    const outcomes = this.#unchecked.slice(0, CHECK_OUTCOMES_MAX);
    const left = this.#unchecked[CHECK_OUTCOMES_MAX];
    return { index: left === undefined ? appliedIndex : left.index - 1, outcomes };
  }

  /** The first entry at which this member has diverged from the leader who wrote the check. */
  firstDifference(check: OutcomeCheck): number | undefined {
    let position = 0;
    for (const theirs of check.outcomes) {
      if (theirs.index <= this.#checkedIndex) continue;
      const ours = this.#unchecked[position++];
      if (ours?.index !== theirs.index) return Math.min(ours?.index ?? theirs.index, theirs.index);
      if (ours.digest !== theirs.digest) return theirs.index;
    }
    const extra = this.#unchecked[position];
    return extra !== undefined && extra.index <= check.index ? extra.index : undefined;
  }

  cover({ index }: Pick<OutcomeCheck, "index">): void {
    if (index <= this.#checkedIndex) return;
    this.#checkedIndex = index;
    const later = this.#unchecked.findIndex((outcome) => outcome.index > index);
    this.#unchecked = later < 0 ? [] : this.#unchecked.slice(later);
  }

  restore(checkedIndex: number, unchecked: readonly EntryOutcome[]): void {
    this.#checkedIndex = checkedIndex;
    this.#unchecked = [...unchecked];
  }
}

/** Keeps a check below 4 KiB. Further outcomes go into the next entries. */
const CHECK_OUTCOMES_MAX = 256;
