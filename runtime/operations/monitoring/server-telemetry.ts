import type { EngineReport } from "../../protocol/server/engine-event.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import type { ServerLoad } from "../../protocol/server/server-load.ts";
import type { ServerTally } from "../../protocol/server/server-tally.ts";
import type { OwnLimits } from "../../server/limit-option.ts";
import type { Traffic } from "../../shared/shell/traffic.ts";
import type { AttributesOf } from "../../shared/telemetry/metrics.ts";
import { serverMetrics } from "../../shared/telemetry/server-metrics.ts";
import type { Observe, Recorder, Telemetry } from "../../shared/telemetry/telemetry.ts";
import type { ConsensusEngine } from "../../storage/engine/consensus.ts";
import type { ListenerLoad } from "../../transport/transport.ts";
import { type Problem, problemKinds } from "./problems.ts";
import { RequestTracing } from "./request-tracing.ts";
import type { ServerStatus } from "./server-status.ts";
import { collectService } from "./service-measurements.ts";
import type { ServiceStatus } from "./service-status.ts";
import { type EngineTimes, engineTimes, TimedEngine } from "./timed-engine.ts";

/** The metrics that telemetry reads from a server. */
export interface MeasuredServer {
  memberId(): string;
  sessionCount(): number;
  /** The version that the state machine declares. */
  newestVersion(): number;
  limits(): OwnLimits;
  status(): ServerStatus;
  serviceStatus(): ServiceStatus;
  problems(): readonly Problem[];
  tally(): Readonly<ServerTally>;
  traffic(): Readonly<Traffic>;
  load(): ServerLoad;
  listenerLoad(): ListenerLoad | undefined;
}

/** Telemetry of one server: it counts reports, measures the engine's times, and follows traces. */
export class ServerTelemetry {
  readonly #telemetry: Telemetry;
  readonly #server: MeasuredServer;
  readonly #engine: TimedEngine;
  readonly #counts = new EventCounts();
  #recorder: Recorder | undefined;
  #times: EngineTimes | undefined;
  #proposed: ((seconds: number) => void) | undefined;
  #tracing: RequestTracing | undefined;

  constructor(telemetry: Telemetry, engine: ConsensusEngine, server: MeasuredServer) {
    this.#telemetry = telemetry;
    this.#server = server;
    this.#engine = new TimedEngine(engine, () => this.#times as EngineTimes);
  }

  /** Follows traced commands; `undefined` if there is no tracer. */
  get tracing(): RequestTracing | undefined {
    return this.#tracing;
  }

  /** Records the time between the arrival of a batch's first record and its commit. */
  readonly committed = (seconds: number): void => this.#proposed?.(seconds);

  /** Returns the options with an engine that is measured and with reports that are counted. */
  watching<Options extends WatchedOptions>(options: Options): Options {
    const { onReport } = options;
    return {
      ...options,
      engine: this.#engine,
      onReport: (event) => {
        this.#counts.add(event);
        onReport(event);
      },
    };
  }

  /** Begins to report. Call this before the engine starts. */
  attach(): void {
    const member = this.#server.memberId();
    const collect = (observe: Observe) => this.#collect(observe);
    this.#recorder = this.#telemetry.attach({ attributes: { member }, collect });
    this.#times = engineTimes(this.#recorder);
    this.#proposed = this.#recorder.histogram("hawser.server.proposal.duration", {});
    const { tracer } = this.#recorder;
    if (tracer !== undefined) this.#tracing = new RequestTracing(tracer);
  }

  /** Stops reporting, because the server has stopped. */
  detach(): void {
    this.#tracing?.discard("stopped");
    this.#recorder?.detach();
    this.#recorder = undefined;
  }

