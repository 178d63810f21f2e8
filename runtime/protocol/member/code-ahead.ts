/**
 * Rules for code that runs the version before its own, and can give a call another outcome than that version's code would.
 * Its leader says so in the field `ahead` of each entry, so that all members and each replay apply the same rules.
 */

import type { CodeAhead } from "../../../generated/log/messages.ts";
import { type AheadCode, FOR_ROLLBACK, migratorOf } from "../replicated/migrator.ts";
import type { AppliedEntry } from "../replicated/replicated-state.ts";
import { ROLL_BACK_COMMAND } from "../shared/snapshot-advice.ts";
import { EngineError } from "./engine-errors.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberNotes } from "./member-notes.ts";
import { outcomeOf, type Procedure } from "./procedures.ts";
import { calledVersion } from "./release-rules.ts";

export function aheadCodeOf({ options }: MemberContext): AheadCode | undefined {
  return migratorOf(options.stateMachine)?.ahead;
}

/** The field `ahead` of a leader's next entry. */
export function aheadOfEntry(
  member: MemberContext,
  { mode }: AheadCode,
  entry: Pick<AppliedEntry, "records" | "service" | "decisions">,
  { isCluster, lastRead: notes }: MemberNotes,
): CodeAhead | undefined {
  const { replicated, versions } = member.options;
  const { version } = versions;
  if ((calledVersion(replicated, entry) ?? version) >= version) return undefined;
  if (mode !== "Shared") return { version, mode };
  if (!isCluster) return { version, mode };
  if (notes === undefined) return undefined;
  const memberIds = member.memberIds.length > 0 ? member.memberIds : [...notes.keys()];
  const known = memberIds.flatMap((id) => (id === member.options.endpoint?.memberId ? [] : (notes.get(id) ?? [])));
  // Other code would apply a command that this code refuses.
  return known.every((note) => note.version === version) ? { version, mode } : undefined;
}

/** The error for an entry that this member could apply differently than its leader has. */
export function foreignEntryError(member: MemberContext, entry: AppliedEntry): EngineError | undefined {
  const { version } = member.options.versions;
  const { ahead, index } = entry;
  if (ahead?.mode === "RollingBack" && ahead.version > version)
    return versionError(`entry ${index} belongs to a rollback that has not ended here: ${ROLL_BACK_COMMAND} again`);
  if (ahead?.mode === "Exclusive" && ahead.version > version)
    return conflict(`the code of release ${ahead.version} has written entry ${index}`, ahead.version, version);
  const mode = aheadCodeOf(member)?.mode ?? "Shared";
  const called = calledVersion(member.replicated, entry) ?? version;
  if (mode === "Shared" || called >= version) return undefined;
  if (mode === "RollingBack" && ahead?.mode !== mode)
    return versionError(`other code has served release ${called} at entry ${index}: start that code`);
  if (ahead !== undefined) return undefined;
  return conflict(`the code of release ${called} has written entry ${index}`, called, version);
}

/** The error for a member that starts under a leader beside which it cannot run. An idle leader has no entry that shows this. */
export function* foreignLeaderError(member: MemberContext, notes: MemberNotes): Procedure<EngineError | undefined> {
  const { role, options } = member;
  const leader = role.role === "follower" ? role.leader : undefined;
  if (leader === undefined || leader === options.endpoint?.memberId) return undefined;
  // Only the short form has exclusive releases, so other members need not wait for the notes.
  if (Reflect.get(options.stateMachine, FOR_ROLLBACK) === undefined) return undefined;
  const read = yield* outcomeOf(notes.read());
  const note = "value" in read ? read.value.get(leader) : undefined;
  const { version } = options.versions;
  if (note === undefined || note.isStopped || note.version === version) return undefined;
  const isExclusive = note.version > version ? note.isExclusive : aheadCodeOf(member)?.mode === "Exclusive";
  if (!isExclusive) return undefined;
  return conflict(`the leader ${leader} has the code of release ${note.version}`, note.version, version);
}

function conflict(fact: string, other: number, own: number): EngineError {
  return versionError(
    `${fact}, and the code of release ${own} cannot run beside it or replay its log: stop all members cleanly, the ` +
      `leader last, then deploy and start. After a crash, first start the code of release ${other} once`,
  );
}

function versionError(text: string): EngineError {
  return new EngineError("ERR_STATE_MACHINE_VERSION", text);
}
