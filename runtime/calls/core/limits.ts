/** Limits of typed calls, and the defaults of their options. Each holds for one connection. */
class CallLimits {
  /** How long a call may take, including its wait to be sent. */
  readonly timeoutMs: number = 30_000;
  /** Calls that a client has sent, and handlers that a server runs. They are equal so that no request waits in a server. */
  readonly inFlightMax: number = 256;
  /** Bytes of unanswered requests from which a client waits. It is half of `queueBytesMax`, so a server does not drop it. */
  readonly inFlightBytesMax: number = 8 * 1024 * 1024;
  /** Calls that wait in a client to be sent. */
  readonly waitingMax: number = 10_000;
  /** Bytes of requests that wait for a handler, and also bytes of `peer.send` that wait for the peer. */
  readonly queueBytesMax: number = 16 * 1024 * 1024;
  /** What each waiting message counts besides its frame, so that the number of tiny messages is limited too. */
  readonly messageOverheadBytes: number = 128;
  /** How long a server waits for a peer that does not read, and for the handlers of a connection that is ending. */
  readonly stallTimeoutMs: number = 60_000;
  /** How long `close` waits for running handlers, and then for the last bytes to leave. */
  readonly closeLingerMs: number = 1_000;
  /** Bytes that may wait in a transport. It is far below the size at which a transport drops its peer. */
  readonly transportQueueBytes: number = 1024 * 1024;
  /** How often a full transport or ROUTER is checked, because neither says when it has capacity again. */
  readonly pollIntervalMs: number = 2;
  /** Peers that a server remembers for one ROUTER, which does not say when a peer has left. */
  readonly routerPeersMax: number = 10_000;
}

export const limits: CallLimits = new CallLimits();
