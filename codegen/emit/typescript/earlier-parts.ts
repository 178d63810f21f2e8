import type { Plain, Presence } from "../../model/model.ts";

/** What the code has of an earlier part that others use. Every member but the last is an expression. */
export interface EarlierPart {
  readonly value: string;
  /** The number on the wire, if the value is another. */
  readonly number?: string | undefined;
  readonly isFlag?: boolean;
}

/** The condition under which an earlier part says that a value is there. */
export function isMet({ is, isNot }: Extract<Presence, { readonly kind: "part" }>, earlier: EarlierPart): string {
  const { value, number = value, isFlag } = earlier;
  if (is === undefined) return isFlag ? value : `${number} !== 0`;
  const conditions = is.map((plain) => `${number} ${isNot ? "!==" : "==="} ${plainText(plain, isFlag)}`);
  return conditions.join(isNot ? " && " : " || ");
}

/** A number or text of the schema as code compares it. */
function plainText(plain: Plain, isFlag: boolean | undefined): string {
  return isFlag ? String(plain !== 0) : JSON.stringify(plain);
}
