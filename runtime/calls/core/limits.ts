/** Limits of typed calls, and the defaults of their options. Each holds for one connection. */
export class CallLimits {
  /** @internal How long a call may take, including its wait to be sent. */
  readonly flowTimeoutMs: number = 30_000;
  /** @internal How long a client with `reconnect` waits for a connection and its handshake, before it tries another one. */
  readonly flowConnectTimeoutMs: number = 20_000;
  /** @internal How long a handler may take for each message. It is above `flowTimeoutMs`, so a caller's own limit decides first. */
  readonly flowHandlerTimeoutMs: number = 60_000;
  /** @internal How often a client's WebSocket pings, and after what idle time a TCP socket does. A server drops a WebSocket after 60 s of silence. */
  readonly flowPingIntervalMs: number = 15_000;
  /** @internal How often a client with waiting calls asks again for the server's versions, because a link may lose the question. */
  readonly flowAskAgainMs: number = 1_000;
  /** @internal Calls that a client has sent, and handlers that a server runs. They are equal so that no request waits in a server. */
  readonly flowInFlightMax: number = 256;
  /** @internal Handlers of cancelled quiet calls that need no place while they stop. One that ignores its signal waits for its next event. */
  readonly flowStoppingHandlersMax: number = 10_000;
  /** @internal Bytes of unanswered requests from which a client waits. It is half of `flowQueueBytesMax`, so a server does not drop it. */
  readonly flowInFlightBytesMax: number = 8 * 1024 * 1024;
  /** @internal Calls that wait in a client to be sent. */
  readonly flowWaitingMax: number = 10_000;
  /** @internal Calls whose ids a client keeps although their answers count as lost. */
  readonly flowLostCallsMax: number = 10_000;
  /** @internal Ids of cancelled calls and uploads that a client remembers. After that it trusts no refusal of a version. */
  readonly flowFollowUpIdsMax: number = 10_000;
  /** @internal Bytes of messages that wait for the program's loops, from which a client or server stops reading. */
  readonly flowUnreadBytesMax: number = 1024 * 1024;
  /** @internal Messages that a generator yields in a row before timers and other connections get their turn. */
  readonly flowAnswersPerTurn: number = 256;
  /** @internal Bytes of requests that wait for a handler, of `peer.send` that wait for the peer, and of one call's unread answers. */
  readonly flowQueueBytesMax: number = 16 * 1024 * 1024;
  /** @internal What each waiting message counts besides its frame, so that the number of tiny messages is limited too. */
  readonly flowMessageOverheadBytes: number = 128;
  /** @internal How long other calls may delay the close that tells of a failed call, or hold up a request without a report. */
  readonly flowStallTimeoutMs: number = 60_000;
  /** @internal How long a stopping server goes on with its calls by default. Orchestrators usually kill after 30 s. */
  readonly flowStopTimeoutMs: number = 10_000;
  /** @internal How long a connection that is closing waits for its last bytes to leave, and for the peer's end. */
  readonly flowCloseLingerMs: number = 1_000;
  /** @internal Bytes that may wait in a transport. It is far below the size at which a transport drops its peer. */
  readonly flowTransportQueueBytes: number = 1024 * 1024;
  /** @internal How often a full transport or ROUTER is checked, because neither says when it has capacity again. */
  readonly flowPollIntervalMs: number = 2;
  /** @internal The interval grows up to this while the peer reads nothing. */
  readonly flowPollIntervalMsMax: number = 128;
  /** @internal The values that a counter needs over libzmq. It would not show the loss of exactly that many messages. */
  readonly flowCounterValuesMin: number = 2 ** 16;
  /** @internal Peers that a server remembers for one ROUTER, which does not say when a peer has left. */
  readonly flowRouterPeersMax: number = 10_000;
  /** @internal Parts before the frame in a ROUTER's message. Each proxy on the way adds one. */
  readonly flowEnvelopePartsMax: number = 16;
}

export const limits: CallLimits = new CallLimits();
