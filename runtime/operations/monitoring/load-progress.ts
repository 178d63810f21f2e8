import type { ServerReport } from "../../protocol/server/server-events.ts";
import { limits } from "../../server/limits.ts";
import { Alarm } from "../../shared/shell/alarm.ts";
import { TimeSlice } from "../../shared/shell/time-slice.ts";
import type { LoadProgress, SnapshotRef } from "../../storage/engine/consensus.ts";
import { limits as engineLimits } from "../../storage/engine/limits.ts";
import type { Loading } from "./server-status.ts";

/** Follows a member while it loads its state, so that probes and operators can tell a long start from a hang. */
export class LoadProgressMonitor {
  readonly #onReport: (event: ServerReport) => void;
  readonly #alarm = new Alarm(() => this.#check());
  #progress: LoadProgress | undefined;
  #advancedAt = 0;

  constructor(onReport: (event: ServerReport) => void) {
    this.#onReport = onReport;
  }

  /** `undefined` unless the member loads. */
  get status(): Loading | undefined {
    if (this.#progress === undefined) return undefined;
    const idleMs = Math.round(performance.now() - this.#advancedAt);
    return { ...this.#progress, idleMs, isStalled: idleMs >= limits.loadSilenceMaxMs };
  }

  advanced({ step, doneBytes, totalBytes }: LoadProgress): void {
    this.#progress = { step, doneBytes, totalBytes };
    this.#advancedAt = performance.now();
    this.#alarm.set(this.#advancedAt + limits.loadSilenceMaxMs);
  }

  ended(): void {
    if (this.#progress === undefined) return;
    this.#progress = undefined;
    this.#alarm.clear();
  }

  /** Wraps a snapshot so that reading it counts as progress, and yields to probes and timers. */
  watching({ index, chunks }: SnapshotRef): SnapshotRef {
    this.advanced({ step: "restoring", doneBytes: 0 });
    return { index, chunks: this.#counted(chunks) };
  }

  async *#counted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let doneBytes = 0;
    const slice = new TimeSlice(engineLimits.applyBurstMs);
    for await (const chunk of chunks) {
      doneBytes += chunk.length;
      if (this.#progress !== undefined) this.advanced({ step: "restoring", doneBytes });
      yield chunk;
      if (slice.isOver) await slice.next();
    }
  }

  #check(): void {
    const { status } = this;
    if (status === undefined) return;
    if (status.isStalled) this.#onReport({ type: "loadingStalls", step: status.step, idleMs: status.idleMs });
    else this.#alarm.set(this.#advancedAt + limits.loadSilenceMaxMs);
  }
}
