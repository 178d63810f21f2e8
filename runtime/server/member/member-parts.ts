import { randomUUID } from "node:crypto";
import type { Member } from "../../../generated/protocol/messages.ts";
import { newEpoch } from "../../operations/archive/names.ts";
import { CapacityMonitor } from "../../operations/monitoring/capacity-monitor.ts";
import { CommitProblems } from "../../operations/monitoring/commit-problems.ts";
import { LoadProgressMonitor } from "../../operations/monitoring/load-progress.ts";
import type { ServerTelemetry } from "../../operations/monitoring/server-telemetry.ts";
import { ServiceMonitor } from "../../operations/monitoring/service-status.ts";
import { WorkerMonitor } from "../../operations/monitoring/worker-monitor.ts";
import { Supervision } from "../../operations/watchdog/supervision.ts";
import { MemberCore } from "../../protocol/member/member-core.ts";
import type { MemberState } from "../../protocol/member/member-events.ts";
import { migratorOf, oldestServed } from "../../protocol/replicated/migrator.ts";
import type { ServerEndpoint } from "../../protocol/server/server-endpoint.ts";
import { AccessReviews } from "../../security/access/access-reviews.ts";
import { Gate } from "../../security/access/gate.ts";
import { inMicrotask } from "../../shared/shell/next-turn.ts";
import { ownZones } from "../../shared/shell/zone-rules.ts";
import { clientConnectionsMax, decodedBytesMax } from "../../transport/network/peer-heap.ts";
import { jobTypes } from "../access.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";
import { SnapshotReader } from "../snapshots/snapshot-reader.ts";
import { StateStorage } from "../storage/state-storage.ts";
import { MOVE_TIMEOUT_MS, StorageHandover } from "../storage/storage-handover.ts";
import { newSeed } from "./entry-seeds.ts";
import { GatewayAccess } from "./gateway-listener.ts";
import { HeapMonitor } from "./heap-monitor.ts";
import { IndexBuilder } from "./index-builder.ts";
import { MachineClocks } from "./machine-clocks.ts";
import { MemberApplication } from "./member-application.ts";
import { MemberBackups } from "./member-backups.ts";
import { MemberConnections } from "./member-connections.ts";
import type { Stepper } from "./stepper.ts";

/** Builds the core of one member and the parts around it, and connects them with each other. */
export class MemberParts {
  /** The events of all parts go through the supervision, which keeps them back during a handler's call. */
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly telemetry: ServerTelemetry | undefined;
  readonly supervision: Supervision;
  readonly gatewayAccess: GatewayAccess;
  readonly gate: Gate;
  readonly accessReviews: AccessReviews;
  readonly connections: MemberConnections;
  /** `undefined` unless the state machine is a service, and the engine has a directory. */
  readonly storage: StateStorage | undefined;
  /** Given in a cluster, beside `storage`. */
  readonly handover: StorageHandover | undefined;
  readonly indexBuilder: IndexBuilder | undefined;
  readonly heap: HeapMonitor;
  readonly monitor: ServiceMonitor;
  readonly capacity: CapacityMonitor;
  readonly workers: WorkerMonitor;
  readonly loading: LoadProgressMonitor;
  readonly commitProblems: CommitProblems = new CommitProblems();
  readonly reader: SnapshotReader;
  readonly core: MemberCore;
  readonly endpoint: ServerEndpoint;
  readonly backups: MemberBackups;
  readonly application: MemberApplication;
  members: readonly Member[];
  readonly #shell: Stepper;

  constructor(given: CheckedServerOptions, state: MemberState, telemetry: ServerTelemetry | undefined, shell: Stepper) {
    const { replicated, stateMachine } = state;
    const service = migratorOf(stateMachine);
    const members = () => this.members;
    this.state = state;
    this.telemetry = telemetry;
    this.members = given.members;
    this.#shell = shell;
    this.supervision = new Supervision(given, members);
    const onReport = this.supervision.events.report;
    const options = { ...given, onReport };
    this.options = options;

    const servesNobody = () => replicated.service.isRetired || this.core.awaitsUpgrade;
    this.gatewayAccess = new GatewayAccess(options, replicated, members, servesNobody);
    this.gate = this.#newGate();
    this.accessReviews = new AccessReviews(this.gate, limits);
    this.connections = new MemberConnections(this, shell);

    this.storage = this.#newStorage();
    this.handover = this.#newHandover();
    this.indexBuilder = this.#newIndexBuilder();
    this.heap = new HeapMonitor(replicated, stateMachine, options.limits.endpoint, onReport, this.storage?.isOnDisk);
    this.monitor = new ServiceMonitor(replicated, stateMachine, this.heap.budget, onReport);
    this.capacity = new CapacityMonitor(replicated, service, this.heap.budget);
    this.workers = new WorkerMonitor(replicated, service && jobTypes(stateMachine));
    this.loading = new LoadProgressMonitor(onReport);
    this.reader = new SnapshotReader(state, (byteLength) => shell.step({ type: "stateRead", byteLength }));

    this.core = this.#newCore();
    this.endpoint = this.core.endpoint as ServerEndpoint;
    this.backups = new MemberBackups(this, shell);
    this.application = new MemberApplication(this, shell);
  }

