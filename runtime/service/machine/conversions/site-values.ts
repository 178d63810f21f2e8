import { converted } from "../../../wire/json/converted-values.ts";
import type { JsonShapes } from "../../../wire/json/shapes.ts";
import { mapOf } from "../../../wire/maps.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";
import type { ConversionPlan, ConversionSite } from "./plan.ts";

/** Keeps the values that a conversion takes and returns within the fields of the two releases that its author knew. */
export class SiteValues {
  readonly #record: string;
  readonly #before: JsonShapes;
  readonly #after: JsonShapes;
  readonly #hasMaps: boolean;

  constructor({ record, since }: ConversionSite, { shapesIn }: ConversionPlan) {
    this.#record = record;
    this.#before = shapesIn[since - 1] ?? {};
    this.#after = shapesIn[since] ?? {};
    this.#hasMaps = hasMap(this.#after);
  }

  /** A copy that the function may change, without the fields of later releases, which could alter its result. */
  argument(field: string, value: unknown, isOld: boolean): unknown {
    if (typeof value !== "object") return value;
    return deepCopy(this.#withKnownFields(field, value, isOld, []));
  }

  /** The result of `up` with its maps as decoders give them, so that a row reads alike before and after it is rewritten. */
  upResult(field: string, value: unknown): unknown {
    if (typeof value !== "object" || !this.#hasMaps || hasFormerRules()) return value;
    const record = (fields: object, type: string) => {
      const shape = this.#after[type];
      const copy: Record<string, unknown> = { ...fields };
      // The encoder also reads inherited properties, such as the getters of a class.
      for (const { name } of shape?.kind === "record" ? shape.fields : [])
        if (name in fields) copy[name] = Reflect.get(fields, name);
      return copy;
    };
    return converted({ [field]: value }, this.#after, this.#record, { record })[field];
  }

  /** A property in a result that an encoder would ignore, such as a misspelt optional field. */
  unknownIn(field: string, value: unknown, isOld: boolean): string | undefined {
    if (typeof value !== "object") return undefined;
    const unknown: string[] = [];
    this.#withKnownFields(field, value, isOld, unknown);
    return unknown[0];
  }

  #withKnownFields(field: string, value: unknown, isOld: boolean, unknown: string[]): unknown {
    const record = (fields: object, type: string) => {
      const copy: Record<string, unknown> = {};
      for (const [name, inner] of Object.entries(fields)) {
        if (name === "type" || this.#isKnown(type || this.#record, name)) copy[name] = inner;
        else if (inner !== undefined) unknown.push(name);
      }
      return copy;
    };
    return converted({ [field]: value }, isOld ? this.#before : this.#after, this.#record, { record })[field];
  }

  #isKnown(type: string, field: string): boolean {
    return [this.#before[type], this.#after[type]].some(
      (shape) => shape?.kind === "record" && shape.fields.some(({ name }) => name === field),
    );
  }
}

function hasMap(shapes: unknown): boolean {
  if (typeof shapes !== "object" || shapes === null) return false;
  return Reflect.get(shapes, "kind") === "map" || Object.values(shapes).some(hasMap);
}

function deepCopy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(deepCopy);
  const copy = Object.fromEntries(Object.entries(value).map(([name, field]) => [name, deepCopy(field)]));
  return Object.getPrototypeOf(value) === null ? mapOf(copy) : copy;
}
