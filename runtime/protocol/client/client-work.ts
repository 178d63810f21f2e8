import type { WorkId, WorkOutcome, WorkRequest } from "../../../generated/protocol/messages.ts";
import { isRequestError, RequestError, type SessionError } from "../shared/errors.ts";
import { cancelNotice, recallNotice } from "../shared/work-notices.ts";
import { Call, ownCallId } from "./call.ts";
import { tooLargeError } from "./call-errors.ts";
import type { ClientCalls } from "./client-calls.ts";
import type { ClientEvent } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import type { ClientSessionLimits } from "./limits.ts";

/** An attempt at a piece of work that the session holds. */
interface Piece {
  readonly request: WorkRequest;
  /** The end of its time limit. The cluster's own limit ends a little earlier. */
  endsAt: number;
  /**
   * The extensions that were asked for in time and have no answer. The handler is not stopped while there is one, because after an
   * outage the cluster still grants it, and counts its time from then. Each ends by `limits.workReportTimeoutMs`.
   */
  awaited?: Set<Call>;
  readonly storeId: string | undefined;
  /** The newest repetition. If the report hands the attempt back, this may be the next attempt, which has the same number. */
  again?: Piece;
}

/**
 * The pieces of work of a worker, from their arrival until the cluster has confirmed their outcome.
 *
 * A piece runs and is reported. A handler stops counting at its time limit, because one that hangs must not block the worker.
 * The handler of a cancelled piece counts until then, although the cluster has freed its place. A piece that finds `workMax`
 * handlers running is returned, so that its time does not pass here. Servers repeat pieces on every connection, so a piece is remembered until its report is answered.
 *
 * Units: instants are monotonic milliseconds.
 */
export class ClientWork {
  readonly #workMax: number;
  readonly #calls: ClientCalls;
  readonly #output: ClientOutput;
  readonly #limits: ClientSessionLimits;
  readonly #pieces = new Map<WorkId, Piece>();
  readonly #waiting = new Set<Piece>();
  readonly #running = new Set<Piece>();
  /** Outcomes that wait for a connection, or for room among the calls. */
  readonly #unreported = new Map<Piece, WorkOutcome>();
  /** The answers to extensions that the present event has brought: the milliseconds that are left, or an error. */
  readonly #answers: (readonly [Piece, number | Error])[] = [];
  /** No time limit ends before this instant. */
  #dueFrom = Number.POSITIVE_INFINITY;
  #isDraining = false;
  /** The entry that has applied the request whose answer is being handled. */
  #answerIndex = 0;

  constructor(workMax: number, calls: ClientCalls, output: ClientOutput, limits: ClientSessionLimits) {
    this.#workMax = workMax;
    this.#calls = calls;
    this.#output = output;
    this.#limits = limits;
  }

  /** When a time limit may end; `undefined` if there is none. */
  get nextDeadline(): number | undefined {
    return this.#pieces.size > 0 && Number.isFinite(this.#dueFrom) ? this.#dueFrom : undefined;
  }

  /** Whether the worker was told to drain, and has nothing left to do. */
  get isDrained(): boolean {
    return this.#isDraining && this.#pieces.size === 0;
  }

  /** Whether the cluster waits for an outcome, or may take one that is late. */
  get owesReports(): boolean {
    return this.#running.size > 0 || this.#unreported.size > 0;
  }

  /** Takes a piece, unless it is a repetition. */
  arrived(request: WorkRequest, storeId: string | undefined, now: number): void {
    const { workId, attempt, capability, timeout = Number.POSITIVE_INFINITY } = request;
    const known = this.#pieces.get(workId);
    if (capability === cancelNotice && known !== undefined) this.#cancelled(known);
    if (timeout === 0) return;
    const piece = { request, storeId, endsAt: now + timeout };
    if (known === undefined || known.request.attempt < attempt) {
      if (known !== undefined) this.#timedOut(known);
      this.#take(piece);
    } else if (known.request.attempt === attempt) {
      known.again = piece;
    }
  }

  /** Notes the entry of an answer that is about to be handled. */
  answering(commitIndex: number): void {
    this.#answerIndex = commitIndex;
  }

  /** Takes the outcome of a handler, unless the handler was stopped before. */
  ended(request: WorkRequest, outcome: WorkOutcome): void {
    const piece = this.#pieces.get(request.workId);
    if (piece?.request !== request || !this.#running.delete(piece)) return;
    const error = outcome.type === "Done" ? tooLargeError(outcome.result) : undefined;
    this.#unreported.set(piece, error === undefined ? outcome : failure(error));
  }

  /** The calls that a handler's request for more time needs: one, or none if its attempt is over. */
  extension({ request, extension, settle }: ClientEvent & { type: "extendWork" }, now: number): readonly Call[] {
    const piece = this.#pieces.get(request.workId);
    if (piece?.request !== request || !this.#running.has(piece)) {
      settle(extension.timeLeftIn(undefined));
      return [];
    }
    const call: Call = new Call("submit", ownCallId, new Uint8Array(0), this.#limits.workReportTimeoutMs, (answer) => {
      const left = extension.timeLeftIn(answer as Uint8Array | Error);
      piece.awaited?.delete(call);
      this.#answers.push([piece, left]);
      settle(left);
    });
    call.extras = { request: extension.report };
    // Otherwise a handler that keeps asking would never be stopped while it reaches no server.
    if (now < piece.endsAt) piece.awaited = (piece.awaited ?? new Set()).add(call);
    return [call];
  }

