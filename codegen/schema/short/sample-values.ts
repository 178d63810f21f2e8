import { parseFieldType, type TypeExpression } from "../../model/type-expression.ts";
import { type FieldDefinitions, fieldDefinition, type SchemaDocument, type SchemaValue } from "../document.ts";
import { formIn } from "../earlier-forms.ts";
import { parseRange } from "../rules/integer-range.ts";
import { type Form, own } from "./short-document.ts";

type Types = SchemaDocument["types"];
type Limits = Omit<Form, "type">;

/** The emptiest value that a form allows in every release, such as 0 or `""`. Old clients read it in a removed field. */
export function emptyValue(form: Form, types: Types): SchemaValue {
  return new Samples(types, true).ofForm(form);
}

/** An example for a form that has none. */
export function exampleValue(form: Form, types: Types): SchemaValue {
  return new Samples(types, false).ofForm(form);
}

class Samples {
  readonly #types: Types;
  readonly #isEmpty: boolean;
  /**
   * The types that enclose the current value, to stop at a type that contains itself endlessly. The rules report such a
   * type.
   */
  readonly #open = new Set<string>();

  constructor(types: Types, isEmpty: boolean) {
    this.#types = types;
    this.#isEmpty = isEmpty;
  }

  /** A value for a form. Limits only grow, so a value of the oldest form fits all later forms. */
  ofForm(form: Form, outer: Limits = {}): SchemaValue {
    const oldest = formIn<Form & { readonly before?: never }>(form, 1);
    return this.#of(parseFieldType(oldest.type).type, { ...oldest, ...outer });
  }

  #of(type: TypeExpression, limits: Limits): SchemaValue {
    const isHard = [limits.pattern, limits.not, limits.scale, limits.offset].some((one) => one !== undefined);
    if (isHard && limits.example !== undefined) return limits.example;
    switch (type.kind) {
      case "named":
        return this.#named(type.name, limits);
      case "list":
      case "map": {
        const item = type.kind === "list" ? type.element : type.value;
        const usual = item.kind === "named" && this.#open.has(item.name) ? 0 : 1;
        const count = this.#size(typeof type.length === "number" ? type.length : undefined, limits.count, usual);
        if (type.kind === "list") return Array.from({ length: count }, () => this.#of(type.element, {}));
        return Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${at}`, this.#of(type.value, {})]));
      }
      case "string":
      case "bytes":
      case "fixedBytes": {
        const fixed = type.kind === "fixedBytes" ? type.byteCount : type.length;
        const bytes = this.#size(typeof fixed === "number" ? fixed : undefined, limits.length, 4);
        const { min = 0, max = bytes } = parseRange(limits.characters ?? "..");
        const size = Math.min(Math.max(Number(min), Math.min(bytes, Number(max))), SAMPLE_SIZE_MAX);
        return "text".padEnd(size, "x").slice(0, size);
      }
      case "sized":
      case "null":
        return this.#of(type.content, limits);
      default:
        return this.#scalar("name" in type ? type.name : "", limits);
    }
  }

  #size(fixed: number | undefined, limit: string | undefined, usual: number): number {
    const { min = 0n, max = BigInt(usual) } = parseRange(limit ?? "..");
    const size = fixed ?? Math.max(Number(min), this.#isEmpty ? 0 : Math.min(usual, Number(max)));
    return Math.min(size, SAMPLE_SIZE_MAX);
  }

  #scalar(name: string, { range = "..", offset = 0 }: Limits): SchemaValue {
    if (name === "bool" || name.startsWith("bit")) return !this.#isEmpty;
    const [min = -Infinity, max = Infinity] = range.split("..").map((end) => (end === "" ? undefined : Number(end)));
    const usual = Number(offset) || (this.#isEmpty ? 0 : 1);
    return own(TEXTS, name) ?? Math.min(Math.max(usual, min), max);
  }

  #named(name: string, limits: Limits): SchemaValue {
    const type = own(this.#types, name);
    if (type === undefined || this.#open.has(name)) return null;
    this.#open.add(name);
    try {
      if ("type" in type) {
        const { type: _, ...outer } = limits as Form;
        return this.ofForm(type, outer);
      }
      if ("struct" in type) return this.#record(type.struct);
      const members = Object.entries<{ since?: number; removed?: number; fields?: FieldDefinitions }>(
        "enum" in type ? type.values : type.cases,
      );
      const oldest = members.filter(([, { since }]) => since === undefined);
      const [first = "", member] = oldest.find(([, { removed }]) => removed === undefined) ?? oldest[0] ?? [];
      return "enum" in type ? first : { type: first, ...this.#record(member?.fields) };
    } finally {
      this.#open.delete(name);
    }
  }

  #record(fields: FieldDefinitions = {}): Readonly<Record<string, SchemaValue>> {
    const required = Object.entries(fields)
      .map(([name, field]) => [name, fieldDefinition(field)] as const)
      .filter(([, field]) => !formIn(field, 1).type.endsWith("?") && field.value === undefined)
      .filter(([, { elsewhere, removed }]) => elsewhere === undefined || removed === undefined);
    return Object.fromEntries(required.map(([name, field]) => [name, field.default ?? this.ofForm(field)]));
  }
}

const TEXTS = { uuid: "00000000-0000-0000-0000-000000000000", ipv4: "0.0.0.0", ipv6: "::" };

/** A larger value would not fit into a message. The rules then refuse the sample, and the author sees the limit. */
const SAMPLE_SIZE_MAX = 65_536;
