/**
 * Up to 0.5.0 a schema chose its rules by `strict` and `edition`. Those keys now only say how its log was written before
 * format 6, and what its earlier releases have recorded.
 */

export interface Editions {
  readonly strictSince?: number | undefined;
  readonly editionsSince?: Readonly<Record<number, number>> | undefined;
}

export interface EditionKeys {
  readonly strict?: { readonly since: number };
  readonly editions?: Readonly<Record<number, { readonly since: number }>>;
}

export function editionsIn({ strict, editions }: EditionKeys): Editions {
  const later = Object.entries(editions ?? {}).map(([edition, { since }]) => [edition, since]);
  return { strictSince: strict?.since, editionsSince: editions && Object.fromEntries(later) };
}

/** The edition of a version, by default of the newest. It is 0 without `strict`. */
export function editionOf(editions: Editions | undefined, version?: number): number {
  const hasBegun = (since: number | undefined) => since !== undefined && since <= (version ?? since);
  if (hasBegun(editions?.editionsSince?.[2])) return 2;
  return hasBegun(editions?.strictSince) ? 1 : 0;
}

interface Checked {
  readonly shortForm?: { readonly checkedSince?: number };
}

/** Whether the tools have made a release with the checks of an edition. */
export function wasChecked(schema: Editions & Checked, edition: 1 | 2, release: number): boolean {
  const checkedSince = schema.shortForm?.checkedSince;
  return editionOf(schema, release) >= edition || (checkedSince !== undefined && checkedSince <= release);
}

/** The first release of a schema that the tools have made with the checks of an edition; infinite if there is none. */
export function firstCheckedRelease({ strict, editions, shortForm }: EditionKeys & Checked, edition: 1 | 2): number {
  const stated = edition === 1 ? strict : editions?.[2];
  return Math.min(...[stated?.since, shortForm?.checkedSince].filter((since) => since !== undefined));
}
