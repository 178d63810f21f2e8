import { type EditionKeys, type Rules, rulesIn } from "../../../runtime/release/rules.ts";
import type { ShortDocument } from "./short-document.ts";

/** The edition that a short file states. It is 0 without `edition` and `strict`. */
export function statedEdition({ edition, strict }: ShortDocument): number {
  return edition ?? (strict ? 1 : 0);
}

/** The rules that the tools apply to a short file, whatever its history has. */
export function statedRules(document: ShortDocument): Pick<Rules, "has"> {
  return rulesIn(withEdition({}, statedEdition(document), 1));
}

/** Lets each edition up to `edition` begin in `version`, unless it has begun already. */
export function withEdition({ strict, editions }: EditionKeys, edition: number, version: number): EditionKeys {
  const later = { ...editions };
  for (let number = 2; number <= edition; number++) later[number] ??= { since: version };
  return { ...(edition > 0 && { strict: strict ?? { since: version } }), ...(edition > 1 && { editions: later }) };
}
