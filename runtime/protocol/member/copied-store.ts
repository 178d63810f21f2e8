import { hasServiceState } from "../replicated/format-features.ts";
import { idGapSince } from "../shared/id-gap.ts";
import { outcomeOf, type Procedure } from "./procedures.ts";
import { format3Problem } from "./roll-call.ts";
import type { ServiceTime } from "./service-time.ts";

export type CopyParts = Parameters<typeof format3Problem>[0] & { readonly time: ServiceTime };

/**
 * Handles a store that is a copy: marks its jobs as `mayHaveRun`, and before edition 2 skips the ids that the original may
 * have used since. Sessions continue, because clients that have seen newer entries are refused anyway. The entry does not
 * count as a restore, so an old copy still does not become the newest state of an archive.
 */
export function* adoptCopy(parts: CopyParts): Procedure {
  const { member, commits, time } = parts;
  const { replicated } = member;
  // Another member may have done this already.
  if (!(yield* member.ask({ type: "isCopy" }))) return;
  // No skip is needed if the store has no entries (it has issued no ids) or was restored (it is about to skip ids anyway).
  if (replicated.appliedIndex > 0 && replicated.service.owedGap === undefined) {
    const { lastId } = replicated.service;
    const idGap = idGapSince(replicated.newestUnixMs, time.read());
    const problem = hasServiceState(replicated.service.format)
      ? yield* format3Problem(parts)
      : "its log is in format 1";
    if (problem === undefined) yield* commits.commit({ type: "SkipUsedIds", idGap });
    member.report({
      type: "storeCopied",
      idGap: problem === undefined ? replicated.service.lastId - lastId : 0,
      problem,
    });
  }
  // After a failure the next leader skips ids again, which does no harm.
  yield* outcomeOf(member.ask({ type: "adoptLocation" }));
}
