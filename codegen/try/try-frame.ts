import type { OwnFunctions } from "../interpret/functions.ts";
import { NotEncodable } from "../interpret/number-form.ts";
import { type FrameReading, readFrame } from "../interpret/read-frame.ts";
import { writeFrame } from "../interpret/write-frame.ts";
import type { Model } from "../model/model.ts";
import { type Comparison, compareMeaning } from "./compare-meaning.ts";
import type { Difference } from "./difference.ts";
import { type CapturedFrame, isObject } from "./frames-file.ts";

/** The result of trying one frame. */
export interface FrameResult {
  readonly frame: CapturedFrame;
  /** The family as which it was read. */
  readonly family: string;
  readonly message: string | undefined;
  /** The first difference; `undefined` if the frame means what it should, and is written as the same bytes. */
  readonly difference: Difference | undefined;
  readonly renamed: Comparison["renamed"];
}

/**
 * Reads a captured frame, compares its meaning, and writes it again. A frame that names no family may belong to any family.
 */
export function tryFrame(frame: CapturedFrame, model: Model, functions: OwnFunctions): FrameResult {
  const all = (model.versions[0]?.families ?? []).map(({ name }) => name);
  const named = all.filter((name) => name === frame.family);
  const results = (named.length > 0 ? named : all).map((family) => tryAs(frame, family, model, functions));
  // Prefer the family that decodes the frame, or else the one that gets furthest.
  const [best] = results.toSorted((a, b) => b.progress - a.progress);
  if (best === undefined) throw new Error("a schema has at least one family");
  return best.result;
}

function tryAs(
  frame: CapturedFrame,
  family: string,
  model: Model,
  functions: OwnFunctions,
): { readonly result: FrameResult; readonly progress: number } {
  const reading = readFrame(frame.bytes, model, family, functions);
  const result = { frame, family, message: reading.message?.name, renamed: new Map<string, string>() };
  const { problem } = reading;
  if (problem !== undefined) {
    const difference = {
      path: problem.path,
      problem: problem.message.slice(problem.path.length + 1),
      byte: problem.offset,
    };
    return { result: { ...result, difference }, progress: problem.offset + (reading.message === undefined ? 0 : 0.5) };
  }
  const { difference, renamed } = isObject(frame.meaning)
    ? compareMeaning(frame.meaning, frame.bytes, reading)
    : { difference: undefined, renamed: result.renamed };
  const found = difference ?? differenceInBytes(frame.bytes, reading, functions);
  const progress = frame.bytes.length + (found === undefined ? 2 : 1);
  return { result: { ...result, renamed, difference: found }, progress };
}

/** Encodes a decoded value again, and finds the first byte that differs from the frame. */
function differenceInBytes(bytes: Uint8Array, reading: FrameReading, functions: OwnFunctions): Difference | undefined {
  const { family, version, value, message, parts } = reading;
  if (version === undefined || value === undefined) throw new Error("a frame with a problem has no value");
  const whole = message?.name ?? family;
  let written: Uint8Array;
  try {
    written = writeFrame(version, family, value, functions).bytes;
  } catch (error) {
    if (!(error instanceof NotEncodable)) throw error;
    return { path: whole, problem: `is read, but cannot be written: ${error.message}` };
  }
  const length = Math.max(bytes.length, written.length);
  const byte = Array.from({ length }).findIndex((_, index) => bytes[index] !== written[index]);
  if (byte === -1) return undefined;
  const part = parts.find(({ bit, bitCount }) => bit >> 3 <= byte && byte * 8 < bit + bitCount);
  return {
    path: part?.path ?? whole,
    problem: `is written as ${hexAt(written, byte)}, the frame has ${hexAt(bytes, byte)}`,
    byte,
  };
}

function hexAt(bytes: Uint8Array, index: number): string {
  return index < bytes.length ? Buffer.from(bytes.subarray(index, index + 1)).toString("hex") : "no byte";
}
