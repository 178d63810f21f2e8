import type { LogRecord } from "../../../generated/log/messages.ts";
import type {
  ClientBatch,
  ClientMessage,
  ClientRequest,
  MemberId,
  Query,
  QueryFailure,
  RequestFailure,
  RequestId,
} from "../../../generated/protocol/messages.ts";
import type { Session } from "../replicated/session.ts";
import type { SessionTable, TableEffect } from "../replicated/session-table.ts";
import { reportOfThrown } from "../replicated/state-machine-report.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import type { FrameLengths, RequestHead } from "../shared/message-head.ts";
import { legible, refusalOf } from "../shared/refusal.ts";
import { canRefuseRequests } from "../shared/versions.ts";
import type { Excess } from "./client-accounts.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import type { LiveSession } from "./live-session.ts";
import type { LiveSessions } from "./live-sessions.ts";
import type { LongAnswers } from "./long-answers.ts";
import type { PendingRead, PendingReads } from "./pending-reads.ts";
import type { ProposalFailure, Recipient } from "./server-events.ts";
import type { ServerOutput } from "./server-output.ts";
import type { ServerRequestDelivery } from "./server-request-delivery.ts";
import type { QueryOutcome, RequestOutcome } from "./server-tally.ts";

/** The parts of the endpoint that requests use. */
export interface RequestParts {
  readonly limits: ServerEndpointLimits;
  readonly memberId: MemberId;
  readonly table: SessionTable;
  readonly longAnswers: LongAnswers;
  readonly live: LiveSessions;
  readonly delivery: ServerRequestDelivery;
  readonly reads: PendingReads;
  readonly output: ServerOutput;
}

/**
 * Handles and answers the requests of clients within their sessions.
 *
 * Version 1 has only one error for a command and none for a query. In that version the server does not answer a request
 * that it cannot take, because the client sends it again. A request that the state machine refuses ends the session, by
 * a log record. From version 2 on every request gets an answer. Only the version of the connection decides between
 * these behaviours; the replicated state is the same.
 */
export class SessionRequests {
  readonly #memberId: MemberId;
  readonly #table: SessionTable;
  readonly #longAnswers: LongAnswers;
  readonly #live: LiveSessions;
  readonly #delivery: ServerRequestDelivery;
  readonly #reads: PendingReads;
  readonly #output: ServerOutput;
  readonly #limits: ServerEndpointLimits;

  constructor({ limits, memberId, table, longAnswers, live, delivery, reads, output }: RequestParts) {
    this.#limits = limits;
    this.#memberId = memberId;
    this.#table = table;
    this.#longAnswers = longAnswers;
    this.#live = live;
    this.#delivery = delivery;
    this.#reads = reads;
    this.#output = output;
  }

  /** Handles a message that is not a handshake, while this member leads. */
  received(recipient: Recipient, message: ClientMessage, now: number, excess?: Excess): void {
    const session = this.#live.of(recipient.connectionId);
    if (session === undefined) {
      this.#withoutSession(recipient, message);
    } else if (session.connection?.version !== recipient.version) {
      const is = `a connection of version ${session.connection?.version}`;
      this.#violation(recipient, `${message.type} in version ${recipient.version} over ${is}`);
    } else if (excess !== undefined) {
      this.#live.claimed(session);
      this.#excessive(recipient, session, message, excess, now);
    } else if (message.type === "Batch") {
      this.#live.claimed(session);
      this.#batch(recipient, session, message, now);
    } else {
      this.#live.claimed(session);
      this.#live.renew(session, now);
      this.#request(recipient, session, message, now);
    }
  }

  /** Answers a request of version 1 that was too long to receive, while this member leads. */
  tooLong(recipient: Recipient, request: RequestHead, frame: FrameLengths, now: number): void {
    const session = this.#live.of(recipient.connectionId);
    const problem = `${request.type} in a frame of ${frame.byteLength} bytes, the limit is ${frame.byteLengthMax}`;
    if (session !== undefined && session.connection?.version !== recipient.version) {
      this.#violation(recipient, `${problem}, in version 1 over a connection of version 2`);
      return;
    }
    this.#output.report({ type: "protocolViolation", problem });
    if (session === undefined) {
      this.#askToContinue(recipient);
      return;
    }
    this.#live.claimed(session);
    this.#live.renew(session, now);
    // Version 1 has no error for a query, so its client sends the query again after a while.
    if (request.type === "ClientRequest") this.#giveUp(recipient, request.requestId);
  }

