import { measureOf } from "../interpret/number-meaning.ts";
import { baseOf } from "../model/measure.ts";
import type { Model } from "../model/model.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { inferredPresentation } from "../schema/short/presentation.ts";
import { jsonShapes, type Shape } from "./json-shapes.ts";

/** The shapes with what imports, exports and the admin page need in addition. runtime/service/row-shapes.ts reads them. */
export function annotatedShapes(model: Model, document: SchemaDocument): Readonly<Record<string, Shape>> {
  const { shortForm } = document;
  const { timeUnits = {} } = shortForm ? (shortForm.presentation ?? inferredPresentation(document)) : {};
  const shapes = jsonShapes(model, (shape, step) => {
    const { as, unit = "" } = measureOf(step, model.all);
    const base = baseOf(step, model.all);
    if (base.kind === "number" && base.scaling) return { ...shape, scaling: base.scaling };
    return as === "instant" ? asTime(shape, { unit, isExportedAsText: true }) : shape;
  });
  const withShortTimes = (shape: Shape, path: string) => {
    const unit = timeUnits[path];
    return unit === undefined ? shape : asTime(shape, { unit, ...(!shortForm?.presentation && { isInferred: true }) });
  };
  const annotated = Object.entries(shapes).map(([name, shape]) => {
    if (shape.kind !== "record") return [name, withShortTimes(shape, name)];
    const fields = shape.fields.map((field) => ({
      ...field,
      shape: withShortTimes(field.shape, `${name}.${field.name}`),
    }));
    return [name, { ...shape, fields }];
  });
  const tableRows = Object.fromEntries(Object.entries(model.tables ?? {}).map(([name, { row }]) => [name, row]));
  const family = shapes["RowMessage"];
  return { ...Object.fromEntries(annotated), ...(family && { RowMessage: { ...family, tableRows } }) };
}

interface TimeAnnotation {
  readonly unit: string;
  readonly isExportedAsText?: boolean;
  readonly isInferred?: boolean;
}

function asTime(shape: Shape, time: TimeAnnotation): Shape & { readonly time?: TimeAnnotation } {
  if ("item" in shape) return { ...shape, item: asTime(shape.item, time) };
  const isInteger = shape.kind === "integer" || shape.kind === "bigint";
  return isInteger && /^[mun]?s$/.test(time.unit) ? { time, ...shape } : shape;
}
