/**
 * JSON lines and raw CSV have no mark that hawser has exported them, and earlier releases import them without options. So a
 * doubtful value only gets a warning if its file has exactly the form of an export. Another program can write that form
 * too, which is why a strict service refuses such a value all the same.
 */
import { resolved } from "../../runtime/service/inspection/row-shapes.ts";
import type { JsonField } from "../../runtime/wire/json/shapes.ts";
import type { TableShape } from "./table-shape.ts";

/** Whether an export of JSON lines can have this line. `json` is its parsed value. */
export function isExportedLine(text: string, json: object, table: TableShape): boolean {
  const fields = fieldsInOrder(Object.keys(json), table);
  if (fields === undefined) return false;
  // An export leaves an absent value out.
  const hasStrayNull = Object.values(json).some(
    (value, at) => value === null && resolved((fields[at] as JsonField).shape, table.shapes).kind !== "nullable",
  );
  const withoutStrings = text.replace(/\\./g, "").replace(/"[^"]*"/g, "");
  return !hasStrayNull && !/\s/.test(withoutStrings);
}

/** Whether these can be all columns of an export, which may come from an earlier version of the service. */
export function areExportedColumns(names: readonly string[], table: TableShape): boolean {
  const fields = fieldsInOrder(names, table);
  if (fields === undefined) return false;
  const version = Math.max(1, ...fields.map(({ versions }) => versions?.since ?? 1));
  const mayBeMissing = ({ versions }: JsonField) => (versions?.since ?? 1) > version || versions?.removed !== undefined;
  return table.row.fields.every((field) => fields.includes(field) || mayBeMissing(field));
}

/** The fields with these current or former names; `undefined` unless the names have the schema's spelling and order. */
function fieldsInOrder(names: readonly string[], { row }: TableShape): readonly JsonField[] | undefined {
  const found: JsonField[] = [];
  for (const field of row.fields) {
    const name = names[found.length];
    if (field.name === name || field.versions?.formerNames?.some((former) => former.name === name)) found.push(field);
  }
  return found.length === names.length ? found : undefined;
}
