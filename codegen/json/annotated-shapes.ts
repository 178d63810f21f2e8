import { measureOf } from "../interpret/number-meaning.ts";
import { baseOf } from "../model/measure.ts";
import type { Model } from "../model/model.ts";
import { propertiesOf } from "../plan/fields.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { inferredPresentation } from "../schema/short/presentation.ts";
import { jsonShapes, type Shape } from "./json-shapes.ts";
import { recordsOf } from "./records.ts";

/** The shapes with what imports, exports and the admin page need in addition. runtime/service/machine/inspection/row-shapes.ts reads them. */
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
  const required = shortForm && requiredFields(model);
  const annotated = Object.entries(shapes).map(([name, shape]) => {
    if (shape.kind !== "record") return [name, withShortTimes(shape, name)];
    const fields = shape.fields.map((field) => ({
      ...field,
      ...required?.get(`${name}.${field.name}`),
      shape: withShortTimes(field.shape, `${name}.${field.name}`),
    }));
    return [name, { ...shape, fields }];
  });
  const tableRows = Object.fromEntries(Object.entries(model.tables ?? {}).map(([name, { row }]) => [name, row]));
  const family = shapes["RowMessage"];
  return { ...Object.fromEntries(annotated), ...(family && { RowMessage: { ...family, tableRows } }) };
}

/** The releases that require a field which the shapes of all versions show as optional, by `RECORD.FIELD`. */
function requiredFields({ all, versions }: Model): ReadonlyMap<string, { readonly requiredIn: readonly number[] }> {
  const fields = new Map<string, { readonly requiredIn: readonly number[] }>();
  for (const record of recordsOf(all))
    for (const { name, step, since, removed = Infinity, earlier = [] } of propertiesOf(record.step)) {
      const isRequired = (release: number) =>
        since <= release &&
        release < removed &&
        (earlier.find(({ before }) => release < before)?.step ?? step).kind !== "optional";
      const requiredIn = versions.map(({ number }) => number).filter(isRequired);
      if (step.kind === "optional" && requiredIn.length > 0) fields.set(`${record.typeName}.${name}`, { requiredIn });
    }
  return fields;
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
