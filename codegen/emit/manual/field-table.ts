import { typeNamed } from "../../model/measure.ts";
import type { Lifetime, Part, Step } from "../../model/model.ts";
import { anchorWithin } from "./anchors.ts";
import { code, type Lines, type Phrase, type Row, type Table } from "./block.ts";
import type { ManualSource } from "./manual-source.ts";
import { roleLines } from "./part-roles.ts";
import { proseLines } from "./prose.ts";
import { docOfType, fieldLimits, lifetimeLines, scalingLines, typeLines, withoutOptional } from "./type-facts.ts";

/** A message, struct or case. `around` has all parts that its fields can depend on. */
export interface FieldOwner extends Lifetime {
  readonly fields: readonly Part[];
  readonly around?: readonly Part[];
}

/** The fields of a message, struct or case, with their types, limits, versions and meaning. */
export function fieldTable(name: string, anchor: string, owner: FieldOwner, source: ManualSource): Table {
  return {
    kind: "table",
    caption: `Fields of ${name}`,
    columns: ["Field", "Type", "Limits and versions", "Meaning"],
    rows: owner.fields.map((field) => fieldRow(anchor, field, owner, source)),
    layout: "definitions",
  };
}

export function fieldRow(anchor: string, field: Part, owner: FieldOwner, source: ManualSource): Row {
  const { name = "" } = field;
  const siblings = owner.around ?? owner.fields;
  const rules = [
    ...roleLines(field, siblings, source),
    ...scalingLines(field.step, source),
    ...fieldLimits(field, source),
    ...unitLines(field, source),
    ...lifetimeLines(field, owner, source),
  ];
  return {
    id: anchorWithin(anchor, name),
    depth: 0,
    cells: [[[code(name)]], typeLines(field, siblings, source), rules, meaningOf(field, source)],
  };
}

/** The field's own doc, or else the doc of its type. */
function meaningOf({ doc, step }: Part, source: ManualSource): Lines {
  return proseLines(doc ?? docOfType(step, source));
}

function unitLines({ unit, step }: Part, source: ManualSource): Phrase[] {
  const found = unit ?? unitOf(withoutOptional(step), source);
  return found === undefined ? [] : [[`in ${unitName(found)}`]];
}

/** The unit of a type, from its nearest named type that has one. */
function unitOf(step: Step, source: ManualSource): string | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, source.model.all);
  return type.kind === "alias" ? (type.unit ?? unitOf(type.step, source)) : undefined;
}

export function unitName(unit: string): string {
  return timeUnits.get(unit) ?? unit;
}

const timeUnits: ReadonlyMap<string, string> = new Map([
  ["ns", "nanoseconds"],
  ["us", "microseconds"],
  ["ms", "milliseconds"],
  ["s", "seconds"],
]);
