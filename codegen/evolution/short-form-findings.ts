import type { Finding } from "./findings.ts";

/**
 * Selects the findings against a lock that concern the author of a short file. The lowering keeps the names that old
 * clients need, and `hawser release` announces new names, answers and statuses. So only changes of the bytes count, and
 * the lock must exist.
 */
export function forShortForm(
  findings: readonly Finding[],
  { hasRespelt = false }: { readonly hasRespelt?: boolean } = {},
): readonly Finding[] {
  return findings.flatMap((finding): readonly Finding[] => {
    const { rule, verdict, pointer } = finding;
    // The record has checked each unit, and the author has answered.
    if (rule === "C045" && hasRespelt) return [];
    if (rule === "C052" && pointer.startsWith("/versions/"))
      return [{ ...finding, verdict: "refused", message: UNLOCKED, shortMessage: UNLOCKED }];
    return verdict === "note" || /^C0(21|3\d|52|6\d|7[126])$/.test(rule) ? [] : [finding];
  });
}

const UNLOCKED = "the lock beside the schema lacks this release";
