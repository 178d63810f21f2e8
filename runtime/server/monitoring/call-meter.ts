import type { CallOutcome, CallWatcher, Migrator } from "../../protocol/replicated/migrator.ts";

/** The calls of one command or query in this process, including those that it has applied as a follower or at its start. */
export interface HandlerMeasurements {
  readonly kind: "command" | "query";
  /** The name of the message in the schema. */
  readonly message: string;
  readonly answered: number;
  readonly refused: number;
  readonly threw: number;
  /** The time of all calls. It includes the encoding of the answers, and no waiting. */
  readonly totalMs: number;
  readonly longestMs: number;
}

/** Counts and times the commands and queries of a service. The clock is read here, so that the service needs no clock. */
export class CallMeter implements CallWatcher {
  readonly #tallies = new Map<string, Tally>();
  #beganAt = 0;

  constructor(service: Migrator) {
    for (const { kind, ask } of service.watchCalls(this)) {
      if (kind === "work") continue;
      this.#tallies.set(ask, { kind, message: ask, answered: 0, refused: 0, threw: 0, totalMs: 0, longestMs: 0 });
    }
  }

  get figures(): readonly HandlerMeasurements[] {
    return Array.from(this.#tallies.values(), (tally) => ({ ...tally }));
  }

  began(): void {
    this.#beganAt = performance.now();
  }

  ended(message: string, outcome: CallOutcome): void {
    const tookMs = performance.now() - this.#beganAt;
    const tally = this.#tallies.get(message);
    if (tally === undefined) return;
    tally[outcome] += 1;
    tally.totalMs += tookMs;
    if (tookMs > tally.longestMs) tally.longestMs = tookMs;
  }
}

type Tally = { -readonly [Name in keyof HandlerMeasurements]: HandlerMeasurements[Name] };
