import type {
  AliasDefinition,
  EnumDefinition,
  SchemaDocument,
  StructDefinition,
  TypeDefinition,
  UnionDefinition,
} from "../schema/document.ts";
import { numberStep } from "./integers.ts";
import { lifetimeOf, PartLowering, type Surroundings, withAlias } from "./lower-parts.ts";
import { withoutUndefined } from "./lower-step.ts";
import type { Case, ChoiceStep, NamedType, NumberStep, SequenceStep, Step } from "./model.ts";
import { parseFieldType } from "./type-expression.ts";

/** The named types of a version, in the order of the schema. */
export function lowerNamedTypes(surroundings: Surroundings): NamedType[] {
  const definitions: SchemaDocument["types"] = surroundings.document.types;
  return Object.entries(definitions).flatMap(([name, definition]) => {
    const { isPresent, lifetime } = lifetimeOf(definition, 1, surroundings.version);
    if (!isPresent) return [];
    const type = withoutUndefined<NamedType>({
      name,
      doc: definition.doc.trim(),
      ...lifetime,
      ...lowerDefinition(surroundings, name, definition),
      example: definition.example,
      unit: "unit" in definition ? definition.unit : undefined,
      as: "as" in definition ? definition.as : undefined,
      reserved: "reserved" in definition ? definition.reserved : undefined,
    });
    return [type];
  });
}

function lowerDefinition(
  surroundings: Surroundings,
  name: string,
  definition: TypeDefinition,
): Pick<NamedType, "kind" | "step"> {
  if ("enum" in definition) return { kind: "enum", step: enumStep(surroundings, definition) };
  if ("union" in definition) return { kind: "union", step: unionStep(surroundings, name, definition) };
  if ("struct" in definition) return { kind: "struct", step: structStep(surroundings, definition) };
  return { kind: "alias", step: aliasStep(surroundings, definition) };
}

function aliasStep(surroundings: Surroundings, definition: AliasDefinition): Step {
  return withAlias(new PartLowering(surroundings).type(parseFieldType(definition.type).type), definition, surroundings);
}

function enumStep(surroundings: Surroundings, definition: EnumDefinition): NumberStep {
  const values = Object.entries(definition.values).map(([name, { tag, doc, ...written }]) => {
    const { isPresent, lifetime } = lifetimeOf(written, definition.since ?? 1, surroundings.version);
    return { isPresent, name: { number: tag, name, doc: doc.trim(), ...lifetime } };
  });
  const lacking = values.filter(({ isPresent }) => !isPresent).map(({ name }) => name.name);
  return withoutUndefined<NumberStep>({
    ...integer(surroundings, definition.enum),
    notation: definition.enum,
    value: "name",
    names: values.filter(({ isPresent }) => isPresent).map(({ name }) => name),
    lacking: lacking.length === 0 ? undefined : lacking,
    keepsUnknown: definition.unknown === "keep" ? true : undefined,
  });
}

function unionStep(surroundings: Surroundings, name: string, definition: UnionDefinition): ChoiceStep {
  const cases = Object.entries(definition.cases).map(([caseName, { tag, doc, fields, ...written }]) => {
    const { isPresent, lifetime } = lifetimeOf(written, definition.since ?? 1, surroundings.version);
    const type = { name: caseName, typeName: name + caseName, doc: doc.trim(), ...lifetime };
    const parts = isPresent ? new PartLowering(surroundings).fields(fields ?? {}, lifetime.since) : [];
    const one: Case = { is: [tag], step: { kind: "sequence", type, parts } };
    return { isPresent, caseName, one };
  });
  const lacking = cases.filter(({ isPresent }) => !isPresent).map(({ caseName }) => caseName);
  const { size } = definition;
  return withoutUndefined<ChoiceStep>({
    kind: "choice",
    by: { kind: "prefix", tag: { ...integer(surroundings, definition.union), notation: definition.union } },
    cases: cases.filter(({ isPresent }) => isPresent).map(({ one }) => one),
    lacking: lacking.length === 0 ? undefined : lacking,
    size: size === undefined ? undefined : sizeExtent(surroundings, size),
    keepsUnknown: definition.unknown === "keep" ? true : undefined,
  });
}

/** The length between the tag of a union and its case. */
function sizeExtent(surroundings: Surroundings, size: string): NonNullable<ChoiceStep["size"]> {
  const step = new PartLowering(surroundings).type(parseFieldType(`bytes<${size}>`).type);
  if (step.kind !== "bytes") throw new Error(`${size} is no length`);
  return step.extent;
}

function structStep(surroundings: Surroundings, definition: StructDefinition): SequenceStep {
  return { kind: "sequence", parts: new PartLowering(surroundings).fields(definition.struct, definition.since ?? 1) };
}

function integer({ orders }: Surroundings, name: string): NumberStep {
  const step = numberStep(name, orders);
  if (step === undefined) throw new Error(`${name} is no integer type`);
  return step;
}
