/**
 * Kaitai reads bits only as unsigned numbers. So a signed number among bits is read under another name, and an instance
 * with its own name adds the sign. A type with a `value` would not do, because Kaitai starts a type at the next byte.
 */
import type { BaseStep } from "../../model/measure.ts";
import { hasEnum } from "./known-numbers.ts";
import { docPart, type KsyAttribute, type KsyInstance, type KsyType } from "./ksy.ts";

/** Whether the bits of a value can stand for a negative number. Kaitai reads a single bit as true or false. */
export function needsSign(step: BaseStep): boolean {
  return step.kind === "number" && step.isSigned && step.bits > 1 && (!hasEnum(step) || step.keepsUnknown === true);
}

/** Gives each attribute with `signedBits` its instance. */
export function withSigns(type: KsyType): KsyType {
  const instances: Record<string, KsyInstance> = {};
  const seq = type.seq.map(({ signedBits, ...attribute }): KsyAttribute => {
    if (signedBits === undefined) return attribute;
    const { id, doc, if: condition } = attribute;
    const value = signedNumber(unsignedId(id), signedBits);
    // An instance is computed later, when the stream is somewhere else.
    if (!condition?.includes("_io.")) instances[id] = { ...docPart(doc), ...(condition && { if: condition }), value };
    return { ...attribute, id: unsignedId(id) };
  });
  if (Object.keys(instances).length === 0) return { ...type, seq };
  return { ...type, seq, instances: { ...type.instances, ...instances } };
}

/** `fieldId` escapes the names of fields that begin like this. */
export function unsignedId(id: string): string {
  return `f_unsigned_${id}`;
}

/** The expression for the number that some bits stand for. It subtracts in steps, because 2^63 fits no signed type. */
function signedNumber(expression: string, bits: number): string {
  const [number, max] = [`${expression}.as<s8>`, `${2n ** BigInt(bits - 1) - 1n}.as<s8>`];
  const negative = `(((${number} - ${max}).as<s8> - ${max}).as<s8> - 2.as<s8>).as<s8>`;
  return `(${number} > ${max} ? ${negative} : ${number}).as<s8>`;
}
