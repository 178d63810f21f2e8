import type { CodeBlockWriter } from "ts-morph";
import type { Part } from "../../model/model.ts";
import { type BitGroup, type BitMember, shiftOf } from "./bit-groups.ts";
import { after, type NameScope, type Place, placeText, type Surroundings } from "./codec-file.ts";
import { emitConstant } from "./emit-read-roles.ts";
import type { ValueReader } from "./emit-read-value.ts";
import { type FieldOwner, fieldValue } from "./wire-value.ts";

/** The parts around a group. */
interface GroupOwner {
  readonly owner: FieldOwner;
  readonly scope: NameScope;
  readonly values: ValueReader;
}

/** Emits code that reads numbers that share bytes. Returns the variables that hold them. */
export function emitBitReads(
  writer: CodeBlockWriter,
  surroundings: Surroundings,
  group: BitGroup,
  { owner, scope, values }: GroupOwner,
): ReadonlyMap<Part, string> {
  const start = values.take(
    group.size,
    truncatedText(group, owner, values),
    group.rest === 0 ? group.size : group.size - 1,
  );
  const first = group.members[0]?.part.name ?? "first";
  const isShort = group.size <= 4;
  const all = isShort && group.members.length > 1 ? scope.declare(`${first}Bits`) : undefined;
  const read = isShort ? wholeText(group, start) : "";
  if (all !== undefined) writer.writeLine(`const ${all} = ${read};`);
  const locals = new Map<Part, string>();
  for (const member of group.members) {
    const value = fieldValue(member.part, owner);
    const at = placeText(after(start, Math.floor(member.offset / 8)));
    const local = scope.declare(value.name);
    const number = isShort ? memberText(member, group, all ?? read) : longText(member, group, start);
    const isFlag = member.step.value === "boolean";
    values.number(value, isFlag ? `(${number}) !== 0` : number, { local, declaration: `const ${local} = ` }, at);
    locals.set(member.part, local);
    const { role } = member.part;
    if (role?.kind === "constant") emitConstant(writer, surroundings, value, role.value, local, at);
  }
  return locals;
}

/** The expression that reads all bytes of a group as one number. */
function wholeText({ size, order }: BitGroup, start: Place): string {
  return `wire.readU${size * 8}${size > 1 && order === "little" ? "Le" : ""}(bytes, ${placeText(start)})`;
}

/** The expression for one number of a group: `(bits >> 4) & 7`. A flag is any number but 0. */
function memberText(member: BitMember, group: BitGroup, all: string): string {
  const { bits, isSigned, value } = member.step;
  const shift = shiftOf(member, group);
  const mask = 2 ** bits - 1;
  if (value === "boolean") return `${all} & ${2 ** shift}`;
  if (isSigned) return `(${all} << ${32 - shift - bits}) >> ${32 - bits}`;
  if (shift + bits === group.size * 8) return shift === 0 ? all : `${all} >>> ${shift}`;
  return shift === 0 ? `${all} & ${mask}` : `(${all} >>> ${shift}) & ${mask}`;
}

/** The expression for one number of more bytes than a bitwise operation takes. */
function longText({ step, offset }: BitMember, { order }: BitGroup, start: Place): string {
  const name = step.bits > 53 ? "readLongBits" : "readBits";
  const read = `wire.${name}(bytes, ${placeText(start)}, ${offset}, ${step.bits}, ${order === "little"})`;
  if (!step.isSigned) return read;
  return step.bits > 53 ? `BigInt.asIntN(${step.bits}, ${read})` : `wire.signed(${read}, ${step.bits})`;
}

/** The error for the first number of a group that is incomplete. */
function truncatedText(group: BitGroup, owner: FieldOwner, values: ValueReader): string {
  const errors: { readonly needed: number; readonly error: string }[] = [];
  for (const { part, offset, step } of group.members) {
    const first = Math.floor(offset / 8);
    const needed = Math.ceil((offset + step.bits) / 8);
    if (needed <= (errors.at(-1)?.needed ?? 0)) continue;
    const { path } = fieldValue(part, owner);
    const at = placeText(after(values.place, first));
    errors.push({ needed, error: `wire.truncatedValue(${path}, ${at}, ${values.end}, ${needed - first})` });
  }
  const [last, ...before] = errors.reverse();
  return before.reduce(
    (others, { needed, error }) => `${values.end} < ${placeText(after(values.place, needed))} ? ${error} : ${others}`,
    last?.error ?? "",
  );
}
