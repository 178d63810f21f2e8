import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { isAmong, type Known } from "../../codegen/interpret/names.ts";
import { integerOf } from "../../codegen/interpret/number-form.ts";
import { familyOf } from "../../codegen/interpret/read-frame.ts";
import type { Value } from "../../codegen/interpret/value.ts";
import { baseOf, checksOf, endsAtZero, isProperty, numberRange } from "../../codegen/model/measure.ts";
import type {
  BytesStep,
  Checks,
  ChoiceStep,
  Extent,
  ListStep,
  NumberStep,
  OptionalStep,
  Part,
  Step,
  VersionModel,
} from "../../codegen/model/model.ts";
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

  /** `usualMax` has the greatest sizes of texts and lists, unless the schema asks for more. */
  constructor(random: () => number, version: VersionModel, usualMax: Sizes = { bytes: 300, entries: 6 }) {
    this.#usualMax = usualMax;
    this.#random = random;
    this.#version = version;
    this.#examples = new ExampleValues(version);
  }

  /** A random message of a family. */
  message(name: string): { readonly type: string } {
    const { frame } = familyOf(this.#version, name);
    const fields = this.#fields(frame.parts, around(name));
    return { type: frame.type?.name ?? "", ...fields };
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
        const value = this.#value(step, context, part.example);
        fields[name] = value;
        if (value === undefined) continue;
        const base = baseOf(step, this.#version);
        context.known.set(name, { value, number: base.kind === "number" ? integerOf(base, value) : undefined });
      }
    }
    return fields;
  }

  #value(step: Step, context: Around, example?: SchemaValue): Value | undefined {
    const base = baseOf(step, this.#version);
    const inner = step.kind === "named" ? around(context.family) : context;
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
      case "lacking":
        return undefined;
    }
  }

  #choice({ by, cases, otherwise }: ChoiceStep, context: Around, example?: SchemaValue): Value | undefined {
    if (by.kind === "part") {
      const earlier = context.known.get(by.part);
      const step = cases.find(({ is }) => isAmong(earlier, is))?.step ?? otherwise;
      return step === undefined ? undefined : this.#value(step, context, step === otherwise ? example : undefined);
    }
    // Some version may have no case at all, and no message with such a field.
    if (cases.length === 0) return undefined;
    const { is, step } = this.pick(cases);
    if (step.kind !== "sequence" || step.type === undefined) throw new Error("a case has fields and a name");
    const tag = this.pick(is);
    if (by.name !== undefined)
      context.known.set(by.name, { value: tag, number: typeof tag === "number" ? tag : undefined });
    const tagField = by.name !== undefined && is.length > 1 ? { [by.name]: tag } : {};
    return { type: step.type.name, ...tagField, ...this.#fields(step.parts, context) };
  }

  #isPresent({ by }: OptionalStep, { known, settled }: Around): boolean {
    const isThere = this.#random() >= 0.4;
    if (by.kind !== "part") return isThere;
    const earlier = known.get(by.part);
    if (earlier === undefined) {
      if (!settled.has(by.part)) settled.set(by.part, Number(isThere));
      return settled.get(by.part) !== 0;
    }
    return by.is === undefined ? !isAmong(earlier, [0]) : isAmong(earlier, by.is) !== (by.isNot === true);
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
      if (!refused.some((one) => String(one) === String(value))) return step.value === "bigint" ? value : Number(value);
    }
  }

  #bytes(step: BytesStep, checks: readonly Checks[], context: Around): Value {
    const { extent, form, fill } = step;
    if (form === "uuid")
      return Buffer.from(this.bytes(16))
        .toString("hex")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    if (form === "ipv4") return this.bytes(4).join(".");
    if (form === "ipv6") return `2001:db8::${this.integer(1, 0xffff).toString(16)}`;
    const isFilled = fill !== undefined && extent.kind === "fixed";
    const size = isFilled ? this.integer(0, extent.count) : this.#size(extent, checks, this.#usualMax.bytes, context);
    for (;;) {
      const value = form === "bytes" ? this.bytes(size) : this.#text(size);
      const isRefused = checks.some(({ not = [] }) => not.some((refused) => refused === value));
      const endsEarly =
        extent.kind === "stop"
          ? Buffer.from(value).includes(extent.byte)
          : endsAtZero(step) && Buffer.from(value).includes(0);
      if (!isRefused && !endsEarly && (!isFilled || Buffer.from(value).at(-1) !== fill)) return value;
    }
  }

  #list({ extent, item, key }: ListStep, checks: readonly Checks[], context: Around): Value {
    const count = this.#size(extent, checks, this.#usualMax.entries, context);
    const items = Array.from({ length: count }, () => this.#value(item, context) ?? null);
    if (key === undefined) return items;
    return Object.fromEntries(
      items.map((value, index) => {
        const isSpecial = index === 0 && this.#random() < 0.1;
        return [isSpecial ? "__proto__" : `${index}${this.#text(this.integer(0, 30))}`, value];
      }),
    );
  }

  /** The number of bytes or elements. Lists with one count have the same. */
  #size(extent: Extent, checks: readonly Checks[], usualMax: number, { settled }: Around): number {
    if (extent.kind === "fixed") return extent.count;
    if (extent.kind === "part") {
      const known = settled.get(extent.part);
      const size = known ?? this.#anySize(checks, Math.min(usualMax, 8));
      settled.set(extent.part, size);
      return size;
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
  #text(byteLength: number): string {
    let text = "";
    if (this.#random() < 0.6) {
      while (text.length < byteLength) text += String.fromCharCode(this.integer(32, 126));
      return text;
    }
    for (let left = byteLength; left > 0; ) {
      const character = this.pick(["a", "é", "€", "😀", "\u0000", "\ufeff"]);
      const size = Buffer.byteLength(character);
      text += size <= left ? character : "z".repeat(left);
      left -= Math.min(size, left);
    }
    return text;
  }
}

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

function around(family: string): Around {
  return { family, known: new Map(), settled: new Map() };
}

/** The value that readers see if a version lacks a field. The schemas here have no bytes or large numbers as defaults. */
export function defaultOf({ default: value }: Pick<Part, "default">): Value | undefined {
  return value ?? undefined;
}

function ascending(a: bigint, b: bigint): number {
  return a < b ? -1 : Number(a > b);
}
