import type { Fact, Fields } from "../history/forms.ts";
import { mapSlots } from "../history/history.ts";
import { EXTRA_FALLBACK } from "../history/records.ts";
import type { World } from "./world.ts";

/** Describes the first place at which a value of a release differs from the reference's facts, if there is one. */
export function differenceOf(
  world: World,
  record: string,
  found: Fields | string,
  facts: Fields | string,
  release: number,
): string | undefined {
  if (typeof facts === "string") return firstDifference(record, found, facts);
  const expected = mapSlots(record, facts, (slot, fields) =>
    expectedFields(world, slot, fields[slot] as Fact, release),
  );
  return firstDifference(record, found, expected);
}

/** A field for which the author has written a second value is a `Set` of both. */
function expectedFields({ history, deployment }: World, slot: string, fact: Fact, release: number): Fields {
  const form = history.form(slot, release);
  const fields = form.write(fact);
  const or = (other: unknown) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, new Set([value, other])]));
  for (const edit of history.plan.edits.filter((edit) => edit.slot === slot)) {
    // A row loses a removed field whenever newer code writes it, which the reference does not follow.
    const mayBeLost = edit.release <= deployment.newestDeployed;
    if (edit.kind === "drop" && mayBeLost) return or(history.form(slot, edit.release).read({}));
    if (edit.kind === "remove" && mayBeLost && Object.values(form.fields).includes("string?")) return or(undefined);
    // JSON leaves out the fields that are newer than the version of an answer.
    if (edit.kind === "add" && fact === EXTRA_FALLBACK) return or(undefined);
  }
  return fields;
}

function firstDifference(path: string, found: unknown, expected: unknown): string | undefined {
  if (expected instanceof Set) {
    const differences = [...expected].map((choice) => firstDifference(path, found, choice));
    return differences.includes(undefined) ? undefined : differences[0];
  }
  if (found === expected) return undefined;
  if (!isObject(found) || !isObject(expected))
    return `${path} is ${JSON.stringify(found)}, the reference has ${JSON.stringify(expected)}`;
  const differences = Object.keys({ ...found, ...expected }).map((key) =>
    firstDifference(`${path}.${key}`, found[key], expected[key]),
  );
  return differences.find((difference) => difference !== undefined);
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}
