import { hasMachineVersions } from "../replicated/format-features.ts";
import { migratorOf } from "../replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../replicated/replicated-state.ts";
import { identityIn } from "../replicated/store-identity.ts";
import { OPERATOR_SESSION } from "../replicated/system-port.ts";
import type { ServerReport } from "../server/server-events.ts";
import { RESTORE_CLUSTER, ROLL_BACK_COMMAND, STOP_NEEDS_SNAPSHOT } from "../shared/snapshot-advice.ts";
import { aheadCodeOf, foreignEntryError } from "./code-ahead.ts";
import { EngineError } from "./engine-errors.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberNotes } from "./member-notes.ts";
import { assertOwnService } from "./own-service.ts";
import { outcomeOf, type Pending, type Procedure } from "./procedures.ts";
import { appliedVersions, divergence, incompatibilityOf } from "./release-rules.ts";

/**
 * Keeps a member from applying an entry in three cases: the member's code cannot run or read the entry, the entry belongs to
 * another service, or the entry's check shows that the member has diverged. The member then stops.
 */
export class EntryGuard {
  /**
   * Whether the operator has accepted a divergence that was found at this start, and the sessions have not ended yet.
   */
  hasAccepted = false;
  /** The first entry whose outcome differs here from the outcome on the leader that answered the entry. */
  divergedIndex: number | undefined;
  /** The last answered entry, if the replay has been compared up to it. The log's checks may end earlier. */
  comparedIndex = 0;
  readonly #member: MemberContext;
  readonly #notes: MemberNotes;
  /** Settles when the engine has deleted the snapshots with the diverged state. */
  #snapshotsDeleted: Pending | undefined;
  /** The last entry in which this process has skipped a call. */
  #skippedIndex: number | undefined;
  /** The bugs that the replay has met in entries without a check. They are reported only if they may explain a divergence. */
  #bugs: { readonly index: number; readonly event: ServerReport }[] = [];

  constructor(member: MemberContext, notes: MemberNotes) {
    this.#member = member;
    this.#notes = notes;
  }

