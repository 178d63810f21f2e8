/** Limits of the transports that run on Node's sockets: `zmtp`, and the server of WebSocket. */
export class SocketLimits {
  /** How long frames of one peer are processed before other peers, timers and disks get their turn. */
  readonly receiveBurstMs: number = 0.01;
  /** `receiveBurstMs` when only one peer is active, which means that no other peer has sent anything for 10 s. */
  readonly loneReceiveBurstMs: number = 0.25;
  /**
   * Number of connections whose handshake is in progress. For a new one beyond this number, the oldest is closed.
   * Honest peers need only milliseconds, but all clients may return at the same time, and all of them must fit.
   */
  readonly handshakesMax: number = 32_768;
  /**
   * Number of silent intervals after which a peer counts as lost. Together they are shorter than the session timeout:
   * 60 s of 90 s.
   */
  readonly silentHeartbeatsMax: number = 2;
  /** How often the receiver of a long frame reports that more of it has arrived. */
  readonly progressIntervalMs: number = 500;
  /**
   * Length from which a server asks whether a frame has arrived, so that it does not send it twice. A shorter frame
   * arrives before a client repeats its request, even at 60 kbit/s.
   */
  readonly longFrameBytes: number = 64 * KiB;
  /**
   * How long a server waits for the receipt of a long frame, which some peers never give. The longest frame needs this
   * time at 90 kbit/s.
   */
  readonly receiptTimeoutMs: number = 120_000;
}

const KiB = 1024;

export const limits: SocketLimits = new SocketLimits();
