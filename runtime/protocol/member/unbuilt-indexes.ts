/**
 * Rules for the indexes that a member with its state on disk is still building. Members build at their own pace, and
 * members in memory build nothing, so only the log may decide an outcome:
 *
 * 1. A leader names its unbuilt indexes in each entry. A call that reads a named index is treated like one that meets a
 *    locked table, on every member and in every replay.
 * 2. A call that reads any other index gets the complete index. If need be, the member builds the rest within the call.
 *
 * The second rule blocks the process, so a member lets an entry wait if it can foresee the need. It does not let all
 * entries wait: most new indexes serve only queries, and a follower would fall behind the log for nothing.
 *
 * The second rule applies if the entry comes from code that did without the index or from a leader in memory, if another
 * member has other code, and before format 6 to the events of a service without system tables.
 */
import type { IndexPort, UnbuiltIndex } from "../replicated/index-port.ts";
import { migratorOf } from "../replicated/migrator.ts";
import type { AppliedEntry, ReplicatedState } from "../replicated/replicated-state.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberNotes } from "./member-notes.ts";
import { calledVersion } from "./release-rules.ts";

export function indexesOf({ options }: MemberContext): IndexPort | undefined {
  return migratorOf(options.stateMachine)?.indexes;
}

/** The field `unbuiltIndexes` of a leader's next entry. `version` is that of the entry's calls, if it has any. */
export function indexesToName(
  member: MemberContext,
  notes: MemberNotes,
  version: number | undefined,
): readonly string[] | undefined {
  if (version === undefined || member.replicated.appliedIndex === 0) return undefined;
  const names = indexesOf(member)?.unbuilt.map(({ name }) => name) ?? [];
  const shared = notes.isCluster ? names.filter((name) => isInAllCode(name, version, member, notes)) : names;
  return shared.length === 0 ? undefined : shared;
}

/** The indexes that a member should complete before it applies an entry. */
export function awaitedByEntry(
  indexes: IndexPort,
  replicated: ReplicatedState,
  entry: AppliedEntry,
): readonly UnbuiltIndex[] {
  const version = calledVersion(replicated, entry);
  if (version === undefined) return [];
  const active = replicated.service.version;
  const read = indexes.unbuilt.filter(({ name, isReadByLog }) => isReadByLog && !entry.unbuiltIndexes?.includes(name));
  return version === active ? read : [...read, ...indexes.neededByChange(active, version)];
}

/** Former code may do without the index, and would then apply a command that this code lets wait. */
function isInAllCode(index: string, active: number, member: MemberContext, { lastRead: notes }: MemberNotes): boolean {
  const { versions, endpoint } = member.options;
  if (notes === undefined) return false;
  const memberIds = member.memberIds.length > 0 ? member.memberIds : [...notes.keys()];
  const others = memberIds.flatMap((id) => (id === endpoint?.memberId ? [] : (notes.get(id) ?? [])));
  // Code that lacks the active version applies no entry of it.
  const applying = others.filter((note) => note.version >= active);
  return applying.every((note) => note.version === versions.version && note.indexes?.includes(index));
}
