import { createRequire } from "node:module";
import type * as Ajv from "ajv/dist/2020.js";

/**
 * Returns a function that says how data differs from a JSON Schema. Loading Ajv and compiling the schema would take a third of the
 * time of `hawser check`. So Ajv only gets data that `surelyFits` does not accept, and every error comes from Ajv.
 */
export function shapeChecker(
  schema: object,
  options: Pick<Ajv.Options, "allErrors" | "verbose"> = {},
): (data: unknown) => readonly Ajv.ErrorObject[] {
  let validate: Ajv.ValidateFunction | undefined;
  return (data) => {
    if (surelyFits(schema, data)) return [];
    const { Ajv2020 }: typeof Ajv = createRequire(import.meta.url)("ajv/dist/2020.js");
    // A process validates few files, so checking the schema and optimizing the code would take longer than it saves.
    const quick = { validateSchema: false, code: { optimize: false } };
    validate ??= new Ajv2020({ strict: true, allowUnionTypes: true, ...quick, ...options }).compile(schema);
    return validate(data) ? [] : (validate.errors ?? []);
  };
}

/** Interprets the keywords that hawser's own JSON Schemas use. Returns false for data that does not fit, and at any other keyword. */
export function surelyFits(root: object, data: unknown): boolean {
  let isSure = true;
  function fits(schema: Schema | boolean | undefined, value: unknown): boolean {
    if (typeof schema !== "object") return schema ?? true;
    isSure &&= Object.keys(schema).every((keyword) => KEYWORDS.has(keyword));
    if (schema.type !== undefined && ![schema.type].flat().some((type) => hasType(value, type))) return false;
    if (schema.enum?.includes(value) === false || ("const" in schema && schema.const !== value)) return false;
    if (schema.$ref !== undefined && !fits(definition(schema.$ref), value)) return false;
    if (schema.if !== undefined && !fits(fits(schema.if, value) ? schema.then : schema.else, value)) return false;
    if (schema.not !== undefined && fits(schema.not, value)) return false;
    if (schema.oneOf !== undefined && schema.oneOf.filter((one) => fits(one, value)).length !== 1) return false;
    if (typeof value === "number") return isWithin(value, schema.minimum, schema.maximum);
    if (typeof value === "string") return fitsText(schema, value);
    if (Array.isArray(value)) return fitsList(schema, value);
    return typeof value !== "object" || value === null || fitsMapping(schema, new Map(Object.entries(value)));
  }
  function definition(reference: string): Schema | undefined {
    const found = (root as Schema).$defs?.[reference.replace("#/$defs/", "")];
    isSure &&= found !== undefined;
    return found;
  }
  function fitsList({ items, minItems, maxItems, uniqueItems }: Schema, list: readonly unknown[]): boolean {
    if (uniqueItems) isSure &&= list.every((item) => typeof item !== "object");
    if (uniqueItems && new Set(list).size < list.length) return false;
    return isWithin(list.length, minItems, maxItems) && list.every((item) => fits(items, item));
  }
  function fitsMapping(schema: Schema, mapping: ReadonlyMap<string, unknown>): boolean {
    const { properties = {}, additionalProperties, propertyNames, required = [], minProperties } = schema;
    const schemaOf = (key: string) => (Object.hasOwn(properties, key) ? properties[key] : additionalProperties);
    return (
      isWithin(mapping.size, minProperties) &&
      required.every((key) => mapping.get(key) !== undefined) &&
      [...mapping].every(([key, value]) => fits(propertyNames, key) && fits(schemaOf(key), value))
    );
  }
  return fits(root, data) && isSure;
}

function fitsText({ minLength, maxLength, pattern }: Schema, text: string): boolean {
  return isWithin([...text].length, minLength, maxLength) && (pattern === undefined || RegExp(pattern, "u").test(text));
}

function hasType(value: unknown, type: string): boolean {
  if (typeof value === "number")
    return type === "integer" ? Number.isInteger(value) : type === "number" && Number.isFinite(value);
  return type === (value === null ? "null" : Array.isArray(value) ? "array" : typeof value);
}

function isWithin(value: number, min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY): boolean {
  return !(value < min || value > max);
}

type Bound = (typeof BOUNDS)[number];
type Part = (typeof PARTS)[number];

interface Schema extends Partial<Record<Bound, number>>, Partial<Record<Part, Schema | boolean>> {
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly oneOf?: readonly Schema[];
  readonly pattern?: string;
  readonly uniqueItems?: boolean;
  readonly properties?: Readonly<Record<string, Schema | boolean>>;
  readonly required?: readonly string[];
}

const BOUNDS = ["minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems", "minProperties"] as const;
const PARTS = ["if", "then", "else", "not", "items", "additionalProperties", "propertyNames"] as const;
const OTHERS = ["type", "enum", "const", "$ref", "$defs", "oneOf", "pattern", "uniqueItems", "properties", "required"];
const ANNOTATIONS = ["$schema", "title", "description", "default", "examples"];
const KEYWORDS: ReadonlySet<string> = new Set([...BOUNDS, ...PARTS, ...OTHERS, ...ANNOTATIONS]);
