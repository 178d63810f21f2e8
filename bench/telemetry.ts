/** `npm run bench -- telemetry` measures the cost of telemetry for a client and a server. See bench/README.md. */

import { context } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import {
  BatchSpanProcessor,
  ParentBasedSampler,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from "@opentelemetry/sdk-trace";
import { type Client, connect, type Telemetry } from "hawser/client";
import { openTelemetry } from "hawser/opentelemetry";
import { prometheus } from "hawser/prometheus";
import { type Server, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createMemoryTransport } from "hawser/transport/memory";
import { echo } from "./echo.ts";
import { percentile } from "./measure.ts";
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import type { TelemetryCase, TelemetryMeasurements } from "./show/telemetry.ts";

const rounds = readOptions().quick ? 1 : 9;
const IN_FLIGHT = 1_000;
const ROUND_MS = 300;
const WARM_UPS = 2;
const PAYLOAD_BYTES = 64;

/** A client and a server in one process over the memory transport, so that only their work is measured. */
interface Pair {
  readonly what: TelemetryCase;
  readonly server: Server;
  readonly client: Client;
  /** Processor time for each command in microseconds, for both ends together. */
  readonly microseconds: number[];
}

async function main(): Promise<void> {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  const pairs: Pair[] = [];
  for (const [what, telemetry] of telemetries()) pairs.push(await pair(what, telemetry));
  for (let index = 0; index < WARM_UPS; index++) for (const each of pairs) await round(each, []);
  // The pairs take turns, so that other load on the machine affects all of them.
  for (let index = 0; index < rounds; index++) for (const each of pairs) await round(each, each.microseconds);
  // The lower quartile counts, because other programs can only make a round more expensive.
  const times = pairs.map(({ what, microseconds }) => [what, percentile(microseconds, 0.25)]);
  report("telemetry", { commandUs: Object.fromEntries(times) as TelemetryMeasurements["commandUs"] });
  for (const { client, server } of pairs) {
    await client.close();
    await server.stop();
  }
}

/** An exporter that discards spans, because the cost of exporting is not measured. */
const forgetful: SpanExporter = { export: (_spans, done) => done({ code: 0 }), shutdown: async () => {} };

function telemetries(): readonly (readonly [TelemetryCase, Telemetry | undefined])[] {
  const meterProvider = new MeterProvider({ readers: [] });
  const tracing = (share: number) => {
    const spanProcessors = [new BatchSpanProcessor({ exporter: forgetful, scheduledDelayMillis: 100 })];
    const sampler = new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(share) });
    return openTelemetry({ meterProvider, tracerProvider: new TracerProvider({ spanProcessors, sampler }) });
  };
  return [
    ["none", undefined],
    ["prometheus", prometheus()],
    ["metrics", openTelemetry({ meterProvider })],
    ["someTraces", tracing(0.01)],
    ["allTraces", tracing(1)],
  ];
}

async function pair(what: TelemetryCase, telemetry: Telemetry | undefined): Promise<Pair> {
  const transport = createMemoryTransport();
  const address = "memory://a";
  const engine = memoryEngine();
  const server = await startServer({ memberId: "a", address, engine, stateMachine: echo, transport, telemetry });
  const client = await connect({ members: { a: address }, transport, telemetry });
  return { what, server, client, microseconds: [] };
}

async function round({ client }: Pair, into: number[]): Promise<void> {
  const payload = new Uint8Array(PAYLOAD_BYTES);
  const until = performance.now() + ROUND_MS;
  let commands = 0;
  const before = process.cpuUsage();
  const call = async () => {
    while (performance.now() < until) {
      await client.submit(payload);
      commands += 1;
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, call));
  const { user, system } = process.cpuUsage(before);
  into.push((user + system) / commands);
}

await main();
