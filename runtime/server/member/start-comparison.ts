import { setTimeout as delay } from "node:timers/promises";
import type { OwnerGuard } from "../../operations/archive/owner-guard.ts";
import type { MemberState } from "../../protocol/member/member-events.ts";
import { deferred } from "../../shared/shell/deferred.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
}

/**
 * Holds a start until its store is known not to be outdated. Either the archive shows that, or a leader does: no member leads
 * before it has passed here, so a cluster that has a living leader is the service.
 */
export class StartComparison {
  /** Why the start waits. */
  problem: string | undefined;
  isPending = true;
  readonly #parts: Parts;
  readonly #guard: OwnerGuard;
  readonly #passed = deferred();
  readonly #stopping = new AbortController();
  readonly #stopped = deferred();

  constructor(parts: Parts, guard: OwnerGuard) {
    this.#parts = parts;
    this.#guard = guard;
  }

  get passed(): Promise<void> {
    return this.#passed.promise;
  }

  /** Call this when the store is loaded. Resolves when it has passed, or after `stop`. Rejects if it must not serve. */
  async run(): Promise<void> {
    const { options, state } = this.#parts;
    const { signal } = this.#stopping;
    const loadedIndex = state.replicated.appliedIndex;
    const hasLeader = () => options.engine.hasHeardLeader ?? state.replicated.appliedIndex > loadedIndex;
    do {
      const problem = await Promise.race([this.#guard.compareAtStart(() => this.#catchUp()), this.#stopped.promise]);
      if (problem === undefined || hasLeader()) break;
      if (problem !== this.problem) options.onReport({ type: "archiveAwaited", problem });
      this.problem = problem;
      await delay(limits.archiveRetryMs, undefined, { signal }).catch(() => {});
    } while (!signal.aborted && !hasLeader());
    this.problem = undefined;
    if (signal.aborted) return;
    this.isPending = false;
    this.#passed.resolve();
  }

  stop(): void {
    this.#stopping.abort();
    this.#stopped.resolve();
  }

  async #catchUp(): Promise<boolean> {
    const { engine } = this.#parts.options;
    const barrier = engine.leadership.role === "leader" ? engine.readBarrier() : engine.followerBarrier?.();
    return (await barrier?.catch(() => undefined)) !== undefined;
  }
}
