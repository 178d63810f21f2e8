import { hasFormerRules } from "../../../wire/stored-rules.ts";
import type { ServiceDefinition, TableDefinition } from "../definition.ts";
import { structFields } from "../messages/struct-fields.ts";
import type { Row } from "./stored-table.ts";

/**
 * Returns a row with some fields changed. `undefined` keeps a field, and `null` clears it unless `null` is one of its
 * values.
 */
export function patched(row: Row, changes: Row, hasNull: (field: string) => boolean): Row {
  const changed: Record<string, unknown> = { ...row };
  for (const [field, value] of Object.entries(changes)) {
    // A decoded row has a property for each field. A misspelt one keeps its `null`, so that the encoder refuses it.
    const isCleared = value === null && !hasNull(field) && (Object.hasOwn(row, field) || hasFormerRules());
    if (value !== undefined) changed[field] = isCleared ? undefined : value;
  }
  return changed;
}

/** The fields of a table's rows that have a type such as `null<0, u32>`. */
export function nullableFields(definition: ServiceDefinition, { message }: TableDefinition): readonly string[] {
  return structFields(definition, message).flatMap(({ name, shape }) => (shape.kind === "nullable" ? name : []));
}
