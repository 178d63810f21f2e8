import type { Member } from "../../../generated/protocol/messages.ts";
import type { CommitProblems } from "../../operations/monitoring/commit-problems.ts";
import type { LoadProgressMonitor } from "../../operations/monitoring/load-progress.ts";
import { isLedByStranger } from "../../operations/monitoring/server-status.ts";
import type { ServerTelemetry } from "../../operations/monitoring/server-telemetry.ts";
import type { Supervision } from "../../operations/watchdog/supervision.ts";
import type { MemberCore } from "../../protocol/member/member-core.ts";
import type { MemberState } from "../../protocol/member/member-events.ts";
import { readNotes, wantedIndex } from "../../protocol/member/member-notes.ts";
import { hasServiceState } from "../../protocol/replicated/format-features.ts";
import type { VersionBuild } from "../../protocol/replicated/version-builds.ts";
import type { AccessReviews } from "../../security/access/access-reviews.ts";
import { type Deferred, deferred } from "../../shared/shell/deferred.ts";
import { inNextTurn } from "../../shared/shell/next-turn.ts";
import { BatchPauses, TimeSlice } from "../../shared/shell/time-slice.ts";
import {
  type Application,
  type Entry,
  type Leadership,
  type SnapshotRef,
  UnavailableError,
} from "../../storage/engine/consensus.ts";
import { checkDelivery, isEmptyEntry, readLogEntry } from "../../storage/engine/log-reading.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";
import { restoreSnapshot } from "../snapshots/snapshot.ts";
import type { SnapshotReader } from "../snapshots/snapshot-reader.ts";
import type { StateStorage } from "../storage/state-storage.ts";
import { isBad } from "../storage/storage-handover.ts";
import type { HeapMonitor } from "./heap-monitor.ts";
import type { IndexBuilder } from "./index-builder.ts";
import type { MemberBackups } from "./member-backups.ts";
import type { Stepper } from "./stepper.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly telemetry: ServerTelemetry | undefined;
  readonly core: MemberCore;
  readonly members: readonly Member[];
  readonly supervision: Supervision;
  readonly accessReviews: AccessReviews;
  readonly storage: StateStorage | undefined;
  readonly indexBuilder: IndexBuilder | undefined;
  readonly heap: HeapMonitor;
  readonly loading: LoadProgressMonitor;
  readonly commitProblems: CommitProblems;
  readonly reader: SnapshotReader;
  readonly backups: MemberBackups;
}

/** A member as its engine sees it. It turns entries, snapshots and changes of the leader into events. */
export class MemberApplication {
  /** Rejects when the core refuses an entry. */
  refused: Deferred = deferred();
  isNameTaken = false;
  readonly #parts: Parts;
  readonly #shell: Stepper;
  /** The engine's index of the last entry or snapshot that it has delivered. */
  #deliveredIndex = 0;
  /** The engine's index of the last empty entry. */
  #emptyIndex: number | undefined;

  constructor(parts: Parts, shell: Stepper) {
    this.#parts = parts;
    this.#shell = shell;
  }

  /** The newest committed entry that this member knows of. Empty entries at the end of the log do not count as lag. */
  get committedIndex(): number | undefined {
    const { options, state, core } = this.#parts;
    const { committedIndex } = options.engine;
    if (committedIndex === undefined) return undefined;
    return committedIndex === this.#emptyIndex ? state.replicated.appliedIndex : core.indexBase + committedIndex;
  }

