import { type FramePart, hexText, visibleText } from "../interpret/frame-part.ts";
import { type FrameReading, wireNumber } from "../interpret/read-frame.ts";
import type { Model } from "../model/model.ts";
import { type Paint, plain } from "../paint.ts";

/** The input of the table: the parts of a frame, and its error if it is invalid. */
type Explained = Pick<FrameReading, "parts" | "problem">;

/**
 * What a frame means as a table, with a `>` before the byte at which decoding fails.
 *
 *     zraft, family client: Query in version 1, 11 bytes
 *
 *       offset  bytes           path                 value
 *            0  7a 72 61 66 74  frame.signature      "zraft"
 *            5  01              frame.version        1         As spoken by zio-raft 0.x.
 *            6  08              frame.tag            8 Query   Read without changing anything.
 *     >      7  00 06           Query.correlationId  length 6  Opaque to the server, which sends it back with the answer.
 *            9  72 65                                not read
 *
 *     Query.correlationId needs 8 bytes, 4 are left (byte 7, ERR_WIRE_TRUNCATED)
 */
export function renderExplanation(
  reading: FrameReading,
  frame: Uint8Array,
  model: Model,
  paint: Paint = plain,
): string {
  return [paint("strong", headingOf(reading, frame, model)), "", ...renderParts(reading, frame, paint)].join("\n");
}

/** The lines of the table without the heading. */
export function renderParts(explained: Explained, frame: Uint8Array, paint: Paint = plain): readonly string[] {
  const { problem } = explained;
  const rows = rowsOf(explained, frame);
  const widths = widthsOf(rows);
  const lines = [
    paint(
      "faint",
      `  ${"offset".padStart(widths.offset)}  ${"bytes".padEnd(widths.bytes)}  ${"path".padEnd(widths.path)}  value`,
    ),
    ...rows.map((row) => rowText(row, widths, paint)),
  ];
  if (rows.some(({ offset }) => offset.includes(".")))
    lines.push(
      "",
      explained.parts.some(({ isLowFirst }) => isLowFirst)
        ? "The digit after the point is the bit in the byte, counted from the right if the lowest bits come first, else from the left."
        : "The digit after the point is the bit in the byte, counted from the left. Bytes that start there are shown realigned.",
    );
  if (problem !== undefined) lines.push("", problemText(problem, paint));
  return lines;
}

/** Explains why a frame is not a valid message, and where. */
export function problemText(problem: NonNullable<Explained["problem"]>, paint: Paint = plain): string {
  return `${paint("error", visibleText(problem.message))} (byte ${problem.offset}, ${problem.code})`;
}

/** One line of the table. */
interface Row {
  readonly offset: string;
  readonly bytes: string;
  readonly path: string;
  readonly text: string;
  readonly doc: string;
  readonly isMarked: boolean;
  readonly isRead: boolean;
}

type Widths = Readonly<Record<"offset" | "bytes" | "path" | "text", number>>;

function headingOf({ family, message, version }: FrameReading, frame: Uint8Array, model: Model): string {
  const size = frame.length === 1 ? "1 byte" : `${frame.length} bytes`;
  const what = message === undefined ? "no message" : message.name;
  const isVersioned = version !== undefined && wireNumber(version) !== undefined;
  const inVersion = isVersioned ? ` in version ${version.number}` : "";
  return `${model.protocol}, family ${family}: ${what}${inVersion}, ${size}`;
}

function rowsOf({ parts, problem }: Explained, frame: Uint8Array): Row[] {
  const saidDocs = new Set<string>();
  const marked = problem === undefined ? undefined : markedPart(parts, problem);
  const rows = parts.flatMap((part) => {
    const doc = firstSentence(part.doc ?? "");
    const isNew = !saidDocs.has(doc);
    saidDocs.add(doc);
    return partRows(part, frame, isNew ? doc : "", part === marked ? problem?.offset : undefined);
  });
  if (problem === undefined) return rows;
  const last = parts.at(-1);
  const readEnd = last === undefined ? 0 : Math.ceil((last.bit + last.bitCount) / 8);
  const left = frame.subarray(readEnd);
  const at = marked === undefined ? problem.offset : undefined;
  if (left.length > 0) {
    const part = {
      bit: readEnd * 8,
      bitCount: left.length * 8,
      bytes: left,
      path: "",
      text: "not read",
      doc: undefined,
    };
    for (const row of partRows(part, frame, "", at)) rows.push({ ...row, isRead: false });
  } else if (at !== undefined) {
    const offset = String(problem.offset);
    rows.push({ offset, bytes: "", path: "", text: "the frame ends", doc: "", isMarked: true, isRead: false });
  }
  return rows;
}

