import type { OwnedArchive } from "../../../generated/log/messages.ts";
import { activeVersionOf } from "../replicated/machine-versions.ts";
import type { AppliedEntry } from "../replicated/replicated-state.ts";
import type { VersionBuild } from "../replicated/version-builds.ts";
import { ServerEndpoint } from "../server/server-endpoint.ts";
import type { ServerEvent } from "../server/server-events.ts";
import { InvalidArgumentError } from "../shared/errors.ts";
import { AdminCommands } from "./admin-commands.ts";
import { afterFault } from "./after-fault.ts";
import { type StoppingParts, shutDownCleanly } from "./clean-shutdown.ts";
import { clearSkipped } from "./clear-skipped.ts";
import { foreignLeaderError } from "./code-ahead.ts";
import { UnavailableError } from "./engine-errors.ts";
import { EntryApplier } from "./entry-applier.ts";
import { EntryGuard } from "./entry-guard.ts";
import { EntryMaker } from "./entry-maker.ts";
import { FormatAdoption } from "./format-adoption.ts";
import { GroupCommit } from "./group-commit.ts";
import { GroupRead } from "./group-read.ts";
import { HeldAnswers } from "./held-answers.ts";
import { LayoutSnapshots } from "./layout-snapshots.ts";
import { Leadership } from "./leadership.ts";
import { moveLeadership } from "./leadership-transfer.ts";
import { LocalQueries } from "./local-queries.ts";
import { MemberContext } from "./member-context.ts";
import type { Answers, MemberCall, MemberEffect, MemberEvent, MemberOptions, Phase } from "./member-events.ts";
import { MemberNotes } from "./member-notes.ts";
import { outcomeOf, type Procedure, until } from "./procedures.ts";
import { incompatibilityOf } from "./release-rules.ts";
import { ServiceTime } from "./service-time.ts";
import { Snapshots } from "./snapshots.ts";
import { VersionChanges } from "./version-changes.ts";

/** A call with a procedure of its own. Queries share one, because there are many of them. */
type SingleCall = Exclude<MemberCall, { readonly type: "query" }>;

/**
 * One member of a service: everything between its connections, its engine and its operator. The server, the simulator
 * and `hawser/testing` are its shells.
 *
 * Theory of operation. `ServerEndpoint` turns clients' messages into records. `GroupCommit` gathers them into entries,
 * whose heads `EntryMaker` writes. The engine returns committed entries in order, to every member. `EntryApplier` gives
 * each to `ReplicatedState`, unless `EntryGuard` objects, and the endpoint answers from the effects. `GroupRead`
 * decides when the barriers of queries begin.
 *
 * The engine chooses the leader, but `Leadership` decides when clients hear of it: only after the log has a version
 * that this code can run, and no sessions from before a restore. `VersionChanges` activates a version when all members
 * can run it and its build has passed. `FormatAdoption` switches the log to the newest format.
 * `AdminCommands` proposes admin commands. `Snapshots` decides when the state is
 * stored, and `shutDownCleanly` how a member stops. `moveLeadership` transfers the leadership, and `LocalQueries`
 * answers the queries of the member's own gateway.
 *
 * Whatever takes time is a request to the shell, which reports its end. A sequence of such waits is a `Procedure`.
 *
 * Invariants: (1) the phases follow each other: starting, serving, draining, stopped; (2) a call begins only while the
 * member serves; (3) a record enters the log only in the leadership that proposed it; (4) nothing with records of
 * sessions is proposed between the build of a version and its record; (5) a member that knows its state to be wrong
 * stores no snapshot and does not serve, if it has peers; (6) a stopped member still applies entries, but tells no
 * client and needs no timer.
 */
export class MemberCore {
  /** Exposed for metrics and for running watches. Its events go through `step`. */
  readonly endpoint: ServerEndpoint | undefined;
  readonly #member: MemberContext;
  readonly #parts: StoppingParts;
  readonly #applier: EntryApplier;
  readonly #held: HeldAnswers;
  readonly #queries: LocalQueries;
  readonly #reads: GroupRead | undefined;

