import { RESTORE_CLUSTER } from "../../../../protocol/shared/snapshot-advice.ts";
import { EngineError } from "../../consensus.ts";
import { limits } from "../limits.ts";

/** What a start needs from etcd: answers, a watch that shows the store, or the chunks of a snapshot. */
export type Need = "answers" | "watch" | "snapshot";

/**
 * Times out a start that waits too long. Each need has its own timeout, which begins with the first failure since the
 * need was last met. So a long log and a slow application do not count as failures.
 * The search for a snapshot on the members' disks has a timeout too, which only progress resets. It is checked when an
 * attempt has failed, so it never ends a working transfer.
 */
export class StartTimeouts {
  readonly #unmet = new Map<Need, { readonly sinceMs: number; readonly message: string }>();
  /** When the search for a snapshot began, or last made progress. */
  #advancedAtMs: number | undefined;

  /** Notes an attempt to get a snapshot. */
  searches(nowMs: number): void {
    this.#advancedAtMs ??= nowMs;
  }

  /** Notes that a transfer has got further than all before it. */
  advanced(nowMs: number): void {
    this.#advancedAtMs = nowMs;
  }

  /** Notes that the application has restored a snapshot. */
  restored(): void {
    this.met("snapshot");
    this.#advancedAtMs = undefined;
  }

  /** Notes that no snapshot can be obtained at the moment. Throws an `EngineError` after the timeout. */
  lacksSnapshot(problem: string, isOwnDisk: boolean, nowMs: number): void {
    this.searches(nowMs);
    if (nowMs - (this.#advancedAtMs ?? nowMs) < limits.etcdStartTimeoutMs) return;
    if (isOwnDisk) throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", problem);
    const advice = "Start one of these members, or copy the files of its directory, or of a backup, into this member's";
    throw new EngineError("ERR_SNAPSHOT_MISSING", `${problem}. ${advice}. ${RESTORE_CLUSTER}`);
  }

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

  /** Throws an `EngineError` after the timeout. */
  check(nowMs: number): void {
    const { endsAtMs } = this;
    if (endsAtMs === undefined || nowMs < endsAtMs) return;
    const reasons = [...this.#unmet.values()].map(({ message }) => message).join("; ");
    const problem = `etcd has kept the start waiting for ${limits.etcdStartTimeoutMs} ms: ${reasons}`;
    throw new EngineError("ERR_STORE_UNAVAILABLE", `${problem}. A majority of its members must run`);
  }
}
