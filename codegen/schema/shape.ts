import type { ErrorObject } from "ajv/dist/2020.js";
import { shapeErrorsOf } from "../json-shape.ts";
import { pascalCase } from "../model/naming.ts";
import type { DiagnosticSink } from "./diagnostics.ts";
import type { SchemaDocument, SchemaValue } from "./document.ts";
import { child, keysOf, type SchemaSource } from "./schema-source.ts";
import { describeShapeErrors } from "./shape-errors.ts";

/** The result of the check against the meta-schema. */
export interface ShapeResult {
  /**
   * The data in the shape of the meta-schema. Unknown keys were removed from it, and invalid docs replaced. It still lacks
   * the docs and the `packing` that were left out: drafts.ts reports them or fills them in.
   */
  readonly document: SchemaDocument;
  /** Pointers to corrected definitions. Further problems there may be consequences of the correction. */
  readonly damaged: readonly string[];
}

/**
 * Checks data against schema/meta-schema.json and reports every difference.
 *
 * After an unknown key or an invalid doc the other rules can still be checked, so that one run shows as many problems as
 * possible. After other differences the result is `undefined`, because further checks would have to guess.
 */
export function checkShape(source: SchemaSource, sink: DiagnosticSink): ShapeResult | undefined {
  const errors = shapeErrors(source.data);
  for (const problem of describeShapeErrors(errors, source)) {
    sink.report(problem.rule, problem.span, problem.message, problem.hint);
  }
  const repaired = structuredClone(source.data);
  for (const error of errors) repair(repaired, error);
  if (errors.length > 0 && shapeErrors(repaired).length > 0) return undefined;
  // The meta-schema and SchemaDocument describe the same shape. The compiler cannot check this.
  const document = repaired as unknown as SchemaDocument;
  const { protocol = "", versions = onlyVersion, frame = {}, types = {}, messages = {} } = document;
  // A plain number of bytes can be written without quotes.
  const limit = frame.maxSize === undefined ? {} : { maxSize: String(frame.maxSize) };
  return {
    document: { ...document, protocol, versions, frame: { ...frame, ...limit }, types, messages },
    damaged: errors.map(definitionOf),
  };
}

/** Checks a file in the short form, and reports every difference. */
export function hasShortShape(source: SchemaSource, sink: DiagnosticSink): boolean {
  const errors = shapeErrors(source.data, "short-form");
  const recordKeys = new Set(errors.filter(isRecordAsTimerKey).map(({ instancePath }) => instancePath));
  for (const pointer of recordKeys) {
    const [, , timer = ""] = pointer.split("/");
    const type = `${pascalCase(timer)}Key`;
    const hint = `declare a record under types, as ${type}: { fields: { … } }, and write ${timer}: ${type}`;
    sink.report("S010", source.value(pointer), `the key of ${timer} must be the name of a type`, hint);
  }
  const others = errors.filter(({ instancePath }) => !recordKeys.has(instancePath));
  for (const { rule, span, message, hint } of describeShapeErrors(others, source, shortAdvice))
    sink.report(rule, span, message, hint);
  return errors.length === 0;
}

/** Whether a timer has fields in place of the type of its key. */
function isRecordAsTimerKey({ instancePath, keyword, data }: ErrorObject): boolean {
  const isTimer = keyword === "required" && /^\/timers\/\w+$/.test(instancePath);
  if (!isTimer && !/^\/timers\/\w+\/key$/.test(instancePath)) return false;
  return typeof data === "object" && Object.keys(data ?? {}).some((name) => name !== "was");
}

/** Advice for what people bring from the long form and from other tools. */
function shortAdvice({ keyword, params, data, parentSchema, instancePath }: ErrorObject): string | undefined {
  if (keyword === "pattern" && /^\/tables\/\w+\/(key|indexes\/)/.test(instancePath) && /\w\.\w/.test(String(data)))
    return "a key or an index cannot use a nested field. Give the row a field of its own with that value";
  if (keyword === "type" && Array.isArray(data) && parentSchema?.["title"] === "field")
    return data.length === 1 ? `write list<${data[0]}>` : `under types, write Name: { enum: [${data.join(", ")}] }`;
  const key = String(params["additionalProperty"]);
  if (keyword !== "additionalProperties") return undefined;
  if (/^(tag|since|removed|ignorable|before|versions|frame|flows|systemTables)$/.test(key))
    return "hawser derives that itself. Write only what the service has today";
  if (parentSchema?.["title"] === "field" && !Object.hasOwn(data as object, "type"))
    return "a record is a type of its own: declare it under types, with fields";
  return Object.hasOwn(UNKNOWN_KEY_ADVICE, key) ? UNKNOWN_KEY_ADVICE[key] : undefined;
}

const UNKNOWN_KEY_ADVICE: Readonly<Record<string, string>> = {
  doc: "write a comment that begins with ##",
  description: "write a comment that begins with ##",
  default: "for old rows and calls write fallback. For a value that callers may leave out, add ? to the type",
  struct: "write fields",
  values: "write enum: [A, B]",
  mutations: "write commands",
  work: "write jobs",
  result: "write returns",
  errors: "write refuses",
};

/** The implicit version of a schema without `versions`. Its frames carry no version number. */
const onlyVersion: SchemaDocument["versions"] = { 1: { status: "draft", packing: "byte", doc: "" } };

/** The actual errors of the validation, without those of surrounding conditions. */
function shapeErrors(data: SchemaValue, form: "long-form" | "short-form" = "long-form"): ErrorObject[] {
  return shapeErrorsOf(form, withoutBigints(data)).filter(
    ({ keyword }) => keyword !== "if" && keyword !== "propertyNames",
  );
}

/** Replaces bigints by the nearest number, because JSON Schema does not support them. The shape stays the same. */
function withoutBigints(value: SchemaValue): SchemaValue {
  if (typeof value === "bigint") return Number(value);
  if (value === null || typeof value !== "object") return value;
  if (isSequence(value)) return value.map(withoutBigints);
  return Object.fromEntries(Object.entries(value).map(([key, entry]) => [key, withoutBigints(entry)]));
}

function isSequence(value: SchemaValue): value is readonly SchemaValue[] {
  return Array.isArray(value);
}

/** Removes an unknown key, or replaces an invalid doc. */
function repair(data: SchemaValue, error: ErrorObject): void {
  const path = keysOf(error.instancePath);
  if (error.keyword === "additionalProperties") {
    const mapping = mappingAt(data, path);
    if (mapping !== undefined) delete mapping[String(error.params["additionalProperty"])];
  } else if (path.at(-1) === "doc") {
    const mapping = mappingAt(data, path.slice(0, -1));
    if (mapping !== undefined) mapping["doc"] = "?";
  }
}

function mappingAt(data: SchemaValue, path: readonly string[]): Record<string, SchemaValue> | undefined {
  let value: SchemaValue | undefined = data;
  for (const key of path) {
    if (value === null || typeof value !== "object") return undefined;
    value = (value as Readonly<Record<string, SchemaValue>>)[key];
  }
  const isMapping = value !== undefined && value !== null && typeof value === "object" && !isSequence(value);
  return isMapping ? (value as Record<string, SchemaValue>) : undefined;
}

/** The type, message, flow, version or section that contains an error. */
function definitionOf(error: ErrorObject): string {
  const [section = "", ...rest] = keysOf(error.instancePath);
  const depth = section === "messages" ? 2 : section === "frame" ? 0 : 1;
  return [section, ...rest.slice(0, depth)].reduce((pointer, key) => child(pointer, key), "");
}
