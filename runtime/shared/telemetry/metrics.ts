import { clientMetrics } from "./client-metrics.ts";
import { httpMetrics } from "./http-metrics.ts";
import { processMetrics, serverMetrics } from "./server-metrics.ts";
import { serviceMetrics } from "./service-metrics.ts";

/**
 * The kind of a metric, in OpenTelemetry's terms. A `counter` only grows. An `updowncounter` goes up and down, and its
 * values can be summed over all attributes. The values of a `gauge` cannot be summed, for example because they are
 * percentiles, or because every member has a copy of the same value. A `histogram` holds durations.
 */
export type MetricKind = "counter" | "updowncounter" | "gauge" | "histogram";

/** The definition of one metric. */
export interface Metric {
  readonly kind: MetricKind;
  /** The unit as a UCUM code: `s`, `By`, `1`, or in braces the counted thing. */
  readonly unit: string;
  readonly description: string;
  /**
   * The attributes that distinguish the metric's series, each with all of its possible values. An empty list stands for
   * the names in a service's schema, for the names of problems, or for the statuses of HTTP.
   */
  readonly attributes: Readonly<Record<string, readonly string[]>>;
}

/** The names of all metrics. */
export type MetricName = keyof Catalogue;

/** The names of metrics that are read when metrics are collected. */
export type CollectedName = NameOfKind<"counter" | "updowncounter" | "gauge">;

/** The names of metrics that are recorded with each event. */
export type HistogramName = NameOfKind<"histogram">;

/** One value for each attribute of a metric. */
export type AttributesOf<Name extends MetricName> = {
  readonly [Key in keyof Catalogue[Name]["attributes"]]: Catalogue[Name]["attributes"][Key] extends readonly (infer Value)[]
    ? Value
    : never;
};

/** Every metric of hawser, by its OpenTelemetry name. */
export const metrics: Readonly<Record<MetricName, Metric>> = {
  ...serverMetrics,
  ...serviceMetrics,
  ...httpMetrics,
  ...clientMetrics,
  ...processMetrics,
};

/**
 * Upper bounds of the buckets of every histogram, in seconds. They range from the time of a state machine in memory to
 * the longest time that a call waits. All histograms have the same bounds, so that you can compare the parts of a
 * latency.
 */
export const histogramBounds: readonly number[] = [
  0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60,
];

/**
 * The Prometheus name of a metric, by the rules of OpenTelemetry's own exporters: underscores replace dots, the unit is
 * written out, and counters end with `_total`.
 */
export function prometheusName(name: MetricName): string {
  const { kind, unit } = metrics[name];
  const suffixes = [UNIT_WORDS[unit] ?? (unit === "1" && kind === "gauge" ? "ratio" : undefined)];
  if (kind === "counter") suffixes.push("total");
  return [name.replaceAll(".", "_"), ...suffixes].filter((part) => part !== undefined).join("_");
}

/** Every metric with its exact kind and attributes. */
export interface Catalogue extends MetricTables {}

type MetricTables = typeof serverMetrics &
  typeof serviceMetrics &
  typeof httpMetrics &
  typeof clientMetrics &
  typeof processMetrics;

/** The names of the metrics of some kinds. */
export type NameOfKind<Kind extends MetricKind> = {
  [Name in MetricName]: Catalogue[Name]["kind"] extends Kind ? Name : never;
}[MetricName];

const UNIT_WORDS: Readonly<Record<string, string>> = { s: "seconds", By: "bytes" };
