/**
 * Kaitai's readers for JavaScript hold every number in a float, so they lose digits beyond 2^53. Its runtime also gets an
 * `s8` wrong by 2^32 if it is negative and its lower half is below 2^31. So the file for JavaScript reads an `s8` as two
 * halves, and refuses each number that a float may not hold.
 */
import type { KsyAttribute, KsyInstance, KsyType, KsyValid } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";

/** For a type that computes a `value` of this many bits: the attribute that refuses an inexact one, if any is needed. */
export function inexactRefusal({ target }: KsyFile, bits: number): readonly KsyAttribute[] {
  if (target !== "javascript" || bits <= 53) return [];
  const doc = "A number that JavaScript cannot hold exactly is refused.";
  return [{ id: "inexact", doc, size: 0, valid: { expr: `value <= ${SAFE_MAX} and value >= -${SAFE_MAX}` } }];
}

/** Makes the 64-bit numbers of a type exact. An instance takes the name of each `s8`, so readers and expressions keep it. */
export function withExactNumbers(file: KsyFile, type: KsyType): KsyType {
  const instances: Record<string, KsyInstance> = {};
  const seq = type.seq.map((attribute): KsyAttribute => {
    const { id, doc, if: condition, type: own, valid } = attribute;
    const [, sign, order = ""] = (typeof own === "string" && /^([su])8(le|be)?$/.exec(own)) || [];
    if (sign === undefined) return attribute;
    // The values of an enum are small and not negative, and `valid` lists them.
    if (attribute.enum !== undefined) return { ...attribute, type: `u8${order}` };
    if (sign === "u")
      return { ...attribute, valid: { expr: [...termsOf(valid, "_"), `_ <= ${SAFE_MAX}`].join(" and ") } };
    const checked = valid === undefined ? {} : { valid: { expr: termsOf(valid, "_.value").join(" and ") } };
    const halves = { ...attribute, type: halvesType(file, order), ...checked };
    // An instance is computed later, when the stream is somewhere else.
    if (attribute.repeat !== undefined || condition?.includes("_io.")) return halves;
    // `fieldId` escapes the names of fields that begin like this.
    const inner = `f_halves_${id}`;
    instances[id] = { ...(doc && { doc }), ...(condition && { if: condition }), value: `${inner}.value` };
    return { ...halves, id: inner };
  });
  if (Object.keys(instances).length === 0) return { ...type, seq };
  return { ...type, seq, instances: { ...type.instances, ...instances } };
}

function halvesType(file: KsyFile, order: string): string {
  const isLittle = order === "" ? file.order === "little" : order === "le";
  const suffix = isLittle ? "le" : "be";
  const halves = [
    { id: "high", type: `s4${suffix}` },
    { id: "low", type: `u4${suffix}` },
  ];
  return file.type(`halves ${suffix}`, `n_i64${suffix}`, () => ({
    doc: "A signed number of 8 bytes.",
    seq: [...(isLittle ? halves.toReversed() : halves), ...inexactRefusal(file, 64)],
    instances: { value: { value: `high * ${2 ** 32} + low` } },
  }));
}

/** The conditions of `valid` as expressions about `subject`. */
function termsOf(valid: KsyValid | undefined, subject: string): readonly string[] {
  if (valid === undefined) return [];
  if (typeof valid !== "object") return [`${subject} == ${valid}`];
  if ("expr" in valid) return [`(${valid.expr.replaceAll(/\b_\b/g, subject)})`];
  if ("any-of" in valid) return [`(${valid["any-of"].map((one) => `${subject} == ${one}`).join(" or ")})`];
  const { min, max } = valid;
  return [
    ...(min === undefined ? [] : [`${subject} >= ${min}`]),
    ...(max === undefined ? [] : [`${subject} <= ${max}`]),
  ];
}

const SAFE_MAX = Number.MAX_SAFE_INTEGER;
