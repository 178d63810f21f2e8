import { HexError, quoted } from "./hex-error.ts";

/** A line of a hex dump, cut into its columns. */
export interface DumpLine {
  /** Counted from 1, for messages. */
  readonly number: number;
  readonly indent: string;
  /** The digits of the offset, whose base depends on the program; `*` for a line that stands for repeated ones. */
  readonly offset: string;
  /** The hexadecimal digits of the bytes, in the groups of the dump. */
  readonly groups: readonly string[];
  /** The column that shows the bytes as characters, or an empty string. */
  readonly characters: string;
}

/** Matches the beginning of a line of a dump: indent, offset, colon, and the rest. */
export const offsetColumn: RegExp = /^(\s*)(?:0x)?([0-9a-f]{4,16})(:?)(\s.*|)$/i;

export function parseDumpLine(text: string, number: number): DumpLine {
  if (text.trim() === "*") return { number, indent: "", offset: "*", groups: [], characters: "" };
  const [, indent = "", offset, colon, rest = ""] = offsetColumn.exec(text.trimEnd()) ?? [];
  if (offset === undefined) throw new HexError(`line ${number} of the dump has no offset: ${quoted(text.trim())}`);
  const isOd = colon === "" && (offset.length === 6 || offset.length === 7);
  const columns = isOd ? columnsOfOd(rest, number) : columnsOf(rest.trimStart());
  const wrong = columns.groups.find((group) => group.length % 2 === 1 || /[^0-9a-f]/i.test(group));
  if (wrong !== undefined) throw new HexError(`line ${number} of the dump has ${quoted(wrong)} in place of bytes`);
  return { number, indent, offset, ...columns };
}

/** Whether a column of characters shows these bytes. Spaces are ignored, because dumps add some and editors remove some. */
export function showsBytes(characters: string, groups: readonly string[]): boolean {
  const bytes = Buffer.from(groups.join(""), "hex").filter((byte) => byte !== 0x20);
  const shown = characters.replaceAll(" ", "");
  const shows = (text: string) =>
    text.length === bytes.length &&
    bytes.every((byte, index) =>
      byte > 0x20 && byte < 0x7f ? text.charCodeAt(index) === byte : !/\w/.test(text[index] ?? ""),
    );
  return shows(shown) || shows(shown.replace(/^\|(.*)\|$/, "$1"));
}

/** A wide gap ends the bytes. Two spaces do so too, unless they only divide the line after each eighth byte. */
function columnsOf(text: string): Pick<DumpLine, "groups" | "characters"> {
  const [first = "", ...others] = text.split(/( {2,}|\t| (?=\|))/);
  const groups = first.split(" ").filter((group) => group !== "");
  let taken = 0;
  while (others[taken] === "  " && groups.length % 8 === 0 && groups.length < LINE_BYTES_MAX) {
    const next = others[taken + 1] ?? "";
    if (groups[0]?.length !== 2 || !/^\w\w( |$)/.test(next) || showsBytes(others.slice(taken).join(""), groups)) break;
    groups.push(...next.split(" ", LINE_BYTES_MAX));
    taken += 2;
  }
  return { groups, characters: others.slice(taken).join("").trim() };
}

/**
 * Splits a line of od or hexdump. These can also print words, octal and decimal numbers, which differ from bytes only in
 * width and spacing.
 */
function columnsOfOd(text: string, number: number): Pick<DumpLine, "groups" | "characters"> {
  const end = text.indexOf(">");
  const numbers = (end < 0 ? text : text.slice(0, end)).trimEnd();
  const groups = numbers.split(" ").filter((group) => group !== "");
  const ofGnu = groups.map((group) => ` ${group}`).join("");
  const ofBsd = `    ${groups.join("  ")}`;
  if (groups.every((group) => group.length === 2) && [ofGnu, ofBsd].includes(numbers))
    return { groups, characters: "" };
  throw new HexError(
    `line ${number} of the dump does not show single bytes in hexadecimal, and the byte order of words depends on the ` +
      "machine; use hexdump -C or od -tx1",
  );
}

/** The widest line that xxd prints. */
const LINE_BYTES_MAX = 256;
