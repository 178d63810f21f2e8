import type { Capabilities, Nonce, SessionCloseReason, SessionId } from "../../../generated/protocol/messages.ts";
import { Deadlines } from "../collections/deadlines.ts";
import type { ClientAccounts } from "./client-accounts.ts";
import { Connections } from "./connections.ts";
import type { Dispatcher } from "./jobs/dispatcher.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import { LiveSession } from "./live-session.ts";
import type { QuotaAccounts } from "./quotas/quota-accounts.ts";
import { Quotas } from "./quotas/quotas.ts";
import type { ConnectionId, Recipient } from "./server-events.ts";
import type { ServerOutput } from "./server-output.ts";
import type { ServerRequestDelivery } from "./server-request-delivery.ts";
import { isHarmful, StallDetector } from "./stall-detector.ts";
import type { Watches } from "./watches/watches.ts";

/** The parts of the endpoint that follow sessions and their connections. */
export interface LiveSessionParts {
  readonly limits: ServerEndpointLimits;
  readonly holders: QuotaAccounts;
  readonly accounts: ClientAccounts;
  readonly delivery: ServerRequestDelivery;
  /** `undefined` unless this member leads. */
  readonly dispatcher: () => Dispatcher | undefined;
  readonly watches: Watches;
  readonly output: ServerOutput;
}

/**
 * The sessions that this leader serves, with their connections and leases. A lease is the time for which the leader
 * waits to hear from a client before it proposes that the session expires. Time in which the process stalled does not
 * count, nor does time in which it was too busy to read what clients sent, because no client could be heard then.
 */
export class LiveSessions {
  readonly connections: Connections = new Connections();
  readonly #accounts: ClientAccounts;
  readonly #output: ServerOutput;
  readonly #delivery: ServerRequestDelivery;
  readonly #dispatcher: () => Dispatcher | undefined;
  readonly #watches: Watches;
  readonly #sessions = new Map<SessionId, LiveSession>();
  /**
   * When to check each session's lease: at its end or earlier. Every frame extends the lease, which changes only the
   * session and not this queue.
   */
  readonly #leases = new Deadlines<SessionId>();
  readonly #stalls = new StallDetector();
  readonly #unclaimed = new Map<Nonce, UnclaimedSession>();
  /** Sessions whose lease has ended and whose end is on its way into the log. */
  readonly #expiring = new Set<SessionId>();
  readonly #quotas: Quotas;
  /** The accounts of the sessions that have an account, including sessions that are being created. */
  readonly #accountBySession = new Map<SessionId, string>();

  readonly #limits: ServerEndpointLimits;

  constructor({ holders, accounts, delivery, dispatcher, watches, output, limits }: LiveSessionParts) {
    this.#quotas = new Quotas(holders);
    this.#dispatcher = dispatcher;
    this.#watches = watches;
    this.#limits = limits;
    this.#accounts = accounts;
    this.#delivery = delivery;
    this.#output = output;
  }

  /** Every session of the replicated state, while this member leads. Empty otherwise. */
  get all(): ReadonlyMap<SessionId, LiveSession> {
    return this.#sessions;
  }

  /**
   * When the next deadline is due: a lease may have ended, or the check for a stall is due. `undefined` if there is no
   * session.
   */
  get nextDeadline(): number | undefined {
    const aliveAt = this.#stalls.nextDeadline;
    const leaseAt = this.#expiring.size < this.#limits.expiriesInFlightMax ? this.#leases.next : undefined;
    return leaseAt === undefined || aliveAt === undefined ? aliveAt : Math.min(leaseAt, aliveAt);
  }

  /**
   * Checks for a stall before leases can expire. During and after a period in which clients could not be heard, every
   * session gets a full lease, as from a new leader, because its client may first have to reconnect together with thousands
   * of others. `isBehind`: see `StallDetector`.
   */
  checkStall(isBehind: boolean, now: number): void {
    const unheardMs = this.#stalls.checkStall(isBehind, now);
    if (unheardMs === 0) return;
    for (const session of this.#sessions.values()) {
      if (isHarmful(unheardMs, session.timeoutMs)) this.renew(session, now);
    }
  }

