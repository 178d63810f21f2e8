import { type BundleFigures, bundle } from "./show/bundle.ts";
import { type CodecFigures, codec } from "./show/codec.ts";
import { type CodegenFigures, codegen } from "./show/codegen.ts";
import { type EditingFigures, editing } from "./show/editing.ts";
import { type KeysFigures, keys } from "./show/keys.ts";
import { type LanguagesFigures, languages } from "./show/languages.ts";
import { type ReadsFigures, reads } from "./show/reads.ts";
import { type SessionsFigures, sessions } from "./show/sessions.ts";
import { type SharesFigures, shares } from "./show/shares.ts";
import type { Show } from "./show/show.ts";
import { type SnapshotsFigures, snapshots } from "./show/snapshots.ts";
import { type StartFigures, start } from "./show/start.ts";
import { type StateFigures, state } from "./show/state.ts";
import { type SystemFigures, system } from "./show/system.ts";
import { type TablesFigures, tables } from "./show/tables.ts";
import { type TelemetryFigures, telemetry } from "./show/telemetry.ts";
import { type TimersFigures, timers } from "./show/timers.ts";
import { type TransportFigures, transport } from "./show/transport.ts";
import { type WatchersFigures, watchers } from "./show/watchers.ts";
import type { StoresFigures } from "./stores/figures.ts";
import { storesDetails, storesResults } from "./stores/tables.ts";

/** What each benchmark measures. Its program is `bench/NAME.ts`. */
export interface Figures {
  readonly stores: StoresFigures;
  readonly codec: CodecFigures;
  readonly languages: LanguagesFigures;
  readonly bundle: BundleFigures;
  readonly codegen: CodegenFigures;
  readonly start: StartFigures;
  readonly editing: EditingFigures;
  readonly transport: TransportFigures;
  readonly sessions: SessionsFigures;
  readonly watchers: WatchersFigures;
  readonly shares: SharesFigures;
  readonly reads: ReadsFigures;
  readonly keys: KeysFigures;
  readonly tables: TablesFigures;
  readonly system: SystemFigures;
  readonly timers: TimersFigures;
  readonly state: StateFigures;
  readonly snapshots: SnapshotsFigures;
  readonly telemetry: TelemetryFigures;
}

export type Name = keyof Figures;

export interface Benchmark<Own> {
  readonly show: Show<Own>;
  /** Whether the benchmark runs the compiled package, like a user's program, because it measures whole processes. */
  readonly runsBuild?: true;
}

/** In the order of bench/README.md. */
export const benchmarks: { readonly [Each in Name]: Benchmark<Figures[Each]> } = {
  stores: { show: { result: storesResults, details: storesDetails }, runsBuild: true },
  codec: { show: codec },
  languages: { show: languages },
  bundle: { show: bundle },
  codegen: { show: codegen, runsBuild: true },
  start: { show: start, runsBuild: true },
  editing: { show: editing, runsBuild: true },
  transport: { show: transport },
  sessions: { show: sessions, runsBuild: true },
  watchers: { show: watchers, runsBuild: true },
  shares: { show: shares, runsBuild: true },
  reads: { show: reads, runsBuild: true },
  keys: { show: keys, runsBuild: true },
  tables: { show: tables },
  system: { show: system },
  timers: { show: timers, runsBuild: true },
  state: { show: state, runsBuild: true },
  snapshots: { show: snapshots },
  telemetry: { show: telemetry },
};

export const names = Object.keys(benchmarks) as readonly Name[];
