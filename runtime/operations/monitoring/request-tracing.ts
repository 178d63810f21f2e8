import type { LogRecord } from "../../../generated/log/messages.ts";
import type { RequestId, ServerMessage, SessionId } from "../../../generated/protocol/messages.ts";
import type { ConnectionId, ServerEffect, ServerEvent } from "../../protocol/server/server-events.ts";
import { limits } from "../../server/limits.ts";
import type { Span, Tracer } from "../../shared/telemetry/telemetry.ts";

/**
 * Follows a server's traced commands from their arrival to their answer. Each has up to three spans: the whole command,
 * its way into the log, and its entry's application to the state machine.
 *
 * Traces are not replicated. After a change of leaders the client sends the command to the new leader, which continues
 * the trace. At most `limits.tracedRequestsMax` commands are followed at the same time; beyond that the oldest end as
 * `untraced`.
 */
export class RequestTracing {
  readonly #tracer: Tracer;
  /** Every command that is followed, oldest first. */
  readonly #requests = new Set<TracedRequest>();
  readonly #bySession = new Map<SessionId, Map<RequestId, TracedRequest>>();
  /** Commands by the connection that waits for their answer. */
  readonly #byConnection = new Map<ConnectionId, Map<RequestId, TracedRequest>>();

  constructor(tracer: Tracer) {
    this.#tracer = tracer;
  }

  /**
   * Begins to follow a command, after its client has sent its trace. The client may repeat this on another connection.
   */
  begin({ sessionId, requestId, connectionId, trace }: ServerEffect & { readonly type: "trace" }): void {
    const known = this.#bySession.get(sessionId)?.get(requestId);
    if (known !== undefined) {
      take(this.#byConnection, known.connectionId, requestId);
      known.connectionId = connectionId;
      put(this.#byConnection, connectionId, known);
      return;
    }
    const [oldest] = this.#requests;
    if (oldest !== undefined && this.#requests.size >= limits.tracedRequestsMax) this.#end(oldest, "untraced");
    const attributes = { "hawser.request.id": requestId };
    const whole = this.#tracer.startSpan("hawser command", {
      kind: "server",
      parent: trace,
      isRemote: true,
      attributes,
    });
    if (whole.context === undefined) {
      whole.end();
      return;
    }
    const request = { sessionId, requestId, connectionId, whole, step: undefined };
    this.#requests.add(request);
    put(this.#bySession, sessionId, request);
    put(this.#byConnection, connectionId, request);
  }

  /** Handles an event of the server. */
  happened(event: ServerEvent): void {
    if (this.#requests.size === 0) return;
    if (event.type === "proposalFailed") this.#each(event.record, (request) => this.#end(request, event.failure.type));
    else if (event.type === "leadership") this.discard("leadership");
  }

  /** Handles an effect of the server. */
  performed(effect: ServerEffect): void {
    if (this.#requests.size === 0) return;
    if (effect.type === "propose") this.#each(effect.record, (request) => this.#step(request, "hawser commit", {}));
    else if (effect.type === "send") this.#sent(effect.connectionId, effect.message);
  }

  /** Notes that records were committed and are about to be applied. */
  applying(index: number, records: readonly LogRecord[]): void {
    if (this.#requests.size === 0) return;
    const attributes = { "hawser.log.index": index };
    for (const record of records) this.#each(record, (request) => this.#step(request, "hawser apply", attributes));
  }

  /** Notes that records were applied and connected clients were answered. */
  applied(records: readonly LogRecord[]): void {
    if (this.#requests.size === 0) return;
    for (const record of records) this.#each(record, (request) => this.#end(request, undefined));
  }

  /** Ends the spans of every command. */
  discard(error: string): void {
    for (const request of this.#requests) this.#end(request, error);
  }

  #sent(connectionId: ConnectionId, message: ServerMessage): void {
    const awaited = this.#byConnection.get(connectionId);
    if (awaited === undefined) return;
    if (message.type === "Batch") {
      for (const item of message.items) this.#sent(connectionId, item);
    } else if (message.type === "ClientResponse" || message.type === "RequestError") {
      const request = awaited.get(message.requestId);
      if (request !== undefined) this.#end(request, message.type === "RequestError" ? message.reason.type : undefined);
    }
  }

  #step(request: TracedRequest, name: string, attributes: Readonly<Record<string, number>>): void {
    request.step?.end();
    request.step = this.#tracer.startSpan(name, { kind: "internal", parent: request.whole.context, attributes });
  }

  #end(request: TracedRequest, error: string | undefined): void {
    this.#requests.delete(request);
    take(this.#bySession, request.sessionId, request.requestId);
    take(this.#byConnection, request.connectionId, request.requestId);
    request.step?.end(error);
    request.whole.end(error);
  }

  /** Calls `act` for the followed commands in a record, which are usually few. */
  #each(record: LogRecord, act: (request: TracedRequest) => void): void {
    if (record.type !== "Commands") return;
    const { firstRequestId, payloads } = record;
    const endRequestId = firstRequestId + payloads.length;
    for (const request of this.#bySession.get(record.sessionId)?.values() ?? []) {
      if (request.requestId >= firstRequestId && request.requestId < endRequestId) act(request);
    }
  }
}

interface TracedRequest {
  readonly sessionId: SessionId;
  readonly requestId: RequestId;
  connectionId: ConnectionId;
  readonly whole: Span;
  /** The span of the present step. */
  step: Span | undefined;
}

function put<Key>(index: Map<Key, Map<RequestId, TracedRequest>>, key: Key, request: TracedRequest): void {
  const requests = index.get(key) ?? new Map<RequestId, TracedRequest>();
  index.set(key, requests.set(request.requestId, request));
}

function take<Key>(index: Map<Key, Map<RequestId, TracedRequest>>, key: Key, requestId: RequestId): void {
  const requests = index.get(key);
  requests?.delete(requestId);
  if (requests?.size === 0) index.delete(key);
}
