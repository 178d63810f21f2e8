import { bytesOfDigits, parseDigits } from "./digits.ts";
import { HexError, quoted } from "./hex-error.ts";

/**
 * Parses bytes as programs print them or source code has them: a list of numbers, a string with escapes, or Node's
 * `<Buffer …>`. Returns `undefined` if the text is none of these.
 */
export function parseLiteral(text: string): Uint8Array | undefined {
  const source = text.trim();
  const cut = /\.\.\. \d+ more (byte|item)s?/.exec(source)?.[0];
  if (cut !== undefined) throw new HexError(`Node has left bytes out (${quoted(cut)}); print toString("hex")`);
  if (source.startsWith("<Buffer ") && source.endsWith(">")) return parseDigits(source.slice("<Buffer ".length, -1));
  if (source.startsWith("\\x")) return parseBareEscapes(source);
  const string = /^(?:[\w\s[\]*:]+=\s*)?(?:(?:bytearray|bytes|\[\]byte)\(|\(\s*)?(?=b?["'])/.exec(source);
  if (string !== null) return parseStrings(source.slice(string[0].length).replace(/\)?;?$/, ""));
  return /[[{]/.test(source) ? parseList(source) : undefined;
}

/** `{ 0x6f, 0x1 }` of C and Go, `[111 1]` of Go, `[111, 1]` of Python and Node; with a declaration and comments. */
function parseList(source: string): Uint8Array | undefined {
  const code = withoutComments(source);
  // The brackets of `pkt[25] =` and `[25]byte` belong to the declaration.
  const lists = [...code.matchAll(/\{([^{}[\]]*)\}|\[([^{}[\]]*)\](?!\s*[=\w])/g)];
  const [list, second] = lists;
  if (list === undefined) return undefined;
  if (second !== undefined) throw new HexError(`there are ${lists.length} lists; give one frame`);
  const before = code.slice(0, list.index);
  const after = code.slice(list.index + list[0].length);
  // xxd -i declares the length after the array.
  const stray = `${before.replace(declaration, "")} ${after.replace(/^[\s)};]*(unsigned int \w+ = \d+;\s*)?$/, "")}`;
  if (stray.trim() !== "") throw new HexError(`${quoted(stray.trim())} is outside the list`);
  const items = (list[1] ?? list[2] ?? "").split(/[\s,]+/).filter((item) => item !== "");
  const declared = /[[(](\d+)[\])]/.exec(before)?.[1];
  if (declared !== undefined && Number(declared) !== items.length)
    throw new HexError(`the list is declared with ${declared} bytes, and has ${items.length}`);
  // Rust's {:02x?} prints [0a, 10]. No language reads or prints these as decimal numbers.
  const isHex = list[2] !== undefined && items.every((item) => /^[0-9a-f]{2}$/i.test(item));
  if (isHex && items.some((item) => /^0|[a-f]/i.test(item))) return bytesOfDigits(items.join(""));
  return Uint8Array.from(items, byteOf);
}

/** What may come before a list: a type and a name, a call, or the JSON of Node's buffers. */
const declaration = /^\s*(?:\{\s*"?type"?:\s*["']Buffer["'],\s*"?data"?:\s*$|[a-z_[][\w\s[\]().:=*&<>;!]*$)/i;

function withoutComments(source: string): string {
  return source.replaceAll(/\/\*[\s\S]*?(?:\*\/|$)|(?:\/\/|#)[^\n]*/g, " ");
}

function byteOf(item: string): number {
  if (/^(0x[0-9a-f]{1,2}|0|[1-9]\d{0,2})$/i.test(item) && Number(item) <= 0xff) return Number(item);
  throw new HexError(`${quoted(item)} in the list is not a byte, such as 0x6f or 111`);
}

/** `\x6f\x72` without quotes, or `\x6f72` as PostgreSQL prints it. */
function parseBareEscapes(source: string): Uint8Array {
  const groups = source.split("\\x").slice(1);
  const wrong = groups.length > 1 ? groups.find((group) => group.trim().length !== 2) : undefined;
  if (wrong === undefined) return parseDigits(groups.join(" "));
  throw new HexError(`${quoted(`\\x${wrong}`)} is not one byte; put a string with other characters in quotes`);
}

/** One string, or several that C, Go or Python would join. */
function parseStrings(source: string): Uint8Array {
  const parts: string[] = [];
  let at = 0;
  while (at < source.length) {
    const opening = /^b?["']/.exec(source.slice(at, at + 2))?.[0];
    if (opening === undefined) throw new HexError(`${quoted(source.slice(at))} is outside the string`);
    const start = at + opening.length;
    for (at = start; source[at] !== opening.at(-1); at += source[at] === "\\" ? 2 : 1)
      if (at >= source.length) throw new HexError("the string has no closing quote");
    parts.push(source.slice(start, at));
    for (at += 1; /[\s+\\]/.test(source[at] ?? "");) at += 1;
  }
  const content = parts.join("");
  const hasEscapes = content.includes("\\");
  // `bytes.hex()` and `toString("hex")` print digits in quotes.
  if (!hasEscapes && !source.startsWith("b")) return parseDigits(content);
  if (!hasEscapes && /^[0-9a-f]+$/i.test(content) && content.length % 2 === 0)
    throw new HexError(`${quoted(source)} can mean its characters or the bytes that they spell; give the digits alone`);
  // Go's %q prints valid UTF-8 as it is. In the strings of Python and JavaScript such a character may mean one byte.
  const foreign = source.startsWith('"') ? undefined : /\P{ASCII}/u.exec(content)?.[0];
  if (foreign !== undefined)
    throw new HexError(`${quoted(foreign)} in the string is ambiguous, because its bytes depend on the encoding`);
  return bytesOfDigits(parts.map(digitsOfString).join(""));
}

function digitsOfString(content: string): string {
  return content.replaceAll(
    /\\(x[0-9a-fA-F]{1,2}|[0-7]{1,3}|u00[0-7][0-9a-fA-F]|[\s\S])|[^\\]+/g,
    (piece, sequence?: string) => {
      if (sequence === undefined) return Buffer.from(piece).toString("hex");
      if (sequence === "\n") return "";
      const byte = /^[xu]./.test(sequence)
        ? Number.parseInt(sequence.slice(1), 16)
        : (namedEscapes.get(sequence) ?? Number.parseInt(sequence, 8));
      if (!(byte <= 0xff)) throw new HexError(`the escape ${piece} in the string does not stand for one byte`);
      return byte.toString(16).padStart(2, "0");
    },
  );
}

const namedEscapes: ReadonlyMap<string, number> = new Map(
  Object.entries({ a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13, '"': 34, "'": 39, "?": 63, "\\": 92 }),
);
