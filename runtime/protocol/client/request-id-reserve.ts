import type { Position, RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import type { ClientSessionLimits } from "./limits.ts";

/** What another process needs to continue a session. */
export interface SavedSession {
  readonly sessionId: SessionId;
  /** The first request id that no earlier process can have used. */
  readonly nextRequestId: RequestId;
  /** The newest protocol version that the session's creator offered. */
  readonly protocolVersionMax: number;
  /** How long the session survives after the last contact; 0 if unknown. */
  readonly sessionTimeoutMs: number;
  /** The newest entry of the log that the client has seen. Versions 1 and 2 of the protocol do not name one. */
  readonly seen?: Position | undefined;
}

/**
 * Decides which request ids may be used.
 *
 * A process that continues a session must not reuse the ids of the earlier process, because the cluster would refuse
 * its commands, or take an equal one for a retry. So ids are reserved before their use: the client first stores a token that
 * excludes them, many at a time. Reserved ids that stay unused are skipped for good, which the cluster allows.
 *
 * Shape: ids below `savedBefore` may be used. The next block is reserved when half of the present one is left.
 *
 * Units: instants are monotonic milliseconds.
 */
export class RequestIdReserve {
  readonly #limits: ClientSessionLimits;
  /** The lowest id that may not be used yet. */
  #savedBefore: RequestId;
  #savingBefore: RequestId | undefined;
  #retryAt: number | undefined;

  /** `first`: the first id of this process; `undefined` if the session is not saved, so that every id may be used. */
  constructor(first: RequestId | undefined, limits: ClientSessionLimits) {
    this.#limits = limits;
    this.#savedBefore = first ?? Infinity;
  }

  /** When to repeat a failed save; `undefined` if the last save did not fail. */
  get nextDeadline(): number | undefined {
    return this.#retryAt;
  }

  allows(requestId: RequestId): boolean {
    return requestId < this.#savedBefore;
  }

  /**
   * Begins a save if one is necessary. Returns the first id that the token leaves to another process, or `undefined`.
   */
  take(nextRequestId: RequestId, now: number): RequestId | undefined {
    if (this.#savingBefore !== undefined || (this.#retryAt ?? now) > now) return undefined;
    if (nextRequestId + this.#limits.requestIdsReserved / 2 <= this.#savedBefore) return undefined;
    this.#retryAt = undefined;
    this.#savingBefore = nextRequestId + this.#limits.requestIdsReserved;
    return this.#savingBefore;
  }

  /** Notes that the token was stored. */
  saved(): void {
    this.#savedBefore = this.#savingBefore ?? this.#savedBefore;
    this.#savingBefore = undefined;
  }

  /** Begins again for a new session. A save that is in progress belongs to the old one, and reserves nothing. */
  restart(first: RequestId): void {
    if (this.#savedBefore !== Infinity) this.#savedBefore = first;
    this.#savingBefore &&= first;
  }

  /** Notes that the token could not be stored. */
  failed(now: number): void {
    this.#savingBefore = undefined;
    this.#retryAt = now + this.#limits.saveRetryMs;
  }
}
