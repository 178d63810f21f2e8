import { NotLeaderError, UnavailableError } from "./engine-errors.ts";
import type { EntryGuard } from "./entry-guard.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberRequest, ResultOf } from "./member-events.ts";
import { outcomeOf, type Procedure, until } from "./procedures.ts";

/** Aborts a snapshot that a stopping member can do without, because the log still has everything. */
export class SnapshotSkippedError extends UnavailableError {}

/** The state machine did not return its whole state in time. */
export class SilentStateMachineError extends UnavailableError {
  constructor(silentMs: number) {
    const silence = `the state machine has returned no chunk of its state for ${Math.round(silentMs)} ms`;
    super(`${silence}. Without snapshotView() no command is applied until it ends, so it must not wait for anything`);
  }
}

/** Decides when a member stores or copies its state. The state is read for one purpose at a time, unless it is on disk. */
export class Snapshots {
  isRestoring = false;
  readonly #member: MemberContext;
  readonly #guard: EntryGuard;
  readonly #commits: GroupCommit;
  /** The entries since the last snapshot, and their bytes. */
  #entries = 0;
  #bytes = 0;
  /** The length of the state when it was last read to its end. */
  #stateBytes = 0;
  #isReading = false;
  #isCopying = false;
  /** The last entry that has changed the state, and the last one that a stored snapshot is known to contain. */
  #changedIndex = 0;
  #savedIndex = 0;
  /** How many newer snapshots this process has stored. A loaded one may be of another kind, so it meets no request. */
  #storedCount = 0;
  /** The active version, and an entry since which this process knows it to be active. */
  #version = { number: 0, since: 0 };
  #hasFailed = false;
  #isLeaving = false;
  #isRequested = false;
  #awaitsEntry = false;
  /** The next requested snapshot is not taken before this instant. */
  #requestDueAt = Number.NEGATIVE_INFINITY;
  /** No snapshot is due before this instant, so that long snapshots do not follow each other at once. */
  #restsUntil = Number.NEGATIVE_INFINITY;

  constructor(member: MemberContext, guard: EntryGuard, commits: GroupCommit) {
    this.#member = member;
    this.#guard = guard;
    this.#commits = commits;
  }

  /** Whether this member is responsible for snapshots, and could not store its last one. */
  get hasFailed(): boolean {
    return this.#hasFailed && this.#maySave;
  }

