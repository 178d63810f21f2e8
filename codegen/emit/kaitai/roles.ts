import type { NumberStep, Role } from "../../model/model.ts";
import { numberOf } from "../../plan/constants.ts";
import { constantBytes } from "../constant-bytes.ts";
import { isOwnNumber } from "./known-numbers.ts";
import { type KsyAttribute, withDoc } from "./ksy.ts";
import type { Target } from "./ksy-file.ts";
import { fieldId, UniqueNames, valueId } from "./names.ts";
import type { PlacedValue } from "./placed-value.ts";
import type { ShiftedForm } from "./shifted-forms.ts";

interface Place {
  /** Absent if the value is not read bit by bit. */
  readonly form: ShiftedForm | undefined;
  readonly isWithinByte: boolean;
  readonly target: Target;
}

/** Adds the validation or doc for a field that the encoder computes to one of the field's attributes. */
export function withRole(
  attribute: KsyAttribute,
  { name, step, doc }: PlacedValue,
  role: Role | undefined,
  { form, isWithinByte, target }: Place,
): KsyAttribute {
  const half = (["high", "low"] as const).find((one) => attribute.id === fieldId(name, one));
  if (attribute.id !== fieldId(name) && (half === undefined || role?.kind !== "constant")) return attribute;
  // JavaScript would refuse most checksums of this width, and a constant that it cannot hold.
  const isWide = step.kind === "number" && step.coding === "fixed" && step.bits > 53 && form === undefined;
  const { type: _, valid: __, ...untyped } = attribute;
  const exact = target === "javascript" && isWide ? { ...untyped, size: step.bits / 8 } : attribute;
  if (role?.kind === "check") {
    const note = `By the function ${role.function}, which Kaitai Struct does not have: not checked.`;
    return withDoc(exact, doc === undefined ? note : `${doc}\n\n${note}`);
  }
  if (role?.kind === "magic") return withContents(attribute, [...Buffer.from(role.value)], isWithinByte);
  if (role?.kind !== "constant" && role?.kind !== "version") return attribute;
  if (step.kind === "bytes" && step.extent.kind === "fixed") {
    const contents = new Uint8Array(step.extent.count).fill(step.fill ?? 0);
    contents.set(constantBytes(role.value));
    return withContents(attribute, [...contents], isWithinByte);
  }
  if (step.kind !== "number") return attribute;
  const named = step.names?.findIndex(({ name }) => name === role.value) ?? -1;
  if (named !== -1 && attribute.enum !== undefined) {
    const unique = new UniqueNames();
    const ids = step.names?.map(({ name }) => unique.take(valueId(name))) ?? [];
    return { ...attribute, valid: `${attribute.enum}::${ids[named]}` };
  }
  const number = Number(numberOf(role.value, step));
  if (!Number.isSafeInteger(number)) return exact;
  if (form !== undefined) return withBits(attribute, step, BigInt.asUintN(step.bits, BigInt(number)), form, half);
  return { ...attribute, valid: isOwnNumber(step) ? { expr: `_.value == ${number}` } : literal(number) };
}

function withBits(
  attribute: KsyAttribute,
  { bits }: NumberStep,
  value: bigint,
  form: ShiftedForm,
  half: "high" | "low" | undefined,
): KsyAttribute {
  if (form.kind === "bytes") {
    const bytes = Array.from({ length: bits / 8 }, (_, index) => Number((value >> BigInt(8 * index)) & 0xffn));
    return withContents(attribute, form.order === "big" ? bytes.toReversed() : bytes, true);
  }
  const number = Number(half === undefined ? value : half === "high" ? value >> 32n : value & 0xffff_ffffn);
  return Number.isSafeInteger(number)
    ? { ...attribute, valid: bits === 1 ? number === 1 : literal(number) }
    : attribute;
}

/** Kaitai's compiler for JavaScript takes a number beyond 31 bits only as an expression. */
function literal(number: number): number | string {
  return Math.abs(number) < 2 ** 31 ? number : String(number);
}

/** Inside a byte, `contents` would skip to the next one, so there each byte is compared. */
function withContents(attribute: KsyAttribute, contents: readonly number[], isWithinByte: boolean): KsyAttribute {
  const { id, doc } = attribute;
  if (isWithinByte) return { ...attribute, valid: { expr: `_ == [${contents.join(", ")}][_index]` } };
  return { id, ...(doc === undefined ? {} : { doc }), contents };
}
