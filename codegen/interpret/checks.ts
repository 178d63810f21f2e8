import { charactersText, hasCharacters } from "../model/characters.ts";
import type { Checks, Range } from "../model/model.ts";
import {
  countOutOfRange,
  invalidValue,
  lengthOutOfRange,
  outOfRange,
  type WireProblem,
  type WireScalar,
} from "./wire-problem.ts";

/** The properties of a value that a decoder checks. */
export interface CheckedValue {
  readonly value: WireScalar | undefined;
  /** The length of a string or bytes, or the count of a list or map. */
  readonly size: number | undefined;
  readonly path: string;
  /** Offset of the value in the frame. */
  readonly at: number;
}

/** Throws WireProblem if a value belongs to its type but breaks a constraint. */
export function requireChecks(checks: readonly Checks[], { value, size = 0, path, at }: CheckedValue): void {
  for (const { range, physicalRange, length, count, not, pattern, characters, finite } of checks) {
    if (typeof value === "number" || typeof value === "bigint") {
      requireRange(range, value, (limit) => outOfRange(path, at, value, limit), physicalRange && " raw number");
    }
    requireRange(length, size, (limit) => lengthOutOfRange(path, at, size, limit));
    requireRange(count, size, (limit) => countOutOfRange(path, at, size, limit));
    if (value === undefined) continue;
    if (not?.some((refused) => String(refused) === String(value)) === true) {
      throw outOfRange(path, at, value, "which is not allowed");
    }
    if (finite && !Number.isFinite(value)) throw invalidValue(path, at, value, "a finite number");
    if (characters !== undefined && !hasCharacters(String(value), characters)) {
      throw invalidValue(path, at, value, charactersText(characters));
    }
    if (pattern !== undefined && !new RegExp(`^(?:${pattern})$`, "u").test(String(value))) {
      throw invalidValue(path, at, value, `a string like ${pattern}`);
    }
  }
}

function requireRange(
  range: Range | undefined,
  value: number | bigint,
  problem: (limit: string) => WireProblem,
  noun = "",
): void {
  if (range?.min !== undefined && value < range.min) throw problem(`the smallest${noun} is ${range.min}`);
  if (range?.max !== undefined && value > range.max) throw problem(`the largest${noun} is ${range.max}`);
}
