/** The data by which the runtime converts values between a service's versions. Each has only the shapes that lead to such values. */
import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { recordsOf } from "../../../json/records.ts";
import { namesIn, shapesIn } from "../../../json/shape-search.ts";
import { jsonLines } from "../../../json-lines.ts";
import { baseOf } from "../../../model/measure.ts";
import type { Model, Part } from "../../../model/model.ts";
import { familyNamed } from "../../../model/service-model.ts";
import { propertiesOf } from "../../../plan/fields.ts";
import { literalOf } from "../../../plan/literals.ts";
import { shapesOf } from "../../../plan/shapes.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import { literalText } from "../schema-literals.ts";

type Shapes = Readonly<Record<string, Shape>>;

/** The `substitutes` of a service's definition, for enums with `olderAs`. */
export function substitutesOf(model: Model): { readonly since: number; readonly shapes: object } | undefined {
  let since = 0;
  const all = jsonShapes(model, (shape, step) => {
    const base = shape.kind === "enum" ? baseOf(step, model.all) : undefined;
    const values = base?.kind === "number" ? (base.names ?? []).filter((one) => one.olderAs !== undefined) : [];
    if (values.length === 0) return shape;
    since = Math.max(since, ...values.map((one) => one.since));
    const olderAs = Object.fromEntries(values.map((one) => [one.name, { since: one.since, name: one.olderAs }]));
    return Object.assign({}, shape, { olderAs });
  });
  const hasSubstitutes = (shape: Shape): boolean => "olderAs" in shape || shapesIn(shape).some(hasSubstitutes);
  const targets = Object.entries(all).flatMap(([name, shape]) => (hasSubstitutes(shape) ? name : []));
  const shapes = shapesTo(targets, all, model, ["result", "queryResult"]);
  return shapes && { since, shapes };
}

/**
 * The text of `Removals` in hawser/wire, if these families can have something that the short form has removed. `isHidden`
 * selects among the removed fields.
 */
export function removalsText(
  model: Model,
  document: SchemaDocument,
  families: readonly string[],
  isHidden: (part: Part) => boolean,
): string | undefined {
  const [values, declared] = [replacedValues(document), shapesOf(model.all)];
  const records = recordsOf(model.all).flatMap(({ typeName, step, family }) => {
    const fields = propertiesOf(step)
      .filter(isHidden)
      .flatMap(({ name, removed, default: value, step: own }) => {
        if (removed === undefined) return [];
        const text =
          value === undefined ? "undefined" : literalText(literalOf(value, declared.of(own, family), declared));
        return `${name}: { since: ${removed}, value: ${text} }`;
      });
    return fields.length === 0 ? [] : [[typeName, `${typeName}: { ${fields.join(", ")} }`] as const];
  });
  const shapes = shapesTo([...Object.keys(values), ...new Map(records).keys()], jsonShapes(model), model, families);
  const fields = records.flatMap(([name, text]) => (shapes?.[name] ? text : []));
  return (
    shapes &&
    `{\nfields: { ${fields.join(", ")} },\nvalues: ${JSON.stringify(values)},\nshapes: ${jsonLines(shapes, 120)},\n}`
  );
}

/** By enum and value. A value that no release has had is only of interest to `hawser dev`. */
export function replacedValues({ shortForm, types }: SchemaDocument): Readonly<Record<string, ReplacedValues>> {
  const enums = Object.entries(shortForm?.replacements ?? {}).flatMap(([type, all]) => {
    const values = Reflect.get(types[type] ?? {}, "values") ?? {};
    const removed = Object.entries(all).flatMap(([value, name]) => {
      const since: number | undefined = values[value]?.removed;
      return since === undefined ? [] : [[value, { since, name }]];
    });
    return removed.length === 0 ? [] : [[type, Object.fromEntries(removed)]];
  });
  return Object.fromEntries(enums);
}

type ReplacedValues = Readonly<Record<string, { readonly since: number; readonly name: string }>>;

/**
 * The shapes that lead from the families to the types `targets`; `undefined` if none does. With `hasLifetimes` their records
 * also list each field that some versions lack.
 */
export function shapesTo(
  targets: readonly string[],
  all: Shapes,
  model: Model,
  families: readonly string[],
  hasLifetimes = false,
): Shapes | undefined {
  const leading = new Set(targets);
  const leads = (shape: Shape): boolean =>
    "olderAs" in shape || namesIn(shape).some((name) => leading.has(name)) || shapesIn(shape).some(leads);
  for (let size = 0; size !== leading.size;) {
    size = leading.size;
    for (const [name, shape] of Object.entries(all)) if (leads(shape)) leading.add(name);
  }
  const pruned = (shape: Shape): Shape => {
    if (shape.kind === "union")
      return {
        kind: "union",
        cases: Object.fromEntries(Object.entries(shape.cases).filter(([, one]) => leading.has(one))),
      };
    if (shape.kind !== "record") return shape;
    const fields = shape.fields
      .filter((field) => field.decides || leads(field.shape) || (hasLifetimes && field.versions))
      .map(({ name, shape: inner, decides, versions }) => ({
        name,
        shape: inner,
        ...(decides && { decides }),
        ...(hasLifetimes && versions && { versions }),
      }));
    return { ...shape, fields };
  };

  // The names of families begin with a small letter, so no type has them.
  const shapes = new Map<string, Shape>();
  for (const family of families) {
    const name = familyNamed(model, family)?.typeName ?? "";
    if (leading.has(name)) shapes.set(family, { kind: "named", name });
  }
  const add = (shape: Shape): void => {
    for (const name of namesIn(shape)) if (leading.has(name)) shapes.set(name, pruned(all[name] as Shape));
    for (const inner of shapesIn(shape)) add(inner);
  };
  for (const shape of shapes.values()) add(shape);
  return shapes.size === 0 ? undefined : Object.fromEntries(shapes);
}
