import type {
  AliasDefinition,
  EnumDefinition,
  SchemaDocument,
  StructDefinition,
  TypeDefinition,
  UnionDefinition,
} from "../schema/document.ts";
import { withHistory } from "./earlier-steps.ts";
import { numberStep } from "./integers.ts";
import { type LoweringContext, lifetimeOf, outerPartsOf, PartLowering, unitOf, withAlias } from "./lower-parts.ts";
import { withoutUndefined } from "./lower-step.ts";
import type { Case, ChoiceStep, NamedType, NumberStep, SequenceStep, Step } from "./model.ts";
import { namesIn } from "./recursion.ts";
import { parseFieldType } from "./type-expression.ts";

/** The named types of a version, in the order of the schema. */
export function lowerNamedTypes(context: LoweringContext): NamedType[] {
  const definitions: SchemaDocument["types"] = context.document.types;
  const types = Object.entries(definitions).flatMap(([name, definition]) => {
    const unchanged = context.unchanged?.type(name);
    if (unchanged !== undefined) return [unchanged];
    const { isPresent, lifetime } = lifetimeOf(definition, 1, context.version);
    if (!isPresent) return [];
    const type = withoutUndefined<NamedType>({
      name,
      doc: definition.doc.trim(),
      ...lifetime,
      ...lowerDefinition(context, name, definition),
      example: definition.example,
      unit: "type" in definition ? unitOf(definition, context) : undefined,
      as: "as" in definition ? definition.as : undefined,
      reserved: "reserved" in definition ? definition.reserved : undefined,
      depth: "depth" in definition ? definition.depth : undefined,
      outer: outerPartsOf(name, context),
    });
    return [type];
  });
  return types.length === Object.keys(definitions).length ? types : withoutIncomplete(types);
}

/**
 * Drops the types that contain a type which this version lacks. Rule V008 ensures that no message of the version uses
 * them.
 */
function withoutIncomplete(types: NamedType[]): NamedType[] {
  const names = new Set(types.map(({ name }) => name));
  const complete = types.filter(({ step }) => namesIn(step).every((name) => names.has(name)));
  return complete.length === types.length ? types : withoutIncomplete(complete);
}

function lowerDefinition(
  context: LoweringContext,
  name: string,
  definition: TypeDefinition,
): Pick<NamedType, "kind" | "step" | "earlier"> {
  if ("enum" in definition) return { kind: "enum", step: enumStep(context, definition) };
  if ("union" in definition) return { kind: "union", step: unionStep(context, name, definition) };
  if ("struct" in definition) return { kind: "struct", step: structStep(context, name, definition) };
  return { kind: "alias", ...withHistory(definition, context.version, (form) => aliasStep(context, name, form)) };
}

function loweringOf(context: LoweringContext, type: string): PartLowering {
  return new PartLowering(context, { outer: outerPartsOf(type, context) });
}

function aliasStep(context: LoweringContext, name: string, definition: AliasDefinition): Step {
  return withAlias(loweringOf(context, name).type(parseFieldType(definition.type).type), definition, context);
}

function enumStep(context: LoweringContext, definition: EnumDefinition): NumberStep {
  const values = Object.entries(definition.values).map(([name, { tag, doc, olderAs, ...written }]) => {
    const { isPresent, lifetime } = lifetimeOf(written, definition.since ?? 1, context.version);
    return { isPresent, name: { number: tag, name, doc: doc.trim(), ...lifetime, ...(olderAs && { olderAs }) } };
  });
  const lacking = values.filter(({ isPresent }) => !isPresent).map(({ name }) => name.name);
  return withoutUndefined<NumberStep>({
    ...integer(context, definition.enum),
    notation: definition.enum,
    value: "name",
    names: values.filter(({ isPresent }) => isPresent).map(({ name }) => name),
    lacking: lacking.length === 0 ? undefined : lacking,
    keepsUnknown: definition.unknown === "keep" ? true : undefined,
  });
}

function unionStep(context: LoweringContext, name: string, definition: UnionDefinition): ChoiceStep {
  const cases = Object.entries(definition.cases).map(([caseName, { tag, doc, fields, ...written }]) => {
    const { isPresent, lifetime } = lifetimeOf(written, definition.since ?? 1, context.version);
    const type = { name: caseName, typeName: name + caseName, doc: doc.trim(), ...lifetime };
    const parts = isPresent ? loweringOf(context, name).fields(fields ?? {}, lifetime.since) : [];
    const one: Case = { is: [tag], step: { kind: "sequence", type, parts } };
    return { isPresent, caseName, one };
  });
  const lacking = cases.filter(({ isPresent }) => !isPresent).map(({ caseName }) => caseName);
  const { size } = definition;
  return withoutUndefined<ChoiceStep>({
    kind: "choice",
    by: { kind: "prefix", tag: { ...integer(context, definition.union), notation: definition.union } },
    cases: cases.filter(({ isPresent }) => isPresent).map(({ one }) => one),
    lacking: lacking.length === 0 ? undefined : lacking,
    size: size === undefined ? undefined : sizeExtent(context, size),
    keepsInvalid: definition.invalid === "keep" ? true : undefined,
    keepsUnknown: definition.unknown === "keep" ? true : undefined,
  });
}

/** The length between the tag of a union and its case. */
function sizeExtent(context: LoweringContext, size: string): NonNullable<ChoiceStep["size"]> {
  const step = new PartLowering(context).type(parseFieldType(`bytes<${size}>`).type);
  if (step.kind !== "bytes") throw new Error(`${size} is not a length`);
  return step.extent;
}

function structStep(context: LoweringContext, name: string, definition: StructDefinition): SequenceStep {
  return { kind: "sequence", parts: loweringOf(context, name).fields(definition.struct, definition.since ?? 1) };
}

function integer({ endianness }: LoweringContext, name: string): NumberStep {
  const step = numberStep(name, endianness);
  if (step === undefined) throw new Error(`${name} is not an integer type`);
  return step;
}