  /** Begins to serve a session, with a full lease. */
  add(sessionId: SessionId, timeoutMs: number, now: number): LiveSession {
    const session = new LiveSession(sessionId, timeoutMs);
    this.#sessions.set(sessionId, session);
    this.#delivery.begin(session);
    this.#stalls.guard(timeoutMs, now);
    this.renew(session, now);
    return session;
  }

  /** Whether an account has used up its quota of sessions. `free`: how many more the cluster may have. */
  exceedsQuota(account: string | undefined, free: number): boolean {
    return this.#quotas.exceeds(account, 1, free);
  }

  isCounted(sessionId: SessionId): boolean {
    return this.#accountBySession.has(sessionId);
  }

  /** Counts a session against an account's quota, instead of any previous account's. */
  count(sessionId: SessionId, account: string | undefined): void {
    this.#quotas.add(this.#accountBySession.get(sessionId), -1);
    this.#quotas.add(account, 1);
    if (account === undefined) this.#accountBySession.delete(sessionId);
    else this.#accountBySession.set(sessionId, account);
  }

  /** The session that a nonce has created or will create, if its client may not know it yet. */
  unclaimed(nonce: Nonce): UnclaimedSession | undefined {
    return this.#unclaimed.get(nonce);
  }

  /** Gives this session to any client that repeats the handshake with this nonce. */
  offer(nonce: Nonce, offered: UnclaimedSession): void {
    this.#unclaimed.set(nonce, offered);
    const session = this.#sessions.get(offered.sessionId);
    if (session !== undefined) session.unclaimedNonce = nonce;
  }