  constructor(options: MemberOptions) {
    const member = new MemberContext(options, (event) => {
      if (member.phase !== "stopped") member.emit({ type: "told", event });
      this.#toEndpoint(event);
    });
    const time = new ServiceTime(member);
    const endpoint =
      options.endpoint &&
      new ServerEndpoint({
        ...options.endpoint,
        table: options.replicated,
        entryUnixMs: time.read,
        tablesFullCause: () => (options.replicated.limits.own.tablesFollowDisk ? options.disk?.fullCause : undefined),
        proposalQueueBytesMax: options.limits.proposalQueueBytesMax,
      });
    const notes = new MemberNotes(member);
    const guard = new EntryGuard(member, notes);
    const entries = new EntryMaker(member, notes, time.clock, endpoint);
    const commits = new GroupCommit(member, entries, endpoint);
    const snapshots = new Snapshots(member, guard, commits);
    const formats = new FormatAdoption({ member, notes, commits, snapshots });
    const basics = { member, time, notes, guard, entries, commits, snapshots, formats };
    const parts = {
      ...basics,
      layouts: new LayoutSnapshots(member, commits, snapshots),
      changes: new VersionChanges(basics),
      adminCommands: new AdminCommands(member, commits),
    };
    const leadership = new Leadership(parts);
    this.endpoint = endpoint;
    this.#member = member;
    this.#parts = { ...parts, leadership, endpoint };
    this.#held = new HeldAnswers(member, commits);
    this.#applier = new EntryApplier(parts, leadership, this.#held);
    this.#queries = new LocalQueries(this.#parts);
    this.#reads = endpoint && new GroupRead(member, endpoint.reads);
  }

  get phase(): Phase {
    return this.#member.phase;
  }

  /** Whether this member lacks a usable state: it is still loading, or has stopped. */
  get lacksState(): boolean {
    const { phase } = this.#member;
    const { leadership, snapshots } = this.#parts;
    // A leader can have a usable state while starting, because it may take handshakes before its engine's start has
    // returned.
    return snapshots.isRestoring || phase === "stopped" || (phase === "starting" && !leadership.isReady);
  }

  /** Whether this member leads a restored store, whose log may not yet say so. */
  get isAdoptingStore(): boolean {
    return this.#parts.leadership.isAdoptingStore;
  }

  /** Whether this member leads a new or restored store, which serves once its archive has a snapshot. */
  get awaitsArchive(): boolean {
    return this.#parts.leadership.awaitsArchive;
  }

  /** Whether the leader has yet to activate a version that this code has. Until then no call is answered. */
  get awaitsUpgrade(): boolean {
    return this.#parts.changes.lacksVersion;
  }

  /** The state's index minus the engine's. */
  get indexBase(): number {
    return this.#member.indexBase;
  }

  /** The queries of this member's gateway that wait for a barrier outside the endpoint. */
  get localQueryCount(): number {
    return this.#queries.pendingCount;
  }

  get hasFailed(): boolean {
    return this.#member.failure !== undefined;
  }

  get hasSnapshotFailed(): boolean {
    return this.#parts.snapshots.hasFailed;
  }

  /** Why this leader has not switched the log to the newest format. */
  get formatObstacle(): string | undefined {
    const { member, formats } = this.#parts;
    return member.isLeader && formats.isDue ? formats.obstacle : undefined;
  }

  get divergedIndex(): number | undefined {
    return this.#parts.guard.divergedIndex;
  }

