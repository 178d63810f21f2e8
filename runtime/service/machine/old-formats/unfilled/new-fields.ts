import type { JsonField, JsonShape, JsonShapes } from "../../../../wire/json/shapes.ts";
import { fieldsIn } from "../../inspection/row-shapes.ts";

/** The fields that a release adds to a shape, at any depth. */
export function fieldsAddedTo(shape: JsonShape, shapes: JsonShapes, release: number): readonly JsonField[] {
  const isAdded = ({ versions }: JsonField) => versions?.since === release;
  return fieldsIn(shape, shapes, isAdded).filter(isAdded);
}

/** Replaces some fields of decoded values by getters, because only a getter shows whether a handler uses a field. */
export interface FieldTrap {
  readonly shapes: JsonShapes;
  readonly fields: ReadonlySet<JsonField>;
  read(field: string): unknown;
}

export function trapFields(value: unknown, shape: JsonShape | undefined, trap: FieldTrap): void {
  if (shape === undefined || typeof value !== "object" || value === null) return;
  switch (shape.kind) {
    case "named":
      trapFields(value, trap.shapes[shape.name], trap);
      return;
    case "union":
      trapFields(value, trap.shapes[shape.cases[Reflect.get(value, "type")] ?? ""], trap);
      return;
    case "nullable":
      trapFields(value, shape.item, trap);
      return;
    case "list":
    case "map":
      for (const item of Object.values(value)) trapFields(item, shape.item, trap);
      return;
    case "record":
      for (const field of shape.fields) {
        if (trap.fields.has(field)) trapField(value, field.name, trap);
        else trapFields(Reflect.get(value, field.name), field.shape, trap);
      }
  }
}

/** What an encoder gets for a field that a migration has yet to fill. */
export const UNFILLED: unique symbol = Symbol("unfilled");

export function hasUnfilled(answer: unknown): boolean {
  // The loop also visits what it adds to the set, and visits each value once, because an invalid answer can contain itself.
  const values = new Set([answer]);
  for (const value of values) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) continue;
    for (const inner of Object.values(value)) values.add(inner);
  }
  return values.has(UNFILLED);
}

function trapField(record: object, name: string, trap: FieldTrap): void {
  Object.defineProperty(record, name, {
    enumerable: true,
    configurable: true,
    get: () => trap.read(name),
    set: (value) => Object.defineProperty(record, name, { value, writable: true, enumerable: true }),
  });
}
