import { isFlagBit } from "../model/bit-layout.ts";
import { trueNumber } from "../model/measure.ts";
import type { NumberStep, Step } from "../model/model.ts";
import { BitWriter, withoutTrailingZeros } from "./bits.ts";
import { overlongForm, shortestForm } from "./number-form.ts";

/** The purpose of a part of a frame. */
export type PartKind =
  | "magic"
  | "version"
  | "tag"
  | "presence"
  | "scalar"
  | "enum"
  | "case"
  | "length"
  | "count"
  | "content"
  | "padding"
  | "constant"
  | "used"
  | "check"
  | "align";

/** A part of a frame, and its position. */
export interface WrittenPart {
  readonly kind: PartKind;
  /** The path as in the id of a vector: `.items[0].sku`. */
  readonly id: string;
  /** Offset in bits from the start of the frame. */
  readonly bit: number;
  readonly bitCount: number;
  /** The step of the value that the part belongs to; `undefined` in the header. */
  readonly step: Step | undefined;
  /** The struct or union that contains the part. */
  readonly owner: string | undefined;
}

/** Bytes that a length or a checksum covers, as offsets from the start of the frame. */
export interface WrittenRegion {
  /** The path of the value that has the length; empty for the frame. */
  readonly id: string;
  readonly start: number;
  readonly end: number;
}

/** Other bytes for the end of a region, with which its lengths and checksums are then computed. */
export interface RegionEdit {
  /** The index of the region. */
  readonly region: number;
  readonly removedCount: number;
  readonly added: Uint8Array;
}

/** Writes the bits of a frame, and records what they are. */
export class FrameRecorder extends BitWriter {
  readonly parts: WrittenPart[] = [];
  /** The indexes of the parts with a number that decoders also accept in more bytes. */
  readonly stretchable: number[] = [];
  /** The index of the part whose number gets those bytes. */
  overlongPart: number | undefined;
  /** Each region comes before those that contain it. */
  readonly regions: WrittenRegion[] = [];
  edit: RegionEdit | undefined;
  /** The path of the value that is being written. */
  id = "";
  /** The step of that value. */
  step: Step | undefined;
  #owner: string | undefined;

  get byte(): number {
    return this.bit >> 3;
  }

  /** The number of bytes, including a last one that zeros will fill. */
  get end(): number {
    return (this.bit + 7) >> 3;
  }

  number(step: NumberStep, number: bigint): void {
    const onWire = step.value === "boolean" && number === 1n ? BigInt(trueNumber(step)) : number;
    const overlong = overlongForm(step, onWire);
    if (overlong !== undefined) this.stretchable.push(this.parts.length);
    const form = (this.parts.length === this.overlongPart ? overlong : undefined) ?? shortestForm(step, onWire);
    for (const { value, bits, order } of form) this.integer(value, bits, order, isFlagBit(step));
  }

  float(value: number, bits: 32 | 64, order: "big" | "little"): void {
    const bytes = Buffer.alloc(bits / 8);
    if (bits === 32) bytes.writeFloatBE(value);
    else bytes.writeDoubleBE(value);
    this.put(order === "little" ? bytes.reverse() : bytes);
  }

  /** Takes the zeros off the end of the bytes from `start` on. It leaves `least` bytes, and any further ones in whole units. */
  dropZeros(start: number, least: number, unit: number): void {
    const further = withoutTrailingZeros(this.bytes().subarray(start + least)).length;
    const end = Math.min(this.byte, start + least + Math.ceil(further / unit) * unit);
    this.truncate(end);
    const parts = this.parts.splice(this.parts.findLastIndex(({ bit, bitCount }) => bit + bitCount <= end * 8) + 1);
    for (const part of parts) if (part.bit < end * 8) this.parts.push({ ...part, bitCount: end * 8 - part.bit });
  }

  /** Call this after the last byte of a region, and before its length or checksum is computed. */
  endRegion(start: number): void {
    if (this.bit % 8 !== 0) return;
    const { edit } = this;
    if (edit?.region === this.regions.length) {
      this.truncate(Math.max(start, this.byte - edit.removedCount));
      this.put(edit.added);
    }
    this.regions.push({ id: this.id, start, end: this.byte });
  }

  part(kind: PartKind, write: () => void): void {
    const { bit } = this;
    write();
    this.note(kind, bit, this.bit - bit);
  }

  note(kind: PartKind, bit: number, bitCount: number): void {
    this.parts.push({ kind, id: this.id, bit, bitCount, step: this.step, owner: this.#owner });
  }

  inside(owner: string | undefined, write: () => void): void {
    const outer = this.#owner;
    this.#owner = owner ?? outer;
    write();
    this.#owner = outer;
  }

  /** Writes a value that has a name and a type of its own. */
  within(name: string, step: Step | undefined, write: () => void): void {
    const outer = { id: this.id, step: this.step };
    this.id += name;
    this.step = step;
    write();
    this.id = outer.id;
    this.step = outer.step;
  }
}
