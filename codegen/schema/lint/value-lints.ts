import type { TypeExpression } from "../../model/type-expression.ts";
import type { SchemaValue } from "../document.ts";
import { fieldSequences } from "../rules/field-sequences.ts";
import { isFlag, valueFields } from "../rules/value-fields.ts";
import { type LintContext, typedThings } from "./lint-context.ts";

/** L018, L021 and L029: examples are informative, patterns are safe to match, and defaults set no flags. */
export function lintValues(context: LintContext): void {
  for (const group of context.schema.groups) {
    for (const { name, pointer, definition, site, lifetime } of group.fields) {
      const example = definition.example ?? exampleOf(context, site.type);
      if (definition.default === undefined || example === undefined || !context.isOpen(lifetime)) continue;
      if (textOf(example) !== textOf(definition.default)) continue;
      const message = `the example of "${name}" is its default`;
      const at = definition.example === undefined ? `${pointer}/default` : `${pointer}/example`;
      context.reportValue("L018", at, message, "give an example that differs");
    }
  }
  for (const { pointer, definition } of typedThings(context)) {
    if (definition.pattern === undefined || !repeatsRepetition(definition.pattern)) continue;
    const message = "this repeats a group that holds a repetition, which can take exponential time";
    context.reportValue("L021", `${pointer}/pattern`, message, "remove one of the two repetitions");
  }
  lintFlagDefaults(context);
}

/**
 * Encoders set a flag if the fields that depend on it have values. Unless one of those fields is in all versions, a default
 * alone can set the flag.
 */
function lintFlagDefaults(context: LintContext): void {
  const { schema } = context;
  const reported = new Set<string>();
  for (const { entries } of fieldSequences(schema)) {
    const fields = entries.map(({ field }) => field);
    for (const flag of fields.filter((field) => isFlag(field.site.type) && !valueFields(schema).has(field))) {
      const announced = fields.filter(({ definition: { when } }) => when?.split(/ *=/)[0] === flag.name);
      if (announced.some(({ definition }) => definition.default === undefined)) continue;
      for (const { name, pointer, definition, lifetime } of announced) {
        const since = Number.isFinite(lifetime.removed) ? lifetime.removed : lifetime.since;
        if (definition.default === null || !context.isOpen({ since }) || reported.has(pointer)) continue;
        reported.add(pointer);
        const message = `the default of "${name}" sets "${flag.name}" in a message of a version without "${name}"`;
        const hint = `write default: null, or when: ${flag.name}=true at all of its fields to keep it in the message`;
        context.reportValue("L029", `${pointer}/default`, message, hint);
      }
    }
  }
}

/** The example of a named type. */
function exampleOf(context: LintContext, type: TypeExpression): SchemaValue | undefined {
  if (type.kind !== "named") return undefined;
  const target = context.schema.aliases.get(type.name)?.site.type;
  const own = context.schema.typeNamed(type.name)?.example;
  return own ?? (target === undefined ? undefined : exampleOf(context, target));
}

/** Equal for equal values. The order of keys does not matter. */
function textOf(value: SchemaValue): string {
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === "bigint") return `${part}n`;
    const isMapping = part !== null && typeof part === "object" && !Array.isArray(part);
    return isMapping ? Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)) : part;
  });
}

/** Whether a group that contains `*`, `+` or `{n,}` is itself repeated by one of these. */
function repeatsRepetition(pattern: string): boolean {
  // For the whole pattern and each open group: whether it contains a repetition so far.
  const groups = [false];
  const tokens = pattern.matchAll(/\\.|\[(?:\\.|[^\]\\])*\]|[()]|[*+]|\{[0-9]+,\}|./gsu);
  let closed = false;
  for (const [token] of tokens) {
    const isRepetition = /^(?:[*+]|\{[0-9]+,\})$/.test(token);
    if (isRepetition && closed) return true;
    closed = false;
    if (token === "(") groups.push(false);
    else if (token === ")") {
      closed = groups.pop() ?? false;
      if (closed) groups[groups.length - 1] = true;
    } else if (isRepetition) groups[groups.length - 1] = true;
  }
  return false;
}
