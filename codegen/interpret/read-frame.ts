import { type VersionPlace, versionPartOf, versionPlaceOf } from "../model/header-version.ts";
import type { Family, Model, NumberStep, SequenceType, VersionModel } from "../model/model.ts";
import { FrameCursor } from "./frame-cursor.ts";
import { type FramePart, hexText, quotedText } from "./frame-part.ts";
import { FrameReader } from "./frame-reader.ts";
import type { OwnFunctions } from "./functions.ts";
import type { ValueRecord } from "./value.ts";
import { badSignature, unsupportedVersion, WireProblem } from "./wire-problem.ts";

/** The meaning of a frame's bytes, read as a message of one family. */
export interface FrameReading {
  /** The name of the family. */
  readonly family: string;
  /** `undefined` if the frame ends before its version. */
  readonly version: VersionModel | undefined;
  readonly message: SequenceType | undefined;
  /** What the bytes say, without fields that the version lacks; `undefined` if there is a problem. */
  readonly value: ValueRecord | undefined;
  /** The parts from the start of the frame up to the end or the first problem. */
  readonly parts: readonly FramePart[];
  /** Why the frame is not a valid message. A generated decoder throws the same error. */
  readonly problem: WireProblem | undefined;
  /**
   * Set if a field before `problem` is invalid too. A reader that checks one field at a time would report that field
   * instead.
   */
  readonly hasHiddenProblem?: boolean;
  /** Set if a valid frame has a number that encoders write in fewer bytes. */
  readonly hasOverlongNumber?: boolean;
}

/** Reads a frame and explains every bit of it. It accepts any bytes. With `isEncoder` it also applies `check: encode`. */
export function readFrame(
  frame: Uint8Array,
  model: Model,
  family: string,
  functions: OwnFunctions = {},
  isEncoder = false,
): FrameReading {
  const cursor = new FrameCursor(frame);
  const { parts } = cursor;
  let version: VersionModel | undefined;
  let reader: FrameReader | undefined;
  try {
    const opening = readOpening(frame, cursor, model, family);
    version = opening.version;
    cursor.orders.isBitPacked = version.packing === "bit";
    const found = familyOf(version, family);
    reader = new FrameReader({ cursor, version, family: found, functions, isEncoder });
    const value = reader.frame({ ...found.frame, parts: found.frame.parts.slice(opening.count) });
    const { hasOverlongNumber } = cursor;
    return { family, version, message: reader.message, value, parts, problem: undefined, hasOverlongNumber };
  } catch (problem) {
    if (!(problem instanceof WireProblem)) throw problem;
    const { hasHiddenProblem } = cursor;
    return { family, version, message: reader?.message, value: undefined, parts, problem, hasHiddenProblem };
  }
}

export function familyOf(version: VersionModel, name: string): Family {
  const found = version.families.find((family) => family.name === name);
  if (found === undefined) throw new Error(`there is no family ${name}`);
  return found;
}

/** Reads magic and version, which begin the frames of all versions alike. `count` is the number of these parts. */
function readOpening(
  frame: Uint8Array,
  cursor: FrameCursor,
  model: Model,
  family: string,
): { readonly version: VersionModel; readonly count: number } {
  const [first] = model.versions;
  if (first === undefined) throw new Error("a schema has at least one version");
  let version = first;
  let count = 0;
  for (const { role, step } of familyOf(first, family).frame.parts) {
    if (role?.kind === "magic") readMagic(cursor, role.value, model.doc);
    else if (role?.kind === "version" && step.kind === "number") version = readVersion(cursor, step, model);
    else break;
    count++;
  }
  const place = versionPlaceOf(model);
  return { version: place === undefined ? version : versionAhead(frame, cursor, place, model), count };
}

/** Looks ahead to the `version<T>` of a header. The frame is then read from its start, with that field as a constant. */
function versionAhead(frame: Uint8Array, cursor: FrameCursor, place: VersionPlace, model: Model): VersionModel {
  const { offset, word, shift, bits } = place;
  cursor.require(offset * 8 + word.bits, "frame.version", 0);
  const bytes = Array.from(frame.subarray(offset, offset + word.bits / 8));
  const whole = (word.order === "big" ? bytes : bytes.reverse()).reduce((sum, byte) => sum * 256 + byte);
  const number = (whole >> shift) % 2 ** bits;
  const known = new Map(model.versions.map((version) => [wireNumber(version) ?? version.number, version]));
  const version = known.get(number);
  if (version === undefined) throw unsupportedVersion(offset, number, [...known.keys()]);
  return version;
}

function readMagic(cursor: FrameCursor, text: string, doc: string): void {
  const magic = Buffer.from(text, "latin1");
  const place = { path: "frame.signature", doc };
  cursor.require(magic.length * 8, place.path, 0);
  const bytes = cursor.take(magic.length);
  cursor.note(0, place, quotedText(String.fromCharCode(...bytes)));
  if (!magic.equals(bytes)) throw badSignature(hexText(bytes), hexText(magic));
}

function readVersion(cursor: FrameCursor, step: NumberStep, model: Model): VersionModel {
  const { bit, byte } = cursor;
  const number = Number(cursor.integer(step, "frame.version", byte));
  const known = new Map(model.versions.map((version) => [wireNumber(version) ?? version.number, version]));
  const version = known.get(number);
  cursor.note(bit, { path: "frame.version", doc: version?.doc }, String(number));
  if (version === undefined) throw unsupportedVersion(byte, number, [...known.keys()]);
  return version;
}

/** The number that frames of a version carry; `undefined` if they have none. */
export function wireNumber(version: VersionModel): number | undefined {
  return versionPartOf(version)?.number;
}
