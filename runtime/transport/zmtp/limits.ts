/** Limits of the transport `zmtp` alone. */
export class ZmtpLimits {
  /**
   * Longest frame that a server skips after reading its beginning, so that a client of version 1, which knows no limit,
   * keeps its connection. This is the longest request of that version, whose payload has up to 2 GiB.
   */
  readonly cutFrameBytesMax: number = 2_049 * MiB;
  /**
   * Number of bytes for one peer that are sent before the turn of the event loop ends, so that the peer can begin while
   * this process continues. A smaller number would cost more in system calls than it gains.
   */
  readonly sendEarlyBytes: number = 72 * KiB;
  /** Number of bytes given to the kernel at once. This gives other peers their turn if one peer has a long queue. */
  readonly sendBurstBytes: number = 256 * KiB;
  /**
   * How long a CURVE server keeps a key for its cookies. A cookie is valid for half of that time, which is longer than
   * a handshake takes.
   */
  readonly cookieKeyLifetimeMs: number = 60_000;
  /**
   * Longest command of ZMTP itself, which holds some properties of a peer. Messages are frames and may be
   * longer.
   */
  readonly commandBytesMax: number = 8 * KiB;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: ZmtpLimits = new ZmtpLimits();
