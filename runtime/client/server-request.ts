import { showPayloadOf } from "#needs-node";
import type { ServerRequest } from "../../generated/protocol/messages.ts";
import type { ClientEvent } from "../protocol/client/client-events.ts";
import { HandledRequests } from "../protocol/client/handled-requests.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import type { PayloadDecoder } from "../protocol/shared/payload-codec.ts";
import { inMicrotask, inNextTurn } from "../shared/shell/next-turn.ts";
import type { CheckedConnectOptions } from "./options.ts";
import { Stream } from "./stream.ts";

/** One message or job that the state machine sent to this client's session. */
export interface ReceivedServerRequest<Payload = Uint8Array> {
  /** The request's number in the session: 1, 2, 3, … */
  readonly requestId: number;
  /**
   * The payload that the state machine sent. It is decoded when you first read it. If the codec refuses the bytes, each
   * read throws the codec's error, so that your program can decide whether to acknowledge the request.
   */
  readonly payload: Payload;
  /** When the request was sent, in milliseconds since the Unix epoch, by the clock of the leader at that time. */
  readonly createdAtUnixMs: number;
  /** How often this process has received the request: 1, or more after `nack()`. */
  readonly attempt: number;
  /**
   * Acknowledges the request: you are done with it. The cluster is told once every earlier request is acknowledged too.
   * A second call does nothing.
   */
  ack(): void;
  /**
   * Returns the request because you could not handle it. It is delivered again, behind the requests that already wait,
   * after a pause that doubles from 100 ms to 30 s. Does nothing for a request that was acknowledged, which by default
   * happens when you take it.
   */
  nack(): void;
}

/** Passes server requests to the application, and its acknowledgements to the session. */
export class ServerRequests {
  /** The stream that the application reads. */
  readonly stream: Stream<ReceivedServerRequest<unknown>>;
  readonly #decoder: PayloadDecoder<unknown> | undefined;
  readonly #step: (event: ClientEvent) => void;
  /** Replaced when the session is over, so that requests of that session can be told from later ones. */
  #handled = new HandledRequests();
  #pause: Promise<void> | undefined;
  #pausedAt = 0;

  constructor(
    { acknowledge, codec }: Pick<CheckedConnectOptions, "acknowledge" | "codec">,
    step: (event: ClientEvent) => void,
  ) {
    this.#decoder = codec.serverRequest;
    this.#step = step;
    this.stream = new Stream({
      // The session ensures that no more than `limits.serverRequestsBufferedMax` wait.
      itemsMax: Infinity,
      pause: () => this.#letSocketsBeRead(),
      taken(request) {
        step({ type: "taken" });
        if (acknowledge === "taken") request.ack();
      },
    });
  }

  /** Delivers a request that has arrived, or that the application has returned. */
  deliver(request: ServerRequest, attempt: number): void {
    const handled = this.#handled;
    if (attempt === 1) handled.delivered(request.requestId);
    const incoming = new IncomingServerRequest(request, attempt, this.#decoder, (verdict) => {
      if (handled !== this.#handled) return;
      if (verdict === "giveBack") this.#step({ type: "giveBack", request, attempt });
      else this.#done(request.requestId);
    });
    // The end of the session may have arrived together with the request.
    inMicrotask(() => {
      if (handled === this.#handled) this.stream.push(incoming);
    });
  }

  /**
   * Drops the requests that the application has not taken, because their session is over and the cluster gives its work
   * to others. `ack` and `nack` of that session's requests do nothing from now on.
   */
  drop(): void {
    this.#handled = new HandledRequests();
    this.stream.clear();
  }

  /** Ends the stream. `error` gives the reason, unless the application closed the client. */
  end(error?: Error): void {
    this.drop();
    this.stream.end(error);
  }

  /**
   * A loop that only computes would take all waiting requests in one turn of the event loop. The client could then neither
   * send keep-alives nor learn that its session has ended. Two turns are needed, because the first may begin after the
   * reading of sockets.
   */
  #letSocketsBeRead(): Promise<void> | undefined {
    if (performance.now() - this.#pausedAt < BUSY_MAX_MS) return undefined;
    this.#pause ??= new Promise<void>((resolve) => inNextTurn(() => inNextTurn(resolve))).then(() => {
      this.#pause = undefined;
      this.#pausedAt = performance.now();
    });
    return this.#pause;
  }

  #done(handledId: number): void {
    const requestId = this.#handled.handled(handledId);
    if (requestId !== undefined) this.#step({ type: "acknowledge", requestId });
  }
}

/** Handles the application's verdict on a server request. */
type Settle = (verdict: "done" | "giveBack") => void;

/** A server request as the application sees it. */
class IncomingServerRequest implements ReceivedServerRequest<unknown> {
  readonly requestId: number;
  readonly createdAtUnixMs: number;
  readonly attempt: number;
  readonly #request: ServerRequest;
  readonly #decoder: PayloadDecoder<unknown> | undefined;
  /** Cleared after the first verdict, so that a second one does nothing. */
  #settle: Settle | undefined;
  #decoded: { readonly payload: unknown } | undefined;

  constructor(request: ServerRequest, attempt: number, decoder: PayloadDecoder<unknown> | undefined, settle: Settle) {
    this.requestId = request.requestId;
    this.createdAtUnixMs = request.createdAt;
    this.#request = request;
    this.attempt = attempt;
    this.#decoder = decoder;
    this.#settle = settle;
  }

  get payload(): unknown {
    if (this.#decoded === undefined) {
      const bytes = copyOut(this.#request.payload);
      this.#decoded = { payload: this.#decoder === undefined ? bytes : this.#decoder.decode(bytes) };
    }
    return this.#decoded.payload;
  }

  ack(): void {
    this.#say("done");
  }

  nack(): void {
    this.#say("giveBack");
  }

  #say(verdict: Parameters<Settle>[0]): void {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(verdict);
  }
}

showPayloadOf(IncomingServerRequest.prototype);

/** How long a loop may take waiting requests without a turn of the event loop. */
const BUSY_MAX_MS = 50;
