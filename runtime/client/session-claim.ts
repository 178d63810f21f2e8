import type { RequestId, SessionId } from "../../generated/protocol/messages.ts";
import type { SavedSession } from "../protocol/client/request-id-reserve.ts";

/**
 * One client's claim to a saved session, among the clients of this process or page.
 *
 * A program may give the same token to a second client. That client would use the same request ids, and its commands
 * would be refused. So the process remembers how far each session's ids are reserved, and which client has
 * the session: the one that connected last.
 */
export class SessionClaim {
  /** Whether another client has continued the session. */
  isLost = false;
  readonly #sessionId: SessionId;
  #reservedBefore: RequestId;
  /**
   * The newest save. Saves run one after the other, so that the token of an earlier client never replaces a newer one.
   */
  #saving: Promise<unknown> | undefined;

  /** The first request id of a session that no client of this process has reserved. */
  static firstFreeId(sessionId: SessionId): RequestId {
    const claim = claims.get(sessionId);
    return claim === undefined ? forgottenBefore : claim.#reservedBefore;
  }

  /** Takes the session from the client that had it. */
  constructor(sessionId: SessionId) {
    this.#sessionId = sessionId;
    this.#reservedBefore = SessionClaim.firstFreeId(sessionId);
    const former = claims.get(sessionId);
    if (former !== undefined) {
      former.isLost = true;
      this.#saving = former.#saving;
    }
    claims.set(sessionId, this);
  }

  /** Calls `store` in a later turn, once the session's earlier saves have ended. */
  save({ nextRequestId }: SavedSession, store: () => Promise<void> | void): Promise<void> {
    this.#reservedBefore = nextRequestId;
    claims.delete(this.#sessionId);
    claims.set(this.#sessionId, this);
    for (const [sessionId, oldest] of claims) {
      if (claims.size <= CLAIMS_MAX) break;
      forgottenBefore = Math.max(forgottenBefore, oldest.#reservedBefore);
      claims.delete(sessionId);
    }
    const saved = Promise.resolve(this.#saving).then(store);
    this.#saving = saved.catch(() => {});
    return saved;
  }
}

/** The newest claim of each session, in the order of their last saves. */
const claims = new Map<SessionId, SessionClaim>();
/**
 * An upper bound for the reserved ids of all sessions that were dropped from `claims`. Ids may be skipped, so one bound is
 * safe for all of them.
 */
let forgottenBefore: RequestId = 1;
/** Bounds the memory of a process that keeps creating sessions: a claim takes about 300 bytes. */
const CLAIMS_MAX = 20_000;
