import { headerFields } from "../../plan/header-fields.ts";
import type { FieldDeclaration, UnionDeclaration } from "../../plan/shapes.ts";
import { free, goName } from "./names.ts";
import type { GoTypes } from "./value-types.ts";

/** A method of a family's interface that returns a field of the header. */
export interface Accessor {
  readonly method: string;
  readonly field: FieldDeclaration;
  /** The type of its result. A field in which nil stands for the default gives that default. */
  readonly type: string;
}

export function accessorsOf(union: UnionDeclaration, types: GoTypes): readonly Accessor[] {
  // `UnknownCase` has no header.
  if (union.isOpen) return [];
  // A struct cannot have a field and a method of one name. The field keeps it, because programs already use that.
  const taken = new Set(
    union.variants.flatMap(({ record }) => record.fields.map(({ name }) => types.field(record, name))),
  );
  return headerFields(union).map((field) => ({
    method: free(`Get${goName(field.name)}`, taken),
    field,
    type: types.text(field.isWrapped ? types.shapes.inside(field.shape) : field.shape),
  }));
}
