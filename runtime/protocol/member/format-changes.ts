import type { ServiceRecord } from "../../../generated/log/messages.ts";
import { hasJobPauses, hasKeyPrefixes, hasLeaderScheduling, hasSkippedCalls } from "../replicated/format-features.ts";
import { type LogFormat, laterFormat } from "../replicated/log-formats.ts";
import type { WorkId } from "../replicated/state-machine.ts";
import { EngineError } from "./engine-errors.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberNotes, Notes } from "./member-notes.ts";
import type { Procedure } from "./procedures.ts";
import { commonFormat, type Roll, withoutFormat } from "./roll-call.ts";
import type { Snapshots } from "./snapshots.ts";

/**
 * The changes between the log's formats from 2 on. Only an operator switches an existing store to a later format, because
 * an older hawser cannot read it. A rollback is possible while no job needs the later format.
 */
interface FormatParts {
  readonly member: MemberContext;
  readonly commits: GroupCommit;
  readonly snapshots: Snapshots;
  readonly notes: MemberNotes;
}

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
 * The record with which an upgrade to this version also switches to a later format, if it does. Throws if the operator
 * has asked for a format that a member does not support.
 */
export function formatUpgrade(
  member: MemberContext,
  version: number,
  wanted: LogFormat | undefined,
  { answers }: Roll,
): readonly ServiceRecord[] {
  const { appliedIndex, service } = member.replicated;
  const { logFormatMax } = member.options;
  const format = wanted ?? commonFormat(logFormatMax, answers);
  // Format 2 needs no such record: it begins with any record of the service.
  if (format <= laterFormat(service.format, 2)) return [];
  // After a rollback the previous release will be deployed, and it may use an older hawser.
  if (wanted === undefined && appliedIndex > 0 && version < service.version) return [];
  const older = logFormatMax < format ? ["the leader"] : withoutFormat(format, answers);
  if (older.length === 0) return [{ type: "Format", format }];
  throw new EngineError(
    "ERR_MEMBERS_NOT_READY",
    `${older.join(", ")} cannot use format ${format} of the log: run this release of hawser on all members, without logFormatMax`,
  );
}

/** Why the log cannot go back to this format; `undefined` if it can. */
export function rollbackRefusal(member: MemberContext, format: LogFormat, notes: Notes): EngineError | undefined {
  const losesFormat3 = !hasLeaderScheduling(format) && hasLeaderScheduling(member.replicated.service.format);
  const problem =
    skipProblem(member, format) ??
    pauseProblem(member, format) ??
    (losesFormat3 ? rollbackProblem(member, notes) : undefined) ??
    keyProblem(member, format);
  if (problem === undefined) return undefined;
  const text = `the log cannot go back to format ${format}, because ${problem}. Until then no member can lead with LOG_FORMAT_MAX=${format}`;
  return new EngineError("ERR_STATE_MACHINE_VERSION", text);
}

function skipProblem({ replicated }: MemberContext, format: LogFormat): string | undefined {
  if (hasSkippedCalls(format) || replicated.skipped.stored.length === 0) return undefined;
  return "it has skipped calls: run hawser skipped URL --clear while the service runs without LOG_FORMAT_MAX";
}

function pauseProblem({ replicated }: MemberContext, format: LogFormat): string | undefined {
  if (hasJobPauses(format) || !hasJobPauses(replicated.service.format)) return undefined;
  const paused = Array.from(replicated.work.paused, (name) => replicated.jobTypeOf(name)).join(", ");
  if (paused === "") return undefined;
  return `job types are paused (${paused}): run hawser jobs URL --resume --type TYPE while the service runs without LOG_FORMAT_MAX`;
}

/** An earlier format derives each default key from the store's id, so the next attempt would have another key than the last. */
function keyProblem({ replicated: { work, jobPort, service } }: MemberContext, format: LogFormat): string | undefined {
  if (hasKeyPrefixes(format) || !hasKeyPrefixes(service.format)) return undefined;
  const isUncertain = (workId: WorkId) => work.mayHaveRun(workId);
  const started = [...work.jobs()].filter(
    ({ workId, policy, begun }) => policy !== undefined && (begun > 0 || isUncertain(workId)),
  );
  const changesKey = (workId: WorkId) =>
    work.keyPrefixes.prefixOf(workId) !== undefined && jobPort?.keysOf(workId)?.key === undefined;
  const affected = [...started.map(({ workId }) => workId), ...(jobPort?.startedJobs(isUncertain) ?? [])].filter(
    changesKey,
  );
  if (affected.length === 0) return undefined;
  const others = affected.length > 1 ? ` and ${affected.length - 1} more` : "";
  return `a worker may have used the workKey of job ${affected[0]}${others}, which would change: let such jobs finish or cancel them, and try again. hawser jobs URL --pause --type TYPE keeps others from starting`;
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

/** Goes back to an earlier format, and stores the snapshot from which an older hawser can start. */
export function* rollBackFormat({ member, commits, snapshots, notes }: FormatParts, format: LogFormat): Procedure {
  function* commit(): Procedure<number> {
    yield* member.ask({ type: "readBarrier" });
    // The check runs with no other entry in flight, because any entry could add something that the older format cannot
    // hold.
    const refusal = rollbackRefusal(member, format, yield* notes.read());
    if (refusal !== undefined) throw refusal;
    const { service, appliedIndex } = member.replicated;
    return service.format > format ? yield* commits.commit({ type: "Format", format }) : appliedIndex;
  }
  yield* snapshots.saveAnswered(yield* commits.alone(commit()));
}

function lacksFormat3({ replicated: { jobPort, service, appliedIndex } }: MemberContext): boolean {
  return (
    jobPort?.optionOfFormat3 !== undefined &&
    appliedIndex > 0 &&
    !hasLeaderScheduling(service.format) &&
    !service.isRetired
  );
}

/**
 * Whether the store was just restored. Such a store may change format without an operator: an old backup must start with the
 * current code, and the backup remains for a rollback.
 */
function mayChangeAtStart({ replicated: { service, appliedIndex } }: MemberContext): boolean {
  return service.owedGap !== undefined || service.restoreIndex === appliedIndex;
}
