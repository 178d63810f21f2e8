import type { BuildInputs, ServiceRecord } from "../../../generated/log/messages.ts";
import { hasBuilds } from "../replicated/format-features.ts";
import { activeVersionOf, isVersion } from "../replicated/machine-versions.ts";
import { FOR_ROLLBACK, type Migrator, migratorOf, REWRITE_TIMER, type VersionChange } from "../replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../replicated/replicated-state.ts";
import type { VersionBuild } from "../replicated/version-builds.ts";
import { InvalidArgumentError } from "../shared/errors.ts";
import { ROLL_BACK_COMMAND } from "../shared/snapshot-advice.ts";
import { textOfThrown } from "../shared/thrown-text.ts";
import { EngineError, UnavailableError } from "./engine-errors.ts";
import type { EntryMaker } from "./entry-maker.ts";
import type { FormatAdoption } from "./format-adoption.ts";
import type { GroupCommit } from "./group-commit.ts";
import { keepStateBefore } from "./kept-states.ts";
import type { MemberContext } from "./member-context.ts";
import type { Answers, MemberCall, Upgraded } from "./member-events.ts";
import type { MemberNotes } from "./member-notes.ts";
import { outcomeOf, type Pending, type Procedure, until } from "./procedures.ts";
import { ABSENT_AFTER_MS, callRoll, canRun, refuseNewer, refuseUnless, refuseWithoutNotes } from "./roll-call.ts";
import type { ServiceTime } from "./service-time.ts";
import type { Snapshots } from "./snapshots.ts";
import { BUILD_STARTS, pauseAfter, type Refusal, refusalOfStart } from "./version-change-rules.ts";

/** The parts of a member that a change of version needs. */
export interface ChangingParts {
  readonly member: MemberContext;
  readonly notes: MemberNotes;
  readonly entries: EntryMaker;
  readonly commits: GroupCommit;
  readonly snapshots: Snapshots;
  readonly time: ServiceTime;
  readonly formats: FormatAdoption;
}

type VersionRecord = ServiceRecord & { readonly type: "Version" };

interface Built {
  readonly build: VersionBuild;
  readonly inputs: BuildInputs;
}

/**
 * Runs upgrades and rollbacks: asks all members whether they can run the version, builds it before proposing it,
 * and tracks it until all rows are rewritten.
 */
export class VersionChanges {
  readonly #parts: ChangingParts;
  readonly #member: MemberContext;
  readonly #migrator: Migrator | undefined;
  #isChecked = false;
  /** Whether this process has called the author's functions for the upgrade at its start, other than in a trial. */
  #hasBuiltAtStart = false;
  /** Whether the engine has been told to expect a pause of the leader. */
  #isPaused = false;
  /** The last error of the state machine's `versionChanged`. */
  #thrown: { readonly index: number | undefined; readonly error: unknown } | undefined;
  /** The problems that remain after the rows are rewritten, as found in one period of leadership. */
  #completion:
    | { readonly version: number; readonly role: object; readonly problems: Pending<readonly string[]> }
    | undefined;

  constructor(parts: ChangingParts) {
    this.#parts = parts;
    this.#member = parts.member;
    this.#migrator = migratorOf(parts.member.options.stateMachine);
  }

  /** Whether the active version is one that this code no longer has. */
  get lacksVersion(): boolean {
    const { replicated, versions } = this.#member.options;
    return replicated.appliedIndex > 0 && replicated.service.version < versions.oldestVersion;
  }

