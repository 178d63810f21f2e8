import type { Property } from "../plan/checks.ts";

/** How a language tests the properties of one value. */
export interface PropertySyntax {
  /** The condition that a float is NaN or infinite. */
  readonly isNotFinite: string;
  /** The number of code points in a text. */
  readonly characterCount: string;
  /** Default: `||`. */
  readonly or?: string;
}

/** The condition that a value lacks a property. */
export function lacksText(property: Property, { isNotFinite, characterCount, or = "||" }: PropertySyntax): string {
  if (property.kind === "finite") return isNotFinite;
  const { min = 0n, max } = property.range;
  const conditions = [];
  if (min > 0n) conditions.push(`${characterCount} < ${min}`);
  if (max !== undefined) conditions.push(`${characterCount} > ${max}`);
  return conditions.join(` ${or} `);
}
