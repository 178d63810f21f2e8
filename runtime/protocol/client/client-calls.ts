import type {
  ClientRequest,
  ClientResponse,
  FinishWork,
  Position,
  Query,
  QueryError,
  QueryResponse,
  RequestError as RequestErrorMessage,
  RequestId,
  SessionId,
  TakeWork,
} from "../../../generated/protocol/messages.ts";
import { RequestError, type RequestErrorCode, SessionError, type SessionErrorCode } from "../shared/errors.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import type { AnswerHead, FrameLengths } from "../shared/message-head.ts";
import { canRefuseRequests, hasServices } from "../shared/versions.ts";
import { type Call, outcomeOf, ownCallId } from "./call.ts";
import { tooLargeError, tooOldText } from "./call-errors.ts";
import type { ClientOutput } from "./client-output.ts";
import { earliest, notConnectedYet } from "./client-state.ts";
import { CommandOrder } from "./command-order.ts";
import type { HeldResults } from "./held-results.ts";
import type { ClientSessionLimits } from "./limits.ts";
import { PendingCalls } from "./pending-calls.ts";
import { RequestIdReserve } from "./request-id-reserve.ts";
import type { SchemaFit } from "./schema-fit.ts";

/** Options of `ClientCalls`. All durations are milliseconds. */
export interface ClientCallsOptions {
  /** Time after which a request without an answer is sent again. */
  readonly resendAfterMs: number;
  /** Offset from monotonic time to Unix time, in milliseconds. */
  readonly epochOffsetMs: number;
  /** The first request id of this process. */
  readonly firstRequestId: RequestId;
  /** Whether the session is saved. If so, a request id may be used only after a saved token reserves it. */
  readonly savesSession: boolean;
  /** Whether the session is that of an earlier process. */
  readonly isResumed: boolean;
  readonly limits: ClientSessionLimits;
}

/** The commands and queries of a client's application, from the call until each is settled. */
export class ClientCalls {
  readonly #options: ClientCallsOptions;
  readonly #output: ClientOutput;
  readonly #fit: SchemaFit;
  readonly #pending: PendingCalls;
  readonly #order: CommandOrder;
  readonly #reserve: RequestIdReserve;
  #isConnected = false;
  /** Why there is no connection. */
  #problem: string | undefined = notConnectedYet;
  /** The error for every later call, set when the client or its session has ended. */
  #end: { readonly code: SessionErrorCode | "ERR_CLOSED"; readonly message: string } | undefined;
  /** Whether a command of the application, or of the process that saved the session, may have acquired something for it. */
  #mayHoldState: boolean;
  /** The error for the next commands, until the application has learnt that its former session's state is gone. */
  #untoldLoss: SessionError | undefined;
  #commitIndex = 0;
  /** When an answer or a part of a long frame last arrived. */
  #progressedAt = -Infinity;
  /** When the youngest of the answered calls was made, in milliseconds since the Unix epoch. */
  #answeredUpTo = -Infinity;

  constructor(options: ClientCallsOptions, output: ClientOutput, fit: SchemaFit) {
    this.#fit = fit;
    this.#mayHoldState = options.isResumed;
    this.#options = options;
    this.#output = output;
    this.#pending = new PendingCalls(options.firstRequestId, options.limits);
    this.#order = new CommandOrder(options.firstRequestId);
    this.#reserve = new RequestIdReserve(options.savesSession ? options.firstRequestId : undefined, options.limits);
  }

  /** When a call or the reservation of request ids needs attention; `undefined` if neither does. */
  get nextDeadline(): number | undefined {
    const resumeAt = this.#isConnected ? this.#order.resumeAt : undefined;
    return earliest(this.#pending.nextDeadline, this.#needsIds ? this.#reserve.nextDeadline : undefined, resumeAt);
  }

  /**
   * Whether to reserve more request ids. A closed client does so only for a worker's reports that lack theirs, because
   * the application is about to delete the token.
   */
  get #needsIds(): boolean {
    return this.#end === undefined || (this.size > 0 && !this.#reserve.allows(this.#pending.nextRequestId - 1));
  }

  /** Like `nextDeadline`, for the calls alone. */
  get nextCallDeadline(): number | undefined {
    return this.#pending.nextDeadline;
  }

