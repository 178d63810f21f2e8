import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { context, SpanStatusCode, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import {
  AggregationTemporality,
  createAllowListAttributesProcessor,
  DataPointType,
  InMemoryMetricExporter,
  MeterProvider,
  type MetricData,
  PeriodicExportingMetricReader,
  type ViewOptions,
} from "@opentelemetry/sdk-metrics";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { openTelemetry } from "hawser/opentelemetry";
import { afterEach, expect, test } from "vitest";
import { histogramBounds, type MetricName, metrics } from "../../runtime/shared/telemetry/metrics.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { attach, ToySource, toyServer } from "./figures.ts";

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

function metering(views: ViewOptions[] = []): {
  meterProvider: MeterProvider;
  collected: () => Promise<readonly MetricData[]>;
} {
  const exporter = new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE);
  const reader = new PeriodicExportingMetricReader({ exporter, exportIntervalMillis: 3_600_000 });
  const meterProvider = new MeterProvider({ readers: [reader], views });
  cleanups.push(() => meterProvider.shutdown());
  return {
    meterProvider,
    async collected() {
      exporter.reset();
      await meterProvider.forceFlush();
      return exporter.getMetrics().flatMap(({ scopeMetrics }) => scopeMetrics.flatMap((scope) => scope.metrics));
    },
  };
}

test("figures are read when somebody collects, with unit and description", async () => {
  const { meterProvider, collected } = metering();
  const telemetry = openTelemetry({ meterProvider });
  cleanups.push(attach(telemetry, toyServer("a", 1, 10)), attach(telemetry, toyServer("a", 2, 20)));
  const all = await collected();
  const created = all.find(({ descriptor }) => descriptor.name === "hawser.server.sessions.created");
  const { unit, description } = metrics["hawser.server.sessions.created"];
  expect(created?.descriptor).toMatchObject({ unit, description });
  expect(created).toMatchObject({ dataPointType: DataPointType.SUM, isMonotonic: true });
  expect(created?.dataPoints).toMatchObject([{ value: 3, attributes: { member: "a" } }]);
  const sessions = all.find(({ descriptor }) => descriptor.name === "hawser.server.sessions");
  expect(sessions).toMatchObject({ dataPointType: DataPointType.SUM, isMonotonic: false });
  expect(sessions?.dataPoints).toMatchObject([{ value: 30, attributes: { member: "a", state: "connected" } }]);
});

test("a view that drops attributes shows the sum of what can be added up", async () => {
  const attributesProcessors = [createAllowListAttributesProcessor(["member"])];
  const { meterProvider, collected } = metering([{ instrumentName: "hawser.*", attributesProcessors }]);
  const server = new ToySource({ member: "a" }, (observe) => {
    observe("hawser.server.sessions", 3, { state: "connected" });
    observe("hawser.server.sessions", 2, { state: "detached" });
    observe("hawser.server.sessions", 0, { state: "ending" });
  });
  cleanups.push(attach(openTelemetry({ meterProvider }), server));
  const sessions = (await collected()).find(({ descriptor }) => descriptor.name === "hawser.server.sessions");
  expect(sessions?.dataPoints).toMatchObject([{ value: 5, attributes: { member: "a" } }]);
});

test("sums follow what goes up and down, and two telemetries are added up", async () => {
  const { meterProvider, collected } = metering();
  let connected = 5;
  const going = new ToySource({ member: "a" }, (observe) => {
    observe("hawser.server.sessions", connected, { state: "connected" });
  });
  const shown = async () => {
    const sessions = (await collected()).find(({ descriptor }) => descriptor.name === "hawser.server.sessions");
    return sessions?.dataPoints.map(({ value }) => value);
  };
  cleanups.push(attach(openTelemetry({ meterProvider }), going));
  expect(await shown()).toEqual([5]);
  connected = 2;
  expect(await shown()).toEqual([2]);
  const end = attach(openTelemetry({ meterProvider }), toyServer("a", 0, 20));
  expect(await shown()).toEqual([22]);
  end();
  expect(await shown()).toEqual([2]);
});

