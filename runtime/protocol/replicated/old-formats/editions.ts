/** Before format 6 of the log, the edition in a service's schema chose the rules of its entries. */
import { type Editions, editionOf } from "../../../shared/release/old-editions.ts";
import { hasCommonRules } from "../format-features.ts";

export type { Editions };

/** The edition by whose rules an entry is applied. */
export function editionInLog(format: number, editions: Editions | undefined, version: number | undefined): number {
  return hasCommonRules(format) ? 2 : editionOf(editions, version);
}

/** Whether each epoch moves the ids to the wall clock. */
export function hasClockIds(format: number, editions: Editions | undefined, version: number): boolean {
  return editionInLog(format, editions, version) === 2;
}

/** Whether an entry has a seed for `context.random`. */
export function hasSeeds(format: number, editions: Editions, version: number): boolean {
  return editionInLog(format, editions, version) > 0;
}
