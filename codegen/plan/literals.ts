import { shortestIpv6 } from "../model/ipv6.ts";
import type { SchemaValue } from "../schema/document.ts";
import { bytesOf } from "./constants.ts";
import type { Shape, Shapes } from "./shapes.ts";

/**
 * A default or constant from the schema, with the defaults of its fields filled in. Aliases in its shape are resolved.
 *
 * A value equals a literal if all their parts are equal. Floats compare by their bits, so 0 differs from -0, but all
 * NaNs are equal.
 */
export type Literal = { readonly shape: Shape } & Readonly<
  /** A scalar. UUIDs and addresses are strings, and an unnamed enum value is its number. */
  | { kind: "plain"; value: bigint | number | boolean | string | Uint8Array }
  /** A value of an enum. */
  | { kind: "name"; name: string }
  | { kind: "none" }
  /** A present value of an optional or nullable type. */
  | { kind: "some"; of: Literal }
  /** The record of a union's case. */
  | { kind: "variant"; name: string; of: Literal }
  /**
   * A value whose type depends on a custom function or on an earlier field. Only the TypeScript printer supports it.
   */
  | { kind: "untyped"; value: SchemaValue; usual?: Literal }
  | { kind: "list"; items: readonly Literal[] }
  | { kind: "map" | "record"; entries: readonly (readonly [name: string, Literal])[] }
>;

export function literalOf(value: SchemaValue, wanted: Shape, shapes: Shapes): Literal {
  const shape = shapes.resolved(wanted);
  if (value === null) return { shape, kind: "none" };
  const given = new Map<string, SchemaValue>(typeof value === "object" ? Object.entries(value) : []);
  const plain = (one: Extract<Literal, { kind: "plain" }>["value"]): Literal => ({ shape, kind: "plain", value: one });
  switch (shape.kind) {
    case "option":
      return { shape, kind: "some", of: literalOf(value, shape.of, shapes) };
    case "list":
      return { shape, kind: "list", items: [...given.values()].map((item) => literalOf(item, shape.of, shapes)) };
    case "map":
      return { shape, kind: "map", entries: [...given].map(([key, item]) => [key, literalOf(item, shape.of, shapes)]) };
    case "record": {
      const entries = shapes.declared("record", shape).fields.flatMap((field): (readonly [string, Literal])[] => {
        const absent = field.shape.kind === "option" ? null : undefined;
        const one = given.has(field.name) ? given.get(field.name) : (field.part.default ?? absent);
        if (one === undefined) return [];
        if (!field.isWrapped) return [[field.name, literalOf(one, field.shape, shapes)] as const];
        // Null is a value here, because the empty option stands for the default.
        const of = literalOf(one, shapes.inside(field.shape), shapes);
        return [[field.name, { shape: field.shape, kind: "some", of }] as const];
      });
      return { shape, kind: "record", entries };
    }
    case "union": {
      const variant = shapes.declared("union", shape).variants.find(({ name }) => name === given.get("type"));
      if (variant === undefined) return { shape, kind: "untyped", value };
      const of = literalOf(value, { kind: "record", name: variant.record.name }, shapes);
      return { shape, kind: "variant", name: variant.name, of };
    }
    case "enum":
      return typeof value === "string"
        ? { shape, kind: "name", name: value }
        : plain(BigInt(String(given.get("unknown") ?? value)));
    case "integer":
      return plain(BigInt(String(value)));
    case "float":
      return plain(Number(value));
    case "bool":
      return plain(value === true);
    case "bytes":
      return plain(bytesOf(value));
    case "uuid":
    case "text":
    case "ipv4":
      return plain(String(value));
    case "ipv6":
      return plain(shortestIpv6(String(value)));
    case "chosen": {
      const own = [shape.usual, ...shape.among].find((one) => canHold(one, value, shapes));
      return { shape, kind: "untyped", value, ...(own && { usual: literalOf(value, own, shapes) }) };
    }
    default:
      return { shape, kind: "untyped", value };
  }
}

/**
 * Whether a value fits a shape. This is a rough test, to tell which of the types of a field with `by` a valid value
 * has.
 */
export function canHold(wanted: Shape, value: SchemaValue, shapes: Shapes): boolean {
  const shape = shapes.resolved(wanted);
  if (shape.kind === "option") return value === null || canHold(shape.of, value, shapes);
  if (typeof value === "boolean") return shape.kind === "bool";
  if (typeof value === "number" || typeof value === "bigint")
    return shape.kind === "float" || (shape.kind === "integer" && Number.isInteger(Number(value)));
  if (typeof value === "string") {
    if (shape.kind === "enum")
      return (shapes.declared("enum", shape).step.names ?? []).some(({ name }) => name === value);
    return textForms[shape.kind]?.test(value) === true;
  }
  const entries = Object.entries(value ?? {});
  if (shape.kind === "list" || shape.kind === "map")
    return (
      Array.isArray(value) === (shape.kind === "list") && entries.every(([, one]) => canHold(shape.of, one, shapes))
    );
  if (value === null || Array.isArray(value)) return false;
  if (shape.kind === "bytes") return "hex" in value;
  if (shape.kind === "union")
    return shapes.declared("union", shape).variants.some(({ name }) => name === Reflect.get(value, "type"));
  const fields = shape.kind === "record" ? shapes.declared("record", shape).fields : undefined;
  return fields !== undefined && entries.every(([key]) => fields.some(({ name }) => name === key));
}

const textForms: Partial<Record<Shape["kind"], RegExp>> = {
  text: /^/,
  bytes: /^/,
  uuid: /^[\da-f-]{36}$/i,
  ipv4: /^[\d.]+$/,
  ipv6: /:.*:/,
};
