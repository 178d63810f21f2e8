import {
  type CollectedName,
  type HistogramName,
  histogramBounds,
  type MetricName,
  metrics,
  prometheusName,
} from "./metrics.ts";
import { type Figure, Sources } from "./sources.ts";
import type { Attributes, MetricSource, Recorder, Telemetry } from "./telemetry.ts";

export type { Attributes, CollectedName, Figure, HistogramName };

/** A telemetry whose metrics Prometheus can read. */
export interface PrometheusTelemetry extends Telemetry {
  /** Returns the answer to a scrape: every series with its current value. */
  text(): string;
  /** The media type of the answer. */
  readonly contentType: string;
  /** Returns the same series as numbers. */
  figures(): PrometheusFigures;
}

/** Every series, by the name of its metric. */
export interface PrometheusFigures {
  readonly values: ReadonlyMap<CollectedName, readonly Figure[]>;
  readonly histograms: ReadonlyMap<HistogramName, readonly HistogramFigure[]>;
}

/** The current state of one histogram. */
export interface HistogramFigure {
  readonly attributes: Attributes;
  /**
   * The number of values in each bucket. Values in lower buckets are not included. There is one more bucket than there
   * are bounds, for values above the last bound.
   */
  readonly counts: readonly number[];
  readonly sum: number;
}

/**
 * Creates a telemetry that keeps all metrics, for Prometheus to fetch: entry point `hawser/prometheus`. One for the
 * whole process is enough.
 *
 *     const telemetry = prometheus();
 *     const server = await startServer({ …, telemetry });
 *     http.createServer((_, response) => response.end(telemetry.text()));
 *
 * This file writes the format itself, without `prom-client`. The counters of that package must be told of every
 * increment, and cannot read their values when someone collects them.
 */
export function prometheus(): PrometheusTelemetry {
  return new PrometheusStore();
}

class PrometheusStore implements PrometheusTelemetry {
  readonly contentType = "text/plain; version=0.0.4; charset=utf-8";
  readonly #sources = new Sources();
  readonly #histograms = new Map<HistogramName, Map<string, Buckets>>();

  attach(source: MetricSource): Recorder {
    return {
      tracer: undefined,
      histogram: (name, attributes) => this.#histogram(name, { ...source.attributes, ...attributes }),
      detach: this.#sources.attach(source),
    };
  }

  figures(): PrometheusFigures {
    const histograms = new Map<HistogramName, readonly HistogramFigure[]>();
    for (const [name, buckets] of this.#histograms) {
      histograms.set(
        name,
        [...buckets.values()].map((each) => each.figure),
      );
    }
    return { values: this.#sources.collect(), histograms };
  }

  text(): string {
    const { values, histograms } = this.figures();
    const lines = new Map<MetricName, readonly string[]>();
    for (const [name, figures] of values)
      lines.set(
        name,
        figures.map((figure) => lineOf(prometheusName(name), figure)),
      );
    for (const [name, figures] of histograms) {
      lines.set(
        name,
        figures.flatMap((figure) => histogramLines(prometheusName(name), figure)),
      );
    }
    return (Object.keys(metrics) as MetricName[]).map((name) => textOf(name, lines.get(name) ?? [])).join("");
  }

  #histogram(name: HistogramName, attributes: Attributes): (seconds: number) => void {
    const ofName = this.#histograms.get(name) ?? new Map<string, Buckets>();
    this.#histograms.set(name, ofName);
    const key = JSON.stringify(Object.values(attributes));
    const buckets = ofName.get(key) ?? new Buckets(attributes);
    ofName.set(key, buckets);
    return (seconds) => buckets.add(seconds);
  }
}

/** One histogram with its attributes. */
class Buckets {
  readonly #attributes: Attributes;
  readonly #counts = new Array<number>(histogramBounds.length + 1).fill(0);
  #sum = 0;

  constructor(attributes: Attributes) {
    this.#attributes = attributes;
  }

  get figure(): HistogramFigure {
    return { attributes: this.#attributes, counts: [...this.#counts], sum: this.#sum };
  }

  add(seconds: number): void {
    let index = 0;
    while (index < histogramBounds.length && seconds > (histogramBounds[index] as number)) index += 1;
    this.#counts[index] = (this.#counts[index] ?? 0) + 1;
    this.#sum += seconds;
  }
}

function textOf(name: MetricName, lines: readonly string[]): string {
  if (lines.length === 0) return "";
  const { kind, description } = metrics[name];
  const known = prometheusName(name);
  // For Prometheus, every value that goes up and down is a gauge.
  const type = kind === "updowncounter" ? "gauge" : kind;
  return [`# HELP ${known} ${escaped(description)}`, `# TYPE ${known} ${type}`, ...lines, ""].join("\n");
}

function lineOf(name: string, { attributes, value }: Figure): string {
  return `${name}${labels(attributes)} ${value}`;
}

/** Formats a histogram for Prometheus, where each bucket includes all lower ones. */
function histogramLines(name: string, { attributes, counts, sum }: HistogramFigure): readonly string[] {
  let count = 0;
  const buckets = counts.map((ofBucket, index) => {
    count += ofBucket;
    const le = String(histogramBounds[index] ?? "+Inf");
    return `${name}_bucket${labels({ ...attributes, le })} ${count}`;
  });
  const own = labels(attributes);
  return [...buckets, `${name}_sum${own} ${sum}`, `${name}_count${own} ${count}`];
}

function labels(attributes: Attributes): string {
  const entries = Object.entries(attributes).map(
    ([name, value]) => `${name}="${escaped(value).replaceAll('"', '\\"')}"`,
  );
  return entries.length === 0 ? "" : `{${entries.join(",")}}`;
}

function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}
