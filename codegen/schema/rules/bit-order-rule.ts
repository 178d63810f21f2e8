import { type BitOrder, type BitPlace, bitFormOf, integersIn, orderAt } from "../../model/bit-layout.ts";
import type { NumberStep, Step, VersionModel } from "../../model/model.ts";
import { integerOf, integerOfLength } from "./number-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/**
 * K021: the fields between two byte boundaries have the same bit order. Otherwise two of them could claim the same
 * bits.
 */
export class BitOrderRule {
  readonly #context: RuleContext;
  readonly #version: VersionModel;
  /** The field that starts at the last byte boundary, and its type on the wire: `u12be`, `bit`. */
  #first = { field: "", name: "" };
  /** Whether a struct, list, conditional field or choice has shared bytes since that boundary. */
  #isMoving = false;

  constructor(context: RuleContext, version: VersionModel) {
    this.#context = context;
    this.#version = version;
  }

  /** Checks a field that shares bytes with others. */
  check(field: Field, step: Step, place: BitPlace): void {
    const isNumber = bitFormOf(step, place, this.#version) !== "bitwise";
    const name = isNumber ? this.#integerName(field) : (step.notation ?? "");
    if (place.bit === 0) this.#first = { field: field.name, name };
    this.#isMoving = !isNumber || (this.#isMoving && place.bit !== 0);
    const order = orderAt(step, place, this.#version);
    const integers = integersIn(step, this.#version);
    if (this.#isMoving || place.bit === undefined) this.#checkMoving(field, integers, order);
    else if (bitFormOf(step, place, this.#version) === "number")
      for (const integer of integers) this.#checkNumber(field, name, integer, place.bit, order);
  }

  /**
   * An integer of whole bytes can be byte-aligned in some frames and not in others. It must have the same order in both
   * cases.
   */
  #checkMoving(field: Field, integers: readonly NumberStep[], order: BitOrder): void {
    const other = integers.find((one) => one.bits !== 8 && one.order !== order);
    if (other === undefined) return;
    const name = `${other.value === "boolean" ? "bit" : `${other.isSigned ? "i" : "u"}${other.bits}`}`;
    const message = `"${field.name}" has a ${name} of the order ${other.order} among bits of the order ${order}`;
    const hint = `write ${withOrder(name, order)}, or give the frame one byteOrder and bitOrder`;
    this.#context.reportKey("K021", field.pointer, message, hint);
  }

  #checkNumber(field: Field, name: string, { bits }: NumberStep, used: number, order: BitOrder): void {
    const isWhole = bits % 8 === 0;
    if (this.#version.packing === "bit") {
      if (isWhole || ownOrder(name) === undefined) return;
      const message = `"${field.name}" is ${name}, but the bits of a bit-packed version have one order`;
      this.#context.reportKey("K021", field.pointer, message, `write ${withoutOrder(name)}`);
      return;
    }
    const first = this.#first;
    const usual = this.#context.document.frame.bitOrder ?? "big";
    // An unaligned integer of whole bytes takes the order of the bits before it. Released schemas that set only
    // `frame.bitOrder` rely on its own order being ignored.
    const isFree = isWhole && (ownOrder(name) === undefined || (ownOrder(first.name) === undefined && bits > 8));
    if (isFree || (ownOrder(name) ?? usual) === order) return;
    const message = `"${field.name}" (${name}) shares bytes with "${first.field}" (${first.name}), whose bits have the order ${order}`;
    const hint =
      used + bits <= 8
        ? `write ${withOrder(name, order)}: within one byte the order only says that fields are listed from the ${order === "big" ? "highest" : "lowest"} bit on`
        : `give all fields up to the next whole byte one order: ${withOrder(first.name, order === "big" ? "little" : "big")} for "${first.field}", or ${withOrder(name, order)} here`;
    this.#context.reportKey("K021", field.pointer, message, hint);
  }

  #integerName({ site: { type } }: Field): string {
    const integer =
      type.kind === "length"
        ? integerOfLength(this.#context, type.length)
        : integerOf(this.#context, type.kind === "tag" || type.kind === "version" ? type.content : type);
    return integer?.name ?? "bool";
  }
}

function ownOrder(name: string): BitOrder | undefined {
  return name.endsWith("le") ? "little" : name.endsWith("be") ? "big" : undefined;
}

function withoutOrder(name: string): string {
  return name.replace(/(le|be)$/, "");
}

function withOrder(name: string, order: BitOrder): string {
  return withoutOrder(name) + (order === "big" ? "be" : "le");
}
