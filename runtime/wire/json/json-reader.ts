import { mapOf, newMap } from "../maps.ts";
import { spendHeap } from "../reading-budget.ts";
import { hasFormerRules } from "../stored-rules.ts";
import { hasOwn, isEqual, isRecord } from "../values.ts";
import { WireError } from "../wire-error.ts";
import { chosenShape, type Deciders, defaultOf, withConstants } from "./deciders.ts";
import { jsonDepthMax } from "./limits.ts";
import { readOwnValue } from "./own-values.ts";
import { parseJson, propertyPath, RoundedNumber, shortened, tooDeepForJson } from "./parse-json.ts";
import { readBigint, readFloat, readFormedText, readInteger, readText, unexpected } from "./read-scalars.ts";
import { hexBytes } from "./scalar-texts.ts";
import type { JsonField, JsonRecordShape, JsonShape, JsonShapes, JsonUnionShape } from "./shapes.ts";
import { currentName, type JsonView, keyIn, type VersionedValue } from "./versions.ts";

/** The value of one of the schema's custom functions, and the keys that lead to it from the message. */
export interface OwnPlace {
  readonly keys: readonly (string | number)[];
  readonly path: string;
  readonly value: unknown;
}

type JsonObject = Readonly<Record<string, unknown>>;

/** Turns parsed JSON into one message. It checks types and forms, and leaves the rest to the encoder. */
export class JsonReader {
  readonly ownPlaces: OwnPlace[] = [];
  readonly #shapes: JsonShapes;
  readonly #keys: (string | number)[] = [];
  readonly #missingAsNull: boolean;
  #bytesAsText: boolean;
  #view: JsonView | undefined;
  #versioned: VersionedValue[] | undefined;

  /**
   * With `versioned` the reader also takes the former names of fields, and records in it the values that only some
   * versions have.
   */
  constructor(
    shapes: JsonShapes,
    bytesAsText: boolean,
    missingAsNull: boolean,
    version: number | undefined = undefined,
    versioned: VersionedValue[] | undefined = undefined,
  ) {
    this.#missingAsNull = missingAsNull;
    this.#bytesAsText = bytesAsText;
    this.#shapes = shapes;
    this.#view = version === undefined ? undefined : { version };
    this.#versioned = versioned;
  }

  /** If `type` is given, the JSON may leave it out. */
  message(json: unknown, family: JsonUnionShape, type: string | undefined): unknown {
    const object = objectOf(json, "json");
    const { type: written = type } = object;
    const given = currentName(family.formerNames, written);
    if (type !== undefined && given !== type) throw unexpected("json.type", given, JSON.stringify(type));
    const name = nameAmong(given, family.cases, "json.type");
    return this.#record(object, this.#caseOf(family, name), name, name, undefined);
  }

  defaultOf(field: JsonField): unknown {
    return field.default === undefined ? undefined : this.#default(field.default, field, field.name, undefined);
  }

