/** Pairs the values that were written with those that code reads in their place. */
import type { Value } from "./value-tree.ts";

/** The former names of fields, enum values and cases, each with its current name. */
export type Renames = readonly (readonly [former: string, name: string])[];

/** Each written value with the value that it is read as, or the reason why no such pairing exists. */
export type Pairs = readonly (readonly [Value, Value])[] | string;

/**
 * A name may change, but it may not move to another value or tag. With `renames` a name may change only as listed there. Enums
 * and unions may get new cases.
 */
export function pairValues(stored: readonly Value[], own: readonly Value[], renames: Renames | undefined): Pairs {
  const pairs = stored.some(isCase) ? pairCases(stored, own) : pairFields(stored, own);
  if (typeof pairs === "string" || renames === undefined) return pairs;
  const [was, is] = pairs.find(([was, is]) => !isNamesake(was, is, renames)) ?? [];
  return was && is ? `${was.path} is stored where this code reads ${is.path}` : pairs;
}

function isNamesake(stored: Value, own: Value, renames: Renames): boolean {
  const words = own.name.split(/\W+/);
  const isSame = (was: string, at: number) =>
    was === words[at] || renames.some(([former, name]) => former === was && name === words[at]);
  return stored.name.split(/\W+/).every(isSame);
}

function isCase({ form }: Value): boolean {
  return form.startsWith("case ");
}

function pairCases(stored: readonly Value[], own: readonly Value[]): Pairs {
  const ownByTag = new Map(own.map((value) => [value.form, value]));
  const ownByName = new Map(own.map((value) => [value.name, value]));
  const pairs: (readonly [Value, Value])[] = [];
  for (const was of stored) {
    const [is, namesake] = [ownByTag.get(was.form), ownByName.get(was.name)];
    // The name has moved to another tag, so the stored bytes would be read as another case.
    if (namesake !== undefined && namesake !== is) {
      return `${was.path} is stored as ${was.form}, and this code has it as ${namesake.form}`;
    }
    if (is === undefined) return `${was.path} is stored as ${was.form}, which this code lacks`;
    pairs.push([was, is]);
  }
  return pairs;
}

function pairFields(stored: readonly Value[], own: readonly Value[]): Pairs {
  // The cases of an enum that had none are all new.
  if (stored.length === 0 && own.every(isCase)) return [];
  const pairs: (readonly [Value, Value])[] = [];
  const hasMoved = movesBetween(stored.map(namesOf), own.map(namesOf));
  for (const [at, was] of stored.entries()) {
    const is = own[at];
    if (is === undefined) return `${was.path} is stored, and this code does not read it`;
    if (hasMoved(at)) return `${was.path} is stored where this code reads ${is.path}`;
    if (was.form !== is.form) {
      return `${was.path} is stored as ${was.form}, and this code reads ${was.path === is.path ? "it" : is.path} as ${is.form}`;
    }
    pairs.push([was, is]);
  }
  const added = own[stored.length];
  return added === undefined ? pairs : `this code reads ${added.path}, which is not stored`;
}

/** The names of the structs around a field, then its own. */
type Names = readonly string[];

function namesOf({ name }: Value): Names {
  return name.split(".");
}

/**
 * Returns a test for whether the field at a position has lost its name to another field, or has taken another field's name.
 */
function movesBetween(stored: readonly Names[], own: readonly Names[]): (at: number) => boolean {
  const pathsOf = (fields: readonly Names[]) =>
    new Set(fields.flatMap((names) => names.map((_, depth) => names.slice(0, depth + 1).join("."))));
  const [storedPaths, ownPaths] = [pathsOf(stored), pathsOf(own)];
  const gained = new Set(own.flatMap((names, at) => names.filter((name) => !stored[at]?.includes(name))));
  return (at) => {
    const [was = [], is = []] = [stored[at], own[at]];
    // Fields were put into a struct, or taken out of one.
    if (was.length !== is.length && was.some((name) => !is.includes(name) && gained.has(name))) return true;
    return was.some((name, depth) => {
      const other = is[depth];
      if (other === undefined || other === name) return false;
      const beside = (names: Names, last: string) => [...names.slice(0, depth), last].join(".");
      return ownPaths.has(beside(is, name)) || storedPaths.has(beside(was, other));
    });
  };
}
