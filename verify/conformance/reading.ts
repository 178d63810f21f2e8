import { fieldId } from "../../codegen/emit/kaitai/names.ts";
import { needsSign, unsignedId } from "../../codegen/emit/kaitai/signed-bits.ts";
import { bytesOfText } from "../../codegen/interpret/forms.ts";
import { type BaseStep, baseOf, fixedBits } from "../../codegen/model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  Family,
  ListStep,
  NumberStep,
  Part,
  Step,
  VersionModel,
} from "../../codegen/model/model.ts";

/**
 * The result of a reader from Kaitai Struct, in the same form for all languages. Names are those of the .ksy, integers
 * are decimal, texts and bytes are hexadecimal after an `x`, and true and false are 1 and 0. Absent values are omitted.
 */
export type Reading = string | readonly Reading[] | MapEntries | { readonly [id: string]: Reading };

/** The entries of a map. Their order does not matter. */
export class MapEntries {
  readonly entries: readonly Reading[];

  constructor(entries: readonly Reading[]) {
    this.entries = entries;
  }
}

/** In an expected result, a value that is not compared. */
export const ANYTHING = "*";

/** The expected result for the frame of a message. With `isOverlong`, a varint may have more bytes than it needs. */
export function expectedReading(
  message: unknown,
  version: VersionModel,
  family: Family,
  isOverlong = false,
): { readonly [id: string]: Reading } {
  const opening = family.frame.parts.flatMap(({ name = "", role }): [string, Reading][] => {
    if (role?.kind === "magic") return [[name, hex(Buffer.from(role.value))]];
    if (role?.kind === "constant") return [[fieldId(name), constant(role.value)]];
    return role?.kind === "version" ? [[name, String(role.value)]] : [];
  });
  const choice = family.frame.parts.at(-1)?.step;
  if (choice?.kind !== "choice") throw new Error(`the family ${family.name} has no tags`);
  return {
    ...Object.fromEntries(opening),
    message: new Expectation(version, family, isOverlong).message(message as Fields, choice),
  };
}

type Fields = Readonly<Record<string, unknown>>;

class Expectation {
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #isOverlong: boolean;
  /** Number of bits so far. The length of a message inside another one is part of the result. */
  #bits = 0;

  constructor(version: VersionModel, family: Family, isOverlong: boolean) {
    this.#version = version;
    this.#family = family;
    this.#isOverlong = isOverlong;
  }

  message(message: Fields, choice: ChoiceStep): Reading {
    const { tag, parts } = this.#caseOf(choice, message["type"]);
    const tagReading = this.#tag(choice, tag);
    const start = this.#bits;
    const body = this.#fields(parts, message, this.#version.packing === "bit");
    const padding = -(this.#bits - start) & 7;
    this.#bits += padding;
    const filling = this.#version.trailing === "refuse" && padding > 0 ? { zero_bits: "0" } : {};
    return { ...tagReading, ...(parts.length === 0 ? {} : { body: { ...body, ...filling } }) };
  }

  /** The tag and the parts of a message, or of a case of a union. */
  #caseOf({ cases }: ChoiceStep, name: unknown): { readonly tag: number | string; readonly parts: readonly Part[] } {
    for (const { is, step } of cases) {
      if (step.kind === "sequence" && step.type?.name === name)
        return { tag: is[0] ?? "", parts: step.parts.filter((part) => part.step.kind !== "lacking") };
    }
    throw new Error(`there is no ${String(name)}`);
  }

