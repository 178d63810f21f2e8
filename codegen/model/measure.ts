import type {
  BytesStep,
  Case,
  Checks,
  ChoiceStep,
  Extent,
  ListStep,
  NamedStep,
  NamedType,
  NumberStep,
  Part,
  Plain,
  ScopeStep,
  SequenceStep,
  Step,
  VersionModel,
} from "./model.ts";
import { cycleOf } from "./recursion.ts";

/** A step that is not a reference to a named type. */
export type BaseStep = Exclude<Step, NamedStep>;

/** The named type that a step refers to. */
export function typeNamed(name: string, version: VersionModel): NamedType {
  let types = typesByName.get(version);
  if (types === undefined) {
    types = new Map(version.types.map((type) => [type.name, type]));
    typesByName.set(version, types);
  }
  const type = types.get(name);
  if (type === undefined) throw new Error(`version ${version.number} has no type ${name}`);
  return type;
}

const typesByName = new WeakMap<VersionModel, Map<string, NamedType>>();

/** The step that a chain of names leads to. */
export function baseOf(step: Step, version: VersionModel): BaseStep {
  return step.kind === "named" ? baseOf(typeNamed(step.name, version).step, version) : step;
}

/** All constraints of a step: those of the named types that it refers to, then its own. */
export function checksOf(step: Step, version: VersionModel): readonly Checks[] {
  const inherited = step.kind === "named" ? checksOf(typeNamed(step.name, version).step, version) : [];
  return [...inherited, ...(step.checks ?? [])];
}

/**
 * The size in bits of a fixed-size step; otherwise `undefined`. Without `version`, named types give `undefined` too.
 */
export function fixedBits(step: Step, version?: VersionModel): number | undefined {
  switch (step.kind) {
    case "number":
      return step.coding === "fixed" && step.longer === undefined ? step.bits : undefined;
    case "float":
      return step.bits;
    case "bytes":
      return step.extent.kind === "fixed" ? step.extent.count * 8 : undefined;
    case "list": {
      if (step.extent.kind !== "fixed") return undefined;
      const each = sumOf(
        [...(step.key === undefined ? [] : [step.key]), step.item].map((one) => fixedBits(one, version)),
      );
      return each === undefined ? undefined : each * step.extent.count;
    }
    case "sequence":
      return sumOf(step.parts.map((part) => fixedBits(part.step, version)));
    case "choice": {
      if (step.by.kind === "part" || step.size !== undefined || step.keepsUnknown === true) return undefined;
      const sizes = step.cases.map((one) => fixedBits(one.step, version));
      const isSame = sizes.every((size) => size === sizes[0]);
      return isSame ? sumOf([fixedBits(step.by.tag, version), sizes.length === 0 ? 0 : sizes[0]]) : undefined;
    }
    case "scope":
      return step.extent.kind === "fixed" ? step.extent.count * 8 : undefined;
    case "lacking":
      return 0;
    case "named": {
      const type = version && typeNamed(step.name, version);
      return type === undefined || type.depth !== undefined ? undefined : fixedBits(type.step, version);
    }
    case "optional":
    case "padding":
    case "held":
    case "function":
      return undefined;
  }
}

function sumOf(sizes: readonly (number | undefined)[]): number | undefined {
  return sizes.reduce<number | undefined>(
    (sum, size) => (sum === undefined || size === undefined ? undefined : sum + size),
    0,
  );
}

/** The minimum size of a step in bits. Decoders use this size to refuse a count that cannot fit the rest of the frame. */
export function leastBits(step: Step, version: VersionModel): number {
  let known = leastByStep.get(version);
  if (known === undefined) {
    known = new WeakMap();
    leastByStep.set(version, known);
  }
  let bits = known.get(step);
  if (bits !== undefined) return bits;
  // The smallest value of a recursive type does not contain that type again, so ignore this branch.
  if (measuring.has(step)) {
    cyclesMet++;
    return Number.POSITIVE_INFINITY;
  }
  const cyclesBefore = cyclesMet;
  measuring.add(step);
  try {
    bits = measuredLeast(step, version);
  } finally {
    measuring.delete(step);
  }
  if (cyclesMet === cyclesBefore || measuring.size === 0) known.set(step, bits);
  return bits;
}

const measuring = new Set<Step>();
let cyclesMet = 0;

/** The fewest bits of an element of a list, or of an entry of a map. */
export function leastEntryBits({ item, key }: ListStep, version: VersionModel): number {
  return leastBits(item, version) + (key === undefined ? 0 : leastBits(key, version));
}

const leastByStep = new WeakMap<VersionModel, WeakMap<Step, number>>();

