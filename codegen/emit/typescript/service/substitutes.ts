import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { namesIn, shapesIn } from "../../../json/shape-search.ts";
import { baseOf } from "../../../model/measure.ts";
import type { Model } from "../../../model/model.ts";
import { familyNamed } from "../../../model/service-model.ts";

/** The `substitutes` of a service's definition: the shapes that lead from answers to enums with `olderAs`. */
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
  if (since === 0) return undefined;

  const leading = new Set<string>();
  const leads = (shape: Shape): boolean =>
    "olderAs" in shape || namesIn(shape).some((name) => leading.has(name)) || shapesIn(shape).some(leads);
  for (let size = -1; size !== leading.size; ) {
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
      .filter((field) => field.decides || leads(field.shape))
      .map(({ name, shape: inner, decides }) => ({ name, shape: inner, ...(decides && { decides }) }));
    return { ...shape, fields };
  };

  // The names of families begin with a small letter, so no type has them.
  const shapes = new Map<string, Shape>();
  for (const family of ["result", "queryResult"]) {
    const name = familyNamed(model, family)?.typeName ?? "";
    if (leading.has(name)) shapes.set(family, { kind: "named", name });
  }
  const add = (shape: Shape): void => {
    for (const name of namesIn(shape)) if (leading.has(name)) shapes.set(name, pruned(all[name] as Shape));
    for (const inner of shapesIn(shape)) add(inner);
  };
  for (const shape of shapes.values()) add(shape);
  return shapes.size === 0 ? undefined : { since, shapes: Object.fromEntries(shapes) };
}