  /** Answers a message that is not a handshake, while this member does not lead. */
  redirect(recipient: Recipient, message: ClientMessage, leaderId: MemberId | undefined): void {
    if (message.type === "Batch") {
      for (const item of message.items) this.redirect(recipient, item, leaderId);
    } else if (message.type === "RequestTrace") {
      // The command that the trace belongs to gets its own answer.
    } else if (
      !canRefuseRequests(recipient.version) ||
      !this.#fail(recipient, message, { type: "NotLeader", leaderId })
    ) {
      this.#output.send(recipient, { type: "SessionClosed", reason: "NotLeaderAnymore", leaderId });
    }
  }

  /** Answers commands that were just applied. No other method answers a command for the first time. */
  applied(session: LiveSession, effect: TableEffect & { type: "respond" | "refused" | "evicted" }): void {
    if (effect.type === "respond") {
      this.#respond(session, effect);
      return;
    }
    const { connection } = session;
    const { requestId } = effect;
    this.#output.tally.requests[effect.type] += 1;
    session.proposals.delete(requestId);
    if (connection === undefined) return;
    if (effect.type === "refused") this.#refuse(connection, session, requestId, effect.detail);
    else this.#output.send(connection, { type: "RequestError", requestId, reason: EVICTED });
  }

  /**
   * Handles a failed proposal. Clients are told only if it certainly failed; otherwise they send the commands again
   * after a timeout.
   */
  commandsFailed(session: LiveSession, record: LogRecord & { type: "Commands" }, failure: ProposalFailure): void {
    const { connection, proposals } = session;
    const { firstRequestId, payloads } = record;
    for (let offset = 0; offset < payloads.length; offset++) {
      proposals.delete(firstRequestId + offset);
      session.refused(firstRequestId + offset);
    }
    this.#output.tally.requests[FAILED[failure.type]] += payloads.length;
    if (connection === undefined || failure.type === "ambiguous") return;
    const reason: RequestFailure =
      failure.type === "notLeader" ? { type: "NotLeader", leaderId: failure.leader } : this.#overload;
    for (let offset = 0; offset < payloads.length; offset++) {
      this.#output.send(connection, { type: "RequestError", requestId: firstRequestId + offset, reason });
    }
  }

  /** Answers a query after its read barrier. */
  answerQuery(query: PendingRead & { type: "query" }): void {
    const { recipient, sessionId, correlationId, payload } = query;
    const session = this.#live.all.get(sessionId);
    const connection = session?.connection;
    if (session === undefined || connection?.connectionId !== recipient.connectionId) return;
    if (this.#longAnswers.isUnderWay(session, query)) return;
    let result: Uint8Array;
    try {
      result = this.#table.query(payload);
    } catch (thrown) {
      const error = legible(thrown);
      this.#output.tally.queries.refused += 1;
      this.#output.report(reportOfThrown("query", sessionId, undefined, error));
      if (!canRefuseRequests(connection.version)) {
        this.end(session, { type: "CloseSession", sessionId, reason: "QueryRefused" });
      } else {
        const reason: QueryFailure = { type: "InvalidRequest", detail: refusalOf(error) };
        this.#output.send(connection, { type: "QueryError", correlationId, reason });
      }
      return;
    }
    this.#output.tally.queries.answered += 1;
    this.#longAnswers.sent(session, query, result.length);
    this.#output.send(connection, { type: "QueryResponse", correlationId, result, logIndex: this.#table.appliedIndex });
  }

  /** Answers a query whose read barrier failed. */
  queryFailed({ recipient, sessionId, correlationId }: PendingRead & { type: "query" }): void {
    this.#output.tally.queries.unavailable += 1;
    const connection = this.#live.all.get(sessionId)?.connection;
    if (connection?.connectionId !== recipient.connectionId) return;
    this.#output.send(connection, { type: "QueryError", correlationId, reason: this.#overload });
  }

  /** Proposes the end of a session, once. */
  end(session: LiveSession, record: LogRecord & { type: "CloseSession" | "ExpireSession" }): void {
    if (session.ending) return;
    session.ending = true;
    this.#output.propose(record);
  }

  #batch(recipient: Recipient, session: LiveSession, { items }: ClientBatch, now: number): void {
    this.#live.renew(session, now);
    const { connection } = session;
    const state = this.#table.sessions.get(session.sessionId);
    for (const item of items) {
      // An earlier item may have detached the session from the connection.
      if (session.connection !== connection) return;
      if (item.type === "ClientRequest") this.#command(recipient, session, state, item);
      else this.#request(recipient, session, item, now);
    }
  }

