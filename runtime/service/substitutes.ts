import { chosenShape, type Deciders, propertyOf, withConstants } from "../wire/json/deciders.ts";
import type { JsonRecordShape, JsonShape, JsonShapes } from "../wire/json/shapes.ts";
import { isRecord } from "../wire/values.ts";
import type { Message, ServiceDefinition } from "./definition.ts";

/**
 * A copy of an answer in which each enum value that `version` lacks is replaced by its `olderAs`. Whatever does not fit the schema stays
 * as it is, so that the encoder names it.
 */
export function withSubstitutes(
  { substitutes }: ServiceDefinition,
  family: "result" | "queryResult",
  answer: Message,
  version: number,
): Message {
  if (substitutes === undefined || version >= substitutes.since) return answer;
  return new Substitution(substitutes.shapes, version).of(
    answer,
    { kind: "named", name: family },
    undefined,
  ) as Message;
}

class Substitution {
  readonly #shapes: JsonShapes;
  readonly #version: number;

  constructor(shapes: JsonShapes, version: number) {
    this.#shapes = shapes;
    this.#version = version;
  }

  of(value: unknown, shape: JsonShape | undefined, deciders: Deciders): unknown {
    if (value === undefined || value === null) return value;
    switch (shape?.kind) {
      case "named":
        return this.of(value, this.#shapes[shape.name], deciders);
      case "nullable":
        return this.of(value, shape.item, deciders);
      case "list":
        return Array.isArray(value) ? value.map((item) => this.of(item, shape.item, deciders)) : value;
      case "map": {
        const entry = ([key, item]: [string, unknown]) => [key, this.of(item, shape.item, deciders)];
        return isRecord(value) ? Object.fromEntries(Object.entries(value).map(entry)) : value;
      }
      case "record":
        return this.#record(value, shape, deciders);
      case "union": {
        const name = propertyOf(shape.cases, String(propertyOf(value, "type")));
        return typeof name === "string" ? this.of(value, this.#shapes[name], deciders) : value;
      }
      case "choice":
        return this.of(value, chosenShape(shape, deciders, "answer"), deciders);
      case "enum":
        return this.#name(value, shape);
      default:
        return value;
    }
  }

  #record(value: unknown, shape: JsonRecordShape, outer: Deciders): unknown {
    if (typeof value !== "object") return value;
    const copy: Record<string, unknown> = { ...value };
    let deciders = withConstants(shape, outer);
    for (const { name, shape: inner, decides } of shape.fields) {
      const given = propertyOf(value, name);
      if (given !== undefined) copy[name] = this.of(given, inner, deciders);
      if (decides) deciders = { name, value: given, outer: deciders };
    }
    return copy;
  }

  #name(value: unknown, { names, numbers, olderAs = {} }: JsonShape & { readonly kind: "enum" }): unknown {
    // With `unknown: keep` a number and its name are one value.
    const given = typeof value === "string" ? value : names[numbers.indexOf(propertyOf(value, "unknown") as number)];
    let name = given;
    while (name !== undefined && Object.hasOwn(olderAs, name) && this.#version < (olderAs[name]?.since ?? 0))
      name = olderAs[name]?.name;
    return name === given ? value : name;
  }
}
