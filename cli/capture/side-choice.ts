import { isListed } from "./frame-format.ts";
import { FrameStart, type StreamFormat } from "./frame-start.ts";

/** Whether some of the families are what clients send, and others what servers send. */
export function hasBothSides(formats: readonly StreamFormat[]): boolean {
  return sides.every((side) => formats.some((format) => format.side === side));
}

/**
 * Looks at the first frames of some bytes, and keeps the families of the side that has sent them. Only frames that one side
 * alone can read show it. A few of the other side are damage. With more, or with none of either, all families stay.
 */
export function surveySides(
  bytes: Uint8Array,
  formats: readonly StreamFormat[],
): { readonly formats: readonly StreamFormat[]; readonly surveyedBytes: number } {
  const groups = sides.map((side) => ({ formats: formats.filter((format) => format.side === side), own: 0 }));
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
