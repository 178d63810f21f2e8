import { isDeepStrictEqual } from "node:util";
import { hexOf, jsonOfValue, type Value } from "../interpret/value.ts";
import type { Model } from "../model/model.ts";
import { anyRefusal, type Case, type Refusal } from "./driver.ts";
import { withDefaults } from "./with-defaults.ts";

/** The generated functions of one family. `decode` returns the message without its version. */
export interface TypeScriptCodec {
  readonly encode: (message: unknown, version: number) => Uint8Array;
  readonly decode: (frame: Uint8Array) => unknown;
}

/** Tests a codec for TypeScript, which needs no program of its own. Returns `undefined` if the case passes. */
export function problemInTypeScript(model: Model, codec: TypeScriptCodec, one: Case): string | undefined {
  const { refusal, frame, message, version = model.versions[0]?.number ?? 1 } = one;
  try {
    if (refusal === undefined && frame !== undefined) return problemOfFrame(model, codec, one, frame, version);
    const found = frame === undefined ? hexOf(codec.encode(message, version)) : textOf(codec.decode(frame));
    return `gives ${found}, expected ${refusalText(refusal)}`;
  } catch (error) {
    // The codec can have its own copy of the class.
    if (!(error instanceof Error) || error.name !== "WireError") return `throws ${error}`;
    const found = refusalText(error as Error & Refusal);
    if (refusal === anyRefusal || found === refusalText(refusal)) return undefined;
    return `is refused with ${found} (${error.message}), expected ${refusalText(refusal)}`;
  }
}

function problemOfFrame(
  model: Model,
  codec: TypeScriptCodec,
  { family, message, decodeOnly, encodeOnly }: Case,
  frame: Uint8Array,
  version: number,
): string | undefined {
  const found = codec.decode(frame);
  const layout = model.versions.find(({ number }) => number === version);
  if (layout !== undefined && message !== undefined && !encodeOnly) {
    const expected = withDefaults(model, layout, family.name, message);
    if (!isDeepStrictEqual(jsonOfValue(found as Value), jsonOfValue(expected as Value)))
      return `is read as ${textOf(found)}, expected ${textOf(expected)}`;
  }
  if (decodeOnly) return undefined;
  const written = hexOf(codec.encode(encodeOnly ? message : found, version));
  return written === hexOf(frame) ? undefined : `is written as ${written}, expected ${hexOf(frame)}`;
}

function refusalText(refusal: Refusal | undefined): string {
  if (refusal === undefined) return "no error";
  return refusal === anyRefusal ? "an error" : `${refusal.code} at ${refusal.path}, byte ${refusal.offset}`;
}

function textOf(message: unknown): string {
  return JSON.stringify(jsonOfValue(message as Value));
}
