import type { MigrationMode, ServiceRecord } from "../../../generated/log/messages.ts";
import { activeVersionOf, isVersion } from "../replicated/machine-versions.ts";
import {
  FOR_ROLLBACK,
  type Migrator,
  migratorOf,
  REWRITE_TIMER,
  type VersionChange,
  type VersionDryRun,
} from "../replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../replicated/replicated-state.ts";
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
import {
  DRY_RUN_STARTS,
  dryRunContext,
  pauseAfter,
  type Refusal,
  refusalOfStart,
  refusalOfVersion,
} from "./version-dry-run.ts";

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

/**
 * Runs upgrades and rollbacks: asks all members whether they can run the version, does a dry run before proposing it,
 * and tracks it until all rows are rewritten.
 */
export class VersionChanges {
  readonly #parts: ChangingParts;
  readonly #member: MemberContext;
  readonly #migrator: Migrator | undefined;
  #isChecked = false;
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
    // An outdated version is not checked here: the dry run of the upgrade that must follow finds the same problems, and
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
    const upgraded = yield* this.#activate({ to: version, acceptsLoss });
    const thrown = this.#thrown?.index === upgraded.index ? this.#thrown : undefined;
    const problems = thrown ? [`versionChanged has thrown: ${textOfThrown(thrown.error)}`] : yield* this.#outcome();
    // The old code refuses this code's entries, so no timer or expiry may write one after the archive's last snapshot.
    if (call.isOffline) yield* this.#parts.commits.seal();
    if (problems.length === 0) return upgraded;
    const text = `version ${version} is active, but its migration is incomplete: ${problems.join(". Also, ")}`;
    throw errorOf({ text, cause: thrown?.error });
  }

  /** Does a dry run only, and throws the `EngineError` that `upgrade` would throw after its dry run. */
  *try(call: MemberCall & { readonly type: "tryVersion" }): Procedure<Answers["tryVersion"]> {
    const to = this.#runnable(call.version);
    if (this.#migrator === undefined) throw new InvalidArgumentError("only a service supports a dry run");
    yield* this.#earlierChange(to);
    const change = { to, acceptsLoss: call.acceptsLoss, mode: this.#modeOf(to) };
    return yield* this.#withDryRun(change, undefined);
  }

  /** Activates the oldest version that this code has. */
  *leaveOldVersion(): Procedure {
    const version = this.#member.options.versions.oldestVersion;
    refuseWithoutNotes(this.#parts.notes, `version ${version}`);
    // This leader cannot serve in the old version, so it does not wait long for members that are down: they are refused
    // if they return with old code.
    const roll = yield* callRoll(this.#parts, version, ABSENT_AFTER_MS);
    refuseUnless({ ...roll, silent: [] }, `version ${version}`);
    const change = { to: version, acceptsLoss: false };
    const dryRun = () => this.#withDryRun({ ...change, mode: this.#modeOf(version) }, undefined);
    yield* this.#parts.formats.atStart(dryRun, this.#activate(change));
    this.#follow();
  }

  /**
   * Throws `EngineError`, and changes nothing, if the dry run fails. Without `mayBatch` a rollback is complete at once, which
   * `hawser/testing` needs because further entries would move its clock.
   */
  *change({ to, acceptsLoss }: VersionChange, mayBatch = false): Procedure<Upgraded> {
    const change = { to, acceptsLoss, mode: this.#modeOf(to) };
    const isRollback = this.#migrator !== undefined && to < this.#member.replicated.service.version;
    const batches = mayBatch && isRollback && { isInBatches: true };
    const record = { type: "Version", version: to, ...(change.mode && { mode: change.mode }), ...batches } as const;
    const upgraded = yield* this.#withDryRun(change, record);
    for (const { name: step, rowsRead, rowsChanged } of upgraded.steps ?? [])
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
      const canRollBack = version === newest - 1 && version > 0 && FOR_ROLLBACK in this.#member.options.stateMachine;
      const advice = canRollBack ? `. To go back, ${ROLL_BACK_COMMAND}` : "";
      throw new InvalidArgumentError(`this member cannot run version ${version}: its code supports ${own}${advice}`);
    }
    this.#member.assertLeader();
    return version;
  }

  #modeOf(to: number): MigrationMode | undefined {
    const { appliedIndex, service } = this.#member.replicated;
    return appliedIndex === 0 ? undefined : this.#migrator?.system?.modeOf(service.version, to);
  }

  /** Does the dry run, and proposes the record if there is one. */
  *#withDryRun(change: VersionChange, record: ServiceRecord | undefined): Procedure<Upgraded> {
    const { heap } = this.#member.options;
    const forgetCollections = heap?.budget.markCollections();
    // The dry run checks most rows while the service keeps serving.
    const dryRun = yield* this.#startDryRun(change);
    try {
      return yield* this.#parts.commits.alone(this.#afterDryRun(change, dryRun, record));
    } finally {
      dryRun?.release?.();
      heap?.changed();
      forgetCollections?.();
    }
  }

  *#startDryRun(change: VersionChange): Procedure<VersionDryRun | undefined> {
    const { member, entries, time } = this.#parts;
    const { replicated } = member;
    if (!this.#needsDryRun(change)) return undefined;
    const context = dryRunContext({ replicated, limits: entries.limits }, change.to, time.read());
    const kept = replicated.storedMessages(context.atUnixMs);
    const heap = member.options.heap?.budget.forDryRun;
    return yield* member.ask({
      type: "startDryRun",
      change: { ...change, from: replicated.service.version, context, kept, heap },
    });
  }

  #needsDryRun({ to }: VersionChange): boolean {
    const { appliedIndex, service } = this.#member.replicated;
    return this.#migrator !== undefined && appliedIndex > 0 && service.version !== to;
  }

  *#activate(change: VersionChange): Procedure<Upgraded> {
    const isBack = change.to < this.#member.replicated.service.version;
    const upgraded = yield* this.#parts.formats.around(this.change(change, true));
    const { index } = upgraded;
    this.#member.report({ type: "versionChanged", index, version: change.to });
    // The next entry carries this one's outcome check. Without it, a replay would not notice an edited conversion.
    if (!isBack && this.#migrator?.hasConversions) yield* this.#parts.commits.commit();
    // Older code can start only from a snapshot after the last entry of the newer version.
    if (isBack && !this.#member.replicated.isRewriting) yield* this.#parts.snapshots.saveAnswered(index);
    return upgraded;
  }

  /** Finishes the dry run, and proposes the record if there is one. */
  *#afterDryRun(
    change: VersionChange,
    begun: VersionDryRun | undefined,
    record: ServiceRecord | undefined,
  ): Procedure<Upgraded> {
    const { member, commits, entries, time } = this.#parts;
    const { replicated, engine } = member.options;
    yield* member.ask({ type: "readBarrier" });
    if (replicated.service.isRetired)
      throw new InvalidArgumentError(
        "the service has moved, and its final backup must not change: upgrade the new store",
      );
    if (record !== undefined) this.#completion = undefined;
    const dryRun = this.#needsDryRun(change) ? (begun ?? (yield* this.#startDryRun(change))) : undefined;
    const announces = dryRun !== undefined && engine.expectsPauses === true && engine.hasNotes === true;
    try {
      if (announces) yield* commits.commit(...DRY_RUN_STARTS);
      const refusal =
        dryRun && refusalOfVersion(dryRun, { replicated, limits: entries.limits }, change.to, time.read());
      // The change itself needs the heap that the copies take.
      dryRun?.release?.();
      if (refusal !== undefined) throw errorOf(refusal);
      if (record !== undefined) yield* keepStateBefore(this.#parts, change);
      const index = record === undefined ? replicated.appliedIndex : yield* commits.commit(record);
      return { index, version: change.to, ...(dryRun?.steps.length && { steps: dryRun.steps }) };
    } finally {
      dryRun?.release?.();
      // Any further entry ends the pause.
      if (announces) yield* outcomeOf(commits.commit());
    }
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
    if (replicated.isRewriting && !givesUp())
      throw new UnavailableError("this member has stopped leading while rows are being rewritten; ask the next leader");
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
