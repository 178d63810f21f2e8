import type * as Api from "@opentelemetry/api";
import type { TraceContext } from "../../protocol/shared/trace-context.ts";
import { optionalPackage } from "../shell/optional-package.ts";
import { type CollectedName, type HistogramName, histogramBounds, type MetricName, metrics } from "./metrics.ts";
import { type Figure, Sources } from "./sources.ts";
import type { MetricSource, Recorder, Span, SpanOptions, Telemetry, Tracer } from "./telemetry.ts";

/**
 * The destinations of metrics and spans. Default: the providers that the application has registered with
 * `@opentelemetry/api`.
 */
export interface OpenTelemetryOptions {
  readonly meterProvider?: Api.MeterProvider | undefined;
  readonly tracerProvider?: Api.TracerProvider | undefined;
}

/**
 * Creates a telemetry that passes metrics and traces to OpenTelemetry: entry point `hawser/opentelemetry`. One for the
 * whole process is enough, because values with the same name and attributes are summed.
 *
 *     const telemetry = openTelemetry();
 *     const client = await connect({ …, telemetry });
 *
 * Throws `InvalidArgumentError` if the package `@opentelemetry/api` is not installed.
 */
export function openTelemetry(options: OpenTelemetryOptions = {}): Telemetry {
  const api = loadApi();
  const meter = (options.meterProvider ?? api.metrics.getMeterProvider()).getMeter(SCOPE);
  const tracer = (options.tracerProvider ?? api.trace.getTracerProvider()).getTracer(SCOPE);
  return new OpenTelemetryAdapter(api, meter, tracer);
}

/**
 * Passes metrics and spans to OpenTelemetry's API. Gauges are observed when metrics are collected. Sums are kept in
 * instruments that record changes, updated at the same moment. An SDK adds up recorded changes if a view drops an
 * attribute, or if two telemetries have the same metric. For observed sums, `@opentelemetry/sdk-metrics` 2.12 would
 * keep only the last value.
 */
class OpenTelemetryAdapter implements Telemetry {
  readonly #sources = new Sources();
  readonly #histograms = new Map<MetricName, Api.Histogram>();
  readonly #gauges = new Map<MetricName, Api.ObservableGauge>();
  readonly #sums = new Map<MetricName, Sum>();
  readonly #tracer: Tracer;

  constructor(api: typeof Api, meter: Api.Meter, tracer: Api.Tracer) {
    this.#tracer = new ApiTracer(api, tracer);
    const advice = { explicitBucketBoundaries: [...histogramBounds] };
    for (const name of Object.keys(metrics) as MetricName[]) {
      const { kind, unit, description } = metrics[name];
      const options = { unit, description };
      if (kind === "histogram") this.#histograms.set(name, meter.createHistogram(name, { ...options, advice }));
      else if (kind === "gauge") this.#gauges.set(name, meter.createObservableGauge(name, options));
      else if (kind === "counter") this.#sums.set(name, new Sum(meter.createCounter(name, options)));
      else this.#sums.set(name, new Sum(meter.createUpDownCounter(name, options)));
    }
    meter.addBatchObservableCallback((result) => this.#collect(result), [...this.#gauges.values()]);
  }

  attach(source: MetricSource): Recorder {
    return {
      tracer: this.#tracer,
      histogram: (name: HistogramName, own) => {
        const attributes = { ...source.attributes, ...own };
        const histogram = this.#histograms.get(name);
        return (seconds) => histogram?.record(seconds, attributes);
      },
      detach: this.#sources.attach(source),
    };
  }

  #collect(result: Api.BatchObservableResult): void {
    const collected = this.#sources.collect();
    for (const [name, gauge] of this.#gauges) {
      for (const { value, attributes } of collected.get(name as CollectedName) ?? []) {
        result.observe(gauge, value, attributes);
      }
    }
    for (const [name, sum] of this.#sums) sum.become(collected.get(name as CollectedName) ?? []);
  }
}

/** An instrument that records how much each value has changed. */
class Sum {
  readonly #instrument: Pick<Api.UpDownCounter, "add">;
  /** The measurements recorded so far, by the values of all attributes. */
  #told: ReadonlyMap<string, Figure> = new Map();

