import { setTimeout as sleep } from "node:timers/promises";
import type { MemberId } from "../../protocol/index.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import type { StorageMarks } from "../../storage/engine/consensus.ts";

/** `tight`: good enough to keep the leadership, but not to take it. This margin keeps two members from taking turns. */
export type StorageHealth = "good" | "tight" | "full" | "damaged";

/** Whether a member with this storage should lead only if no other member can. */
export function isBad(health: StorageHealth | undefined): boolean {
  return health === "full" || health === "damaged";
}

export interface HandoverOptions {
  readonly marks: StorageMarks;
  health(): StorageHealth;
  isLeader(): boolean;
  /** Resolves with the new leader, which is not among `avoided`. */
  move(avoided: readonly MemberId[]): Promise<MemberId>;
  onProblem(problem: string): void;
}

/**
 * Moves the leadership away from a member whose storage is full, damaged or gone, because the leader's disk limits the tables
 * of all members. Each member marks itself unless its storage is good, and the leader invites only members without a mark.
 */
export class StorageHandover {
  readonly #options: HandoverOptions;
  readonly #stopping = new AbortController();
  /** `undefined` if it is unknown, because an earlier process or a failed request may have written the mark. */
  #isMarked: boolean | undefined;
  #reported: string | undefined;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  /** Runs until `stop`, and never rejects. */
  async run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      // The engine reports the failures of its store.
      const pauseMs = await this.#step().catch(() => CHECK_MS);
      await sleep(pauseMs, undefined, { signal, ref: false }).catch(() => {});
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Returns the pause that should follow. */
  async #step(): Promise<number> {
    const { marks, isLeader, move } = this.#options;
    const health = this.#options.health();
    await this.#mark(health !== "good");
    if (!isBad(health) || !isLeader()) {
      this.#reported = undefined;
      return CHECK_MS;
    }
    // A member with a mark would have the same problem as this one, or get it soon.
    const avoided = await marks.read();
    try {
      this.#report(`this member's storage is ${health}, so ${await move(avoided)} leads now`);
      return CHECK_MS;
    } catch (error) {
      this.#report(`this leader's storage is ${health}, and no healthy member takes over: ${textOfThrown(error)}`);
      return RETRY_MS;
    }
  }

  async #mark(isMarked: boolean): Promise<void> {
    if (isMarked === this.#isMarked) return;
    this.#isMarked = undefined;
    await this.#options.marks.post(isMarked);
    this.#isMarked = isMarked;
  }

  #report(problem: string): void {
    if (problem !== this.#reported && !this.#stopping.signal.aborted) this.#options.onProblem(problem);
    this.#reported = problem;
  }
}

/** How long the other members have to answer and to take over. */
export const MOVE_TIMEOUT_MS = 3_000;
const CHECK_MS = 500;
/** An invitation that fails holds commands back for a second. */
const RETRY_MS = 5_000;
