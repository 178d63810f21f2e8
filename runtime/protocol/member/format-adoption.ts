import { hasBuilds } from "../replicated/format-features.ts";
import { newestLogFormat } from "../replicated/log-formats.ts";
import { migratorOf } from "../replicated/migrator.ts";
import { textOfThrown } from "../shared/thrown-text.ts";
import { aheadCodeOf } from "./code-ahead.ts";
import { EngineError } from "./engine-errors.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import { type MemberNotes, NOTES_MISSING } from "./member-notes.ts";
import { outcomeOf, type Pending, type Procedure, until } from "./procedures.ts";
import type { Snapshots } from "./snapshots.ts";

interface Parts {
  readonly member: MemberContext;
  readonly notes: MemberNotes;
  readonly commits: GroupCommit;
  readonly snapshots: Snapshots;
}

/** Why the log keeps its format. */
interface Obstacle {
  readonly text: string;
  /** When to try again. Without it, only a new process can do better. */
  readonly retryAfterMs?: number;
  readonly awaitsMembers?: boolean;
}

/**
 * Switches the log to the newest format, whose rules are the safest. The previous release of hawser cannot read that format,
 * and no log goes back. So the leader waits until all members can read it, and first keeps a backup for that release.
 *
 * A change of version must have the same rules from its build to its last batch, so the switch never falls between them.
 */