  /** Ends the offer, because the session was not created or its client knows it. */
  withdraw(nonce: Nonce, sessionId: SessionId): void {
    if (this.#unclaimed.get(nonce)?.sessionId === sessionId) this.#unclaimed.delete(nonce);
  }

  /** Notes that the client has shown that it knows its session. */
  claimed(session: LiveSession): void {
    if (session.unclaimedNonce === undefined) return;
    this.withdraw(session.unclaimedNonce, session.sessionId);
    session.unclaimedNonce = undefined;
  }

  /** Stops serving a session that has ended. */
  remove(session: LiveSession): void {
    session.ended();
    this.claimed(session);
    this.#endConversation(session);
    if (session.connection !== undefined) this.connections.ended(session.connection.connectionId);
    this.count(session.sessionId, undefined);
    this.#sessions.delete(session.sessionId);
    this.#leases.delete(session.sessionId);
    this.#expiring.delete(session.sessionId);
    this.#delivery.end(session.sessionId);
    if (this.#sessions.size === 0) this.#stalls.clear();
  }

  /** The session of a connection. */
  of(connectionId: ConnectionId): LiveSession | undefined {
    return this.connections.get(connectionId)?.session;
  }

  /**
   * Attaches a session to a connection. Afterwards the session has no other connection, and the connection has no other
   * session.
   */
  attach(session: LiveSession, recipient: Recipient, nonce: Nonce, now: number): void {
    const { connectionId } = recipient;
    const former = session.connection?.connectionId;
    this.#endConversation(session);
    if (former !== undefined && former !== connectionId) {
      this.connections.delete(former);
      this.#accounts.lost(former, now);
      this.#output.drop(former);
    }
    if (this.of(connectionId) !== session) this.detach(connectionId);
    this.connections.attached(recipient, session, nonce);
    session.attached(recipient);
    this.renew(session, now);
  }

  /** Detaches the session from its connection. The session continues. */
  detach(connectionId: ConnectionId): void {
    const session = this.of(connectionId);
    this.connections.delete(connectionId);
    if (session === undefined) return;
    this.#endConversation(session);
    session.detached();
    this.#delivery.pause(session.sessionId);
    this.#output.report({ type: "sessionDetached", sessionId: session.sessionId });
  }

  /**
   * Detaches the session from the connection and tells the client why. `version`: the version of the connection, or of
   * the frame that came over it.
   */
  disconnect({ connectionId, version }: Recipient, reason: SessionCloseReason): void {
    const known = this.connections.get(connectionId);
    this.detach(connectionId);
    this.#output.send({ connectionId, version: known?.version ?? version }, { type: "SessionClosed", reason });
  }

  /** Begins a new lease after hearing from the client, unless the session is ending. */
  renew(session: LiveSession, now: number): void {
    if (session.ending) return;
    const isWatched = session.leaseEndsAt !== NO_LEASE;
    session.leaseEndsAt = now + session.timeoutMs;
    if (!isWatched) this.#leases.set(session.sessionId, session.leaseEndsAt);
  }

  /** Lets a lease end by this time, unless the client is heard from. */
  shorten(session: LiveSession, endsAt: number): void {
    if (session.ending || session.leaseEndsAt <= endsAt) return;
    session.leaseEndsAt = endsAt;
    this.#leases.set(session.sessionId, endsAt);
  }

  /** Continues a session whose proposed end did not happen and will not. */
  survived(session: LiveSession, now: number): void {
    session.ending = false;
    session.endInDoubt = undefined;
    this.#expiring.delete(session.sessionId);
    this.renew(session, now);
  }

  /** Handles a session end that may or may not be in the log. `takeExpired` soon returns the session again. */
  doubt(session: LiveSession, end: NonNullable<LiveSession["endInDoubt"]>, now: number): void {
    session.endInDoubt = end;
    this.#expiring.delete(session.sessionId);
    session.leaseEndsAt = now + this.#limits.retryAfterMs;
    this.#leases.set(session.sessionId, session.leaseEndsAt);
  }

  /**
   * Takes one session whose lease has ended. After a network failure very many leases can end together. Only
   * `limits.expiriesInFlightMax` of them are proposed at a time, so that later commands need not wait for all of them.
   */
  takeExpired(now: number): LiveSession | undefined {
    while (this.#expiring.size < this.#limits.expiriesInFlightMax) {
      const sessionId = this.#leases.takeDue(now);
      if (sessionId === undefined) return undefined;
      const session = this.#sessions.get(sessionId);
      if (session === undefined) continue;
      if (session.leaseEndsAt > now) {
        this.#leases.set(sessionId, session.leaseEndsAt);
        continue;
      }
      session.leaseEndsAt = NO_LEASE;
      this.#expiring.add(sessionId);
      return session;
    }
    return undefined;
  }

  /** Stops serving every session. */
  clear(): void {
    for (const session of this.#sessions.values()) {
      this.#delivery.end(session.sessionId);
      this.#endConversation(session);
    }
    this.connections.clear();
    this.#sessions.clear();
    this.#leases.clear();
    this.#stalls.clear();
    this.#unclaimed.clear();
    this.#expiring.clear();
    this.#quotas.clear();
    this.#accountBySession.clear();
  }

  /** Ends the watches and job delivery of a session's connection, which last only until the next handshake. */
  #endConversation({ sessionId, connection }: LiveSession): void {
    if (connection === undefined) return;
    this.#watches.removeAll(connection.connectionId);
    this.#dispatcher()?.disconnected(sessionId);
  }
}

/**
 * Value of `LiveSession.leaseEndsAt` without a running lease. It is a number so that V8 can store the field in place.
 */
const NO_LEASE = Number.POSITIVE_INFINITY;

/** A session that its client may not know yet. */
export interface UnclaimedSession {
  readonly sessionId: SessionId;
  readonly capabilities: Capabilities;
  /** The public key of the client that asked for the session. */
  readonly owner: string | undefined;
  readonly tenant: string | undefined;
}
