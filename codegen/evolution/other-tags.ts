import { conditionOf, valuesOfCases } from "../model/conditions.ts";
import type { VersionModel } from "../model/model.ts";
import type { FieldDefinition, SchemaDocument } from "../schema/document.ts";

/** Tags by the name of their type, and then by the name of their value or case. */
export type TagsByType = Readonly<Record<string, Readonly<Record<string, number>>>>;

/**
 * Collects the tags of the enum values and cases that a version lacks, but names in a `when`, in `cases` or in a default.
 * The version depends on these tags, although only a draft may define them.
 */
export class OtherTags {
  readonly #types: SchemaDocument["types"];
  readonly #found = new Map<string, Map<string, number>>();
  readonly #listed = new Set<unknown>();

  constructor({ types }: SchemaDocument) {
    this.#types = types;
  }

  /** Records the tag of a value or case that the version lacks, and returns it. */
  add(type: string, name: string): number | undefined {
    const definition = this.#types[type];
    if (definition === undefined) return undefined;
    const members = "enum" in definition ? definition.values : "union" in definition ? definition.cases : {};
    const tag = members[name]?.tag;
    if (tag !== undefined) this.#found.set(type, new Map(this.#found.get(type)).set(name, tag));
    return tag;
  }

  /** Notes the names in `when` and `cases`. An unrelated enum's value of such a name is recorded too, but changes no digest. */
  addListed({ when, cases }: Pick<FieldDefinition, "when" | "cases">): void {
    const names = when === undefined ? [] : (conditionOf(when).values?.plains ?? []);
    for (const name of [...names, ...valuesOfCases(cases).plains]) this.#listed.add(name);
  }

  /** Returns `undefined` if there are no tags. */
  finish({ types }: VersionModel): TagsByType | undefined {
    for (const { name: type, step } of types) {
      // Without `unknown: keep`, no frame of the version has such a number.
      if (step.kind !== "number" || !step.keepsUnknown) continue;
      for (const name of step.lacking ?? []) if (this.#listed.has(name)) this.add(type, name);
    }
    if (this.#found.size === 0) return undefined;
    return sortedRecord(Array.from(this.#found, ([type, tags]) => [type, sortedRecord([...tags])]));
  }
}

function sortedRecord<Value>(entries: readonly (readonly [string, Value])[]): Record<string, Value> {
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