export class FormatAdoption {
  /** Why this leader's last attempt has failed. */
  obstacle: string | undefined;
  readonly #parts: Parts;
  #attempt: Pending<Obstacle | undefined> | undefined;
  /** Number of version changes between the start of their build and their record. */
  #changeCount = 0;
  #backupCount = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get isDue(): boolean {
    const { member } = this.#parts;
    const { appliedIndex, service } = member.replicated;
    // The code that follows a rollback may run on the previous release of hawser.
    const isRollingBack = aheadCodeOf(member)?.mode === "RollingBack";
    return appliedIndex > 0 && service.format < newestLogFormat && !service.isRetired && !isRollingBack;
  }

  /** The error for a member that is told to keep a format which the log has left. */
  get refusalOfStart(): EngineError | undefined {
    const { replicated, logFormatMax } = this.#parts.member.options;
    if (replicated.service.format <= logFormatMax) return undefined;
    return new EngineError(
      "ERR_STORE_VERSION",
      `the log has format ${replicated.service.format}, so remove LOG_FORMAT_MAX, or the option logFormatMax. ${ROLLBACK_ADVICE}`,
    );
  }

  /** Repeats the attempts until one succeeds, or the leadership is over. */
  *pursue(isOver: () => boolean): Procedure {
    const { member } = this.#parts;
    // A new store gets its format with its first entry.
    yield* until(() => member.replicated.appliedIndex > 0 || isOver());
    while (this.isDue && !isOver()) {
      const retryAfterMs = (yield* this.attempt())?.retryAfterMs;
      if (retryAfterMs === undefined) return;
      yield* until(() => isOver() || !this.isDue, member.now + retryAfterMs);
    }
  }

  /** Tries once, or joins the attempt that runs. */
  *attempt(keepsBackup = true): Procedure<Obstacle | undefined> {
    if (!this.isDue) return undefined;
    if (this.#attempt?.isOver() !== false)
      this.#attempt = this.#parts.member.procedures.start(this.#tryAndReport(keepsBackup));
    return yield* this.#attempt;
  }

  /** An operator's attempt, which throws its obstacle. */
  *demand(keepsBackup: boolean): Procedure {
    yield* until(() => this.#attempt?.isOver() !== false);
    const obstacle = yield* this.attempt(keepsBackup);
    if (obstacle !== undefined)
      throw new EngineError("ERR_MEMBERS_NOT_READY", `the log cannot get format ${newestLogFormat}: ${obstacle.text}`);
  }

  /**
   * Runs a change of version up to its record, in the newest format that can be had, and keeps that format meanwhile.
   * Refuses a change that `needsBuild` while the log is held in an earlier format.
   */
  *around<Result>(change: Procedure<Result>, needsBuild: boolean): Procedure<Result> {
    const { member } = this.#parts;
    const { role, replicated } = member;
    let obstacle = yield* this.attempt();
    // The members of a stopped cluster get the new hawser one after the other.
    while (needsBuild && obstacle?.awaitsMembers && member.role === role && !member.isStopping) {
      yield* until(() => member.isStopping, member.now + POLL_MS);
      obstacle = yield* this.attempt();
    }
    const { format } = replicated.service;
    if (needsBuild && !hasBuilds(format)) {
      member.assertLeader();
      const need = `this change of version needs format ${newestLogFormat} of the log, which has format ${format}`;
      const advice = obstacle === undefined ? START_FIRST_ADVICE : `It stays so, because ${obstacle.text}`;
      throw new EngineError("ERR_STATE_MACHINE_VERSION", `${need}. ${advice}`);
    }
    this.#changeCount += 1;
    try {
      return yield* change;
    } finally {
      this.#changeCount -= 1;
    }
  }

  /**
   * Runs an upgrade without which this code cannot serve. If it is refused, the operator wants to start the former build,
   * which may lack the newest format. So a trial comes before the switch.
   */
  *atStart(trial: () => Procedure<unknown>, upgrade: Procedure<unknown>): Procedure {
    const wouldSwitch = this.isDue && this.#parts.member.options.logFormatMax >= newestLogFormat;
    try {
      if (wouldSwitch) yield* trial();
      yield* upgrade;
    } catch (error) {
      if (!wouldSwitch || !(error instanceof EngineError) || error.code !== "ERR_STATE_MACHINE_VERSION") throw error;
      const advice = this.isDue ? BEFORE_SWITCH_ADVICE : AFTER_SWITCH_ADVICE;
      throw new EngineError(error.code, `${error.message}. ${advice}`, { cause: error.cause });
    }
  }

  *#tryAndReport(keepsBackup: boolean): Procedure<Obstacle | undefined> {
    const { member } = this.#parts;
    const outcome = yield* outcomeOf(this.#try(keepsBackup));
    const obstacle = "value" in outcome ? outcome.value : this.#failure(textOfThrown(outcome.error));
    if (obstacle !== undefined && obstacle.text !== this.obstacle && member.isLeader && !member.isStopping)
      member.report({ type: "logFormatHeld", logFormat: member.replicated.service.format, problem: obstacle.text });
    this.obstacle = obstacle?.text;
    return obstacle;
  }

  *#try(keepsBackup: boolean): Procedure<Obstacle | undefined> {
    const obstacle = (yield* this.#findObstacle()) ?? (keepsBackup ? yield* this.#keepBackup() : undefined);
    return obstacle ?? (yield* this.#parts.commits.alone(this.#switch()));
  }

  /** A backup can take hours, in which a member may have got its former hawser back. */
  *#switch(): Procedure<Obstacle | undefined> {
    const { member, commits } = this.#parts;
    yield* member.ask({ type: "readBarrier" });
    const obstacle = yield* this.#findObstacle();
    if (obstacle === undefined && this.isDue) yield* commits.commit({ type: "Format", format: newestLogFormat });
    return obstacle;
  }

  *#findObstacle(): Procedure<Obstacle | undefined> {
    const { member, notes } = this.#parts;
    const { logFormatMax, endpoint } = member.options;
    if (logFormatMax < newestLogFormat) return { text: `LOG_FORMAT_MAX is ${logFormatMax}: remove that setting` };
    if (notes.areMissing) return { text: NOTES_MISSING };
    const read = yield* notes.read();
    const memberIds = member.memberIds.length > 0 ? member.memberIds : [...read.keys()];
    const isReady = (id: string) => id === endpoint?.memberId || (read.get(id)?.formatMax ?? 0) >= newestLogFormat;
    const others = notes.isShared ? memberIds.filter((memberId) => !isReady(memberId)) : [];
    if (others.length > 0) {
      const text = `it waits until ${others.join(", ")} can read it: run this release of hawser on all members, without LOG_FORMAT_MAX`;
      return { text, retryAfterMs: POLL_MS, awaitsMembers: true };
    }
    if (member.replicated.isRewriting || this.#changeCount > 0)
      return { text: "it waits for the end of a change of version", retryAfterMs: POLL_MS };
    return member.isStopping ? { text: "this member stops" } : undefined;
  }

  *#keepBackup(): Procedure<Obstacle | undefined> {
    const { member, snapshots } = this.#parts;
    const { replicated, versions, stateMachine, engine } = member.options;
    if (engine.keepsStates !== true) return { text: `the engine has no place for a backup. ${WITHOUT_BACKUP}` };
    // Only a service can write the state of a version that its code lacks.
    if (replicated.service.version < versions.oldestVersion && migratorOf(stateMachine) === undefined)
      return { text: "it waits for the end of a change of version", retryAfterMs: POLL_MS };
    this.#backupCount += 1;
    const outcome = yield* outcomeOf(snapshots.keep(`before-log-format-${newestLogFormat}`, () => this.isDue));
    if ("value" in outcome) {
      member.report({ type: "stateKept", ...outcome.value });
      return undefined;
    }
    return this.#failure(`its backup has failed: ${textOfThrown(outcome.error)}. ${WITHOUT_BACKUP}`);
  }

  #failure(text: string): Obstacle {
    if (this.#backupCount === 0) return { text, retryAfterMs: POLL_MS };
    return { text, retryAfterMs: Math.min(RETRY_MS * 2 ** (this.#backupCount - 1), RETRY_MAX_MS) };
  }
}

export const ROLLBACK_ADVICE: string = `A log never goes back to an earlier format: for an older hawser, restore the backup before-log-format-${newestLogFormat}, as CHANGELOG.md says`;

const START_FIRST_ADVICE =
  "Start the active version with this hawser first, or use the hawser that has written the log";
const BEFORE_SWITCH_ADVICE = `If the upgrade needs the rules of log format ${newestLogFormat}, first deploy the active version with this hawser`;
const AFTER_SWITCH_ADVICE = `The log has got format ${newestLogFormat}: to go back, build the active version with this hawser, or restore the backup before-log-format-${newestLogFormat}`;
const WITHOUT_BACKUP = `To go on with a backup of your own, run hawser upgrade --log-format ${newestLogFormat} --accept-loss`;
const POLL_MS = 1_000;
/** Each backup may write gigabytes, so the pauses grow with their number. */
const RETRY_MS = 10_000;
const RETRY_MAX_MS = 3_600_000;
