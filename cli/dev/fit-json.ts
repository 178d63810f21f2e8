import type { JsonRecordShape, JsonShape, JsonShapes } from "../../runtime/wire/index.ts";

/** A field of the new schema, with what its JSON shape does not say. */
export type FitField = JsonRecordShape["fields"][number] & {
  readonly formerName?: string | undefined;
  example?(): unknown;
  /** The value that the schema names for old rows. */
  readonly fallback?: unknown;
  /** An error if this field may be the one that is gone, and the schema does not say so. */
  question?(gone: string): Error | undefined;
};

/** What `fitted` has done to a value. A path names a field, such as `address.zip`. */
export interface FitListener {
  dropped(path: string): void;
  renamed(formerPath: string, path: string): void;
  replaced(path: string, former: string, value: string): void;
  filled(path: string, value: unknown, field: FitField): void;
  /** Whether the constraints of a new field refuse the empty value of its type. */
  needsExample(field: FitField): boolean;
}

/**
 * Converts the JSON of a value to another shape, matching fields by name. A new field stays absent if it is optional or
 * has a default, and otherwise gets the empty value of its type, or else its example. Anything else that does not fit
 * is left unchanged, so that the JSON reader reports it.
 */
export function fitted(json: unknown, shape: JsonShape, shapes: JsonShapes, listener: FitListener, path = ""): unknown {
  const inner = (value: unknown, own: JsonShape | undefined, step = "") =>
    own === undefined ? value : fitted(value, own, shapes, listener, path + step);
  switch (shape.kind) {
    case "named":
      return inner(json, shapes[shape.name]);
    case "nullable":
      return json === null ? json : inner(json, shape.item);
    case "list":
      return Array.isArray(json) ? json.map((item) => inner(item, shape.item, "[]")) : json;
    case "map":
      return isObject(json)
        ? Object.fromEntries(Object.entries(json).map(([key, item]) => [key, inner(item, shape.item, "[]")]))
        : json;
    case "record":
      return isObject(json) ? fittedRecord(json, shape, shapes, listener, path) : json;
    case "union": {
      if (!isObject(json)) return json;
      const { type, ...fields } = json;
      const name = Object.hasOwn(shape.cases, String(type)) ? shape.cases[String(type)] : undefined;
      return name === undefined ? json : { type, ...(inner(fields, shapes[name]) as object) };
    }
    case "enum": {
      const { successors } = shape as { readonly successors?: ReadonlyMap<unknown, string> };
      const name = successors?.get(json) ?? json;
      if (name !== json) listener.replaced(path, String(json), String(name));
      return name;
    }
    case "integer":
      // JSON has the integers of 64 bits as texts.
      return typeof json === "string" && /^-?\d+$/.test(json) && Number.isSafeInteger(Number(json))
        ? Number(json)
        : json;
    default:
      return json;
  }
}

function fittedRecord(
  json: Readonly<Record<string, unknown>>,
  { fields }: { readonly fields: readonly FitField[] },
  shapes: JsonShapes,
  listener: FitListener,
  path: string,
): object {
  const pathOf = (name: string) => (path === "" ? name : `${path}.${name}`);
  for (const name of Object.keys(json)) {
    const question = fields.map((field) => field.question?.(name)).find(Boolean);
    if (question) throw question;
    if (!fields.some((field) => field.name === name || field.formerName === name)) listener.dropped(pathOf(name));
  }
  return Object.fromEntries(
    fields.flatMap((field) => {
      const { name, formerName = name, shape, isOptional, default: usual } = field;
      if (Object.hasOwn(json, formerName)) {
        if (formerName !== name) listener.renamed(pathOf(formerName), pathOf(name));
        return [[name, fitted(json[formerName], shape, shapes, listener, pathOf(name))]];
      }
      if (isOptional || usual !== undefined) return [];
      const empty = field.fallback ?? (listener.needsExample(field) ? undefined : emptyOf(shape, shapes));
      const value = empty === undefined ? field.example?.() : empty;
      if (value === undefined) return [];
      listener.filled(pathOf(name), value, field);
      return [[name, value]];
    }),
  );
}

/** `undefined` if the type has no empty value. */
function emptyOf(shape: JsonShape | undefined, shapes: JsonShapes): unknown {
  switch (shape?.kind) {
    case undefined:
      return undefined;
    case "named":
      return emptyOf(shapes[shape.name], shapes);
    case "enum":
      return shape.names[0];
    case "record": {
      const needed = shape.fields.filter((field) => !field.isOptional && field.default === undefined);
      const fields = needed.map((field) => [field.name, emptyOf(field.shape, shapes)]);
      return fields.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(fields);
    }
    default:
      return EMPTY[shape?.kind ?? "own"];
  }
}

function isObject(json: unknown): json is Readonly<Record<string, unknown>> {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

const EMPTY: Readonly<Partial<Record<JsonShape["kind"], unknown>>> = {
  boolean: false,
  text: "",
  bytes: "",
  integer: 0,
  bigint: "0",
  float: 0,
  nullable: null,
  list: [],
  map: {},
};
