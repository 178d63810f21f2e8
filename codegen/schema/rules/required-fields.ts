import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import { type FieldSequence, fieldSequences, type SequenceEntry } from "./field-sequences.ts";
import type { NamedMessage } from "./flow-sites.ts";
import type { Problem } from "./number-rules.ts";
import type { RuleContext } from "./rule-context.ts";
import { propertiesOf } from "./value-fields.ts";

type Report = (...problem: Problem) => void;

/**
 * The field at `path` in each of the messages. All their values must have it, in all versions and with one type.
 * Otherwise this reports the first problem and returns nothing.
 */
export function commonField(
  context: RuleContext,
  messages: readonly NamedMessage[],
  path: readonly string[],
  report: Report,
): readonly SequenceEntry[] {
  const entries: SequenceEntry[] = [];
  for (const { message } of messages) {
    const entry = message && requiredField(context, message, path, report);
    if (entry === undefined) return [];
    const [first = entry] = entries;
    const [known, own] = [typeOf(first), typeOf(entry)];
    if (known !== own) {
      const where = `${known} in ${messages[0]?.message?.owner.name} and ${own} in ${message?.owner.name}`;
      report(`"${path.join(".")}" is ${where}`, "give both the same type");
      return [];
    }
    entries.push(entry);
  }
  return entries;
}

function typeOf({ field, sites: [site = field.site] }: SequenceEntry): string {
  return typeText(site.type);
}

function requiredField(
  context: RuleContext,
  sequence: FieldSequence,
  [name = "", ...rest]: readonly string[],
  report: Report,
): SequenceEntry | undefined {
  const { owner, entries, isComplete } = sequence;
  const properties = propertiesOf(context, sequence);
  const entry = entries.find(({ field }) => field.name === name);
  if (entry === undefined) {
    const names = properties.map((field) => field.name);
    if (isComplete)
      report(`${owner.name} has no field "${name}"`, didYouMean(name, names) ?? `add it to ${owner.name}`);
    return undefined;
  }
  const { site, definition, lifetime } = entry.field;
  const base = context.baseOf((entry.sites[0] ?? site).type)?.type;
  const isAlways =
    properties.includes(entry.field) &&
    !site.optional &&
    definition.when === undefined &&
    entry.sites.length === 1 &&
    base?.kind !== "null" &&
    lifetime.since <= owner.lifetime.since &&
    lifetime.removed >= owner.lifetime.removed;
  if (!isAlways) {
    const hint = "name a field that all versions have, that is never absent, and that the program sets";
    return void report(`"${name}" is not in every value of ${owner.name}`, hint);
  }
  if (rest.length === 0) return entry;
  const struct = fieldSequences(context).find(
    (one) => one.owner.kind === "struct" && base?.kind === "named" && one.owner.name === base.name,
  );
  if (struct !== undefined) return requiredField(context, struct, rest, report);
  return void report(`"${name}" has no field "${rest[0]}"`, "only a struct without inline has fields of its own");
}