/** The part in which decoding fails, if it was recorded. */
function markedPart(
  parts: readonly FramePart[],
  { path, offset }: { path: string; offset: number },
): FramePart | undefined {
  const covering = parts.filter(({ bit, bitCount }) => bit >> 3 <= offset && offset * 8 < bit + bitCount);
  return covering.find((part) => part.path === path) ?? covering[0];
}

function partRows(part: FramePart, frame: Uint8Array, doc: string, markedAt: number | undefined): Row[] {
  const { bit, bytes, path, text } = part;
  const first = { path: visibleText(path), text, doc, isRead: true };
  const continued = { path: "", text: "", doc: "", isRead: true };
  if (bytes.length === 0) {
    const texts = bitTexts(part, frame);
    return Array.from({ length: Math.max(1, Math.ceil(texts.length / rowBitBytes)) }, (_, row) => ({
      ...(row === 0 ? first : continued),
      offset: offsetText(row === 0 ? bit : (bit & ~7) + row * rowBitBytes * 8),
      bytes: texts.slice(row * rowBitBytes, (row + 1) * rowBitBytes).join(" "),
      isMarked: row === 0 && markedAt !== undefined,
    }));
  }
  const shown = bytes.length > shownBytesMax ? bytes.subarray(0, shownBytesMax) : bytes;
  const rows: Row[] = [];
  for (let start = 0; start < shown.length; start += rowBytes) {
    const from = (bit >> 3) + start;
    const chunk = shown.subarray(start, start + rowBytes);
    const isMarked = markedAt !== undefined && from <= markedAt && markedAt < from + chunk.length;
    const rest = start === 0 ? first : continued;
    rows.push({ ...rest, offset: offsetText(bit + start * 8), bytes: hexText(chunk), isMarked });
  }
  if (shown.length < bytes.length) {
    const more = `… ${bytes.length - shown.length} bytes more`;
    const isMarked = markedAt !== undefined && markedAt >= (bit >> 3) + shown.length;
    rows.push({ offset: "", bytes: more, path: "", text: "", doc: "", isMarked, isRead: true });
  }
  return rows;
}

function rowText(row: Row, widths: Widths, paint: Paint): string {
  const { offset, bytes, path, text, doc, isMarked, isRead } = row;
  const place = `${isMarked ? ">" : " "} ${offset.padStart(widths.offset)}`;
  const painted = [
    isMarked ? paint("error", place) : paint("faint", place),
    paint(isMarked ? "error" : isRead ? "added" : "faint", bytes) +
      " ".repeat(Math.max(0, widths.bytes - bytes.length)),
    paint("name", path) + " ".repeat(Math.max(0, widths.path - path.length)),
    text + (doc === "" ? "" : " ".repeat(Math.max(0, widths.text - text.length))),
    ...(doc === "" ? [] : [paint("faint", doc)]),
  ];
  return painted.join("  ").trimEnd();
}

function widthsOf(rows: readonly Row[]): Widths {
  const widths = { offset: "offset".length, bytes: "bytes".length, path: "path".length, text: "value".length };
  for (const { offset, bytes, path, text } of rows) {
    widths.offset = Math.max(widths.offset, offset.length);
    widths.bytes = Math.max(widths.bytes, bytes.length);
    if (path.length <= columnMax) widths.path = Math.max(widths.path, path.length);
    if (text.length <= columnMax) widths.text = Math.max(widths.text, text.length);
  }
  return widths;
}

/** `12`, or `12.3` if earlier fields have three bits of that byte. The manual's pictures count in the same way. */
function offsetText(bit: number): string {
  return bit % 8 === 0 ? String(bit >> 3) : `${bit >> 3}.${bit & 7}`;
}

/** `..1.....`: the bits of a number in each of its bytes. */
function bitTexts({ bit, bitCount, isLowFirst }: FramePart, frame: Uint8Array): readonly string[] {
  if (bitCount === 0 || bitCount > 64) return [];
  const byteCount = Math.ceil(((bit & 7) + bitCount) / 8);
  const bytes = Array.from({ length: byteCount }, (_, index) => {
    const at = (bit >> 3) + index;
    const bits = [...(frame[at] ?? 0).toString(2).padStart(8, "0")];
    return bits.map((digit, place) => {
      const position = at * 8 + (isLowFirst === true ? 7 - place : place);
      return position >= bit && position < bit + bitCount ? digit : ".";
    });
  });
  return bytes.map((bits) => bits.join(""));
}

function firstSentence(doc: string): string {
  const text = doc.replaceAll(/\s+/g, " ").trim();
  return visibleText(/^.*?[.!?](?= \p{Lu}|$)/u.exec(text)?.[0] ?? text);
}

/** Number of bytes on one line, if their single bits are shown. */
const rowBitBytes = 3;
/** Number of bytes on one line of the table. */
const rowBytes = 8;
/** Number of bytes that are shown of a value. */
const shownBytesMax = 64;
/** Maximum width of a column. A longer path or value shifts the rest of its line to the right. */
const columnMax = 48;
