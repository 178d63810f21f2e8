import { idGapSince } from "../shared/id-gap.ts";
import { outcomeOf, type Procedure } from "./procedures.ts";
import type { ChangingParts } from "./version-changes.ts";

/**
 * Handles a store that is a copy: marks its jobs as `mayHaveRun`, and skips the ids that the original may have
 * used since, unless they follow the clock. Sessions continue, because clients that have seen newer entries are refused anyway. The entry does not
 * count as a restore, so an old copy still does not become the newest state of an archive.
 */
export function* adoptCopy({ member, commits, time }: ChangingParts): Procedure {
  const { replicated } = member;
  // Another member may have done this already.
  if (!(yield* member.ask({ type: "isCopy" }))) return;
  // No skip is needed if the store has no entries (it has issued no ids) or was restored (it is about to skip ids anyway).
  if (replicated.appliedIndex > 0 && replicated.service.owedGap === undefined) {
    const { lastId } = replicated.service;
    const idGap = idGapSince(replicated.newestUnixMs, time.read());
    yield* commits.commit({ type: "SkipUsedIds", idGap });
    member.report({ type: "storeCopied", idGap: replicated.service.lastId - lastId });
  }
  // After a failure the next leader skips ids again, which does no harm.
  yield* outcomeOf(member.ask({ type: "adoptLocation" }));
}