function measuredLeast(step: Step, version: VersionModel): number {
  switch (step.kind) {
    case "number":
      return step.coding === "fixed" ? step.bits : 8;
    case "bytes":
      return leastOfExtent(step.extent, 8);
    case "list":
      return leastOfExtent(step.extent, step.extent.kind === "fixed" ? leastEntryBits(step, version) : 0);
    case "sequence":
      return leastOfParts(step, version);
    case "choice": {
      const others = step.otherwise === undefined ? [] : [step.otherwise];
      const sizes = [...step.cases.map((one) => one.step), ...others].map((one) => leastBits(one, version));
      const least = sizes.length === 0 || step.keepsUnknown === true ? 0 : Math.min(...sizes);
      if (step.by.kind === "part") return least;
      const size = step.size === undefined ? 0 : leastOfExtent(step.size, 0);
      return leastBits(step.by.tag, version) + size + least;
    }
    case "scope":
      // The length prefix, plus the minimum size of the content.
      return leastOfExtent(step.extent, 8) + (mayLackContent(step) ? 0 : leastBits(step.step, version));
    case "optional":
      return step.by.kind === "prefix" ? step.by.number.bits : 0;
    case "named":
      return leastBits(typeNamed(step.name, version).step, version);
    case "held":
      // A nested message has at least a tag.
      return 8;
    case "float":
      return step.bits;
    case "padding":
    case "lacking":
    case "function":
      return 0;
  }
}

function mayLackContent({ extent, trimmed }: ScopeStep): boolean {
  return extent.kind === "fixed" || trimmed !== undefined || (extent.kind === "prefix" && extent.null !== undefined);
}

/** `each` is the minimum size of an element in bits. */
function leastOfExtent(extent: Extent, each: number): number {
  if (extent.kind === "fixed") return extent.count * each;
  if (extent.kind === "prefix") return extent.number.coding === "fixed" ? extent.number.bits : 8;
  return extent.kind === "stop" ? 8 : 0;
}

function leastOfParts({ parts }: SequenceStep, version: VersionModel): number {
  return parts.reduce((bits, part) => bits + leastBits(part.step, version), 0);
}

/** The numbers that a number step can hold, before its constraints. */
export function numberRange(step: NumberStep): { readonly min: bigint; readonly max: bigint } {
  const { isSigned, value, bytesMax } = step;
  const bits = bytesMax === undefined ? step.bits : bytesMax * 7;
  if (value === "boolean") return { min: 0n, max: 1n };
  // A `number` of 64 bits is a safe integer.
  const width = BigInt(value === "number" && bits > 53 ? 53 : bits);
  if (!isSigned) return { min: 0n, max: 2n ** width - 1n };
  if (value === "number" && bits > 53) return { min: -(2n ** width) + 1n, max: 2n ** width - 1n };
  return { min: -(2n ** (width - 1n)), max: 2n ** (width - 1n) - 1n };
}

/** The step itself if it is a flag, or the presence flag of a `T?`. */
export function flagOf(step: Step): NumberStep | undefined {
  if (step.kind === "optional") return step.by.kind === "prefix" ? step.by.number : undefined;
  return step.kind === "number" && step.value === "boolean" ? step : undefined;
}

/** The number on the wire for a flag that is set. */
export function trueNumber({ trueByte }: NumberStep): number {
  return trueByte ?? 1;
}

/** The bit order suffix in the type of an integer that shares bytes: `le`, `be` or nothing. */
export function writtenOrder({ bits, notation = "" }: NumberStep): string {
  return bits % 8 === 0 ? "" : (/(?:[ui][0-9]+|bit)(le|be)\b/.exec(notation)?.[1] ?? "");
}

/** Whether a fixed-size string ends at its first zero, like a C string. */
export function endsAtZero({ form, fill, keepsZeros }: BytesStep): boolean {
  return form === "utf8" && fill === 0 && keepsZeros !== true;
}

/** Whether a part is a property of the value. */
export function isProperty({ name, role, step }: Part): boolean {
  return name !== undefined && role === undefined && (step.kind !== "padding" || step.isKept === true);
}

/** The named parts of a sequence, including those inside unnamed parts, because all their values go into one object. */
export function fieldsOf({ parts }: SequenceStep): readonly Part[] {
  return parts.flatMap((part) => {
    if (part.name !== undefined) return [part];
    const inner = part.step.kind === "scope" ? part.step.step : part.step;
    return inner.kind === "sequence" ? fieldsOf(inner) : [];
  });
}

/** The step of a property of a struct, or of a struct in it. */
export function stepAtPath(step: Step | undefined, path: readonly string[], version: VersionModel): Step | undefined {
  return path.reduce<Step | undefined>((outer, name) => {
    const base = outer && baseOf(outer, version);
    return base?.kind === "sequence" ? fieldsOf(base).find((part) => part.name === name)?.step : undefined;
  }, step);
}

/** The messages of a family, or the cases of a union, each as a sequence with a `type`. */
export function sequencesOf(step: Step): readonly SequenceStep[] {
  if (step.kind === "choice") return step.cases.flatMap((one) => (one.step.kind === "sequence" ? [one.step] : []));
  if (step.kind !== "sequence") return [];
  return step.type !== undefined
    ? [step]
    : step.parts.flatMap((part) => (part.name === undefined ? sequencesOf(part.step) : []));
}

