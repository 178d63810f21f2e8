import type { RequestId, ServerRequest } from "../../../generated/protocol/messages.ts";
import { backoffMs } from "../shared/doubling.ts";
import type { ClientEvent } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import type { ClientSessionLimits } from "./limits.ts";

/** An event from the application about a server request. */
type InboxEvent = ClientEvent & { readonly type: "taken" | "acknowledge" | "giveBack" };

/** A server request that the application returned and will receive again. */
interface ReturnedRequest {
  readonly request: ServerRequest;
  readonly attempt: number;
  /** When the application receives the request again. */
  readonly at: number;
}

/**
 * Receives server requests. Their ids run 1, 2, 3, … in a session. A request that is out of order is dropped. A request
 * that the application has already handled is acknowledged again, because the first acknowledgement may have been lost.
 *
 * A request that the application returns is delivered to it again after a pause that doubles each time. The cluster
 * does not notice this: it sees a request without an acknowledgement, and sends it to the next process of the session
 * if this one ends.
 *
 * Units: instants are monotonic milliseconds.
 */
export class ServerRequestInbox {
  #deliveredId: RequestId = 0;
  #acknowledgedId: RequestId = 0;
  #waiting = 0;
  readonly #output: ClientOutput;
  readonly #limits: ClientSessionLimits;
  readonly #isResumed: boolean;
  #isJoining = false;
  /** Returned requests, sorted by the instant of their next delivery. */
  readonly #returned: ReturnedRequest[] = [];
  /** Whether the next repeated request is expected, because the connection is new. */
  #isRepeating = false;
  /** The newest request that was reported as holding up the others. */
  #reportedId: RequestId = 0;

  /** `isResumed`: an earlier process of this session may have handled requests that this process does not know of. */
  constructor(isResumed: boolean, output: ClientOutput, limits: ClientSessionLimits) {
    this.#limits = limits;
    this.#isResumed = isResumed;
    this.#output = output;
  }

  /**
   * Notes a new connection. The first request on it is the oldest one that this leader knows to be unacknowledged.
   * Leaders may know of different acknowledgements of the former process, so this rule applies to every connection.
   */
  connected(): void {
    this.#isJoining = this.#isResumed;
    this.#isRepeating = true;
  }

  /** When a returned request is delivered again; `undefined` if there is none. */
  get nextDeadline(): number | undefined {
    return this.#returned[0]?.at;
  }

  /**
   * Handles a request that arrived over the connection. If there is no buffer space for it, it is dropped, and the
   * server sends it again.
   */
  arrived(request: ServerRequest): void {
    const { requestId } = request;
    if (this.#isJoining) {
      this.#isJoining = false;
      if (requestId > this.#deliveredId + 1) this.#join(requestId - 1);
    }
    if (requestId <= this.#acknowledgedId) {
      this.#output.send({ type: "ServerRequestAck", requestId: this.#acknowledgedId });
      return;
    }
    if (requestId <= this.#deliveredId) this.#repeated(requestId);
    if (requestId !== this.#deliveredId + 1 || this.#waiting >= this.#limits.serverRequestsBufferedMax) return;
    this.#deliveredId = requestId;
    this.#deliver(request, 1);
  }

  /** Delivers the returned requests that are due. */
  deadline(now: number): void {
    for (let next = this.#returned[0]; next !== undefined && next.at <= now; next = this.#returned[0]) {
      this.#returned.shift();
      if (next.request.requestId > this.#acknowledgedId) this.#deliver(next.request, next.attempt);
    }
  }

  /** Handles an event from the application about a server request. */
  handle(event: InboxEvent, now: number, isConnected: boolean): void {
    if (event.type === "taken") this.#waiting = Math.max(0, this.#waiting - 1);
    else if (event.type === "acknowledge") this.#acknowledge(event.requestId, isConnected);
    else this.#giveBack(event.request, event.attempt, now);
  }

  /**
   * Acknowledges every request up to `requestId`. Without a connection this happens when the server sends the request
   * again.
   */
  #acknowledge(requestId: RequestId, isConnected: boolean): void {
    if (requestId <= this.#acknowledgedId || requestId > this.#deliveredId) return;
    this.#acknowledgedId = requestId;
    if (isConnected) this.#output.send({ type: "ServerRequestAck", requestId });
  }

  #giveBack(request: ServerRequest, attempt: number, now: number): void {
    if (request.requestId <= this.#acknowledgedId) return;
    const { backoffMinMs, backoffMaxMs } = this.#limits;
    const delayMs = backoffMs(attempt - 1, backoffMinMs, backoffMaxMs);
    const returned = { request, attempt: attempt + 1, at: now + delayMs };
    const later = this.#returned.findIndex(({ at }) => at > returned.at);
    this.#returned.splice(later === -1 ? this.#returned.length : later, 0, returned);
  }

  #deliver(request: ServerRequest, attempt: number): void {
    this.#waiting += 1;
    this.#output.deliver(request, attempt);
  }

  /**
   * Handles a repetition of the oldest unacknowledged request. The cluster repeats it on every new connection, and whenever
   * nothing was acknowledged for a while. If the application has already taken this request and later ones, the client
   * reports that this request holds up the later ones.
   */
  #repeated(requestId: RequestId): void {
    if (requestId !== this.#acknowledgedId + 1) return;
    const isExpected = this.#isRepeating;
    this.#isRepeating = false;
    const laterCount = this.#deliveredId - requestId;
    if (isExpected || this.#waiting > 0 || laterCount === 0 || requestId === this.#reportedId) return;
    this.#reportedId = requestId;
    this.#output.report({ type: "serverRequestsHeldUp", requestId, laterCount });
  }

  /** Skips every request up to an id, because a former process has acknowledged them. */
  #join(acknowledgedId: RequestId): void {
    this.#deliveredId = acknowledgedId;
    this.#acknowledgedId = acknowledgedId;
  }
}
