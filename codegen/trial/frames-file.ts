import { bytesOfHex, hexFault } from "../explain/frame-input.ts";

/** A frame that was captured, and what it means. */
export interface CapturedFrame {
  /** A family of the schema, or a word for people. */
  readonly family: string | undefined;
  readonly name: string;
  readonly bytes: Uint8Array;
  /** `undefined` if only the bytes are known. */
  readonly meaning: unknown;
}

/** Why a file has no frames that can be tried. */
export class FramesFileError extends Error {
  override readonly name = "FramesFileError";
}

/** Reads a file of the form `{ "frames": [{ "family", "name", "hex", "meaning" }] }`. Only `hex` is required, and other keys are ignored. */
export function capturedFrames(text: string): readonly CapturedFrame[] {
  const file = parsed(text);
  const frames = isObject(file) ? file["frames"] : undefined;
  if (!Array.isArray(frames)) throw new FramesFileError('has no list "frames"');
  if (frames.length === 0) throw new FramesFileError("has no frames: the list is empty");
  return frames.map(capturedFrame);
}

function capturedFrame(frame: unknown, index: number): CapturedFrame {
  const number = `frame ${index + 1}`;
  if (!isObject(frame)) throw new FramesFileError(`has no object as ${number}`);
  const { family, name = number, hex, meaning } = frame;
  if (typeof name !== "string") throw new FramesFileError(`has a name of ${number} that is no text`);
  const where = name === number ? number : `${number}, ${name}`;
  if (family !== undefined && typeof family !== "string")
    throw new FramesFileError(`has a family of ${where} that is no text`);
  if (typeof hex !== "string") throw new FramesFileError(`has no "hex" with the bytes of ${where}`);
  const bytes = hex.trim() === "" ? new Uint8Array(0) : bytesOfHex(hex);
  if (bytes === undefined)
    throw new FramesFileError(`has no hexadecimal digits as "hex" of ${where}${because(hexFault(hex))}`);
  if (meaning !== undefined && !isObject(meaning))
    throw new FramesFileError(`has a meaning of ${where} that is no object`);
  return { family, name, bytes, meaning };
}

function because(fault: string | undefined): string {
  return fault === undefined ? "" : `: ${fault}`;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\ufeff/, ""));
  } catch (error) {
    throw new FramesFileError(`is no JSON: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
