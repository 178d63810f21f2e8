import type { Key } from "../../../storage/state/tree.ts";

/** The keys between two others as integers in the same order, so that a search can compute with them. */
export interface KeyLine {
  /** Both ends are exclusive. */
  readonly low: bigint;
  readonly high: bigint;
  keyAt(position: bigint): Key;
}

/** Without a bound the type of the keys is unknown, so there is a line for each. */
export function linesBetween(after: Key | undefined, before: Key | undefined): readonly KeyLine[] {
  const lines: KeyLine[] = [];
  if (typeof after !== "string" && typeof before !== "string") {
    const [low, high] = [BigInt(after ?? -(2 ** 53)), BigInt(before ?? 2 ** 53)];
    // Probes are closest at the ends of a line, and most numbers are near 0.
    if (low < 0n && high > 0n) lines.push({ low: -1n, high, keyAt: Number }, { low, high: 0n, keyAt: Number });
    else lines.push({ low, high, keyAt: Number });
  }
  if (typeof after !== "number" && typeof before !== "number") lines.push(textLine(after ?? "", before));
  return lines;
}

/** Positions at growing distances from both ends. */
export function* probesOn({ low, high }: KeyLine): Generator<bigint> {
  for (let distance = 1n; 2n * distance <= high - low; distance += distance < ADJACENT_PROBES ? 1n : distance / 4n) {
    yield low + distance;
    yield high - distance;
  }
}

/** A text is a number with one digit for each UTF-16 unit. */
function textLine(after: string, before: string | undefined): KeyLine {
  const length = Math.min(UNITS_MAX, Math.max(after.length, before?.length ?? 0) + SPARE_UNITS);
  const positionOf = (text: string) => {
    const units = Buffer.from(text.slice(0, length).padEnd(length, "\0"), "utf16le");
    return BigInt(`0x${units.swap16().toString("hex")}`);
  };
  const keyAt = (position: bigint) => {
    const units = Buffer.from(position.toString(16).padStart(4 * length, "0"), "hex");
    return units.swap16().toString("utf16le").replace(/\0+$/, "");
  };
  return { low: positionOf(after), high: positionOf(before ?? "\uffff".repeat(length)), keyAt };
}

/** Ids are often consecutive, or nearly so. */
const ADJACENT_PROBES = 256n;
/** The keys in a gap may be longer than its bounds. */
const SPARE_UNITS = 8;
/** Bounds the number of probes for long keys. */
const UNITS_MAX = 128;