  #value(json: unknown, shape: JsonShape, path: string, deciders: Deciders): unknown {
    switch (shape.kind) {
      case "boolean":
        if (typeof json !== "boolean") throw unexpected(path, json, "true or false");
        return json;
      case "integer":
        return readInteger(json, shape, path);
      case "bigint":
        return readBigint(json, shape.min, shape.max, path);
      case "float":
        return readFloat(json, shape.bits, path);
      case "text":
        return readText(json, path);
      case "uuid":
      case "ipv4":
      case "ipv6":
        return readFormedText(json, shape.kind, path);
      case "bytes":
        return this.#bytesAsText ? bytesOfText(json, path) : bytesOf(json, path);
      case "enum":
        if (shape.unknown === undefined || !isJsonObject(json))
          return nameAmong(currentName(shape.formerNames, json), shape.names, path);
        return this.#unknownNumber(json, shape.unknown, shape, path);
      case "nullable":
        if (json === undefined && this.#missingAsNull) return null;
        return json === null ? null : this.#value(json, shape.item, path, deciders);
      case "list":
        if (!Array.isArray(json)) throw unexpected(path, json, "an array");
        return Array.from(json, (item, index) => this.#inner(index, item, shape.item, `${path}[${index}]`, deciders));
      case "map":
        return this.#map(objectOf(json, path), shape.item, path, deciders);
      case "record":
        return this.#record(objectOf(json, path), shape, undefined, path, deciders);
      case "union":
        return this.#union(objectOf(json, path), shape, path, deciders);
      case "choice":
        return this.#value(json, chosenShape(shape, deciders, path), path, deciders);
      case "named":
        return this.#value(json, this.#shapes[shape.name] as JsonShape, path, deciders);
      case "own": {
        if (json === undefined) throw unexpected(path, json, "a value");
        const value = readOwnValue(json, path, this.#keys.length, this.#bytesAsText);
        this.ownPlaces.push({ keys: [...this.#keys], path, value });
        return value;
      }
    }
  }

  #inner(key: string | number, json: unknown, shape: JsonShape, path: string, deciders: Deciders): unknown {
    if (this.#keys.push(key) > jsonDepthMax) throw tooDeepForJson();
    const value = this.#value(json, shape, path, deciders);
    this.#keys.pop();
    // Defaults can make many values of a few bytes.
    spendHeap(value instanceof Uint8Array ? BYTES_HEAP : typeof value === "object" ? OBJECT_HEAP : SCALAR_HEAP);
    return value;
  }

  #unknownNumber(
    json: JsonObject,
    shape: JsonShape,
    { names, numbers }: JsonShape & { kind: "enum" },
    path: string,
  ): unknown {
    const value = this.#record(
      json,
      { kind: "record", fields: [{ name: "unknown", shape }] },
      undefined,
      path,
      undefined,
    );
    return names[numbers.indexOf(json["unknown"] as number)] ?? value;
  }

  #map(json: JsonObject, item: JsonShape, path: string, deciders: Deciders): unknown {
    const entries = newMap<unknown>();
    for (const [key, value] of Object.entries(json)) {
      const inner = `${path}[${JSON.stringify(shortened(key))}]`;
      entries[readText(key, inner)] = this.#inner(key, value, item, inner, deciders);
    }
    return hasFormerRules() ? mapOf(entries) : entries;
  }

  #union(json: JsonObject, union: JsonUnionShape, path: string, deciders: Deciders): unknown {
    if (union.unknown !== undefined && hasOwn(json, "unknown") && !hasOwn(json, "type"))
      return this.#record(json, union.unknown, undefined, path, deciders);
    const name = nameAmong(json["type"], union.cases, `${path}.type`);
    return this.#record(json, this.#caseOf(union, name), name, union.isFamily ? `${path}.${name}` : path, deciders);
  }

  #caseOf({ cases }: JsonUnionShape, name: string): JsonRecordShape {
    return this.#shapes[cases[name] as string] as JsonRecordShape;
  }

