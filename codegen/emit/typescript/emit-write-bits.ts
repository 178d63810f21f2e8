import type { CodeBlockWriter } from "ts-morph";
import { numberRange } from "../../model/measure.ts";
import type { NumberStep, Part } from "../../model/model.ts";
import { type BitGroup, type BitMember, shiftOf } from "../../plan/bit-groups.ts";
import { numberOf } from "../../plan/constants.ts";
import { type FieldOwner, fieldValue } from "../../plan/fields.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { after, type Position, positionText } from "../arithmetic-text.ts";
import type { Context } from "./codec-file.ts";
import { tagOfEnumName } from "./emit-enums.ts";
import type { ValueWriter } from "./emit-write-value.ts";

/** The parts around a group. */
interface GroupOwner {
  readonly owner: FieldOwner;
  readonly start: Position;
  readonly values: ValueWriter;
  readonly local: (part: Part) => string;
  /** Prepares a number that others use, and returns what it is until they do. */
  readonly plan: (part: Part, step: NumberStep, set: (number: string) => string) => string | undefined;
}

/** Emits code that writes numbers that share bytes. Returns where they end. */
export function emitBitWrites(
  writer: CodeBlockWriter,
  context: Context,
  group: BitGroup,
  source: GroupOwner,
): Position {
  const { size, order, members } = group;
  const at = positionText(source.start);
  const checks: (() => void)[] = [];
  const numbers = members.map((member) => ({
    member,
    text: memberText(writer, context, group, member, source, checks),
  }));
  if (size > 4) {
    for (const { member, text } of numbers) {
      const { offset, step } = member;
      writer.writeLine(`wire.setBits(target, ${at}, ${offset}, ${step.bits}, ${text}, ${order === "little"});`);
    }
  } else {
    const terms = numbers.flatMap(({ member, text }) => shiftedText(text, shiftOf(member, group), member.step));
    const suffix = size > 1 && order === "little" ? "Le" : "";
    writer.writeLine(`wire.setU${size * 8}${suffix}(target, ${at}, ${terms.join(" | ") || "0"});`);
  }
  for (const emit of checks) emit();
  return after(source.start, size);
}

/** One number of a group, or 0 if others say it later. */
function memberText(
  writer: CodeBlockWriter,
  { file, version }: Context,
  group: BitGroup,
  { part, step, offset }: BitMember,
  { owner, start, values, local, plan }: GroupOwner,
  checks: (() => void)[],
): string {
  const value = fieldValue(part, owner);
  const place = after(start, Math.floor(offset / 8));
  const at = positionText(place);
  if (part.role?.kind === "constant") return String(numberOf(part.role.value, part.step, version));
  if (part.role !== undefined) {
    const isLow = group.order === "little";
    const set = (text: string) =>
      `wire.setBits(target, ${positionText(start)}, ${offset}, ${step.bits}, ${text}, ${isLow});`;
    return plan(part, step, set) ?? "0";
  }
  const variable = local(part);
  const enumName = enumNameOf(part.step, version);
  values.earlier.set(value.name, { value: variable, isFlag: step.value === "boolean" });
  checks.push(() => values.checkNumber(value, step, variable, at));
  if (enumName !== undefined) {
    const number = `${tagOfEnumName(file, enumName, version)}(${variable}, ${value.path}, ${at})`;
    if (!values.isReferenced(value.name)) return number;
    const constant = values.declare(`${value.name}Number`);
    writer.writeLine(`const ${constant} = ${number};`);
    values.earlier.set(value.name, { value: variable, number: constant });
    return constant;
  }
  if (step.value === "boolean") return `wire.checkBool(${variable}, ${value.path}, ${at}) ? 1 : 0`;
  const { min, max } = numberRange(step);
  const number = values.orNull(value, step, variable, at);
  if (step.value === "bigint") return `wire.checkBigint(${number}, ${min}n, ${max}n, ${value.path}, ${at})`;
  return `wire.checkInteger(${number}, ${min}, ${max}, ${value.path}, ${at})`;
}

/** A number at its place in the group; nothing for 0. */
function shiftedText(text: string, shift: number, { bits, isSigned }: NumberStep): string[] {
  if (text === "0") return [];
  if (/^\d+$/.test(text)) return [String(Number(text) * 2 ** shift)];
  const flag = /^(.*) \? (0|1) : (0|1)$/.exec(text);
  if (flag !== null) return [`(${flag[1]} ? ${Number(flag[2]) * 2 ** shift} : ${Number(flag[3]) * 2 ** shift})`];
  const number = isSigned ? `(${text} & ${2 ** bits - 1})` : text;
  return [shift === 0 ? number : `(${number} << ${shift})`];
}
