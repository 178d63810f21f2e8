import type { Values } from "../model/conditions.ts";

/** The comparison operators of a language. */
export interface Operators {
  readonly equals: string;
  readonly and: string;
  readonly or: string;
  readonly not: string;
}

export const typeScriptOperators: Operators = { equals: "===", and: "&&", or: "||", not: "!" };
export const goOperators: Operators = { ...typeScriptOperators, equals: "==" };
export const pythonOperators: Operators = { equals: "==", and: "and", or: "or", not: "not " };

/** The condition that a number or text is among some values, or with `isNot` that it is none of them. */
export function amongText(
  subject: string,
  { is = [], ranges = [], isNot }: Values & { readonly isNot?: boolean | undefined },
  { equals, and, or, not }: Operators,
): string {
  const isAlone = is.length + ranges.length === 1;
  const terms = [
    ...is.map((plain) => `${subject} ${equals} ${JSON.stringify(plain)}`),
    ...ranges
      .map(({ min, max }) => `${subject} >= ${min} ${and} ${subject} <= ${max}`)
      .map((range) => (isAlone ? range : `(${range})`)),
  ];
  return isNot ? `${not}(${terms.join(` ${or} `)})` : terms.join(` ${or} `);
}

/** Whether the cases need conditions, because a `switch` has only labels for single values. */
export function hasRanges(cases: readonly Values[]): boolean {
  return cases.some(({ ranges = [] }) => ranges.length > 0);
}

/** Joins conditions with "or". The last parameter has the language's literals for false and true. */
export function anyText(conditions: readonly string[], or: string, [no, yes]: readonly [string, string]): string {
  return conditions.includes(yes) ? yes : conditions.filter((one) => one !== no).join(` ${or} `) || no;
}
