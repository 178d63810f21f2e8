import { EngineError } from "../../consensus.ts";
import { limits } from "../limits.ts";

/**
 * A service that a start needs: answers of etcd, a watch that shows the store, the chunks of a snapshot in etcd, or a
 * member with a copy of a snapshot.
 */
export type Need = "answers" | "watch" | "snapshot" | "copy";

/**
 * Ends a start that waits too long for etcd. Each need has its own clock, which begins with the first failure since the
 * need was last met. So a long log and a slow application do not count as failures.
 */
export class StartPatience {
  readonly #unmet = new Map<Need, { readonly sinceMs: number; readonly message: string }>();

  /** Notes that a need is not met, with the reason. `sinceMs`: when that began, unless an earlier failure was noted. */
  unmet(need: Need, message: string, sinceMs: number): void {
    this.#unmet.set(need, { sinceMs: this.#unmet.get(need)?.sinceMs ?? sinceMs, message });
  }

  met(need: Need): void {
    this.#unmet.delete(need);
  }

  /** When the start fails if the needs remain unmet; `undefined` if all are met. */
  get endsAtMs(): number | undefined {
    if (this.#unmet.size === 0) return undefined;
    return Math.min(...[...this.#unmet.values()].map(({ sinceMs }) => sinceMs)) + limits.etcdStartTimeoutMs;
  }

  /** Throws an `EngineError` if the time is over. */
  check(nowMs: number): void {
    const { endsAtMs } = this;
    if (endsAtMs === undefined || nowMs < endsAtMs) return;
    const missingCopy = this.#unmet.get("copy");
    if (missingCopy !== undefined) {
      const advice =
        "Start one of these members, or copy the files of its directory, or of a backup, into this member's";
      throw new EngineError("ERR_SNAPSHOT_MISSING", `${missingCopy.message}. ${advice}`);
    }
    const reasons = [...this.#unmet.values()].map(({ message }) => message).join("; ");
    const problem = `etcd has kept the start waiting for ${limits.etcdStartTimeoutMs} ms: ${reasons}`;
    throw new EngineError("ERR_STORE_UNAVAILABLE", `${problem}. A majority of its members must run`);
  }
}
