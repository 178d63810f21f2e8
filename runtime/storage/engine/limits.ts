/** Limits of every engine. */
export class EngineLimits {
  /**
   * Longest log entry: a batch, or one command of the greatest length with its session and ids. This leaves room below
   * the limit of 1.5 MiB for one request to etcd.
   */
  readonly entryBytesMax: number = 1 * MiB + 256 * KiB;
  /**
   * Bytes of proposals that an engine holds between `propose` and the end of `onEntry`. Further ones are refused. This
   * bounds the memory that a slow disk or a slow state machine can occupy.
   */
  readonly proposalBytesMax: number = 64 * MiB;
  /** How long an engine applies entries before it yields to timers and sockets. */
  readonly applyBurstMs: number = 5;
  /**
   * No effect: a transaction of the embedded store writes one entry or one chunk of a snapshot. The name remains for
   * programs that set it.
   */
  readonly transactionBytesMax: number = 8 * MiB;
}

const KiB = 1024;
const MiB = 1024 * KiB;

export const limits: EngineLimits = new EngineLimits();