  #tag({ by }: ChoiceStep, tag: number | string): { readonly [id: string]: Reading } {
    if (by.kind !== "prefix") throw new Error("messages and cases have a tag of their own");
    if (by.tag.kind === "number") {
      this.#bits += by.tag.bits;
      return { tag: String(tag) };
    }
    const bytes = Buffer.from(String(tag));
    this.#bits += (1 + bytes.length) * 8;
    return { len_tag: String(bytes.length), tag: hex(bytes) };
  }

  #fields(parts: readonly Part[], values: Fields, isMessageOfBits = false): { readonly [id: string]: Reading } {
    const readings: Record<string, Reading> = {};
    let inBits = false;
    for (const { name = "", step } of parts) {
      const value = values[name];
      const isOptional = step.kind === "optional";
      const inner = isOptional ? step.step : step;
      if (isMessageOfBits && (isOptional || isBool(this.#base(inner)))) inBits = true;
      if (isOptional) {
        this.#bits += inBits ? 1 : 8;
        readings[fieldId(name, "has")] = value === undefined ? "0" : "1";
        if (value === undefined) continue;
      }
      Object.assign(readings, inBits ? this.#shifted(name, inner, value) : this.#value(name, inner, value));
    }
    return readings;
  }

  #base(step: Step): BaseStep {
    return baseOf(step, this.#version);
  }

  #value(name: string, step: Step, value: unknown): { readonly [id: string]: Reading } {
    const base = this.#base(step);
    const id = fieldId(name);
    switch (base.kind) {
      case "bytes": {
        const bytes = bytesOf(base, value);
        this.#bits += bytes.length * 8;
        return { ...this.#prefix(name, "len", base.extent, bytes.length), [id]: hex(bytes) };
      }
      case "scope": {
        const start = this.#bits;
        const { held } = this.#family;
        if (held === undefined) throw new Error(`no message of the family ${this.#family.name} holds others`);
        const inner = this.message(value as Fields, held);
        return { ...this.#prefix(name, "len", base.extent, (this.#bits - start) / 8), [id]: inner };
      }
      case "list": {
        if (base.key !== undefined) return this.#map(name, base, base.key, value as Fields);
        const elements = (value as readonly unknown[]).map((element) => this.#element(base.item, element));
        return { ...this.#prefix(name, "num", base.extent, elements.length), [id]: elements };
      }
      case "sequence": {
        const parts = base.parts.filter((part) => part.step.kind !== "lacking");
        return parts.length === 0 ? {} : { [id]: this.#fields(parts, value as Fields) };
      }
      case "choice": {
        const { tag, parts } = this.#caseOf(base, (value as Fields)["type"]);
        const body = this.#tag(base, tag);
        return { [id]: { ...body, ...(parts.length === 0 ? {} : { body: this.#fields(parts, value as Fields) }) } };
      }
      default:
        this.#bits += fixedBits(base) ?? 0;
        return { [id]: scalar(base, value) };
    }
  }

  #prefix(name: string, companion: "len" | "num", extent: Extent, size: number): { readonly [id: string]: Reading } {
    if (extent.kind !== "prefix") return {};
    const groups = extent.number.coding === "fixed" ? undefined : varintBytes(size).map(String);
    this.#bits += (groups?.length ?? prefixSize(extent)) * 8;
    const value = String(size);
    return { [fieldId(name, companion)]: groups ? { groups: this.#isOverlong ? ANYTHING : groups, value } : value };
  }

  #map(name: string, { item, extent }: ListStep, key: Step, value: Fields): { readonly [id: string]: Reading } {
    const entries = Object.entries(value).map(([entry, element]) => ({
      ...this.#value("key", key, entry),
      ...this.#value("value", item, element),
    }));
    return { ...this.#prefix(name, "num", extent, entries.length), [fieldId(name)]: new MapEntries(entries) };
  }

  /** An element of a list. If it takes several attributes, it has a type of its own. */
  #element(step: Step, value: unknown): Reading {
    const parts = this.#value("value", step, value);
    return Object.keys(parts).length === 1 ? (parts["value"] ?? {}) : parts;
  }

  /** A value that may begin within a byte. */
  #shifted(name: string, step: Step, value: unknown): { readonly [id: string]: Reading } {
    const base = this.#base(step);
    if (isBool(base)) {
      this.#bits += 1;
      return { [fieldId(name)]: value === true ? "1" : "0" };
    }
    if (base.kind === "bytes") {
      const bytes = bytesOf(base, value);
      this.#bits += (prefixSize(base.extent) + bytes.length) * 8;
      return { ...shiftedLength(name, base.extent, bytes.length), [fieldId(name)]: Array.from(bytes, String) };
    }
    if (base.kind !== "number" && base.kind !== "float") throw new Error(`a ${base.kind} begins at a byte`);
    this.#bits += base.bits;
    const isBig = base.bits === 8 || base.order === "big";
    const bytes =
      base.kind === "number" ? integerBytes(integerOf(base, value), base.bits / 8) : floatBytes(base.bits, value);
    if (!isBig) return { [fieldId(name)]: Array.from(bytes.toReversed(), String) };
    // The programs that print readings show attributes, and not the instance with the sign.
    if (base.bits < 64)
      return { [needsSign(base) ? unsignedId(fieldId(name)) : fieldId(name)]: String(unsigned(bytes)) };
    return {
      [fieldId(name, "high")]: String(unsigned(bytes.subarray(0, 4))),
      [fieldId(name, "low")]: String(unsigned(bytes.subarray(4))),
    };
  }
}

/** A constant of a head, which is a number or `{ hex }`. */
function constant(value: unknown): Reading {
  return typeof value === "number" ? String(value) : `x${String((value as Fields)["hex"]).replaceAll(" ", "")}`;
}

function isBool(step: BaseStep): boolean {
  return step.kind === "number" && step.value === "boolean";
}

/** The size of a number before a value, in bytes. */
function prefixSize(extent: Extent): number {
  return extent.kind === "prefix" ? extent.number.bits / 8 : 0;
}

function varintBytes(number: number): readonly number[] {
  return number < 128 ? [number] : [128 + (number % 128), ...varintBytes(Math.floor(number / 128))];
}

/** A length that begins within a byte. */
function shiftedLength(name: string, extent: Extent, length: number): { readonly [id: string]: Reading } {
  if (extent.kind !== "prefix") return {};
  const { bits, order } = extent.number;
  const id = fieldId(name, "len");
  if (bits === 8 || order === "big") return { [id]: String(length) };
  const bytes = integerBytes(BigInt(length), bits / 8).toReversed();
  return Object.fromEntries(Array.from(bytes, (byte, index) => [`${id}_${index}`, String(byte)]));
}

function scalar(base: BaseStep, value: unknown): Reading {
  if (base.kind === "number" && base.value === "name") return String(integerOf(base, value));
  if (typeof value === "boolean") return value ? "1" : "0";
  return Object.is(value, -0) ? "-0" : String(value);
}

/** The number on the wire of an integer or of an enum's value. */
function integerOf({ names }: NumberStep, value: unknown): bigint {
  if (names === undefined) return BigInt(value as number | bigint);
  const found = names.find(({ name }) => name === value);
  return BigInt(found?.number ?? (value as { readonly unknown: number }).unknown);
}

function bytesOf({ form }: BytesStep, value: unknown): Uint8Array {
  const bytes = value instanceof Uint8Array ? value : bytesOfText(String(value), form);
  if (bytes === undefined) throw new Error(`${String(value)} is no ${form}`);
  return bytes;
}

function floatBytes(bits: 32 | 64, value: unknown): Uint8Array {
  const view = new DataView(new ArrayBuffer(bits / 8));
  if (bits === 32) view.setFloat32(0, Number(value));
  else view.setFloat64(0, Number(value));
  return new Uint8Array(view.buffer);
}

/** The highest byte comes first. */
function integerBytes(value: bigint, size: number): Uint8Array {
  const digits = BigInt.asUintN(size * 8, value).toString(16);
  return Buffer.from(digits.padStart(size * 2, "0"), "hex");
}

function unsigned(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString("hex")}`);
}

function hex(bytes: Uint8Array): string {
  return `x${Buffer.from(bytes).toString("hex")}`;
}
