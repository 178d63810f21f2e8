import type { EngineReport } from "../../../protocol/server/engine-event.ts";
import { roughDuration } from "../../../protocol/shared/rough-duration.ts";
import type { EtcdStatus } from "./client/etcd-client.ts";
import { limits } from "./limits.ts";
import type { HistoryCompaction } from "./snapshots/history-compaction.ts";

/** Options of `StorageMonitor`. */
export interface StorageMonitorOptions {
  readonly client: { status(timeoutMs: number): Promise<EtcdStatus> };
  readonly compaction: HistoryCompaction;
  readonly storageQuotaBytes: number;
  readonly onReport: (event: EngineReport) => void;
  readonly isLeading: () => boolean;
  /** Whether the log grows because too few members store snapshots on their own disks. */
  readonly lacksCopies: () => boolean;
}

/**
 * Checks the size of etcd's store regularly, and reports early that it is filling up. On the leader it also lets etcd
 * delete history older than `limits.etcdHistoryMs`. Even an idle leader sends heartbeats, whose history alone would
 * fill the store within weeks.
 */
export class StorageMonitor {
  readonly #options: StorageMonitorOptions;
  #timer: NodeJS.Timeout | undefined;
  /** The last reported percentage. A value below the reporting threshold means that nothing was reported. */
  #reportedPercent = 0;
  /** Whether the current lack of copies was reported. */
  #isLackReported = false;
  #isSecrecyReported = false;
  #storageBytes: number | undefined;
  /**
   * Bytes of the entries since snapshot copies have been lacking. The store is at least this large, even if etcd does
   * not report its size.
   */
  #uncutBytes = 0;
  /** The sizes at the last checks, oldest first. */
  #sizes: number[] = [];
  /** A revision, and the time at which it was the newest. */
  #seen: { readonly revision: number; readonly atMs: number } | undefined;

  constructor(options: StorageMonitorOptions) {
    this.#options = options;
  }

  /** The size of etcd's store at the last check; `undefined` if it is not known. */
  get storageBytes(): number | undefined {
    return this.#storageBytes;
  }

  /** Notes that the log has grown by an entry of this length. */
  logged(byteLength: number): void {
    this.#uncutBytes += byteLength;
  }

  start(): void {
    void this.#check();
    this.#timer = setInterval(() => void this.#check(), limits.etcdStorageCheckIntervalMs);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #check(): Promise<void> {
    // A failed request is ignored here, because other parts of the engine notice when etcd does not answer.
    const status = await this.#options.client.status(limits.etcdRequestTimeoutMs).catch(() => undefined);
    if (status === undefined || this.#timer === undefined) return;
    this.#storageBytes = status.storageBytes;
    if (status.storageBytes === undefined) this.#reportSecrecy();
    else this.#reportGrowth(status.storageBytes);
    this.#reportSize();
    await this.#forget(status.revision);
  }

  #reportSecrecy(): void {
    if (this.#isSecrecyReported) return;
    this.#isSecrecyReported = true;
    const problem =
      "this version of etcd tells its size and version only to root, so storageFillsUp is not reported, and each " +
      "query costs a write. Watch etcd's own metric etcd_mvcc_db_total_size_in_bytes, or upgrade to etcd 3.6.12";
    this.#options.onReport({ type: "engineProblem", problem });
  }

  /**
   * At a high rate the last fifth of the quota lasts only a minute, so steady growth is reported earlier. A healthy store
   * also grows with its load, but pauses after each compaction, while it fills the freed pages.
   */
  #reportGrowth(storageBytes: number): void {
    const { storageQuotaBytes, onReport } = this.#options;
    this.#sizes = [...this.#sizes.slice(-GROWTH_CHECKS), storageBytes];
    const [first = 0, ...later] = this.#sizes;
    const pauses = later.filter((bytes, at) => bytes <= (this.#sizes[at] as number)).length;
    if (later.length < GROWTH_CHECKS || pauses > GROWTH_PAUSES_MAX) return;
    if (100 * storageBytes < GROWTH_PERCENT_MIN * storageQuotaBytes) return;
    const bytesPerMs = (storageBytes - first) / (GROWTH_CHECKS * limits.etcdStorageCheckIntervalMs);
    const leftMs = Math.max(0, storageQuotaBytes - storageBytes) / bytesPerMs;
    if (bytesPerMs <= 0 || leftMs > limits.etcdQuotaWarningMs) return;
    this.#sizes = [];
    const problem =
      `etcd's store grows by ${Math.round(1_000 * bytesPerMs)} bytes a second, and at this rate refuses all commands in ` +
      `${roughDuration(leftMs)}. Run etcdctl compact now, and shorten etcd's --auto-compaction-retention or raise its ` +
      "quota. If snapshots fail, fix that first";
    onReport({ type: "engineProblem", problem });
  }

  #reportSize(): void {
    const { storageQuotaBytes, onReport, lacksCopies } = this.#options;
    const isLacking = lacksCopies();
    if (!isLacking) this.#uncutBytes = 0;
    const storageBytes = this.#storageBytes ?? this.#uncutBytes;
    const percent = Math.floor((100 * storageBytes) / storageQuotaBytes);
    const hasGrown = percent > this.#reportedPercent;
    const fillsUp = percent >= REPORTED_PERCENT_MIN;
    if (hasGrown && fillsUp) onReport({ type: "storageFillsUp", storageBytes, storageQuotaBytes });
    // This needs an operator, who should have time before the store is full.
    const isUrgent = isLacking && percent >= LACK_PERCENT_MIN;
    const isNews = !this.#isLackReported || (hasGrown && !fillsUp);
    if (isUrgent && isNews) onReport({ type: "copiesMissing", storageBytes });
    this.#isLackReported = isUrgent;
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
/**
 * Growth is reported only from this percentage on, because two snapshots with their logs can take this much of the default
 * quota.
 */
const GROWTH_PERCENT_MIN = 25;
const GROWTH_CHECKS = 18;
const GROWTH_PAUSES_MAX = 2;
