import { migratorOf } from "../replicated/migrator.ts";
import { type AdminCommandDone, AdminCommandError, type JobTypesCommand } from "../replicated/system-port.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { Procedure } from "./procedures.ts";

/** Pauses or resumes job types. No other entry may be in flight, because it could change the pauses too. */
export function* changePauses(
  member: MemberContext,
  commits: GroupCommit,
  { type, capabilities: names }: JobTypesCommand,
  operator: string,
): Procedure<AdminCommandDone> {
  member.assertLeader();
  yield* member.ask({ type: "readBarrier" });
  member.assertLeader();
  const { service, jobs, scheduled, jobPort } = member.replicated;
  const capabilities = names.map((name) => jobPort?.names.capability(name) ?? name);
  if (service.isRetired) throw new AdminCommandError("the service has moved to another store");
  const known = migratorOf(member.options.stateMachine)?.inspect(scheduled).jobTypes() ?? [];
  // A type that the code has lost since its pause can still be resumed.
  const position = capabilities.findIndex(
    (name) => !known.includes(member.replicated.jobTypeOf(name)) && !jobs.paused.has(name),
  );
  if (position >= 0)
    throw new AdminCommandError(`the service has no such job type. It has ${known.join(", ") || "none"}`, position);
  const changed = [...new Set(capabilities)].filter((name) => jobs.paused.has(name) === (type === "ResumeJobs"));
  if (changed.length === 0) return { index: member.replicated.appliedIndex, changed: 0 };
  const index = yield* commits.commit({ type, capabilities: changed, operator });
  return { index, changed: changed.length };
}
