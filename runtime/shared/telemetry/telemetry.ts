import type { TraceContext } from "../../protocol/shared/trace-context.ts";
import type { AttributesOf, CollectedName, HistogramName } from "./metrics.ts";

/**
 * A destination for the metrics of servers and clients, for the option `telemetry`. `hawser/opentelemetry` and
 * `hawser/prometheus` provide implementations.
 *
 * All metrics except histograms are plain numbers that are always counted, and are read when someone collects them.
 * Only durations cost extra time to measure, and they are measured only if there is a telemetry.
 */
export interface Telemetry {
  /**
   * Begins to observe a server or a client. Errors that this method or the recorder throws are written to standard
   * error once and have no other effect.
   */
  attach(source: MetricSource): Recorder;
}

/** A server or client whose metrics can be read. */
export interface MetricSource {
  /** Attributes that all metrics of this source have, besides their own. */
  readonly attributes: Attributes;
  /** Reports the current value of every metric except histograms, which go to the recorder. */
  collect(observe: Observe): void;
}

/** Values by the names of attributes. */
export type Attributes = Readonly<Record<string, string>>;

/** Receives one measurement. */
export type Observe = <Name extends CollectedName>(
  name: Name,
  value: number,
  ...attributes: keyof AttributesOf<Name> extends never ? [] : [AttributesOf<Name>]
) => void;

/** Records the durations and spans of one server or client. */
export interface Recorder {
  /** Returns a function that records one duration in seconds. Call this once for each combination of attributes. */
  histogram<Name extends HistogramName>(name: Name, attributes: AttributesOf<Name>): (seconds: number) => void;
  /** Creates spans; `undefined` if this telemetry records none. */
  readonly tracer: Tracer | undefined;
  /** Ends the observation because the server or client has ended. Its counters are kept. */
  detach(): void;
}

/** Creates spans. */
export interface Tracer {
  startSpan(name: string, options: SpanOptions): Span;
}

/** Options of a span. */
export interface SpanOptions {
  readonly kind: "client" | "server" | "internal";
  /** The parent of the span. Without it the application's active span is the parent. */
  readonly parent?: TraceContext | undefined;
  /** Whether the parent belongs to another process. */
  readonly isRemote?: boolean;
  /** The header `tracestate` that came with the parent, unchecked. */
  readonly traceState?: string | undefined;
  readonly attributes?: Readonly<Record<string, string | number>>;
}

/** A traced operation. */
export interface Span {
  /** Identifies the span for other processes; `undefined` if the span is not sampled. */
  readonly context: TraceContext | undefined;
  /** @internal Runs the program's code with this span as the active one. */
  readonly activate?: (<Result>(run: () => Result) => Result) | undefined;
  /** Ends the span. `error`: the code of the error if the operation failed. `attributes` are added. Call this once. */
  end(error?: string, attributes?: SpanOptions["attributes"]): void;
}
