import { type BundleMeasurements, bundle } from "./show/bundle.ts";
import { type CallsMeasurements, calls } from "./show/calls.ts";
import { type CodecMeasurements, codec } from "./show/codec.ts";
import { type CodegenMeasurements, codegen } from "./show/codegen.ts";
import { type EditingMeasurements, editing } from "./show/editing.ts";
import { type GrpcMeasurements, grpc } from "./show/grpc.ts";
import { type KeysMeasurements, keys } from "./show/keys.ts";
import { type LanguagesMeasurements, languages } from "./show/languages.ts";
import { type LedgerMeasurements, ledger } from "./show/ledger.ts";
import { type QuotaMeasurements, quotas } from "./show/quotas.ts";
import { type ReadsMeasurements, reads } from "./show/reads.ts";
import { type SessionsMeasurements, sessions } from "./show/sessions.ts";
import type { Show } from "./show/show.ts";
import { type SnapshotsMeasurements, snapshots } from "./show/snapshots.ts";
import { type StartMeasurements, start } from "./show/start.ts";
import { type StateMeasurements, state } from "./show/state.ts";
import { type SystemMeasurements, system } from "./show/system.ts";
import { type TablesMeasurements, tables } from "./show/tables.ts";
import { type TelemetryMeasurements, telemetry } from "./show/telemetry.ts";
import { type TimersMeasurements, timers } from "./show/timers.ts";
import { type TransportMeasurements, transport } from "./show/transport.ts";
import { type WatchersMeasurements, watchers } from "./show/watchers.ts";
import type { StoresMeasurements } from "./stores/measurements.ts";
import { storesDetails, storesResults } from "./stores/tables.ts";

/** What each benchmark measures. Its program is `bench/NAME.ts`. */
export interface Measurements {
  readonly stores: StoresMeasurements;
  readonly codec: CodecMeasurements;
  readonly calls: CallsMeasurements;
  readonly grpc: GrpcMeasurements;
  readonly languages: LanguagesMeasurements;
  readonly bundle: BundleMeasurements;
  readonly codegen: CodegenMeasurements;
  readonly start: StartMeasurements;
  readonly editing: EditingMeasurements;
  readonly transport: TransportMeasurements;
  readonly sessions: SessionsMeasurements;
  readonly watchers: WatchersMeasurements;
  readonly quotas: QuotaMeasurements;
  readonly reads: ReadsMeasurements;
  readonly keys: KeysMeasurements;
  readonly tables: TablesMeasurements;
  readonly ledger: LedgerMeasurements;
  readonly system: SystemMeasurements;
  readonly timers: TimersMeasurements;
  readonly state: StateMeasurements;
  readonly snapshots: SnapshotsMeasurements;
  readonly telemetry: TelemetryMeasurements;
}

export type Name = keyof Measurements;

export interface Benchmark<Own> {
  readonly show: Show<Own>;
  /** Whether the benchmark runs the compiled package, like a user's program, because it measures whole processes. */
  readonly runsBuild?: true;
}

/** In the order of bench/README.md. */
export const benchmarks: { readonly [Each in Name]: Benchmark<Measurements[Each]> } = {
  stores: { show: { result: storesResults, details: storesDetails }, runsBuild: true },
  codec: { show: codec },
  calls: { show: calls, runsBuild: true },
  grpc: { show: grpc },
  languages: { show: languages },
  bundle: { show: bundle },
  codegen: { show: codegen, runsBuild: true },
  start: { show: start, runsBuild: true },
  editing: { show: editing, runsBuild: true },
  transport: { show: transport },
  sessions: { show: sessions, runsBuild: true },
  watchers: { show: watchers, runsBuild: true },
  quotas: { show: quotas, runsBuild: true },
  reads: { show: reads, runsBuild: true },
  keys: { show: keys, runsBuild: true },
  tables: { show: tables },
  ledger: { show: ledger, runsBuild: true },
  system: { show: system },
  timers: { show: timers, runsBuild: true },
  state: { show: state, runsBuild: true },
  snapshots: { show: snapshots },
  telemetry: { show: telemetry },
};

export const names = Object.keys(benchmarks) as readonly Name[];