  /** Total length of the payloads of the calls without an answer. */
  get payloadBytes(): number {
    return this.#pending.payloadBytes;
  }

  /** Index of the newest log entry that is known to hold a command of the session; 0 if no server has reported one. */
  get commitIndex(): number {
    return this.#commitIndex;
  }

  /** Number of calls without an answer. */
  get size(): number {
    return this.#pending.size;
  }

  /**
   * Returns how many more calls fit, even if their payloads have the greatest length. `calls` and `payloadBytes` describe
   * calls that will be added first.
   */
  roomBeside(calls: number, payloadBytes: number): number {
    return this.#pending.room(sharedLimits.payloadBytesMax, calls, payloadBytes);
  }

  /** Takes calls that were made together. Their commands fail together if they are the first after a loss; see `reportLoss`. */
  addAll(calls: readonly Call[], now: number): void {
    const loss = this.#end === undefined ? this.#untoldLoss : undefined;
    for (const call of calls) {
      if (loss === undefined || !isOfApplication(call)) {
        this.add(call, now);
        continue;
      }
      this.#untoldLoss = undefined;
      this.#output.reject(call, new SessionError(loss.code, "not-applied", loss.message));
    }
  }

  /**
   * Takes a call, or fails it at once if there is no capacity. A query is sent immediately if there is a connection,
   * after the commands before it. Commands wait for `sendCommands`, so that they can share frames.
   */
  add(call: Call, now: number): void {
    const { payload } = call;
    if (this.#end !== undefined && call.callId !== ownCallId) {
      const { code, message } = this.#end;
      if (code === "ERR_CLOSED") this.#refuse(call, code, message);
      else this.#output.reject(call, new SessionError(code, "not-applied", message));
      return;
    }
    const tooLarge = tooLargeError(payload);
    if (tooLarge !== undefined) {
      this.#output.reject(call, tooLarge);
      return;
    }
    if (this.#pending.room(payload.length) === 0) {
      const { size, payloadBytes, nextRequestId, lowestPendingRequestId } = this.#pending;
      const { requestsInFlightMax, requestBytesInFlightMax } = this.#options.limits;
      const text = `${size} requests of ${payloadBytes} bytes wait for their answer, the first of them ${nextRequestId - lowestPendingRequestId} commands ago; the limits are ${requestsInFlightMax}, ${requestBytesInFlightMax} and ${sharedLimits.requestWindow}; wait for capacity() first`;
      this.#refuse(call, "ERR_OVERLOADED", text);
      return;
    }
    this.#pending.add(call, now, this.#unixMs(now));
    if (call.type === "submit" || !this.#isConnected) return;
    this.sendCommands(now);
    this.#send(call, now);
  }

  #refuse(call: Call, code: RequestErrorCode, text: string): void {
    this.#output.reject(call, new RequestError(code, "not-applied", text));
  }

