import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

/** Lines count from 1. */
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

/** Takes a problem that refuses the file, but lets its reader go on to find the others. */
export type Report = (problem: LineError) => void;

/**
 * Decodes a file by its byte order mark, which stays in the text, or else as `encoding`. The first invalid bytes are reported
 * before their piece is yielded, with U+FFFD in their place.
 */
export async function* decoded(
  chunks: AsyncIterable<Uint8Array>,
  encoding: string | undefined,
  report: Report,
): AsyncGenerator<string> {
  const { start, rest } = await withStart(chunks, MARK_BYTES_MAX);
  const first = Buffer.concat(start);
  const name = getBOMEncoding(first) ?? encoding ?? "utf-8";
  // A fatal decoder says neither where it has failed, nor what follows.
  const decoder = new TextDecoder(name, { ignoreBOM: true });
  let validator: typeof decoder | undefined = new TextDecoder(name, { fatal: true });
  let line = 1;
  let lastCharacter = "";
  const decode = (bytes: Uint8Array | undefined): string => {
    const options = { stream: bytes !== undefined };
    const text = decoder.decode(bytes, options);
    // A CRLF may lie across two pieces.
    const breaksIn = (part: string) => lineBreakCount(lastCharacter + part) - lineBreakCount(lastCharacter);
    try {
      validator?.decode(bytes, options);
    } catch {
      validator = undefined;
      const problem = `the text is not ${decoder.encoding}: ${ENCODING_ADVICE}`;
      report(new LineError(line + breaksIn(text.slice(0, text.indexOf("\ufffd"))), problem));
    }
    line += breaksIn(text);
    lastCharacter = text.at(-1) ?? lastCharacter;
    return text;
  };
  yield decode(first);
  for await (const chunk of rest) yield decode(chunk);
  yield decode(undefined);
}

/**
 * Yields the lines that each piece completes with LF, CRLF or CR. Throws `LineError`. Node's `readline` has no limit, and also
 * ends a line at U+2028, which JSON allows in a string.
 */
export async function* linesOf(
  pieces: AsyncIterable<string>,
  lengthMax: number,
  firstNumber = 1,
): AsyncGenerator<readonly TextLine[]> {
  let number = firstNumber;
  let unfinished = "";
  let isAfterReturn = false;
  for await (const piece of pieces) {
    if (piece === "") continue;
    const texts = piece.slice(isAfterReturn && piece.startsWith("\n") ? 1 : 0).split(LINE_BREAK);
    isAfterReturn = piece.endsWith("\r");
    texts[0] = unfinished + texts[0];
    const tooLong = texts.findIndex(({ length }) => length > lengthMax);
    if (tooLong >= 0) throw new LineError(number + tooLong, `the line is longer than ${lengthMax} characters`);
    unfinished = texts.pop() ?? "";
    yield texts.map((text) => ({ number: number++, text }));
  }
  if (unfinished !== "") yield [{ number, text: unfinished }];
}

export function lineBreakCount(text: string): number {
  return text.match(LINE_BREAK)?.length ?? 0;
}

/** Reads the first pieces of a stream, until they have this length or it ends. */
export async function withStart<Piece extends string | Uint8Array>(
  pieces: AsyncIterable<Piece>,
  lengthMin: number,
): Promise<{ readonly start: readonly Piece[]; readonly rest: AsyncIterable<Piece> }> {
  const iterator = pieces[Symbol.asyncIterator]();
  const start: Piece[] = [];
  let length = 0;
  while (length < lengthMin) {
    const next = await iterator.next();
    if (next.done) break;
    start.push(next.value);
    length += next.value.length;
  }
  return { start, rest: { [Symbol.asyncIterator]: () => iterator } };
}

export const LINE_BREAK: RegExp = /\r\n?|\n/g;
const MARK_BYTES_MAX = 3;
const ENCODING_ADVICE = "save the file as UTF-8, or name its encoding, such as --encoding windows-1252";
