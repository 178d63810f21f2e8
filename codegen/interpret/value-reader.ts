import { leastCounted } from "../model/accepted-values.ts";
import { endOfText, unitSize } from "../model/encodings.ts";
import { endsAtZero, typeNamed } from "../model/measure.ts";
import type {
  BytesStep,
  Checks,
  Extent,
  FloatStep,
  FunctionStep,
  NumberStep,
  PaddingStep,
  Scale,
  Step,
  VersionModel,
} from "../model/model.ts";
import { bytesAt, withoutTrailingZeros } from "./bits.ts";
import { requireChecks } from "./checks.ts";
import type { FixedRun } from "./fixed-runs.ts";
import { shownContent, textOf } from "./forms.ts";
import type { FrameCursor, PendingProblem } from "./frame-cursor.ts";
import { lengthText, quotedText } from "./frame-part.ts";
import { type OwnFunctions, ownType } from "./functions.ts";
import type { Known, Names } from "./names.ts";
import { meaningOf, measureOf, measureText } from "./number-meaning.ts";
import type { Value } from "./value.ts";
import { invalidText, lengthOutOfRange, refusedByFunction, truncatedValue } from "./wire-problem.ts";

/** A value that is to be read, and what the schema says about it. */
export interface Place {
  readonly path: string;
  /** The doc of the field. If there is none, the doc of the type is used. */
  readonly doc?: string | undefined;
  /** The unit of the field. If there is none, the unit of the type is used. */
  readonly unit?: string | undefined;
}

/** A place with the type of its value. */
export interface TypedPlace extends Place {
  readonly step: Step;
  readonly checks: readonly Checks[];
  /** Offset of the value in the frame. */
  readonly at: number;
}

/** How many bytes or elements follow. */
export interface Amount {
  /** `null` if the number stands for null. */
  readonly count: number | null;
  /** Whether the number is a prefix directly before the content. */
  readonly isBefore: boolean;
}

/** Reads values that hold no others, and the lengths of all values. */
export class ValueReader {
  readonly #cursor: FrameCursor;
  readonly #version: VersionModel;
  readonly #functions: OwnFunctions;
  readonly #isEncoder: boolean;

  constructor(cursor: FrameCursor, version: VersionModel, functions: OwnFunctions, isEncoder: boolean) {
    this.#isEncoder = isEncoder;
    this.#cursor = cursor;
    this.#version = version;
    this.#functions = functions;
  }

