import { WireError } from "../../runtime/wire/index.ts";
import {
  type FrameFormat,
  isLikelier,
  isListed,
  type Reading,
  readAs,
} from "../../runtime/wire/stream/frame-format.ts";
import { FrameStart, type StreamFormat } from "../../runtime/wire/stream/frame-start.ts";

/** Reads bytes whose end is known: as one frame, or as several that fill them exactly. */
export function readDatagram(bytes: Uint8Array, formats: readonly FrameFormat[]): readonly Reading[] {
  const best = likeliestReading(bytes, formats);
  if (best === undefined) return [];
  return (best.result instanceof WireError ? severalFrames(bytes, formats.filter(hasFraming)) : undefined) ?? [best];
}

/** Reads one frame with the first family that lists its message, or else with the family whose decoding gets furthest. */
export function likeliestReading(frame: Uint8Array, formats: readonly FrameFormat[]): Reading | undefined {
  let best: Reading | undefined;
  for (const format of formats) {
    const reading = readAs(format, frame);
    if (isListed(reading)) return reading;
    if (isLikelier(reading, best)) best = reading;
  }
  return best;
}

export function hasFraming(format: FrameFormat): format is StreamFormat {
  return format.framing !== undefined;
}

function severalFrames(bytes: Uint8Array, formats: readonly StreamFormat[]): readonly Reading[] | undefined {
  const readings: Reading[] = [];
  for (let offset = 0; offset < bytes.length;) {
    const outcome = new FrameStart(offset, formats).look(bytes.subarray(offset), true);
    if (outcome.kind !== "frame") return undefined;
    readings.push(outcome.reading);
    offset += outcome.size;
  }
  // A frame that is not a valid message is trusted only next to a valid one.
  return readings.some(isListed) ? readings : undefined;
}
