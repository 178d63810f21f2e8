import type { VersionModel } from "../model/model.ts";
import { type Literal, literalOf } from "./literals.ts";
import { type FieldDeclaration, type Shape, Shapes, shapesOf } from "./shapes.ts";

/**
 * The shapes for Go and C, where a field that a program does not set is zero. A field with another default is an option, and
 * encoders write the default if it is empty. So a program that is older than the field sends its default.
 */
export function zeroedShapesOf(all: VersionModel): Shapes {
  const plain = shapesOf(all);
  const hasZeroFallback = ({ fallback = null, shape }: FieldDeclaration) =>
    isZero(literalOf(fallback, shape, plain), plain);
  const shapes = known.get(all) ?? new Shapes(all, hasZeroFallback);
  known.set(all, shapes);
  return shapes;
}

const known = new WeakMap<VersionModel, Shapes>();

/** The value that an encoder writes in place of an empty option; `undefined` if the field needs none. */
export function fallbackLiteral(shapes: Shapes, record: Shape, name: string): Literal | undefined {
  const { shape, fallback, isWrapped, part } = shapes.declaredField(record, name);
  const isNeeded = fallback !== undefined && (isWrapped || part.step.kind === "optional");
  return isNeeded ? literalOf(fallback, shape, shapes) : undefined;
}

function isZero(literal: Literal, shapes: Shapes): boolean {
  const { shape } = literal;
  switch (literal.kind) {
    case "none":
      return true;
    case "name":
      return shapes.declared("enum", shape).step.names?.find(({ name }) => name === literal.name)?.number === 0;
    case "list":
      return literal.items.length === 0;
    case "map":
      return literal.entries.length === 0;
    case "record":
      // A zero in a field with a fallback of its own stands for that fallback.
      return literal.entries.every(([name, one]) => {
        const { fallback, shape: own } = shapes.declaredField(shape, name);
        return isZero(one, shapes) && (fallback === undefined || isZero(literalOf(fallback, own, shapes), shapes));
      });
    case "plain": {
      const { value } = literal;
      if (shape.kind === "uuid") return /^[0-]*$/.test(String(value));
      return value instanceof Uint8Array ? value.length === 0 : ZEROS.some((zero) => Object.is(zero, value));
    }
    default:
      return false;
  }
}

const ZEROS: readonly unknown[] = [0, 0n, false, ""];
