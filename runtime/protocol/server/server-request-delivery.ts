import type { RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import { Deadlines } from "../collections/deadlines.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { PendingServerRequest } from "../replicated/session.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import type { LiveSession } from "./live-session.ts";
import type { ConnectionId } from "./server-events.ts";
import type { ServerOutput } from "./server-output.ts";

/** Options of `ServerRequestDelivery`. */
export interface ServerRequestDeliveryOptions {
  readonly replicated: ReplicatedState;
  /** Time in milliseconds after which a server request without an acknowledgement is sent again. */
  readonly resendAfterMs: number;
  /** Whether long frames that were sent to this connection may not have reached its client yet. */
  readonly isSending: (connectionId: ConnectionId) => boolean;
  readonly limits: ServerEndpointLimits;
}

/**
 * Sends server requests from the replicated outbox of each session to its client.
 *
 * A request is sent as soon as the log holds it and its session has a connection. Requests are sent in the order of
 * their ids, with at most `limits.serverRequestsInFlightMax` unacknowledged at a time. They are sent again if nothing
 * was acknowledged for `resendAfterMs`, and at once on a new connection. An acknowledgement covers every lower id. It
 * is written to the log before the outbox drops anything. Each session has one acknowledgement on its way into the log
 * at a time; later ones wait and are written together.
 */
export class ServerRequestDelivery {
  readonly #options: ServerRequestDeliveryOptions;
  readonly #output: ServerOutput;
  readonly #redeliveries = new Deadlines<SessionId>();
  /** Sessions whose acknowledgement could not be written to the log. */
  readonly #ackRetries = new Deadlines<SessionId>();
  /** Sessions with an acknowledgement that waits behind the proposed one. */
  readonly #queuedAcks = new Set<SessionId>();

  constructor(options: ServerRequestDeliveryOptions, output: ServerOutput) {
    this.#options = options;
    this.#output = output;
  }

  /** When the next action is due; `undefined` if none is. */
  get nextDeadline(): number | undefined {
    const redeliveryAt = this.#redeliveries.next;
    const retryAt = this.#ackRetries.next;
    if (redeliveryAt === undefined || retryAt === undefined) return redeliveryAt ?? retryAt;
    return Math.min(redeliveryAt, retryAt);
  }

  get hasQueuedAcks(): boolean {
    return this.#queuedAcks.size > 0;
  }

  /** Begins to serve a session, in the state that the replicated state holds. */
  begin(session: LiveSession): void {
    const state = this.#options.replicated.sessions.get(session.sessionId);
    const first = state?.outbox[0];
    session.ackedRequestId = first === undefined ? (state?.lastServerRequestId ?? 0) : first.requestId - 1;
    session.sentRequestId = session.ackedRequestId;
  }

  /** Sends every unacknowledged request again, because the connection is new or too much time has passed. */
  redeliver(session: LiveSession, now: number): void {
    const { tally } = this.#output;
    const sentBefore = session.sentRequestId - session.ackedRequestId;
    const sent = tally.serverRequestsSent;
    session.sentRequestId = session.ackedRequestId;
    this.deliver(session, now);
    tally.serverRequestsRedelivered += Math.min(sentBefore, tally.serverRequestsSent - sent);
  }

  /** Sends requests that were not sent yet, as far as the limit of unacknowledged requests allows. */
  deliver(session: LiveSession, now: number): void {
    const { sessionId, connection } = session;
    const outbox = this.#options.replicated.sessions.get(sessionId)?.outbox ?? [];
    const first = outbox[0]?.requestId ?? 0;
    const last = first + outbox.length - 1;
    if (connection === undefined || outbox.length === 0 || last <= session.ackedRequestId) {
      this.#redeliveries.delete(sessionId);
      return;
    }
    const until = lastToSend(outbox, session.ackedRequestId, this.#options.limits);
    let requestId = Math.max(session.sentRequestId + 1, first);
    if (requestId <= until) this.#redeliveries.set(sessionId, now + this.#options.resendAfterMs);
    const logIndex = this.#options.replicated.appliedIndex;
    for (; requestId <= until; requestId++) {
      const request = outbox[requestId - first];
      if (request !== undefined) this.#output.send(connection, { type: "ServerRequest", ...request, logIndex });
      this.#output.tally.serverRequestsSent += 1;
      session.sentRequestId = requestId;
    }
  }

  /**
   * Notes that the client has every server request up to `requestId`. Ignores ids that were never used or that are
   * already acknowledged.
   */
  acknowledge(session: LiveSession, requestId: RequestId, now: number): void {
    // The client may have more requests than this leader has sent, because the previous leader sent them.
    const lastId = this.#options.replicated.sessions.get(session.sessionId)?.lastServerRequestId ?? 0;
    if (requestId > lastId || requestId <= session.ackedRequestId) return;
    session.ackedRequestId = requestId;
    session.sentRequestId = Math.max(session.sentRequestId, requestId);
    if (session.proposedAckId === undefined) this.#propose(session);
    else this.#queuedAcks.add(session.sessionId);
    this.#redeliveries.set(session.sessionId, now + this.#options.resendAfterMs);
    this.deliver(session, now);
  }

  /**
   * Notes that a client is alive. A worker that the replicated state has marked as silent needs a record in the log,
   * and any record will do.
   */
  heard(session: LiveSession): void {
    const isOwed = session.proposedAckId === undefined && this.#options.replicated.isSilentWorker(session.sessionId);
    if (isOwed && !session.ending) this.#propose(session);
  }

  /** Notes that the log holds the proposed acknowledgement. */
  ackApplied(session: LiveSession): void {
    const settled = session.proposedAckId;
    session.proposedAckId = undefined;
    this.#queuedAcks.delete(session.sessionId);
    if (settled !== undefined && session.ackedRequestId > settled) this.#propose(session);
  }

  /**
   * Schedules another attempt after an acknowledgement may not have reached the log. The client has no reason to repeat
   * it, so without this the outbox would keep the requests until the next acknowledgement.
   */
  ackFailed(session: LiveSession, now: number): void {
    session.proposedAckId = undefined;
    this.#queuedAcks.delete(session.sessionId);
    this.#ackRetries.set(session.sessionId, now + this.#options.resendAfterMs);
  }

  /** Repeats deliveries and proposals that are due. */
  deadline(live: ReadonlyMap<SessionId, LiveSession>, now: number): void {
    for (let id = this.#ackRetries.takeDue(now); id !== undefined; id = this.#ackRetries.takeDue(now)) {
      const session = live.get(id);
      if (session !== undefined && session.proposedAckId === undefined) this.#propose(session);
    }
    for (let id = this.#redeliveries.takeDue(now); id !== undefined; id = this.#redeliveries.takeDue(now)) {
      const session = live.get(id);
      if (session === undefined) continue;
      // On a slow link the requests are still on their way, and a second copy would delay everything behind it.
      const isInFlight = session.connection !== undefined && this.#options.isSending(session.connection.connectionId);
      if (isInFlight) this.#redeliveries.set(id, now + this.#options.resendAfterMs);
      else this.redeliver(session, now);
    }
  }

  /** Stops sending to a session that has lost its connection. */
  pause(sessionId: SessionId): void {
    this.#redeliveries.delete(sessionId);
  }

  /** Stops serving a session. */
  end(sessionId: SessionId): void {
    this.pause(sessionId);
    this.#queuedAcks.delete(sessionId);
    this.#ackRetries.delete(sessionId);
  }

  #propose(session: LiveSession): void {
    const { sessionId, ackedRequestId } = session;
    this.#ackRetries.delete(sessionId);
    session.proposedAckId = ackedRequestId;
    this.#output.propose({ type: "AckServerRequest", sessionId, requestId: ackedRequestId });
  }
}

/**
 * The newest request that may be sent now. This limits the number and the bytes of requests after the last acknowledged
 * one.
 */
function lastToSend(
  outbox: readonly PendingServerRequest[],
  ackedRequestId: RequestId,
  { serverRequestsInFlightMax, serverRequestBytesInFlightMax }: ServerEndpointLimits,
): RequestId {
  let lastId = ackedRequestId;
  let count = 0;
  let byteLength = 0;
  const first = outbox[0]?.requestId ?? 0;
  for (let index = Math.max(0, ackedRequestId + 1 - first); index < outbox.length; index++) {
    const request = outbox[index];
    if (request === undefined || count === serverRequestsInFlightMax) break;
    byteLength += request.payload.length;
    if (count > 0 && byteLength > serverRequestBytesInFlightMax) break;
    lastId = request.requestId;
    count += 1;
  }
  return lastId;
}
