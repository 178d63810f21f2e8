/**
 * Before edition 2, 0.5.0 made no version for another order of roles, and seldom for another named type. Its owner may have
 * deployed such a file. A new version would lock a killed store out, and the new order would give callers other roles. So
 * both wait for the next `hawser release`, whose notes show them.
 */
import { type Difference, replacesUnit } from "../../../../runtime/shared/release/compare-records.ts";
import type { SchemaDocument } from "../../document.ts";

export function followsUncheckedRelease(document: SchemaDocument, history: SchemaDocument | undefined): boolean {
  return history !== undefined && history.shortForm?.checkedSince === undefined && document.editions === undefined;
}

/** Whether edition 1 has made a version for these differences, which `sameAs` excuses. */
export function brokeEdition1({ strict }: SchemaDocument, differences: readonly Difference[]): boolean {
  return strict !== undefined && differences.some((difference) => replacesUnit(difference) || replacesType(difference));
}

function replacesType(difference: Difference): boolean {
  if (difference.kind !== "meaning") return false;
  const [before = [], after = []] = [difference.was.types, difference.is.types];
  return before.some((type) => !after.includes(type)) && after.some((type) => !before.includes(type));
}
