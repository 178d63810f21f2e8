import { type Editions, NEWEST_EDITION, type Rules, rulesOf } from "../../runtime/release/rules.ts";
import type { SchemaDocument } from "./document.ts";
import type { ShortDocument } from "./short/short-document.ts";

export function editionsIn({ strict, editions }: Pick<SchemaDocument, "strict" | "editions">): Editions {
  const later = Object.entries(editions ?? {}).map(([edition, { since }]) => [edition, since]);
  return { strictSince: strict?.since, editionsSince: editions && Object.fromEntries(later) };
}

export function rulesIn(document: Pick<SchemaDocument, "strict" | "editions">): Rules {
  return rulesOf(editionsIn(document));
}

/** The edition that a short file states. It is 0 without `edition` and `strict`. */
export function statedEdition({ edition, strict }: ShortDocument): number {
  return edition ?? (strict ? 1 : 0);
}

/** The rules that the tools apply to a short file, whatever its history has. */
export function statedRules(document: ShortDocument): Pick<Rules, "has"> {
  return rulesIn(withEdition({}, statedEdition(document), 1));
}

/** Lets each edition up to `edition` begin in `version`, unless it has begun already. */
export function withEdition(
  { strict, editions }: Pick<SchemaDocument, "strict" | "editions">,
  edition: number,
  version: number,
): Pick<SchemaDocument, "strict" | "editions"> {
  const later = { ...editions };
  for (let number = 2; number <= Math.min(edition, NEWEST_EDITION); number++) later[number] ??= { since: version };
  return { ...(edition > 0 && { strict: strict ?? { since: version } }), ...(edition > 1 && { editions: later }) };
}
