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
  for (const [index, { path, mayBeAbsent, values }] of requirements.entries()) {
    if (path === "iss") throw new InvalidArgumentError(`${setting} names iss, which has a setting of its own`);
    if (REFUSED_CLAIMS.includes(path.split(".")[0] ?? "") && !mayBeAbsent)
      throw new InvalidArgumentError(`${setting} requires ${path}, but a token with that claim is always refused`);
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

/**
 * Adds the requirements that keep out tokens of other kinds, which providers sign with the same keys (RFC 8725, section 3.12).
 * A requirement that names the values of `typ` or `aud` replaces the default for it. `audiences`: the values that `aud` may have.
 */
export function withDefaults(given: readonly Requirement[], audiences: readonly string[]): readonly Requirement[] {
  const isNamed = (path: string) => given.some((one) => one.path === path && one.values !== undefined);
  const defaults = Object.entries({ [`${HEADER}typ`]: ["JWT", "at+jwt"], typ: ACCESS_TYPES, aud: audiences });
  return [
    ...REFUSED_CLAIMS.map((path) => ({ path, mayBeAbsent: true, values: [] })),
    ...defaults.filter(([path]) => !isNamed(path)).map(([path, values]) => ({ path, mayBeAbsent: true, values })),
    ...given,
  ];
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
  // A token has one kind, so a list must not pass by one of its entries.
  if (path === "typ") return value === wanted;
  const values: readonly unknown[] = typeof value === "string" && isScopes(path) ? scopesIn(value) : [value].flat();
  return values.some((one) => typeof one !== "object" && String(one) === wanted);
}

/** RFC 7515, section 4.1.9. */
function mediaType(typ: string): string {
  return typ.toLowerCase().replace(/^application\//, "");
}

const HEADER = "header.";
/** `events` marks a notification, such as a logout token (RFC 8417). `cnf` binds a token to a key, of which hawser checks no proof (RFC 7800). */
const REFUSED_CLAIMS = ["events", "cnf"];
/** Some providers name the kind in the payload, where they also write `ID`, `Refresh` or `Logout`. */
const ACCESS_TYPES = ["Bearer", "bearer", "access", "JWT"];