  /** Notes that an entry of this length was applied, and has changed the state. */
  changed(byteLength: number): void {
    this.#entries += 1;
    this.#bytes += byteLength;
    const { appliedIndex, service } = this.#member.replicated;
    this.#changedIndex = appliedIndex;
    if (service.version !== this.#version.number) this.#version = { number: service.version, since: appliedIndex };
  }

  /** Begins to count again, because the present state is that of a snapshot. */
  restored(): void {
    this.isRestoring = false;
    this.#hasFailed = false;
    this.#entries = 0;
    this.#bytes = 0;
    const { appliedIndex, service } = this.#member.replicated;
    this.#savedIndex = appliedIndex;
    this.#version = { number: service.version, since: appliedIndex };
  }

  stateRead(byteLength: number): void {
    this.#stateBytes = byteLength;
  }

  takeIfDue(): void {
    if (this.#awaitsEntry) {
      this.#awaitsEntry = false;
      this.changed(0);
      this.request();
    }
    const { options, phase, now, procedures } = this.#member;
    const { snapshotEntries, snapshotBytes, snapshotStretchMax, snapshotBytesStretchMax = 1, limits } = options;
    const stretch = Math.min(snapshotStretchMax, Math.max(1, this.#stateBytes / limits.snapshotStretchBytes));
    const bytes = Math.min(snapshotBytes * snapshotBytesStretchMax, Math.max(snapshotBytes, this.#stateBytes));
    if (this.#entries < snapshotEntries * stretch && this.#bytes < bytes && !this.#isCheckpointDue()) return;
    if (phase === "serving" && now >= this.#restsUntil && this.#isIdle() && this.#maySave && !this.#awaitsVersion)
      procedures.start(this.#take());
  }

  /** Takes a snapshot soon, or after the start, even if none is due and no further entry arrives. */
  request(): void {
    if (this.#isRequested) return;
    this.#isRequested = true;
    this.#member.procedures.start(this.#takeRequested());
  }

  /**
   * Like `request`, for a change that no entry has made. An engine may ignore a second snapshot of the same entry, so the
   * request waits for the next one. `mayCommit`: whether this member can add that entry itself.
   */
  requestAfterEntry(mayCommit: boolean): void {
    const member = this.#member;
    if (mayCommit && member.phase === "serving" && !member.replicated.service.isRetired)
      member.procedures.start(this.#commits.commit());
    this.#awaitsEntry = true;
  }

  /**
   * Waits until a stored snapshot contains the entry `index`, by default the last one that has changed the state. Returns
   * the index of that snapshot.
   */
  *save(index: number = this.#changedIndex): Procedure<number> {
    yield* until(this.#isIdle);
    if (this.#contains(index)) return this.#savedIndex;
    if (!this.#maySave) throw new UnavailableError("this member cannot store a snapshot now");
    yield* this.#take();
    return this.#savedIndex;
  }

  /** Like `save`, after the member has applied everything that was answered. */
  *saveAnswered(index?: number): Procedure<number> {
    const member = this.#member;
    if (member.isLeader || member.options.engine.savesOnEveryMember !== true)
      yield* member.ask({ type: "readBarrier" });
    return yield* this.save(index);
  }

  /** Notes that the member stops, and is about to hand its leadership over. */
  leaving(): void {
    this.#isLeaving = true;
  }

  /**
   * Like `save`, but after `timeoutMs` abandons this snapshot and any other in progress. Returns whether the snapshot was
   * stored.
   */
  *saveWithin(timeoutMs: number): Procedure<boolean> {
    const member = this.#member;
    const [index, endsAt] = [this.#changedIndex, member.now + timeoutMs];
    if ((yield* until(this.#isIdle, endsAt)) && !this.#contains(index) && this.#maySave) {
      const taken = member.procedures.start(this.#take());
      yield* until(() => taken.isOver(), endsAt);
    }
    if (!this.#isIdle()) member.emit({ type: "abandonSnapshot" });
    return this.#contains(index);
  }

  /** Passes the state to the caller of a backup. Returns the index of the last entry that the copy contains. */
  *copy(copyId: number): Procedure<number> {
    return (yield* this.#copy({ type: "copyState", copyId })).index;
  }

  /** Lets the engine keep a backup under a name, if the state `isWanted` once it is free to be read. */
  *keep(name: string, isWanted: () => boolean): Procedure<{ readonly index: number; readonly place: string }> {
    const { index, result } = yield* this.#copy({ type: "keepState", name }, isWanted);
    return { index, place: result };
  }

  /** Like `keep`, before a change of version. A state on disk is kept as a checkpoint, so this waits for no backup of it. */
  *keepVersion(from: number, to: number): Procedure<{ readonly index: number; readonly place: string }> {
    yield* until(this.#isIdle);
    const { appliedIndex: index, service } = this.#member.replicated;
    if (!this.#maySave || service.version !== from) throw new UnavailableError("this member cannot copy its state now");
    const change = { from, to, unchangedSince: this.#version.since };
    return { index, place: yield* this.#read({ type: "keepState", name: `version-${from}-to-${to}`, change }) };
  }

  *#copy<Request extends MemberRequest>(
    request: Request,
    isWanted = () => true,
  ): Procedure<{ readonly index: number; readonly result: ResultOf<Request["type"]> }> {
    const isOnDisk = this.#member.options.disk !== undefined;
    yield* until(isOnDisk ? () => !this.#isCopying : this.#isIdle);
    if (!this.#maySave || !isWanted()) throw new UnavailableError("this member cannot copy its state now");
    const index = this.#member.replicated.appliedIndex;
    this.#isCopying = true;
    try {
      // A copy of a state on disk can take hours, in which checkpoints must go on.
      return { index, result: yield* isOnDisk ? this.#member.ask(request) : this.#read(request) };
    } finally {
      this.#isCopying = false;
    }
  }

  /** Each snapshot beside a checkpoint has all timers, jobs and sessions, so many of those stretch the interval. */
  #isCheckpointDue(): boolean {
    const { disk, limits } = this.#member.options;
    const changeCount = disk?.changeCount;
    if (changeCount === undefined) return false;
    const stretch = Math.max(1, this.#stateBytes / limits.snapshotStretchBytes);
    return changeCount >= limits.checkpointChanges * stretch || this.#bytes >= limits.checkpointLogBytes * stretch;
  }

  readonly #isIdle = (): boolean => !this.#isReading;

  /** Whether the leader has yet to activate a version in which this code can write a snapshot. */
  get #awaitsVersion(): boolean {
    const { replicated, options } = this.#member;
    return replicated.appliedIndex > 0 && replicated.service.version < options.versions.oldestVersion;
  }

  get #maySave(): boolean {
    const { phase, isLeader, options } = this.#member;
    if (this.#guard.divergedIndex !== undefined || this.isRestoring || phase === "stopped") return false;
    return isLeader || options.engine.savesOnEveryMember === true;
  }

  /**
   * Whether the stored snapshot contains an entry. The index is capped, because no snapshot contains more than was
   * applied.
   */
  #contains(index: number): boolean {
    return Math.min(index, this.#member.replicated.appliedIndex) <= this.#savedIndex;
  }

  *#takeRequested(): Procedure {
    const member = this.#member;
    const storedCount = this.#storedCount;
    if (member.now < this.#requestDueAt) yield* until(() => member.isStopping, this.#requestDueAt);
    yield* until(() => member.phase !== "starting" && this.#isIdle() && !this.#awaitsVersion);
    this.#isRequested = false;
    const { appliedIndex } = member.replicated;
    if (member.isStopping || appliedIndex === 0 || !this.#maySave) return;
    // Another snapshot has come meanwhile, and an engine may refuse a second one of the same entry.
    if (this.#storedCount > storedCount && this.#contains(appliedIndex)) return;
    this.#requestDueAt = member.now + SHORT_MS;
    yield* this.#take();
  }

  /** Stores the present state. A failure is reported, and thrown. */
  *#take(): Procedure {
    const member = this.#member;
    const { appliedIndex: index } = member.replicated;
    const began = member.now;
    this.#entries = 0;
    this.#bytes = 0;
    const request = { type: "saveSnapshot", index: index - member.indexBase, isLast: this.#isLeaving } as const;
    const outcome = yield* outcomeOf(this.#read(request));
    if (member.options.disk?.changeCount === undefined)
      this.#restsUntil = member.now + Math.max(0, member.now - began - SHORT_MS);
    if ("value" in outcome) {
      this.#hasFailed = false;
      if (index > this.#savedIndex) this.#storedCount += 1;
      this.#savedIndex = Math.max(this.#savedIndex, index);
      return;
    }
    if (!this.#isInterruption(outcome.error)) {
      this.#hasFailed ||= !(outcome.error instanceof NotLeaderError) && !this.#contains(this.#changedIndex);
      member.report({ type: "snapshotFailed", index, error: outcome.error });
    }
    throw outcome.error;
  }

  *#read<Request extends MemberRequest>(request: Request): Procedure<ResultOf<Request["type"]>> {
    this.#isReading = true;
    try {
      return yield* this.#member.ask(request);
    } finally {
      this.#isReading = false;
    }
  }

  /** A snapshot that the member's stop has interrupted is no failure, because the log still has everything. */
  #isInterruption(error: unknown): boolean {
    if (error instanceof SilentStateMachineError) return false;
    if (error instanceof SnapshotSkippedError || this.#member.phase === "stopped") return true;
    return this.#isLeaving && error instanceof NotLeaderError;
  }
}

/** A snapshot that takes longer than this is followed by a pause of about the same length. */
const SHORT_MS = 1_000;
