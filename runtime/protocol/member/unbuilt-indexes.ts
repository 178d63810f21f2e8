/**
 * Rules for the indexes that a member with its state on disk is still building. Members build at their own pace, and
 * members in memory build nothing, so only the log may decide an outcome:
 *
 * 1. A leader names its unbuilt indexes in each entry. A call that reads a named index is treated like one that meets a
 *    locked table, on every member and in every replay.
 * 2. A call that reads any other index gets the complete index. Nobody knows in advance what a handler reads, and a call
 *    cannot pause. So an entry with calls waits until the member has built all indexes that the entry does not name.
 *
 * Entries wait on a follower that is slower than its leader, and wherever they come from code that lacks the index. In a
 * rolling deploy each member therefore builds its indexes while the others serve, and is not ready until it has them.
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

/** The indexes that a member must complete before it applies an entry. */
export function awaitedByEntry(
  indexes: IndexPort,
  replicated: ReplicatedState,
  entry: AppliedEntry,
): readonly UnbuiltIndex[] {
  const version = calledVersion(replicated, entry);
  if (version === undefined) return [];
  const active = replicated.service.version;
  // Without system tables an event would be lost if it failed, so it reads named indexes too.
  const named = replicated.hasSystemTables ? entry.unbuiltIndexes : undefined;
  const unnamed = indexes.unbuilt.filter(({ name }) => !named?.includes(name));
  return version === active ? unnamed : [...unnamed, ...indexes.neededByChange(active, version)];
}

/** Former code may do without the index, and would then apply a command that this code lets wait. */
function isInAllCode(index: string, active: number, member: MemberContext, { lastRead: notes }: MemberNotes): boolean {
  const { versions, endpoint } = member.options;
  if (notes === undefined) return false;
  const memberIds = member.memberIds.length > 0 ? member.memberIds : [...notes.keys()];
  const others = memberIds.flatMap((id) => (id === endpoint?.memberId ? [] : (notes.get(id) ?? [])));
  // Code that lacks the active version applies no entry of it. A stopped member is taken to return with this code, because
  // all commands would otherwise wait for the index after a deploy that has stopped all members.
  const applying = others.filter((note) => note.version >= active && !note.isStopped);
  return applying.every((note) => note.version === versions.version && note.indexes?.includes(index));
}
