import type { Model } from "../../codegen/model/model.ts";
import { orWireError } from "../../runtime/wire/stream/frame-format.ts";
import { delimiterOf, frameOnLine, type Line } from "../../runtime/wire/stream/line.ts";
import { LineCutter, type LinePiece } from "../../runtime/wire/stream/line-cutter.ts";
import { WireError } from "../../runtime/wire/wire-error.ts";
import { frameHex } from "./frame-hex.ts";

/**
 * The frames that the bytes of a line carry, or `undefined` if the bytes are more likely a bare frame. The last
 * delimiter may be missing, as it often is in a log.
 */
export function piecesOfLine(
  line: Line,
  bytes: Uint8Array,
  isMessage: (frame: Uint8Array) => boolean,
): readonly LinePiece[] | undefined {
  const delimiter = Buffer.from(delimiterOf(line));
  const isEnded = delimiter.equals(bytes.subarray(-delimiter.length));
  const cutter = new LineCutter(line, bytes.length);
  cutter.push(isEnded ? bytes : Buffer.concat([bytes, delimiter]));
  const pieces: LinePiece[] = [];
  for (let piece = cutter.next(); piece !== undefined; piece = cutter.next()) pieces.push(piece);
  const frames = pieces.flatMap(({ frame }) => (frame instanceof WireError ? [] : [frame]));
  if (pieces.length === 0) return undefined;
  if (isEnded && frames.length === pieces.length && frames.every(isMessage)) return pieces;
  if (isMessage(bytes) || (frames[0] !== undefined && Buffer.compare(frames[0], bytes) === 0)) return undefined;
  // Many frames end with a zero, so that byte alone does not show COBS.
  const isLikely = isEnded && (line.kind !== "cobs" || frames.length === pieces.length);
  return isLikely || frames.some(isMessage) ? pieces : undefined;
}

/** For bytes that are not a valid frame: says how they were read, and what is wrong if they come from the line. */
export function lineDamageText(line: Line, bytes: Uint8Array): string {
  const cutter = new LineCutter(line, bytes.length);
  cutter.push(Buffer.concat([bytes, Buffer.from(delimiterOf(line))]));
  const taken = "The bytes were read as a frame without its line.";
  for (let piece = cutter.next(); piece !== undefined; piece = cutter.next()) {
    const { offset, frame } = piece;
    if (frame instanceof WireError)
      return `${taken} As bytes of the line: ${frame.path} ${frame.problem} (byte ${offset + frame.offset}, ${frame.code})`;
  }
  return `${taken} As bytes of the line they carry no message either.`;
}

/** Says how a frame is sent. */
export function onLineText(line: Line, frame: Uint8Array): string {
  const sent = orWireError(() => frameOnLine(line, frame));
  return sent instanceof WireError ? `The line cannot carry it: ${sent.message}` : `On the line: ${frameHex(sent)}`;
}

/** Says where the frames of a family occur, if they open a conversation. */
export function openingText({ openings = {} }: Model, family: string): string | undefined {
  const opened = Object.keys(openings).filter((usual) => openings[usual]?.includes(family));
  if (opened.length === 0) return undefined;
  return `The family ${family} opens a conversation, before the first frame of ${opened.join(" or ")}.`;
}
