import type { Shape } from "./json-shapes.ts";

/** The names of the shapes that a shape refers to directly. */
export function namesIn(shape: Shape): readonly string[] {
  return shape.kind === "named" ? [shape.name] : shape.kind === "union" ? Object.values(shape.cases) : [];
}

/** The shapes directly inside a shape. */
export function shapesIn(shape: Shape): readonly Shape[] {
  if ("item" in shape) return [shape.item];
  if (shape.kind === "record") return shape.fields.map((field) => field.shape);
  if (shape.kind !== "choice") return [];
  return [...shape.cases.map((one) => one.shape), ...(shape.otherwise === undefined ? [] : [shape.otherwise])];
}
