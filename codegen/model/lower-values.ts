import type { EnumDefinition } from "../schema/document.ts";
import { integerBounds } from "./accepted-values.ts";
import { everyNumber, isAmong, numbersOf } from "./conditions.ts";
import type { Case, NumberRange, NumberStep, Plain } from "./model.ts";

/** The values of a condition or case on an integer. Ranges are clamped to the bounds of the type. */
export function integerValues(written: readonly Plain[], step: NumberStep): Pick<Case, "is" | "ranges"> {
  const ranges = written.flatMap((plain) => rangeIn(plain, step) ?? []);
  const is = written.filter((plain) => typeof plain === "number");
  return ranges.length === 0 ? { is } : { is, ranges };
}

/** The numbers of a condition or case on an enum, which can list names, numbers and ranges. */
export function enumNumbers(written: readonly Plain[], definition: EnumDefinition, step: NumberStep): readonly Plain[] {
  const tags = Object.values(definition.values).map(({ tag }) => tag);
  return written.flatMap((plain) => {
    const range = rangeIn(plain, step);
    if (range === undefined) return [definition.values[plain]?.tag ?? plain];
    return definition.unknown === "keep" ? everyNumber(range) : tags.filter((tag) => isAmong(tag, { ranges: [range] }));
  });
}

function rangeIn(plain: Plain, step: NumberStep): NumberRange | undefined {
  const range = typeof plain === "string" ? numbersOf(plain) : undefined;
  const { min, max } = integerBounds(step);
  return range && { min: Math.max(range.min, Number(min)), max: Math.min(range.max, Number(max)) };
}
