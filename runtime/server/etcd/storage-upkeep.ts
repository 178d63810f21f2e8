import type { EtcdStatus } from "./client/etcd-client.ts";
import { limits } from "./limits.ts";
import type { EtcdEngineReport } from "./options.ts";
import type { HistoryCompaction } from "./snapshots/history-compaction.ts";

/** Options of `StorageUpkeep`. */
export interface StorageUpkeepOptions {
  readonly client: { status(timeoutMs: number): Promise<EtcdStatus> };
  readonly compaction: HistoryCompaction;
  readonly storageQuotaBytes: number;
  readonly onReport: (report: EtcdEngineReport) => void;
  readonly isLeading: () => boolean;
  /** Whether the log grows because too few members store snapshots on their own disks. */
  readonly lacksCopies: () => boolean;
}

/**
 * Checks the size of etcd's store regularly, and reports early that it is filling up. On the leader it also lets etcd
 * delete history older than `limits.etcdHistoryMs`. Even an idle leader sends heartbeats, whose history alone would
 * fill the store within weeks.
 */
export class StorageUpkeep {
  readonly #options: StorageUpkeepOptions;
  #timer: NodeJS.Timeout | undefined;
  /** The last reported percentage. Below the first percentage to report, it stands for no report. */
  #reportedPercent = 0;
  /** A revision, and the time at which it was the newest. */
  #seen: { readonly revision: number; readonly atMs: number } | undefined;

  constructor(options: StorageUpkeepOptions) {
    this.#options = options;
  }

  start(): void {
    void this.#look();
    this.#timer = setInterval(() => void this.#look(), limits.etcdStorageCheckIntervalMs);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #look(): Promise<void> {
    // A failed request is ignored here, because other parts of the engine notice when etcd does not answer.
    const status = await this.#options.client.status(limits.etcdRequestTimeoutMs).catch(() => undefined);
    if (status === undefined || this.#timer === undefined) return;
    this.#reportSize(status.storageBytes);
    await this.#forget(status.revision);
  }

  #reportSize(storageBytes: number): void {
    const { storageQuotaBytes, onReport, lacksCopies } = this.#options;
    const percent = Math.floor((100 * storageBytes) / storageQuotaBytes);
    if (percent > this.#reportedPercent) {
      if (percent >= REPORTED_PERCENT_MIN) onReport({ type: "storageFillsUp", storageBytes, storageQuotaBytes });
      // This needs an operator, who should have time before the store is full.
      else if (percent >= LACK_PERCENT_MIN && lacksCopies()) onReport({ type: "copiesMissing", storageBytes });
    }
    this.#reportedPercent = percent;
  }

  async #forget(revision: number): Promise<void> {
    const seen = this.#seen;
    const now = performance.now();
    if (seen !== undefined && now - seen.atMs < limits.etcdHistoryMs) return;
    this.#seen = { revision, atMs: now };
    if (seen === undefined || seen.revision === 0 || !this.#options.isLeading()) return;
    await this.#options.compaction.compact(seen.revision);
  }
}

const REPORTED_PERCENT_MIN = 80;
const LACK_PERCENT_MIN = 25;
