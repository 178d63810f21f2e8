import { encoderRules, isEncoded } from "../../../codegen/emit/vectors/written-frames.ts";
import { readFrame } from "../../../codegen/interpret/read-frame.ts";
import type { Value } from "../../../codegen/interpret/value.ts";
import type { Subject } from "../json-streams/subjects.ts";
import * as functions from "./own-functions.ts";

/**
 * Whether a message has the number of an open enum's value for which the frame's version gets an `olderAs`. Such a message does
 * not become the same bytes again, by design. Without `message`, it is the one in the frame.
 */
export function isSubstituted({ schema: { model }, family }: Subject, frame: Uint8Array, message?: unknown): boolean {
  const { version, value } = readFrame(frame, model, family.name, functions);
  const given = (message ?? value) as Value | undefined;
  if (version === undefined || given === undefined) return false;
  return !isEncoded({ ...encoderRules(model, version), sizeMax: undefined }, frame, given);
}
