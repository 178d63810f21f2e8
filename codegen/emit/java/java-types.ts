import { ipv6Bytes } from "../../model/ipv6.ts";
import { pascalCase } from "../../model/naming.ts";
import type { Literal } from "../../plan/literals.ts";
import type { AliasDeclaration, RecordDeclaration, Shape, Shapes } from "../../plan/shapes.ts";
import type { Presentation } from "../../schema/document.ts";
import { cannotExpress } from "../unsupported.ts";
import { quoted } from "./java-text.ts";
import { constantName, memberName, typeName } from "./names.ts";
import { floatText, holderOf, integerText } from "./numbers.ts";

/**
 * Maps shapes, and values of them, to Java. Java has no aliases, so each stands for its target. An alias that contains
 * itself becomes a record around its target. Fields and containers store that record, and local variables its content.
 */
export class JavaTypes {
  readonly shapes: Shapes;
  readonly #fieldOrders: Presentation["fieldOrders"];

  constructor(shapes: Shapes, fieldOrders?: Presentation["fieldOrders"]) {
    this.shapes = shapes;
    this.#fieldOrders = fieldOrders;
  }

  /** Constructors take the fields as the schema's author has listed them. Those of older releases follow. */
  components({ name, fields }: RecordDeclaration): RecordDeclaration["fields"] {
    const listed = this.#fieldOrders?.[name] ?? [];
    const rankOf = (field: string) => (listed.includes(field) ? listed.indexOf(field) : listed.length);
    return fields.toSorted((a, b) => rankOf(a.name) - rankOf(b.name));
  }

  /** Resolves aliases, and a field with `by` whose cases all have the same type in Java. */
  resolved(wanted: Shape): Shape {
    const shape = this.shapes.resolved(wanted);
    if (shape.kind !== "chosen") return shape;
    const isUniform = shape.among.every((other) => this.stored(other) === this.local(shape.usual));
    return isUniform ? this.resolved(shape.usual) : shape;
  }

  /** The type of a local variable. */
  local(wanted: Shape): string {
    const shape = this.resolved(wanted);
    switch (shape.kind) {
      case "integer":
        return holderOf(shape).bits === 32 ? "int" : "long";
      case "float":
        return shape.bits === 32 ? "float" : "double";
      case "list":
        return `List<${this.boxed(shape.of)}>`;
      case "map":
        return `Map<String, ${this.boxed(shape.of)}>`;
      case "option":
        return `Optional<${this.boxed(shape.of)}>`;
      case "custom":
        return `Functions.${typeName(pascalCase(shape.name))}`;
      default:
        return "name" in shape ? typeName(shape.name) : plainTypes[shape.kind];
    }
  }

  /** The type of a field. */
  stored(shape: Shape): string {
    const wrapper = this.wrapperOf(shape);
    return wrapper === undefined ? this.local(shape) : typeName(wrapper.name);
  }

  /** The type of an element. */
  boxed(shape: Shape): string {
    const type = this.stored(shape);
    return boxes.get(type) ?? type;
  }

  isPrimitive(shape: Shape): boolean {
    return boxes.has(this.local(shape));
  }

  /** Whether a method can have parameters of these shapes, and `more` references. It has 255 slots, and a wide number takes two. */
  fitsParameters(shapes: readonly Shape[], more: number): boolean {
    return (
      shapes.length + shapes.filter((shape) => ["long", "double"].includes(this.stored(shape))).length + more <= 255
    );
  }

  /** The value of a variable that has not been set. */
  initial(shape: Shape): string {
    const { kind } = this.resolved(shape);
    if (kind === "option") return "Optional.empty()";
    if (kind === "bool") return "false";
    return this.isPrimitive(shape) ? "0" : "null";
  }

  wrapperOf(shape: Shape): AliasDeclaration | undefined {
    if (shape.kind !== "alias") return undefined;
    const alias = this.shapes.declared("alias", shape);
    return alias.isCircular ? alias : this.wrapperOf(alias.of);
  }

  wrapped(local: string, shape: Shape): string {
    return this.wrapperOf(shape) === undefined ? local : `new ${this.stored(shape)}(${local})`;
  }

  unwrapped(stored: string, shape: Shape): string {
    return this.wrapperOf(shape) === undefined ? stored : `${this.stored(shape)}.contentOf(${stored})`;
  }

