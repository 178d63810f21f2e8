import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import type { CachedResponse } from "./response-cache.ts";
import type { PendingServerRequest, Session } from "./session.ts";

/**
 * The snapshot records of a replicated state at one moment, even if entries are applied while they are read.
 *
 * Creating a view only collects references to the sessions, because 100,000 sessions with their answers would take too
 * long to copy. A session that is about to change, and that was not read yet, is copied first. The copy refers to the
 * session's answers and server requests, which are replaced and never changed.
 *
 * Read a view once. While it is open it keeps old copies in memory, so call `return` if you do not read to the end.
 */
export class StateView implements IterableIterator<SnapshotRecord> {
  /** The sessions that were not read yet, oldest first, each with a copy if it has changed since. */
  readonly #unread = new Map<Session, SessionCopy | undefined>();
  readonly #service: SnapshotRecord | undefined;
  #rest: readonly Iterable<SnapshotRecord>[];
  readonly #closed: (view: StateView) => void;
  readonly #records = this.#read();

  /** `rest`: the records after the sessions, which must not change. `closed`: called when the view no longer needs to know of changes. */
  constructor(
    service: SnapshotRecord | undefined,
    sessions: Iterable<Session>,
    rest: readonly Iterable<SnapshotRecord>[],
    closed: (view: StateView) => void,
  ) {
    for (const session of sessions) this.#unread.set(session, undefined);
    this.#service = service;
    this.#rest = rest;
    this.#closed = closed;
  }

  /** Copies a session that is about to change, if the view still needs it. */
  beforeChange(session: Session): void {
    if (this.#unread.has(session) && this.#unread.get(session) === undefined)
      this.#unread.set(session, copyOf(session));
  }

  next(): IteratorResult<SnapshotRecord, void> {
    return this.#records.next();
  }

  /** Ends the view. You may call it twice. */
  return(): IteratorResult<SnapshotRecord, void> {
    this.#close();
    return this.#records.return();
  }

  throw(error: unknown): IteratorResult<SnapshotRecord, void> {
    this.#close();
    return this.#records.throw(error);
  }

  [Symbol.iterator](): this {
    return this;
  }

  [Symbol.dispose](): void {
    this.return();
  }

  *#read(): Generator<SnapshotRecord, void, undefined> {
    if (this.#service !== undefined) yield this.#service;
    for (const [session, copy = copyOf(session)] of this.#unread) {
      this.#unread.delete(session);
      yield copy.session;
      for (const response of copy.responses) yield { type: "Response", ...response };
      for (const request of copy.outbox) yield { type: "ServerRequest", ...request };
    }
    for (const records of this.#rest) yield* records;
    this.#close();
  }

  #close(): void {
    this.#unread.clear();
    this.#rest = [];
    this.#closed(this);
  }
}

/** A session as it was. */
interface SessionCopy {
  readonly session: SnapshotRecord & { readonly type: "Session" };
  readonly responses: readonly CachedResponse[];
  readonly outbox: readonly PendingServerRequest[];
}

function copyOf(session: Session): SessionCopy {
  return {
    session: {
      type: "Session",
      sessionId: session.sessionId,
      nonce: session.nonce,
      createdAt: session.createdAtUnixMs,
      capabilities: session.capabilities,
      sessionTimeout: session.sessionTimeoutMs,
      owner: session.owner,
      sessionIndex: session.sessionIndex,
      activeIndex: session.activeIndex,
      lowestPendingRequestId: session.lowestPendingRequestId,
      lastServerRequestId: session.lastServerRequestId,
      tenant: session.tenant,
    },
    responses: [...session.responses],
    outbox: [...session.outbox],
  };
}
