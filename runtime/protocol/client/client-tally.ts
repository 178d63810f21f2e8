import type { CircuitState } from "./circuit-breaker.ts";

/** Counts what a client has done. The counters only grow. */
export class ClientTally {
  /** Number of commands and queries that were sent again. */
  resent = 0;
  /** Number of answers that another member leads, or that no member leads. */
  redirects = 0;
  /** Number of keep-alives that were answered. */
  keepAlives = 0;
  /** Time between the last answered keep-alive and its answer, in milliseconds. */
  roundTripMs = 0;

  /** Notes an answered keep-alive. `undefined` means that the answer did not belong to the newest keep-alive. */
  keptAlive(roundTripMs: number | undefined): void {
    if (roundTripMs === undefined) return;
    this.keepAlives += 1;
    this.roundTripMs = roundTripMs;
  }
}

/** Metrics of a client. */
export interface ClientFigures {
  readonly tally: Readonly<ClientTally>;
  /** Number of commands and queries without an answer. */
  readonly pendingCount: number;
  /** Number of members in each state of their circuit breakers. */
  readonly circuits: Readonly<Record<CircuitState, number>>;
}