  field(record: string, name: string, shape: Shape): string {
    return this.unwrapped(`${record}.${memberName(name)}()`, shape);
  }

  /** Whether `equals` of the JDK could meet an array, which it compares by identity. */
  hasArray(wanted: Shape): boolean {
    if (this.wrapperOf(wanted) !== undefined) return false;
    const shape = this.resolved(wanted);
    if (shape.kind === "chosen") return shape.among.some((other) => this.hasArray(other));
    return "of" in shape ? this.hasArray(shape.of) : shape.kind === "bytes";
  }

  /** The condition that an `Object` has a shape. */
  hasShape(value: string, wanted: Shape, depth = 1): string {
    const shape = this.resolved(wanted);
    if (!("of" in shape) || this.wrapperOf(wanted) !== undefined) return `${value} instanceof ${this.boxed(wanted)}`;
    const test = { list: "isList", map: "isMap", option: "isOptional" }[shape.kind];
    return `${test}(${value}, item_${depth} -> ${this.hasShape(`item_${depth}`, shape.of, depth + 1)})`;
  }

  /** A new instance of a value, so that no two messages share an array. */
  literal(literal: Literal): string {
    const { shape } = literal;
    const inner = (value: Literal) => this.wrapped(this.literal(value), this.shapes.inside(shape));
    switch (literal.kind) {
      case "none":
        return "Optional.empty()";
      case "some":
        return `Optional.of(${inner(literal.of)})`;
      case "variant":
        return this.literal(literal.of);
      case "name":
        return `${this.local(shape)}.${constantName(literal.name)}`;
      case "list":
        return `List.of(${literal.items.map(inner).join(", ")})`;
      case "map":
        return `Map.ofEntries(${literal.entries.map(([key, item]) => `Map.entry(${quoted(key)}, ${inner(item)})`).join(", ")})`;
      case "record": {
        const given = new Map(literal.entries);
        const values = this.components(this.shapes.declared("record", shape)).map((field) => {
          const value = given.get(field.name);
          return value === undefined ? this.empty(field.shape) : this.wrapped(this.literal(value), field.shape);
        });
        return `new ${this.local(shape)}(${values.join(", ")})`;
      }
      case "untyped":
        throw cannotExpress("Java", literal.value);
      case "plain":
        return this.#plain(literal.value, shape);
    }
  }

  /** The value of a field that is left out: an absent option, or padding without bytes. */
  empty(shape: Shape): string {
    return this.resolved(shape).kind === "bytes" ? "new byte[0]" : this.wrapped("Optional.empty()", shape);
  }

  #plain(value: Extract<Literal, { kind: "plain" }>["value"], shape: Shape): string {
    if (value instanceof Uint8Array) return bytesText(value);
    const text = String(value);
    switch (shape.kind) {
      case "integer":
        return integerText(BigInt(value), this.local(shape));
      case "float":
        return floatText(Number(value), shape.bits);
      case "enum":
        return `${this.local(shape)}.of(${integerText(BigInt(value))})`;
      case "uuid":
        return `UUID.fromString(${quoted(text)})`;
      case "ipv4":
        return `WireAddresses.ipv4(${bytesText(text.split(".").map(Number))}, 0)`;
      case "ipv6":
        return `WireAddresses.ipv6(${bytesText(ipv6Bytes(text) ?? [])}, 0)`;
      default:
        return shape.kind === "text" ? quoted(text) : text;
    }
  }
}

export function bytesText(bytes: Iterable<number>): string {
  const hex = Buffer.from([...bytes]).toString("hex");
  return hex === "" ? "new byte[0]" : `WireValues.fromHex(${quoted(hex)})`;
}

const plainTypes = {
  bool: "boolean",
  bytes: "byte[]",
  text: "String",
  uuid: "UUID",
  ipv4: "Inet4Address",
  ipv6: "Inet6Address",
  chosen: "Object",
  unknownCase: "UnknownCase",
  offset: "int",
  length: "long",
} as const;

const boxes: ReadonlyMap<string, string> = new Map(
  Object.entries({ boolean: "Boolean", int: "Integer", long: "Long", float: "Float", double: "Double" }),
);
