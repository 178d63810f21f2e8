import type { JsonRecordShape, JsonShape, JsonShapes } from "../wire/json/shapes.ts";
import type { ServiceDefinition, TableDefinition } from "./definition.ts";
import type { Row } from "./stored-table.ts";

/**
 * Returns a row with some fields changed. `undefined` keeps a field, and `null` clears it unless `null` is one of its
 * values.
 */
export function patched(row: Row, changes: Row, hasNull: (field: string) => boolean): Row {
  const changed: Record<string, unknown> = { ...row };
  for (const [field, value] of Object.entries(changes))
    if (value !== undefined) changed[field] = value === null && !hasNull(field) ? undefined : value;
  return changed;
}

/** The fields of a table's rows that have a type such as `null<0, u32>`. */
export function nullableFields({ catalog }: ServiceDefinition, { message }: TableDefinition): readonly string[] {
  const shapes: JsonShapes = JSON.parse(catalog?.json ?? "{}");
  const resolved = (shape?: JsonShape): JsonShape | undefined =>
    shape?.kind === "named" ? resolved(shapes[shape.name]) : shape;
  const fieldsOf = (shape?: JsonShape) => (resolved(shape) as JsonRecordShape | undefined)?.fields ?? [];
  const fields = fieldsOf(fieldsOf(shapes[message])[0]?.shape);
  return fields.flatMap(({ name, shape }) => (resolved(shape)?.kind === "nullable" ? name : []));
}
