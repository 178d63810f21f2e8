import type { Ruler } from "./ruler.ts";
import { byteCount } from "./sizes.ts";

/** `12 bytes`, or `12 or more bytes` */
export function rulerSize({ segments, minimumBytes }: Ruler): string {
  const isFixed = segments.every(({ bits, isConditional }) => bits !== undefined && !isConditional);
  return isFixed ? byteCount(minimumBytes) : `${minimumBytes} or more bytes`;
}
