/** Requests of the benchmark to its processes, over the channel of `child_process`. */
export type PeerRequest = { readonly kind: "cpu" } | ({ readonly kind: "round" } & Round);

/** The answer to each kind of request. */
export interface Answers {
  /** The processor time of all threads in microseconds. */
  readonly cpu: number;
  readonly round: RoundMeasurements;
}

/** One measurement: keeps `inFlight` messages in flight on one connection for `durationMs`. */
export interface Round {
  readonly payloadBytes: number;
  readonly inFlight: number;
  readonly durationMs: number;
}

export interface RoundMeasurements {
  readonly echoes: number;
  readonly perSecond: number;
  readonly p99Us: number;
  /** The client's processor time in all threads. */
  readonly cpuUs: number;
  /** Messages without an echo `stuckMs` after the end. */
  readonly unanswered: number;
}

/** The time that a client waits for the last echoes of a round. */
export const stuckMs = 5_000;

/** The first message of every process. */
export interface Ready {
  /** The port, if the process listens. */
  readonly port?: number;
}

/** Answers requests in the process, one after the other. Ends when the parent process ends. */
export function answerRequests<Asked = PeerRequest>(ready: Ready, answer: (request: Asked) => unknown): void {
  process.on("disconnect", () => process.exit());
  process.on("message", async (request: Asked) => process.send?.((await answer(request)) ?? null));
  process.send?.(ready);
}