  #record(json: JsonObject, record: JsonRecordShape, type: string | undefined, path: string, outer: Deciders): unknown {
    const keys = this.#keysOf(record, json);
    // A misspelled name explains more than the missing field does, so the misspelling is reported first.
    for (const key of Object.keys(json)) {
      if (keys.includes(key) || (key === "type" && type !== undefined)) continue;
      throw new WireError("ERR_WIRE_INVALID_VALUE", propertyPath(path, key), 0, this.#whyNoField(key, record, keys));
    }
    const values: Record<string, unknown> = type === undefined ? {} : { type };
    let deciders = withConstants(record, outer);
    for (const [index, field] of record.fields.entries()) {
      const { name, shape, isOptional, isNullAbsent, decides, versions } = field;
      const key = keys[index];
      const place = `${path}.${key ?? name}`;
      const written = key === undefined || (isNullAbsent && json[key] === null) ? undefined : json[key];
      const otherwise =
        written === undefined || versions !== undefined ? this.#defaultText(field, deciders) : undefined;
      if (written === undefined && otherwise !== undefined)
        values[name] = this.#default(otherwise, field, place, deciders);
      else if (written !== undefined || !isOptional) values[name] = this.#inner(name, written, shape, place, deciders);
      if (written !== undefined && versions !== undefined && this.#versioned !== undefined) {
        const isDefault =
          otherwise !== undefined && isEqual(values[name], this.#default(otherwise, field, place, deciders));
        if (!isDefault)
          this.#versioned.push({ path: place, since: versions.since, removed: versions.removed ?? Infinity });
        const former = versions.formerNames?.findLast((one) => one.name === key);
        if (former !== undefined && key !== name)
          this.#versioned.push({ path: place, since: 1, removed: former.before });
      }
      if (decides) deciders = { name, value: values[name], outer: deciders };
    }
    return values;
  }

  /** The key of each field; `undefined` for one that the version lacks. */
  #keysOf(record: JsonRecordShape, json: JsonObject): readonly (string | undefined)[] {
    const { names, hasVersions } = namesOf(record);
    if (!hasVersions) return names;
    if (this.#view !== undefined) return record.fields.map((field) => keyIn(field, this.#view));
    if (this.#versioned === undefined) return names;
    return record.fields.map(
      ({ name, versions }) => versions?.formerNames?.find((former) => hasOwn(json, former.name))?.name ?? name,
    );
  }

  #whyNoField(key: string, { fields }: JsonRecordShape, keys: readonly (string | undefined)[]): string {
    const isOfOthers = fields.some(
      ({ name, versions }) => name === key || versions?.formerNames?.some((former) => former.name === key),
    );
    const known = keys.filter((one) => one !== undefined);
    const problem = `is no field${isOfOthers && this.#view ? ` in version ${this.#view.version}` : ""}`;
    return known.length === 0 ? `${problem}, there are none` : `${problem}, expected ${listed(known)}`;
  }

  #defaultText(field: JsonField, deciders: Deciders): string | undefined {
    const { defaultBefore: before, isRequired, removed = 0 } = field.versions ?? {};
    if (isRequired && (this.#view?.version ?? removed) < removed) return undefined;
    return before === undefined || (this.#view?.version ?? before) < before ? defaultOf(field, deciders) : undefined;
  }

  /** The text of a default has the current names and the fields of all versions. Its bytes are hexadecimal digits. */
  #default(text: string, { name, shape }: JsonField, path: string, deciders: Deciders): unknown {
    const before = [this.#bytesAsText, this.#view, this.#versioned] as const;
    [this.#bytesAsText, this.#view, this.#versioned] = [false, undefined, undefined];
    const value = this.#inner(name, parseJson(text), shape, path, deciders);
    [this.#bytesAsText, this.#view, this.#versioned] = before;
    return value;
  }
}

/** One of a list of names, or of the keys of an object. */
export function nameAmong(json: unknown, names: readonly string[] | JsonObject, path: string): string {
  if (typeof json === "string" && (Array.isArray(names) ? names.includes(json) : hasOwn(names, json))) return json;
  const { problem } = unexpected(path, json, listed(Array.isArray(names) ? names : Object.keys(names)));
  throw new WireError(
    typeof json === "string" ? "ERR_WIRE_UNKNOWN_DISCRIMINATOR" : "ERR_WIRE_INVALID_VALUE",
    path,
    0,
    problem,
  );
}

function listed(names: readonly string[]): string {
  if (names.length === 1) return `${names[0]}`;
  return `one of ${names.slice(0, 20).join(", ")}${names.length > 20 ? ", …" : ""}`;
}

interface FieldNames {
  readonly names: readonly string[];
  readonly hasVersions: boolean;
}

function namesOf(record: JsonRecordShape): FieldNames {
  let known = namesByRecord.get(record);
  if (known === undefined) {
    const { fields } = record;
    known = { names: fields.map(({ name }) => name), hasVersions: fields.some((one) => one.versions !== undefined) };
    namesByRecord.set(record, known);
  }
  return known;
}

const namesByRecord = /* @__PURE__ */ new WeakMap<JsonRecordShape, FieldNames>();

function bytesOf(json: unknown, path: string): Uint8Array {
  const bytes = hexBytes(json);
  if (bytes === undefined) throw unexpected(path, json, "a string with two hexadecimal digits for each byte");
  return bytes;
}

function bytesOfText(json: unknown, path: string): Uint8Array {
  if (isJsonObject(json) && Object.keys(json).join() === "$bytes") return bytesOf(json["$bytes"], path);
  return new TextEncoder().encode(readText(json, path));
}

export function objectOf(json: unknown, path: string): JsonObject {
  if (!isJsonObject(json)) throw unexpected(path, json, "an object");
  return json;
}

function isJsonObject(json: unknown): json is JsonObject {
  return isRecord(json) && !(json instanceof RoundedNumber);
}

/** What a value takes of the heap, with its place in a list or an object. A text shares its characters with the JSON. */
const SCALAR_HEAP = 16;
const OBJECT_HEAP = 80;
const BYTES_HEAP = 200;
