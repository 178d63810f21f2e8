import type { ClientIdentity } from "../transport/transport.ts";
import type { CallTypes } from "./core/flows.ts";
import type { PeerError } from "./core/peer-error.ts";

/** The last argument of a handler. */
export interface FlowContext<Types extends CallTypes> {
  /** The same object for all requests of a connection. */
  readonly peer: CallPeer<Types>;
  /** The version of the request, and so of its answer. */
  readonly version: Types["version"];
  /** Aborts when the call is cancelled, when this handler has exceeded `handlerTimeoutMs`, and when the connection has closed. */
  readonly signal: AbortSignal;
}

/** A client, as its server sees it. */
export interface CallPeer<Types extends CallTypes> {
  /** What the connection knows about the client, such as its address and its proven key. */
  readonly identity: ClientIdentity;
  /**
   * Sends a message that answers no request, in the version of the peer's latest message. Resolves to true when the
   * connection has taken it, and to false if the connection closes first. Throws `WireError` for an invalid message.
   */
  send(message: Types["fromServer"]): Promise<boolean>;
  /** Takes no more messages, and closes the connection after the answers to the calls that have arrived. */
  end(): void;
}

export interface CallServer extends AsyncDisposable {
  /** Takes no more calls, waits for the handlers of all that has arrived, and closes. */
  close(): Promise<void>;
  /** Resolves when the server has closed, for any reason. */
  readonly closed: Promise<void>;
}

/** Each limit holds for one peer. */
export interface CallServerOptions {
  /** Handlers that run at once. Further requests wait. Default: 256. */
  readonly inFlightMax?: number | undefined;
  /** Bytes of requests, and bytes of `peer.send`, that may wait before the peer is paused or dropped. Default: 16 MiB. */
  readonly queueBytesMax?: number | undefined;
  /** How long a peer may leave its answers unread, and an ending connection may be without progress. Default: no limit. */
  readonly stallTimeoutMs?: number | undefined;
  /** How long a handler may take for each message. Then its signal aborts, its place is free, and its call fails. Default: 60 s. */
  readonly handlerTimeoutMs?: number | undefined;
  /** How long `close` waits. Default: 10 s for calls, and until each message without an answer has had its handler. */
  readonly closeTimeoutMs?: number | undefined;
  /** Gets every problem with a peer. Default: a warning on standard error. */
  readonly onError?: ((error: PeerError, peer: ClientIdentity) => unknown) | undefined;
}

/** The options that depend on the protocol. */
export interface RefusalOptions<Types extends CallTypes> {
  /**
   * Gives the last answer to a call whose handler has failed (`ERR_PEER_HANDLER`), or that a closing connection cannot serve
   * (`ERR_PEER_DROPPED`). If it gives none, the call gets the schema's `failure`. Without that, the connection closes after
   * its other calls.
   */
  refuse?(request: Types["request"], error: PeerError): Types["lastAnswer"] | undefined;
  /**
   * Runs for each new connection, for example to send a greeting. Requests wait until it is over. If it throws or calls
   * `peer.end()`, none of them gets a handler.
   */
  onConnect?(context: FlowContext<Types>): unknown;
}
