import { conditionOf } from "../../model/conditions.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { fieldSequences, type SequenceEntry, visitFieldLengths } from "./field-sequences.ts";
import { hasFixedSize } from "./frame-rules.ts";
import { idleChecksums } from "./idle-checksums.ts";
import { integerOf, integerOfLength, type Problem } from "./number-rules.ts";
import { type Field, type RuleContext, visitType } from "./rule-context.ts";

/**
 * P010: an encoder can compute each number that is not part of the message, and nothing that the encoder writes earlier
 * depends on that number.
 */
export function checkComputed(context: RuleContext): void {
  for (const { field, problem, isTolerated } of idleChecksums(context))
    if (!isTolerated) context.reportKey("P010", field.pointer, ...problem);
  for (const { entries } of fieldSequences(context)) {
    const lengths = new Set(entries.flatMap(({ sites }) => sites.flatMap(({ type }) => lengthsIn(type))));
    const earlier = new Map<string, Field>();
    for (const [index, entry] of entries.entries()) {
      const { field } = entry;
      const problem =
        (lengths.has(field.name) ? lengthProblem(context, field, earlier) : undefined) ??
        decisionProblem(context, field, earlier, lengths) ??
        elementProblem(context, field.site.type) ??
        placeProblem(context, entries, index);
      if (problem !== undefined) context.reportKey("P010", field.pointer, ...problem);
      earlier.set(field.name, field);
    }
  }
}

type Earlier = ReadonlyMap<string, Field>;

/** Checks a field that is the length of a later one. */
function lengthProblem(context: RuleContext, field: Field, earlier: Earlier): Problem | undefined {
  const is = `"${field.name}" is the length of a later field`;
  if (isComputed(field))
    return [`${is}, but its value is already determined`, "write a plain integer, or a fixed size there"];
  if (isNullable(context, field)) return [`${is}, so it cannot be null`, "write null<n, bytes<u16>>"];
  return isConditional(field, earlier) ? [`${is}, so it cannot be absent`, inStruct] : undefined;
}

/** Checks a field with `when` or `by`. */
function decisionProblem(
  context: RuleContext,
  field: Field,
  earlier: Earlier,
  lengths: ReadonlySet<string>,
): Problem | undefined {
  const { when, by, value } = field.definition;
  const condition = when === undefined ? undefined : conditionOf(when);
  if (value !== undefined && condition?.values !== undefined && isConditional(field, earlier))
    return [`"${field.name}" is a constant, so it cannot be absent`, inStruct];
  // `when: size` on the field that `size` measures is allowed: it only means that an empty value is absent.
  const isOwnLength = when !== undefined && lengthsIn(field.site.type).includes(when);
  for (const name of [isOwnLength ? undefined : condition?.part, by]) {
    const decider = earlier.get(name ?? "");
    if (decider === undefined) continue;
    const cannot = `so it cannot decide on "${field.name}"`;
    if (isComputed(decider) || lengths.has(decider.name))
      return [`"${name}" is not part of the message, ${cannot}`, "refer to a plain field, or use function<name>"];
    if (isNullable(context, decider)) return [`"${name}" can be null, ${cannot}`, "write a plain integer there"];
    if (decider.definition.when === when && isConditional(decider, earlier))
      return [`"${name}" can be absent, ${cannot}`, inStruct];
  }
  return undefined;
}

/**
 * If one field gives the length of every element, encoders know that field's value in advance only if the elements have a
 * fixed size.
 */
function elementProblem(context: RuleContext, type: TypeExpression): Problem | undefined {
  let problem: Problem | undefined;
  visitType(type, (outer) => {
    if (outer.kind !== "list" && outer.kind !== "map") return;
    for (const inner of outer.kind === "list" ? [outer.element] : [outer.key, outer.value])
      visitFieldLengths(inner, (part, { name }) => {
        if (part.kind === "sized" && isFixed(context, part.content, [])) return;
        problem = [
          `"${name}" is the length of elements whose sizes can differ`,
          `write sized<${name}, T> with a T of fixed size`,
        ];
      });
  });
  return problem;
}

/** Checks the position of a length or checksum, whose value depends on the bytes of other fields. */
function placeProblem(context: RuleContext, entries: readonly SequenceEntry[], index: number): Problem | undefined {
  const entry = entries[index];
  const type = entry?.field.site.type;
  const isAboutRest = type?.kind === "length" || (type?.kind === "check" && (type.from === undefined || type.isAround));
  if (isAboutRest && (entry?.isScoped || (entry?.place === "own" && entries.at(-1)?.place === "tail"))) {
    const message = `it is not clear whether "${entry.field.name}" reaches beyond the fields beside it`;
    return [message, "write it in the header of the frame, or in a struct without inline"];
  }
  if (type?.kind === "length" && integerOfLength(context, type.length)?.varies === true) {
    const outer = entries.slice(0, index).find(({ field }) => field.site.type.kind === "length");
    return (
      outer && [`"${outer.field.name}" counts this length, which has no fixed size`, "write sized<L, T> with a struct"]
    );
  }
  if (type?.kind !== "check") return undefined;
  const first = entries.findIndex(({ field }) => field.name === type.from);
  if (
    entries.slice(0, first + 1).findLast(({ isScoped }) => !isScoped)?.field.definition.trailingZeros &&
    entries[first]?.isScoped
  )
    return [`"${type.from}" can be among the zeros that are left out`, "name a field before its struct"];
  return undefined;
}

/** The names of the earlier fields that a type has as lengths. */
function lengthsIn(type: TypeExpression): readonly string[] {
  const names: string[] = [];
  visitFieldLengths(type, (_, { name }) => names.push(name));
  return names;
}

function isComputed({ definition, site: { type } }: Field): boolean {
  return definition.value !== undefined || type.kind === "length" || type.kind === "check";
}

function isNullable(context: RuleContext, { site }: Field): boolean {
  return context.baseOf(site.type)?.type.kind === "null";
}

/**
 * Whether the field can be absent in some frames of a message. A condition on the tag does not count, because its result is
 * the same for all frames of that message.
 */
function isConditional({ definition: { when } }: Field, earlier: Earlier): boolean {
  return when !== undefined && earlier.get(conditionOf(when).part)?.site.type.kind !== "tag";
}

/** Whether a type has a fixed size. `open` has the enclosing structs, to end the search in a recursive type. */
export function isFixed(context: RuleContext, type: TypeExpression, open: readonly string[]): boolean {
  const integer = integerOf(context, type);
  if (integer !== undefined) return !integer.varies;
  const base = context.baseOf(type)?.type ?? type;
  if (base.kind === "list") return typeof base.length === "number" && isFixed(context, base.element, open);
  if (base.kind !== "named") return hasFixedSize(base);
  const isFixedField = ({ site, definition: { when, by } }: Field) =>
    !site.optional && when === undefined && by === undefined && isFixed(context, site.type, [...open, base.name]);
  return (
    !open.includes(base.name) &&
    context.groupsOf(base.name).every(({ kind, fields }) => kind === "struct" && fields.every(isFixedField))
  );
}

const inStruct = "put the fields that belong together into a struct, and put when on the field of that struct";