  /**
   * Handles a message above the client's rates. Commands and queries are refused, because the client can send them
   * again. Everything else is handled as usual.
   */
  #excessive(recipient: Recipient, session: LiveSession, message: ClientMessage, excess: Excess, now: number): void {
    this.#live.renew(session, now);
    const reason = { type: "Overloaded", retryAfter: excess.retryAfterMs } as const;
    for (const item of message.type === "Batch" ? message.items : [message]) {
      if (this.#live.of(recipient.connectionId) !== session) return;
      const isRefused = item.type === "ClientRequest" || item.type === "Query";
      if (!isRefused) {
        this.#request(recipient, session, item, now);
        continue;
      }
      if (item.type === "ClientRequest") session.refused(item.requestId);
      this.#fail(recipient, item, reason);
    }
  }

  #request(recipient: Recipient, session: LiveSession, message: ClientMessage, now: number): void {
    const { sessionId } = session;
    switch (message.type) {
      case "KeepAlive":
        this.#output.send(recipient, { type: "KeepAliveResponse", timestamp: message.timestamp });
        return;
      case "ClientRequest":
        this.#command(recipient, session, this.#table.sessions.get(sessionId), message);
        return;
      case "Query":
        this.#query(recipient, session, message);
        return;
      case "ServerRequestAck":
        this.#delivery.acknowledge(session, message.requestId, now);
        return;
      case "CloseSession":
        this.end(session, { type: "CloseSession", sessionId, reason: "ClientShutdown" });
        return;
      case "RequestTrace":
        this.#output.trace(recipient, sessionId, message);
        return;
      case "CreateSession": // These messages are valid only outside a batch.
      case "ContinueSession":
      case "ConnectionClosed":
      case "Batch":
        this.#violation(recipient, `${message.type} in a batch`);
        return;
    }
  }

  #command(recipient: Recipient, session: LiveSession, state: Session | undefined, message: ClientRequest): void {
    const { requestId, payload } = message;
    const { requests: counts } = this.#output.tally;
    if (payload.length > sharedLimits.payloadBytesMax) {
      this.#tooLarge(recipient, message);
      return;
    }
    const known = state?.lookup(requestId);
    if (known?.state === "answered" && this.#longAnswers.isUnderWay(session, requestId)) {
      counts.under_way += 1;
    } else if (known?.state === "answered") {
      const { result, index } = known;
      counts.repeated += 1;
      this.#longAnswers.sent(session, requestId, result.length);
      this.#output.send(recipient, { type: "ClientResponse", requestId, result, commitIndex: index });
    } else if (known?.state === "refused") {
      counts.repeated += 1;
      this.#refuse(recipient, session, requestId, known.detail);
    } else if (known?.state === "evicted") {
      counts.evicted += 1;
      this.#output.send(recipient, { type: "RequestError", requestId, reason: EVICTED });
    } else if (session.proposals.has(requestId)) {
      counts.under_way += 1; // The answer is on its way.
    } else if (session.ending) {
      session.refused(requestId); // The end of the session is on its way, but may fail, and the session goes on then.
      counts.under_way += 1;
    } else if (session.isAhead(requestId, message.lowestPendingRequestId)) {
      session.refused(requestId);
      this.#fail(recipient, message, this.#overload);
    } else if (session.proposals.size >= this.#limits.sessionProposalsMax) {
      session.refused(requestId);
      this.#overloaded(recipient, message, "sessionProposalsMax");
    } else {
      session.proposals.add(requestId);
      this.#output.proposeCommand(session.sessionId, message);
    }
  }

  #tooLarge(recipient: Recipient, message: ClientRequest): void {
    const { requestId, payload } = message;
    const detail = `a payload of ${payload.length} bytes, the limit is ${sharedLimits.payloadBytesMax}`;
    this.#output.report({ type: "protocolViolation", problem: detail });
    if (!canRefuseRequests(recipient.version)) this.#giveUp(recipient, requestId);
    else this.#fail(recipient, message, { type: "InvalidRequest", detail });
  }

  /** Ends a single command in version 1 and lets later ones continue. Only this error of version 1 does that. */
  #giveUp(recipient: Recipient, requestId: RequestId): void {
    this.#output.tally.requests.refused += 1;
    this.#output.send(recipient, { type: "RequestError", requestId, reason: EVICTED });
  }

  #query(recipient: Recipient, session: LiveSession, message: Query): void {
    const { sessionId } = session;
    const { correlationId, payload, createdAt } = message;
    if (this.#longAnswers.isUnderWay(session, message)) return;
    if (this.#reads.size >= this.#limits.queriesPendingMax) this.#overloaded(recipient, message, "queriesPendingMax");
    else this.#reads.add({ type: "query", recipient, sessionId, correlationId, payload, createdAt });
  }

  #respond(session: LiveSession, effect: TableEffect & { type: "respond" }): void {
    const { connection, proposals } = session;
    const { results, index } = effect;
    this.#output.tally.requests.applied += results.length;
    let requestId = effect.firstRequestId;
    proposals.deleteRun(requestId, results.length);
    if (connection === undefined) return;
    for (const result of results) {
      this.#longAnswers.sent(session, requestId, result.length);
      this.#output.send(connection, { type: "ClientResponse", requestId, result, commitIndex: index });
      requestId += 1;
    }
  }

  #refuse(recipient: Recipient, session: LiveSession, requestId: RequestId, detail: string): void {
    if (!canRefuseRequests(recipient.version)) {
      this.end(session, { type: "CloseSession", sessionId: session.sessionId, reason: "CommandRefused" });
    } else {
      this.#output.send(recipient, { type: "RequestError", requestId, reason: { type: "InvalidRequest", detail } });
    }
  }

  get #overload(): RequestFailure & QueryFailure {
    return { type: "Overloaded", retryAfter: this.#limits.retryAfterMs };
  }

  #overloaded(recipient: Recipient, message: ClientRequest | Query, limit: keyof ServerEndpointLimits): void {
    this.#output.report({ type: "overloaded", limit });
    this.#fail(recipient, message, this.#overload);
  }

  #withoutSession(recipient: Recipient, message: ClientMessage): void {
    const { state, version } = this.#live.connections.get(recipient.connectionId) ?? {};
    if (state === "ended" && version === recipient.version) {
      const items = message.type === "Batch" ? message.items : [message];
      for (const item of items) this.#fail(recipient, item, { type: "SessionExpired" });
      return;
    }
    const problem = `${message.type} on a connection without a session`;
    this.#output.report({ type: "protocolViolation", problem });
    this.#askToContinue(recipient);
  }

  /**
   * Tells a client that its connection has no session. Version 1 says "not the leader any more" instead, so it must name
   * this member, or the client would leave for another one.
   */
  #askToContinue(recipient: Recipient): void {
    this.#output.detached(recipient, "SessionError", canRefuseRequests(recipient.version) ? undefined : this.#memberId);
  }

  /** Answers a request with an error. Returns false if the message is not a request. */
  #fail(recipient: Recipient, message: ClientMessage, reason: RequestFailure & QueryFailure): boolean {
    if (message.type === "ClientRequest" || message.type === "Query") this.#count(message, FAILURES[reason.type]);
    if (message.type === "ClientRequest") {
      this.#output.send(recipient, { type: "RequestError", requestId: message.requestId, reason });
      return true;
    }
    if (message.type !== "Query") return false;
    this.#output.send(recipient, { type: "QueryError", correlationId: message.correlationId, reason });
    return true;
  }

  #count({ type }: ClientRequest | Query, outcome: RequestOutcome & QueryOutcome): void {
    const { requests, queries } = this.#output.tally;
    (type === "ClientRequest" ? requests : queries)[outcome] += 1;
  }

  /**
   * Handles a message that is not allowed at this point: the connection loses its session, but the session continues.
   */
  #violation(recipient: Recipient, problem: string): void {
    this.#output.report({ type: "protocolViolation", problem });
    this.#live.disconnect(recipient, "SessionError");
  }
}

/** Metric outcome for each kind of failed proposal. */
const FAILED: Readonly<Record<ProposalFailure["type"], RequestOutcome>> = {
  notLeader: "not_leader",
  unavailable: "unavailable",
  ambiguous: "in_doubt",
};

/** Metric outcome for each error reason. */
const FAILURES: Readonly<Record<(RequestFailure & QueryFailure)["type"], RequestOutcome & QueryOutcome>> = {
  NotLeader: "not_leader",
  InvalidRequest: "refused",
  Overloaded: "overloaded",
  SessionExpired: "no_session",
};

const EVICTED: RequestFailure = { type: "ResponseEvicted" };
