import { isDeepStrictEqual } from "node:util";
import { hasFormerRules } from "../../../wire/stored-rules.ts";

/**
 * Whether two rows, messages or parts of them are equal. A decoded map has no prototype, and equals the object that a program
 * has written for it. Entries before format 6 of the log also told the classes of bytes apart.
 */
export function isSameValue(one: unknown, other: unknown): boolean {
  // Node takes any object in the place of the options for `skipPrototype: true`.
  return isDeepStrictEqual(one, other, hasFormerRules() ? undefined : { skipPrototype: true });
}
