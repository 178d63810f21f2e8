import { type BitOrder, isFlagBit } from "../../model/bit-layout.ts";
import { fixedBits, writtenOrder } from "../../model/measure.ts";
import type { BytesStep, FloatStep, NumberStep, VersionModel } from "../../model/model.ts";
import type { PlacedValue } from "./placed-value.ts";

/** How the attributes of a value hold its bits, if the value starts or ends inside a byte. */
export type ShiftedForm =
  /** As one unsigned number. */
  | { readonly kind: "bits" }
  /** As two numbers of 32 bits. */
  | { readonly kind: "halves" }
  /** As an array of bytes. The bytes of a number are in this order. */
  | { readonly kind: "bytes"; readonly order: BitOrder };

/** Follows the values of a type through their bytes, and tells which ones Kaitai has to read bit by bit. */
export class BitPosition {
  readonly #isBitPacked: boolean;
  /** Number of bits so far that do not belong to whole bytes. */
  #bitCount = 0;
  /** Whether a flag of a bit-packed version has occurred. From there on all values are read bit by bit. */
  #isPacked = false;
  /** Whether such a flag is the last bit that was used. Numbers after it keep their byte order. */
  #isAfterFlag = false;
  /**
   * Whether a type has set the bit order explicitly. Otherwise, as in released readers, a number of another byte order
   * is returned as its bytes.
   */
  #isOwnOrder = false;
  /** Which bit of a byte comes first. The first field after a byte boundary decides that. */
  order: BitOrder = "big";

  constructor(version: VersionModel) {
    this.#isBitPacked = version.packing === "bit";
  }

  /** The number of bits up to the next byte boundary. */
  get bitsLeft(): number {
    return -this.#bitCount & 7;
  }

  /** Whether a value has to be read bit by bit. */
  isShifted({ step, presence }: Pick<PlacedValue, "step" | "presence">): boolean {
    const isFlag = presence?.kind === "prefix" ? presence.number.bits === 1 : isPartial(step);
    return isFlag || this.bitsLeft !== 0 || (this.#isPacked && canShift(step));
  }

  /** Moves past a value that is read bit by bit, and returns how it is read. */
  pass({ step, presence }: Pick<PlacedValue, "step" | "presence">): ShiftedForm {
    this.#isPacked ||= this.#isBitPacked;
    if (presence?.kind === "prefix") {
      if (this.bitsLeft === 0) this.order = presence.number.order;
      this.#bitCount++;
      this.#isAfterFlag = true;
    }
    if (step.kind === "number" && isPartial(step)) {
      if (this.bitsLeft === 0) {
        this.#isOwnOrder = false;
        this.order = step.order;
      }
      this.#isOwnOrder ||= writtenOrder(step) !== "";
      this.#isAfterFlag = this.#isBitPacked && isFlagBit(step) && this.order === "big";
      this.#bitCount += step.bits;
      return { kind: "bits" };
    }
    if (step.kind !== "number" && step.kind !== "float") return { kind: "bytes", order: "big" };
    const order = this.orderOf(step);
    if (step.bits > 8 && (order !== this.order || (step.order !== order && !this.#isOwnOrder)))
      return { kind: "bytes", order };
    return { kind: step.bits < 64 || (step.kind === "number" && step.value === "name") ? "bits" : "halves" };
  }

  /** The order in which the frame has the bytes of a number that starts here. */
  orderOf(step: NumberStep | FloatStep): BitOrder {
    return this.bitsLeft === 0 || this.#isAfterFlag ? step.order : this.order;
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
