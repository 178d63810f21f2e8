import type { Checks, NumberStep, Range } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { inexactRefusal } from "./javascript-numbers.ts";
import { joinedNumber } from "./joined-number.ts";
import { hasEnum, isInPieces, isOwnNumber } from "./known-numbers.ts";
import { type KsyAttribute, type KsyInstance, type KsyValid, nothing, refusal } from "./ksy.ts";
import { type KsyFile, namedKey } from "./ksy-file.ts";
import { fieldId, UniqueNames, valueId } from "./names.ts";
import { validNumber } from "./valid.ts";

/** The attribute of a number. */
export type NumberAttribute = Pick<KsyAttribute, "type" | "enum" | "valid">;

/** Facts about a number that its step does not have. */
export interface NumberPlace {
  readonly checks: readonly Checks[];
  readonly isOptional: boolean;
  /** The named type of an enum. */
  readonly enumName: string | undefined;
}

export function numberAttribute(file: KsyFile, step: NumberStep, place: NumberPlace): NumberAttribute {
  const type = numberType(file, step);
  if (isOwnNumber(step)) return { type };
  if (step.trueByte !== undefined) return { type, valid: oneOf([0, step.trueByte]) };
  if (step.value === "name") return { type, ...enumPart(file, step, place.enumName ?? "") };
  // Kaitai reads the bits of a signed number without its sign.
  if (type.startsWith("b") && (step.isSigned || step.bits === 1)) return { type };
  const valid = validNumber(
    { type, isOptional: place.isOptional || step.null !== undefined },
    place.checks,
    ownRange(step),
  );
  return { type, ...(valid === undefined ? {} : { valid }) };
}

/** `u2` for `u16`, `b4` for `u4`. A number that Kaitai does not have gets a type of its own. */
export function numberType(file: KsyFile, step: NumberStep): string {
  if (step.coding !== "fixed") return varintType(file, step);
  if (step.longer !== undefined) return longerType(file, step);
  if (isInPieces(step)) return piecesType(file, step);
  const { bits, order } = step;
  if (![8, 16, 32, 64].includes(bits)) return `b${bits}${order === "little" ? "le" : ""}`;
  // A u53 is never negative and fits a signed number, which all targets have.
  const isSigned = step.isSigned || (bits === 64 && step.value === "number");
  const suffix = bits === 8 || order === file.order ? "" : order === "little" ? "le" : "be";
  return `${isSigned ? "s" : "u"}${bits / 8}${suffix}`;
}

function varintType(file: KsyFile, step: NumberStep): string {
  const { bits, coding, bytesMax, isShortest } = step;
  const count = Math.ceil(bits / 7);
  const overlong = [
    ...(bytesMax === undefined ? [] : [`groups.size > ${bytesMax}`]),
    ...(isShortest ? ["(groups.size > 1 and groups[groups.size - 1] == 0)"] : []),
  ];
  const tooLarge = `(groups.size >= ${count} ? groups[${count - 1}] : 0) >= ${2 ** (bits - 7 * (count - 1))}`;
  const isZigzag = coding === "zigzag";
  return file.type(
    `${coding} ${bits}${formSuffix(step)}`,
    `n_${isZigzag ? "z" : "v"}${bits}${formSuffix(step)}`,
    () => {
      return {
        doc: `A number of up to ${bits} bits: seven in a byte, the lowest first. The highest bit of a byte says that another follows.`,
        seq: [
          // Writers test each byte against the size of the whole list, so that test must be false for all valid numbers.
          { id: "groups", type: "u1", repeat: "until", "repeat-until": `_ < 128 or groups.size > ${count}` },
          ...overlongRefusal(overlong),
          refusal("too_large", `A number with more than ${bits} bits is refused.`, tooLarge),
          ...inexactRefusal(file, bits),
        ],
        instances: varintInstances(file, step, count),
      };
    },
  );
}

function varintInstances(file: KsyFile, step: NumberStep, count: number): Readonly<Record<string, KsyInstance>> {
  const { bits, coding, bytesMax = count } = step;
  const higher = Array.from({ length: count - 1 }, (_, position) => count - 1 - position).map((index) => ({
    expression: `(groups.size > ${index} ? groups[${index}] : 0) & 127`,
    bits: 7,
  }));
  // With fewer than five bytes, a number of 32 bits fits an `int`.
  const width = bits === 32 ? Math.min(bits, 7 * bytesMax) : bits;
  const all = { value: joinedNumber([...higher, { expression: "groups[0] & 127", bits: 7 }], width) };
  if (coding !== "zigzag" && width === 32)
    return { value: all, wide_value: { doc: "The same as value.", value: "value" } };
  if (coding !== "zigzag") return { value: all };
  // All bits may not fit a signed type, which is the only kind in some languages.
  const half = { value: joinedNumber([...higher, { expression: "(groups[0] & 127) >> 1", bits: 6 }], bits - 1) };
  const negative = bits > 32 ? "((-half).as<s8> - 1.as<s8>).as<s8>" : "-half - 1";
  const value = { value: `(groups[0] & 1) == 0 ? half : ${negative}` };
  // All bits are twice the number, which a float may not hold.
  return file.target === "javascript" && bits > 53 ? { half, value } : { bits: all, half, value };
}

