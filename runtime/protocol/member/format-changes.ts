import type { ServiceRecord } from "../../../generated/log/messages.ts";
import { EngineError } from "./engine-errors.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberNotes, Notes } from "./member-notes.ts";
import type { Procedure } from "./procedures.ts";
import type { Roll } from "./roll-call.ts";
import type { Snapshots } from "./snapshots.ts";

/**
 * The changes between formats 2 and 3 of the log. Only an operator switches an existing store to format 3, because
 * hawser 0.2.0 cannot read it. The rollback is possible while no job needs format 3.
 */
interface FormatParts {
  readonly member: MemberContext;
  readonly commits: GroupCommit;
  readonly snapshots: Snapshots;
  readonly notes: MemberNotes;
}

export const FORMAT_3: ServiceRecord = { type: "Format", format: 3 };

/** The error for code that uses an option which the store's log format would ignore. */
export function formatRefusal(member: MemberContext): EngineError | undefined {
  if (!lacksFormat3(member) || mayChangeAtStart(member)) return undefined;
  const { jobPort, service } = member.replicated;
  return new EngineError(
    "ERR_STATE_MACHINE_VERSION",
    `${jobPort?.optionOfFormat3} needs format 3 of the log, and this store has format ${service.format}: start all members without it, run \`hawser upgrade\`, and then add it`,
  );
}

/** Whether a new leader switches to format 3 by itself. */
export function beginsFormat3(member: MemberContext): boolean {
  return lacksFormat3(member) && mayChangeAtStart(member);
}

/**
 * Whether an upgrade to this version also switches to format 3. Throws if the operator has asked for that, and a member
 * does not support it.
 */
export function upgradesFormat(member: MemberContext, version: number, wanted: 2 | 3 | undefined, roll: Roll): boolean {
  const { appliedIndex, service } = member.replicated;
  const older = member.options.logFormatMax < 3 ? ["the leader"] : roll.withoutFormat3;
  if (service.format === 3 || wanted === 2) return false;
  // After a rollback the previous release will be deployed, and it may use an older hawser.
  if (wanted === undefined) return older.length === 0 && (appliedIndex === 0 || version >= service.version);
  if (older.length === 0) return true;
  throw new EngineError(
    "ERR_MEMBERS_NOT_READY",
    `${older.join(", ")} cannot use format 3 of the log: run this release of hawser on all members, without logFormatMax`,
  );
}

/** Why the log cannot go back to format 2; `undefined` if it can. */
export function rollbackRefusal(member: MemberContext, notes: Notes): EngineError | undefined {
  const problem = member.replicated.service.format < 3 ? undefined : rollbackProblem(member, notes);
  if (problem === undefined) return undefined;
  const text = `the log cannot go back to format 2, because ${problem}. Until then no member can lead with LOG_FORMAT_MAX=2`;
  return new EngineError("ERR_STATE_MACHINE_VERSION", text);
}

function rollbackProblem(
  { replicated: { jobPort, work, service }, memberIds }: MemberContext,
  notes: Notes,
): string | undefined {
  if (jobPort === undefined) return undefined;
  if (jobPort.optionOfFormat3 !== undefined)
    return `${jobPort.optionOfFormat3} needs format 3: run code without it on all members first`;
  if (jobPort.hasCustomKeys)
    return "jobs with custom keys are unfinished: let them finish or cancel them, and run code that adds no more";
  // In format 2 the next attempt would have other idempotency keys than the last one.
  const started =
    jobPort.jobsWithPartKeys().find((workId) => work.get(workId)?.begun !== 0 || work.mayHaveRun(workId)) ??
    // They may have run as parts after the backup.
    (service.restoreIndex > 0 ? jobPort.combinableJobs().find((workId) => work.mayHaveRun(workId)) : undefined);
  if (started !== undefined)
    return `a worker may have used the partKeys of job ${started}: let it finish or cancel it, and try again`;
  const member = memberIds.find((memberId) => notes.get(memberId)?.formatMin && !notes.get(memberId)?.isStopped);
  return (
    member && `the code of ${member} has a job option that needs format 3: run code without it on all members first`
  );
}

/** Goes back to format 2, and stores the snapshot from which an older hawser can start. */
export function* rollBackFormat({ member, commits, snapshots, notes }: FormatParts): Procedure {
  function* commit(): Procedure<number> {
    yield* member.ask({ type: "readBarrier" });
    const refusal = rollbackRefusal(member, yield* notes.read());
    if (refusal !== undefined) throw refusal;
    const { service, appliedIndex } = member.replicated;
    return service.format === 3 ? yield* commits.commit({ type: "Format", format: 2 }) : appliedIndex;
  }
  yield* snapshots.saveAnswered(yield* commits.alone(commit()));
}

function lacksFormat3({ replicated: { jobPort, service, appliedIndex } }: MemberContext): boolean {
  return jobPort?.optionOfFormat3 !== undefined && appliedIndex > 0 && service.format < 3 && !service.isRetired;
}

/**
 * Whether the store was just restored. Such a store may change format without an operator: an old backup must start with the
 * current code, and the backup remains for a rollback.
 */
function mayChangeAtStart({ replicated: { service, appliedIndex } }: MemberContext): boolean {
  return service.owedGap !== undefined || service.restoreIndex === appliedIndex;
}
