import { type BitForm, type BitOrder, type BitPlace, bitFormOf, orderAt, placeAfter, wholeByte } from "./bit-layout.ts";
import { bodyOf } from "./frame.ts";
import { sequencesOf } from "./measure.ts";
import type { FloatStep, NumberStep, Part, Step, VersionModel } from "./model.ts";

/**
 * The resolved position and orders of a field.
 *
 * The fields of a named type are placed as if the type started at a byte boundary. If a field's form is not `whole`, its
 * orders apply to all values inside it instead, and their positions differ between frames.
 */
export interface Placement {
  readonly form: BitForm;
  /** How many bits of the first byte precede the field; `undefined` if that differs between frames. */
  readonly startBit: number | undefined;
  /** The same for the value after the field. For the body before a trailer, the zeros that fill its byte start here. */
  readonly endBit: number | undefined;
  /** Whether the field takes the highest or the lowest free bits of a byte. */
  readonly bitOrder: BitOrder;
  /** The order of the field's integers, if their position overrides the order of their types. */
  readonly integerOrder: BitOrder | undefined;
}

/** The placement of a field's step, or of a tag. Other steps, such as elements of lists, start at a byte boundary. */
export function placementOf(step: Step, version: VersionModel): Placement {
  const placer = placers.get(version) ?? new Placer(version);
  placers.set(version, placer);
  return placer.placements.get(step) ?? placementAt(step, wholeByte, version);
}

/** Whether a number in a placed field starts with its highest or its lowest part. */
export function numberOrder(step: NumberStep | FloatStep, { integerOrder }: Placement): BitOrder {
  return step.kind === "float" ? step.order : (integerOrder ?? step.order);
}

const placers = new WeakMap<VersionModel, Placer>();

class Placer {
  readonly placements = new Map<Step, Placement>();
  readonly #version: VersionModel;

  constructor(version: VersionModel) {
    this.#version = version;
    const frames = version.families.flatMap(({ frame, held }) => (held === undefined ? [frame] : [frame, held]));
    for (const step of frames) this.#group(step, wholeByte);
    for (const { step } of version.types)
      for (const sequence of step.kind === "sequence" ? [step] : sequencesOf(step)) this.#group(sequence, wholeByte);
  }

  /** Places the fields of a sequence, of a scope, or of each message after a tag. Returns the position after them. */
  #group(step: Step, start: BitPlace): BitPlace {
    if (step.kind === "sequence") return step.parts.reduce((place, part) => this.#part(part, place), start);
    if (step.kind === "scope") return this.#group(step.step, start);
    if (step.kind === "choice" && step.by.kind === "prefix") {
      const afterTag = this.#field(step.by.tag, start);
      for (const message of step.cases) this.#group(message.step, afterTag);
    }
    return wholeByte;
  }

  #part(part: Part, start: BitPlace): BitPlace {
    const { name, step } = part;
    if (name !== undefined && step.kind !== "lacking") return this.#field(step, start);
    const end = step.kind === "lacking" ? start : this.#group(step, start);
    const orders = { bitOrder: start.order, integerOrder: undefined };
    this.placements.set(step, { form: "whole", startBit: start.bit, endBit: end.bit, ...orders });
    return bodyOf(part) === undefined ? end : wholeByte;
  }

  #field(step: Step, start: BitPlace): BitPlace {
    if (this.placements.has(step)) throw new Error("two fields have one step, so it cannot identify their placements");
    this.placements.set(step, placementAt(step, start, this.#version));
    return placeAfter(step, start, this.#version);
  }
}

function placementAt(step: Step, start: BitPlace, version: VersionModel): Placement {
  const form = bitFormOf(step, start, version);
  const bitOrder = form === "whole" ? "big" : orderAt(step, start, version);
  const integerOrder = form === "number" || form === "bitwise" ? bitOrder : undefined;
  return { form, startBit: start.bit, endBit: placeAfter(step, start, version).bit, bitOrder, integerOrder };
}
