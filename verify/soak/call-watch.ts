import { isRequestError, isSessionError, type RequestError, type SessionError } from "hawser/client";

/** The end of a call. */
export type Ended<Result> =
  | { readonly type: "answered"; readonly result: Result }
  | {
      readonly type: "failed";
      readonly error: RequestError | SessionError;
      /** Whether the process was paused meanwhile, so that the call's timeout does not count. */
      readonly wasFrozen: boolean;
    };

/** Checks that every call ends in time, and counts the results. */
export class CallWatch {
  readonly #trouble: (text: string) => void;
  readonly #open = new Set<OpenCall>();
  #counts: Record<string, number> = {};
  #slowestMs = 0;
  /** The total time for which this process was paused. No call can end during a pause. */
  #frozenMs = 0;
  #lookedAt = performance.now();

  /** `trouble` is called with calls that do not end. */
  constructor(trouble: (text: string) => void) {
    this.#trouble = trouble;
  }

  /** Makes a call that must end within `timeoutMs`. Throws errors that are not a client's. */
  async call<Result>(kind: string, timeoutMs: number, make: () => Promise<Result>): Promise<Ended<Result>> {
    const call: OpenCall = { kind, timeoutMs, madeAt: performance.now(), frozenMs: this.#frozenMs, isTold: false };
    this.#open.add(call);
    try {
      const result = await make();
      this.count(kind);
      this.#noticeFreeze(performance.now());
      if (call.frozenMs === this.#frozenMs) {
        this.#slowestMs = Math.max(this.#slowestMs, performance.now() - call.madeAt);
      }
      return { type: "answered", result };
    } catch (error) {
      if (!isRequestError(error) && !isSessionError(error)) throw error;
      this.count(`${kind}: ${error.code}`);
      this.#noticeFreeze(performance.now());
      if (error.code === "ERR_TIMEOUT" && performance.now() - call.madeAt < timeoutMs - EARLY_MS) {
        this.#trouble(
          `a ${kind} failed as timed out after ${Math.round(performance.now() - call.madeAt)} ms, not ${timeoutMs}`,
        );
      }
      return { type: "failed", error, wasFrozen: call.frozenMs !== this.#frozenMs };
    } finally {
      this.#open.delete(call);
    }
  }

  count(what: string, times: number = 1): void {
    this.#counts[what] = (this.#counts[what] ?? 0) + times;
  }

  /** Searches for calls that should have ended. Must be called every second. */
  look(): void {
    const now = performance.now();
    this.#noticeFreeze(now);
    this.#lookedAt = now;
    for (const call of this.#open) {
      const { kind, timeoutMs, madeAt, frozenMs } = call;
      if (call.isTold || now - madeAt < timeoutMs + MARGIN_MS + (this.#frozenMs - frozenMs)) continue;
      call.isTold = true;
      this.#trouble(`a ${kind} has not ended after ${Math.round(now - madeAt)} ms; its timeout was ${timeoutMs} ms`);
    }
  }

  /** Detects a pause of this process by the time since the last check. */
  #noticeFreeze(now: number): void {
    if (now - this.#lookedAt < FROZEN_MS) return;
    this.#frozenMs += now - this.#lookedAt;
    this.#lookedAt = now;
    this.count("frozen");
  }

  /** Returns and resets the counts. */
  take(): {
    readonly counts: Readonly<Record<string, number>>;
    readonly slowestCallMs: number;
    readonly openCalls: number;
    readonly oldestCallMs: number;
    readonly oldestCall: string;
  } {
    const now = performance.now();
    // Calls are in the order in which they were made.
    const [oldest] = this.#open;
    const taken = {
      counts: this.#counts,
      slowestCallMs: this.#slowestMs,
      openCalls: this.#open.size,
      oldestCallMs: oldest === undefined ? 0 : now - oldest.madeAt,
      oldestCall: oldest?.kind ?? "",
    };
    this.#counts = {};
    this.#slowestMs = 0;
    return taken;
  }
}

interface OpenCall {
  readonly kind: string;
  readonly timeoutMs: number;
  readonly madeAt: number;
  readonly frozenMs: number;
  isTold: boolean;
}

/** The tolerance for a busy machine. */
const MARGIN_MS = 5_000;
/** The tolerance for differences between clocks. */
const EARLY_MS = 50;
/** More than the second between two checks. */
const FROZEN_MS = 2_500;
