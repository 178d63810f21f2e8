import { acceptedValues, countedBy, integerBounds } from "../model/accepted-values.ts";
import { characterBytesMax } from "../model/characters.ts";
import { isUtf16 } from "../model/encodings.ts";
import { unlistedTagStep } from "../model/frame.ts";
import { baseOf, checksOf, fixedBits, leastEntryBits, typeNamed, unlistedCase } from "../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  Family,
  ListStep,
  Model,
  NamedStep,
  Part,
  Step,
  VersionModel,
} from "../model/model.ts";
import { isRecursive } from "../model/recursion.ts";
import { familyIn } from "./frame-parts.ts";
import { depthsIn } from "./inherited.ts";
import { isVarint, numberSizeMax } from "./numbers.ts";
import { type Shape, type Shapes, shapesOf } from "./shapes.ts";

/**
 * Upper bounds for the size of a family's frames and for the memory that their decoded values need. A bound is
 * `Infinity` if the schema sets no limit.
 */
export interface FamilyBounds {
  readonly frameMax: number;
  /**
   * Decoding a valid frame of `size` bytes takes at most `fixed + perByte * size` bytes of the arena, and never more
   * than `max`.
   */
  readonly arena: { readonly fixed: number; readonly perByte: number; readonly max: number };
}

/** How a language without a heap lays out values in memory. Strings and bytes point into the frame where possible. */
export interface MemoryLayout {
  readonly sizeOf: (shape: Shape) => number;
  /** Whether a value is behind a pointer. */
  readonly isBoxed: (shape: Shape) => boolean;
  /** The memory that a map entry needs in addition to its value. */
  readonly keySize: number;
  /** The most bytes that aligning an allocation wastes. */
  readonly padding: number;
}

/** `maxSize` is the schema's limit for frames, in bytes. */
export function planBounds(
  model: Model,
  family: Family,
  maxSize: number | undefined,
  layout: MemoryLayout,
): FamilyBounds {
  const costs = model.versions.map((version) => {
    const cost = new Costs(version, familyIn(version, family.name), shapesOf(model.all), layout).frame();
    return version.trailing === "skip" ? { ...cost, bytes: unbounded } : cost;
  });
  const { bytes, fixed, perByte, max } = either(costs);
  const frameMax = Math.min(Math.ceil(bytes), maxSize ?? unbounded);
  const arena = { fixed: Math.ceil(fixed), perByte: Math.ceil(perByte) };
  return {
    frameMax,
    arena: { ...arena, max: Math.ceil(Math.min(max, arena.fixed + product(arena.perByte, frameMax))) },
  };
}

/**
 * The maximum size of a value on the wire (`bytes`), and its use of the arena (the other three, as in `FamilyBounds`).
 */
interface Cost {
  readonly bytes: number;
  readonly fixed: number;
  readonly perByte: number;
  readonly max: number;
}

/** The maximum value of each earlier integer field, by name. */
type Earlier = ReadonlyMap<string, bigint>;

class Costs {
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #shapes: Shapes;
  readonly #layout: MemoryLayout;
  readonly #known = new Map<string, Cost>();
  readonly #open = new Set<string>();

  constructor(version: VersionModel, family: Family, shapes: Shapes, layout: MemoryLayout) {
    this.#version = version;
    this.#family = family;
    this.#shapes = shapes;
    this.#layout = layout;
  }

  frame(): Cost {
    return this.#of(this.#family.frame, new Map());
  }

