import type { Scaling } from "../../../codegen/model/model.ts";
import {
  type AnnotatedField,
  type AnnotatedShape,
  resolved,
} from "../../../runtime/service/machine/inspection/row-shapes.ts";
import type { JsonShape } from "../../../runtime/wire/json/shapes.ts";
import { isInVersion } from "../../../runtime/wire/json/versions.ts";
import type { TableShape } from "../table-shape.ts";

/** A field of a row, as far as its cells need to know it. The service checks ranges, patterns and nested values. */
export interface Column {
  readonly name: string;
  readonly formerNames: readonly string[];
  /** A `token` is a string in JSON that never has spaces around it, such as a UUID. */
  readonly kind: "text" | "token" | "boolean" | "integer" | "bigint" | "float" | "enum" | "json";
  /** What an empty cell means. `conditional` is absent, unless the row's other fields demand a value. */
  readonly empty: "text" | "absent" | "conditional" | "null" | "refused";
  /** Whether a file may lack the column. */
  readonly mayBeLeftOut: boolean;
  /** The releases in which an empty cell does not mean that the field is absent, although `empty` says so. */
  readonly requiredIn: readonly number[];
  readonly isRemoved: boolean;
  /** The shape of a value other than null. */
  readonly shape: AnnotatedShape;
  readonly scaling: Scaling | undefined;
  readonly table: TableShape;
}

/** One column for each field that any version has. `version` is that of the rows. */
export function columnsOf(table: TableShape, version: number): readonly Column[] {
  return table.row.fields.map((field) => columnOf(field, table, version));
}

export function columnOf(field: AnnotatedField, table: TableShape, version = 1): Column {
  const { name, isOptional = false, versions = { since: 1 } } = field;
  const outer: AnnotatedShape & { readonly scaling?: Scaling } = resolved(field.shape, table.shapes);
  const isNullable = outer.kind === "nullable";
  const shape = isNullable ? resolved(outer.item, table.shapes) : outer;
  const emptyMeaning = (): Column["empty"] => {
    const isStored = isInVersion(versions, version);
    if (isOptional) return field.conditionalDefault !== undefined && isStored ? "conditional" : "absent";
    if (isNullable) return "null";
    if (shape.kind === "text" || shape.kind === "bytes") return "text";
    // A default is for rows from before the field. It must not replace a value that somebody forgot.
    return isStored || field.default === undefined ? "refused" : "absent";
  };
  return {
    name,
    formerNames: versions.formerNames?.map((former) => former.name) ?? [],
    // A cell has only one way to be empty, so JSON tells null from absent.
    kind: isNullable && isOptional ? "json" : KINDS[shape.kind],
    empty: emptyMeaning(),
    mayBeLeftOut: isOptional || isNullable || field.default !== undefined,
    requiredIn: field.requiredIn ?? [],
    isRemoved: (versions.removed ?? Infinity) <= version,
    shape,
    scaling: outer.scaling,
    table,
  };
}

/** The column for an empty cell in a row of this release. */
export function columnIn(release: number | undefined, column: Column): Column {
  if (release === undefined || !column.requiredIn.includes(release)) return column;
  const { kind } = column.shape;
  return { ...column, empty: kind === "text" || kind === "bytes" ? "text" : "refused" };
}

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
