import { fixedBits } from "../../model/measure.ts";
import type { Extent } from "../../model/model.ts";
import { docPart, type KsyAttribute, withCondition } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { enumPart, numberAttribute } from "./number-types.ts";
import type { PlacedValue } from "./placed-value.ts";
import { isPartial, type ShiftedForm, ShiftedForms } from "./shifted-forms.ts";
import { needsSign } from "./signed-bits.ts";
import { countMax } from "./sizes.ts";
import { validNumber, validPrefix } from "./valid.ts";

/**
 * Attributes for values that start or end inside a byte. Off a byte boundary Kaitai reads only integers, of any number
 * of bits. So texts and bytes become arrays of bytes, and 64-bit numbers become two halves.
 */
export class BitAttributes {
  readonly #file: KsyFile;
  readonly forms: ShiftedForms;

  constructor(file: KsyFile) {
    this.#file = file;
    this.forms = new ShiftedForms(file.version);
  }

  /** The attributes of the value that `forms` has just passed. */
  attributes(value: PlacedValue, form: ShiftedForm): KsyAttribute[] {
    const attributes = this.#value(value, form);
    if (value.presence?.kind !== "prefix") return attributes;
    const has = fieldId(value.name, "has");
    const doc = `Whether ${fieldId(value.name)} is there.`;
    return [{ id: has, doc, type: "b1" }, ...attributes.map((one) => withCondition(one, has))];
  }

  /** The zero bits that fill the last byte. */
  padding(usedBits: number): KsyAttribute[] {
    const bitsLeft = -usedBits & 7;
    if (bitsLeft === 0) return [];
    const doc = "Up to the end of the byte.";
    return [{ id: "zero_bits", doc, type: this.#type(bitsLeft), valid: bitsLeft === 1 ? false : 0 }];
  }

  #value(value: PlacedValue, form: ShiftedForm): KsyAttribute[] {
    const { name, step, checks, doc, composite, presence } = value;
    const isOptional = presence !== undefined;
    const named = { id: fieldId(name), ...docPart(doc) };
    if (step.kind === "bytes" && step.extent.kind === "prefix") return this.#sized(value, step.extent);
    const bits = fixedBits(step);
    if (bits === undefined) throw new Error(`a ${step.kind} does not begin within a byte`);
    if (form.kind === "bytes") return [{ ...named, type: this.#type(8), repeat: "expr", "repeat-expr": bits / 8 }];
    if (form.kind === "halves") {
      const halves = (["high", "low"] as const).map((half) => ({ id: fieldId(name, half), type: this.#type(32) }));
      const [first, ...others] = this.forms.order === "little" ? halves.toReversed() : halves;
      return first === undefined ? [] : [{ id: first.id, ...docPart(doc), type: first.type }, ...others];
    }
    const type = this.#type(bits);
    if (step.kind !== "number") return [{ ...named, type }];
    const sign = needsSign(step) ? { signedBits: bits } : {};
    if (isPartial(step)) {
      const place = { checks, isOptional, enumName: composite?.name };
      return [{ ...named, ...numberAttribute(this.#file, { ...step, order: this.forms.order }, place), ...sign }];
    }
    if (step.value === "name")
      return [{ ...named, type, ...enumPart(this.#file, step, composite?.name ?? ""), ...sign }];
    const valid = step.isSigned ? undefined : validNumber({ type, isOptional }, checks);
    return [{ ...named, type, ...(valid === undefined ? {} : { valid }), ...sign }];
  }

  #type(bits: number): string {
    return `b${bits}${this.forms.order === "little" ? "le" : ""}`;
  }

  #sized({ name, checks, doc }: PlacedValue, { number }: Extract<Extent, { kind: "prefix" }>): KsyAttribute[] {
    const size = number.bits / 8;
    const id = fieldId(name, "len");
    // A signed length is never negative, and C++ limits the length of arrays.
    const max = number.isSigned ? 2n ** BigInt(size * 8 - 1) - 1n : size === 4 ? countMax : undefined;
    const bytes = { id: fieldId(name), ...docPart(doc), type: this.#type(8), repeat: "expr" } as const;
    if (size === 1 || number.order === this.forms.order) {
      const valid = validPrefix(checks, "length", { min: undefined, max });
      // C# compares its counter with an optional length only if the length has a narrow type.
      const count = `${id}.as<u${2 ** Math.ceil(Math.log2(size))}>`;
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

/** The greatest first byte of a number whose sign bit is 0. */
const signBitMax = 127;
