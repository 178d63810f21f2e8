/** For generated code, which searches each row and job for a property that its encoder has ignored. */
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";

/** For generated code. Returns the path of a value's first property that this version of the schema lacks. */
export type UnknownFieldSearch = (value: unknown, version: number) => string | undefined;

/** For generated code. The path has no keys of a map, because it is logged, and they may be a caller's data. */
export function unknownInItems(items: unknown, version: number, search: UnknownFieldSearch): string | undefined {
  for (const item of Array.isArray(items) ? items : Object.values(items ?? [])) {
    const path = search(item, version);
    if (path !== undefined) return `[]${path}`;
  }
  return undefined;
}

/**
 * For generated code. No caller can send an unknown property, so it is a bug of the handler. The entries before format 6 of the
 * log were stored without it, and replay in the same way.
 */
export function refuseUnknownField(path: string): void {
  if (!hasFormerRules()) throw ownError(new TypeError(`${path} is not a field, so its value would be lost`));
}
