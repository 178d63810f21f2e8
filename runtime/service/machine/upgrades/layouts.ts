import { historyIn } from "../../../shared/release/history.ts";
import type { Renames } from "../../../shared/release/pair-values.ts";
import { treeOf, type Value } from "../../../shared/release/value-tree.ts";

/** The description of its schema that a store saves. `hawser generate` writes it to `catalog.ts`. */
export interface ServiceCatalog {
  /** The whole schema in the schema language, with its imports and without its docs. */
  readonly schema: string;
  /** The `JsonShapes` of `RowMessage`, `WorkMessage`, `WorkResultMessage` and `CallerClaimsMessage` as JSON, as far as the schema has these families. */
  readonly json: string;
  readonly layouts: readonly Layout[];
  /** The layouts of the commands, which the log stores. A tool that only reads a store leaves them out. */
  readonly commands?: readonly Omit<Layout, "kind">[] | undefined;
  /** Only in the short form, which records each rename. The store does not keep it. */
  readonly renames?: Renames;
}

/** Whether the `schema` of a catalog comes from the short form. */
export function isShortForm(schema: string): boolean {
  return historyIn(schema).shortForm !== undefined;
}

/** How a row, a job, a job's result or the key of a timer is stored. */
export interface Layout {
  readonly kind: "row" | "work" | "workResult" | "timer";
  /**
   * The tag in decimal, or the name of a timer. A tag that is a text stays as it is. The message of all unlisted tags has `*`, and one
   * without a tag has the empty text.
   */
  readonly id: string;
  /** The name of the table, message or timer. */
  readonly name: string;
  /** The version of the schema. A timer has 0, because its key is the same in all versions. */
  readonly version: number;
  /**
   * The values in the order of their bytes, such as `["address.zip", "u32be"]`. The contents of a value follow it, and their paths begin
   * with its path: `items[]` for elements, `note?` for an optional value, and `state=Open` with the form `case 1` for a case. The form
   * `like PATH` stands for the form and the contents of an earlier value.
   */
  readonly values: readonly (readonly [path: string, form: string])[];
}

/** The names of the fields in which `other` has a value or a case that `own` lacks. A part without a name gives the empty text. */
export function fieldsLacking(other: Layout, own: Layout): readonly string[] {
  const ownFields = treeOf(own).contents;
  const isHeld = (value: Value, among: readonly Value[], compared: Map<Value, Set<Value>>): boolean => {
    const namesake = among.find(({ name }) => name === value.name);
    if (namesake === undefined) return false;
    // Skips pairs that were already compared, because a type can contain itself.
    const partners = compared.get(value) ?? new Set();
    if (partners.has(namesake)) return true;
    compared.set(value, partners.add(namesake));
    return value.contents.every((inner) => isHeld(inner, namesake.contents, compared));
  };
  return treeOf(other).contents.flatMap((field) =>
    isHeld(field, ownFields, new Map()) ? [] : [field.name.replace(/\W.*/, "")],
  );
}
