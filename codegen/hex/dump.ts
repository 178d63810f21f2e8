import { bytesOfDigits } from "./digits.ts";
import { type DumpLine, offsetColumn, parseDumpLine, showsBytes } from "./dump-lines.ts";
import { HexError } from "./hex-error.ts";

/**
 * Parses a dump with offsets, as Wireshark, tshark, tcpdump, xxd, hexdump, od and Go's `hex.Dump` print it. Returns
 * `undefined` if the text is not such a dump. The offsets must agree with the bytes, so a lost line is never overlooked.
 */
export function parseDump(text: string): Uint8Array | undefined {
  const all = withLineEnds(text)
    .split("\n")
    .map((line, index) => ({ line, number: index + 1 }))
    .filter(({ line }) => line.trim() !== "");
  const texts = title.test(all[0]?.line ?? "") ? all.slice(1) : all;
  if (!beginsDump(texts[0]?.line ?? "", texts[1]?.line)) return undefined;
  const second = texts.find(({ line }) => title.test(line));
  if (second !== undefined) throw new HexError(`line ${second.number} begins a second packet; give one frame`);
  const lines = texts.map(({ line, number }) => parseDumpLine(line, number));
  checkDirection(lines);
  checkByteOrder(lines);
  // od counts in seven octal digits, unless it is told another base.
  const bases = lines[0]?.offset.length === 7 ? [8, 10, 16] : [16];
  const results = bases.map((base) => digitsOf(lines, base));
  const digits = results.find((result) => typeof result === "string");
  if (digits === undefined) throw results[0];
  return bytesOfDigits(digits);
}

/** Tells an offset from the first group of plain digits, as in the Modbus frame `0000 0000 0006 01 03`. */
function beginsDump(line: string, next: string | undefined): boolean {
  const [, , offset = "", colon, rest = ""] = offsetColumn.exec(line.trimEnd()) ?? [];
  const [, gap = "", group = ""] = /^(\s*)(\S*)/.exec(rest) ?? [];
  if (group === "") return false;
  if (colon === ":") return !group.endsWith(":");
  if (offset.length === 7) return true;
  if (offset.length > 8 || group.length >= offset.length) return false;
  const start = Number.parseInt(offset, 16);
  const { groups, characters } = tolerantly(line);
  if (characters !== "" && showsBytes(characters, groups)) return true;
  if (gap.length > 1 && (start === 0 || (gap.length > 2 && start % 16 === 0))) return true;
  const following = next?.trim() === "*" ? offset : (offsetColumn.exec(next?.trimEnd() ?? "")?.[2] ?? "");
  if (following.length !== offset.length) return false;
  const count = groups.join("").length / 2;
  return Number.parseInt(following, 16) === start + count || (start === 0 && (count === 16 || offset.length === 6));
}

function tolerantly(line: string): Pick<DumpLine, "groups" | "characters"> {
  try {
    return parseDumpLine(line, 1);
  } catch (error) {
    if (!(error instanceof HexError)) throw error;
    return { groups: [], characters: "" };
  }
}

/** A shell turns the line ends of `$(cat dump)` into spaces. This puts them back before each offset. */
function withLineEnds(text: string): string {
  const first = /^(0{4,8})(?: [0-9a-f]{2}){16} (0{2,6}[12]0) /i.exec(text);
  const width = first?.[1]?.length;
  if (width === undefined || width !== first?.[2]?.length) return text;
  return text.replaceAll(new RegExp(` (?=[0-9a-f]{${width}}\\b)`, "gi"), "\n");
}

/** "Follow TCP Stream" of Wireshark indents one direction by four spaces, and counts each direction by itself. */
function checkDirection(lines: readonly DumpLine[]): void {
  // A selection often begins at the first digit, so the indent of the first line does not count.
  const [second, ...others] = lines.filter(({ groups }) => groups.length > 0).slice(1);
  const turn = others.find(({ indent }) => indent !== second?.indent);
  if (turn === undefined) return;
  throw new HexError(
    `line ${turn.number} of the dump is indented differently, so it belongs to the other direction; give one frame`,
  );
}

/** Checks for the little-endian words of `xxd -e`. Only the character column distinguishes that output from `xxd -g4`. */
function checkByteOrder(lines: readonly DumpLine[]): void {
  const width = lines[0]?.groups[0]?.length ?? 0;
  if (width <= 2) return;
  const isInOrder = ({ characters, groups }: DumpLine) => showsBytes(characters, groups);
  const isReversed = ({ characters, groups }: DumpLine) =>
    showsBytes(
      characters,
      groups.map((group) => Buffer.from(group, "hex").reverse().toString("hex")),
    );
  // A last word that is not whole is padded on its left, so it seems to begin the characters.
  const isPadded = ({ characters }: DumpLine) => /^[0-9a-f]{2} {2}/i.test(characters);
  const isLittleEndian = lines.some((line) => !isInOrder(line) && (isReversed(line) || isPadded(line)));
  // Groups of two bytes are the usual form of xxd and tcpdump, and are accepted unless the character column contradicts
  // them.
  if (width === 4 ? !isLittleEndian : lines.every(isInOrder) && !lines.every(isReversed)) return;
  throw new HexError("the dump has words, and its characters do not confirm their byte order; use xxd -g1");
}

function digitsOf(lines: readonly DumpLine[], base: number): string | HexError {
  const start = Number.parseInt(lines[0]?.offset ?? "", base);
  let digits = "";
  let previous = "";
  let isRepeated = false;
  for (const { number, offset, groups } of lines) {
    if (offset === "*") {
      isRepeated = true;
      continue;
    }
    const at = Number.parseInt(offset, base) - start;
    if (isRepeated && at > FRAME_BYTES_MAX) return new HexError(`the dump has more than ${FRAME_BYTES_MAX} bytes`);
    const repeats = (at * 2 - digits.length) / previous.length;
    if (isRepeated && Number.isInteger(repeats) && repeats > 0) digits += previous.repeat(repeats);
    if (at * 2 !== digits.length) {
      const expected = (start + digits.length / 2).toString(base).padStart(offset.length, "0");
      return new HexError(
        `line ${number} of the dump has the offset ${offset}, but its earlier lines end at ${expected}`,
      );
    }
    isRepeated = false;
    previous = groups.join("");
    digits += previous;
  }
  return isRepeated ? new HexError("the dump ends with *, which does not say how often a line is repeated") : digits;
}

/** The line that tcpdump or tshark prints before the bytes of a packet. */
const title = /^(\d\d:\d\d:\d\d\.\d+ |IP6? |[A-Z][\w ]* \(\d+ bytes?\):\s*$)/;

/** A limit is needed, because a line with `*` lets a short text stand for any number of bytes. */
const FRAME_BYTES_MAX = 128 * 1024 * 1024;
