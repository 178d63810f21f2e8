import { fixedBits } from "./measure.ts";
import type { Case, Extent, Part, Scale, Step, VersionModel } from "./model.ts";
import { stepsIn } from "./steps-in.ts";

/**
 * Makes a length or count in the header a constant 0 in the messages that do not use it. An example is the key length
 * in memcached's messages without a key.
 */
export function withoutUnusedLengths(cases: readonly Case[], head: ReadonlySet<string>): Case[] {
  const lengths = new Set(
    cases.flatMap(({ step }) =>
      partsOf(step)
        .filter(isLength)
        .map(({ name }) => name),
    ),
  );
  return cases.map((one) => {
    // The message for unlisted tags keeps the field, because the field may count some of its bytes.
    if (one.step.kind !== "sequence" || one.isOther) return one;
    const parts = one.step.parts.map((part): Part => {
      const isUnused =
        part.role === undefined && part.name !== undefined && head.has(part.name) && lengths.has(part.name);
      return isUnused ? { ...part, role: { kind: "constant", value: 0 } } : part;
    });
    return { ...one, step: { ...one.step, parts } };
  });
}

function partsOf(step: Case["step"]): readonly Part[] {
  return step.kind === "sequence" ? step.parts : [];
}

/**
 * Whether a part is a length or count. Presence flags also have the role `used`, but are excluded because they are
 * meaningful on their own.
 */
function isLength({ role, step }: Part): boolean {
  return role?.kind === "used" && !(step.kind === "number" && step.value === "boolean");
}

/** The value of a length field for `count` bytes or elements; `undefined` if the scale cannot express that count. */
export function unscaledNumber(count: number, { times, more }: Scale): bigint | undefined {
  const number = (count + more) / times;
  return Number.isInteger(number) && number >= 0 ? BigInt(number) : undefined;
}

/**
 * The value that encoders write for a size field that nothing uses: the fixed element size for an empty list, and 0 for
 * an absent field.
 */
export function unusedNumber(name: string, parts: readonly Part[], version: VersionModel): bigint {
  for (const { step } of parts) {
    const size = sizeCountedBy(name, step, version);
    if (size !== undefined) return size;
  }
  return 0n;
}

/**
 * The value of a size field that means a size of 0, such as 5 for `words*4+20`. Decoders accept it where nothing uses
 * the field. Returns `undefined` if there is no such value.
 */
export function emptyNumber(name: string, parts: readonly Part[]): bigint | undefined {
  let scales = scalesByParts.get(parts);
  if (scales === undefined) {
    scales = new Map(parts.flatMap(({ step }) => scalesIn(step)).reverse());
    scalesByParts.set(parts, scales);
  }
  const scale = scales.get(name);
  return scale && unscaledNumber(0, scale);
}

const scalesByParts = new WeakMap<readonly Part[], ReadonlyMap<string, Scale>>();

function scalesIn(step: Step): (readonly [string, Scale])[] {
  const own = "extent" in step && step.extent.kind === "part" ? [[step.extent.part, step.extent.scale] as const] : [];
  return [...own, ...(step.kind === "list" ? [] : stepsIn(step).flatMap(scalesIn))];
}

function sizeCountedBy(name: string, step: Step, version: VersionModel): bigint | undefined {
  switch (step.kind) {
    case "scope": {
      const bits = isCountedBy(name, step.extent) ? fixedBits(step.step, version) : undefined;
      if (bits === undefined || step.extent.kind !== "part") return sizeCountedBy(name, step.step, version);
      return unscaledNumber(bits / 8, step.extent.scale);
    }
    case "list":
      return sizeCountedBy(name, step.item, version);
    case "sequence":
      return step.parts.map((part) => sizeCountedBy(name, part.step, version)).find((size) => size !== undefined);
    default:
      return undefined;
  }
}

function isCountedBy(name: string, extent: Extent): boolean {
  return extent.kind === "part" && extent.part === name;
}
