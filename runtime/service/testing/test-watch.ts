import type { EntryChanges } from "../../protocol/replicated/entry-changes.ts";
import { StateMachineFault } from "./fault.ts";
import type { QueryRun } from "./test-member.ts";

/** A watch of a test. It has its answers as soon as the call that caused them has resolved, and skips none. */
export interface TestWatch<Answer> {
  /**
   * The first answer and each different one since, oldest first. Throws `RequestError` once the query was refused. In the short
   * form a watch recovers like a subscription, and then has the answers since its recovery.
   */
  readonly answers: readonly Answer[];
  /** The last of `answers`. */
  readonly latest: Answer;
  close(): void;
}

/** Runs its query after every entry, and so finds changes that a real watch would miss. */
export class Watch<Answer> implements TestWatch<Answer> {
  readonly close: () => void;
  readonly #run: () => QueryRun;
  readonly #answerOf: (run: QueryRun) => Answer;
  readonly #recovers: boolean;
  #runs: QueryRun[];
  /** The last run that a server would have made. */
  #last: QueryRun;

  constructor(
    first: QueryRun,
    run: () => QueryRun,
    answerOf: (run: QueryRun) => Answer,
    close: () => void,
    recovers: boolean,
  ) {
    this.#recovers = recovers;
    this.#runs = [first];
    this.#last = first;
    this.#run = run;
    this.#answerOf = answerOf;
    this.close = close;
  }

  get answers(): readonly Answer[] {
    return this.#runs.map(this.#answerOf);
  }

  get latest(): Answer {
    return this.#answerOf(this.#last);
  }

  entryApplied(changes: EntryChanges): void {
    const last = this.#last;
    if (last.answer === undefined && !this.#recovers) return;
    const run = this.#run();
    if (last.answer === undefined) {
      [this.#last, this.#runs] = [run, [run]];
      return;
    }
    const isSame = run.answer !== undefined && Buffer.compare(run.answer, last.answer) === 0;
    if (meets(changes, last.dependencies)) {
      this.#last = run;
      if (!isSame) this.#runs.push(run);
    } else if (!isSame) {
      const [read, changed] = [last.dependencies.map(({ topic }) => topic), [...changes.topics.keys()]].map((topics) =>
        JSON.stringify([...new Set(topics)]),
      );
      throw new StateMachineFault(
        `the answer of a watched query has changed, but its watchers would not hear of it: the query depends on ${read}, ` +
          `and the entry has changed ${changed}. Add a call of changed() or dependOn(), or correct its keys`,
      );
    }
  }
}

function meets({ hasCalls, topics }: EntryChanges, dependencies: QueryRun["dependencies"]): boolean {
  if (dependencies.length === 0) return hasCalls;
  return dependencies.some(({ topic, from, to }) => {
    const keys = topics.get(topic);
    if (keys === undefined) return topics.has(topic);
    return [...keys].some((key) => key >= (from ?? key) && key <= (to ?? key));
  });
}
