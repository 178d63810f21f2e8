import { isListed } from "../../runtime/wire/stream/frame-format.ts";
import { FrameStart, type StreamFormat } from "../../runtime/wire/stream/frame-start.ts";
import type { Line } from "../../runtime/wire/stream/line.ts";

/** A family in a stream, with what the schema and the options say about the whole stream. */
export interface SidedFormat extends StreamFormat {
  /** Set if a stream has only the families of one side, and nothing says which. */
  readonly side?: "client" | "server" | undefined;
  /** The families of the frames that can come before this family's, one frame for each entry. */
  readonly openings?: readonly StreamFormat[] | undefined;
  readonly line?: Line | undefined;
}

/** The families of a side; all of them if the side is unknown. */
export function ofSide(formats: readonly SidedFormat[], side: SidedFormat["side"]): readonly SidedFormat[] {
  return side === undefined ? formats : formats.filter((format) => format.side === side);
}

/** Whether some of the families are what clients send, and others what servers send. */
export function hasBothSides(formats: readonly SidedFormat[]): boolean {
  return sides.every((side) => formats.some((format) => format.side === side));
}

/**
 * Inspects the first frames of some bytes, and keeps the families of the side that sent them. Only frames that just one
 * side can read are evidence. A few frames of the other side count as damage. If there are more, or none of either
 * side, all families stay.
 */
export function surveySides(
  bytes: Uint8Array,
  formats: readonly SidedFormat[],
): { readonly formats: readonly SidedFormat[]; readonly surveyedBytes: number } {
  const groups = sides.map((side) => ({ formats: ofSide(formats, side), own: 0 }));
  let at = 0;
  for (let count = 0; count < surveyedFramesMax && at < bytes.length; count++) {
    const readers = groups.flatMap((group) => {
      const outcome = new FrameStart(at, group.formats).look(bytes.subarray(at), true);
      return outcome.kind === "frame" && isListed(outcome.reading) ? [{ group, size: outcome.size }] : [];
    });
    const [first, second] = readers;
    if (first === undefined) break;
    if (second === undefined) first.group.own++;
    at += first.size;
  }
  const all = groups.reduce((sum, { own }) => sum + own, 0);
  return { formats: groups.find(({ own }) => own > leadingShare * all)?.formats ?? formats, surveyedBytes: at };
}

const sides = ["client", "server"] as const;
const surveyedFramesMax = 256;
const leadingShare = 0.8;