  #collect(observe: Observe): void {
    const tally = this.#server.tally();
    const traffic = this.#server.traffic();
    const service = this.#server.serviceStatus();
    this.#collectSessions(observe);
    this.#collectLog(observe);
    this.#collectHealth(observe);
    this.#collectConnections(observe);
    collectService(
      observe,
      service,
      tally,
      Date.now() + (this.#server.status().timeAheadMs ?? 0),
      this.#server.limits(),
    );
    this.#counts.collect(observe);
    for (const outcome of keysOf(tally.requests)) {
      observe("hawser.server.requests", tally.requests[outcome], { outcome });
    }
    for (const outcome of keysOf(tally.queries)) {
      observe("hawser.server.queries", tally.queries[outcome], { outcome });
    }
    for (const reason of keysOf(tally.rejected)) {
      observe("hawser.server.handshakes.rejected", tally.rejected[reason], { reason });
    }
    observe("hawser.server.connections.dropped", tally.drops);
    observe("hawser.server.server_requests.sent", tally.serverRequestsSent);
    observe("hawser.server.server_requests.redelivered", tally.serverRequestsRedelivered);
    observe("hawser.server.frames", traffic.receivedFrames, { direction: "received" });
    observe("hawser.server.frames", traffic.sentFrames, { direction: "sent" });
    observe("hawser.server.io", traffic.receivedBytes, { direction: "received" });
    observe("hawser.server.io", traffic.sentBytes, { direction: "sent" });
  }

  #collectSessions(observe: Observe): void {
    const load = this.#server.load();
    for (const state of ["connected", "detached", "ending"] as const) {
      observe("hawser.server.sessions", load[state], { state });
    }
    observe("hawser.server.table.sessions", this.#server.sessionCount());
    observe("hawser.server.requests.pending", load.requestsPending);
    observe("hawser.server.queries.pending", load.readsPending);
    observe("hawser.server.server_requests.pending", load.serverRequestsPending);
  }

  #collectLog(observe: Observe): void {
    const { appliedIndex, committedIndex, version = 1, logFormat = 1, isRewriting } = this.#server.status();
    const { leadership, savesOnEveryMember } = this.#engine;
    observe("hawser.server.state_machine.version", version, { which: "in_force" });
    observe("hawser.server.state_machine.version", this.#server.newestVersion(), { which: "newest" });
    observe("hawser.server.state_machine.rewriting", isRewriting ? 1 : 0);
    observe("hawser.server.log.format", logFormat);
    observe("hawser.server.leader", leadership.role === "leader" ? 1 : 0);
    observe("hawser.server.log.applied", appliedIndex);
    // If only the leader stores snapshots, the last snapshot of a former leader is outdated.
    const isResponsible = leadership.role === "leader" || savesOnEveryMember === true;
    observe("hawser.server.snapshot.responsible", isResponsible ? 1 : 0);
    if (isResponsible) this.#collectSnapshot(observe);
    if (committedIndex === undefined) return;
    observe("hawser.server.log.committed", committedIndex);
    observe("hawser.server.log.lag", Math.max(0, committedIndex - appliedIndex));
  }

  #collectHealth(observe: Observe): void {
    const status = this.#server.status();
    const { phase, leadership } = status;
    const figures = this.#engine.figures();
    const storageBytes = status.storage?.bytes ?? figures.storageBytes;
    const storageQuotaBytes = status.storage?.quotaBytes ?? figures.storageQuotaBytes;
    if (storageBytes !== undefined) observe("hawser.server.storage.size", storageBytes);
    if (storageQuotaBytes !== undefined) observe("hawser.server.storage.limit", storageQuotaBytes);
    observe("hawser.server.time.ahead", (status.timeAheadMs ?? 0) / 1e3);
    if (status.continuousBackup !== undefined) {
      observe("hawser.server.backup.age", status.continuousBackup.ageMs / 1e3, { kind: "continuous" });
      observe("hawser.server.backup.problem", status.continuousBackup.problem === undefined ? 0 : 1);
      const kinds = status.continuousBackup.warnings?.map(({ kind }) => kind) ?? [];
      for (const kind of serverMetrics["hawser.server.backup.warnings"].attributes.kind)
        observe("hawser.server.backup.warnings", kinds.includes(kind) ? 1 : 0, { kind });
    }
    observe("hawser.server.loading", status.loading === undefined ? 0 : 1);
    const present = new Set(this.#server.problems().map(({ name }) => name));
    for (const { name, severity } of problemKinds())
      observe("hawser.server.status.problems", present.has(name) ? 1 : 0, { problem: name, severity });
    // The values of this older metric are a public type, so it cannot get further ones.
    const problems: Record<AttributesOf<"hawser.server.problems">["problem"], boolean | undefined> = {
      storage_full: present.has("storage_full"),
      storage_stalls: present.has("storage_stalls"),
      copies_missing: present.has("copies_missing"),
      snapshot_missing: status.lacksSnapshot,
      loading_stalls: status.loading?.isStalled,
      no_leader: phase === "serving" && leadership.role === "follower" && leadership.leader === undefined,
      name_taken: present.has("name_taken"),
      led_by_stranger: status.isLedByStranger,
      retired: present.has("retired"),
      migration_stalls: present.has("migration_stalls"),
    };
    for (const problem of keysOf(problems)) observe("hawser.server.problems", problems[problem] ? 1 : 0, { problem });
  }

