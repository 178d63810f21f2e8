import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { chosenBy, deciding, isAnnounced, type Known, knownAs, outerEntries } from "../../codegen/interpret/names.ts";
import { Nesting } from "../../codegen/interpret/nesting.ts";
import { familyOf } from "../../codegen/interpret/read-frame.ts";
import type { Value } from "../../codegen/interpret/value.ts";
import { hasCharacters } from "../../codegen/model/characters.ts";
import type { Values } from "../../codegen/model/conditions.ts";
import { decodeText, encodeText, isUtf16 } from "../../codegen/model/encodings.ts";
import {
  baseOf,
  checksOf,
  endsAtZero,
  isProperty,
  keepsTag,
  leastBits,
  numberRange,
  takenTags,
} from "../../codegen/model/measure.ts";
import type {
  BytesStep,
  Checks,
  ChoiceStep,
  Extent,
  ListStep,
  NumberStep,
  OptionalStep,
  Part,
  Plain,
  Step,
  VersionModel,
} from "../../codegen/model/model.ts";
import { physicalOf } from "../../codegen/model/scaling.ts";
import { stepsIn } from "../../codegen/model/steps-in.ts";
import { depthsIn } from "../../codegen/plan/inherited.ts";
import type { SchemaValue } from "../../codegen/schema/document.ts";

type Fields = Record<string, Value | undefined>;

interface Sizes {
  readonly bytes: number;
  readonly entries: number;
}

/** What the parts before a value say about it. */
interface Around {
  readonly family: string;
  readonly known: Map<string, Known>;
  /** Counts and flags that no field has, by the first value that has settled them. */
  readonly settled: Map<string, number>;
}

/**
 * Makes random valid messages of one version of a schema, with ordinary values and with extreme ones. Fields that the
 * version lacks are absent or have their default.
 */
export class RandomMessages {
  readonly #random: () => number;
  readonly #version: VersionModel;
  readonly #examples: ExampleValues;
  readonly #usualMax: Sizes;
  /** Working these out for each number would take a quarter of the time. */
  readonly #bounds = new Map<Step, Bounds>();
  readonly #wanted: ReadonlyMap<string, readonly number[]>;
  readonly #nesting: Nesting;
  /** How many more values the message can have of types that contain themselves, before the smallest ones are taken. */
  #nestedLeft = 0;

  /** `usualMax` has the greatest sizes of texts and lists, unless the schema asks for more. */
  constructor(random: () => number, version: VersionModel, usualMax: Sizes = { bytes: 300, entries: 6 }) {
    this.#usualMax = usualMax;
    this.#random = random;
    this.#version = version;
    this.#examples = new ExampleValues(version);
    this.#wanted = wantedNumbers(version);
    this.#nesting = new Nesting(version);
  }