  #of(step: Step, earlier: Earlier): Cost {
    const base = baseOf(step, this.#version);
    if (step.kind === "named" && base.kind !== "bytes" && step.checks === undefined) return this.#named(step);
    switch (base.kind) {
      case "number":
        return plain(isVarint(base) ? (base.bytesMax ?? numberSizeMax(base)) : base.bits / 8);
      case "float":
        return plain(base.bits / 8);
      case "bytes":
        return this.#bytes(base, this.#amount(step, base.extent, earlier));
      case "list":
        return this.#list(base, this.#amount(step, base.extent, earlier), earlier);
      case "sequence":
        return this.#parts(base.parts, earlier);
      case "optional":
        return both([this.#of(base.step, earlier), plain(base.by.kind === "prefix" ? base.by.number.bits / 8 : 0)]);
      case "choice":
        return this.#choice(base, earlier);
      case "scope": {
        const inner = this.#of(base.step, earlier);
        const content = { ...inner, bytes: Math.min(Math.ceil(inner.bytes), this.#amount(step, base.extent, earlier)) };
        const size = base.trimmed?.size ?? 0;
        return both([content, plain(overheadOf(base.extent)), taken(size + product(inner.perByte, size))]);
      }
      case "padding":
        return plain(base.to === 1 ? 7 / 8 : base.to - 1);
      case "lacking":
        return plain(0);
      case "held":
        return both([this.#choice(this.#family.held as ChoiceStep, new Map()), this.#box(step)]);
      case "function":
        return { ...taken(unbounded), bytes: unbounded };
    }
  }

  #named(step: NamedStep): Cost {
    const { name } = step;
    if (this.#open.has(name)) return { ...this.#box(step), bytes: unbounded, max: unbounded };
    const known = this.#known.get(name);
    if (known !== undefined) return known;
    const isCycle = isRecursive(name, this.#version);
    const isOutermost = this.#open.size === 0;
    if (isCycle) this.#open.add(name);
    const own = both([this.#of(typeNamed(name, this.#version).step, new Map()), this.#box(step)]);
    this.#open.delete(name);
    // Each value of a recursive type takes at least one byte on the wire, so its fixed cost can be counted per byte.
    const cost = isCycle ? { ...own, perByte: own.perByte + own.fixed } : own;
    if (isOutermost || !isCycle) this.#known.set(name, cost);
    return cost;
  }

  #box(step: Step): Cost {
    const { isBoxed, sizeOf, padding } = this.#layout;
    const shape = this.#shapes.of(step, this.#family);
    return taken(isBoxed(shape) ? sizeOf(shape) + padding : 0);
  }

  #parts(parts: readonly Part[], outer: Earlier): Cost {
    const earlier = new Map(outer);
    const costs = parts.map(({ name = "", step, role }) => {
      const cost = this.#of(step, earlier);
      const isNumber = baseOf(step, this.#version).kind === "number";
      const most = isNumber ? this.#extentMax(step) : undefined;
      if (most === undefined) earlier.delete(name);
      else earlier.set(name, most);
      // To verify a custom checksum that covers its own bytes, the decoder copies the frame.
      const isCopied = role?.kind === "check" && role.isAround && role.algorithm === undefined;
      const lengthMax =
        role?.kind === "length" && most !== undefined ? countedBy({ min: 0n, max: most }, role.scale).max : undefined;
      return { cost: isCopied ? both([cost, taken(unbounded)]) : cost, lengthMax };
    });
    let rest = plain(0);
    for (const { cost, lengthMax } of costs.toReversed())
      rest = both([cost, { ...rest, bytes: Math.min(rest.bytes, Number(lengthMax ?? unbounded)) }]);
    return rest;
  }

  #choice(choice: ChoiceStep, earlier: Earlier): Cost {
    const { by, cases, otherwise, size, keepsUnknown } = choice;
    const steps = [...cases.map(({ step }) => step), ...(otherwise === undefined ? [] : [otherwise])];
    const any = either([...steps.map((step) => this.#of(step, earlier)), plain(keepsUnknown ? unbounded : 0)]);
    const bytes =
      size === undefined ? any.bytes : Math.min(any.bytes, this.#amount(undefined, size, earlier)) + overheadOf(size);
    if (by.kind !== "prefix") return { ...any, bytes };
    // The decoder converts an unlisted message's tag from Latin-1 to UTF-8, so that string needs space in the arena.
    const isTagCopied = by.tag.kind === "bytes" && unlistedCase(choice) !== undefined;
    return both([{ ...any, bytes }, this.#of(isTagCopied ? unlistedTagStep(by.tag) : by.tag, earlier)]);
  }

  #bytes({ extent, encoding, form }: BytesStep, size: number): Cost {
    const isCopied = this.#version.packing === "bit" && (form === "bytes" || form === "utf8");
    // One byte of another encoding can become up to four bytes in UTF-8.
    const perByte = encoding === undefined ? Number(isCopied) : isUtf16(encoding) ? 2 : 4;
    const bytes = size + overheadOf(extent) + Number(extent.kind === "stop" && isUtf16(encoding));
    return { bytes, fixed: 0, perByte, max: product(perByte, size) };
  }

  #list(step: ListStep, count: number, earlier: Earlier): Cost {
    const { sizeOf, keySize, padding } = this.#layout;
    const { item, key, extent } = step;
    const size = sizeOf(this.#shapes.of(item, this.#family)) + (key === undefined ? 0 : keySize + padding);
    const one = both([this.#of(item, earlier), key === undefined ? plain(0) : this.#of(key, earlier), taken(size)]);
    const whole = { bytes: product(count, one.bytes) + overheadOf(extent), max: product(count, one.max) + padding };
    if (extent.kind === "fixed") return { ...whole, fixed: product(count, one.fixed) + padding, perByte: one.perByte };
    // If the element type is recursive, `#named` has already counted its fixed cost per byte.
    const isCycle = depthsIn(item, this.#version).length > 0;
    const least = isCycle ? 1 : leastEntryBits(step, this.#version) / 8 || 1;
    return { ...whole, fixed: padding + (isCycle ? one.fixed : 0), perByte: one.perByte + one.fixed / least };
  }

  /** The maximum number of bytes or elements that an extent and the constraints of its step allow. */
  #amount(step: Step | undefined, extent: Extent, earlier: Earlier): number {
    if (extent.kind === "fixed") return extent.count;
    const number =
      extent.kind === "prefix"
        ? integerBounds(extent.number).max
        : extent.kind === "part"
          ? earlier.get(extent.part)
          : undefined;
    const own =
      number === undefined || !("scale" in extent)
        ? unbounded
        : Number(countedBy({ min: 0n, max: number }, extent.scale).max);
    const checks = step === undefined ? [] : checksOf(step, this.#version).filter(({ encodeOnly }) => !encodeOnly);
    const isList = step !== undefined && baseOf(step, this.#version).kind === "list";
    const ofCharacters = checks.map(({ characters }) =>
      characters?.max === undefined ? unbounded : Number(characters.max * characterBytesMax),
    );
    return Math.min(
      own,
      ...ofCharacters,
      ...checks.map(({ length, count }) => Number((isList ? count : length)?.max ?? unbounded)),
    );
  }

  #extentMax(step: Step): bigint | undefined {
    const checks = checksOf(step, this.#version).filter(({ encodeOnly }) => !encodeOnly);
    return acceptedValues(step, this.#version, () => undefined, checks).extent?.max;
  }
}

/** The size in bytes of a length prefix or terminator. */
function overheadOf(extent: Extent): number {
  if (extent.kind !== "prefix") return Number(extent.kind === "stop");
  return (fixedBits(extent.number) ?? numberSizeMax(extent.number) * 8) / 8;
}

function plain(bytes: number): Cost {
  return { bytes, fixed: 0, perByte: 0, max: 0 };
}

function taken(size: number): Cost {
  return { bytes: 0, fixed: size, perByte: 0, max: size };
}

/**
 * The cost of consecutive values. Each byte belongs to only one of them, so `perByte` is their maximum and not their
 * sum.
 */
function both(costs: readonly Cost[]): Cost {
  const sum = (name: keyof Cost) => costs.reduce((total, one) => total + one[name], 0);
  return { bytes: sum("bytes"), fixed: sum("fixed"), perByte: either(costs).perByte, max: sum("max") };
}

function either(costs: readonly Cost[]): Cost {
  const most = (name: keyof Cost) => costs.reduce((largest, one) => Math.max(largest, one[name]), 0);
  return { bytes: most("bytes"), fixed: most("fixed"), perByte: most("perByte"), max: most("max") };
}

/** Multiplies so that 0 times `Infinity` is 0 instead of NaN. */
function product(one: number, other: number): number {
  return one === 0 || other === 0 ? 0 : one * other;
}

const unbounded = Number.POSITIVE_INFINITY;
