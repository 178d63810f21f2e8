import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { namesIn, shapesIn } from "../../../json/shape-search.ts";
import type { Model } from "../../../model/model.ts";

type Lifetime = readonly [since: number, removed: number];

/** For each message of a family that has a removed field at any depth: the versions that have each such field. */
export function removedFieldsOf(model: Model, familyType: string): Readonly<Record<string, readonly Lifetime[]>> {
  const shapes = jsonShapes(model);
  const family = shapes[familyType];
  const messages = Object.entries(family?.kind === "union" ? family.cases : {}).flatMap(([message, type]) => {
    const [lifetimes, used] = [new Map<string, Lifetime>(), new Set([type])];
    const visit = (shape: Shape): void => {
      for (const { versions: { since = 1, removed = 0 } = {} } of shape.kind === "record" ? shape.fields : [])
        if (removed > 0) lifetimes.set(`${since} ${removed}`, [since, removed]);
      for (const name of namesIn(shape)) used.add(name);
      for (const inner of shapesIn(shape)) visit(inner);
    };
    for (const name of used) visit(shapes[name] as Shape);
    return lifetimes.size === 0 ? [] : [[message, [...lifetimes.values()]]];
  });
  return Object.fromEntries(messages);
}
