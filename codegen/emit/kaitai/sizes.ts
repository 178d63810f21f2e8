import type { Checks, Extent, NumberStep } from "../../model/model.ts";
import { isOwnNumber, type KnownNumbers, scaledText } from "./known-numbers.ts";
import type { KsyAttribute } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";
import { numberType } from "./number-types.ts";
import { castType, validPrefix } from "./valid.ts";

/** The greatest count that all targets support. */
export const countMax: bigint = 2n ** 31n - 1n;

/** The input for sizing bytes that have a length. */
interface Sizing {
  /** The id of the length prefix. */
  readonly id: string;
  readonly extent: Extent;
  readonly checks: readonly Checks[];
  readonly isOptional?: boolean;
}

interface Size {
  /** The attributes before the bytes. */
  readonly sizes: readonly KsyAttribute[];
  /** Where the bytes end. */
  readonly where: Pick<KsyAttribute, "size" | "size-eos" | "terminator">;
  /** Whether the bytes are there. */
  readonly condition?: string;
}

export function sizeOf(file: KsyFile, known: KnownNumbers, { id, extent, checks, isOptional }: Sizing): Size {
  switch (extent.kind) {
    case "fixed":
      return { sizes: [], where: { size: extent.count } };
    case "end":
      return {
        sizes: [],
        where: extent.before === 0 ? { "size-eos": true } : { size: `_io.size - _io.pos - ${extent.before}` },
      };
    case "part":
      return { sizes: [], where: { size: known.scaled(extent.part, extent.scale) } };
    case "stop":
      return { sizes: [], where: { terminator: extent.byte } };
    case "prefix": {
      const sizes = [prefixAttribute(file, { id, extent, checks, kind: "length" })];
      const number = prefixNumber(id, extent.number);
      // C# accepts no optional size, even if the bytes are absent too.
      const size = scaledText(
        isOptional && !isOwnNumber(extent.number)
          ? `${number}.as<${castType(numberType(file, extent.number))}>`
          : number,
        extent.scale,
      );
      return {
        sizes,
        where: { size },
        ...(extent.null === undefined ? {} : { condition: `${number} != ${extent.null}` }),
      };
    }
  }
}

interface Prefix {
  readonly id: string;
  readonly extent: Extract<Extent, { kind: "prefix" }>;
  readonly checks: readonly Checks[];
  readonly kind: "length" | "count";
}

export function prefixAttribute(file: KsyFile, { id, extent, checks, kind }: Prefix): KsyAttribute {
  const { number, scale } = extent;
  const type = numberType(file, number);
  if (isOwnNumber(number)) return { id, type };
  // C++ counts with 31 bits and would read a longer list as an empty one.
  const own = {
    min: number.isSigned ? BigInt(extent.null ?? 0) : undefined,
    max: kind === "count" && number.bits === 32 && !number.isSigned ? countMax : undefined,
  };
  const isPlain = scale.times === 1 && scale.more === 0 && extent.null === undefined;
  const valid = validPrefix(isPlain ? checks : [], kind, own);
  return { id, type, ...(valid === undefined ? {} : { valid }) };
}

export function prefixNumber(id: string, number: NumberStep): string {
  return isOwnNumber(number) ? `${id}.value` : id;
}
