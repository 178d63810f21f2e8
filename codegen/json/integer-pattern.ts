import type { Bounds } from "../model/accepted-values.ts";

/** A regular expression for exactly the integers within some bounds, in decimal digits without leading zeros. */
export function integerPattern({ min, max }: Bounds): string {
  const negative = min < 0n ? between(max < 0n ? -max : 1n, -min).map((digits) => `-${digits}`) : [];
  return `^(?:${[...negative, ...(max < 0n ? [] : between(min < 0n ? 0n : min, max))].join("|")})$`;
}

/** Cuts a range into blocks that have a fixed beginning, one digit of a range, and any further digits. */
function between(min: bigint, max: bigint): readonly string[] {
  const patterns: string[] = [];
  for (let from = min; from <= max;) {
    const digits = String(from);
    let free = 0;
    while (free < digits.length - 1 && digits.at(-1 - free) === "0" && from + 10n ** BigInt(free + 1) - 1n <= max)
      free++;
    const size = 10n ** BigInt(free);
    const first = Number(digits.at(-1 - free));
    const count = Math.min(10 - first, Number((max - from + 1n) / size));
    const digit = count === 1 ? String(first) : `[${first}-${first + count - 1}]`;
    const pattern = `${digits.slice(0, -1 - free)}${digit}${free === 0 ? "" : `[0-9]{${free}}`}`;
    // Whole lengths, such as all numbers of two and of three digits, share one block.
    const shorter = /^\[1-9\]\[0-9\]\{(\d+)(?:,\d+)?\}$/.exec(patterns.at(-1) ?? "");
    if (shorter !== null && pattern.startsWith("[1-9]"))
      patterns[patterns.length - 1] = `[1-9][0-9]{${shorter[1]},${free}}`;
    else patterns.push(pattern);
    from += BigInt(count) * size;
  }
  return patterns;
}