  number(step: NumberStep, place: TypedPlace, following: FixedRun | undefined): Known {
    const { path, at } = place;
    const from = this.#cursor.bit;
    const number = this.#cursor.integer(step, path, at);
    const pending = this.#cursor.missing(following);
    const meaning = meaningOf(step, number, { path, at, typeName: this.typeName(place.step) });
    const text =
      meaning.problem === undefined && (typeof meaning.value === "number" || typeof meaning.value === "bigint")
        ? measureText(meaning.text, meaning.value, place.unit, measureOf(place.step, this.#version))
        : meaning.text;
    const raw = step.scaling === undefined ? "" : ` (raw ${number})`;
    this.#cursor.note(from, { path, doc: meaning.doc ?? this.docOf(place) }, text + raw, { order: step.order, number });
    if (meaning.problem !== undefined) throw pending?.() ?? meaning.problem;
    if (meaning.value !== null) this.check(place, { value: meaning.checked, size: undefined }, pending);
    return { value: meaning.value, number };
  }

  float({ bits, order }: FloatStep, place: TypedPlace, following: FixedRun | undefined): Value {
    const from = this.#cursor.bit;
    this.#cursor.require(bits, place.path, place.at);
    const bytes = this.#cursor.take(bits / 8);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const value = bits === 32 ? view.getFloat32(0, order === "little") : view.getFloat64(0, order === "little");
    const text = Object.is(value, -0) ? "-0" : String(value);
    const pending = this.#cursor.missing(following);
    const measured = measureText(text, value, place.unit, measureOf(place.step, this.#version));
    this.#cursor.note(from, { path: place.path, doc: this.docOf(place) }, measured);
    this.check(place, { value, size: undefined }, pending);
    return value;
  }

  bytes(step: BytesStep, place: TypedPlace, names: Names, following: FixedRun | undefined): Value {
    const { path, at } = place;
    const { extent, form } = step;
    const { count, isBefore } = this.byteCount(extent, place, names, step.encoding);
    if (count === null) return null;
    const from = this.#cursor.bit;
    this.#cursor.require(count * 8, path, at);
    const all = this.#cursor.take(count);
    if (extent.kind === "stop") this.#cursor.take(unitSize(step.encoding));
    const pending = this.#cursor.missing(checkedAfter(extent, following));
    const content = contentOf(all, step);
    const text = form === "bytes" ? undefined : textOf(content, form, step.encoding);
    if (this.#cursor.bit > from || !isBefore) {
      const doc = extent.kind === "fixed" ? this.docOf(place) : isBefore ? undefined : place.doc;
      this.#cursor.note(from, { path, doc }, shownContent(step, content, text));
    }
    if (form !== "bytes" && text === undefined) throw pending?.() ?? invalidText(path, at, step.encoding);
    this.check(place, { value: text, size: content.length }, pending);
    return text ?? content;
  }

  /** Padding up to the next multiple of so many bytes. */
  padding({ to, isKept }: PaddingStep, { path, doc }: Place): Value | undefined {
    const from = this.#cursor.bit;
    if (to === 1) {
      this.#cursor.bit += -from & 7;
      if (this.#cursor.bit > from) this.#cursor.note(from, { path }, "padding");
      return undefined;
    }
    const count = (to - (this.#cursor.byte % to)) % to;
    this.#cursor.require(count * 8, path, this.#cursor.byte);
    const bytes = this.#cursor.take(count);
    if (count > 0) this.#cursor.note(from, { path, doc: isKept ? doc : undefined }, "padding");
    return isKept ? withoutTrailingZeros(bytes) : undefined;
  }

  function({ name }: FunctionStep, place: TypedPlace): Value {
    const type = ownType(this.#functions, name);
    const from = this.#cursor.bit;
    let found: ReturnType<typeof type.read>;
    try {
      found = type.read(this.#cursor.frame, this.#cursor.byte, this.#cursor.end);
    } catch (error) {
      throw refusedByFunction(place.path, place.at, error);
    }
    this.#cursor.bit = found.end * 8;
    const value = found.value as Value;
    this.#cursor.note(
      from,
      { path: place.path, doc: this.docOf(place) },
      typeof value === "string" ? quotedText(value) : name,
    );
    return value;
  }

  /** The number of bytes of a text, bytes or a scope. */
  byteCount(extent: Extent, place: TypedPlace, names: Names, encoding?: string): Amount {
    const from = this.#cursor.bit;
    const amount = this.amount(extent, place, names, encoding);
    if (amount.isBefore) {
      const text = amount.count === null ? "null" : lengthText(amount.count);
      this.#cursor.note(from, { path: place.path, doc: this.docOf(place) }, text);
    }
    const least = leastOf(extent);
    if (amount.count !== null && amount.count < least)
      throw lengthOutOfRange(place.path, place.at, amount.count, `the smallest is ${least}`);
    return amount;
  }

  amount(
    extent: Extent,
    { path, at }: { readonly path: string; readonly at: number },
    names: Names,
    encoding?: string,
  ): Amount {
    switch (extent.kind) {
      case "fixed":
        return { count: extent.count, isBefore: false };
      case "prefix": {
        const number = this.#cursor.count(extent.number, path, at);
        const isNull = extent.null !== undefined && number === BigInt(extent.null);
        return { count: isNull ? null : scaled(Number(number), extent.scale), isBefore: true };
      }
      case "part":
        names.unused?.use(extent.part);
        return { count: scaled(Number(names.get(extent.part)?.number), extent.scale), isBefore: false };
      case "stop": {
        const rest = bytesAt(this.#cursor.frame, this.#cursor.bit, this.#cursor.end - this.#cursor.byte);
        const count = endOfText(rest, extent.byte, encoding);
        const [left, unit] = [this.#cursor.end - at, unitSize(encoding)];
        if (count === -1) throw truncatedValue(path, at, this.#cursor.end, left - (left % unit) + unit);
        return { count, isBefore: false };
      }
      case "end":
        return { count: Math.max(0, this.#cursor.end - extent.before - this.#cursor.byte), isBefore: false };
    }
  }

  check(
    { checks, path, at }: TypedPlace,
    { value, size }: Pick<Parameters<typeof requireChecks>[1], "value" | "size">,
    pending?: PendingProblem,
  ): void {
    try {
      requireChecks(this.#isEncoder ? checks : checks.filter(({ encodeOnly }) => !encodeOnly), {
        value,
        size,
        path,
        at,
      });
    } catch (problem) {
      throw pending?.() ?? problem;
    }
  }

  /** The doc of the field, or else of its type. */
  docOf({ doc, step }: Pick<TypedPlace, "doc" | "step">): string | undefined {
    return doc ?? (step.kind === "named" ? typeNamed(step.name, this.#version).doc : undefined);
  }

  /** The name of the enum or union that a step leads to. */
  typeName(step: Step): string {
    if (step.kind !== "named") return "";
    const target = typeNamed(step.name, this.#version).step;
    return target.kind === "named" ? this.typeName(target) : step.name;
  }
}

/** The bytes of a value without those that fill its fixed size. */
function contentOf(all: Uint8Array, step: BytesStep): Uint8Array {
  if (step.fill === undefined) return all;
  if (endsAtZero(step)) {
    const end = endOfText(all, 0, step.encoding);
    return end === -1 ? all : all.subarray(0, end);
  }
  return all.subarray(0, all.findLastIndex((byte) => byte !== step.fill) + 1);
}

/** The smallest length or count that an extent can have. */
export function leastOf(extent: Extent): number {
  return "scale" in extent ? leastCounted(extent.scale) : 0;
}

/** The size that a length field stands for. */
export function scaled(number: number, { times, more }: Scale): number {
  return number * times - more;
}

/**
 * The fixed-size runs whose bounds are checked together with a value. After a nullable or terminated value they are
 * checked separately.
 */
export function checkedAfter(extent: Extent, following: FixedRun | undefined): FixedRun | undefined {
  return extent.kind === "stop" || (extent.kind === "prefix" && extent.null !== undefined) ? undefined : following;
}
