import type { Property } from "../../plan/checks.ts";
import type { Literal } from "../../plan/literals.ts";
import type { IntegerShape, Shape, Shapes } from "../../plan/shapes.ts";
import { fallbackLiteral } from "../../plan/zeroed-shapes.ts";
import { lacksText } from "../property-text.ts";
import { cannotExpress } from "../unsupported.ts";
import { bytesText, quoted } from "./go-text.ts";
import { std } from "./libraries.ts";
import { customType, fieldNames, type PackageNames } from "./names.ts";

/** Maps shapes, and values of them, to Go. */
export class GoTypes {
  readonly shapes: Shapes;
  readonly #names: PackageNames;
  readonly #fields = new Map<string, ReadonlyMap<string, string>>();

  constructor(shapes: Shapes, names: PackageNames) {
    this.shapes = shapes;
    this.#names = names;
  }

  text(shape: Shape): string {
    switch (shape.kind) {
      case "integer":
        return integerType(shape);
      case "float":
        return `float${shape.bits}`;
      case "list":
        return `[]${this.text(shape.of)}`;
      case "map":
        return `map[string]${this.text(shape.of)}`;
      case "option":
        return `${this.needsPointer(shape.of) ? "*" : ""}${this.text(shape.of)}`;
      case "chosen": {
        const [first = "any", ...others] = shape.among.map((one) => this.text(one));
        return others.every((text) => text === first) ? first : "any";
      }
      case "custom":
        return customType(shape.name);
      default:
        return "name" in shape ? this.#names.type(shape.name) : plainTypes[shape.kind];
    }
  }

  canBeNil(shape: Shape): boolean {
    return ["bytes", "list", "map", "option", "union", "chosen"].includes(this.#inGo(shape).kind);
  }

  /** Whether an option needs a pointer: the value itself cannot be nil, or nil already has a meaning for it. */
  needsPointer(shape: Shape): boolean {
    return !this.canBeNil(shape) || this.#inGo(shape).kind === "option";
  }

  /** If all shapes of a field with `by` have the same Go type, that type is used instead of `any`. */
  #inGo(shape: Shape): Shape {
    const target = this.shapes.resolved(shape);
    return target.kind === "chosen" && this.text(target) !== "any" ? this.#inGo(target.among[0] as Shape) : target;
  }

