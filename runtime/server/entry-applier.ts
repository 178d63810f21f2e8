import type { Entry, SnapshotRef } from "../engine/consensus.ts";
import { readLogEntry } from "../engine/log-reading.ts";
import type { AppliedEntry, StateEffect } from "../protocol/replicated/replicated-state.ts";
import type { ServerReport } from "../protocol/server/server-events.ts";
import type { HeapWatch } from "./heap-watch.ts";
import type { LoadWatch } from "./load-watch.ts";
import type { CheckedServerOptions } from "./options.ts";
import type { EntryGuard } from "./releases/entry-guard.ts";
import type { NoteBoard } from "./releases/note-board.ts";
import type { ReleaseLeader } from "./releases/release-leader.ts";
import type { VersionChanges } from "./releases/version-changes.ts";
import type { RequestTracing } from "./request-tracing.ts";
import type { ServerStatus } from "./server-status.ts";
import { type MemberState, restoreSnapshot } from "./snapshot.ts";
import { SnapshotTaker } from "./snapshot-taker.ts";

/** What `EntryApplier` needs of its server. */
export interface ApplyingServer {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly guard: EntryGuard;
  readonly notes: NoteBoard;
  readonly releases: ReleaseLeader;
  readonly changes: VersionChanges;
  readonly loading: LoadWatch;
  readonly heap: HeapWatch;
  phase(): ServerStatus["phase"];
  tracing(): RequestTracing | undefined;
  /** Tries to add an entry to the log. */
  addEntry(): void;
  /** Called with the effects of each entry. */
  applied(effects: readonly StateEffect[]): void;
  /** Called once, when the state says that the service has moved. */
  retired(): void;
}

/** Brings the engine's entries and snapshots into the replicated state, and decides when to take a snapshot of it. */
export class EntryApplier {
  readonly snapshots: SnapshotTaker;
  readonly #server: ApplyingServer;
  #indexBase = 0;
  #refusedIndex = 0;
  #isRestoring = false;
  /** Whether this process has acted on the record `Retire`. */
  #isRetired = false;
  /** Whether a snapshot was requested during the start. */
  #isSnapshotWanted = false;

  constructor(server: ApplyingServer) {
    this.#server = server;
    this.snapshots = new SnapshotTaker({
      ...server.options,
      state: server.state,
      indexBase: () => this.#indexBase,
      addEntry: () => server.addEntry(),
      maySave: () => this.#savesSnapshots && !this.#isRestoring,
    });
  }

  /** The state's index minus the engine's. Engines count from 1, also in a store that began with a backup. */
  get indexBase(): number {
    return this.#indexBase;
  }

  /** The last entry that the option `refuseEntries` has hidden from the state machine, or 0. */
  get refusedIndex(): number {
    return this.#refusedIndex;
  }

  /** Notes that the server has loaded its store. */
  started(): void {
    if (this.#isSnapshotWanted) this.snapshots.request();
  }

  /** Takes a snapshot soon, or after the start. */
  requestSnapshot(): void {
    const phase = this.#server.phase();
    if (phase === "starting") this.#isSnapshotWanted = true;
    else if (phase === "serving") this.snapshots.request();
  }

  /** Replaces the state by a snapshot. */
  async restore(snapshot: SnapshotRef): Promise<void> {
    const { state, guard, loading, heap } = this.#server;
    this.#isRestoring = true;
    await this.snapshots.reading;
    guard.hasAccepted = false;
    await restoreSnapshot(
      state,
      this.#server.phase() === "stopped" ? snapshot : loading.watching(heap.guarding(snapshot)),
    );
    heap.changed();
    this.#indexBase = state.replicated.appliedIndex - snapshot.index;
    this.#isRestoring = false;
    this.snapshots.restored();
    this.#noteRetirement();
    if (this.#server.phase() !== "starting") loading.ended();
  }

  /** Applies one entry. If this returns a promise, the next entry must wait for it. */
  apply(stored: Entry): void | Promise<void> {
    const server = this.#server;
    const { snapshots } = this;
    if (snapshots.reading !== undefined) return snapshots.reading.then(() => this.apply(stored));
    const entry = readLogEntry(stored, this.#indexBase);
    const { index, records } = entry;
    const isStarting = server.phase() === "starting";
    // Entries that a start applies again were already reported. Those that it adds as the leader are new.
    const isPast = isStarting && server.options.engine.leadership.role !== "leader";
    const refusal = server.guard.check(entry, stored.index, isStarting);
    if (refusal !== undefined) return refusal;
    const tracing = server.tracing();
    tracing?.applying(index, records);
    const effects = server.state.replicated.applyEntry(entry);
    server.heap.changed();
    if (isStarting) server.loading.advanced({ step: "replaying" });
    else server.loading.ended();
    server.applied(isPast ? effects.filter(({ type }) => !PAST.has(type)) : effects);
    server.changes.applied(entry, effects, isPast);
    tracing?.applied(records);
    if (server.options.refuseEntries.includes(index)) this.#refused(index, effects);
    // The check of an entry for deadlines waits for the next entry, so that a deadline costs one entry and not two.
    if (!isWake(entry)) server.releases.applied();
    if (entry.service !== undefined) this.#noteRetirement();
    if (isChange(entry)) snapshots.applied(stored.payload.length);
    else if (!isStarting && isRollCall(entry)) void server.notes.post(index, server.phase() !== "serving");
    if (server.phase() !== "serving" || !this.#savesSnapshots || !snapshots.isDue) return;
    void snapshots.take();
    return snapshots.reading;
  }

  get #savesSnapshots(): boolean {
    const { engine } = this.#server.options;
    if (this.#server.guard.asideError !== undefined) return false;
    return engine.leadership.role === "leader" || engine.savesOnEveryMember === true;
  }

  #noteRetirement(): void {
    if (this.#isRetired || !this.#server.state.replicated.service.isRetired) return;
    this.#isRetired = true;
    this.#server.options.onReport({ type: "retired" });
    this.#server.retired();
  }

  #refused(index: number, effects: readonly StateEffect[]): void {
    const { onReport, engine } = this.#server.options;
    onReport(entryRefused(index, effects));
    this.#refusedIndex = index;
    if (this.#server.phase() !== "starting" || engine.savesOnEveryMember === true) this.requestSnapshot();
  }
}

/** Whether an entry changes more than the time, the checks and the limits. */
function isChange({ records, service }: AppliedEntry): boolean {
  return records.length > 0 || (service?.some(({ type }) => type !== "RollCall" && type !== "Limits") ?? false);
}

function isWake({ service }: AppliedEntry): boolean {
  return service?.at(-1)?.type === "Wake";
}

/** Whether an entry without changes asks for notes. Format 1 has no record for that, so there each such entry does. */
function isRollCall({ format, service }: AppliedEntry): boolean {
  return format === 1 || service !== undefined;
}

/** Reports of errors that the state machine threw for earlier commands. */
const PAST: ReadonlySet<string> = new Set(["requestRefused", "stateMachineError"]);

function entryRefused(index: number, effects: readonly StateEffect[]): ServerReport {
  const sessionIdsOf = (type: "created" | "ended") =>
    effects.flatMap((effect) => (effect.type === type ? [effect.sessionId] : []));
  return { type: "entryRefused", index, created: sessionIdsOf("created"), ended: sessionIdsOf("ended") };
}
