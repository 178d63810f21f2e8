import { type BitPlace, bitFormOf, placeAfter, wholeByte } from "../../model/bit-layout.ts";
import type { Part, VersionModel } from "../../model/model.ts";

/** The parts between two byte boundaries. */
export interface Stretch {
  readonly parts: readonly Part[];
  /** A text or another value of whole bytes is among them, after a flag of a bit-packed version. */
  readonly isShifted: boolean;
  readonly isMoving: boolean;
  readonly end: BitPlace;
}

function stretchesOf(parts: readonly Part[], version: VersionModel): readonly Stretch[] {
  const stretches: Stretch[] = [];
  for (const part of parts) {
    const open = stretches.at(-1)?.end.bit === 0 ? undefined : stretches.pop();
    const place = open?.end ?? wholeByte;
    const form = part.name === undefined ? "whole" : bitFormOf(part.step, place, version);
    stretches.push({
      parts: [...(open?.parts ?? []), part],
      isShifted: open?.isShifted === true || form === "shifted",
      isMoving: open?.isMoving === true || form === "bitwise",
      end:
        part.step.kind === "lacking"
          ? place
          : part.name === undefined
            ? wholeByte
            : placeAfter(part.step, place, version),
    });
  }
  return stretches;
}

/** The stretches that have a struct, a list, a condition or a choice. */
export function movingStretches(parts: readonly Part[], version: VersionModel): readonly Stretch[] {
  return stretchesOf(parts, version).filter(({ isMoving }) => isMoving);
}

/** The parts after the last byte boundary, if they end inside a byte. */
export function inLastByte(parts: readonly Part[], version: VersionModel): readonly Part[] {
  const last = stretchesOf(parts, version).at(-1);
  return last === undefined || last.end.bit === 0 ? [] : last.parts;
}
