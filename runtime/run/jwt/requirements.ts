import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { isMoved, isScopes, scopesIn, shown, valueAt } from "./token-values.ts";

/** A condition on one claim, or on one parameter of the header. */
export interface Requirement {
  /** The path of a header parameter begins with `header.`. */
  readonly path: string;
  readonly mayBeAbsent: boolean;
  /** A token that has the claim needs one of these. `undefined` stands for any value. */
  readonly values: readonly string[] | undefined;
}

/**
 * Reads items of the forms `PATH`, `!PATH`, `PATH=A|B` and `PATH?=A|B`, from the setting `setting`. `needed`: the paths without
 * which a token is refused anyway. Throws `InvalidArgumentError` for malformed items, and for items that no token can meet.
 */
export function parseRequirements(
  items: readonly string[],
  setting: string,
  needed: readonly string[],
): readonly Requirement[] {
  const requirements = items.map((item) => requirementOf(item, setting));
  const present = ["header.alg", ...needed, ...requirements.filter((one) => !one.mayBeAbsent).map(({ path }) => path)];
  for (const [index, { path, values }] of requirements.entries()) {
    if (path === "iss") throw new InvalidArgumentError(`${setting} names iss, which has a setting of its own`);
    if (values?.length === 0 && present.some((other) => `${other}.`.startsWith(`${path}.`)))
      throw new InvalidArgumentError(
        `${setting} has !${path}, but every token needs ${path}, so none would be admitted`,
      );
    // A token can have two scopes. For any other claim, the author meant that either value is allowed.
    if (!isScopes(path) && requirements.findIndex((other) => other.path === path) < index)
      throw new InvalidArgumentError(`${setting} names ${path} twice: write ${path}=A|B to admit either value`);
  }
  return requirements;
}

/** Why a token does not meet a requirement; `undefined` if it meets all. */
export function unmetRequirement(
  requirements: readonly Requirement[],
  header: object,
  payload: object,
): string | undefined {
  for (const { path, mayBeAbsent, values } of requirements) {
    const value = path.startsWith(HEADER) ? valueAt(header, path.slice(HEADER.length)) : valueAt(payload, path);
    if (value === undefined && isMoved(payload, path)) return `its ${path} is kept outside the token`;
    const isMet = value === undefined ? mayBeAbsent : (values?.some((one) => has(path, value, one)) ?? true);
    if (isMet) continue;
    const expected = [...(values?.map(shown) ?? ["a value"]), ...(mayBeAbsent ? ["none"] : [])];
    return `its ${path} is ${shown(value)}, expected ${expected.join(" or ")}`;
  }
  return undefined;
}

function requirementOf(item: string, setting: string): Requirement {
  const at = item.indexOf("=");
  const [, not, path, optional] = /^(!?)([^\s!?|]+)\s*(\??)$/.exec(at === -1 ? item : item.slice(0, at)) ?? [];
  const values =
    at === -1
      ? undefined
      : item
          .slice(at + 1)
          .split("|")
          .map((value) => value.trim());
  // `a=1 b=2` lacks a comma, and `a==1` is the syntax of another language.
  const isMistyped = (value: string) => value === "" || /^=|[\s;]!|[\s;][\w.?]+=/.test(value);
  if (path === undefined || (values === undefined ? optional !== "" : not !== "" || values.some(isMistyped)))
    throw new InvalidArgumentError(
      `${setting} has ${JSON.stringify(item)}, which is not of the form PATH, !PATH, PATH=A|B or PATH?=A|B`,
    );
  if (isScopes(path) && values?.some((value) => value.includes(" ")))
    throw new InvalidArgumentError(`${setting} has ${JSON.stringify(item)}: write ${path}=A,${path}=B for two scopes`);
  return { path, mayBeAbsent: not !== "" || optional !== "", values: not === "" ? values : [] };
}

function has(path: string, value: unknown, wanted: string): boolean {
  if (path === `${HEADER}typ`) return typeof value === "string" && mediaType(value) === mediaType(wanted);
  const values: readonly unknown[] = typeof value === "string" && isScopes(path) ? scopesIn(value) : [value].flat();
  return values.some((one) => typeof one !== "object" && String(one) === wanted);
}

/** RFC 7515, section 4.1.9. */
function mediaType(typ: string): string {
  return typ.toLowerCase().replace(/^application\//, "");
}

const HEADER = "header.";
