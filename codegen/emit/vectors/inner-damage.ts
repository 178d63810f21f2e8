/**
 * A damaged frame keeps its old lengths and checksums, so a decoder refuses it by those and never reaches the defect.
 * These frames have the same defects behind lengths and checksums that fit.
 */
import type { RegionEdit, WrittenPart } from "../../interpret/frame-recorder.ts";
import { NotEncodable } from "../../interpret/number-form.ts";
import type { ValueRecord } from "../../interpret/value.ts";
import { type WrittenFrame, writeEdited } from "../../interpret/write-frame.ts";
import type { DamagedFrame } from "./damaged-frames.ts";
import type { VectorSource } from "./vector-source.ts";

/** A message and its valid frame. */
export interface IntactMessage {
  readonly family: string;
  readonly value: ValueRecord;
  readonly frame: WrittenFrame;
}

/** Moves the defect of a part into the innermost region around it. */
export function damagedInside(
  source: VectorSource,
  message: IntactMessage,
  part: WrittenPart,
  { id, rule, bytes, note }: DamagedFrame,
): readonly DamagedFrame[] {
  const { regions, bytes: intact } = message.frame;
  const at = part.bit >> 3;
  const region = regions.findIndex(({ start, end }) => start <= at && at < end);
  const end = regions[region]?.end;
  if (end === undefined) return [];
  const isCut = rule === "truncated";
  const added = bytes.subarray(at, isCut ? bytes.length : bytes.length - (intact.length - end));
  return edited(source, message, { region, removedCount: end - at, added }).map((inside) => {
    const defect = isCut ? "The content ends inside of this value." : note;
    return { id: `${id}-inside`, rule, bytes: inside, note: `${defect} ${fitting}` };
  });
}

/** A frame for each value with a length, in which that value has a byte too many. */
export function trailingInside(source: VectorSource, message: IntactMessage): readonly DamagedFrame[] {
  const { regions } = message.frame;
  return regions.flatMap(({ id }, region) => {
    if (regions.findIndex((other) => other.id === id) < region) return [];
    return edited(source, message, { region, removedCount: 0, added: Uint8Array.of(0) }).map((bytes) => {
      return { id: `${id}/trailing-inside`, rule: "trailing", bytes, note: `A byte after the last field. ${fitting}` };
    });
  });
}

function edited(
  { version, functions }: VectorSource,
  { family, value }: IntactMessage,
  edit: RegionEdit,
): readonly Uint8Array[] {
  try {
    return [writeEdited(version, family, value, functions, edit)];
  } catch (error) {
    if (error instanceof NotEncodable) return [];
    throw error;
  }
}

const fitting = "The lengths and checksums around it fit.";
