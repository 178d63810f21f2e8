/**
 * Copies a message with some of its enum values or records changed. Anything that does not fit the schema is left
 * unchanged, so that the encoder reports it.
 */
import { mapOf } from "../maps.ts";
import { isRecord } from "../values.ts";
import { chosenShape, type Deciders, propertyOf, withConstants } from "./deciders.ts";
import type { JsonRecordShape, JsonShape, JsonShapes } from "./shapes.ts";

/**
 * The values and fields that a service in the short form has removed, and the shapes through which each family reaches
 * them.
 */
export interface Removals {
  readonly shapes: JsonShapes;
  /** For each enum and value: the value that replaces it from some version on. */
  readonly values: Readonly<
    Record<string, Readonly<Record<string, { readonly since: number; readonly name: string }>>>
  >;
  /** For each record and field: the first version without the field, and the value to use for older versions. */
  readonly fields: Readonly<
    Record<string, Readonly<Record<string, { readonly since: number; readonly value?: unknown }>>>
  >;
}

/** Each function gets the name of the type. */
interface Conversion {
  value?(name: string, type: string, shape: JsonShape & { readonly kind: "enum" }): string;
  /** Returns a copy of the record. */
  record?(record: object, type: string): Record<string, unknown>;
}

/** `shapes` has the family under its name, unless nothing in it changes. */
export function converted<Message>(
  message: Message,
  shapes: JsonShapes,
  family: string,
  conversion: Conversion,
): Message {
  return new Converter(shapes, conversion).of(message, shapes[family], undefined, "") as Message;
}

/** Drops removed fields and replaces removed enum values, up to the versions in `upTo`. */
export function withoutRemoved<Message>(
  message: Message,
  { shapes, values, fields }: Removals,
  family: string,
  upTo: { readonly fields: number; readonly values: number },
): Message {
  // A replacement may be removed later, too.
  const value = (name: string, type: string): string => {
    const replacement = values[type]?.[name];
    return replacement !== undefined && replacement.since <= upTo.values ? value(replacement.name, type) : name;
  };
  const record = (all: object, type: string) => {
    const copy: Record<string, unknown> = {};
    for (const name in all)
      if (!((fields[type]?.[name]?.since ?? Number.NaN) <= upTo.fields)) copy[name] = Reflect.get(all, name);
    return copy;
  };
  return converted(message, shapes, family, { value, record });
}

/** Adds the fields that were removed after `version` and that a message lacks, which the encoder of that version needs. */
export function withRemovedFields<Message>(
  message: Message,
  { shapes, fields }: Removals,
  family: string,
  version: number,
): Message {
  const record = (all: object, type: string) => {
    const copy: Record<string, unknown> = { ...all };
    for (const [name, { since, value }] of Object.entries(fields[type] ?? {}))
      if (version < since) copy[name] ??= value;
    return copy;
  };
  return converted(message, shapes, family, { record });
}

class Converter {
  readonly #shapes: JsonShapes;
  readonly #conversion: Conversion;

  constructor(shapes: JsonShapes, conversion: Conversion) {
    this.#shapes = shapes;
    this.#conversion = conversion;
  }

  of(value: unknown, shape: JsonShape | undefined, deciders: Deciders, type = ""): unknown {
    if (value === undefined || value === null) return value;
    switch (shape?.kind) {
      case "named":
        return this.of(value, this.#shapes[shape.name], deciders, shape.name);
      case "nullable":
        return this.of(value, shape.item, deciders, type);
      case "list":
        return Array.isArray(value) ? value.map((item) => this.of(item, shape.item, deciders)) : value;
      case "map": {
        const entry = ([key, item]: [string, unknown]) => [key, this.of(item, shape.item, deciders)];
        return isRecord(value) ? mapOf(Object.fromEntries(Object.entries(value).map(entry))) : value;
      }
      case "record":
        return this.#record(value, shape, deciders, type);
      case "union": {
        const name = propertyOf(shape.cases, String(propertyOf(value, "type")));
        return typeof name === "string" ? this.of(value, this.#shapes[name], deciders, name) : value;
      }
      case "choice":
        return this.of(value, chosenShape(shape, deciders, "answer"), deciders);
      case "enum": {
        // With `unknown: keep` a number and its name are one value.
        const number = propertyOf(value, "unknown") as number;
        const given = typeof value === "string" ? value : shape.names[shape.numbers.indexOf(number)];
        const name = given === undefined ? given : (this.#conversion.value?.(given, type, shape) ?? given);
        return name === given ? value : name;
      }
      default:
        return value;
    }
  }

  #record(value: unknown, shape: JsonRecordShape, outer: Deciders, type: string): unknown {
    if (typeof value !== "object" || Array.isArray(value)) return value;
    const copy: Record<string, unknown> = this.#conversion.record?.(value as object, type) ?? { ...value };
    let deciders = withConstants(shape, outer);
    for (const { name, shape: inner, decides } of shape.fields) {
      const given = propertyOf(copy, name);
      if (given !== undefined) copy[name] = this.of(given, inner, deciders);
      if (decides) deciders = { name, value: given, outer: deciders };
    }
    return copy;
  }
}
