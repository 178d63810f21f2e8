import type { SchemaValue } from "../schema/document.ts";
import { baseOf, fieldsOf, sequencesOf } from "./measure.ts";
import type { Checks, Model, Part, Range, SequenceStep, Step, VersionModel } from "./model.ts";

/** Reads the model from its file. */
export function readModel(text: string): Model {
  return modelOf(JSON.parse(text));
}

/**
 * Converts the output of `modelJson` back to a model: integers and floats that were written as strings become numbers
 * again.
 */
export function modelOf({ $comment: _, ...json }: { readonly [key: string]: unknown }): Model {
  const model = json as unknown as Model;
  const reader = new ModelReader(model.all);
  return { ...model, versions: reader.read(model.versions), all: reader.read(model.all) };
}

/** Converts versions from JSON. It uses their steps to tell which strings stand for numbers. */
class ModelReader {
  /** All types, as they are in the file: only the kinds and names of their steps are used. */
  readonly #all: VersionModel;

  constructor(all: VersionModel) {
    this.#all = all;
  }

  /** Everything in a version is an object, a list, or a plain value that stays as it is. */
  read<Node>(node: Node): Node {
    if (Array.isArray(node)) return node.map((item) => this.read(item)) as Node;
    if (typeof node !== "object" || node === null) return node;
    const entries = Object.entries(node).map(([key, value]) => [key, this.#entry(node, key, value)]);
    return Object.fromEntries(entries) as Node;
  }

  #entry(owner: object, key: string, value: unknown): unknown {
    switch (key) {
      case "checks":
        return (value as readonly Checks[]).map((checks) => this.#checks(checks, owner as Step));
      case "example":
      case "default":
        return this.#value(value as SchemaValue, (owner as Part).step);
      case "role": {
        const role = value as NonNullable<Part["role"]>;
        if (role.kind === "check" && role.algorithm?.kind === "crc") {
          const { poly, init, xorout } = role.algorithm;
          return {
            ...role,
            algorithm: { ...role.algorithm, poly: BigInt(poly), init: BigInt(init), xorout: BigInt(xorout) },
          };
        }
        return role.kind === "constant" ? { ...role, value: this.#value(role.value, (owner as Part).step) } : role;
      }
      case "type":
        return this.#examples(owner as SequenceStep);
      case "null":
        return "value" in owner && owner.value === "bigint" ? BigInt(value as number | string) : value;
      default:
        return this.read(value);
    }
  }

  #checks({ range, length, characters, count, not, ...others }: Checks, step: Step): Checks {
    return {
      ...others,
      ...(range === undefined ? {} : { range: rangeOf(range) }),
      ...(length === undefined ? {} : { length: rangeOf(length) }),
      ...(characters === undefined ? {} : { characters: rangeOf(characters) }),
      ...(count === undefined ? {} : { count: rangeOf(count) }),
      ...(not === undefined ? {} : { not: not.map((one) => this.#value(one, step) as typeof one) }),
    };
  }

  #examples(step: SequenceStep): SequenceStep["type"] {
    const { type } = step;
    if (type?.examples === undefined) return type;
    const examples = Object.entries(type.examples).map(([name, fields]) => [name, this.#properties(fields, step)]);
    return { ...type, examples: Object.fromEntries(examples) };
  }

  #value(value: SchemaValue, step: Step): SchemaValue {
    const base = baseOf(step, this.#all);
    switch (base.kind) {
      case "number":
        return base.value === "bigint" && typeof value === "string" ? BigInt(value) : value;
      case "float":
        return typeof value === "string" ? Number(value) : value;
      case "list":
        if (isList(value)) return value.map((item) => this.#value(item, base.item));
        return isObject(value) ? mapped(value, (item) => this.#value(item, base.item)) : value;
      case "sequence":
        return isObject(value) ? this.#properties(value, base) : value;
      case "choice": {
        if (base.by.kind === "part") return base.otherwise === undefined ? value : this.#value(value, base.otherwise);
        const found = isObject(value) ? sequencesOf(base).find(({ type }) => type?.name === value["type"]) : undefined;
        return isObject(value) && found !== undefined ? this.#properties(value, found) : value;
      }
      case "optional":
      case "scope":
      case "lacking":
        return this.#value(value, base.step);
      default:
        return value;
    }
  }

  #properties(value: SchemaObject, sequence: SequenceStep): SchemaObject {
    const parts = fieldsOf(sequence);
    return mapped(value, (item, name) => {
      const part = parts.findLast((one) => one.name === name);
      return part === undefined ? item : this.#value(item, part.step);
    });
  }
}

type SchemaObject = { readonly [key: string]: SchemaValue };

function mapped(value: SchemaObject, change: (item: SchemaValue, key: string) => SchemaValue): SchemaObject {
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, change(item, key)]));
}

function isList(value: SchemaValue): value is readonly SchemaValue[] {
  return Array.isArray(value);
}

function isObject(value: SchemaValue): value is SchemaObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function rangeOf({ min, max }: Range): Range {
  return {
    ...(min === undefined ? {} : { min: BigInt(min) }),
    ...(max === undefined ? {} : { max: BigInt(max) }),
  };
}
