import type { BitOrder } from "../../model/bit-layout.ts";
import { fixedBits, writtenOrder } from "../../model/measure.ts";
import type { BytesStep, FloatStep, NumberStep, VersionModel } from "../../model/model.ts";
import { numberOrder } from "../../model/placement.ts";
import type { PlacedValue } from "./placed-value.ts";

/** How the attributes of a value hold its bits, if the value starts or ends inside a byte. */
export type ShiftedForm =
  /** As one unsigned number. */
  | { readonly kind: "bits" }
  /** As two numbers of 32 bits. */
  | { readonly kind: "halves" }
  /** As an array of bytes. The bytes of a number are in this order. */
  | { readonly kind: "bytes"; readonly order: BitOrder };

/** Chooses which values of a type Kaitai reads bit by bit, and which attributes hold them. */
export class ShiftedForms {
  readonly #isBitPacked: boolean;
  /** Whether a flag of a bit-packed version has occurred. From there on all values are read bit by bit. */
  #isPacked = false;
  /**
   * Whether a type has set the bit order explicitly. Otherwise, as in released readers, a number of another byte order
   * is returned as its bytes.
   */
  #isOwnOrder = false;
  /** The bit order of the last field that shared a byte. Aligned values that are read bit by bit go on with it. */
  order: BitOrder = "big";

  constructor(version: VersionModel) {
    this.#isBitPacked = version.packing === "bit";
  }

  /** Whether a value has to be read bit by bit. */
  isShifted({ step, placement }: PlacedValue): boolean {
    return placement.form !== "whole" || (this.#isPacked && canShift(step));
  }

  /** Moves past a value that is read bit by bit, and returns how it is read. */
  pass({ step, placement }: PlacedValue): ShiftedForm {
    this.#isPacked ||= this.#isBitPacked;
    if (placement.form !== "whole") this.order = placement.bitOrder;
    if (step.kind === "number" && isPartial(step)) {
      if (placement.startBit === 0) this.#isOwnOrder = false;
      this.#isOwnOrder ||= writtenOrder(step) !== "";
      return { kind: "bits" };
    }
    if (step.kind !== "number" && step.kind !== "float") return { kind: "bytes", order: "big" };
    const order = numberOrder(step, placement);
    if (step.bits > 8 && (order !== this.order || (step.order !== order && !this.#isOwnOrder)))
      return { kind: "bytes", order };
    return { kind: step.bits < 64 || (step.kind === "number" && step.value === "name") ? "bits" : "halves" };
  }
}

/** Whether Kaitai can read a value that starts inside a byte. */
export function canShift(step: PlacedValue["step"]): step is NumberStep | FloatStep | BytesStep {
  if (step.kind === "bytes" && step.extent.kind === "prefix") {
    const { number, scale } = step.extent;
    return number.coding === "fixed" && scale.times === 1 && scale.more === 0;
  }
  return (step.kind === "number" || step.kind === "float" || step.kind === "bytes") && fixedBits(step) !== undefined;
}

/** Whether a number takes no whole bytes. */
export function isPartial(step: PlacedValue["step"]): boolean {
  return step.kind === "number" && step.coding === "fixed" && step.bits % 8 !== 0;
}
