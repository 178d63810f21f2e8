import type { TraceContext } from "../../../protocol/shared/trace-context.ts";
import { httpMetrics } from "../../../shared/telemetry/http-metrics.ts";
import type { Logger } from "../../../shared/telemetry/logging.ts";
import type { Observe, Recorder, Span, SpanOptions, Telemetry, Tracer } from "../../../shared/telemetry/telemetry.ts";
import type { UnsentAnswers } from "../callers/unsent-answers.ts";
import type { Incoming, Reply } from "../exchange.ts";
import { parseTraceparent } from "./traceparent.ts";

/** The observer keeps these facts of a request, because it counts and logs the request only at its answer. */
export interface ObservedRequest {
  readonly method: string;
  readonly route: string;
  readonly begunAt: number;
  readonly parent: TraceContext | undefined;
  readonly traceState: string | undefined;
  readonly span: Span | undefined;
  address: string | undefined;
  user: string | undefined;
}

/** Counts, times, traces and logs the requests of one HTTP API, or of a program's routes. It never sees a URL or a request's body, which have callers' data. */
export class RequestObserver {
  readonly open = { watch: 0, poll: 0 };
  readonly #member: string;
  readonly #answers: UnsentAnswers | undefined;
  readonly #recorder: Recorder | undefined;
  readonly #logger: Logger | undefined;
  readonly #routes = new Map<string, RouteMeasurements>();

  constructor(member: string, telemetry: Telemetry | undefined, logger: Logger | undefined, answers?: UnsentAnswers) {
    this.#answers = answers;
    this.#member = member;
    this.#logger = logger;
    this.#recorder = telemetry?.attach({ attributes: { member }, collect: (observe) => this.#collect(observe) });
  }

  /** All unknown paths share one route, so that callers cannot add series. `path`: the route without its method. */
  begin({ method, headers, peer }: Incoming, route = "other", path: string = route): ObservedRequest {
    const parent = (this.#recorder?.tracer ?? this.#logger) && parseTraceparent(headers["traceparent"]);
    const traceState = parent && headers["tracestate"]?.toString();
    const span = this.#startSpan(method, path, { parent, isRemote: true, traceState });
    return {
      method,
      route,
      begunAt: performance.now(),
      parent,
      traceState,
      span,
      address: peer.address,
      user: undefined,
    };
  }

  /** Begins an item of a batch, under the route of the single request that it stands for. */
  beginItem(batch: ObservedRequest, route: string): ObservedRequest {
    const { method, begunAt, parent, traceState, address, user } = batch;
    const sampled = batch.span?.context;
    const span = sampled && this.#startSpan(method, route, { parent: sampled, isRemote: false, traceState });
    return { method, route, begunAt, parent, traceState, span, address, user };
  }

  end({ method, route, begunAt, parent, span, address, user }: ObservedRequest, reply: Reply): void {
    const { status } = reply;
    const elapsedMs = performance.now() - begunAt;
    (this.#routes.get(route) ?? this.#add(route)).add(status, elapsedMs / 1_000);
    span?.end(status >= 500 ? (codeOf(reply) ?? `${status}`) : undefined, { "http.response.status_code": status });
    if (this.#logger === undefined) return;
    const trace = span?.context ?? parent;
    const traceId = trace && Buffer.from(trace.traceId).toString("hex");
    const fields = { method, route, status, code: codeOf(reply), durationMs: Number(elapsedMs.toFixed(2)) };
    const line = { member: this.#member, event: "request", ...fields, address, user, traceId };
    this.#logger.info(line, "a request was answered");
  }

  get tracer(): Tracer | undefined {
    return this.#recorder?.tracer;
  }

  detach(): void {
    this.#recorder?.detach();
  }

  #startSpan(
    method: string,
    path: string,
    from: Pick<SpanOptions, "parent" | "isRemote" | "traceState">,
  ): Span | undefined {
    return this.#recorder?.tracer?.startSpan(`${method} ${path}`, {
      kind: "server",
      ...from,
      attributes: { "http.request.method": method, "http.route": path },
    });
  }

  #add(route: string): RouteMeasurements {
    const figures = new RouteMeasurements();
    this.#routes.set(route, figures);
    return figures;
  }

  #collect(observe: Observe): void {
    for (const [route, figures] of this.#routes) figures.collect(route, observe);
    // Only the API has watches, polls and a quota for unsent answers.
    if (this.#answers === undefined) return;
    for (const kind of ["watch", "poll"] as const) observe("hawser.server.http.open", this.open[kind], { kind });
    observe("hawser.server.http.unsent", this.#answers.unsentBytes);
  }
}

class RouteMeasurements {
  readonly #statuses = new Map<number, number>();
  readonly #buckets = BOUNDS.map((seconds) => ({ seconds, bound: Number(seconds), count: 0 }));
  #seconds = 0;

  add(status: number, seconds: number): void {
    this.#statuses.set(status, (this.#statuses.get(status) ?? 0) + 1);
    this.#seconds += seconds;
    for (const bucket of this.#buckets) if (seconds <= bucket.bound) bucket.count += 1;
  }

  collect(route: string, observe: Observe): void {
    for (const [status, count] of this.#statuses)
      observe("hawser.server.http.requests", count, { route, status: `${status}` });
    observe("hawser.server.http.time", this.#seconds, { route });
    for (const { seconds, count } of this.#buckets)
      observe("hawser.server.http.requests.within", count, { route, seconds });
  }
}

function codeOf({ headers, body }: Reply): string | undefined {
  return headers["content-type"] === "application/problem+json" ? JSON.parse(`${body}`).code : undefined;
}

const BOUNDS = httpMetrics["hawser.server.http.requests.within"].attributes.seconds;
