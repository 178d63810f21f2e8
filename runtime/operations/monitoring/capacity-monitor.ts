import type { Migrator } from "../../protocol/replicated/migrator.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { HeapBudget } from "../../protocol/server/heap-budget.ts";

/** A part of the state that can grow no further. */
export interface ReachedLimit {
  readonly part: "tables" | "jobs" | "failedJobs" | "timers";
  readonly limit: "tablesBytesMax" | "workPendingMax" | "workPendingBytesMax" | "timersBytesMax";
  /** Whether the heap is the cause, so that raising the limit would not help. */
  readonly isHeap: boolean;
  /** The same for the disk. */
  readonly isDisk?: boolean;
}

/**
 * Finds the parts of the state that are full. It judges by their sizes, so it needs no traffic, and has the same answer after
 * a restart. Large commands are refused some way below a limit, so a part is also full from a refusal until its size changes.
 */
export class CapacityMonitor {
  readonly #replicated: ReplicatedState;
  readonly #service: Migrator | undefined;
  readonly #heap: HeapBudget;
  /** The size of each part when its limit last refused a command. */
  readonly #refusedAt = new Map<string, number>();

  constructor(replicated: ReplicatedState, service: Migrator | undefined, heap: HeapBudget) {
    this.#replicated = replicated;
    this.#service = service;
    this.#heap = heap;
  }

  refused(limitName: string): void {
    for (const { part, limit, size } of this.#sizes()) {
      if (limit === limitName) this.#refusedAt.set(`${part} ${limit}`, size);
    }
  }

  reachedLimits(): readonly ReachedLimit[] {
    const { own, active } = this.#replicated.limits;
    const { bytes, bytesMax } = this.#heap.load;
    return this.#sizes().flatMap(({ part, limit, size }): ReachedLimit[] => {
      const isDisk = part === "tables" && own.tablesFollowDisk !== undefined;
      if (size === 0 && !isDisk) return [];
      const wasRefused = this.#refusedAt.get(`${part} ${limit}`) === size;
      // A migration has higher limits.
      const sizeMax = this.#replicated.isRewriting ? Math.max(own[limit], active[limit]) : own[limit];
      const isLowered = active[limit] < own[limit];
      if (size >= sizeMax * (wasRefused && !isLowered ? REFUSED_FRACTION : FULL_FRACTION))
        return [{ part, limit, isHeap: false, ...(isDisk && { isDisk }) }];
      const isHeapFull =
        this.#heap.isFullFor(limit) || (wasRefused && isLowered && bytes >= bytesMax * REFUSED_FRACTION);
      return isHeapFull ? [{ part, limit, isHeap: true }] : [];
    });
  }

  #sizes(): readonly (Omit<ReachedLimit, "isHeap"> & { readonly size: number })[] {
    const { workCount, jobBytes, timerBytes } = this.#replicated.usage;
    return [
      { part: "tables", limit: "tablesBytesMax", size: this.#service?.rowBytes ?? 0 },
      { part: "jobs", limit: "workPendingMax", size: workCount },
      { part: "jobs", limit: "workPendingBytesMax", size: jobBytes },
      { part: "failedJobs", limit: "workPendingBytesMax", size: this.#service?.system?.figures.failedJobBytes ?? 0 },
      { part: "timers", limit: "timersBytesMax", size: timerBytes },
    ];
  }
}

const FULL_FRACTION = 0.99;
/** Below this fraction, a refusal shows that the command is too large, and not that the service is full. */
const REFUSED_FRACTION = 2 / 3;
