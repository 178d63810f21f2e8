/** Limits of the embedded store and of its directory. */
export class LmdbLimits {
  /**
   * Number of records that one transaction of the embedded store deletes. A small number keeps the deletion of a long
   * log from delaying proposals.
   */
  readonly transactionDeletionsMax: number = 128;
  /**
   * Bytes of a snapshot that one transaction of the embedded store writes. Each transaction waits for the disk, so few
   * long ones are faster. But new entries need the disk meanwhile.
   */
  readonly transactionChunkBytes: number = 4 * MiB;
  /**
   * Disk space that the embedded store leaves free. It may use most of this space for snapshots and deletions, which need
   * some pages to free many. The store must never meet a full disk, because the `lmdb` package can crash the process
   * when a write fails.
   */
  readonly diskReserveBytes: number = 16 * MiB;
  /**
   * Length of a write-ahead file. It must be able to hold the longest entry. There are one or two such files, and
   * briefly a third, so the disk needs up to three times this length. A longer file is replaced less often, and takes
   * longer to make.
   */
  readonly aheadFileBytes: number = 4 * MiB;
  /**
   * Number of entries that the store takes from the write-ahead files in one transaction. Its preparation blocks the
   * event loop, and new entries wait while the disk flushes it.
   */
  readonly transferEntriesMax: number = 256;
  /** Bytes that the store takes from the write-ahead files in one transaction; see `transferEntriesMax`. */
  readonly transferBytesMax: number = MiB / 4;
  /**
   * A record of at most this length may be flushed on the event loop, which saves two changes of thread, if recent flushes
   * took at most `flushOnLoopMaxMs`. Everything else waits meanwhile, so this happens only while the server flushes more
   * often than it reads. With 0 a thread does every flush.
   */
  readonly flushOnLoopBytesMax: number = 16_384;
  /** Longest time that recent flushes may have taken if the next is to run on the event loop; see `flushOnLoopBytesMax`. */
  readonly flushOnLoopMaxMs: number = 0.5;
  /**
   * How often the embedded store checks its files while nothing is written, and tries again to make a write-ahead file.
   * A write that takes longer is reported.
   */
  readonly diskCheckIntervalMs: number = 1_000;
  /**
   * How long a second process waits for an answer from the process that holds the data directory. The answer only adds
   * that process's id to the error message.
   */
  readonly directoryLockAnswerMs: number = 1_000;
}

const MiB = 1024 * 1024;

export const lmdbLimits: LmdbLimits = new LmdbLimits();