  /** Starts no further handlers. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Starts the pieces and sends the reports for which there is room. Call this after each event. */
  proceed(now: number, isConnected: boolean): void {
    if (this.#answers.length > 0) for (const [piece, left] of this.#answers.splice(0)) this.#extended(piece, left, now);
    for (const piece of this.#waiting) {
      this.#waiting.delete(piece);
      if (this.#isDraining || this.#running.size >= this.#workMax || piece.request.capability === recallNotice) {
        this.#unreported.set(piece, { type: "Returned" });
      } else {
        this.#running.add(piece);
        this.#output.add({ type: "startWork", request: piece.request, storeId: piece.storeId });
      }
    }
    for (const [piece, outcome] of this.#unreported) {
      if (!isConnected || this.#calls.roomBeside(0, 0) === 0) break;
      this.#report(piece, outcome, now);
    }
  }

  deadline(now: number): void {
    if (now < this.#dueFrom) return;
    let dueFrom = Number.POSITIVE_INFINITY;
    for (const piece of this.#pieces.values()) {
      if (piece.awaited?.size) continue;
      if (piece.endsAt <= now) this.#timedOut(piece);
      else dueFrom = Math.min(dueFrom, piece.endsAt);
    }
    this.#dueFrom = Math.max(dueFrom, now + this.#limits.callScanMs);
  }

  /**
   * Stops the handlers, and reports their attempts as failed. The end of the session returns the other pieces uncounted.
   */
  close(now: number, isConnected: boolean): void {
    const error = new RequestError("ERR_CLOSED", "unknown", "the worker was closed");
    this.#waiting.clear();
    for (const piece of this.#running) this.#stop(piece, error);
    this.proceed(now, isConnected);
    this.end(error);
  }

  /** Stops the handlers and forgets all pieces, because the cluster gives them to others. */
  end(error: RequestError | SessionError): void {
    for (const piece of this.#running) this.#stop(piece, error);
    for (const all of [this.#pieces, this.#waiting, this.#unreported]) all.clear();
  }

  #take(piece: Piece): void {
    this.#pieces.set(piece.request.workId, piece);
    this.#waiting.add(piece);
    this.#dueFrom = Math.min(this.#dueFrom, piece.endsAt);
  }

  #extended(piece: Piece, left: number | Error, now: number): void {
    if (typeof left === "number") piece.endsAt = Math.max(piece.endsAt, now + left);
    this.#dueFrom = Math.min(this.#dueFrom, Math.max(piece.endsAt, now));
    if (!isRequestError(left) || left.code !== "ERR_ATTEMPT_OVER" || !this.#running.has(piece)) return;
    this.#output.add({ type: "cancelWork", request: piece.request, error: left });
  }

  /** The piece is reported all the same, because the report shows the cluster that its place is free. */
  #cancelled(piece: Piece): void {
    if (this.#waiting.delete(piece)) this.#unreported.set(piece, { type: "Returned" });
    if (!this.#running.has(piece)) return;
    const error = new RequestError("ERR_ABORTED", "unknown", "the work was cancelled");
    this.#output.add({ type: "cancelWork", request: piece.request, error });
  }

  /** The report comes too late to count, but shows the cluster that this worker lives and can take more. */
  #timedOut(piece: Piece): void {
    this.#pieces.delete(piece.request.workId);
    if (this.#waiting.delete(piece)) this.#unreported.set(piece, { type: "Returned" });
    if (!this.#running.has(piece)) return;
    this.#stop(piece, new RequestError("ERR_TIMEOUT", "unknown", "the attempt has reached its time limit"));
  }

  #stop(piece: Piece, error: RequestError | SessionError): void {
    this.#running.delete(piece);
    this.#unreported.set(piece, failure(error));
    this.#output.add({ type: "stopWork", request: piece.request, error });
  }

  #report(piece: Piece, outcome: WorkOutcome, now: number): void {
    const { workId, attempt } = piece.request;
    const payload = outcome.type === "Done" ? outcome.result : new Uint8Array(0);
    const call = new Call("submit", ownCallId, payload, this.#limits.workReportTimeoutMs, (answer) => {
      const isHeld = this.#pieces.get(workId) === piece;
      const isLost = isRequestError(answer) && (answer.code === "ERR_TIMEOUT" || answer.code === "ERR_DISCONNECTED");
      // A repetition is safe, because the cluster counts one report for each attempt. After an outage a late result counts too.
      if (isLost && (isHeld || outcome.type === "Done")) this.#unreported.set(piece, outcome);
      if (isLost || !isHeld) return;
      this.#pieces.delete(workId);
      const { again } = piece;
      const isApplied = !(answer instanceof Error) && this.#answerIndex > 0;
      if (isApplied && again !== undefined && again.request.logIndex >= this.#answerIndex) this.#take(again);
    });
    call.extras = { request: { type: "FinishWork", workId, attempt, outcome } };
    this.#unreported.delete(piece);
    this.#calls.add(call, now);
  }
}

function failure({ message }: Error): WorkOutcome {
  return { type: "Failed", problem: message };
}
