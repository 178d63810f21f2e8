import { setTimeout as delay } from "node:timers/promises";
import { awaitedByEntry } from "../../protocol/member/unbuilt-indexes.ts";
import type { IndexPort, UnbuiltIndex } from "../../protocol/replicated/index-port.ts";
import type { AppliedEntry, ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { TimeSlice } from "../../shared/shell/time-slice.ts";
import { UnavailableError } from "../../storage/engine/consensus.ts";
import { limits } from "../limits.ts";

export interface BuildingMember {
  report(event: ServerReport): void;
  /** Whether the disk has yet to take the earlier changes. */
  isBehind(): boolean;
  isNearlyFull(): boolean;
  /** Called after each slice of time. */
  advanced(): void;
  /** Asks for a checkpoint, and lets access rules that have waited run again. */
  saveProgress(): void;
  failed(error: unknown): void;
}

/** Builds a member's unbuilt indexes in slices of time, between which the member serves. */
export class IndexBuilder {
  /** Whether an index may be unbuilt. */
  isActive = false;
  /** Why a build has stopped the member. */
  error: unknown;
  readonly #indexes: IndexPort;
  readonly #member: BuildingMember;
  /** The indexes for which an entry or a change of version waits. They are built first. */
  readonly #awaited = new WeakSet<UnbuiltIndex>();
  /** The builds whose end is not reported yet. A snapshot may replace them before that. */
  #reported: readonly UnbuiltIndex[] = [];
  #reportDueAt = 0;
  #slice: Promise<void> | undefined;
  #isStopped = false;

  constructor(indexes: IndexPort, member: BuildingMember) {
    this.#indexes = indexes;
    this.#member = member;
  }

  /** Call this after each restore. */
  start(): void {
    if (!this.isActive && this.#indexes.unbuilt.length > 0) void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** If this returns a promise, the entry must wait for it. */
  beforeEntry(replicated: ReplicatedState, entry: AppliedEntry): Promise<void> | undefined {
    const needed = () => awaitedByEntry(this.#indexes, replicated, entry);
    return needed().length === 0 ? undefined : this.#waitFor(needed);
  }

  beforeBuild(from: number, to: number): Promise<void> {
    return this.#waitFor(() => this.#indexes.neededByChange(from, to));
  }

  /** Resolves when `needed` returns no index. Rejects if the member stops before. */
  async #waitFor(needed: () => readonly UnbuiltIndex[]): Promise<void> {
    for (let indexes = needed(); indexes.length > 0; indexes = needed()) {
      if (this.#isStopped) throw new UnavailableError("the server has stopped while it built an index");
      for (const index of indexes) this.#awaited.add(index);
      await this.#slice;
    }
  }

  async #run(): Promise<void> {
    this.isActive = true;
    this.#report();
    try {
      while (!this.#isStopped && this.#indexes.unbuilt.length > 0) {
        this.#slice = this.#buildSlice();
        await this.#slice;
      }
    } catch (error) {
      this.error = error;
      this.stop();
      this.#member.failed(error);
    }
    this.isActive = false;
  }

  async #buildSlice(): Promise<void> {
    await nextTurn();
    while (this.#mustPause() && !this.#isStopped) await delay(PAUSE_MS);
    if (this.#isStopped) return;
    const { unbuilt } = this.#indexes;
    const index = unbuilt.find((candidate) => this.#awaited.has(candidate)) ?? unbuilt[0];
    const slice = new TimeSlice(limits.indexBuildSliceMs);
    while (index?.advance(limits.indexBuildBatchRows) === false && !slice.isOver);
    this.#member.advanced();
    if (unbuilt.length === this.#reported.length && performance.now() < this.#reportDueAt) return;
    this.#report();
    this.#member.saveProgress();
  }

  /** The rest of a nearly full disk is for deletions, which cannot be applied while an entry waits for an index. */
  #mustPause(): boolean {
    const isAwaited = this.#indexes.unbuilt.some((index) => this.#awaited.has(index));
    return this.#member.isBehind() || (!isAwaited && this.#member.isNearlyFull());
  }

  #report(): void {
    const { unbuilt } = this.#indexes;
    for (const { name, isComplete } of this.#reported)
      if (isComplete) this.#member.report({ type: "indexBuilt", name });
    for (const { progress } of unbuilt) this.#member.report({ type: "indexBuilding", ...progress });
    this.#reported = [...unbuilt];
    this.#reportDueAt = performance.now() + limits.indexProgressEveryMs;
  }
}

const PAUSE_MS = 5;
