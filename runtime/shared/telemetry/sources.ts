import { type ELDHistogram, monitorEventLoopDelay } from "node:perf_hooks";
import { type CollectedName, metrics } from "./metrics.ts";
import type { Attributes, MetricSource, Observe } from "./telemetry.ts";

/** The current value of one time series: a metric with certain attributes. */
export interface Figure {
  readonly attributes: Attributes;
  readonly value: number;
}

/**
 * Collects the metrics of all servers and clients that share a telemetry object. Values with the same name and
 * attributes are summed; for gauges the maximum is taken. The counters of a closed server or client are retained, so
 * that a counter never decreases.
 */
export class Sources {
  readonly #attached = new Set<MetricSource>();
  /** Counters of servers and clients that have ended. */
  readonly #retired: Tallies = new Map();
  readonly #eventLoop = new EventLoopDelay();

  /** Adds a server or client. The returned function removes it. */
  attach(source: MetricSource): () => void {
    this.#attached.add(source);
    this.#eventLoop.start();
    return () => {
      if (!this.#attached.delete(source)) return;
      source.collect(adderTo(this.#retired, source.attributes, (name) => metrics[name].kind === "counter"));
      if (this.#attached.size === 0) this.#eventLoop.stop();
    };
  }

  /** Collects the current values of all metrics. */
  collect(): ReadonlyMap<CollectedName, readonly Figure[]> {
    const tallies: Tallies = new Map();
    for (const [name, figures] of this.#retired) tallies.set(name, new Map(figures));
    for (const source of this.#attached) source.collect(adderTo(tallies, source.attributes, () => true));
    if (this.#attached.size > 0) this.#eventLoop.collect(adderTo(tallies, {}, () => true));
    return new Map([...tallies].map(([name, figures]) => [name, [...figures.values()]]));
  }
}

/** Series by metric name, and then by the values of all attributes. */
type Tallies = Map<CollectedName, Map<string, Figure>>;

function adderTo(tallies: Tallies, common: Attributes, isWanted: (name: CollectedName) => boolean): Observe {
  return (name, value, ...own) => {
    if (!isWanted(name)) return;
    const attributes: Attributes = Object.assign({}, common, ...own);
    const key = JSON.stringify(Object.values(attributes));
    const figures = tallies.get(name) ?? new Map<string, Figure>();
    tallies.set(name, figures);
    const before = figures.get(key)?.value;
    figures.set(key, { attributes, value: before === undefined ? value : together(name, before, value) });
  };
}

/** Combines two values of one metric with the same attributes. */
function together(name: CollectedName, one: number, other: number): number {
  return metrics[name].kind === "gauge" ? Math.max(one, other) : one + other;
}

/**
 * Measures how late the timers of this process run. It measures only while telemetry is in use. The result covers the
 * last ten to twenty seconds, however often it is read. Two histograms run at the same time and are reset in turn; the
 * one that has run longer is read.
 */
class EventLoopDelay {
  /** The histogram that began first, then the other. */
  #histograms: readonly ELDHistogram[] = [];
  #timer: NodeJS.Timeout | undefined;

  start(): void {
    if (this.#timer !== undefined) return;
    this.#histograms = [0, 1].map(() => monitorEventLoopDelay({ resolution: RESOLUTION_MS }));
    for (const histogram of this.#histograms) histogram.enable();
    this.#timer = setInterval(() => this.#turn(), WINDOW_MS);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const histogram of this.#histograms) histogram.disable();
    this.#histograms = [];
  }

  collect(observe: Observe): void {
    const [histogram] = this.#histograms;
    if (histogram === undefined) return;
    const statistics = { p50: histogram.percentile(50), p99: histogram.percentile(99), max: histogram.max } as const;
    for (const statistic of ["p50", "p99", "max"] as const) {
      observe("hawser.process.event_loop.delay", lateSeconds(statistics[statistic]), { statistic });
    }
  }

  #turn(): void {
    const [first, ...rest] = this.#histograms;
    if (first === undefined) return;
    first.reset();
    this.#histograms = [...rest, first];
  }
}

/**
 * The delay of a timer. The histogram holds the time between two timers, from which their intended distance is
 * subtracted.
 */
function lateSeconds(betweenNs: number): number {
  return Math.max(0, betweenNs / 1e9 - RESOLUTION_MS / 1e3);
}

const RESOLUTION_MS = 10;
const WINDOW_MS = 10_000;