  field(record: Shape, name: string): string {
    const declared = this.shapes.declared("record", record);
    if (!this.#fields.has(declared.name)) this.#fields.set(declared.name, fieldNames(declared.fields));
    const found = this.#fields.get(declared.name)?.get(name);
    if (found === undefined) throw new Error(`${declared.name} has no field ${name}`);
    return found;
  }

  /** The expression for a field as encoders write it. `spell` gives the expression for its fallback, which replaces nil. */
  written(
    of: string,
    record: Shape,
    name: string,
    spell: (fallback: Literal) => string = (one) => this.literal(one),
  ): string {
    const access = `${of}.${this.field(record, name)}`;
    const fallback = fallbackLiteral(this.shapes, record, name);
    if (fallback === undefined) return access;
    const inner = this.shapes.inside(fallback.shape);
    const isPointer = this.needsPointer(inner);
    const helper = isPointer ? undefined : orHelpers[this.#inGo(inner).kind];
    const value = `${helper ?? "wireOr"}(${access}, ${spell(fallback)})`;
    return isPointer && this.shapes.declaredField(record, name).isWrapped ? `*${value}` : value;
  }

  literal(literal: Literal): string {
    const { shape } = literal;
    switch (literal.kind) {
      case "none":
        return "nil";
      case "some": {
        const [inner, text] = [this.shapes.inside(shape), this.literal(literal.of)];
        if (!this.needsPointer(inner)) return text;
        const type = this.text(inner);
        return text.startsWith(`${type}{`) ? `new(${text})` : `new(${type.replace(/^\*.*/, "($&)")}(${text}))`;
      }
      case "variant":
        return `&${this.literal(literal.of)}`;
      case "name":
        return this.#names.constant(this.shapes.declared("enum", shape).name, literal.name);
      case "list":
        return `${this.text(shape)}{${literal.items.map((item) => this.literal(item)).join(", ")}}`;
      case "map":
        return `${this.text(shape)}{${literal.entries.map(([key, item]) => `${quoted(key)}: ${this.literal(item)}`).join(", ")}}`;
      case "record": {
        const given = literal.entries.filter(([, one]) => one.kind !== "none");
        return `${this.text(shape)}{${given.map(([name, one]) => `${this.field(shape, name)}: ${this.literal(one)}`).join(", ")}}`;
      }
      case "untyped":
        throw cannotExpress("Go", literal.value);
      case "plain":
        return plainText(literal.value, shape);
    }
  }

  /** The condition that an expression does not equal a literal. */
  differs(expression: string, literal: Literal): string {
    const conditions = this.#equal(expression.startsWith("*") ? `(${expression})` : expression, literal);
    const text = conditions.join(" && ") || "true";
    return conditions.length === 1 && /^\S+ == /.test(text) ? text.replace("==", "!=") : `!(${text})`;
  }

  #equal(expression: string, literal: Literal): readonly string[] {
    const { shape } = literal;
    switch (literal.kind) {
      case "some": {
        const inner = this.needsPointer(this.shapes.inside(shape)) ? `(*${expression})` : expression;
        return [`${expression} != nil`, ...this.#equal(inner, literal.of)];
      }
      case "variant": {
        const type = this.text(literal.of.shape);
        return [`is[${type}](${expression})`, ...this.#equal(`${expression}.(*${type})`, literal.of)];
      }
      case "list":
        return [
          `len(${expression}) == ${literal.items.length}`,
          ...literal.items.flatMap((item, index) => this.#equal(`${expression}[${index}]`, item)),
        ];
      case "map":
        return [
          `len(${expression}) == ${literal.entries.length}`,
          ...literal.entries.flatMap(([key, item]) => [
            `mapHasKey(${expression}, ${quoted(key)})`,
            ...this.#equal(`${expression}[${quoted(key)}]`, item),
          ]),
        ];
      case "record":
        return literal.entries.flatMap(([name, one]) => {
          if (!this.shapes.declaredField(shape, name).isWrapped || one.kind !== "some")
            return this.#equal(`${receiver(expression)}.${this.field(shape, name)}`, one);
          return this.#equal(`(${this.written(receiver(expression), shape, name)})`, one.of);
        });
      default:
        if (literal.kind === "plain" && literal.value instanceof Uint8Array)
          return [`string(${expression}) == ${bytesText(literal.value)}`];
        if (literal.kind === "plain" && shape.kind === "float")
          return [`sameFloat(float64(${expression}), float64(${this.literal(literal)}))`];
        return [`${expression} == ${this.literal(literal)}`];
    }
  }

  /** Bytes, a UUID or an address as the string that constraints compare. Other values stay as they are. */
  compared(value: string, shape: Shape): string {
    const { kind } = this.shapes.resolved(shape);
    if (kind === "uuid") return `uuidText(${value})`;
    if (kind === "bytes") return `string(${value})`;
    return kind === "ipv4" || kind === "ipv6" ? `${receiver(value)}.String()` : value;
  }

  /** A value as errors show it. */
  shown(value: string, shape: Shape): string {
    const { kind } = this.shapes.resolved(shape);
    if (kind === "bool") return `${std.strconv}.FormatBool(${value})`;
    if (kind === "enum") return `${receiver(value)}.String()`;
    if (kind === "float") return `shownFloat(float64(${value}))`;
    return ["integer", "offset", "length"].includes(kind)
      ? `shown(${value})`
      : `shownText(${this.compared(value, shape)})`;
  }
}

/** `uint32` */
export function integerType({ bits, isSigned }: IntegerShape): string {
  return `${isSigned ? "int" : "uint"}${bits}`;
}

/** A value as the receiver of a field or method. Go dereferences one pointer by itself. */
export function receiver(value: string): string {
  return value.startsWith("**") ? `(${value.slice(1)})` : value.replace(/^\*/, "");
}

function plainText(value: Extract<Literal, { kind: "plain" }>["value"], shape: Shape): string {
  if (value instanceof Uint8Array) return `[]byte(${bytesText(value)})`;
  if (shape.kind === "uuid")
    return `[16]byte([]byte(${bytesText(Buffer.from(String(value).replaceAll("-", ""), "hex"))}))`;
  if (shape.kind === "float") return floatText(Number(value), shape.bits);
  if (typeof value !== "string") return String(value);
  return shape.kind === "text" ? quoted(value) : `${std.netip}.MustParseAddr(${quoted(value)})`;
}

function floatText(number: number, bits: 32 | 64): string {
  if (Number.isNaN(number)) return `float${bits}(${std.math}.NaN())`;
  if (!Number.isFinite(number)) return `float${bits}(${std.math}.Inf(${Math.sign(number)}))`;
  return Object.is(number, -0) ? `float${bits}(${std.math}.Copysign(0, -1))` : `float${bits}(${number})`;
}

const orHelpers: Partial<Record<Shape["kind"], string>> = {
  bytes: "wireOrSlice",
  list: "wireOrSlice",
  map: "wireOrMap",
};

const plainTypes = {
  bool: "bool",
  bytes: "[]byte",
  text: "string",
  uuid: "[16]byte",
  ipv4: `${std.netip}.Addr`,
  ipv6: `${std.netip}.Addr`,
  unknownCase: "UnknownCase",
  offset: "int",
  length: "int64",
} as const;

/** The condition that a value lacks a property. */
export function lacksProperty(property: Property, value: string): string {
  return lacksText(property, {
    isNotFinite: `${std.math}.IsNaN(float64(${value})) || ${std.math}.IsInf(float64(${value}), 0)`,
    characterCount: `${std.utf8}.RuneCountInString(${value})`,
  });
}
