/** Reads the annotations that codegen/json/annotated-shapes.ts adds to a catalog's shapes, and converts JSON by them. */
import { RoundedNumber } from "../../../wire/json/parse-json.ts";
import type { JsonField, JsonRecordShape, JsonShape, JsonShapes } from "../../../wire/json/shapes.ts";
import { isRecord } from "../../../wire/values.ts";
import { isoTimeOf, type TimeUnit } from "./iso-times.ts";

/** The catalog of a snapshot from hawser 0.3.0 or earlier has no annotations. */
export type AnnotatedShape = JsonShape & {
  readonly time?: TimeAnnotation;
  /** For the family of rows: the row type of each table. */
  readonly tableRows?: Readonly<Record<string, string>>;
};

export interface AnnotatedField extends JsonField {
  /** For an optional field of the short form: the releases that require it. */
  readonly requiredIn?: readonly number[];
}

export interface TimeAnnotation {
  readonly unit: TimeUnit;
  /** Whether CSV has the time in ISO 8601 by default. Readers of earlier exports expect a number for the short form's `time`. */
  readonly isExportedAsText?: boolean;
  /** Whether only the unit suggests a time, so that the field may be a duration. */
  readonly isInferred?: boolean;
}

export function tableRowsOf(shapes: JsonShapes): AnnotatedShape["tableRows"] {
  return (shapes["RowMessage"] as AnnotatedShape | undefined)?.tableRows;
}

/** `undefined` if there is no such table, or the shapes have no annotations. */
export function rowShapeOf(shapes: JsonShapes, table: string): (AnnotatedShape & JsonRecordShape) | undefined {
  const rows = tableRowsOf(shapes) ?? {};
  const name = Object.hasOwn(rows, table) ? rows[table] : undefined;
  return name === undefined ? undefined : (resolved({ kind: "named", name }, shapes) as JsonRecordShape);
}

export function resolved(shape: JsonShape, shapes: JsonShapes): AnnotatedShape {
  return shape.kind === "named" ? resolved(shapes[shape.name] as JsonShape, shapes) : shape;
}

export interface JsonRewrite {
  scalar(json: unknown, shape: AnnotatedShape, path: string): unknown;
  /** May change the object before its fields are visited. */
  record?(json: Record<string, unknown>, shape: JsonRecordShape, path: string): void;
}

/** Changes parsed JSON in place, and returns it. What does not fit its shape stays as it is, for the codec to report. */
export function rewritten(root: unknown, rootShape: JsonShape, shapes: JsonShapes, rewrite: JsonRewrite): unknown {
  const visit = (json: unknown, given: JsonShape, path: string): unknown => {
    const shape = resolved(given, shapes);
    if (json === null) return json;
    if (shape.kind === "nullable") return visit(json, shape.item, path);
    if (Array.isArray(json))
      return shape.kind === "list" ? json.map((item, at) => visit(item, shape.item, `${path}[${at}]`)) : json;
    if (!isRecord(json) || json instanceof RoundedNumber) return rewrite.scalar(json, shape, path);
    const object = json as Record<string, unknown>;
    const visitProperty = (key: string, inner: JsonShape) => {
      if (Object.hasOwn(object, key)) object[key] = visit(object[key], inner, `${path}.${key}`);
    };
    if (shape.kind === "map") for (const key of Object.keys(object)) visitProperty(key, shape.item);
    else if (shape.kind === "record") {
      rewrite.record?.(object, shape, path);
      for (const field of shape.fields) visitProperty(formerNameIn(object, field, shape) ?? field.name, field.shape);
    } else if (shape.kind === "union") {
      const [, name] = Object.entries(shape.cases).find(([type]) => type === object["type"]) ?? [];
      if (name !== undefined) visit(object, { kind: "named", name }, path);
    }
    return object;
  };
  return visit(root, rootShape, "");
}

/** The former name under which an object has a field, unless it has the current one. */
export function formerNameIn(
  object: object,
  { name, versions }: JsonField,
  { fields }: JsonRecordShape,
): string | undefined {
  const former = versions?.formerNames?.find((earlier) => Object.hasOwn(object, earlier.name))?.name;
  if (former === undefined || Object.hasOwn(object, name)) return undefined;
  return fields.some((field) => field.name === former) ? undefined : former;
}

/** The JSON of a stored row, with its times in ISO 8601. */
export function withIsoTimes(rowText: string, row: JsonShape, shapes: JsonShapes): string {
  const scalar: JsonRewrite["scalar"] = (json, { time }) =>
    (time && isoTimeOf(BigInt(String(json)), time.unit)) ?? json;
  return jsonText(rewritten(JSON.parse(rowText), row, shapes, { scalar }));
}

/** Like `JSON.stringify`, which would drop the sign of -0, and write a number that has overflowed as null. */
export function jsonText(json: unknown): string {
  if (json instanceof RoundedNumber) return json.text;
  if (typeof json === "number") return Object.is(json, -0) ? "-0.0" : String(json).replace("Infinity", "1e999");
  if (typeof json !== "object" || json === null) return JSON.stringify(json);
  if (Array.isArray(json)) return `[${json.map(jsonText)}]`;
  return `{${Object.entries(json).map(([key, entry]) => `${JSON.stringify(key)}:${jsonText(entry)}`)}}`;
}

/** The fields of a shape at any depth, but not those within a field that `isLeaf` selects. */
export function fieldsIn(
  shape: JsonShape,
  shapes: JsonShapes,
  isLeaf: (field: JsonField) => boolean = () => false,
): readonly JsonField[] {
  const reached = new Set<JsonShape | undefined>([shape]);
  const fields: JsonField[] = [];
  // The loop also visits what it adds to the set, and visits each shape once, because a type can contain itself.
  for (const next of reached) {
    if (next === undefined) continue;
    if (next.kind === "named") reached.add(shapes[next.name]);
    if (next.kind === "union") for (const name of Object.values(next.cases)) reached.add(shapes[name]);
    if ("item" in next) reached.add(next.item);
    for (const field of next.kind === "record" ? next.fields : []) {
      fields.push(field);
      if (!isLeaf(field)) reached.add(field.shape);
    }
  }
  return fields;
}
