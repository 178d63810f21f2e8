/** Requests of the benchmark to the server's process. */
export type StateRequest = { readonly kind: "start" } | { readonly kind: "snapshot" };

export interface StateAnswers {
  /** How long `startServer` took, and how many values it has read. */
  readonly start: { readonly tookMs: number; readonly values: number };
  /**
   * Waits for the end of the first snapshot. Times are in milliseconds since the Unix epoch. `grownBytes` is the
   * greatest growth of the process's own resident memory meanwhile.
   */
  readonly snapshot: { readonly from: number; readonly until: number; readonly grownBytes: number };
}
