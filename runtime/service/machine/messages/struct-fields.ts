import type { JsonField, JsonRecordShape, JsonShape, JsonShapes } from "../../../wire/json/shapes.ts";
import type { ServiceDefinition } from "../definition.ts";

/** The fields of the struct that a message wraps, such as a row or the claims. Named shapes are resolved. */
export function structFields({ catalog }: ServiceDefinition, message: string): readonly JsonField[] {
  const shapes: JsonShapes = JSON.parse(catalog.json);
  const resolved = (shape: JsonShape): JsonShape =>
    shape.kind === "named" ? resolved(shapes[shape.name] as JsonShape) : shape;
  const fieldsOf = (shape?: JsonShape) => (shape && (resolved(shape) as JsonRecordShape).fields) ?? [];
  return fieldsOf(fieldsOf(shapes[message])[0]?.shape).map((field) => ({ ...field, shape: resolved(field.shape) }));
}
