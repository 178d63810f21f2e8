import { HexError } from "../hex/hex-error.ts";
import { parseHex } from "../hex/parse-hex.ts";
import { nearestName } from "../nearest-name.ts";

/** A frame that was captured, and what it means. */
export interface CapturedFrame {
  /** A family of the schema, or any other label. */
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

export interface FramesFile {
  readonly frames: readonly CapturedFrame[];
  /** The unknown keys of frames, which have no effect. Each maps to the first frame that has the key. */
  readonly unknownKeys: ReadonlyMap<string, string>;
}

/** Reads a file of the form `{ "frames": [{ "family", "name", "hex", "meaning" }] }`. Only `hex` is required. */
export function parseFramesFile(text: string): FramesFile {
  const file = parsed(text);
  const frames = isObject(file) ? file["frames"] : undefined;
  if (!Array.isArray(frames)) throw new FramesFileError('has no list "frames"');
  if (frames.length === 0) throw new FramesFileError("has no frames: the list is empty");
  const unknownKeys = new Map<string, string>();
  return { frames: frames.map((frame, index) => capturedFrame(frame, index, unknownKeys)), unknownKeys };
}

function capturedFrame(frame: unknown, index: number, unknownKeys: Map<string, string>): CapturedFrame {
  const number = `frame ${index + 1}`;
  if (!isObject(frame)) throw new FramesFileError(`has no object as ${number}`);
  const { family, name = number, hex, meaning } = frame;
  if (typeof name !== "string") throw new FramesFileError(`has a name of ${number} that is not a string`);
  const where = name === number ? number : `${number}, ${name}`;
  for (const key of Object.keys(frame)) {
    if (knownKeys.includes(key)) continue;
    // Typos are detected here, because a mistyped key would switch its check off, and the frame would pass.
    const meant = nearestName(key, checkedKeys);
    if (meant !== undefined && frame[meant] === undefined)
      throw new FramesFileError(`has the unknown key ${JSON.stringify(key)} in ${where}; did you mean "${meant}"?`);
    if (!unknownKeys.has(key)) unknownKeys.set(key, where);
  }
  if (family !== undefined && typeof family !== "string")
    throw new FramesFileError(`has a family of ${where} that is not a string`);
  if (typeof hex !== "string") throw new FramesFileError(`has no "hex" with the bytes of ${where}`);
  if (meaning !== undefined && !isObject(meaning))
    throw new FramesFileError(`has a meaning of ${where} that is not an object`);
  return { family, name, bytes: bytesOf(hex, where), meaning };
}

const checkedKeys: readonly string[] = ["family", "hex", "meaning"];
/** `note` and `source` are for people. */
const knownKeys: readonly string[] = [...checkedKeys, "name", "note", "source"];

function bytesOf(hex: string, where: string): Uint8Array {
  try {
    return hex.trim() === "" ? new Uint8Array(0) : parseHex(hex);
  } catch (error) {
    if (!(error instanceof HexError)) throw error;
    throw new FramesFileError(`has no hexadecimal digits as "hex" of ${where}: ${error.message}`, { cause: error });
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new FramesFileError(`is not JSON: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
