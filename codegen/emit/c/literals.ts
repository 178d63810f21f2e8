import { bytesOfText } from "../../interpret/forms.ts";
import type { Values } from "../../model/conditions.ts";
import type { Property } from "../../plan/checks.ts";
import type { Literal } from "../../plan/literals.ts";
import type { Shape } from "../../plan/shapes.ts";
import { lacksText } from "../property-text.ts";
import { cannotExpress } from "../unsupported.ts";
import { address, cast, floatText, integerText, joined, member, operand, quoted, sized } from "./c-text.ts";
import type { CTypes, Member } from "./value-types.ts";

export type Comparison = "<" | ">" | ">=" | "==" | "!=";

/** Prints the defaults and constants of a schema, and comparisons with them. */
export class CLiterals {
  readonly #types: CTypes;
  readonly #written: FieldReader;

  /** `written` gives a field as encoders write it. */
  constructor(types: CTypes, written: FieldReader) {
    this.#written = written;
    this.#types = types;
  }

  /** A constant expression for a scalar. For other values it is the initializer of a constant of the file. */
  initializer(literal: Literal): string {
    const types = this.#types;
    const { shape } = literal;
    const slot = ({ isBoxed, shape: type }: Member, one: Literal) =>
      (isBoxed ? `&(const ${types.text(type)})` : "") + this.initializer(one);
    const array = (items: readonly string[]) =>
      items.length === 0
        ? "{.count = 0}"
        : `{(const ${types.itemText(shape)}[]){${items.join(", ")}}, ${items.length}}`;
    switch (literal.kind) {
      case "none":
        if (shape.kind === "chosen") throw cannotExpress("C", null);
        return "{.has_value = false}";
      case "some":
        return `{true, ${slot(types.value(shape), literal.of)}}`;
      case "variant": {
        const { constant, name } = types.alternative(shape, literal.of.shape);
        return `{${constant}, {.${name} = ${this.initializer(literal.of)}}}`;
      }
      case "name":
        return types.constant(shape, literal.name);
      case "list":
        return array(literal.items.map((item) => this.initializer(item)));
      case "map":
        return array(literal.entries.map(([key, item]) => `{{${sized(key)}}, ${slot(types.value(shape), item)}}`));
      case "record": {
        const fields = literal.entries.map(([name, one]) => [types.field(shape, name), one] as const);
        return `{${fields.map(([field, one]) => `.${field.name} = ${slot(field, one)}`).join(", ") || "0"}}`;
      }
      case "untyped":
        throw cannotExpress("C", literal.value);
      case "plain":
        return plainText(literal.value, shape);
    }
  }

  /** The condition that a value does not equal a literal. */
  differs(value: string, literal: Literal): string {
    if (literal.kind === "none") return member(value, "has_value");
    if (literal.kind === "plain" && literal.shape.kind === "integer") return `${value} != ${this.initializer(literal)}`;
    return `!${operand(joined(this.#equal(value, literal), "&&"))}`;
  }

  #equal(value: string, literal: Literal): readonly string[] {
    const types = this.#types;
    const { shape } = literal;
    const inner = (of: string, one: Member, wanted: Literal) => [
      ...(one.isBoxed ? [`${address(types.read(of, one))} != NULL`] : []),
      ...this.#equal(types.read(of, one), wanted),
    ];
    const [items, count] = [member(value, "items"), member(value, "count")];
    switch (literal.kind) {
      case "none":
        return [`!${member(value, "has_value")}`];
      case "some":
        return [member(value, "has_value"), ...inner(value, types.value(shape), literal.of)];
      case "variant": {
        const one = types.alternative(shape, literal.of.shape);
        return [`${member(value, "type")} == ${one.constant}`, ...inner(value, one, literal.of)];
      }
      case "list":
        return [
          `${count} == ${literal.items.length}`,
          ...literal.items.flatMap((item, index) => this.#equal(`${items}[${index}]`, item)),
        ];
      case "map":
        return [
          `${count} == ${literal.entries.length}`,
          ...literal.entries.flatMap(([key, item]) => {
            const index = `wire_index_of(${items}, ${count}, sizeof *${items}, ${sized(key)})`;
            return [`${index} < ${count}`, ...inner(`${items}[${index}]`, types.value(shape), item)];
          }),
        ];
      case "record":
        return literal.entries.flatMap(([name, one]) =>
          types.shapes.declaredField(shape, name).isWrapped && one.kind === "some"
            ? this.#equal(this.#written(value, shape, name), one.of)
            : inner(value, types.field(shape, name), one),
        );
      case "untyped":
        throw cannotExpress("C", literal.value);
      default:
        if (shape.kind === "float") return [`wire_same_float(${value}, ${this.initializer(literal)})`];
        if (literal.kind === "name" || types.isScalar(shape)) return [`${value} == ${this.initializer(literal)}`];
        return [this.compare(value, shape, "==", literal.value as string | Uint8Array)];
    }
  }

