import type { EndReason, LogRecord, WorkPolicy } from "../../../generated/log/messages.ts";
import type { Extend, ExtensionMessage } from "../../../generated/work-extension/messages.ts";
import type { MachineEvents } from "./machine-events.ts";
import type { OutcomeDigest } from "./outcome-digest.ts";
import type { PresentEntry } from "./present-entry.ts";
import type { AttemptEnded } from "./state-effect.ts";
import type { SessionInfo } from "./state-machine.ts";
import { type Piece, pauseAfter } from "./work-piece.ts";
import type { WorkQueue } from "./work-queue.ts";

type Report = LogRecord & { readonly type: "FinishWork" };

/** What `WorkAttempts` needs from the replicated state. */
export interface AttemptParts {
  readonly entry: PresentEntry;
  readonly work: WorkQueue;
  readonly events: MachineEvents;
  readonly digest: OutcomeDigest;
}

/**
 * Ends the attempts at jobs: by the worker's report, by the time limit, or with the worker's
 * session. A piece that is not cancelled ends in one call of `workDone` that returns, or in one call of `workFailed`.
 */
export class WorkAttempts {
  readonly #parts: AttemptParts;

  constructor(parts: AttemptParts) {
    this.#parts = parts;
  }

  /** Whether a report is about the running attempt, and comes from a session that may end it. */
  counts({ sessionId, workId, attempt, isGateway }: Report): boolean {
    const piece = this.#parts.work.get(workId);
    if (piece?.policy === undefined || piece.begun !== attempt) return false;
    return piece.stage === "Taken" ? isGateway : piece.stage === "Held" && piece.holder === sessionId;
  }

  /** Applies a report that counts. */
  finish({ workId, outcome }: Report, worker: SessionInfo): void {
    const { work, events } = this.#parts;
    const piece = work.get(workId) as Piece;
    if (outcome.type === "Returned") {
      // Otherwise the piece would come straight back to the worker that does not want it.
      if (piece.stage === "Held") work.routes.silence(worker.sessionId);
      this.#handBack(piece);
      return;
    }
    piece.lost = 0;
    work.routes.clearOfSuspicion(piece);
    const problem = outcome.type === "Failed" ? outcome.problem : events.workDone(piece, outcome.result, worker);
    if (problem !== undefined) {
      this.#fail(piece, problem);
      return;
    }
    this.#ended(piece, "done", undefined);
    work.cancel(workId);
  }

  /** Gives an attempt more time if the sender of `report` may end it. Returns the answer. */
  extend(report: Report, { workId, attempt, timeout }: Extend): ExtensionMessage {
    if (!this.counts({ ...report, workId, attempt })) return { type: "Over" };
    const { work, entry } = this.#parts;
    const extended = work.extend(work.get(workId) as Piece, timeout);
    entry.effects.push({ type: "extended", sessionId: report.sessionId, attempt: extended });
    // More is left only if an operator has set the time back.
    return { type: "Extended", timeout: Math.min(extended.endsAtUnixMs - entry.atUnixMs, 2 ** 32 - 1) };
  }

  /** Notes a report that came too late. It decides nothing, but it shows that the piece has not killed its worker. */
  lateReport({ workId, attempt }: Report): void {
    const { work } = this.#parts;
    const piece = work.get(workId);
    if (piece === undefined || piece.lost === 0) return;
    const isRunning = piece.stage === "Held" || piece.stage === "Taken";
    if (attempt !== piece.begun - (isRunning ? 1 : 0)) return;
    piece.lost = 0;
    if (piece.stage === "Waiting") work.requeue(piece, 0);
    else work.routes.clearOfSuspicion(piece);
  }

  /** Ends the delays and attempts whose time is over. */
  passDeadlines(countMax: number): void {
    const { work } = this.#parts;
    for (let count = 0; count < countMax; count++) {
      const piece = work.takeDue();
      if (piece === undefined) return;
      if (piece.stage === "Delayed") {
        work.requeue(piece, 0);
        continue;
      }
      if (piece.stage === "Held" && piece.holder !== undefined) work.routes.silence(piece.holder);
      this.#lose(piece, `the worker has not reported within ${piece.policy?.timeoutMs} ms`);
    }
  }

  /** A worker that can report, and closes in good order, has reported on all that it has begun. */
  sessionEnded(session: SessionInfo, reason: EndReason): void {
    const { work } = this.#parts;
    const hasReported = reason === "ClientShutdown" && work.routes.loadOf(session.sessionId)?.way === "pushed";
    for (const piece of work.sessionEnded(session)) {
      // `workFailed` of an earlier piece may have cancelled this one.
      if (work.get(piece.workId) === undefined) continue;
      if (hasReported) this.#handBack(piece);
      else this.#lose(piece, `the worker's session has ended (${reason})`);
    }
  }

  #handBack(piece: Piece): void {
    piece.begun -= 1;
    this.#parts.work.requeue(piece, 0);
  }

  #lose(piece: Piece, problem: string): void {
    piece.lost += 1;
    this.#fail(piece, problem);
  }

  #fail(piece: Piece, problem: string): void {
    const { work, events } = this.#parts;
    const policy = piece.policy as WorkPolicy;
    if (piece.begun < policy.attemptsMax) {
      this.#ended(piece, "retried", problem);
      work.requeue(piece, pauseAfter(piece.begun, policy));
      return;
    }
    this.#ended(piece, "failed", problem);
    work.failedCount += 1;
    work.cancel(piece.workId);
    events.workFailed(piece, problem);
  }

  #ended({ workId, begun, capability }: Piece, outcome: AttemptEnded["outcome"], problem: string | undefined): void {
    const { digest, entry } = this.#parts;
    digest.attemptEnded(workId, begun, outcome);
    entry.effects.push({ type: "attemptEnded", workId, attempt: begun, capability, outcome, problem });
  }
}
