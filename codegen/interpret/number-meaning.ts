import { trueNumber, typeNamed } from "../model/measure.ts";
import type { NumberStep, Step, VersionModel } from "../model/model.ts";
import { physicalOf } from "../model/scaling.ts";
import type { Value } from "./value.ts";
import { outOfRange, unknownDiscriminator, type WireProblem, type WireScalar } from "./wire-problem.ts";

/** What a number means. */
export interface NumberMeaning {
  /** As a program sees it. */
  readonly value: Value;
  /** As constraints see it; `undefined` for null. */
  readonly checked: WireScalar | undefined;
  readonly text: string;
  /** The doc of the value itself, such as that of an enum's value. */
  readonly doc?: string;
  /** Set if the number is invalid. */
  readonly problem?: WireProblem;
}

/** The meaning of a number at `path`, which is at the byte `at`. `typeName` is the name of its type in errors. */
export function meaningOf(
  step: NumberStep,
  number: bigint,
  { path, at, typeName }: { readonly path: string; readonly at: number; readonly typeName: string },
): NumberMeaning {
  const plain = Number(number);
  const text = String(number);
  if (step.null !== undefined && BigInt(step.null) === number) return { value: null, checked: undefined, text: "null" };
  switch (step.value) {
    case "boolean": {
      const isSet = plain === trueNumber(step);
      const meaning = { value: isSet, checked: isSet, text: String(isSet) };
      if (isSet || plain === 0) return meaning;
      return { ...meaning, text, problem: outOfRange(path, at, plain, `a flag is 0 or ${trueNumber(step)}`) };
    }
    case "name": {
      const found = step.names?.find((name) => name.number === plain);
      if (found !== undefined)
        return { value: found.name, checked: found.name, text: `${plain} ${found.name}`, doc: found.doc };
      const unknown = { value: { unknown: plain }, checked: plain, text };
      if (step.keepsUnknown === true) return { ...unknown, text: `${text}, which has no name` };
      return { ...unknown, problem: unknownDiscriminator(path, at, plain, typeName) };
    }
    case "bigint":
      return { value: number, checked: number, text };
    case "number": {
      if (!isSafe(number)) return { value: plain, checked: plain, text, problem: unsafe(path, at, number) };
      const value = step.scaling === undefined ? plain : physicalOf(plain, step.scaling);
      return { value, checked: plain, text: String(value) };
    }
  }
}

/** Whether a JavaScript `number` holds the value exactly. */
export function isSafe(number: bigint): boolean {
  return Number.isSafeInteger(Number(number));
}

export function unsafe(path: string, at: number, number: bigint): WireProblem {
  const limit =
    number < 0
      ? `the smallest safe integer is ${Number.MIN_SAFE_INTEGER}`
      : `the largest safe integer is ${Number.MAX_SAFE_INTEGER}`;
  return outOfRange(path, at, number, limit);
}

/** A number with its unit. A point in time also has its date: `1767225600000 ms, 2026-01-01T00:00:00.000Z`. */
export function measureText(text: string, value: number | bigint, ownUnit: string | undefined, as: Measure): string {
  const unit = ownUnit ?? as.unit;
  if (unit === undefined) return text;
  const date = as.as === "instant" ? dateOf(Number(value), unit) : undefined;
  return `${text} ${unit}${date === undefined ? "" : `, ${date}`}`;
}

/** What the types of a number say about it. */
export interface Measure {
  readonly as?: "instant" | "duration" | undefined;
  readonly unit?: string | undefined;
}

/** The unit and the meaning of a number, each from the nearest named type that has it. */
export function measureOf(step: Step, version: VersionModel): Measure {
  if (step.kind !== "named") return {};
  const { as, unit, step: target } = typeNamed(step.name, version);
  const inherited = measureOf(target, version);
  return { as: as ?? inherited.as, unit: unit ?? inherited.unit };
}

function dateOf(value: number, unit: string): string | undefined {
  const date = new Date(value * (millisecondsIn[unit] ?? Number.NaN));
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString();
}

const millisecondsIn: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, ms: 1, s: 1000 };
