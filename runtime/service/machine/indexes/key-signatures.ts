import { createHash } from "node:crypto";
import type { JsonRecordShape } from "../../../wire/json/shapes.ts";
import { isConverted, type KeyField, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import type { Layout } from "../upgrades/layouts.ts";

/**
 * Describes how this code computes keys from the stored bytes of a table's rows. A tree on disk is right for any code that
 * gives it the same signature. A signature has no names, and covers only the versions that have rows, so neither a rename nor
 * another release changes it.
 */
export class KeySignatures {
  readonly #definition: ServiceDefinition;
  readonly #table: TableDefinition;
  readonly #program: () => string;
  /** `undefined` for a system table, which the catalog does not describe. */
  readonly #row: { readonly name: string; readonly shape: JsonRecordShape } | undefined;

  /** `program` identifies all code of the process, because a conversion can call any of it. */
  constructor(definition: ServiceDefinition, table: TableDefinition, program: () => string) {
    const shapes = stateJsonOf(definition).shapes;
    this.#definition = definition;
    this.#table = table;
    this.#program = program;
    let shape = (shapes[table.message] as JsonRecordShape | undefined)?.fields[0]?.shape;
    let name = "";
    while (shape?.kind === "named") {
      name = shape.name;
      shape = shapes[name];
    }
    this.#row = shape?.kind === "record" ? { name, shape } : undefined;
  }

  of(fields: readonly KeyField[], versions: Iterable<number>): string {
    const ascending = [...versions].sort((a, b) => a - b);
    const parts = fields.map((field) => [field.kind, ascending.map((version) => this.#sourceOf(field, version))]);
    return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  }

  /** Where a row of this version gets the field's value from. */
  #sourceOf(field: KeyField, version: number): unknown {
    const { catalog, conversionPlan, conversions } = this.#definition;
    const layout = catalog.layouts.find(
      (each) => each.kind === "row" && each.name === this.#table.name && each.version === version,
    );
    const shape = this.#row?.shape.fields.find(({ name }) => name === field.name);
    const later = conversionPlan?.converted.filter(({ since }) => since > version) ?? [];
    const isComputed = later.some(({ record, to }) => record === this.#row?.name && to.includes(field.name));
    if (layout === undefined || shape === undefined || isComputed)
      return { field, program: this.#program(), functions: later.map(({ via }) => conversions?.sourceOfUp(via)) };
    const replaced = this.#replacedValues(field, version);
    const stored = storedValue(layout, field);
    if (stored !== undefined) return { stored, replaced, otherwise: fallbackOf(field, shape.conditionalDefault?.text) };
    const { removed = Number.POSITIVE_INFINITY, defaultBefore = Number.POSITIVE_INFINITY } = shape.versions ?? {};
    const fallback = fallbackOf(field, shape.default ?? shape.conditionalDefault?.text);
    return { fallback, replaced, isRemoved: removed <= version, isOptional: defaultBefore <= version };
  }

  /** A conversion of any field of a row also replaces the enum values that were removed until then. */
  #replacedValues(field: KeyField, version: number): readonly unknown[] {
    if (field.kind !== "enum") return [];
    const removed = Object.values(this.#definition.removals?.values ?? {}).flatMap((values) => Object.entries(values));
    return removed
      .filter(([value, { since }]) => Object.hasOwn(field.tags, value) && version < since)
      .filter(([, { since }]) => isConverted(this.#definition, "row", this.#table.message, since - 1))
      .map(([value, { name }]) => [field.tags[value], field.tags[name]]);
  }
}

/** The field's position among the row's values, and its forms. `undefined` if the layout lacks the field. */
function storedValue(layout: Layout, field: KeyField): unknown {
  const position = layout.values
    .filter(([, form]) => !form.startsWith("case "))
    .findIndex(([path]) => path === field.name);
  return position < 0 ? undefined : [position, formsAt(layout, field.name, field)];
}

/** A key has only scalars, so the contents of a value are an optional's inner value and an enum's cases. */
function formsAt(layout: Layout, start: string, field: KeyField): readonly unknown[] {
  return layout.values.flatMap(([path, form]): readonly unknown[] => {
    if (!path.startsWith(start) || /^\w/.test(path.slice(start.length))) return [];
    if (form.startsWith("like ")) return formsAt(layout, form.slice("like ".length), field);
    const isCase = form.startsWith("case ") && field.kind === "enum";
    return [isCase ? [form, field.tags[path.slice(path.lastIndexOf("=") + 1)]] : form];
  });
}

/** An enum sorts by its tags, whatever their names are. */
function fallbackOf(field: KeyField, json: string | undefined): unknown {
  return field.kind === "enum" && json !== undefined ? (field.tags[JSON.parse(json)] ?? json) : json;
}
