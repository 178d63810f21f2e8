import { fixedBits, writtenOrder } from "../../model/measure.ts";
import type { BytesStep, Extent, FloatStep, NumberStep } from "../../model/model.ts";
import { docPart, type KsyAttribute, withCondition } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { enumPart, numberAttribute } from "./number-types.ts";
import type { PlacedValue } from "./placed-value.ts";
import { countMax } from "./sizes.ts";
import { validNumber, validPrefix } from "./valid.ts";

/**
 * Attributes for values that start or end inside a byte. Off a byte boundary Kaitai reads only integers, of any number
 * of bits. So texts and bytes become arrays of bytes, 64-bit numbers become two halves, and signed numbers become their
 * unsigned bits.
 */
export class BitAttributes {
  readonly #file: KsyFile;
  /** Number of bits so far that do not belong to whole bytes. */
  #bitCount = 0;
  /** Whether a flag of a bit-packed version has occurred. From there on all values are read bit by bit. */
  #isPacked = false;
  /** Which bit of a byte comes first. */
  #order: "big" | "little" = "big";
  /**
   * Whether a type has set that order explicitly. Otherwise, as in released readers, a number of another byte order is
   * returned as its bytes.
   */
  #isOwnOrder = false;

  constructor(file: KsyFile) {
    this.#file = file;
  }

  /** Whether the next value begins within a byte. */
  get isWithinByte(): boolean {
    return this.#bitCount % 8 !== 0;
  }

  /** Whether a value has to be read bit by bit. */
  isShifted(value: PlacedValue): boolean {
    const { step, presence } = value;
    const isFlag = presence?.kind === "prefix" ? presence.number.bits === 1 : isPartial(step);
    return isFlag || this.#bitCount % 8 !== 0 || (this.#isPacked && this.canRead(value));
  }

  /** Whether Kaitai can read a value at an unaligned position. */
  canRead({ step }: PlacedValue): boolean {
    return (
      isSimple(step) && (fixedBits(step) !== undefined || (step.kind === "bytes" && step.extent.kind === "prefix"))
    );
  }

  attributes(value: PlacedValue): KsyAttribute[] {
    const { presence, step } = value;
    if (step.kind === "number" && isPartial(step)) {
      if (this.#bitCount % 8 === 0) this.#isOwnOrder = false;
      this.#isOwnOrder ||= writtenOrder(step) !== "";
      this.#bitCount += step.bits;
      this.#order = step.order;
    }
    this.#isPacked ||= this.#file.version.packing === "bit";
    if (presence?.kind !== "prefix") return this.#value(value);
    this.#bitCount++;
    const has = fieldId(value.name, "has");
    const doc = `Whether ${fieldId(value.name)} is there.`;
    return [{ id: has, doc, type: "b1" }, ...this.#value(value).map((one) => withCondition(one, has))];
  }

  /** The zero bits that fill the last byte. */
  padding(): KsyAttribute[] {
    const bitCount = -this.#bitCount & 7;
    if (bitCount === 0) return [];
    const doc = "Up to the end of the byte.";
    return [{ id: "zero_bits", doc, type: `b${bitCount}`, valid: bitCount === 1 ? false : 0 }];
  }

  #value(value: PlacedValue): KsyAttribute[] {
    const { name, step, checks, doc, composite, presence } = value;
    const isOptional = presence !== undefined;
    const named = { id: fieldId(name), ...docPart(doc) };
    if (step.kind === "bytes" && step.extent.kind === "prefix") return this.#sized(value, step.extent);
    const bits = fixedBits(step);
    if (bits === undefined || !isSimple(step)) throw new Error(`a ${step.kind} does not begin within a byte`);
    if (step.kind === "number" && isPartial(step))
      return [{ ...named, ...numberAttribute(this.#file, step, { checks, isOptional, enumName: composite?.name }) }];
    const isWhole = step.kind !== "bytes" && (bits === 8 || step.order === this.#order || this.#isOwnOrder);
    if (step.kind === "number" && step.value === "name" && isWhole)
      return [{ ...named, type: this.#type(bits), ...enumPart(this.#file, step, composite?.name ?? "") }];
    if (isWhole && bits < 64) {
      const type = this.#type(bits);
      const valid = step.kind === "number" && !step.isSigned ? validNumber({ type, isOptional }, checks) : undefined;
      return [{ ...named, type, ...(valid === undefined ? {} : { valid }) }];
    }
    if (isWhole) {
      const halves = (["high", "low"] as const).map((half) => ({ id: fieldId(name, half), type: this.#type(32) }));
      const [first, ...others] = this.#order === "little" ? halves.toReversed() : halves;
      return first === undefined ? [] : [{ id: first.id, ...docPart(doc), type: first.type }, ...others];
    }
    return [{ ...named, type: this.#type(8), repeat: "expr", "repeat-expr": bits / 8 }];
  }

  #type(bits: number): string {
    return `b${bits}${this.#order === "little" ? "le" : ""}`;
  }

  #sized({ name, checks, doc }: PlacedValue, { number }: Extract<Extent, { kind: "prefix" }>): KsyAttribute[] {
    const size = number.bits / 8;
    const id = fieldId(name, "len");
    // A signed length is never negative, and C++ limits the length of arrays.
    const max = number.isSigned ? 2n ** BigInt(size * 8 - 1) - 1n : size === 4 ? countMax : undefined;
    const bytes = { id: fieldId(name), ...docPart(doc), type: this.#type(8), repeat: "expr" } as const;
    if (size === 1 || number.order === this.#order) {
      const valid = validPrefix(checks, "length", { min: undefined, max });
      // C# compares its counter with an optional length only if the length has a narrow type.
      const count = `${id}.as<u${size}>`;
      return [
        { id, type: this.#type(size * 8), ...(valid === undefined ? {} : { valid }) },
        { ...bytes, "repeat-expr": count },
      ];
    }
    const places = Array.from({ length: size }, (_, index) => {
      return { id: `${id}_${index}`, weight: number.order === "little" ? index : size - 1 - index };
    });
    const count = places
      .map((place) => `${place.id}.as<u4>${place.weight === 0 ? "" : ` * ${256 ** place.weight}`}`)
      .join(" + ");
    const parts = places.map((place) => ({
      id: place.id,
      type: this.#type(8),
      ...(max !== undefined && place.weight === size - 1 ? { valid: { max: signBitMax } } : {}),
    }));
    return [...parts, { ...bytes, "repeat-expr": count }];
  }
}

function isSimple(step: PlacedValue["step"]): step is NumberStep | FloatStep | BytesStep {
  return step.kind === "number" || step.kind === "float" || step.kind === "bytes";
}

/** Whether a number takes no whole bytes. */
function isPartial(step: PlacedValue["step"]): boolean {
  return step.kind === "number" && step.coding === "fixed" && step.bits % 8 !== 0;
}

/** The greatest first byte of a number whose sign bit is 0. */
const signBitMax = 127;