  constructor(instrument: Pick<Api.UpDownCounter, "add">) {
    this.#instrument = instrument;
  }

  /** Records new measurements. A measurement that no longer exists becomes 0. */
  become(figures: readonly Figure[]): void {
    const before = this.#told;
    this.#told = new Map(figures.map((figure) => [JSON.stringify(Object.values(figure.attributes)), figure]));
    for (const [key, { value, attributes }] of this.#told) {
      const change = value - (before.get(key)?.value ?? 0);
      if (change !== 0 || !before.has(key)) this.#instrument.add(change, attributes);
    }
    for (const [key, { value, attributes }] of before) {
      if (!this.#told.has(key)) this.#instrument.add(-value, attributes);
    }
  }
}

class ApiTracer implements Tracer {
  readonly #api: typeof Api;
  readonly #tracer: Api.Tracer;
  readonly #kinds: Readonly<Record<SpanOptions["kind"], Api.SpanKind>>;

  constructor(api: typeof Api, tracer: Api.Tracer) {
    const { CLIENT: client, SERVER: server, INTERNAL: internal } = api.SpanKind;
    this.#api = api;
    this.#kinds = { client, server, internal };
    this.#tracer = tracer;
  }

  startSpan(name: string, { kind, parent, isRemote = false, traceState, attributes }: SpanOptions): Span {
    const context = parent === undefined ? this.#api.context.active() : this.#contextOf(parent, isRemote, traceState);
    const options = { kind: this.#kinds[kind], ...(attributes === undefined ? {} : { attributes }) };
    const span = this.#tracer.startSpan(name, options, context);
    const started = span.isRecording() ? this.#recording(span) : UNRECORDED;
    if (kind !== "server") return started;
    // A span that is not sampled becomes active too, or its children would begin traces of their own.
    return { ...started, activate: (run) => this.#api.context.with(this.#api.trace.setSpan(context, span), run) };
  }

  #contextOf(parent: TraceContext, isRemote: boolean, traceState: string | undefined): Api.Context {
    const state = traceState === undefined ? {} : { traceState: this.#api.createTraceState(traceState) };
    return this.#api.trace.setSpanContext(this.#api.ROOT_CONTEXT, { ...textOf(parent), isRemote, ...state });
  }

  #recording(span: Api.Span): Span {
    const spanContext = span.spanContext();
    const { ERROR } = this.#api.SpanStatusCode;
    return {
      context: (spanContext.traceFlags & SAMPLED) === 0 ? undefined : bytesOf(spanContext),
      end(error, attributes) {
        if (attributes !== undefined) span.setAttributes(attributes);
        if (error !== undefined) {
          span.setAttribute("error.type", error);
          span.setStatus({ code: ERROR });
        }
        span.end();
      },
    };
  }
}

/** The span of an operation that is not sampled. Most spans are like this if the sampling rate is low. */
const UNRECORDED: Span = { context: undefined, end: () => {} };

function textOf({ traceId, spanId, flags }: TraceContext): Pick<Api.SpanContext, "traceId" | "spanId" | "traceFlags"> {
  return { traceId: hex(traceId), spanId: hex(spanId), traceFlags: flags };
}

function bytesOf({ traceId, spanId, traceFlags }: Api.SpanContext): TraceContext {
  return { traceId: Buffer.from(traceId, "hex"), spanId: Buffer.from(spanId, "hex"), flags: traceFlags };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("hex");
}

/**
 * Loads the package when it is first needed, so that an error can name the missing package. `require` loads one of its
 * two builds, which share their registrations.
 */
function loadApi(): typeof Api {
  return optionalPackage("@opentelemetry/api", "openTelemetry", () => {
    try {
      return require("@opentelemetry/api");
    } catch (error) {
      // biome-ignore lint/complexity/noUselessCatch: a bundler accepts a missing package only within `try`
      throw error;
    }
  });
}

const SCOPE = "hawser";
const SAMPLED = 1;
