import type { SeenCopy } from "../store/store-transactions.ts";

/**
 * Decides for which members the log waits. A busy member makes a checkpoint every few seconds. If the log kept only the
 * entries between the last two, then each member that restarts, or that stores full snapshots, would have to fetch the whole state.
 */
export class LogWindow {
  readonly #bytesMax: number;
  /** Runs of the newest entries, oldest first. Each has the entries after its `index`. */
  readonly #runs: { readonly index: number; bytes: number }[] = [];

  /** The log waits for a member that lacks about `bytesMax` or less. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  logged(index: number, payloadBytes: number): void {
    const bytes = payloadBytes + ENTRY_OVERHEAD_BYTES;
    const last = this.#runs.at(-1);
    if (last !== undefined && last.bytes < this.#bytesMax / RUNS) last.bytes += bytes;
    else if (this.#runs.push({ index: index - 1, bytes }) > RUNS) this.#runs.shift();
  }

  /** Notes that a snapshot has replaced entries of unknown length. */
  restored(): void {
    this.#runs.length = 0;
  }

  /** The oldest snapshot within the window that a member has or fetches. */
  keptIndex(copies: readonly SeenCopy[], goneIndex: number): number | undefined {
    const first = Math.max(goneIndex, this.#runs[0]?.index ?? Number.POSITIVE_INFINITY);
    const needed = copies.filter(({ record }) => record.index >= first && (record.type === "fetch" || !record.isLost));
    return needed.length === 0 ? undefined : Math.min(...needed.map(({ record }) => record.index));
  }
}

const RUNS = 16;
/** An allowance for an entry's key and record in etcd, and for the write of the log's head. */
const ENTRY_OVERHEAD_BYTES = 256;
