import type { FloatStep, NumberStep } from "../../model/model.ts";
import { type BoundedScale, orderedSize } from "../../plan/numbers.ts";
import { cast, operand, signedText } from "./c-text.ts";

/** The expression for a number that fills whole bytes from `data[at]` on. */
export function readText(step: NumberStep | FloatStep, data: string, at: string): string {
  const { bits, order } = step;
  const pointer = at === "0" ? data : `${data} + ${at}`;
  const unsigned =
    bits === 8
      ? `${data}[${at}]`
      : isUsual(bits)
        ? `wire_${order}${bits}(${pointer})`
        : `wire_number(${pointer}, ${orderedSize(step)})`;
  if (step.kind === "float") return `wire_float${bits}(${unsigned})`;
  if (!step.isSigned) return unsigned;
  return bits === 8 || isUsual(bits) ? cast(`int${bits}_t`, unsigned) : `wire_signed(${unsigned}, ${bits})`;
}

/** The call that appends a number that fills whole bytes. */
export function putText(step: Pick<NumberStep, "bits" | "order">, value: string): string {
  const { bits, order } = step;
  const number = cast(bits > 32 ? "uint64_t" : "uint32_t", value);
  if (bits === 8) return `wire_put8(w, ${number})`;
  return isUsual(bits)
    ? `wire_put_${order}${bits}(w, ${number})`
    : `wire_put_number(w, ${number}, ${orderedSize(step)})`;
}

function isUsual(bits: number): boolean {
  return bits === 16 || bits === 32 || bits === 64;
}

/** The size that a length field stands for, as an `int64_t`. With `isHuge` the field's type is `uint64_t`. */
export function lengthText(number: string, isHuge: boolean, scale: BoundedScale | undefined): string {
  const { times = 1, more = 0, limit } = scale ?? {};
  const bounded = isHuge
    ? `wire_at_most(${number}, ${limit !== undefined && limit < 2n ** 53n ? limit : 2n ** 53n})`
    : limit === undefined
      ? `wire_length(${number})`
      : `wire_clamped(${number}, ${limit})`;
  return (times === 1 ? bounded : `${operand(bounded)} * ${times}`) + signedText(-more);
}
