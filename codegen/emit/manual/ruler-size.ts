import type { Ruler } from "./ruler.ts";
import { sizeText } from "./sizes.ts";

/** `12 bytes`, `13 bits`, or `12 or more bytes` */
export function rulerSize({ segments, minimumBytes }: Ruler): string {
  const isFixed = segments.every(({ bits, isConditional }) => bits !== undefined && !isConditional);
  if (isFixed) return sizeText(minimumBytes * 8);
  return Number.isInteger(minimumBytes) ? `${minimumBytes} or more bytes` : `${minimumBytes * 8} or more bits`;
}
