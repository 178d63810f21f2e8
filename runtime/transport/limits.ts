/** Limits of the transports. */
export class TransportLimits {
  /** Longest frame that a transport accepts from a peer: a payload of the greatest length, plus all other fields. */
  readonly frameBytesMax: number = 1 * MiB + 256 * KiB;
  /**
   * Number of bytes that a server keeps of a frame that is too long. They are enough to identify the request.
   */
  readonly frameHeadBytes: number = 64;
  /**
   * Longest frame that a client accepts from a server. It is large because deployed servers of version 1 have no limit,
   * and because clients choose their servers.
   */
  readonly answerFrameBytesMax: number = 64 * MiB;
  /**
   * @internal Bytes of frames that have arrived in part, on all connections to the servers of a process. Beyond this limit the
   * connections with the oldest of these frames are closed.
   */
  readonly unfinishedFramesBytesMax: number = 256 * MiB;

  /**
   * Bytes that may wait to be sent on one connection. Beyond this limit the peer reads too slowly and is dropped; it
   * will connect again.
   */
  readonly connectionQueueBytesMax: number = 16 * MiB;
  /**
   * Bytes that each waiting frame counts in addition to its length, so that the number of empty frames is limited too.
   */
  readonly waitingFrameOverheadBytes: number = 64;
  /** How long a closing connection may take to send its waiting frames. */
  readonly closeLingerMs: number = 1_000;

  /**
   * Number of connections that may wait to be accepted. It is large enough for all clients that connect again at once.
   */
  readonly listenBacklog: number = 4_096;
  /**
   * Number of connections of one listener. This equals the number of sessions, and each connection costs about 7 KB.
   * A small heap allows only as many clients as take half of it.
   */
  readonly connectionsMax: number = 100_000;
  /** Time limit for the handshake of the transport. */
  readonly handshakeTimeoutMs: number = 5_000;
  /**
   * After this time of silence in either direction, an end of a connection sends a ping. It is well below the 60 s after
   * which nginx and many load balancers close an idle connection.
   */
  readonly heartbeatIntervalMs: number = 30_000;

  /**
   * How long a client that had a connection over WebSocket asks its function `token` for a new token, after the server has
   * said that the old one has ended. The function may keep a token until it ends by the client's own clock, which may be behind.
   */
  readonly tokenRenewalMs: number = 60_000;
  /**
   * `tokenRenewalMs` for the first connection, and for a token that was admitted before and is now refused although the
   * server has not said that it has ended. It is short because the refusal is probably final.
   */
  readonly tokenRetryMs: number = 3_000;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: TransportLimits = new TransportLimits();