test("every metric has the instrument of its kind", async () => {
  const { meterProvider, collected } = metering();
  const telemetry = openTelemetry({ meterProvider });
  const names = Object.keys(metrics) as MetricName[];
  const recorder = telemetry.attach(
    new ToySource({}, (observe) => {
      for (const name of names) if (metrics[name].kind !== "histogram") observe(name as "hawser.server.leader", 1);
    }),
  );
  cleanups.push(() => recorder.detach());
  for (const name of names) {
    if (metrics[name].kind === "histogram") recorder.histogram(name as "hawser.server.apply.duration", {})(1);
  }
  const types = {
    counter: { dataPointType: DataPointType.SUM, isMonotonic: true },
    updowncounter: { dataPointType: DataPointType.SUM, isMonotonic: false },
    gauge: { dataPointType: DataPointType.GAUGE },
    histogram: { dataPointType: DataPointType.HISTOGRAM },
  };
  const all = await collected();
  for (const name of names) {
    expect(all.find(({ descriptor }) => descriptor.name === name)).toMatchObject(types[metrics[name].kind]);
  }
});

test("histograms have the bounds of the catalogue", async () => {
  const { meterProvider, collected } = metering();
  const recorder = openTelemetry({ meterProvider }).attach(toyServer("a", 0, 0));
  cleanups.push(() => recorder.detach());
  recorder.histogram("hawser.server.commit.duration", { outcome: "committed" })(0.0002);
  const all = await collected();
  const commit = all.find(({ descriptor }) => descriptor.name === "hawser.server.commit.duration");
  const [point] = commit?.dataPoints ?? [];
  expect(point).toMatchObject({ attributes: { member: "a", outcome: "committed" } });
  expect(point?.value).toMatchObject({
    count: 1,
    buckets: {
      boundaries: [...histogramBounds],
      counts: histogramBounds.map((bound) => (bound === 0.00025 ? 1 : 0)).concat(0),
    },
  });
});

test("spans are children of what is going on, or of what another process says", () => {
  const exporter = new InMemorySpanExporter();
  const tracerProvider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  cleanups.push(() => context.disable());
  const { tracer } = openTelemetry({ tracerProvider }).attach(toyServer("a", 0, 0));
  const parent = tracerProvider.getTracer("application").startSpan("work of the application");
  const own = context.with(trace.setSpan(context.active(), parent), () => {
    return tracer?.startSpan("hawser submit", { kind: "client" });
  });
  const other = tracer?.startSpan("hawser command", { kind: "server", parent: own?.context, isRemote: true });
  other?.end("Overloaded");
  own?.end();
  parent.end();
  const [third, second, first] = exporter.getFinishedSpans();
  expect(second?.parentSpanContext?.spanId).toBe(first?.spanContext().spanId);
  expect(third?.parentSpanContext).toMatchObject({ spanId: second?.spanContext().spanId, isRemote: true });
  expect(new Set([first, second, third].map((span) => span?.spanContext().traceId)).size).toBe(1);
  expect(third?.status.code).toBe(SpanStatusCode.ERROR);
  expect(third?.attributes).toEqual({ "error.type": "Overloaded" });
});

test("a program without telemetry loads none of its modules", () => {
  const program = `
    import { createRequire } from "node:module";
    import { connect } from "hawser/client";
    import { startServer } from "hawser/server";
    import { memoryEngine } from "hawser/server/memory";
    const stateMachine = { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} };
    const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine });
    const client = await connect({ members: { a: server.address } });
    await client.submit(new Uint8Array(1));
    await client.close();
    await server.stop();
    const loaded = Object.keys(createRequire(import.meta.url).cache);
    console.log(loaded.filter((path) => path.includes("opentelemetry") || path.includes("telemetry/sources")));`;
  const args = [...sourceFlags, "--input-type=module", "--eval", program];
  const ran = spawnSync(process.execPath, args, { cwd: join(import.meta.dirname, "../.."), encoding: "utf8" });
  expect(ran).toMatchObject({ stdout: "[]\n", stderr: "", status: 0 });
});

test("a span that is not sampled has no context to pass on", () => {
  const { tracer } = openTelemetry().attach(toyServer("a", 0, 0));
  expect(tracer?.startSpan("hawser submit", { kind: "client" }).context).toBeUndefined();
});
