import type { PrometheusFigures } from "hawser/prometheus";

/** What the benchmark takes from the metrics of a server. */
export interface Readings {
  /** The number of snapshots that the server has stored, and the length of the last one. */
  readonly snapshots: number;
  readonly snapshotBytes: number;
  /** How long the oldest change has waited for the continuous backup. Left out without such a backup. */
  readonly backupAgeSeconds: number | undefined;
}

export function readingsOf({ values, histograms }: PrometheusFigures): Readings {
  const durations = histograms.get("hawser.server.snapshot.duration");
  const stored = durations?.find(({ attributes }) => attributes["outcome"] === "stored");
  const backup = values.get("hawser.server.backup.age")?.find(({ attributes }) => attributes["kind"] === "continuous");
  if (stored === undefined) throw new Error("the server does not count its snapshots");
  return {
    snapshots: stored.counts.reduce((sum, count) => sum + count, 0),
    snapshotBytes: values.get("hawser.server.snapshot.size")?.[0]?.value ?? 0,
    backupAgeSeconds: backup?.value,
  };
}
