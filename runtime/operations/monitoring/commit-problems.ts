import { limits } from "../../server/limits.ts";
import { limits as telemetryLimits } from "../../shared/telemetry/limits.ts";
import { type EngineFigures, UnavailableError } from "../../storage/engine/consensus.ts";
import type { ServerStatus } from "./server-status.ts";

/** Remembers whether the last commit has failed, for the server's status. */
export class CommitProblems {
  #failure: { readonly isStorageFull: boolean; readonly at: number } | undefined;
  #reportDueAt = Number.NEGATIVE_INFINITY;

  /** Returns whether to report this failure. A lasting one, such as a full disk, is reported only once in a while. */
  failed(error: unknown, now: number): boolean {
    this.#failure = { isStorageFull: error instanceof UnavailableError && error.isStorageFull, at: now };
    if (now < this.#reportDueAt) return false;
    this.#reportDueAt = now + telemetryLimits.logIntervalMs;
    return true;
  }

  clear(): void {
    this.#failure = undefined;
  }

  present({ isStorageFull, writeWaitMs = 0 }: EngineFigures): ServerStatus["commitProblem"] {
    if (isStorageFull === true) return "storageFull";
    if (writeWaitMs >= STALL_MS) return "storageStalls";
    const failure = this.#failure;
    if (failure === undefined || performance.now() - failure.at >= limits.commitFailureShownMs) return undefined;
    return failure.isStorageFull ? "storageFull" : "failed";
  }
}

/** A write that lasts this long is a hundred times slower than a slow disk. */
const STALL_MS = 5_000;
