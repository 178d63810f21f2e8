import { isBytes } from "../strings.ts";
import { isUnknownTag } from "../values.ts";
import { invalidValue } from "../wire-error.ts";
import { chosenShape, type Deciders, withConstants } from "./deciders.ts";
import { nameAmong, objectOf } from "./json-reader.ts";
import { jsonDepthMax } from "./limits.ts";
import { ownValueText } from "./own-values.ts";
import { shortened, tooDeepForJson } from "./parse-json.ts";
import { readFormedText, readText } from "./read-scalars.ts";
import { floatText, hexText, readableText } from "./scalar-texts.ts";
import type { JsonField, JsonRecordShape, JsonShape, JsonShapes, JsonUnionShape } from "./shapes.ts";
import { isInVersion, type JsonView, keyIn, nameIn } from "./versions.ts";

/** Writes one message as JSON. It checks types and no constraints, because decoders give values that encoders refuse. */
export class JsonWriter {
  readonly #shapes: JsonShapes;
  readonly #bytesAsText: boolean;
  readonly #view: JsonView | undefined;
  readonly #defaultOf: ((field: JsonField) => unknown) | undefined;
  #depth = 0;

  /** With `defaultOf`, a message may leave out a field that has a default. An optional field that is left out stays absent. */
  constructor(
    shapes: JsonShapes,
    bytesAsText: boolean = false,
    view: JsonView | undefined = undefined,
    defaultOf?: (field: JsonField) => unknown,
  ) {
    this.#defaultOf = defaultOf;
    this.#view = view;
    this.#bytesAsText = bytesAsText;
    this.#shapes = shapes;
  }

  message(message: unknown, family: JsonUnionShape): string {
    const name = nameAmong(objectOf(message, "message")["type"], family.cases, "message.type");
    return this.#record(
      message,
      this.#caseOf(family, name),
      nameIn(family.formerNames, name, this.#view),
      name,
      undefined,
    );
  }

  /** Writes a part of a message. `path` names it in errors. */
  value(value: unknown, shape: JsonShape, path: string): string {
    return this.#value(value, shape, path, undefined);
  }

  #value(value: unknown, shape: JsonShape, path: string, deciders: Deciders): string {
    switch (shape.kind) {
      case "boolean":
        if (typeof value !== "boolean") throw invalidValue(path, 0, value, "true or false");
        return String(value);
      case "integer":
        if (!Number.isSafeInteger(value)) throw invalidValue(path, 0, value, "an integer");
        return String(value);
      case "bigint":
        if (typeof value !== "bigint") throw invalidValue(path, 0, value, "a bigint");
        return `"${value}"`;
      case "float":
        if (typeof value !== "number") throw invalidValue(path, 0, value, "a number");
        return floatText(value, shape.bits);
      case "text":
        // Most texts need no escapes, and this test is faster than the two calls.
        return typeof value === "string" && !NEEDS_CARE.test(value)
          ? `"${value}"`
          : JSON.stringify(readText(value, path));
      case "uuid":
      case "ipv4":
      case "ipv6":
        return `"${readFormedText(value, shape.kind, path)}"`;
      case "bytes":
        if (!isBytes(value)) throw invalidValue(path, 0, value, "a Uint8Array");
        return this.#bytesAsText ? (readableText(value) ?? ownValueText(value, path, 0)) : `"${hexText(value)}"`;
      case "enum": {
        if (shape.unknown === undefined || !isUnknownTag(value)) return this.#name(value, shape, path);
        const number = this.#value(objectOf(value, path)["unknown"], shape.unknown, `${path}.unknown`, deciders);
        // Another version can have a name for the number, and Python and Go cannot tell the two apart.
        const name = shape.names[shape.numbers.indexOf(Number(number))];
        return name === undefined ? `{"unknown":${number}}` : this.#name(name, shape, path);
      }
      case "nullable":
        return value === null ? "null" : this.#value(value, shape.item, path, deciders);
      case "list":
        return this.#list(value, shape.item, path, deciders);
      case "map":
        return this.#map(value, shape.item, path, deciders);
      case "record":
        return this.#record(value, shape, undefined, path, deciders);
      case "union":
        return this.#union(value, shape, path, deciders);
      case "choice":
        return this.#value(value, chosenShape(shape, deciders, path), path, deciders);
      case "named":
        return this.#value(value, this.#shapes[shape.name] as JsonShape, path, deciders);
      case "own":
        return ownValueText(value, path, this.#depth, this.#bytesAsText);
    }
  }

