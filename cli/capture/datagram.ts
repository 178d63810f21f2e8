import { WireError } from "../../runtime/wire/index.ts";
import { type FrameFormat, isLikelier, isListed, type Reading, readAs } from "./frame-format.ts";
import { FrameStart, type StreamFormat } from "./frame-start.ts";

/** Reads bytes whose end is known: as one frame, or as several that fill them exactly. */
export function readDatagram(bytes: Uint8Array, formats: readonly FrameFormat[]): readonly Reading[] {
  let best: Reading | undefined;
  for (const format of formats) {
    const reading = readAs(format, bytes);
    if (isListed(reading)) return [reading];
    if (isLikelier(reading, best)) best = reading;
  }
  if (best === undefined) return [];
  return (best.result instanceof WireError ? severalFrames(bytes, formats.filter(hasFraming)) : undefined) ?? [best];
}

export function hasFraming(format: FrameFormat): format is StreamFormat {
  return format.framing !== undefined;
}

function severalFrames(bytes: Uint8Array, formats: readonly StreamFormat[]): readonly Reading[] | undefined {
  const readings: Reading[] = [];
  for (let offset = 0; offset < bytes.length; ) {
    const outcome = new FrameStart(offset, formats).look(bytes.subarray(offset), true);
    if (outcome.kind !== "frame") return undefined;
    readings.push(outcome.reading);
    offset += outcome.size;
  }
  // A frame that is no message is believed only beside one that is.
  return readings.some(isListed) ? readings : undefined;
}
