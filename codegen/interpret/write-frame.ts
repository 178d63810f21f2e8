import type { VersionModel } from "../model/model.ts";
import type { RegionEdit, WrittenPart, WrittenRegion } from "./frame-recorder.ts";
import { type Computed, FrameWriter, type WritingContext } from "./frame-writer.ts";
import type { OwnFunctions } from "./functions.ts";
import { NotEncodable } from "./number-form.ts";
import { familyOf } from "./read-frame.ts";
import type { ValueRecord } from "./value.ts";

export interface WrittenFrame {
  readonly bytes: Uint8Array;
  readonly parts: readonly WrittenPart[];
  /** The indexes of the parts with a number that decoders also accept in more bytes. */
  readonly stretchable: readonly number[];
  readonly regions: readonly WrittenRegion[];
}

/**
 * Writes a message by the steps of a version, and records the parts that it wrote. It ignores constraints, so that it can make frames
 * that break them. The bytes of `ignored` follow the last field, before a trailer.
 * `overlongPart` is one of `stretchable`. Throws NotEncodable.
 */
export function writeFrame(
  version: VersionModel,
  family: string,
  value: ValueRecord,
  functions: OwnFunctions = {},
  ignored?: Uint8Array,
  overlongPart?: number,
): WrittenFrame {
  const context = { version, family: familyOf(version, family), functions, overlongPart };
  return settled(context, (writer) => writer.frame(value, ignored));
}

/** The bytes of a frame after an edit of one of its `regions`, with lengths and checksums that fit. Throws NotEncodable. */
export function writeEdited(
  version: VersionModel,
  family: string,
  value: ValueRecord,
  functions: OwnFunctions,
  edit: RegionEdit,
): Uint8Array {
  const context = { version, family: familyOf(version, family), functions, edit };
  return settled(context, (writer) => writer.frame(value)).bytes;
}

/** The bytes of a message inside another one: its tag and its fields. */
export function writeNested(
  version: VersionModel,
  family: string,
  value: ValueRecord,
  functions: OwnFunctions = {},
): Uint8Array {
  return settled({ version, family: familyOf(version, family), functions }, (writer) => writer.held(value)).bytes;
}

/**
 * Writes the frame repeatedly until all computed numbers are stable. A length can change the size of others, and a
 * checksum covers lengths.
 */
function settled(context: WritingContext, write: (writer: FrameWriter) => void): WrittenFrame {
  let known: readonly Computed[] = [];
  for (let round = 0; round < roundsMax; round++) {
    const writer = new FrameWriter(context, known);
    write(writer);
    const computed = writer.computed();
    if (textOf(computed) === textOf(known))
      return { bytes: writer.bytes(), parts: writer.parts, stretchable: writer.stretchable, regions: writer.regions };
    known = computed;
  }
  throw new NotEncodable("its lengths and checksums depend on one another");
}

/** Each round settles the numbers that depend on the numbers of the previous round. Frames need three or four. */
const roundsMax = 100;

function textOf(numbers: readonly Computed[]): string {
  return numbers.map(String).join(" ");
}