  #collectSnapshot(observe: Observe): void {
    const { snapshotBytes, snapshotBytesMax } = this.#engine;
    if (snapshotBytes !== undefined) observe("hawser.server.snapshot.size", snapshotBytes);
    if (snapshotBytesMax !== undefined) observe("hawser.server.snapshot.limit", snapshotBytesMax);
  }

  #collectConnections(observe: Observe): void {
    const load = this.#server.listenerLoad();
    if (load === undefined) return;
    observe("hawser.server.connections", load.connections, { state: "ready" });
    observe("hawser.server.connections", load.handshaking, { state: "handshaking" });
    observe("hawser.server.send_queue.size", load.waitingBytes);
    observe("hawser.server.send_queue.throttled", load.throttled);
  }
}

/** The options that telemetry replaces. */
type WatchedOptions = {
  readonly engine: ConsensusEngine;
  readonly onReport: (event: ServerReport) => void;
};

/** Counts a server's events. The counters only grow. */
class EventCounts {
  #created = 0;
  #continued = 0;
  #leaderships = 0;
  #connectionsRefused = 0;
  readonly #quotaRefusals = new Map<SharedLimit, number>();
  readonly #ended: Record<AttributesOf<"hawser.server.sessions.ended">["reason"], number> = {
    ClientShutdown: 0,
    Expired: 0,
    CommandRefused: 0,
    QueryRefused: 0,
    WindowExceeded: 0,
    TooManyUnread: 0,
  };
  readonly #faults: Record<AttributesOf<"hawser.server.faults">["source"], number> = {
    malformed_frame: 0,
    protocol_violation: 0,
    state_machine: 0,
    snapshot: 0,
  };
  readonly #overloads: Record<AttributesOf<"hawser.server.overloads">["limit"], number> = {
    proposalQueueBytesMax: 0,
    sessionProposalsMax: 0,
    queriesPendingMax: 0,
    watchBytesMax: 0,
    httpRequestsMax: 0,
    httpWatchesMax: 0,
    httpBodiesBytesMax: 0,
    requestsInFlightMax: 0,
    requestBytesInFlightMax: 0,
    other: 0,
  };
  readonly #unauthorized: Record<AttributesOf<"hawser.server.authorizations.refused">["reason"], number> = {
    denied: 0,
    undecided: 0,
    not_owner: 0,
  };
  readonly #ofEngine: Record<EngineReport["type"], number> = {
    storeCreated: 0,
    storageFillsUp: 0,
    storageStalls: 0,
    compactionDenied: 0,
    cleanupFailed: 0,
    copiesMissing: 0,
    snapshotMissing: 0,
    snapshotDamaged: 0,
    engineProblem: 0,
  };
  #backedUpAt: number | undefined;
  readonly #divergences = { self: { count: 0, index: 0 }, other: { count: 0, index: 0 } };
  readonly #rateLimits = new Map<string, RateLimit>();

  add(event: ServerReport): void {
    switch (event.type) {
      case "sessionCreated":
        this.#created += 1;
        return;
      case "sessionContinued":
        this.#continued += 1;
        return;
      case "leading":
        this.#leaderships += 1;
        return;
      case "sessionEnded":
        this.#ended[event.reason] += 1;
        return;
      case "malformedFrame":
        this.#faults.malformed_frame += 1;
        return;
      case "protocolViolation":
        this.#faults.protocol_violation += 1;
        return;
      case "stateMachineError":
        this.#faults.state_machine += 1;
        return;
      case "snapshotFailed":
        this.#faults.snapshot += 1;
        return;
      case "overloaded":
        // Overload alerts are about the whole server, so a caller that only exceeds its own quota is counted
        // separately.
        if (event.account === undefined) this.#overloads[limitOf(event.limit)] += 1;
        else this.#refusedForQuota(event.limit);
        return;
      case "connectionRefused":
        this.#connectionsRefused += 1;
        return;
      case "unauthorized":
        this.#unauthorized.denied += 1;
        return;
      case "authorizationFailed":
        this.#unauthorized.undecided += 1;
        return;
      case "notOwner":
        this.#unauthorized.not_owner += 1;
        return;
      case "rateLimited":
        this.#rateLimited(event.rate, event.scope);
        if (event.scope === "client") this.#refusedForQuota(event.rate);
        return;
      case "backupTaken":
        this.#backedUpAt = performance.now();
        return;
      case "diverged":
        this.#divergences.self.count += 1;
        this.#divergences.self.index ||= event.index;
        return;
      case "memberDiverged":
        this.#divergences.other.count += 1;
        this.#divergences.other.index = event.index;
        return;
      default: // Other reports of the server occur once, or their subject can be read from the server.
        if (Object.hasOwn(this.#ofEngine, event.type)) this.#ofEngine[event.type as EngineReport["type"]] += 1;
    }
  }

  collect(observe: Observe): void {
    observe("hawser.server.sessions.created", this.#created);
    observe("hawser.server.sessions.continued", this.#continued);
    observe("hawser.server.leadership.changes", this.#leaderships);
    observe("hawser.server.connections.refused", this.#connectionsRefused);
    for (const reason of keysOf(this.#ended)) {
      observe("hawser.server.sessions.ended", this.#ended[reason], { reason });
    }
    for (const source of keysOf(this.#faults)) observe("hawser.server.faults", this.#faults[source], { source });
    for (const limit of keysOf(this.#overloads)) observe("hawser.server.overloads", this.#overloads[limit], { limit });
    for (const reason of keysOf(this.#unauthorized)) {
      observe("hawser.server.authorizations.refused", this.#unauthorized[reason], { reason });
    }
    for (const type of keysOf(this.#ofEngine)) observe("hawser.server.engine.reports", this.#ofEngine[type], { type });
    if (this.#backedUpAt !== undefined)
      observe("hawser.server.backup.age", (performance.now() - this.#backedUpAt) / 1e3, { kind: "file" });
    for (const subject of keysOf(this.#divergences)) {
      observe("hawser.server.divergences", this.#divergences[subject].count, { subject });
      observe("hawser.server.divergence.entry", this.#divergences[subject].index, { subject });
    }
    for (const [limit, count] of this.#quotaRefusals) observe("hawser.server.shares.refused", count, { limit });
    for (const { count, ...attributes } of this.#rateLimits.values()) {
      observe("hawser.server.rate_limits", count, attributes);
    }
  }

  #refusedForQuota(name: string): void {
    const limit = name as SharedLimit;
    this.#quotaRefusals.set(limit, (this.#quotaRefusals.get(limit) ?? 0) + 1);
  }

  #rateLimited(rate: RateLimit["rate"], scope: RateLimit["scope"]): void {
    const key = `${scope}/${rate}`;
    const limit = this.#rateLimits.get(key) ?? { rate, scope, count: 0 };
    limit.count += 1;
    this.#rateLimits.set(key, limit);
  }
}

type SharedLimit = AttributesOf<"hawser.server.shares.refused">["limit"];
type RateLimit = AttributesOf<"hawser.server.rate_limits"> & { count: number };

/** Limits without an attribute value of their own share the value "other". */
function limitOf(limit: string): AttributesOf<"hawser.server.overloads">["limit"] {
  return serverMetrics["hawser.server.overloads"].attributes.limit.find((known) => known === limit) ?? "other";
}

function keysOf<Key extends string>(counts: Readonly<Record<Key, unknown>>): readonly Key[] {
  return Object.keys(counts) as Key[];
}
