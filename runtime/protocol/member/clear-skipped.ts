import { AdminCommandError } from "../replicated/system-port.ts";
import type { Procedure } from "./procedures.ts";
import type { ChangingParts } from "./version-changes.ts";

/** Forgets the skipped calls up to an entry, and returns their number. */
export function* clearSkipped({ member, commits, snapshots }: ChangingParts, upToIndex: number): Procedure<number> {
  member.assertLeader();
  yield* member.ask({ type: "readBarrier" });
  const { service, skipped } = member.replicated;
  if (service.isRetired) throw new AdminCommandError("the service has moved to another store");
  const count = skipped.stored.filter(({ call }) => call.index <= upToIndex).length;
  if (count === 0) return 0;
  // The snapshot replaces the entries with those calls, which no start must run again.
  yield* snapshots.saveAnswered(yield* commits.commit({ type: "ClearSkipped", upToIndex }));
  return count;
}
