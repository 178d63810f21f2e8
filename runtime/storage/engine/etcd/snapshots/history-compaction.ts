import type { EngineReport } from "../../../../protocol/server/engine-event.ts";
import { EtcdRequestError } from "../client/etcd-failure.ts";
import { limits } from "../limits.ts";

/** The client's function that compacts etcd's history. */
export interface CompactionClient {
  compact(revision: number, timeoutMs: number): Promise<void>;
}

/**
 * Makes etcd delete the history of keys before a revision. Only disk space depends on it, so a failed attempt is not
 * repeated: the next compaction includes it. Newer versions of etcd let only administrators compact. A refusal for that
 * reason is reported once, and ends the attempts.
 */
export class HistoryCompaction {
  readonly #client: CompactionClient;
  readonly #onReport: (event: EngineReport) => void;
  #isDenied = false;

  constructor(client: CompactionClient, onReport: (event: EngineReport) => void) {
    this.#client = client;
    this.#onReport = onReport;
  }

  /** Resolves when the attempt has ended, or at once if the user may not compact. */
  async compact(revision: number): Promise<void> {
    if (this.#isDenied) return;
    try {
      await this.#client.compact(revision, limits.etcdRequestTimeoutMs);
    } catch (error) {
      if (!(error instanceof EtcdRequestError)) throw error;
      if (error.failure.reason !== "denied") return;
      this.#isDenied = true;
      this.#onReport({ type: "compactionDenied", message: error.message });
    }
  }
}
