import { factor, table } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface TelemetryMeasurements {
  /** The processor time of a command for client and server together. */
  readonly commandUs: Readonly<Record<TelemetryCase, number>>;
}

export type TelemetryCase = "none" | "prometheus" | "metrics" | "someTraces" | "allTraces";

export const telemetry: Show<TelemetryMeasurements> = {
  result: ({ commandUs: { none, prometheus, allTraces } }) =>
    `a command in memory takes ${factor(none)} µs, ${factor(prometheus)} µs with metrics, and ${factor(allTraces)} µs with a sampled trace`,
  details: ({ commandUs }) =>
    table(
      ["telemetry", "processor time for a command, µs", "to none"],
      labels.map(([name, label]) => [label, factor(commandUs[name]), factor(commandUs[name] / commandUs.none)]),
    ),
};

const labels: readonly (readonly [TelemetryCase, string])[] = [
  ["none", "none"],
  ["prometheus", "`hawser/prometheus`"],
  ["metrics", "OpenTelemetry's SDK, metrics"],
  ["someTraces", "the same with traces, of which one in a hundred is sampled"],
  ["allTraces", "the same with all traces sampled"],
];
