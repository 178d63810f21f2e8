/**
 * Turns the results of a benchmark into Markdown. Tests load these modules, so they import no package of
 * bench/package.json. A sentence must be true for any results, also for those where hawser loses.
 */
export interface Show<Measurements> {
  /** For the first page of bench/README.md. */
  result(measurements: Measurements): string;
  /** For the benchmark's own section. */
  details(measurements: Measurements): string;
}