function formSuffix({ bytesMax, isShortest }: NumberStep): string {
  return `${bytesMax === undefined ? "" : `_max${bytesMax}`}${isShortest ? "_shortest" : ""}`;
}

function overlongRefusal(conditions: readonly string[]): KsyAttribute[] {
  const doc = "A number with too many bytes is refused.";
  return conditions.length === 0 ? [] : [refusal("overlong", doc, conditions.join(" or "))];
}

/** A number of three to seven bytes, put together from those that Kaitai has. */
function piecesType(file: KsyFile, { bits, order, isSigned }: NumberStep): string {
  const name = `n_${isSigned ? "i" : "u"}${bits}${order === "little" ? "le" : "be"}`;
  return file.type(`pieces ${name}`, name, () => {
    const high = bits > 32 ? bits - 32 : 8;
    const pieces = [
      ...(high === 24
        ? [
            { bits: 8, id: "high" },
            { bits: 16, id: "middle" },
          ]
        : [{ bits: high, id: "high" }]),
      { bits: bits - high, id: "low" },
    ].map((piece, index) => {
      const type = numberType(file, { ...plainNumber, bits: piece.bits, order, isSigned: isSigned && index === 0 });
      return { ...piece, type, expression: piece.id };
    });
    const value = joinedNumber(pieces, bits);
    const seq = pieces.map(({ id, type }) => ({ id, type }));
    return {
      doc: `A number of ${bits / 8} bytes.`,
      seq: [...(order === "little" ? seq.toReversed() : seq), ...inexactRefusal(file, bits)],
      instances: { value: { value } },
    };
  });
}

const plainNumber = { kind: "number", coding: "fixed", value: "number" } as const;

function longerType(file: KsyFile, step: NumberStep): string {
  const { longer = [], ...short } = step;
  const first = 2 ** step.bits - longer.length;
  const types = longer.map((one) => (one === null ? undefined : numberType(file, one)));
  const name = `n_${numberType(file, short)}_${types.map((type) => type ?? "none").join("_")}${formSuffix(step)}`;
  // `short` is a reserved word of Java and C++, but programs in other languages use this name.
  const marker = file.target === "java" ? fieldId("short") : "short";
  return file.type(`longer ${name}`, name, () => {
    const others = types.flatMap((type, index) =>
      type === undefined
        ? []
        : [{ id: `long_${index + 1}`, type, if: `${marker} == ${first + index}`, announced: first + index }],
    );
    const refused = types.flatMap((type, index) => (type === undefined ? [first + index] : []));
    const valid = refused.length === 0 ? {} : { valid: { expr: refused.map((one) => `_ != ${one}`).join(" and ") } };
    const value = others.reduceRight(
      (rest, { id, type, announced }) =>
        `${marker} == ${announced} ? ${id}${type.startsWith("n_") ? ".value" : ""}.as<s8> : ${rest}`,
      `${marker}.as<s8>`,
    );
    const bounds = [first, ...longer.flatMap((one) => (one === null ? [] : [2 ** one.bits]))];
    const overlong = others.map(({ id, type, if: condition }, index) => {
      return `(${condition} and ${id}${type.startsWith("n_") ? ".value" : ""}.as<s8> < ${bounds[index]}.as<s8>)`;
    });
    return {
      doc: `A number in ${step.bits / 8 === 1 ? "one byte" : `${step.bits / 8} bytes`}. The greatest ones announce a longer one.`,
      seq: [
        { id: marker, type: numberType(file, short), ...valid },
        ...others.map(({ id, type, if: condition }) => ({ id, if: condition, type })),
        ...overlongRefusal(step.isShortest ? overlong : []),
      ],
      instances: { value: { value } },
    };
  });
}

/**
 * The attribute for an enum. Targets cannot represent the number of an unknown value, so an enum that keeps unknown
 * values becomes a plain number. The same happens for negative values and those beyond 31 bits, which some targets cannot name or compare.
 */
export function enumPart(file: KsyFile, step: NumberStep, typeName: string): Pick<KsyAttribute, "enum" | "valid"> {
  const { names = [], keepsUnknown } = step;
  if (names.length === 0) return keepsUnknown ? {} : { valid: oneOf([]) };
  if (!hasEnum(step)) return {};
  const unique = new UniqueNames();
  const ids = names.map(({ name }) => unique.take(valueId(name)));
  const name = file.enum(namedKey({ kind: "enum", name: typeName }), `e_${snakeCase(typeName)}`, () =>
    Object.fromEntries(names.map(({ number, doc }, index) => [number, { id: ids[index] ?? "", doc }])),
  );
  return keepsUnknown ? {} : { enum: name, valid: oneOf(ids.map((id) => `${name}::${id}`)) };
}

/**
 * Refuses values that are not in the list. Rust accepts values that `in-enum` should refuse, but respects this
 * condition.
 */
export function oneOf(values: readonly (number | string)[]): KsyValid {
  return values.length === 0 ? nothing : { "any-of": values };
}

/** The range of a type, if it is smaller than its bytes allow. */
function ownRange({ value, bits, isSigned }: NumberStep): Range | undefined {
  if (value === "boolean") return { max: 1n };
  if (value !== "number" || bits !== 64) return undefined;
  return { min: isSigned ? BigInt(Number.MIN_SAFE_INTEGER) : 0n, max: BigInt(Number.MAX_SAFE_INTEGER) };
}