  /** Whether this member may apply the entry. If not, the effect `refuse` follows. */
  admits(entry: AppliedEntry): boolean {
    const member = this.#member;
    try {
      for (const record of entry.service ?? NONE) {
        if (record.type === "Limits") assertOwnService(identityIn(record.values), member.options.serviceNames ?? NONE);
      }
    } catch (error) {
      // No note is posted, because a member of the other service may have this one's name.
      member.emit({ type: "refuse", error });
      return false;
    }
    const differing = divergence(member.replicated, entry);
    const error =
      (differing === undefined ? undefined : this.#diverged(differing)) ??
      this.#unable(entry) ??
      (aheadCodeOf(member) !== undefined || entry.ahead !== undefined ? foreignEntryError(member, entry) : undefined) ??
      this.#misread(entry) ??
      (entry.service && this.#unbuildable(entry));
    if (error !== undefined) member.procedures.run(this.#refuse(entry, error));
    else if (entry.skips !== undefined || entry.isRefused) this.#skippedIndex = entry.index;
    return error === undefined;
  }

  /**
   * Call this after each entry of the replay. It compares the last answered entry, whose check a kill may have kept out of the
   * log. If it fails, `refuse` follows.
   */
  agrees(entry: AppliedEntry, effects: readonly StateEffect[]): boolean {
    const { epochs, checks } = this.#member.replicated.service;
    const { index, answered } = entry;
    this.#bugs = this.#bugs.filter((bug) => bug.index > checks.checkedIndex);
    for (const event of effects) if (event.type === "stateMachineError") this.#bugs.push({ index, event });
    if (answered === undefined || answered.epoch !== epochs.at(-1)?.epoch) return true;
    this.comparedIndex = index;
    if (answered.uncheckedDigest === checks.uncheckedDigest) return true;
    const error = this.#diverged(checks.unchecked[0]?.index ?? index, index);
    if (error !== undefined) this.#member.procedures.run(this.#refuse(entry, error));
    return error === undefined;
  }

  *#refuse({ index }: AppliedEntry, error: EngineError): Procedure {
    this.#notes.noteProblem(index - this.#member.indexBase, this.divergedIndex);
    this.#notes.post(true);
    // The refusal stops the member, so the note for the leader and the deletion of the wrong snapshots must be done
    // first.
    yield* this.#notes.posted();
    if (this.#snapshotsDeleted !== undefined) yield* outcomeOf(this.#snapshotsDeleted);
    this.#member.emit({ type: "refuse", error });
  }

  /** The difference is in one of the entries from `index` to `lastIndex`. */
  #diverged(index: number, lastIndex = index): EngineError | undefined {
    const member = this.#member;
    const { acceptDivergence } = member.options;
    // Once one entry has diverged, later ones may differ too. So the operator's consent covers the rest of this replay.
    if (member.phase === "starting" && (this.hasAccepted || acceptDivergence === index)) {
      if (!this.hasAccepted) member.report({ type: "divergenceAccepted", index });
      this.hasAccepted = true;
      return undefined;
    }
    const handlers = migratorOf(member.options.stateMachine)?.handlersIn(index) ?? [];
    this.divergedIndex = index;
    // A member without peers keeps its snapshots, because nobody could give it a better state.
    if (this.#notes.isCluster && member.memberIds.length !== 1)
      this.#snapshotsDeleted = member.ask({ type: "quarantine", index: index - member.indexBase });
    const bugs = this.#bugs.filter((bug) => bug.index >= index && bug.index <= lastIndex);
    for (const { event } of bugs) member.report(event);
    member.report({ type: "diverged", index, ...(handlers.length > 0 && { handlers }) });
    return divergedError(index, handlers, index === this.#skippedIndex, bugs.length > 0);
  }

  /**
   * Finds a command that this code would misread. Only the replay at a start can meet commands that other code wrote
   * after the snapshot.
   */
  #misread({ index, records }: AppliedEntry): EngineError | undefined {
    const member = this.#member;
    const { stateMachine, acceptDivergence } = member.options;
    const system = migratorOf(stateMachine)?.system;
    if (system === undefined || member.phase !== "starting" || this.hasAccepted) return undefined;
    for (const record of records) {
      if (record.type !== "Commands" || record.sessionId === OPERATOR_SESSION) continue;
      const problem = record.payloads
        .map((payload) => system.misreading(payload, member.replicated.service.version))
        .find(Boolean);
      if (problem === undefined) continue;
      if (acceptDivergence !== index) return misreadError(index, problem);
      member.report({ type: "divergenceAccepted", index });
      this.hasAccepted = true;
      break;
    }
    return undefined;
  }

  /** The leader has built this version, so the build fails only with other code. */
  #unbuildable({ service, index }: AppliedEntry): EngineError | undefined {
    const build = this.#member.replicated.builds.forRecords(service);
    const problem = build?.finish();
    if (build === undefined || problem === undefined) return undefined;
    const text = `entry ${index} activates version ${build.to}, and this code cannot build it: ${problem.text}`;
    const advice = "start the code that has made that change once, and stop it cleanly";
    return new EngineError("ERR_STATE_MACHINE_VERSION", `${text}. To go on, ${advice}`, { cause: problem.cause });
  }

  #unable(entry: AppliedEntry): EngineError | undefined {
    const { replicated, options } = this.#member;
    const { oldestVersion, version } = options.versions;
    // Most entries have a version that the member serves.
    if (incompatibilityOf(replicated, entry, options.versions) === undefined) return undefined;
    const objection = incompatibilityOf(replicated, entry, appliedVersions(options));
    if (objection === undefined) return undefined;
    if (objection.type === "restoring") {
      const advice = this.#member.options.engine.isSingleMember
        ? "restore again"
        : `restore again, or if the backup went onto the disk of one member, start that member first. ${RESTORE_CLUSTER}`;
      return new EngineError("ERR_RESTORE_UNFINISHED", `a restore into this store has not finished: ${advice}`);
    }
    const own = oldestVersion === version ? `version ${version}` : `the versions ${oldestVersion} to ${version}`;
    const keep =
      objection.version >= (options.oldestKnownVersion ?? oldestVersion)
        ? "repeat --roll-back if that was interrupted. This release needs a stop, whatever its options are"
        : `keep the former behaviour and set oldestVersion: ${objection.version} (in the short form, upgrade: "manual", unless the release needs a stop)`;
    // The hawser that wrote format 1 stored no snapshot at a stop, and its programs may have a `version` of their own.
    const remedy =
      entry.format !== undefined && !hasMachineVersions(entry.format)
        ? `rename the property version if it is your own data, or ${keep}, or start the former code once with this hawser and stop it cleanly. ${STOP_NEEDS_SNAPSHOT}`
        : `the former code has stored no snapshot after that entry, as when it was killed. Nothing is lost: start the former code once, stop it cleanly, and start this code again. ${STOP_NEEDS_SNAPSHOT}. Or ${keep}`;
    const ofOlder =
      entry.ahead?.mode === "RollingBack" ? `a rollback has not ended: ${ROLL_BACK_COMMAND} again` : remedy;
    const advice = objection.version > version ? `start the newer code; to go back, ${ROLL_BACK_COMMAND}` : ofOlder;
    return new EngineError(
      "ERR_STATE_MACHINE_VERSION",
      `entry ${entry.index} needs version ${objection.version} of the state machine, and this code has ${own}: ${advice}`,
    );
  }
}

function divergedError(index: number, handlers: readonly string[], hasSkip: boolean, hasBug: boolean): EngineError {
  const called = handlers.length === 0 ? "" : ` The entry calls ${handlers.join(", ")}.`;
  const skip = hasSkip ? " If SKIP_CALLS or REFUSE_ENTRIES names it, start without that, because it was answered." : "";
  const bug = hasBug
    ? " A handler fails there now, as the event stateMachineError shows. If a library draws random values only at its first use, " +
      "and they reach no result, call it once before the server starts."
    : "";
  return new EngineError(
    "ERR_DIVERGED",
    `the state machine diverges at entry ${index}: clients got other outcomes.${called}${skip}${bug} Likely causes: the code has changed ` +
      "without a new version, or it uses a clock, randomness, a variable of a module, the machine's settings or time " +
      "zone, or another version of Node. In a cluster with a leader, start this member again, and it gets the leader's " +
      "state. Otherwise, if the code has changed, start the code that answered, and stop it cleanly. Do the same with the " +
      "former hawser and Node after an upgrade, " +
      "and import a service's generated code before libraries that store a clock or a random function. " +
      "If no single code can replay a store that was restored from the archive, run the former code with --repair-archive, " +
      "and restore again into an empty store. This code may refuse commands that were answered, and lose their changes, " +
      "so copy the store before the last resort. To continue with this code's decisions and end all " +
      `sessions, set ACCEPT_DIVERGENCE=${index}, or the option acceptDivergence: ${index}`,
  );
}

function misreadError(index: number, problem: string): EngineError {
  return new EngineError(
    "ERR_STATE_MACHINE_VERSION",
    `this code would misread a command in entry ${index} of the log (${problem}): start the former code once and stop it ` +
      `cleanly. ${STOP_NEEDS_SNAPSHOT}. To continue with this code's reading and end all sessions, set ACCEPT_DIVERGENCE=${index}, or the option acceptDivergence: ${index}`,
  );
}

const NONE: readonly never[] = [];
