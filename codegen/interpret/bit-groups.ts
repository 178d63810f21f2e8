import { type BitPlace, bitFormOf, placeAfter, wholeByte } from "../model/bit-layout.ts";
import { baseOf } from "../model/measure.ts";
import type { NumberStep, Part, Step, VersionModel } from "../model/model.ts";

/** An integer that shares a byte with its neighbours. */
export interface GroupMember {
  readonly name: string;
  readonly bits: number;
}

/**
 * Tracks which integers generated decoders read as one group. Decoders check that all bytes of a group are there before they
 * validate its first member, so a truncated group hides an invalid value in it.
 */
export class BitGroups {
  readonly #version: VersionModel;
  /** `undefined` inside a struct or list that shares bytes, where decoders read one integer at a time. */
  #place: BitPlace | undefined = wholeByte;

  constructor(version: VersionModel) {
    this.#version = version;
  }

  /** Whether decoders read one integer at a time here, without checking first that the next ones are there. */
  get isBitwise(): boolean {
    return this.#place === undefined;
  }

  /** Runs `read` for a field or a tag. `read` gets the value's position if the value can be a member of a group. */
  within<Result>(step: Step, read: (place: BitPlace | undefined) => Result): Result {
    const start = this.#place;
    const form = start?.bit === undefined ? "bitwise" : bitFormOf(step, start, this.#version);
    this.#place = form === "bitwise" ? undefined : wholeByte;
    try {
      return read(form === "number" ? start : undefined);
    } finally {
      this.#place = form === "whole" ? wholeByte : start && placeAfter(step, start, this.#version);
    }
  }

  /** Skips the zeros that fill the last byte of a message. */
  fillByte(): void {
    this.#place = wholeByte;
  }

  /** The members of a group from the first of `parts` on, which is at `start`. The last member can be the tag of a message. */
  members(parts: readonly Part[], start: BitPlace): readonly GroupMember[] {
    const members: GroupMember[] = [];
    let place = start;
    for (const part of parts) {
      const by = part.step.kind === "choice" ? part.step.by : undefined;
      const { name = "", step } = by?.kind === "prefix" ? { name: by.name, step: by.tag } : part;
      if (bitFormOf(step, place, this.#version) !== "number") break;
      members.push({ name, bits: (baseOf(step, this.#version) as NumberStep).bits });
      place = placeAfter(step, place, this.#version);
      if (place.bit === 0) break;
    }
    return members;
  }
}