  #send(call: Call, now: number): void {
    const { version } = this.#output;
    if (call.extras !== undefined && !hasServices(version)) {
      const feature = call.extras.idempotencyKey === undefined ? "a gateway" : "idempotencyKey";
      this.#fail(call, "ERR_UNSUPPORTED", tooOldText(feature, version));
      return;
    }
    const mismatch = this.#fit.mismatch(call.kind, call.name);
    if (mismatch !== undefined) {
      this.#fail(call, "ERR_INVALID_REQUEST", mismatch, { cause: "Outdated" });
      return;
    }
    if (call.inDoubt > 0) this.#output.tally.resent += 1;
    if (call.trace !== undefined) this.#output.trace(call.requestId, call.trace);
    const payload = this.#fit.payloadOf(call.kind, call.payload);
    this.#output.send(this.#pending.send(call, now, this.#options.resendAfterMs, payload));
  }

  /**
   * Sends waiting commands in order, up to an id, if there is a connection. It stops at a command that must wait
   * because an earlier one was refused, or because its id is not reserved yet.
   */
  sendCommands(now: number, upToId: RequestId = this.#pending.nextRequestId - 1): void {
    const order = this.#order;
    if (!this.#isConnected || order.next > upToId) return;
    while (order.next <= upToId && this.#reserve.allows(order.next) && order.allows(now)) {
      const call = this.#pending.command(order.next);
      order.passed(call !== undefined);
      if (call !== undefined) this.#send(call, now);
    }
    if (order.next === this.#pending.nextRequestId) order.caughtUp();
  }

  /** Sends every waiting call again, oldest first, over a new connection. */
  sendAll(now: number): void {
    this.#isConnected = true;
    this.#order.restart(this.#pending.lowestPendingRequestId);
    for (const call of this.#pending.all()) {
      if (call.type === "query") this.#send(call, now);
      else this.sendCommands(now, call.requestId);
    }
  }

  /** Skips the request ids below this one, because other clients may have used them. */
  skipTo(requestId: RequestId): void {
    this.#pending.skipTo(requestId);
  }

  /** Saves the session when it is time to reserve more request ids. */
  save(
    sessionId: SessionId,
    protocolVersionMax: number,
    sessionTimeoutMs: number,
    seen: Position | undefined,
    now: number,
  ): void {
    if (!this.#needsIds) return;
    const nextRequestId = this.#reserve.take(this.#pending.nextRequestId, now);
    if (nextRequestId === undefined) return;
    this.#output.save({ sessionId, protocolVersionMax, sessionTimeoutMs, nextRequestId, ...(seen && { seen }) });
  }

  /**
   * Handles a successful save. Commands that waited for their ids are now sent, oldest first, if there is a connection.
   */
  saved(now: number): void {
    this.#reserve.saved();
    this.sendCommands(now);
    // A token that was saved for the session before a renewal reserves no ids.
    if (this.#reserve.allows(this.#pending.lowestPendingRequestId)) this.#output.report({ type: "sessionSaved" });
  }

  /** Handles a failed save, which will be tried again. */
  notSaved(reason: string, now: number): void {
    this.#reserve.failed(now);
    this.#output.report({ type: "sessionNotSaved", reason });
  }

  /** Stops sending, because there is no connection. Calls can still time out. */
  hold(trouble?: string): void {
    this.#isConnected = false;
    this.#problem = trouble;
    this.#pending.hold();
  }

  /** Notes that a long frame is in transit. Requests and answers may wait behind it, so nothing is sent again. */
  progressed(now: number): void {
    this.#progressedAt = now;
  }

  /** The job report that this response answers, if any. */
  reportOf({ requestId }: ClientResponse): Pick<FinishWork, "workId" | "attempt"> | undefined {
    const request = this.#pending.command(requestId)?.extras?.request;
    return request?.type === "FinishWork" ? request : undefined;
  }

  /** Resolves the call that an answer belongs to, or adds it to `held`. Late and repeated answers belong to no call and are ignored. */
  answered(message: ClientResponse | QueryResponse, now: number, held?: HeldResults): void {
    let call: Call | undefined;
    if (message.type === "ClientResponse") {
      if (message.commitIndex > this.#commitIndex) this.#commitIndex = message.commitIndex;
      call = this.#pending.command(message.requestId);
      if (!this.#mayHoldState && call !== undefined) this.#mayHoldState = isOfApplication(call);
    } else {
      call = this.#pending.query(message.correlationId);
    }
    if (call === undefined) return;
    this.#progressedAt = now;
    if (call.createdAt > this.#answeredUpTo) this.#answeredUpTo = call.createdAt;
    this.#settle(call);
    const { result, firstIndex, commitIndex = 0 } = message as ClientResponse;
    call.commitIndex = commitIndex;
    if (held === undefined || call.callId === ownCallId) this.#output.resolve(call, result, firstIndex);
    else held.add({ call, result, ...(firstIndex && { firstIndex }) });
  }

  /**
   * Fails a call whose result is too long to receive. The call is not sent again, because that would bring the same result.
   */
  tooLong(answer: AnswerHead, { byteLength, byteLengthMax }: FrameLengths): void {
    const call = this.#callOf(answer);
    if (call === undefined) return;
    this.#settle(call);
    const text = `the answer to the ${call.kind} has ${byteLength} bytes, this client's transport takes ${byteLengthMax}: see its option frameBytesMax`;
    const outcome = call.type === "submit" ? "applied" : "not-applied";
    this.#output.reject(call, new RequestError("ERR_INVALID_RESULT", outcome, text));
  }

  /** Handles a server's error for a call. A call that the server did not take is sent again. */
  failed(message: RequestErrorMessage | QueryError, now: number): void {
    const call = this.#callOf(message);
    if (call === undefined) return;
    const { reason } = message;
    switch (reason.type) {
      case "ResponseEvicted": {
        this.#settle(call);
        // Version 1 has no other error, so its servers also send this one for commands that they have not applied.
        const outcome = canRefuseRequests(this.#output.version) ? "applied" : "unknown";
        const applied = outcome === "applied" ? "was applied" : "may have been applied";
        const text = `the command ${applied}, but its result is missing: the server no longer keeps it, or cannot send it`;
        this.#output.reject(call, new RequestError("ERR_RESPONSE_EVICTED", outcome, text));
        return;
      }
      case "Overloaded":
        call.refusals += 1;
        this.#postpone(call, now + Math.max(reason.retryAfter, this.#options.limits.backoffMinMs));
        return;
      case "NotLeader": // The call is sent again over the connection to the leader.
        this.#postpone(call, now + this.#options.resendAfterMs);
        return;
      case "SessionExpired": // The call fails together with all others when the session ends.
        return;
      default: {
        // These refusals are not in the log, and say nothing about another copy of the command. With a used id, another
        // process may have sent that copy.
        const isInDoubt = reason.type === "RequestIdUsed" || (reason.type === "Unsupported" && call.inDoubt > 1);
        this.#settle(call);
        this.#output.reject(
          call,
          this.#fit.refusal(call.kind, call.payload, reason, isInDoubt ? "unknown" : "not-applied"),
        );
      }
    }
  }

  /**
   * Sends a call again later. A postponed command also delays the commands after it; a postponed query delays nothing.
   */
  #postpone(call: Call, at: number): void {
    if (call.type === "query") {
      this.#pending.refused(call, at);
    } else {
      this.#pending.refused(call);
      this.#order.refused(this.#pending.lowestPendingRequestId, at);
    }
  }

  /** Fails a call whose message could not be encoded. Only a copy on an earlier connection can have been applied. */
  unsent(message: ClientRequest | FinishWork | TakeWork | Query, problem: string): void {
    const call =
      message.type === "Query" ? this.#pending.query(message.correlationId) : this.#pending.command(message.requestId);
    if (call === undefined) return;
    this.#pending.refused(call);
    this.#fail(call, "ERR_UNSUPPORTED", problem);
  }

  /** Fails a call because the application aborted it. */
  abort(call: Call, cause: unknown): void {
    if (this.#pending.has(call)) this.#fail(call, "ERR_ABORTED", `the ${call.kind} was aborted`, { cause });
  }

  /** Fails every call because the client is disconnected: by the application, or else for this `reason`. */
  disconnect(reason = "the client was disconnected"): void {
    for (const call of this.#pending.all()) this.#fail(call, "ERR_DISCONNECTED", reason);
  }

  /**
   * Fails the calls, now and later, because the client is closed: by the application, or else for this `reason`. With
   * `keepsOwn`, a worker's reports still wait for their answers.
   */
  close(keepsOwn: boolean, reason?: string): void {
    this.#end = { code: "ERR_CLOSED", message: reason ?? "the client is closed" };
    for (const call of this.#pending.all()) {
      if (!keepsOwn || call.callId !== ownCallId) this.#fail(call, "ERR_CLOSED", reason ?? "the client was closed");
    }
  }

  /** Fails every call, now and later, because the session has ended. */
  end(error: SessionError): void {
    this.#end = error;
    for (const call of this.#pending.all()) this.#endWithSession(call, error);
  }

  /**
   * Prepares for a new session. The new session would not recognise a command that the old one has applied, so every command
   * in doubt fails, unless it has an idempotency key. The other calls keep their ids, because a session may begin with any
   * id. A query gets only one new session, because in version 1 a refused query ends each session that it is sent in.
   */
  renew(error: SessionError): void {
    for (const call of this.#pending.all()) {
      const isUnsafe = call.type === "submit" ? call.extras?.idempotencyKey === undefined : call.isCarriedOver;
      // The session's own calls fail too, because a worker's report is about a job of the old session.
      if ((call.inDoubt > 0 && isUnsafe) || call.callId === ownCallId) this.#endWithSession(call, error);
      call.isCarriedOver = true;
    }
    this.#reserve.restart(this.#pending.lowestPendingRequestId);
    this.#commitIndex = 0;
  }

  /**
   * `hasEndHandler`: whether the service has released what it kept for the ended session, such as locks. The application's
   * commands may rely on that, so all waiting ones fail. If none waits, the next one does.
   */
  reportLoss(error: SessionError, hasEndHandler: boolean): void {
    const isLost = hasEndHandler && this.#mayHoldState;
    this.#mayHoldState = false;
    if (!isLost) return;
    const text = `${error.message}, and the service has released what belonged to it, such as locks. Later commands run in a new session`;
    const loss = new SessionError(error.code, error.outcome, text);
    const waiting = [...this.#pending.all()].filter(isOfApplication);
    for (const call of waiting) this.#endWithSession(call, loss);
    this.#untoldLoss = waiting.length === 0 ? loss : undefined;
  }

  #endWithSession(call: Call, { code, message }: SessionError): void {
    this.#settle(call);
    this.#output.reject(call, new SessionError(code, outcomeOf(call), message));
  }

  /** Fails calls that have timed out, and sends calls again that are due, if there is a connection. */
  deadline(now: number): void {
    for (const call of this.#pending.takeDue(now)) {
      if (call.timeoutAt <= now) {
        this.#timeOut(call, now);
      } else if (!this.#isConnected || (call.type === "submit" && call.requestId >= this.#order.next)) {
        this.#pending.wait(call); // The call is sent on the next connection, or after the refused command before it.
      } else if (this.#isInFlight(call, now)) {
        this.#pending.wait(call, this.#progressedAt + this.#options.resendAfterMs);
      } else {
        this.#send(call, now);
      }
    }
  }

  /**
   * Whether a call or its answer is probably still in transit on a slow link, so that resending it would only add to
   * the backlog. That is assumed while data keeps arriving, unless a much newer call has overtaken this one.
   */
  #isInFlight({ sent, createdAt }: Call, now: number): boolean {
    const { resendAfterMs } = this.#options;
    return sent > 0 && now < this.#progressedAt + resendAfterMs && this.#answeredUpTo < createdAt + resendAfterMs / 2;
  }

  #timeOut(call: Call, now: number): void {
    const waitedMs = Math.round(this.#unixMs(now) - call.createdAt);
    const { why, wasPostponed = false } = this.#whyUnanswered(call);
    const text = `the ${call.kind} had no answer within ${waitedMs} ms${why ? `: ${why}` : ""}`;
    this.#settle(call);
    const error = new RequestError("ERR_TIMEOUT", outcomeOf(call), text);
    this.#output.reject(call, Object.defineProperty(error, "wasPostponed", { value: wasPostponed }));
  }

  /** The reason for a missing answer, if it is known. */
  #whyUnanswered({ type, requestId, refusals }: Call): { readonly why?: string; readonly wasPostponed?: boolean } {
    if (refusals > 0) {
      const times = refusals === 1 ? "once" : `${refusals} times`;
      const why = `the server answered ${times} that it is overloaded or migrating, and its log says why`;
      return { why, wasPostponed: true };
    }
    if (!this.#isConnected)
      return this.#problem === undefined ? {} : { why: `there is no connection, ${this.#problem}` };
    if (type === "query" || requestId < this.#order.next) return {};
    if (!this.#reserve.allows(requestId)) return { why: "saveSession has not stored the session yet" };
    return { why: "it waited behind a command for which the server is overloaded", wasPostponed: true };
  }

  /** The call that a message belongs to; `undefined` for a late or repeated one. */
  #callOf(message: RequestErrorMessage | QueryError | AnswerHead): Call | undefined {
    if (message.type === "RequestError" || message.type === "ClientResponse")
      return this.#pending.command(message.requestId);
    return this.#pending.query(message.correlationId);
  }

  #settle(call: Call): void {
    this.#pending.remove(call);
    if (call.type === "submit") this.#order.settled(call.requestId);
  }

  #fail(call: Call, code: RequestErrorCode, text: string, options?: ErrorOptions): void {
    this.#settle(call);
    this.#output.reject(call, new RequestError(code, outcomeOf(call), text, options));
  }

  #unixMs(now: number): number {
    return Math.round(now + this.#options.epochOffsetMs);
  }
}

/** Whether a call is a command of the application, and not a query or a request about a job. */
function isOfApplication({ type, callId, extras }: Call): boolean {
  return type === "submit" && callId !== ownCallId && extras?.request === undefined;
}