/** The message of a family, or the case of a union, with this name. */
export function caseNamed(choice: ChoiceStep, name: string): Case | undefined {
  let cases = casesByChoice.get(choice);
  if (cases === undefined) {
    cases = new Map(choice.cases.map((one) => [one.step.kind === "sequence" ? one.step.type?.name : undefined, one]));
    casesByChoice.set(choice, cases);
  }
  return cases.get(name);
}

/** A cache, because a linear search for each message would take quadratic time. */
const casesByChoice = new WeakMap<ChoiceStep, ReadonlyMap<string | undefined, Case>>();

/** The message of a family, or the case of a union, with this tag. */
export function caseTagged(choice: ChoiceStep, tag: Plain | bigint): Case | undefined {
  let cases = casesByTag.get(choice);
  if (cases === undefined) {
    cases = new Map(choice.cases.flatMap((one) => one.is.map((is) => [String(is), one])));
    casesByTag.set(choice, cases);
  }
  const found = cases.get(String(tag)) ?? unlistedCase(choice);
  return found?.refusedTags?.some((refused) => String(refused) === String(tag)) ? undefined : found;
}

/** The tags that the message for unlisted tags cannot have. */
export function takenTags({ cases }: ChoiceStep): readonly Plain[] {
  return cases.flatMap(({ is, refusedTags = [] }) => [...is, ...refusedTags]);
}

/** The message for unlisted tags (`unknown: keep`), if the family has one. */
export function unlistedCase({ cases }: ChoiceStep): Case | undefined {
  return cases.find(({ isOther }) => isOther);
}

/** Whether a message has its tag as a property, because it can have several. */
export function keepsTag({ is, isOther }: Case): boolean {
  return is.length > 1 || isOther === true;
}

const casesByTag = new WeakMap<ChoiceStep, ReadonlyMap<string, Case>>();

/**
 * Serializes a step without its docs and other notes. Two steps with the same key have the same bytes and values, so
 * they can share a function.
 */
export function layoutKey(step: Step, version: VersionModel): string {
  let known = keyByStep.get(version);
  if (known === undefined) {
    known = new WeakMap();
    keyByStep.set(version, known);
  }
  let key = known.get(step);
  if (key === undefined) {
    key = JSON.stringify(step, (name, value: unknown) => keyOf(name, value, version));
    known.set(step, key);
  }
  return key;
}

const keyByStep = new WeakMap<VersionModel, WeakMap<Step, string>>();

/** The properties that affect neither the bytes nor the value. */
const notes = new Set(["doc", "notation", "example", "examples", "unit", "since", "removed", "deprecated", "place"]);

function keyOf(name: string, value: unknown, version: VersionModel): unknown {
  if (notes.has(name)) return undefined;
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" || value === null || !("kind" in value)) return value;
  // The types of a field that this version lacks may be missing too.
  if (value.kind === "lacking") return value.kind;
  // Integers after a flag keep their byte order only in a bit-packed version, so the packing is part of the layout.
  if (value.kind === "number" && "bits" in value && value.bits === 1) return { ...value, packing: version.packing };
  if (value.kind === "named" && "name" in value) {
    const type = typeNamed(String(value.name), version);
    const cycle = cycleOf(type.name, version);
    if (cycle.length === 0) return { ...value, layout: layoutNumber(type, version) };
    return { ...value, layout: numberOfKey(cycleKey(cycle, version)) };
  }
  return value;
}

/** Numbers the distinct layouts of named types, so that a step's key can refer to them instead of repeating them. */
function layoutNumber(type: NamedType, version: VersionModel): number {
  return numberOfKey(`${type.name} ${layoutKey(type.step, version)}`);
}

/** Mutually recursive types have one combined key, in which they refer to each other only by name. */
function cycleKey(cycle: readonly NamedType[], version: VersionModel): string {
  const isInside = (value: { readonly kind?: unknown; readonly name?: unknown } | null) =>
    value?.kind === "named" && cycle.some(({ name }) => name === value.name);
  return JSON.stringify(
    cycle.map(({ name, depth, step }) => [name, depth, step]),
    (name, value) => (isInside(value) ? value : keyOf(name, value, version)),
  );
}

function numberOfKey(key: string): number {
  const number = layoutNumbers.get(key) ?? layoutNumbers.size;
  layoutNumbers.set(key, number);
  return number;
}

const layoutNumbers = new Map<string, number>();

/**
 * How many bytes encoders keep of a value with `trailingZeros: omit`: `least`, plus a multiple of `unit`, so that the
 * length field can express the size.
 */
export function keptBytes({ extent, trimmed }: ScopeStep): { readonly least: number; readonly unit: number } {
  const { size = 0, bytesMin = 0 } = trimmed ?? {};
  const { times = 1, more = 0 } = "scale" in extent ? extent.scale : {};
  const least = Math.max(0, Math.ceil((bytesMin + more) / times)) * times - more;
  return least <= size && (size - least) % times === 0 ? { least, unit: times } : { least: bytesMin, unit: 1 };
}
