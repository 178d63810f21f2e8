/**
 * Decides what happens to a call of a handler that does not end.
 *
 * A call outside of the log changes nothing, so it can be interrupted, and then only that call fails. A call of an entry may
 * be halfway through a write. Only a restart repairs that, and the next process skips the call.
 *
 * Only what the call itself uses counts against it: the processor time of its thread, and the heap. A call that waits may be
 * waiting for a slow disk or a processor, so it is named and nothing more.
 */

/** The watchdog's measurements of a running call, and the limits that apply to it. */
export interface CallFacts {
  /** The processor time of the handler's thread. */
  readonly cpuMs: number;
  /** For how long the watching thread has been able to run meanwhile. */
  readonly awakeMs: number;
  /** The part of the free heap that the call has taken, from 0 to 1. */
  readonly heapShare: number;
  readonly isNamed: boolean;
  readonly isSuspected: boolean;
  readonly isBlamed: boolean;
  readonly isInterruptible: boolean;
  /** Whether the process may exit because of this call. */
  readonly mayExit: boolean;
  readonly cpuMsMax: number;
  /** After this time the other members would replace this one as their leader. */
  readonly electionTimeoutMs: number | undefined;
}

/**
 * `name` logs the call. `suspect` also records that a call of the log was never answered, so that the next process may blame
 * it. Only `blame` makes later processes skip or refuse the call, because below its limit a call may just be slow.
 */
export type Verdict =
  | { readonly type: "wait" | "name" | "suspect" | "blame" | "exit" }
  | { readonly type: "interrupt"; readonly problem: string };

export function verdictOn(facts: CallFacts): Verdict {
  const { cpuMs, cpuMsMax, awakeMs, heapShare } = facts;
  const problem = facts.isInterruptible ? reasonToInterrupt(facts) : undefined;
  if (problem !== undefined) return { type: "interrupt", problem };
  // An exit follows only after the blame, so that the evidence for the next process is stored first.
  if (facts.isBlamed) return { type: facts.mayExit && cpuMs >= cpuMsMax ? "exit" : "wait" };
  // A loop that allocates would abort the process before its time is up.
  if (cpuMs >= cpuMsMax || heapShare >= BLAMED_HEAP_SHARE) return { type: "blame" };
  if (cpuMs >= SUSPECTED_AFTER_CPU_MS && !facts.isSuspected) return { type: "suspect" };
  return { type: !facts.isNamed && awakeMs >= NAMED_AFTER_MS ? "name" : "wait" };
}

function reasonToInterrupt({ cpuMs, cpuMsMax, heapShare, electionTimeoutMs }: CallFacts): string | undefined {
  if (cpuMs >= cpuMsMax)
    return `did not end within ${cpuMsMax} ms of processor time: fix it, or raise HANDLER_CPU_MS_MAX`;
  if (electionTimeoutMs !== undefined && cpuMs >= ELECTION_SHARE * electionTimeoutMs)
    return `did not end in time for the election timeout of ${electionTimeoutMs} ms: fix it, or raise ELECTION_TIMEOUT_MS`;
  if (heapShare >= INTERRUPTED_HEAP_SHARE) return "did not end before it had taken most of the free heap";
  return undefined;
}

/**
 * Chooses the calls outside of the log that can be interrupted. That costs about as much as a short query, so a busy
 * handler is left out until there is a reason to suspect it.
 */
export class InterruptionPolicy {
  readonly #suspects = new Set<string>();
  /** The calls of each handler in this second, and whether the previous second had too many. */
  readonly #rates = new Map<string, { since: number; count: number; wasBusy: boolean }>();

  suspect(handler: string): void {
    this.#suspects.add(handler);
  }

  covers(handler: string, now: number): boolean {
    let rate = this.#rates.get(handler);
    if (rate === undefined || now >= rate.since + 1_000) {
      const wasBusy = rate !== undefined && rate.count > CALLS_PER_SECOND_MAX && now < rate.since + 2_000;
      rate = { since: now, count: 0, wasBusy };
      this.#rates.set(handler, rate);
    }
    rate.count += 1;
    return (!rate.wasBusy && rate.count <= CALLS_PER_SECOND_MAX) || this.#suspects.has(handler);
  }
}

/** When a call is named although it hardly uses the processor. */
export const NAMED_AFTER_MS = 5_000;
const SUSPECTED_AFTER_CPU_MS = 2_000;
const BLAMED_HEAP_SHARE = 0.25;
/** Garbage does not reach this, because V8 collects it before half of the free heap is taken. */
const INTERRUPTED_HEAP_SHARE = 0.6;
/** The last heartbeat may have been sent a fifth of the timeout before the call began. */
const ELECTION_SHARE = 0.7;
/** These take about a hundredth of a processor. */
const CALLS_PER_SECOND_MAX = 200;
