import { isUtf8 } from "node:buffer";

/** A line that is not blank. Lines count from 1, including the blank ones. */
export interface TextLine {
  readonly number: number;
  readonly text: string;
}

export class LineError extends Error {
  override readonly name = "LineError";
  readonly number: number;
  /** In CSV: the number of the column, with its name if it has one. */
  readonly column: string | undefined;

  constructor(number: number, problem: string, column?: string) {
    super(problem);
    this.number = number;
    this.column = column;
  }
}

/** Splits a file in UTF-8 or UTF-16 into lines, which end with LF, CRLF or CR. Throws `LineError`. */
export class LineSplitter {
  readonly #lengthMax: number;
  readonly #isNoise: (line: string) => boolean;
  #encoding: "utf-8" | "utf-16le" | "utf-16be" | undefined;
  /** The first byte of the file, or half of a unit of UTF-16. */
  #rest: Buffer = Buffer.alloc(0);
  /** The start of the current line, with one character for each unit of the encoding. */
  #units = "";
  #isAfterReturn = false;
  #number = 1;

  /** `isNoise`: whether a line that is no valid text may pass, with replacement characters. */
  constructor(lengthMax: number, isNoise: (line: string) => boolean = () => false) {
    this.#lengthMax = lengthMax;
    this.#isNoise = isNoise;
  }

  /** The line that is being read. */
  get number(): number {
    return this.#number;
  }

  *push(chunk: Uint8Array): Generator<TextLine> {
    const bytes = Buffer.concat([this.#rest, chunk]);
    if (bytes.length >= 2) this.#encoding ??= encodingOf(bytes);
    const isNarrow = this.#encoding === "utf-8";
    const whole = bytes.subarray(0, isNarrow ? bytes.length : bytes.length & ~1);
    this.#rest = bytes.subarray(whole.length);
    if (whole.length === 0) return;
    const units = (this.#encoding === "utf-16be" ? whole.swap16() : whole).toString(isNarrow ? "latin1" : "utf16le");
    const parts = units.slice(this.#isAfterReturn && units.startsWith("\n") ? 1 : 0).split(/\r\n?|\n/);
    this.#isAfterReturn = units.endsWith("\r");
    for (const [position, part] of parts.entries()) {
      if (position > 0) yield* this.#endLine();
      this.#units += part;
      if (this.#units.length > this.#lengthMax)
        throw new LineError(this.#number, `the line is longer than ${this.#lengthMax} characters`);
    }
  }

  *end(): Generator<TextLine> {
    if (this.#encoding === undefined) this.#units = this.#rest.toString("latin1").replace(/[\r\n]/, "");
    else if (this.#rest.length > 0)
      throw new LineError(this.#number, "the text is UTF-16, and ends within a character");
    yield* this.#endLine();
  }

  *#endLine(): Generator<TextLine> {
    const number = this.#number++;
    const bytes = this.#encoding?.startsWith("utf-16") ? undefined : Buffer.from(this.#units, "latin1");
    const isValid = bytes ? isUtf8(bytes) : this.#units.isWellFormed();
    if (!isValid && !this.#isNoise(this.#units)) throw new LineError(number, NO_UNICODE);
    // `trim` also removes byte order marks, of which joined files have several.
    const text = (bytes?.toString() ?? this.#units).trim();
    this.#units = "";
    if (text !== "" && text !== END_OF_FILE) yield { number, text };
  }
}

/** The text of a file in UTF-8 or UTF-16, with its byte order mark. Throws `LineError`. */
export async function* decoded(chunks: AsyncIterable<Uint8Array>, lineLengthMax: number): AsyncGenerator<string> {
  // The splitter finds invalid text, and names its line.
  const splitter = new LineSplitter(lineLengthMax);
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let bytes = Buffer.alloc(0);
  for await (const chunk of chunks) {
    for (const _ of splitter.push(chunk));
    bytes = Buffer.concat([bytes, chunk]);
    if (decoder === undefined && bytes.length < 2) continue;
    decoder ??= new TextDecoder(encodingOf(bytes), { ignoreBOM: true });
    yield decoder.decode(bytes, { stream: true });
    bytes = Buffer.alloc(0);
  }
  for (const _ of splitter.end());
  yield bytes.toString();
}

/** Converts a file from an encoding that `TextDecoder` knows to UTF-8. Throws `LineError`. */
export async function* inUtf8(chunks: AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(encoding, { ignoreBOM: true });
  const splitter = new LineSplitter(Number.POSITIVE_INFINITY);
  const checked = (text: string) => {
    const [valid = "", invalid] = text.split("\ufffd", 2);
    const bytes = Buffer.from(valid);
    for (const _ of splitter.push(bytes));
    if (invalid !== undefined) throw new LineError(splitter.number, `the text is not ${decoder.encoding}`);
    return bytes;
  };
  // Without `stream`, some releases of Node read windows-1252 as ISO 8859-1, which has no euro sign.
  for await (const chunk of chunks) yield checked(decoder.decode(chunk, { stream: true }));
  yield checked(decoder.decode());
}

/**
 * JSON and the names of columns begin with a character of ASCII, so a zero byte reveals UTF-16 without a byte order
 * mark.
 */
function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}

/** `copy` on Windows appends this character. */
const END_OF_FILE = "\x1a";

const NO_UNICODE =
  "the text is neither UTF-8 nor UTF-16: save the file as UTF-8, or name its encoding, such as --encoding windows-1252";