  /**
   * Compares a value with a number, a text or the name of an enum value. It avoids comparisons whose result the type
   * already determines, because compilers warn of them.
   */
  compare(value: string, wanted: Shape, operator: Comparison, bound: bigint | number | string | Uint8Array): string {
    const { shapes } = this.#types;
    const shape = shapes.resolved(wanted);
    if (typeof bound === "string" && shape.kind === "enum")
      return `${value} ${operator} ${this.#types.constant(shape, bound)}`;
    if (typeof bound === "string" || bound instanceof Uint8Array) {
      const bytes = addressBytes(bound, shape);
      const own = bytes
        ? `${member(value, "bytes")}, ${bytes.length}`
        : `${member(value, "data")}, ${member(value, "size")}`;
      return `${operator === "==" ? "" : "!"}wire_is(${own}, ${sized(bytes ?? bound)})`;
    }
    if (shape.kind === "float") return `${cast("double", value)} ${operator} ${floatText(Number(bound))}`;
    const number = BigInt(bound);
    const { min, max } = boundsOf(shape.kind === "enum" ? shapes.declared("enum", shape).number : shape);
    const isOutside = number < min || number > max;
    const known = {
      "<": number > max || (number <= min ? false : undefined),
      ">": number < min || (number >= max ? false : undefined),
      ">=": number <= min || (number > max ? false : undefined),
      "==": isOutside ? false : undefined,
      "!=": isOutside || undefined,
    }[operator];
    if (known !== undefined) return String(known);
    const isWide = shape.kind === "offset" && (number >= 2n ** 31n - 1n || number <= -(2n ** 31n));
    const isChained = /[<>=&|^!?]/.test(value.replaceAll("->", ""));
    return `${isWide ? `wire_length(${value})` : isChained ? operand(value) : value} ${operator} ${integerText(number)}`;
  }

  among(value: string, shape: Shape, { is = [], ranges = [] }: Values, isNot = false): string {
    const compare = (operator: Comparison, bound: number | string) => this.compare(value, shape, operator, bound);
    const spans = ranges.map(({ min, max }) =>
      [compare(">=", min), compare("<", max + 1)].filter((one) => one !== "true"),
    );
    const any = joined([...is.map((one) => compare("==", one)), ...spans.map((one) => joined(one, "&&"))], "||");
    return isNot ? `!${operand(any)}` : any;
  }
}

function plainText(value: Extract<Literal, { kind: "plain" }>["value"], shape: Shape): string {
  if (typeof value === "boolean") return String(value);
  if (typeof value === "bigint") return integerText(value);
  if (typeof value === "number")
    return (shape.kind === "float" && shape.bits === 32 ? "(float)" : "") + floatText(value);
  const bytes = addressBytes(value, shape);
  if (bytes !== undefined) return `{{${bytes.join(", ")}}}`;
  return shape.kind === "text" ? `{${sized(value)}}` : `{(const uint8_t *)${sized(value)}}`;
}

function addressBytes(text: string | Uint8Array, { kind }: Shape): Uint8Array | undefined {
  if (kind !== "uuid" && kind !== "ipv4" && kind !== "ipv6") return undefined;
  const bytes = typeof text === "string" ? bytesOfText(text, kind) : text;
  if (bytes === undefined) throw new Error(`${quoted(text)} is no ${kind}`);
  return bytes;
}

function boundsOf(shape: Shape): { readonly min: bigint; readonly max: bigint } {
  if (shape.kind === "bool") return { min: 0n, max: 1n };
  const { bits, isSigned } = shape.kind === "integer" ? shape : { bits: 64, isSigned: true };
  const count = 2n ** BigInt(bits);
  return isSigned ? { min: -count / 2n, max: count / 2n - 1n } : { min: 0n, max: count - 1n };
}

/** The condition that a value lacks a property. */
export function lacksProperty(property: Property, value: string): string {
  return lacksText(property, {
    isNotFinite: `!wire_is_finite(${value})`,
    characterCount: `wire_characters(${member(value, "data")}, ${member(value, "size")})`,
  });
}

type FieldReader = (of: string, record: Shape, name: string) => string;