  /** The error for code that cannot read the stored data. Only the first call checks the data. */
  checkStart(): EngineError | undefined {
    const { replicated, versions } = this.#member.options;
    const ofFormat = this.#parts.formats.refusalOfStart;
    if (ofFormat !== undefined) return ofFormat;
    // A leader would otherwise upgrade the store to the version that the operator wants to go back to.
    if (this.lacksVersion && this.#migrator?.ahead?.mode === "RollingBack")
      return errorOf({
        text: `version ${replicated.service.version} is active, so there is nothing to roll back: start its code`,
      });
    // An outdated version is not checked here: the build of the upgrade that must follow finds the same problems, and
    // lets `versionChanged` fix them first.
    if (this.#isChecked || replicated.service.isRetired || replicated.service.version < versions.oldestVersion)
      return undefined;
    this.#isChecked = true;
    const refusal = this.#migrator && refusalOfStart(this.#migrator, replicated, this.#parts.time.read());
    return refusal && errorOf(refusal);
  }

  *upgrade(call: MemberCall & { readonly type: "upgrade" }): Procedure<Answers["upgrade"]> {
    const { member, notes } = this.#parts;
    const { timeoutMs, acceptsLoss } = call;
    const version = this.#runnable(call.version);
    if (notes.isShared && member.memberIds.length === 0) {
      throw new InvalidArgumentError("an upgrade waits for all members, so the server's option members must name them");
    }
    const change = `version ${version}`;
    if (version !== activeVersionOf(member.replicated, member.options.versions)) refuseWithoutNotes(notes, change);
    // A rollback in the middle of the rewriting would find rows in a removed table that have since been deleted from
    // its copy.
    yield* this.#earlierChange(version);
    // Tables stay locked until a migration is cancelled, so cancelling does not wait for a member that is down.
    const isCallOff = this.#modeOf(version) === "Undo";
    const roll = yield* callRoll(this.#parts, version, isCallOff ? Math.min(timeoutMs, ABSENT_AFTER_MS) : timeoutMs);
    // The mode is asked again, because the migration may have ended during the roll call.
    const ignoresSilent = call.isOffline || (isCallOff && this.#modeOf(version) === "Undo");
    refuseUnless(ignoresSilent ? { ...roll, silent: [] } : roll, change);
    if (call.version === undefined) refuseNewer(yield* notes.read(), member.memberIds, version);
    const { role } = member;
    const upgraded = yield* this.#activate({ to: version, acceptsLoss });
    if (member.role !== role && member.replicated.isRewriting) throw new UnavailableError(LOST_IN_REWRITE);
    const thrown = this.#thrown?.index === upgraded.index ? this.#thrown : undefined;
    const problems = thrown ? [`versionChanged has thrown: ${textOfThrown(thrown.error)}`] : yield* this.#outcome();
    // The old code refuses this code's entries, so no timer or expiry may write one after the archive's last snapshot.
    if (call.isOffline) yield* this.#parts.commits.seal();
    if (problems.length === 0) return upgraded;
    const text = `version ${version} is active, but its migration is incomplete: ${problems.join(". Also, ")}`;
    throw errorOf({ text, cause: thrown?.error });
  }

  /** Builds a version and discards it. Throws the `EngineError` that `upgrade` would throw after its build. */
  *try(call: MemberCall & { readonly type: "tryVersion" }): Procedure<Answers["tryVersion"]> {
    const to = this.#runnable(call.version);
    if (this.#migrator === undefined) throw new InvalidArgumentError("only a service supports a dry run");
    yield* this.#earlierChange(to);
    const change = { to, acceptsLoss: call.acceptsLoss, mode: this.#modeOf(to) };
    return yield* this.#withBuild(change, undefined);
  }

  /** Activates the oldest version that this code has. */
  *leaveOldVersion(): Procedure {
    const version = this.#member.options.versions.oldestVersion;
    refuseWithoutNotes(this.#parts.notes, `version ${version}`);
    // This leader cannot serve in the old version, so it does not wait long for members that are down: they are refused
    // if they return with old code.
    const roll = yield* callRoll(this.#parts, version, ABSENT_AFTER_MS);
    refuseUnless({ ...roll, silent: [] }, `version ${version}`);
    const change = { to: version, acceptsLoss: this.#member.options.acceptLoss === true };
    const trial = () => this.#withBuild({ ...change, mode: this.#modeOf(version) }, undefined);
    yield* this.#parts.formats.atStart(trial, this.#activate(change));
    this.#follow();
  }

  /**
   * Throws `EngineError`, and changes nothing, if the build fails. Without `mayBatch` a rollback is complete at once, which
   * `hawser/testing` needs because further entries would move its clock.
   */
  *change({ to, acceptsLoss }: VersionChange, mayBatch = false): Procedure<Upgraded> {
    const change = { to, acceptsLoss, mode: this.#modeOf(to) };
    const isRollback = this.#migrator !== undefined && to < this.#member.replicated.service.version;
    const batches = mayBatch && isRollback && { isInBatches: true };
    const record = { type: "Version", version: to, ...(change.mode && { mode: change.mode }), ...batches } as const;
    const upgraded = yield* this.#withBuild(change, record);
    // A `down` often has nothing to restore.
    for (const { name: step, rowsRead, rowsChanged } of isRollback ? [] : (upgraded.steps ?? []))
      if (rowsRead > 0 && rowsChanged === 0) this.#member.report({ type: "migrationStepIdle", step, rowsRead });
    return upgraded;
  }

  /** Reports what a new leader finds: a version change that is in progress or incomplete, and a pending upgrade. */
  led(): void {
    const { replicated, versions } = this.#member.options;
    const { version } = replicated.service;
    if (replicated.appliedIndex === 0) return;
    if (version < versions.version)
      this.#member.report({ type: "upgradePending", version, newestVersion: versions.version });
    if (replicated.isRewriting) this.#follow();
    else this.#member.procedures.start(this.#remainingProblems(version));
  }

  /** `isPast`: whether the entry is being replayed at a start. */
  applied(entry: AppliedEntry, effects: readonly StateEffect[], isPast: boolean): void {
    const { replicated } = this.#member;
    // Fixed code would replay a failed batch with another outcome, so after a crash it can only start from a later snapshot.
    if (!isPast && replicated.isRewriting && effects.some(isFailedBatch)) this.#parts.snapshots.request();
    if (entry.service === undefined && !this.#isPaused) return;
    const forMs =
      this.#migrator === undefined || isPast ? 0 : pauseAfter(entry, replicated, this.#migrator, this.#isPaused);
    if (forMs > 0 || this.#isPaused) this.#member.emit({ type: "expectPause", forMs });
    this.#isPaused = forMs > 0;
    for (const effect of effects) {
      if (effect.type === "stateMachineError" && effect.event === "versionChanged" && !effect.isKept) {
        this.#thrown = { index: effect.index, error: effect.error };
      }
    }
  }

  /** Returns the version for an operator's call. Throws unless this member leads and can run that version. */
  #runnable(wanted: number | undefined): number {
    const { abilities } = this.#parts.notes;
    const { oldestVersion, version: newest } = abilities;
    const version = wanted ?? newest;
    if (!isVersion(version) || !canRun(abilities, version)) {
      const own = oldestVersion === newest ? `only version ${newest}` : `the versions ${oldestVersion} to ${newest}`;
      const { stateMachine, oldestKnownVersion = newest } = this.#member.options;
      const canRollBack =
        version === newest - 1 && version > 0 && (FOR_ROLLBACK in stateMachine || oldestKnownVersion < newest);
      const advice = canRollBack ? `. To go back, ${ROLL_BACK_COMMAND}` : "";
      throw new InvalidArgumentError(`this member cannot run version ${version}: its code supports ${own}${advice}`);
    }
    this.#member.assertLeader();
    return version;
  }

  #modeOf(to: number): VersionChange["mode"] {
    return this.#member.replicated.appliedIndex === 0 ? undefined : this.#migrator?.system?.modeOf(to);
  }

  /** The migrator, if activating this version changes the state of a service. */
  #migratorFor(to: number): Migrator | undefined {
    const { appliedIndex, service } = this.#member.replicated;
    return appliedIndex > 0 && service.version !== to ? this.#migrator : undefined;
  }

  *#activate(change: VersionChange): Procedure<Upgraded> {
    const { member, formats, commits, snapshots } = this.#parts;
    const { to } = change;
    const from = member.replicated.service.version;
    const migrator = this.#modeOf(to) === undefined ? this.#migratorFor(to) : undefined;
    const upgraded = yield* formats.around(this.change(change, true), migrator?.needsBuild(from, to) === true);
    const { index } = upgraded;
    member.report({ type: "versionChanged", index, version: to });
    if (to > from && migrator?.runsCode(from, to)) {
      // The next entry carries this one's outcome check, so a replay notices edited code. After the snapshot none is needed.
      // If either fails, the version is active all the same, and the log has everything.
      yield* outcomeOf(commits.commit());
      yield* outcomeOf(snapshots.saveAnswered(index));
    }
    // Older code can start only from a snapshot after the last entry of the newer version.
    if (to < from && !member.replicated.isRewriting) yield* snapshots.saveAnswered(index);
    return upgraded;
  }

  /** Builds the version while commands wait, and proposes the record if there is one. */
  *#withBuild(change: VersionChange, record: VersionRecord | undefined): Procedure<Upgraded> {
    const { heap } = this.#member.options;
    const from = this.#member.replicated.service.version;
    // Commands go on meanwhile.
    if (this.#migratorFor(change.to)) yield* this.#member.ask({ type: "completeIndexes", from, to: change.to });
    // An upgrade that runs none of the user's code and removes no table may keep a state that lacks the last commands.
    const changesRows =
      this.#migrator?.needsBuild(from, change.to) ?? "versionChanged" in this.#member.options.stateMachine;
    const isKept = record !== undefined && change.to > from && !changesRows;
    if (isKept) yield* keepStateBefore(this.#parts, change);
    const forgetCollections = heap?.budget.markCollections();
    try {
      return yield* this.#parts.commits.alone(this.#buildAndPropose(change, record, isKept ? from : undefined));
    } finally {
      heap?.changed();
      forgetCollections?.();
    }
  }

  /** `keptVersion`: the version whose state is kept already. */
  *#buildAndPropose(
    change: VersionChange,
    record: VersionRecord | undefined,
    keptVersion: number | undefined,
  ): Procedure<Upgraded> {
    const { member, commits } = this.#parts;
    const { replicated, engine } = member.options;
    const { to } = change;
    yield* member.ask({ type: "readBarrier" });
    if (replicated.service.isRetired)
      throw new InvalidArgumentError(
        "the service has moved, and its final backup must not change: upgrade the new store",
      );
    // The record would begin a rollback that nothing has checked.
    if (change.mode === "Undo" && this.#modeOf(to) !== "Undo")
      throw new UnavailableError("the stalled migration has gone on meanwhile, so it is not cancelled: try again");
    if (record !== undefined) this.#completion = undefined;
    const migrator = this.#migratorFor(to);
    const needsKeeping = record !== undefined && replicated.service.version !== keptVersion;
    if (migrator === undefined) {
      if (needsKeeping) yield* keepStateBefore(this.#parts, change);
      return { index: record === undefined ? replicated.appliedIndex : yield* commits.commit(record), version: to };
    }
    const announces = engine.expectsPauses === true && engine.hasNotes === true;
    let built: Built | undefined;
    try {
      if (announces) yield* commits.commit(...BUILD_STARTS);
      // The ids and limits that handlers get must be those of this leader.
      else if (record !== undefined && migrator.runsCode(replicated.service.version, to)) yield* commits.commit();
      built = yield* this.#build(change, record === undefined);
      const { steps } = built.build;
      const outcome = { version: to, ...(steps.length > 0 && { steps }) };
      if (record === undefined) return { index: replicated.appliedIndex, ...outcome };
      if (needsKeeping) yield* keepStateBefore(this.#parts, change);
      if (!built.build.isCurrent) built = yield* this.#build(change, false);
      const isBuilt = hasBuilds(replicated.service.format) && change.mode === undefined;
      if (!isBuilt) built.build.discard();
      return { index: yield* commits.commit(isBuilt ? { ...record, build: built.inputs } : record), ...outcome };
    } finally {
      built?.build.discard();
      // Any further entry ends the pause.
      if (announces) yield* outcomeOf(commits.commit());
    }
  }

  /** Returns a build that has passed its checks on the present state. */
  *#build({ to, ...choices }: VersionChange, isTrial: boolean): Procedure<Built> {
    const { member, time } = this.#parts;
    const { role, replicated, options } = member;
    const from = replicated.service.version;
    for (;;) {
      if (!isTrial && this.lacksVersion && this.#migrator?.runsCode(from, to)) this.#buildOnlyOnce(to);
      const inputs = { at: time.read(), index: replicated.appliedIndex + 1, seed: options.newSeed() };
      const build = replicated.builds.begin(to, inputs, {
        ...choices,
        isTrial,
        kept: replicated.storedMessages(inputs.at),
        logFormat: replicated.service.format,
        tablesBytesMax: replicated.limits.own.tablesBytesMax,
        heap: options.heap?.budget.forBuild,
        diskRoomBytes: options.disk?.budget.roomBytes ?? Number.POSITIVE_INFINITY,
      });
      const outcome = yield* outcomeOf(member.ask({ type: "build", build }));
      const isOver = member.role !== role || member.phase === "stopped";
      const problem = "error" in outcome || isOver ? undefined : build.finish();
      const { isCurrent } = build;
      if ("value" in outcome && !isOver && isCurrent && problem === undefined) return { build, inputs };
      build.discard();
      if ("error" in outcome) throw outcome.error;
      if (isOver) throw new UnavailableError(`this member has stopped leading while it built version ${to}`);
      const start = `version ${to} cannot be activated, so version ${from} stays active`;
      if (isCurrent && problem !== undefined) throw errorOf({ ...problem, text: `${start}: ${problem.text}` });
      // An entry with new limits has come meanwhile, which other members would build with.
    }
  }

  /** A step may remember rows in a variable. In a second build it would take them all for duplicates, and nothing would show it. */
  #buildOnlyOnce(to: number): void {
    const text = `the build of version ${to} was interrupted, and a process runs the migrations only once: start it again`;
    if (this.#hasBuiltAtStart) throw errorOf({ text });
    this.#hasBuiltAtStart = true;
  }

  /** Waits until the running version change ends, unless it has stalled and the change to `to` cancels it. */
  *#earlierChange(to: number): Procedure {
    yield* this.#rewritten(() => this.#stall !== undefined);
    const stall = this.#stall;
    if (stall === undefined || this.#modeOf(to) === "Undo") return;
    throw errorOf({
      text: `the change to version ${this.#member.replicated.service.version} is not complete: ${stall}`,
    });
  }

  /** The problems that remain after the version change, or why it has stalled. */
  *#outcome(): Procedure<readonly string[]> {
    const problems = this.#follow();
    yield* until(() => problems.isOver() || this.#stall !== undefined);
    const stall = this.#stall;
    return stall === undefined ? yield* problems : [stall];
  }

  get #stall(): string | undefined {
    return this.#migrator?.system?.stall;
  }

  *#rewritten(givesUp: () => boolean = () => false): Procedure {
    const member = this.#member;
    const { role, replicated } = member;
    yield* until(() => !replicated.isRewriting || member.role !== role || member.isStopping || givesUp());
    if (replicated.isRewriting && !givesUp()) throw new UnavailableError(LOST_IN_REWRITE);
  }

  /** Waits for the end of the rewriting, reports it once, and returns the problems that remain. */
  #follow(): Pending<readonly string[]> {
    const { role, replicated, procedures } = this.#member;
    const { version } = replicated.service;
    if (this.#completion?.version !== version || this.#completion.role !== role)
      this.#completion = { version, role, problems: procedures.start(this.#complete(version)) };
    return this.#completion.problems;
  }

  *#complete(version: number): Procedure<readonly string[]> {
    if (this.#migrator === undefined) return [];
    const mayBeRollback = this.#member.replicated.isRewriting && version < this.#member.options.versions.version;
    yield* this.#rewritten();
    // A cancelled change leaves no problems.
    if (this.#member.replicated.service.version !== version) return [];
    // After a rollback in batches older code needs this snapshot, and tools need its catalog.
    if (mayBeRollback || this.#migrator.system !== undefined) {
      try {
        yield* this.#parts.snapshots.saveAnswered();
      } catch (error) {
        if (!this.#parts.snapshots.hasFailed) throw error;
        this.#member.procedures.start(this.#followAfterSnapshot());
        return [`its rows are rewritten, and it waits for a snapshot, which has failed with ${textOfThrown(error)}`];
      }
    }
    const problems = yield* this.#remainingProblems(version);
    if (problems.length === 0) this.#member.report({ type: "versionComplete", version });
    return problems;
  }

  *#followAfterSnapshot(): Procedure {
    const member = this.#member;
    const failed = this.#completion;
    const isOutdated = () => this.#completion !== failed || member.role !== failed?.role || member.isStopping;
    yield* until(() => !this.#parts.snapshots.hasFailed || isOutdated());
    if (isOutdated()) return;
    this.#completion = undefined;
    this.#follow();
  }

  *#remainingProblems(version: number): Procedure<readonly string[]> {
    const problems =
      this.#migrator === undefined ? [] : yield* this.#member.ask({ type: "remainingProblems", version });
    if (problems.length > 0)
      this.#member.report({ type: "versionIncomplete", version, problem: problems.join(". Also, ") });
    return problems;
  }
}

function isFailedBatch(effect: StateEffect): boolean {
  if (effect.type !== "stateMachineError" || effect.isKept !== true) return false;
  return effect.timer === REWRITE_TIMER || effect.event === "versionChanged";
}

function errorOf({ text, cause }: Refusal): EngineError {
  return new EngineError("ERR_STATE_MACHINE_VERSION", text, cause === undefined ? undefined : { cause });
}

const LOST_IN_REWRITE = "this member has stopped leading while rows are being rewritten; ask the next leader";
