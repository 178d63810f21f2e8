import type { ServerMessage } from "../../../generated/protocol/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import type {
  AppliedEntry,
  ReplicatedState,
  StateEffect,
} from "../../../runtime/protocol/replicated/replicated-state.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";

interface Begun {
  readonly index: number;
  readonly epoch: number;
  readonly atUnixMs: number;
  readonly endsAtUnixMs: number;
  readonly isTaken: boolean;
  /** Whether it is the only job that its worker can hold. */
  readonly isAlone: boolean;
  /** Whether a leader has sent it, or has recalled it. */
  isTold: boolean;
}

/**
 * Checks that an attempt without a report counts only if its worker could have run it, in format 2. `DecisionChecks`
 * does the same in format 3.
 */
export class FairAttemptChecks {
  readonly #replicated: ReplicatedState;
  readonly #world: World;
  readonly #begun = new Map<number, Begun>();
  #last = { epoch: 0, atUnixMs: 0 };
  /** The time of the last entry of an earlier leader. The present leader was not elected before that. */
  #outageUnixMs = 0;
  /** The time of the first timer after each entry. */
  readonly #timersAfter = new Map<number, number | undefined>();

  constructor(replicated: ReplicatedState, world: World) {
    this.#replicated = replicated;
    this.#world = world;
  }

  said(message: ServerMessage): void {
    for (const item of message.type === "Batch" ? message.items : [message]) {
      // A leader that is always slower than the time limit finally sends the job with a timeout of 0. That counts too.
      const isTold = item.type === "WorkRequest" && (item.timeout !== 0 || item.payload.length > 0);
      const begun = isTold ? this.#begun.get(item.workId) : undefined;
      if (begun !== undefined) begun.isTold = true;
    }
  }

  committed(entry: AppliedEntry, effects: readonly StateEffect[]): void {
    const { index, epoch = 0, proposedAt: atUnixMs, records } = entry;
    if (epoch !== this.#last.epoch) this.#outageUnixMs = this.#last.atUnixMs;
    this.#last = { epoch, atUnixMs };
    this.#timersAfter.set(index, this.#replicated.nextTimerUnixMs);
    if (this.#replicated.service.format > 2) {
      this.#begun.clear();
      return;
    }
    for (const effect of effects) {
      if (effect.type === "assigned") {
        const { workId, endsAtUnixMs } = effect.attempt;
        const heldMax = this.#replicated.work.routes.loadOf(effect.sessionId)?.heldMax;
        const isTaken = this.#replicated.work.get(workId)?.stage === "Taken";
        this.#begun.set(workId, {
          index,
          epoch,
          atUnixMs,
          endsAtUnixMs,
          isTaken,
          isAlone: heldMax === 1,
          isTold: false,
        });
      } else if (effect.type === "attemptEnded") {
        const isReported = records.some((record) => record.type === "FinishWork" && record.workId === effect.workId);
        if (!isReported) this.#lost(effect.workId, entry);
      }
    }
  }

  #lost(workId: number, { index, records }: AppliedEntry): void {
    const begun = this.#begun.get(workId);
    const { epoch, atUnixMs } = this.#last;
    // Not checked: an attempt that starts and ends in one entry, and one that is near the limit of its grace time.
    if (
      begun === undefined ||
      begun.atUnixMs === atUnixMs ||
      atUnixMs - begun.endsAtUnixMs >= limits.workGraceMaxMs / 2
    )
      return;
    const isOverdue = atUnixMs >= begun.endsAtUnixMs;
    const proposedAfter = this.#world.consensus.log[index - 1]?.proposedAfter ?? 0;
    const hasDueTimer = (this.#timersAfter.get(proposedAfter) ?? Number.POSITIVE_INFINITY) <= atUnixMs;
    // A command must not see an overdue timer, so all due deadlines are handled before it, also those of attempts.
    if (isOverdue && hasDueTimer && records.some(({ type }) => type === "Commands")) return;
    if (begun.epoch !== epoch) {
      // The time of entries may run at half speed, and may not have moved since the attempt began.
      const isTooEarly = atUnixMs - this.#outageUnixMs < limits.workGraceMinMs / 2;
      check(!(begun.isTaken && isOverdue && isTooEarly && begun.atUnixMs < this.#outageUnixMs), "fair attempt", () => {
        return `the time limit of job ${workId} ends ${atUnixMs - this.#outageUnixMs} ms after a change of leaders`;
      });
    } else if (begun.index <= proposedAfter) {
      // A leader that applies slowly may propose an entry before it knows of the attempt.
      check(begun.isTold || !(begun.isTaken || (begun.isAlone && !isOverdue)), "fair attempt", () => {
        return `an attempt at job ${workId} counts, and its leader has never sent it: ${JSON.stringify(begun)}`;
      });
    }
    this.#world.count("attempt lost");
  }
}
