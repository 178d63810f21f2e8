/** Limits of typed calls, and the defaults of their options. Each holds for one connection. */
export class CallLimits {
  /** @internal How long a call may take, including its wait to be sent. */
  readonly flowTimeoutMs: number = 30_000;
  /** @internal How long a client with `reconnect` waits for a connection and its handshake, before it tries another one. */
  readonly flowConnectTimeoutMs: number = 20_000;
  /** @internal How long calls may wait and time out while nothing arrives, before a client with `reconnect` connects again. */
  readonly flowSilenceMaxMs: number = 60_000;
  /** @internal How often a WebSocket that has paused pings. A server drops a client after 60 s of silence. */
  readonly flowPingIntervalMs: number = 15_000;
  /** @internal Calls that a client has sent, and handlers that a server runs. They are equal so that no request waits in a server. */
  readonly flowInFlightMax: number = 256;
  /** @internal Bytes of unanswered requests from which a client waits. It is half of `flowQueueBytesMax`, so a server does not drop it. */
  readonly flowInFlightBytesMax: number = 8 * 1024 * 1024;
  /** @internal Calls that wait in a client to be sent. */
  readonly flowWaitingMax: number = 10_000;
  /** @internal Calls whose ids a client keeps although their answers count as lost. */
  readonly flowLostCallsMax: number = 10_000;
  /** @internal Bytes of answers that wait for the program's loops, from which a client stops reading. */
  readonly flowUnreadBytesMax: number = 1024 * 1024;
  /** @internal Answers that a handler yields in a row before timers and other connections get their turn. */
  readonly flowAnswersPerTurn: number = 256;
  /** @internal Bytes of requests that wait for a handler, of `peer.send` that wait for the peer, and of one call's unread answers. */
  readonly flowQueueBytesMax: number = 16 * 1024 * 1024;
  /** @internal What each waiting message counts besides its frame, so that the number of tiny messages is limited too. */
  readonly flowMessageOverheadBytes: number = 128;
  /** @internal How long a server waits for a peer that does not read, and for the handlers of a connection that is ending. */
  readonly flowStallTimeoutMs: number = 60_000;
  /** @internal How long `close` waits by default for running handlers, and then for the last bytes to leave. */
  readonly flowCloseLingerMs: number = 1_000;
  /** @internal Bytes that may wait in a transport. It is far below the size at which a transport drops its peer. */
  readonly flowTransportQueueBytes: number = 1024 * 1024;
  /** @internal How often a full transport or ROUTER is checked, because neither says when it has capacity again. */
  readonly flowPollIntervalMs: number = 2;
  /** @internal Peers that a server remembers for one ROUTER, which does not say when a peer has left. */
  readonly flowRouterPeersMax: number = 10_000;
  /** @internal Parts before the frame in a ROUTER's message. Each proxy on the way adds one. */
  readonly flowEnvelopePartsMax: number = 16;
}

export const limits: CallLimits = new CallLimits();
