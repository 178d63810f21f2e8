import type { CommandMessage, ResultMessage } from "../generated/messages.ts";

/** One command of this tab. */
export interface Change {
  readonly command: CommandMessage;
  readonly sentAt: number;
  /** How long the answer took; `undefined` while the command waits. */
  tookMs?: number;
  /** Why the command was not applied. */
  problem?: string;
}

/** The commands of this tab, and whether the board has applied each of them once. */
export class OwnChanges {
  readonly waiting: Set<Change> = new Set();
  /** The newest ones, oldest first. */
  readonly newest: Change[] = [];
  applied = 0;
  slowestMs = 0;
  readonly #submit: (command: CommandMessage) => Promise<ResultMessage>;
  /** The board numbers the changes of each session. */
  #firstNumber = Number.POSITIVE_INFINITY;
  #lastNumber = 0;

  constructor(submit: (command: CommandMessage) => Promise<ResultMessage>) {
    this.#submit = submit;
  }

  /** A lost change would leave the numbers too few for the answers, and one that was applied twice would leave a gap. */
  get isExact(): boolean {
    return this.applied === 0 || this.waiting.size > 0 || this.#lastNumber - this.#firstNumber + 1 === this.applied;
  }

  /** The changes that wait longer than a server needs, so that a page need not show each of them for a blink. */
  get late(): readonly Change[] {
    const now = performance.now();
    return [...this.waiting].filter(({ sentAt }) => now - sentAt > LATE_MS);
  }

  /** Starts the count again, because a new session's changes are numbered from 1. */
  countAnew(): void {
    this.applied = 0;
    this.#firstNumber = Number.POSITIVE_INFINITY;
    this.#lastNumber = 0;
  }

  /** Sends a command. Resolves when it has an answer, whatever that is. */
  async make(command: CommandMessage): Promise<Change> {
    const change: Change = { command, sentAt: performance.now() };
    this.waiting.add(change);
    this.newest.push(change);
    if (this.newest.length > SHOWN_MAX) this.newest.shift();
    try {
      const { changes } = await this.#submit(command);
      this.applied += 1;
      this.#firstNumber = Math.min(this.#firstNumber, changes);
      this.#lastNumber = Math.max(this.#lastNumber, changes);
    } catch (error) {
      change.problem = error instanceof Error ? error.message : String(error);
    }
    change.tookMs = performance.now() - change.sentAt;
    this.slowestMs = Math.max(this.slowestMs, change.tookMs);
    this.waiting.delete(change);
    return change;
  }
}

const LATE_MS = 400;
const SHOWN_MAX = 160;