  /** The readers of a version that lacks a name know only its number. */
  #name(
    value: unknown,
    { names, numbers, lifetimes, formerNames }: JsonShape & { kind: "enum" },
    path: string,
  ): string {
    const [name, view] = [nameAmong(value, names, path), this.#view];
    const lifetime = view?.showsAll ? undefined : view && lifetimes?.[name];
    if (view === undefined || lifetime === undefined || isInVersion(lifetime, view.version))
      return `"${nameIn(formerNames, name, view)}"`;
    return `{"unknown":${numbers[names.indexOf(name)]}}`;
  }

  #inner(value: unknown, shape: JsonShape, path: string, deciders: Deciders): string {
    if (++this.#depth > jsonDepthMax) throw tooDeepForJson();
    const text = this.#value(value, shape, path, deciders);
    this.#depth--;
    return text;
  }

  #list(value: unknown, item: JsonShape, path: string, deciders: Deciders): string {
    if (!Array.isArray(value)) throw invalidValue(path, 0, value, "an array");
    const texts: string[] = [];
    for (let index = 0; index < value.length; index++)
      texts.push(this.#inner(value[index], item, `${path}[${index}]`, deciders));
    // A joined text is flat, whereas a long list of concatenations would take many times its length of heap.
    return `[${texts.join(",")}]`;
  }

  #map(value: unknown, item: JsonShape, path: string, deciders: Deciders): string {
    const entries = Object.entries(objectOf(value, path)).map(([key, entry]) => {
      const inner = `${path}[${JSON.stringify(shortened(key))}]`;
      return `${JSON.stringify(readText(key, inner))}:${this.#inner(entry, item, inner, deciders)}`;
    });
    return `{${entries}}`;
  }

  #union(value: unknown, union: JsonUnionShape, path: string, deciders: Deciders): string {
    const { type } = objectOf(value, path);
    if (union.unknown !== undefined && type === undefined && isUnknownTag(value))
      return this.#record(value, union.unknown, undefined, path, deciders);
    const name = nameAmong(type, union.cases, `${path}.type`);
    return this.#record(value, this.#caseOf(union, name), name, union.isFamily ? `${path}.${name}` : path, deciders);
  }

  #caseOf({ cases }: JsonUnionShape, name: string): JsonRecordShape {
    return this.#shapes[cases[name] as string] as JsonRecordShape;
  }

  #record(value: unknown, record: JsonRecordShape, type: string | undefined, path: string, outer: Deciders): string {
    const values = objectOf(value, path);
    let members = type === undefined ? "" : `"type":"${type}"`;
    let deciders = withConstants(record, outer);
    for (const one of record.fields) {
      const { name, isOptional, decides } = one;
      const isFilled =
        values[name] === undefined &&
        !isOptional &&
        this.#defaultOf !== undefined &&
        one.default !== undefined &&
        one.versions?.isRequired !== true;
      // The default of a field with `by` need not fit the selected type, and readers give it to an omitted field.
      if (isFilled && one.shape.kind === "choice") continue;
      const field = isFilled ? this.#defaultOf?.(one) : values[name];
      const key = keyIn(one, this.#view);
      const isLeftOut =
        key === undefined || (field === undefined && (isOptional || one.versions?.removed !== undefined));
      const text = isLeftOut ? undefined : this.#field(field, one, `${path}.${name}`, deciders);
      if (text !== undefined) members += `${members === "" ? '"' : ',"'}${key}":${text}`;
      if (decides) deciders = { name, value: field, outer: deciders };
    }
    return `{${members}}`;
  }

  /**
   * A default of a field with `by` has one of its types, whatever the other fields say. If they select another type, the
   * default is left out.
   */
  #field(value: unknown, field: JsonField, path: string, deciders: Deciders): string | undefined {
    const [{ shape }, depth] = [field, this.#depth];
    try {
      return this.#inner(value, shape, path, deciders);
    } catch (error) {
      const preset = field.default ?? field.conditionalDefault?.text;
      if (shape.kind !== "choice" || preset === undefined) throw error;
      const isPreset = (one: JsonShape) => {
        this.#depth = depth;
        try {
          return this.#inner(value, one, path, deciders) === preset;
        } catch {
          return false;
        }
      };
      if (![shape.otherwise ?? shape, ...shape.cases.map((one) => one.shape)].some(isPreset)) throw error;
      return undefined;
    }
  }
}

/** Matches the characters that JSON escapes, and surrogates, which may be unpaired. */
const NEEDS_CARE = /[^ !#-[\]-\ud7ff]/;
