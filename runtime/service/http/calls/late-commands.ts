import { askedSecondsOf } from "../../../protocol/replicated/keys/key-time.ts";
import { noLeader } from "../problem.ts";

/**
 * Refuses commands with short-lived idempotency keys just after this process has stalled. Such a request may have
 * waited in its socket while another attempt was applied and the key expired. A caller that is still waiting retries.
 */
export class LateCommands {
  readonly #timer = setInterval(() => this.#check(), CHECK_EVERY_MS).unref();
  /** Measured by the wall clock, which also advances while the machine is suspended. */
  #checkedAtUnixMs = Date.now();
  #pauseMs = 0;
  #refusesUntil = 0;

  /** Throws a `Problem` if the pause took more than a quarter of the key's lifetime. */
  check(key: string): void {
    this.#check();
    if (this.#pauseMs > 0 && 4 * this.#pauseMs > 1_000 * (askedSecondsOf(key) ?? Number.POSITIVE_INFINITY))
      throw noLeader("this member was stalled, so the request may be older than its key; try again");
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const unixMs = Date.now();
    const lateMs = unixMs - this.#checkedAtUnixMs - CHECK_EVERY_MS;
    this.#checkedAtUnixMs = unixMs;
    if (lateMs > CHECK_EVERY_MS) {
      this.#pauseMs = Math.max(this.#pauseMs, lateMs);
      this.#refusesUntil = performance.now() + CATCH_UP_MS;
    } else if (this.#pauseMs > 0 && performance.now() > this.#refusesUntil) {
      this.#pauseMs = 0;
    }
  }
}

const CHECK_EVERY_MS = 1_000;
/** Everything that arrived during a pause is read within this time. */
const CATCH_UP_MS = 5_000;