  forEngine(): Application {
    const { options, state, core, loading, backups } = this.#parts;
    const { engine, memberId, onReport } = options;
    return {
      onEntry: (entry) => this.#apply(entry),
      onSnapshot: (snapshot) => this.#restore(snapshot),
      onLeadership: (role) => this.#roleChanged(role),
      stateStorage: options.stateStorage,
      hasBadDisk: () => isBad(this.#parts.storage?.health),
      onFatal: (error) => this.#shell.step({ type: "failed", error }),
      onNameTaken: (isTaken) => {
        this.isNameTaken = isTaken;
        if (isTaken) onReport({ type: "nameTaken" });
      },
      onReport,
      onProgress: (progress) => {
        const { phase } = core;
        // A member that serves loads only if it has fallen so far behind that it needs a snapshot.
        if (phase === "starting" || (phase === "serving" && progress.step === "fetching")) loading.advanced(progress);
      },
      members: () => this.#parts.members,
      mayLead: backups.comparison?.passed,
      snapshotNeedsEntry: () => !hasServiceState(state.replicated.service.format),
      refusedIndex: async () => wantedIndex(readNotes((await engine.notes?.read()) ?? new Map()).get(memberId)),
      requestSnapshot: () => void inNextTurn(() => this.#shell.step({ type: "snapshotWanted" })),
    };
  }

  /** Runs a build in slices of time, between which the member answers probes and queries. Rejects if the member stops. */
  async build(build: VersionBuild): Promise<void> {
    const { options, core, storage, loading } = this.#parts;
    const pauses = new BatchPauses();
    let reportDueAt = performance.now() + limits.buildProgressEveryMs;
    try {
      for (;;) {
        await storage?.ready();
        if (core.phase === "stopped")
          throw new UnavailableError(`the server has stopped while it built version ${build.to}`);
        const slice = new TimeSlice(limits.buildSliceMs);
        do if (build.advance()) return;
        while (!slice.isOver);
        // A start must not look stalled, and a member that serves must not look as if it started.
        if (core.phase === "starting") loading.advanced({ step: "upgrading" });
        if (performance.now() >= reportDueAt) {
          options.onReport({ type: "versionBuilding", version: build.to, ...build.progress });
          reportDueAt = performance.now() + limits.buildProgressEveryMs;
        }
        await pauses.afterBatch();
      }
    } catch (error) {
      build.discard();
      throw error;
    }
  }

  /** Resolves when the loaded store may serve, or the member stops. */
  async compareWithArchive(): Promise<void> {
    const { options, core, loading, backups } = this.#parts;
    if (backups.comparison === undefined || core.phase !== "starting") return;
    // A restart would not end the wait, so it must not look like a load that stalls.
    loading.ended();
    try {
      await backups.comparison.run();
    } catch (error) {
      this.#shell.step({ type: "failed", error: error as Error });
    }
    const { leadership } = options.engine;
    if (core.phase === "starting" && leadership.role === "leader") this.#roleChanged(leadership);
  }

  #roleChanged(role: Leadership): void {
    const { options, state, storage, supervision, commitProblems, backups } = this.#parts;
    const error = role.role === "leader" ? storage?.wrongLog() : undefined;
    if (error !== undefined) {
      this.#shell.step({ type: "failed", error });
      return;
    }
    // A store that may be outdated gets no callers and no entries.
    if (role.role === "leader" && backups.comparison?.isPending) return;
    supervision.roleChanged(role.role === "leader", state.replicated);
    commitProblems.clear();
    this.#shell.step({ type: "role", role });
    backups.updateShipper();
    if (isLedByStranger(role, this.#parts.members)) options.onReport({ type: "ledByStranger", leader: role.leader });
  }

  /** If this returns a promise, the next entry waits for it. */
  #apply(stored: Entry): void | Promise<void> {
    const { state, core, reader, supervision, storage, indexBuilder } = this.#parts;
    let waiting: Promise<unknown> | undefined = reader.reading;
    if (supervision.lacksSkips && core.phase === "starting") waiting ??= supervision.learnSkips();
    waiting ??= storage?.ready();
    if (indexBuilder?.isActive && !isEmptyEntry(stored))
      waiting ??= indexBuilder.beforeEntry(state.replicated, readLogEntry(stored));
    // The entry starts over after each wait, because another reason to wait may have come up meanwhile.
    if (waiting !== undefined) return waiting.then(() => this.#apply(stored));
    checkDelivery(stored, this.#deliveredIndex);
    this.#deliveredIndex = stored.index;
    if (!isEmptyEntry(stored)) return this.#applyNow(stored);
    this.#emptyIndex = stored.index;
  }

  #applyNow(stored: Entry): void | Promise<void> {
    const { core, supervision } = this.#parts;
    const prepared = supervision.prepare(stored, core.indexBase);
    const build = prepared.entry.service && core.buildBefore(prepared.entry);
    if (build === undefined) return this.#deliver(stored, prepared);
    return this.build(build).then(() => this.#deliver(stored, prepared));
  }

  #deliver(stored: Entry, { entry, payload }: ReturnType<Supervision["prepare"]>): void | Promise<void> {
    const { options, state, core, reader, storage, loading, backups } = this.#parts;
    const ship = backups.shipper?.applying(payload);
    const tracing = this.#parts.telemetry?.tracing;
    tracing?.applying(entry.index, entry.records);
    if (core.phase === "starting") {
      loading.advanced({ step: "replaying" });
      this.#parts.heap.checkReplay((options.engine.committedIndex ?? stored.index) - stored.index);
    } else loading.ended();
    this.#parts.commitProblems.clear();
    const { replicated } = state;
    const { version } = replicated.service;
    this.#shell.step({ type: "entry", entry, byteLength: stored.payload.length });
    if (storage?.error !== undefined) return Promise.reject(storage.error);
    // The core has refused the entry. It gives the error only after it has posted its note, and the engine must wait
    // until then.
    if (replicated.appliedIndex < entry.index) return this.refused.promise;
    // The last answered entry is compared after it was applied.
    if (entry.answered !== undefined && core.divergedIndex !== undefined) return this.refused.promise;
    backups.updateShipper();
    ship?.(entry);
    this.#parts.accessReviews.applied(replicated.service.version === version ? replicated.changes : undefined);
    tracing?.applied(entry.records);
    return reader.reading;
  }

  async #restore(snapshot: SnapshotRef): Promise<void> {
    const { state, core, reader, storage, heap, loading, indexBuilder, backups, accessReviews } = this.#parts;
    // This snapshot may replace an entry that was refused.
    this.refused = deferred();
    this.#shell.step({ type: "restoring" });
    await reader.reading;
    // Rows on disk do not fill the heap, so their snapshot is not refused for its size.
    const guard = (loaded: SnapshotRef) => (storage?.isOnDisk ? loaded : heap.guarding(loaded));
    const watch = (loaded: SnapshotRef) => (core.phase === "stopped" ? loaded : loading.watching(guard(loaded)));
    await (storage?.restore(snapshot, watch) ?? restoreSnapshot(state, watch(snapshot)));
    this.#deliveredIndex = snapshot.index;
    this.#shell.step({ type: "restored", engineIndex: snapshot.index });
    indexBuilder?.start();
    backups.shipper?.restored();
    accessReviews.applied(undefined);
    if (core.phase !== "starting") loading.ended();
  }
}