  /** The last entry whose outcome has been compared with what clients were told. */
  get comparedIndex(): number {
    return Math.max(this.#parts.member.replicated.service.checks.checkedIndex, this.#parts.guard.comparedIndex);
  }

  /** The time that an entry would get now. */
  get serviceUnixMs(): number {
    return this.#parts.time.read();
  }

  /** By how much the service's time is ahead of the wall clock; `undefined` while it follows that clock. */
  get timeAheadMs(): number | undefined {
    return this.#parts.time.clock.aheadMs;
  }

  /** When the next `deadline` event is due, in monotonic milliseconds; `undefined` if none is. */
  get nextDeadline(): number | undefined {
    const own = Math.min(this.#member.procedures.nextDeadline, this.#parts.commits.nextDeadline);
    const first = Math.min(own, this.endpoint?.nextDeadline ?? own);
    return first === Number.POSITIVE_INFINITY || this.#member.phase === "stopped" ? undefined : first;
  }

  /** The build that a shell should advance before it delivers this entry, so that the entry does not block the process. */
  buildBefore(entry: AppliedEntry): VersionBuild | undefined {
    const { replicated, versions } = this.#member.options;
    if (incompatibilityOf(replicated, entry, versions) !== undefined) return undefined;
    return replicated.builds.forRecords(entry.service);
  }

  /** Handles one event and returns the resulting effects, in order. `now`: monotonic milliseconds. */
  step(event: MemberEvent, now: number): MemberEffect[] {
    const { member, commits } = this.#parts;
    const { stateFault } = member.options;
    member.now = now;
    try {
      this.#handle(event);
      // Timeouts fire only on a `deadline` event, because the shell first reads everything that has arrived.
      const dueAt = event.type === "deadline" ? now : Number.NEGATIVE_INFINITY;
      do commits.stepEnded();
      while (member.procedures.resumeOne(dueAt));
    } catch (error) {
      // After a fault of the storage, any error may be its consequence. The member then fails with the fault itself.
      if (stateFault?.error === undefined) throw error;
    }
    if (stateFault?.error === undefined) return member.take();
    if (member.failure === undefined) member.fail(stateFault.error);
    return afterFault(member.take(), stateFault.error);
  }

  #handle(event: MemberEvent): void {
    const { member, commits, snapshots, time } = this.#parts;
    switch (event.type) {
      case "entry":
        // The entry was written after this member had loaded the store, so the log has the record of the service's start.
        if (member.phase !== "starting" || member.isLeader) this.#parts.entries.storeRecords.isStart = false;
        this.#applier.apply(event.entry, event.byteLength);
        return;
      case "settled":
        member.settled(event.requestId, event.outcome);
        return;
      case "turn":
        this.#reads?.turnEnded();
        this.#queries.turnEnded();
        commits.begin();
        return;
      case "records":
        for (const record of event.records) commits.add(record);
        commits.wake();
        commits.begin();
        return;
      case "role":
        // Procedures compare roles by identity to notice that their leadership has ended, so each event needs a new
        // object.
        member.role = { ...event.role };
        this.#parts.notes.checkMembers();
        commits.discard();
        time.clock.roleChanged(member.isLeader, ...member.options.clocks());
        this.#parts.leadership.roleChanged();
        return;
      case "restoring":
        snapshots.isRestoring = true;
        member.replicated.builds.discard();
        return;
      case "restored":
        this.#applier.restored(event.engineIndex);
        return;
      case "snapshotWanted":
        snapshots.request();
        return;
      case "archived":
        this.#archived(event.archive);
        return;
      case "indexAdvanced":
        snapshots.requestAfterEntry(this.#parts.leadership.isReady);
        return;
      case "stateRead":
        snapshots.stateRead(event.byteLength);
        return;
      case "look":
        this.#parts.entries.look(member.options.clocks()[0]);
        time.check(commits);
        return;
      case "call":
        if (event.call.type === "query") this.#queries.add(event.callId, event.call);
        else member.procedures.run(this.#answer(event.callId, event.call));
        return;
      case "stop":
        if (member.phase === "serving") member.procedures.run(shutDownCleanly(this.#parts));
        else if (member.phase === "starting") member.stop();
        return;
      case "failed":
        member.fail(event.error);
        return;
      default:
        this.#passOn(event);
    }
  }

  #archived(archive: OwnedArchive): void {
    const { member, entries, leadership, commits } = this.#parts;
    entries.storeRecords.archive = archive;
    // The callers of a leader that serves may have come and gone already.
    const serves = leadership.isReady && member.phase === "serving" && !commits.isSealed;
    // After a failure, the next entry has the record.
    if (serves && entries.storeRecords.owesArchive) member.procedures.start(commits.commit());
  }

  #passOn(event: ServerEvent): void {
    const { member, commits } = this.#parts;
    if (event.type === "deadline") commits.deadline();
    else if (event.type === "members") this.#parts.notes.checkMembers();
    else if (member.phase === "draining" && (event.type === "received" || event.type === "tooLong")) {
      // A client that the former leader has just redirected here must get its session, so that it can be redirected
      // again.
      if (event.type === "tooLong" || event.message.type !== "ContinueSession" || !member.isLeader) {
        // Any other frame only renews the lease. Without that, a short lease would expire during the shutdown.
        this.#toEndpoint({ type: "progressed", connectionId: event.connectionId });
        return;
      }
    }
    this.#toEndpoint(event);
  }

  #toEndpoint(event: ServerEvent): void {
    const { member, commits, endpoint } = this.#parts;
    if (endpoint === undefined || member.phase === "stopped") return;
    for (const effect of endpoint.step(event, member.now)) {
      if (effect.type === "read") this.#reads?.requested(effect.readId);
      // The end of a connection waits too, or it would overtake the answers that are held for that connection.
      else if (this.#held.isHolding && (effect.type === "send" || effect.type === "drop")) this.#held.hold(effect);
      else member.emit(effect);
      if (effect.type === "propose") commits.add(effect.record);
      else if (effect.type === "wake") commits.wake();
    }
    if (endpoint.hasQueuedAcks) commits.hurryAcknowledgements();
  }

  *#answer(callId: number, call: SingleCall): Procedure {
    const outcome = yield* outcomeOf(this.#called(call));
    this.#member.emit({ type: "answer", callId, outcome });
  }

  *#called(call: SingleCall): Procedure<Answers[keyof Answers]> {
    const { member, snapshots, changes, time, commits } = this.#parts;
    if (call.type === "start") return yield* this.#start();
    if (member.phase !== "serving") throw new UnavailableError(`the server is ${member.phase}`);
    switch (call.type) {
      case "replaceSnapshot":
        return { index: yield* snapshots.save(yield* commits.commit()) };
      case "snapshot":
        return { index: yield* snapshots.saveAnswered() };
      case "sessionlessQuery":
        return yield* this.#queries.withoutSession(call.payload, call.caller);
      case "upgrade":
        return yield* changes.upgrade(call);
      case "adoptFormat":
        return yield* this.#adoptFormat(call.keepsBackup);
      case "changeVersion":
        return yield* changes.change(call.change);
      case "tryVersion":
        return yield* changes.try(call);
      case "order":
        yield* until(() => !this.#parts.leadership.isPreparing || member.isStopping);
        return yield* this.#parts.adminCommands.give(call.order, call.operator);
      case "backup":
        return yield* this.#backup(call.copyId);
      case "confirm":
        return yield* this.#confirm();
      case "clearSkipped":
        return { cleared: yield* clearSkipped(this.#parts, call.upToIndex) };
      case "retire":
        return yield* this.#retire();
      case "moveLeadership":
        return { leader: yield* moveLeadership(this.#parts, call) };
      case "setTime":
        return yield* time.set(call.force, commits);
    }
  }

  *#start(): Procedure<undefined> {
    const { member, changes, notes, leadership, time } = this.#parts;
    notes.checkMembers();
    const unfit = member.isStopping ? undefined : (changes.checkStart() ?? (yield* foreignLeaderError(member, notes)));
    if (unfit !== undefined) member.fail(unfit);
    // A leader with notes does not wait until it is ready, because its roll call may need members that are started
    // after it.
    const isPrepared = () => notes.isShared || !leadership.isPreparing;
    // The upload of the first snapshot makes calls, which need the phase `serving`.
    yield* this.#startWaits(() => isPrepared() || leadership.awaitsArchive);
    member.phase = "serving";
    time.clock.loaded(...member.options.clocks());
    notes.post();
    yield* this.#startWaits(isPrepared);
    return undefined;
  }

  *#startWaits(isDone: () => boolean): Procedure {
    const member = this.#member;
    yield* until(() => isDone() || member.isStopping);
    if (member.isStopping) throw member.failure ?? new UnavailableError("the server was stopped before it had started");
  }

  *#adoptFormat(keepsBackup: boolean): Procedure<Answers["adoptFormat"]> {
    const { member, leadership, formats } = this.#parts;
    const { replicated, versions } = member.options;
    yield* until(() => !leadership.isPreparing || member.isStopping);
    member.assertLeader();
    if (replicated.service.isRetired) throw new InvalidArgumentError("the service has moved: upgrade the new store");
    yield* formats.demand(keepsBackup);
    return { index: replicated.appliedIndex, version: activeVersionOf(replicated, versions) };
  }

  *#confirm(): Procedure<undefined> {
    const { member, commits } = this.#parts;
    member.assertLeader();
    yield* member.ask({ type: "readBarrier" });
    const { appliedIndex, service } = member.replicated;
    // The store of an earlier release gets its identity with its next entry, and the archive needs it to name a chain.
    if (appliedIndex > 0 && service.identity === undefined) yield* commits.commit();
    return undefined;
  }

  *#backup(copyId: number): Procedure<Answers["backup"]> {
    const { member, commits, snapshots, changes, leadership } = this.#parts;
    // The code of a new release can copy the state only once its version is active.
    if (changes.lacksVersion) yield* until(() => !leadership.isPreparing || member.isStopping);
    member.assertLeader();
    yield* member.ask({ type: "readBarrier" });
    // An empty log gets an entry first, because only the first entry activates the code's version.
    if (member.replicated.appliedIndex === 0 && member.options.versions.oldestVersion > 1) yield* commits.commit();
    return { index: yield* snapshots.copy(copyId) };
  }

  *#retire(): Procedure<Answers["retire"]> {
    const { member, commits, leadership } = this.#parts;
    const { replicated } = member;
    member.assertLeader();
    // No entry that calls the state machine may follow the record, so a new leader's preparation and a change of
    // version end first.
    yield* until(() => !leadership.isPreparing || member.isStopping);
    if (replicated.service.isRetired) return { index: replicated.appliedIndex };
    return { index: yield* commits.alone(commits.commit({ type: "Retire" })) };
  }
}