  /** Releases all resources. Returns the damage that closing the state on disk has found. */
  async release(stopsEngine: boolean): Promise<Error | undefined> {
    this.accessReviews.stop();
    this.handover?.stop();
    this.indexBuilder?.stop();
    this.reader.stop();
    this.loading.ended();
    const { uploadsAtStop } = this.backups;
    const shipped = this.backups.stop();
    await this.connections.close();
    // The engine keeps other processes from the state while it is read.
    if (uploadsAtStop) await shipped;
    await this.supervision.close();
    if (stopsEngine) await this.options.engine.stop();
    await shipped;
    // The last measurement reads the state.
    this.telemetry?.detach();
    const damage = await this.storage?.close();
    this.options.flushLog?.();
    return damage;
  }

  #newGate(): Gate {
    const { replicated, stateMachine, versions } = this.state;
    const { claims, workers, knowsCallers, admitAnonymous } = this.options;
    return new Gate({
      guard: replicated.guard,
      jobTypes: jobTypes(stateMachine),
      withholds: (capability) => replicated.withholds(capability),
      claims,
      workers,
      knowsCallers,
      admitAnonymous,
      version: () =>
        replicated.appliedIndex > 0 ? Math.max(replicated.service.version, versions.oldestVersion) : versions.version,
      lacksState: () => this.core.lacksState,
    });
  }

  #newStorage(): StateStorage | undefined {
    const { options, state } = this;
    const home = options.engine.stateHome;
    if (home === undefined || migratorOf(state.stateMachine) === undefined) return undefined;
    return new StateStorage({
      home,
      wanted: options.stateStorage,
      checkpointChanges: options.limits.member.checkpointChanges,
      onMove: (progress) => options.logStateMove?.(progress),
      onProblem: (problem) => options.onReport({ type: "engineProblem", problem }),
      state,
      // A fault is found in the middle of a step, which must end first.
      onFault: (error) => inMicrotask(() => this.#shell.step({ type: "failed", error })),
      requestSnapshot: () => this.#shell.step({ type: "snapshotWanted" }),
    });
  }

  #newHandover(): StorageHandover | undefined {
    const { storage } = this;
    const { engine, memberId, onReport } = this.options;
    const marks = engine.stateHome?.marks;
    if (storage === undefined || marks === undefined) return undefined;
    const move = { type: "moveLeadership", from: memberId, to: undefined, timeoutMs: MOVE_TIMEOUT_MS } as const;
    return new StorageHandover({
      marks,
      health: () => storage.health,
      isLeader: () => engine.leadership.role === "leader" && this.core.phase === "serving",
      move: async (avoided) => (await this.#shell.call({ ...move, avoided })).leader,
      onProblem: (problem) => onReport({ type: "engineProblem", problem }),
    });
  }

  #newIndexBuilder(): IndexBuilder | undefined {
    const { storage } = this;
    const service = migratorOf(this.state.stateMachine);
    if (service?.indexes === undefined || storage?.isOnDisk !== true) return undefined;
    return new IndexBuilder(service.indexes, {
      report: this.options.onReport,
      isBehind: () => storage.isBehind,
      isNearlyFull: () => storage.budget.roomBytes <= 0,
      advanced: () => {
        if (this.core.phase === "starting") this.loading.advanced({ step: "replaying" });
      },
      saveProgress: () => {
        this.#shell.step({ type: "indexAdvanced" });
        this.accessReviews.applied(undefined);
      },
      failed: (error) => this.#shell.step({ type: "failed", error: error as Error }),
    });
  }

  #newCore(): MemberCore {
    const { options, storage, gatewayAccess } = this;
    const { engine } = options;
    const { stateMachine, versions } = this.state;
    return new MemberCore({
      ...options,
      ...this.state,
      versions: options.onlyRollsBack ? versions : { ...versions, oldestVersion: oldestServed(stateMachine, versions) },
      oldestKnownVersion: versions.oldestVersion,
      limits: options.limits.member,
      memberIds: () => this.members.map(({ memberId }) => memberId),
      heap: this.heap,
      stateFault: storage,
      disk: storage?.isOnDisk ? storage : undefined,
      isStateOnDisk: storage?.isOnDisk === true,
      clocks: new MachineClocks(options.timeBehindMs).read,
      zones: ownZones,
      newEpoch,
      newSeed,
      engine: {
        hasNotes: engine.notes !== undefined,
        isSingleMember: engine.isSingleMember === true,
        hasReserve: engine.proposeFromReserve !== undefined,
        hasFollowerBarrier: engine.followerBarrier !== undefined,
        handsOver: engine.handOver !== undefined,
        invites: engine.invite !== undefined,
        expectsPauses: engine.expectPause !== undefined,
        keepsStates: engine.keptStates !== undefined,
        // Only an engine that stores nothing has one member and no place for states.
        needsKeptStates: engine.isSingleMember !== true && options.continuousBackup === undefined,
        savesOnEveryMember: engine.savesOnEveryMember === true,
      },
      hasArchive: options.continuousBackup !== undefined,
      endpoint: {
        ...options,
        limits: this.heap.endpointLimits,
        authorizes: options.authorize !== undefined,
        isGated: () => this.gate.decides,
        isGateway: (client, capabilities) => gatewayAccess.admits(client, capabilities),
        mayBeGateway: (connectionId) => gatewayAccess.isMemberConnection(connectionId),
        connectionsMax: clientConnectionsMax(),
        decodedBytesMax: decodedBytesMax(),
        unixMs: Date.now,
        newSessionId: randomUUID,
        isSending: (connectionId) => this.connections.listener?.isSending?.(connectionId) ?? false,
        isStorageFull: () => engine.figures?.().isStorageFull === true,
      },
    });
  }
}
