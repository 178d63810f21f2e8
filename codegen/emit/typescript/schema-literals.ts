import { bytesOf } from "../../plan/constants.ts";
import type { Literal } from "../../plan/literals.ts";
import type { Shapes } from "../../plan/shapes.ts";
import type { SchemaValue } from "../../schema/document.ts";

/**
 * Prints a default or constant. With `isRounded`, single-precision numbers are as a decoder returns them, not as the
 * schema has them.
 */
export function literalText(literal: Literal, isRounded = true): string {
  return valueText(literal, isRounded, (entries) => entries);
}

/** Prints a default as a decoder returns it, whose maps have no prototype. The module must import `wire`. */
export function decodedText(literal: Literal): string {
  return valueText(literal, true, (entries) => `wire.mapOf(${entries})`);
}

/** The same for a module without `wire`. */
export function drawnText(literal: Literal): string {
  return valueText(literal, true, (entries) => `Object.setPrototypeOf(${entries}, null)`);
}

function valueText(literal: Literal, isRounded: boolean, mapText: (entries: string) => string): string {
  const { shape } = literal;
  const inner = (one: Literal) => valueText(one, isRounded, mapText);
  const fields = (record: Literal) =>
    (record.kind === "record" ? record.entries : [])
      .map(([name, one]) => [name, inner(one)] as const)
      .filter(([, text]) => text !== "undefined");
  switch (literal.kind) {
    case "none":
      return shape.kind === "chosen" || (shape.kind === "option" && shape.none === "null") ? "null" : "undefined";
    case "some":
      return inner(literal.of);
    case "name":
      return JSON.stringify(literal.name);
    case "list":
      return `[${literal.items.map(inner).join(", ")}]`;
    case "map":
      return mapText(objectText(literal.entries.map(([key, item]) => [keyText(key), inner(item)])));
    case "record":
      return objectText(fields(literal));
    case "variant":
      return objectText([["type", JSON.stringify(literal.name)], ...fields(literal.of)]);
    case "untyped":
      return literal.usual === undefined ? untypedText(literal.value) : inner(literal.usual);
    case "plain": {
      const { value } = literal;
      if (value instanceof Uint8Array) return bytesText(value);
      if (typeof value === "string") return JSON.stringify(value);
      if (shape.kind === "enum") return `{ unknown: ${value} }`;
      if (shape.kind === "integer" && shape.isBig) return `${value}n`;
      const number = shape.kind === "float" && shape.bits === 32 && isRounded ? Math.fround(Number(value)) : value;
      return Object.is(number, -0) ? "-0" : String(number);
    }
  }
}

/** The condition that an expression does not equal a literal, in either its rounded or its exact form. */
export function differsText(expression: string, literal: Literal, shapes: Shapes): string {
  if (literal.kind === "some") return differsText(expression, literal.of, shapes);
  const { kind } = literal.shape;
  const isObject = literal.kind === "plain" ? kind === "bytes" || kind === "enum" : literal.kind !== "name";
  const texts = new Set([true, false].map((isRounded) => literalText(literal, isRounded)));
  if (literal.kind === "name" && literal.shape.kind === "enum") {
    const { keepsUnknown, names = [] } = shapes.declared("enum", literal.shape).step;
    const { number } = names.find(({ name }) => name === literal.name) ?? {};
    // A decoder of an older version gives the number of a value that got its name later.
    if (keepsUnknown)
      return `${expression} !== "${literal.name}" && !wire.isEqual(${expression}, { unknown: ${number} })`;
  }
  const conditions = [...texts].map((other) => {
    // `===` says that NaN differs from itself, and that 0 and -0 are the same.
    if (kind === "float") return `!Object.is(${expression}, ${other})`;
    return isObject ? `!wire.isEqual(${expression}, ${other})` : `${expression} !== ${other}`;
  });
  return conditions.join(" && ");
}

/** A value without a shape that says what it is. Only bytes are written as `{ hex: "00 ff" }`. */
export function untypedText(value: SchemaValue): string {
  if (Array.isArray(value)) return `[${value.map(untypedText).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if ("hex" in value && typeof value["hex"] === "string") return bytesText(bytesOf(value));
  return objectText(Object.entries(value).map(([key, item]) => [key, untypedText(item)]));
}

function bytesText(bytes: Uint8Array): string {
  return bytes.length === 0 ? "new Uint8Array()" : `Uint8Array.of(${[...bytes].join(", ")})`;
}

function objectText(entries: readonly (readonly [key: string, text: string])[]): string {
  return entries.length === 0 ? "{}" : `{ ${entries.map(([key, text]) => `${key}: ${text}`).join(", ")} }`;
}

/** Brackets make `__proto__` an ordinary key. Without them it would set the object's prototype. */
function keyText(key: string): string {
  return key === "__proto__" ? '["__proto__"]' : JSON.stringify(key);
}
