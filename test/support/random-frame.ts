import type { WrittenPart } from "../../codegen/interpret/frame-recorder.ts";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { NotEncodable } from "../../codegen/interpret/number-form.ts";
import { type WrittenFrame, writeFrame } from "../../codegen/interpret/write-frame.ts";
import type { Model } from "../../codegen/model/model.ts";
import { RandomMessages } from "./random-message.ts";

/** Makes random frames of a schema. Most are damaged: in one of their parts, or anywhere. */
export class RandomFrames {
  readonly #random: () => number;
  readonly #messages: readonly (readonly [Model["versions"][number], RandomMessages])[];
  readonly #functions: OwnFunctions;

  constructor(random: () => number, model: Model, functions: OwnFunctions = {}) {
    this.#random = random;
    this.#messages = model.versions.map((version) => [version, new RandomMessages(random, version)]);
    this.#functions = functions;
  }

  frame(family: string): Uint8Array {
    const { bytes, parts } = this.#written(family);
    const chance = this.#random();
    if (chance < 0.3) return bytes;
    if (chance < 0.5) return this.#damaged(bytes);
    const copy = bytes.slice();
    for (let count = this.#pick([1, 1, 2, 3]); count > 0; count--) this.#overwrite(copy, this.#pick(parts));
    return copy;
  }

  /** Some random values are too long for a length around them. */
  #written(family: string): WrittenFrame {
    for (;;) {
      const [version, messages] = this.#pick(this.#messages);
      try {
        return writeFrame(version, family, messages.message(family), this.#functions);
      } catch (error) {
        if (!(error instanceof NotEncodable)) throw error;
      }
    }
  }

  /** Gives a part another value: noise, a small number, or ones alone. */
  #overwrite(frame: Uint8Array, { bit, bitCount }: WrittenPart): void {
    const way = this.#pick(["noise", "small", "ones"]);
    for (let index = 0; index < bitCount; index++) {
      const isLast = index >= bitCount - 3;
      const isSet = way === "ones" || (this.#random() < 0.5 && (way === "noise" || isLast));
      const at = bit + index;
      const mask = 0x80 >> (at & 7);
      frame[at >> 3] = isSet ? (frame[at >> 3] ?? 0) | mask : (frame[at >> 3] ?? 0) & ~mask;
    }
  }

  #damaged(frame: Uint8Array): Uint8Array {
    const at = Math.floor(this.#random() * (frame.length + 1));
    switch (Math.floor(this.#random() * 4)) {
      case 0:
        return frame.subarray(0, at);
      case 1:
        return Buffer.concat([frame.subarray(0, at), Buffer.from([this.#pick([0, 1, 255])]), frame.subarray(at)]);
      case 2:
        return Buffer.concat([frame.subarray(0, at), frame.subarray(at + 1)]);
      default: {
        const copy = frame.slice();
        if (at < copy.length) copy[at] = this.#pick([0, 1, 2, 0x7f, 0x80, 0xff]);
        return copy;
      }
    }
  }

  #pick<Item>(items: readonly Item[]): Item {
    const item = items[Math.floor(this.#random() * items.length)];
    if (item === undefined) throw new Error("there is nothing to pick from");
    return item;
  }
}