  /** A random message of a family. */
  message(name: string): { readonly type: string } {
    const { frame } = familyOf(this.#version, name);
    for (;;) {
      this.#nestedLeft = nestedMax;
      try {
        return { type: frame.type?.name ?? "", ...this.#fields(frame.parts, around(name)) };
      } catch (error) {
        // Earlier fields have asked for a value that is too deep.
        if (error !== tooDeep) throw error;
      }
    }
  }

  /** A whole number from `min` to `max`. */
  integer(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  pick<Item>(items: readonly Item[]): Item {
    const item = items[this.integer(0, items.length - 1)];
    if (item === undefined) throw new Error("there is nothing to pick from");
    return item;
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let index = 0; index < length; index++) bytes[index] = this.integer(0, 255);
    return bytes;
  }

  #fields(parts: readonly Part[], context: Around): Fields {
    const fields: Fields = {};
    for (const part of parts) {
      const { name, step, role } = part;
      if (name === undefined) Object.assign(fields, this.#value(step, context));
      else if (step.kind === "lacking") fields[name] = defaultOf(part);
      else if (role?.kind === "constant") context.known.set(name, knownConstant(role.value));
      else if (isProperty(part)) {
        const value = this.#wantedNumber(part) ?? this.#value(step, context, part.example);
        fields[name] = value;
        if (value !== undefined) context.known.set(name, knownAs(value, step, this.#version));
      }
    }
    return fields;
  }

  /** Mostly one of the numbers that later fields ask for, if there are some. */
  #wantedNumber({ name = "", step }: Part): number | undefined {
    const [base, wanted] = [baseOf(step, this.#version), this.#wanted.get(name)];
    if (wanted === undefined || base.kind !== "number" || base.value !== "number") return undefined;
    const { min, max, refused } = boundsOf(base, checksOf(step, this.#version));
    const valid = wanted.filter((one) => one >= min && one <= max && !refused.includes(one));
    return valid.length === 0 || (wanted !== smallSizes && this.#random() < 0.3) ? undefined : this.pick(valid);
  }

  #value(step: Step, context: Around, example?: SchemaValue): Value | undefined {
    const refuse = () => {
      throw tooDeep;
    };
    return this.#nesting.within(step, () => this.#content(step, context, example), refuse);
  }

  /** Whether a value must not have another one of a type that contains itself. */
  #isDeepEnough(step: Step): boolean {
    const isFull = (name: string) =>
      this.#nesting.within(
        { kind: "named", name },
        () => false,
        () => true,
      );
    const types = depthsIn(step, this.#version);
    return types.length > 0 && (this.#nestedLeft-- <= 0 || types.some(isFull));
  }

  #content(step: Step, context: Around, example?: SchemaValue): Value | undefined {
    const base = baseOf(step, this.#version);
    const inner = step.kind === "named" ? around(context.family, outerEntries(step, context.known)) : context;
    switch (base.kind) {
      case "number":
        return this.#number(base, step);
      case "float": {
        const value = (this.#random() - 0.5) * 10 ** this.integer(-6, 6);
        return base.bits === 32 ? Math.fround(value) : value;
      }
      case "bytes":
        return this.#isNull(base.extent) ? null : this.#bytes(base, checksOf(step, this.#version), inner);
      case "list":
        return this.#isNull(base.extent) ? null : this.#list(base, checksOf(step, this.#version), inner);
      case "sequence":
        return this.#fields(base.parts, inner);
      case "optional":
        return this.#isPresent(base, inner) ? this.#value(base.step, inner, example) : undefined;
      case "choice":
        return this.#choice(base, inner, example);
      case "scope":
        return this.#isNull(base.extent) ? null : this.#value(base.step, inner, example);
      case "held": {
        const { held } = familyOf(this.#version, context.family);
        return held === undefined ? undefined : this.#choice(held, around(context.family));
      }
      case "function":
        // Only the schema's own module knows other values.
        return example === undefined
          ? this.#examples.ofStep(step, context.family)
          : this.#examples.given(step, example);
      case "padding":
        // The room depends on the offset, so such a byte is refused now and then.
        return this.#random() < 0.3 ? Uint8Array.of(this.integer(1, 255)) : new Uint8Array();
      case "lacking":
        return undefined;
    }
  }

  #choice(choice: ChoiceStep, context: Around, example?: SchemaValue): Value | undefined {
    const { by, cases, otherwise } = choice;
    if (by.kind === "part") {
      const step = chosenBy(choice, deciding(by, context.known.get(by.part), this.#version));
      return step === undefined ? undefined : this.#value(step, context, step === otherwise ? example : undefined);
    }
    // Some version may have no case at all, and no message with such a field.
    if (cases.length === 0) return undefined;
    const isUnion = by.name === undefined;
    const bySize = () => cases.toSorted((a, b) => leastBits(a.step, this.#version) - leastBits(b.step, this.#version));
    const one = this.pick(isUnion && this.#isDeepEnough(choice) ? bySize().slice(0, 1) : cases);
    const { is, isOther, step } = one;
    if (step.kind !== "sequence" || step.type === undefined) throw new Error("a case has fields and a name");
    const tag = isOther ? this.#unlistedTag(by.tag, choice) : this.pick(is);
    if (by.name !== undefined)
      context.known.set(by.name, { value: tag, number: typeof tag === "number" ? tag : undefined });
    const tagField = by.name !== undefined && keepsTag(one) ? { [by.name]: tag } : {};
    return { type: step.type.name, ...tagField, ...this.#fields(step.parts, context) };
  }

  #unlistedTag(step: NumberStep | BytesStep, choice: ChoiceStep): Plain {
    for (;;) {
      const text = { ...step, encoding: "latin1", keepsZeros: true };
      const tag = (step.kind === "number" ? this.#number(step, step) : this.#content(text, around(""))) as Plain;
      if (!takenTags(choice).includes(tag)) return tag;
    }
  }

  #isPresent({ by, step }: OptionalStep, { known, settled }: Around): boolean {
    const isThere = this.#random() >= 0.4 && !this.#isDeepEnough(step);
    if (by.kind !== "part") return isThere;
    const earlier = known.get(by.part);
    if (earlier === undefined) {
      if (!settled.has(by.part)) settled.set(by.part, Number(isThere));
      return settled.get(by.part) !== 0;
    }
    return isAnnounced(by, deciding(by, earlier, this.#version));
  }

  #isNull(extent: Extent): boolean {
    return extent.kind === "prefix" && extent.null !== undefined && this.#random() < 0.2;
  }

  #number(step: NumberStep, place: Step): Value {
    if (step.value === "boolean") return this.#random() < 0.5;
    if (step.value === "name") {
      const names = step.names ?? [];
      return names.length === 0 ? { unknown: this.integer(0, 255) } : this.pick(names).name;
    }
    if (step.null !== undefined && this.#random() < 0.2) return null;
    const bounds = this.#bounds.get(place) ?? boundsOf(step, checksOf(place, this.#version));
    this.#bounds.set(place, bounds);
    const { min, max, edges, refused } = bounds;
    for (;;) {
      const value =
        this.#random() < 0.4
          ? this.pick(edges)
          : min + ((BigInt(Math.floor(this.#random() * 2 ** 48)) * (max - min)) >> 48n);
      if (refused.some((one) => String(one) === String(value))) continue;
      if (step.scaling !== undefined) return physicalOf(value, step.scaling);
      return step.value === "bigint" ? value : Number(value);
    }
  }

  #bytes(step: BytesStep, checks: readonly Checks[], context: Around): Value {
    const { extent, form, fill, encoding } = step;
    if (form === "uuid")
      return Buffer.from(this.bytes(16))
        .toString("hex")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    if (form === "ipv4") return this.bytes(4).join(".");
    if (form === "ipv6") return `2001:db8::${this.integer(1, 0xffff).toString(16)}`;
    const isFilled = fill !== undefined && extent.kind === "fixed";
    // A text in ASCII has one code unit for each character.
    const unit = isUtf16(encoding) ? 2n : 1n;
    const ofCharacters = checks
      .flatMap(({ characters }) => characters ?? [])
      .map(({ min, max }) => ({ length: { min: min && min * unit, max: max && max * unit } }));
    const least = Math.max(0, ...ofCharacters.map(({ length }) => Number(length.min ?? 0)));
    const most = Math.min(...ofCharacters.map(({ length }) => Number(length.max ?? Infinity)));
    const size = isFilled
      ? this.integer(least, Math.min(most, extent.count))
      : this.#size(extent, [...checks, ...ofCharacters], this.#usualMax.bytes, context);
    for (;;) {
      const value = form === "bytes" ? this.bytes(size) : this.#text(size, encoding);
      const bytes = Buffer.from(typeof value === "string" ? (encodeText(value, encoding) ?? []) : value);
      const isRefused = checks.some(
        ({ not = [], characters }) =>
          not.some((refused) => refused === value) || (characters && !hasCharacters(String(value), characters)),
      );
      const isWide = isUtf16(encoding);
      const terminator = extent.kind === "stop" ? extent.byte : endsAtZero(step) ? 0 : undefined;
      const endsEarly =
        terminator !== undefined && (isWide ? String(value).includes("\0") : bytes.includes(terminator));
      if (!isRefused && !endsEarly && (!isFilled || isWide || bytes.at(-1) !== fill)) return value;
    }
  }

  #list({ extent, item, key }: ListStep, checks: readonly Checks[], context: Around): Value {
    const count = this.#size(extent, checks, this.#isDeepEnough(item) ? 0 : this.#usualMax.entries, context);
    const items = Array.from({ length: count }, () => this.#value(item, context) ?? null);
    if (key === undefined) return items;
    return Object.fromEntries(
      items.map((value, index) => {
        const isSpecial = index === 0 && this.#random() < 0.1;
        const { encoding } = baseOf(key, this.#version) as BytesStep;
        return [isSpecial ? "__proto__" : `${index}${this.#text(this.integer(0, 30), encoding)}`, value];
      }),
    );
  }

  /** The number of bytes or elements. Lists with one count have the same. */
  #size(extent: Extent, checks: readonly Checks[], usualMax: number, { known, settled }: Around): number {
    if (extent.kind === "fixed") return extent.count;
    if (extent.kind === "part") {
      const given = known.get(extent.part)?.number;
      if (given !== undefined) return Math.max(0, Number(given) * extent.scale.times - extent.scale.more);
      const { times, more } = extent.scale;
      const number =
        settled.get(extent.part) ?? Math.ceil((this.#anySize(checks, Math.min(usualMax, 8)) + more) / times);
      settled.set(extent.part, number);
      return Math.max(0, number * times - more);
    }
    const largest = extent.kind === "prefix" ? Number(numberRange(extent.number).max) : usualMax;
    return this.#anySize(checks, Math.min(usualMax, largest));
  }

  #anySize(checks: readonly Checks[], usualMax: number): number {
    const ranges = checks.flatMap(({ length, count }) => [length, count]).filter((range) => range !== undefined);
    const min = Math.max(0, ...ranges.map((range) => Number(range.min ?? 0n)));
    const max = Math.max(min, Math.min(usualMax, ...ranges.map((range) => Number(range.max ?? usualMax))));
    return this.#random() < 0.3 ? this.pick([min, max]) : this.integer(min, Math.min(max, min + 40));
  }

  /** A text of this many bytes, in ASCII or with characters of two to four bytes. */
  #text(byteLength: number, encoding?: string): string {
    if (encoding !== undefined) return this.#encodedText(byteLength, encoding);
    let text = "";
    if (this.#random() < 0.6) {
      while (text.length < byteLength) text += String.fromCharCode(this.integer(32, 126));
      return text;
    }
    for (let left = byteLength; left > 0;) {
      const character = this.pick(["a", "é", "€", "😀", "\u0000", "\ufeff"]);
      const size = Buffer.byteLength(character);
      text += size <= left ? character : "z".repeat(left);
      left -= Math.min(size, left);
    }
    return text;
  }

  /** A text of this many bytes in another encoding, or of one less in UTF-16. */
  #encodedText(byteLength: number, encoding: string): string {
    const size = isUtf16(encoding) ? 2 : 1;
    const pieces: Uint8Array[] = [];
    for (let left = byteLength; left >= size;) {
      const known =
        this.#random() < 0.3 ? encodeText(this.pick(["é", "😀", "\ufffd", "\u{10fe7f}"]), encoding) : undefined;
      const piece = known ?? this.bytes(size);
      if (piece.length > left || decodeText(piece, encoding) === undefined) continue;
      pieces.push(piece);
      left -= piece.length;
    }
    return decodeText(Buffer.concat(pieces), encoding) ?? "";
  }
}

/** By the name of a field: the numbers at the edges of the ranges that it is compared with, or small ones if it is a size. */
function wantedNumbers({ types, families }: VersionModel): ReadonlyMap<string, readonly number[]> {
  const wanted = new Map<string, readonly number[]>();
  const look = (step: Step): void => {
    if ("extent" in step && step.extent.kind === "part") wanted.set(step.extent.part, smallSizes);
    if ((step.kind === "choice" || step.kind === "optional") && step.by.kind === "part") {
      const name = step.by.path?.at(-1) ?? step.by.part;
      const ranges =
        step.kind === "choice" ? step.cases.flatMap((one) => one.ranges ?? []) : ((step.by as Values).ranges ?? []);
      const edges = ranges.flatMap(({ min, max }) => [min - 1, min, max, max + 1]);
      if (edges.length > 0 && wanted.get(name) !== smallSizes)
        wanted.set(name, [...(wanted.get(name) ?? []), ...edges]);
    }
    for (const inner of stepsIn(step)) look(inner);
  };
  for (const step of [...types.map((type) => type.step), ...families.map(({ frame }) => frame)]) look(step);
  return wanted;
}

const smallSizes: readonly number[] = [0, 1, 2, 3, 4, 5, 8];

/** Without a limit, a value would grow exponentially with its depth. */
const nestedMax = 40;

const tooDeep = new Error("the value is nested too deep");

/** The values that a number may have in its place, and those at the edges. */
interface Bounds {
  readonly min: bigint;
  readonly max: bigint;
  readonly edges: readonly bigint[];
  readonly refused: readonly unknown[];
}

function boundsOf(step: NumberStep, checks: readonly Checks[]): Bounds {
  const widest = numberRange(step);
  const ranges = [widest, ...checks.flatMap(({ range }) => range ?? [])];
  const mins = ranges.map((range) => range.min ?? widest.min);
  const min = mins.toSorted(ascending).at(-1) ?? widest.min;
  const max = ranges.map((range) => range.max ?? widest.max).toSorted(ascending)[0] ?? widest.max;
  const edges = [min, max, min + 1n, max - 1n, 0n, 1n, -1n].filter((edge) => edge >= min && edge <= max);
  const refused = [...checks.flatMap(({ not = [] }) => not), ...(step.null === undefined ? [] : [step.null])];
  return { min, max, edges, refused };
}

/** Only numbers say something about later parts. */
function knownConstant(value: SchemaValue): Known {
  return { value: null, number: typeof value === "number" ? value : undefined };
}

function around(family: string, outer: readonly [string, Known][] = []): Around {
  return { family, known: new Map(outer), settled: new Map() };
}

/** The value that readers see if a version lacks a field. The schemas here have no bytes or large numbers as defaults. */
export function defaultOf({ default: value }: Pick<Part, "default">): Value | undefined {
  return value ?? undefined;
}

function ascending(a: bigint, b: bigint): number {
  return a < b ? -1 : Number(a > b);
}
