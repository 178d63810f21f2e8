import { measureOf } from "../../../codegen/interpret/number-meaning.ts";
import { jsonShapes } from "../../../codegen/json/json-shapes.ts";
import { baseOf } from "../../../codegen/model/measure.ts";
import { isShortForm } from "../../../runtime/service/layouts.ts";
import type { JsonField, JsonRecordShape, JsonShape, JsonShapes } from "../../../runtime/wire/json/shapes.ts";
import { CommandError } from "../../command.ts";
import { storedModel } from "../stored-schema.ts";
import type { Column } from "./cells.ts";

/**
 * One column for each field of a table's rows. `schema` is as a store keeps it. In the short form, the rows of a `version` lack the
 * fields that were removed up to it. Throws a CommandError.
 */
export async function columnsOf(schema: string | undefined, table: string, version = 0): Promise<readonly Column[]> {
  if (schema === undefined)
    throw new CommandError("the server runs an earlier hawser, which does not report the types that CSV needs");
  const model = await storedModel({ schema });
  const tables = model.tables ?? {};
  const row = Object.hasOwn(tables, table) ? tables[table]?.row : undefined;
  if (row === undefined)
    throw new CommandError(`the service has no table '${table}', only ${Object.keys(tables).join(", ")}`);
  const shapes: JsonShapes = jsonShapes(model, (shape, step) => {
    const { as, unit = "" } = measureOf(step, model.all);
    const base = baseOf(step, model.all);
    const scaled = base.kind === "number" && base.scaling ? { ...shape, scaling: base.scaling } : shape;
    return as === "instant" ? { ...scaled, instantDigits: FRACTION_DIGITS[unit] } : scaled;
  });
  const resolved = (shape: JsonShape): JsonShape & Partial<Pick<Column, "instantDigits" | "scaling">> =>
    shape.kind === "named" ? resolved(shapes[shape.name] as JsonShape) : shape;
  const columnOf = (field: JsonField): Column => {
    const outer = resolved(field.shape);
    const isNullable = outer.kind === "nullable";
    const shape = isNullable ? resolved(outer.item) : outer;
    const isOptional = field.isOptional === true;
    const mayBeLeftOut = isOptional || field.default !== undefined;
    // A cell has only one way to be empty, so JSON tells null from absent.
    const kind = isNullable && isOptional ? "json" : KINDS[shape.kind];
    const isText = shape.kind === "text" || shape.kind === "bytes";
    const withoutValue = mayBeLeftOut ? "absent" : "refused";
    return {
      name: field.name,
      kind,
      empty: isOptional ? "absent" : isNullable ? "null" : isText ? "text" : withoutValue,
      mayBeLeftOut: mayBeLeftOut || isNullable,
      names: shape.kind === "enum" ? shape.names : [],
      instantDigits: kind === "integer" || kind === "bigint" ? outer.instantDigits : undefined,
      scaling: outer.scaling,
    };
  };
  const { fields } = resolved({ kind: "named", name: row }) as JsonRecordShape;
  return fields
    .filter(({ versions }) => !isShortForm(schema) || (versions?.removed ?? Infinity) > version)
    .map(columnOf);
}

const FRACTION_DIGITS: Readonly<Record<string, number>> = { s: 0, ms: 3, us: 6, ns: 9 };

const KINDS: Readonly<Record<JsonShape["kind"], Column["kind"]>> = {
  text: "text",
  bytes: "token",
  uuid: "token",
  ipv4: "token",
  ipv6: "token",
  boolean: "boolean",
  integer: "integer",
  bigint: "bigint",
  float: "float",
  enum: "enum",
  nullable: "json",
  list: "json",
  map: "json",
  record: "json",
  union: "json",
  choice: "json",
  named: "json",
  own: "json",
};
