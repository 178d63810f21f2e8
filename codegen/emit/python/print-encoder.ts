import { integerBounds } from "../../model/accepted-values.ts";
import { baseOf } from "../../model/measure.ts";
import type { NumberStep, Part } from "../../model/model.ts";
import { paddedMessages } from "../../model/nested-padding.ts";
import { type BitMember, shiftOf } from "../../plan/bit-groups.ts";
import { constantBits } from "../../plan/constants.ts";
import {
  type EncoderPlan,
  expectedBeforeBytes,
  type FieldOperation,
  type Followers,
  type WriteOperation,
  type WriteOperationOf,
} from "../../plan/encoder-operations.ts";
import { type FieldOwner, hasConditionalDefault, type WireValue } from "../../plan/fields.ts";
import { reservedSizeOf } from "../../plan/numbers.ts";
import { planEncoder } from "../../plan/plan-encoder.ts";
import { operand } from "../arithmetic-text.ts";
import { emitChecks, unscaledText } from "./checks.ts";
import type { Chunk, Chunks } from "./chunks.ts";
import type { Context } from "./codec-module.ts";
import { presenceText } from "./expressions.ts";
import type { Variables } from "./inherited.ts";
import type { LocalNames } from "./names.ts";
import type { PythonWriter } from "./python-text.ts";
import { constantChunk, trimmedText, ValueWriter } from "./value-writer.ts";

/**
 * Prints the plan for the fields of a message, struct or case, up to the statement that returns their bytes. `source` is the variable
 * with the value, and `attributes` has the names of its fields in Python. The bytes begin with those of `header`.
 */
export function printEncoder(
  writer: PythonWriter,
  context: Context,
  owner: FieldOwner,
  source: { readonly name: string; readonly attributes: ReadonlyMap<string, string> },
  variables: Variables,
  header: readonly string[] = [],
): void {
  const attribute = (field: string) => `${source.name}.${source.attributes.get(field) ?? field}`;
  const plan = planEncoder(owner, context.version, variables.inherited.fields, context.bitOrder);
  new Printer(writer, context, plan, variables, attribute).print(header);
}

class Printer {
  readonly #writer: PythonWriter;
  #context: Context;
  readonly #plan: EncoderPlan;
  readonly #attribute: (field: string) => string;
  readonly #names: LocalNames;
  readonly #variables: Variables;
  #values: ValueWriter;
  /** The function's own offsets count bits. */
  readonly #isAmongBits: boolean;
  /** The first chunk of each field. */
  readonly #starts = new Map<string, Chunk>();
  /** The lengths that share bytes with other numbers. */
  readonly #sharedLengths = new Set<string>();
  /** The offsets of the fields that are computed after the others. */
  readonly #offsets = new Map<string, string>();

  constructor(
    writer: PythonWriter,
    context: Context,
    plan: EncoderPlan,
    variables: Variables,
    attribute: (field: string) => string,
  ) {
    this.#writer = writer;
    this.#context = context;
    this.#isAmongBits = context.bitOrder !== undefined;
    this.#plan = plan;
    this.#attribute = attribute;
    this.#names = variables.names;
    this.#variables = variables;
    this.#values = new ValueWriter(writer, context, variables, "at", plan);
  }

  print(header: readonly string[]): void {
    this.#all(this.#plan.operations);
    this.#writer.line(`return ${this.#values.chunks.joinText(0, undefined, header)}`);
  }

  #all(operations: readonly WriteOperation[]): void {
    const { chunks } = this.#values;
    for (const one of operations) {
      const before = chunks.all.length;
      this.#operation(one);
      const first = chunks.all[before];
      const name = firstFieldOf(one);
      if (first !== undefined && name !== undefined && !this.#starts.has(name)) this.#starts.set(name, first);
    }
  }

  #operation(one: WriteOperation): unknown {
    const values = this.#values;
    const { chunks } = values;
    switch (one.op) {
      case "refuseIfSet":
        return this.#refuseIfSet(one);
      case "given":
        return this.#given(one);
      case "constant":
        this.#remember(one);
        return this.#constant(one);
      case "flag":
        return chunks.push(values.numberChunk({ ...one.step, value: "number" }, this.#flag(one), one.value.name));
      case "reserveSize":
        return chunks.push(values.numberChunk(one.step, this.#reserveSize(one, chunks.offset), one.value.name));
      case "reserveLength":
        return chunks.push({ text: this.#reserve(one.value, chunks.offset), size: reservedSizeOf(one.step) });
      case "reserveChecksum": {
        const base = baseOf(one.value.step, this.#context.version);
        const text = this.#reserve(one.value, chunks.offset);
        const asBytes = { text, code: `${one.size}s`, size: one.size };
        return chunks.push(base.kind === "number" ? values.numberChunk(base, text, one.value.name) : asBytes);
      }
      case "padding":
        return this.#padding(one);
      case "bitFields":
        return this.#bitFields(one);
      case "bitRun":
        return this.#bitRun(one);
      case "shifted":
        return this.#shifted(one);
      case "scope":
        return this.#scope(one);
      case "setSize":
        return this.#setSize(one);
      case "setLength":
        return this.#setLength(one);
      case "setChecksum":
        return this.#setChecksum(one);
      default:
        return one satisfies never;
    }
  }

  // ------------------------------------------------------------- given values

  #refuseIfSet({ part, value }: WriteOperationOf<"refuseIfSet">): void {
    const error = `wire.not_in_version(${value.path}, at, ${this.#localOf(part)}, ${this.#context.version.number})`;
    this.#writer.raiseIf(this.#isSet(part), error);
  }

  /** The condition that a field is neither absent nor has its default. */
  #isSet(part: Part): string {
    const { file, family } = this.#context;
    const local = this.#localOf(part);
    const { default: given = null } = part;
    const isPresent = `${local} is not None`;
    if (given === null) return isPresent;
    // A default may be rounded to single precision, so compare with both forms.
    const defaults = new Set([true, false].map((isRounded) => file.value(given, part.step, family, isRounded)));
    const isPlain = hasPlainEquality(part, this.#context);
    const differs = (one: string) => (isPlain ? `${local} != ${one}` : `not wire.is_same(${local}, ${one})`);
    return [...(hasConditionalDefault(part) ? [isPresent] : []), ...[...defaults].map(differs)].join(" and ");
  }

  #padding({ part, value, to, isKept }: WriteOperationOf<"padding">): void {
    const { chunks } = this.#values;
    const room = `-(${chunks.offset}) % ${to === 1 ? 8 : to}`;
    const data =
      to === 1
        ? `b"0" * (${room})`
        : isKept
          ? `wire.zero_filled(${this.#localOf(part)}, ${room}, ${value.path}, ${chunks.offset})`
          : `bytes(${room})`;
    const text = this.#names.declare(isKept ? `${value.name}Data` : value.name);
    this.#writer.line(`${text} = ${data}`);
    chunks.push({ text, size: undefined });
  }

  /** Notes a constant for later fields that use it. */
  #remember({ value, constant, isReferenced }: WriteOperationOf<"constant">): void {
    if (isReferenced) this.#variables.fields.set(value.name, this.#context.file.value(constant, value.step));
  }

  #given(one: WriteOperationOf<"given">): void {
    const { part, value, presence, emptyWithout } = one;
    this.#dropDefault(one);
    const local = this.#localOf(part);
    const at = this.#values.chunks.offset;
    this.#requireValue(one, at);
    this.#requireTag(one, at);
    if (presence?.kind === "condition") {
      const isMet = presenceText(presence.by, this.#values.deciding(presence.by));
      this.#requirePresence(one, `(${local} is not None) != (${isMet})`, presence.decider, at);
    } else if (presence !== undefined) {
      const other = this.#localOf(presence.other);
      const isWrong =
        presence.kind === "after"
          ? `${local} is not None and ${other} is None${presence.mayBeEmpty ? ` or ${local} is None and ${other} is not None and len(${other}) == 0` : ""}`
          : `(${local} is None) != (${other} is None)`;
      this.#requirePresence(one, isWrong, presence.decider, at);
    }
    const isFollowed = this.#isFollowed(one.followers ?? []);
    if (one.isLastOfRest) {
      const isLost = `${local} is None${isFollowed === "True" ? "" : ` and (${isFollowed})`}`;
      this.#writer.raiseIf(isLost, `wire.invalid_value(${value.path}, ${at}, None, "${expectedBeforeBytes}")`);
    }
    this.#variables.followedIf(isFollowed, () => {
      if (part.step.kind === "optional")
        this.#values.optional(value, one.isFlagApart ? undefined : part.step.by, local);
      else this.#values.value(value, local);
    });
    if (emptyWithout === undefined) return;
    const other = this.#localOf(emptyWithout.other);
    const refuseIf = (isWrong: string, expected: string) =>
      this.#writer.raiseIf(isWrong, `wire.invalid_value(${value.path}, ${at}, ${local}, "${expected}")`);
    refuseIf(`${other} is None and len(${local}) > 0`, emptyWithout.expected);
    if (emptyWithout.expectedAfterEmpty !== undefined)
      refuseIf(`${other} is not None and len(${other}) == 0 and len(${local}) == 0`, emptyWithout.expectedAfterEmpty);
  }

  #isFollowed(followers: Followers): string {
    const own = followers.flatMap((one) => {
      if (!("part" in one)) return one.kind === "always" ? ["True"] : [];
      const given = this.#attribute(one.part.name ?? "");
      return [one.kind === "present" ? `${given} is not None` : `len(${given}) > 0`];
    });
    return this.#variables.followedText(
      own,
      followers.some(({ kind }) => kind === "inherited"),
    );
  }

  /** Treats a field's default as absent where its `when` does not hold. */
  #dropDefault({ part, value, presence }: WriteOperationOf<"given">): void {
    if (presence === undefined || !hasConditionalDefault(part)) return;
    const hasPlace =
      presence.kind === "condition"
        ? presenceText(presence.by, this.#values.deciding(presence.by))
        : `${this.#localOf(presence.other)} is not None`;
    const [given, local] = [this.#localOf(part), this.#names.declare(`${value.name}Written`)];
    this.#writer.line(`${local} = ${given} if ${hasPlace} or (${this.#isSet(part)}) else None`);
    this.#variables.fields.set(value.name, local);
  }

  #requirePresence(
    { part, value }: Pick<FieldOperation, "part" | "value">,
    isWrong: string,
    decider: string,
    at: string,
  ): void {
    this.#writer.raiseIf(isWrong, `wire.wrong_presence(${value.path}, ${at}, ${this.#localOf(part)}, "${decider}")`);
  }

  #requireValue({ part, value }: WriteOperationOf<"given">, at: string): void {
    if (!part.isOptionalLater) return;
    const error = `wire.not_in_version(${value.path}, ${at}, None, ${this.#context.version.number})`;
    this.#writer.raiseIf(`${this.#localOf(part)} is None`, error);
  }

  #requireTag({ tags, part, value }: WriteOperationOf<"given">, at: string): void {
    if (tags === undefined || tags.values.length === 0) return;
    const local = this.#localOf(part);
    const values = tags.values.map((tag) => JSON.stringify(tag)).join(", ");
    this.#writer.raiseIf(
      `${local} ${tags.isUnlisted ? "in" : "not in"} (${values}${tags.values.length === 1 ? "," : ""})`,
      `wire.invalid_value(${value.path}, ${at}, ${local}, "${tags.expected}")`,
    );
  }

  #constant({ value, constant, wire }: WriteOperationOf<"constant">): void {
    const [{ file }, values] = [this.#context, this.#values];
    if (wire?.kind === "number")
      values.chunks.push(values.numberChunk({ ...wire.step, value: "number" }, String(wire.number), value.name));
    else if (wire?.kind === "bytes")
      values.wholeBytes(value.name, ({ chunks }) => chunks.push(constantChunk(wire.bytes)));
    else {
      const local = this.#names.declare(value.name);
      this.#writer.line(`${local}: ${file.annotation(value.step, undefined)} = ${file.value(constant, value.step)}`);
      values.value(value, local);
    }
  }

  #scope({ value, extent, body }: WriteOperationOf<"scope">): void {
    const { chunks } = this.#values;
    const at = chunks.offset;
    const index = chunks.all.length;
    // Error offsets in the content include the length prefix, which is known only after the content.
    if (extent.kind === "prefix") chunks.push({ text: "", size: reservedSizeOf(extent.number) });
    this.#all(body);
    if (extent.kind === "prefix") chunks.splice(index, 1);
    if (value.step.kind === "scope" && value.step.trimmed !== undefined) {
      const text = this.#names.declare("body");
      this.#writer.line(`${text} = ${trimmedText(chunks.joinText(index), value.step)}`);
      chunks.splice(index, chunks.all.length - index, { text, size: undefined });
    }
    const size = this.#names.declare("bodySize");
    this.#writer.line(`${size} = ${chunks.sizeText(index)}`);
    this.#values.delimit(value, extent, index, { size, at });
  }

  // --------------------------------------------------------- computed numbers

  #flag({ source }: WriteOperationOf<"flag">): string {
    return source === undefined ? "0" : `${this.#localOf(source)} is not None`;
  }

  /** Declares the variable of a field that is computed later. */
  #reserve({ name }: WireValue, at: string): string {
    const local = this.#names.declare(name);
    this.#variables.fields.set(name, local);
    // Within a run of bit fields `at` counts bits. This field is checked after the run, and its error needs a byte offset.
    this.#offsets.set(name, this.#context.bitOrder !== undefined && !this.#isAmongBits ? `${operand(at)} // 8` : at);
    return local;
  }

  #reserveSize({ value, isSetOnce }: WriteOperationOf<"reserveSize">, at: string): string {
    const local = this.#reserve(value, at);
    if (!isSetOnce) this.#writer.line(`${local} = -1`);
    return local;
  }

  #reserved({ name, path }: WireValue): { local: string; path: string; at: string; index: number } {
    const index = this.#values.chunks.all.indexOf(this.#starts.get(name) as Chunk);
    return { local: this.#variables.fields.get(name) ?? "", path, at: this.#offsets.get(name) ?? "", index };
  }

  #setSize({ value, isSetOnce, unused, setBy, checks, announces }: WriteOperationOf<"setSize">): void {
    if (isSetOnce) return;
    const { local, path, at } = this.#reserved(value);
    const otherwise = setBy === undefined ? unused : `0 if ${this.#localOf(setBy)} is None else 1`;
    this.#writer.block(`if ${local} == -1`, () => this.#writer.line(`${local} = ${otherwise}`));
    emitChecks(this.#context.file, this.#writer, checks, { value: local, path, at });
    for (const one of announces)
      this.#requirePresence(one, `(${this.#localOf(one.part)} is None) != (${local} == 0)`, value.name, at);
  }

  #setLength({ value, step, scale, checks, holders }: WriteOperationOf<"setLength">): void {
    const { chunks } = this.#values;
    const { local, path, at, index } = this.#reserved(value);
    this.#writer.line(`${local} = ${chunks.sizeText(index + 1)}`);
    const held = `[${holders.map(({ name = "" }) => this.#attribute(name)).join(", ")}]`;
    const padded = paddedMessages(this.#context.version, this.#context.family);
    emitChecks(this.#context.file, this.#writer, checks, { padded, value: held, size: local, path, at });
    // The chunk of numbers that share bytes has the variable in it already.
    if (this.#sharedLengths.has(value.name)) {
      const number = unscaledText(local, scale);
      if (number !== local) this.#writer.line(`${local} = ${number}`);
      return;
    }
    const chunk = this.#values.numberChunk(step, unscaledText(local, scale), value.name);
    chunks.splice(index, 1, chunk);
    this.#starts.set(value.name, chunk);
  }

  #setChecksum(one: WriteOperationOf<"setChecksum">): void {
    const { value, step, size, function: name, from, isToEnd } = one;
    const { chunks } = this.#values;
    const { file } = this.#context;
    const { local, path, at, index } = this.#reserved(value);
    const first = from === undefined ? undefined : this.#starts.get(from);
    const [start, end] = [
      first === undefined ? index + 1 : chunks.all.indexOf(first),
      isToEnd ? chunks.all.length : index,
    ];
    const isAround = start <= index && index < end;
    if (isAround) this.#writer.line(`${local} = ${step.kind === "number" ? 0 : `bytes(${size})`}`);
    const covered = this.#names.declare(`${value.name}Covers`);
    this.#writer.line(`${covered} = ${chunks.joinText(start, end)}`);
    // The chunks are joined once, unless a later operation must still find them.
    if (this.#plan.operations.at(-1) === one && !isAround)
      chunks.splice(start, end - start, { text: covered, size: undefined });
    const sum = `wire.checksum(${file.checksum(name)}, ${covered}, ${path}, ${at})`;
    const { min, max } = step.kind === "number" ? integerBounds(step) : { min: 0, max: 0 };
    const checked = step.kind === "number" ? `integer(${sum}, ${min}, ${max}` : `sized_bytes(${sum}, ${size}`;
    this.#writer.line(`${local} = wire.${checked}, ${path}, ${at})`);
  }

  // --------------------------------------------------------------------- bits

  #bitFields({ group, fields }: WriteOperationOf<"bitFields">): void {
    const terms = group.members.flatMap((member, index) => {
      const number = this.#bitValue(fields[index] as FieldOperation, member);
      const shift = shiftOf(member, group);
      if (typeof number === "bigint") return number === 0n ? [] : [String(number << BigInt(shift))];
      return [shift === 0 ? number : `${number} << ${shift}`];
    });
    const step: NumberStep = {
      kind: "number",
      bits: group.size * 8,
      coding: "fixed",
      isSigned: false,
      order: group.order,
      value: "number",
    };
    const chunk = this.#values.chunks.push(this.#values.numberChunk(step, terms.join(" | ") || "0", "bits"));
    for (const { op, value } of fields) if (op === "reserveLength") this.#starts.set(value.name, chunk);
  }

  #bitValue(one: FieldOperation, { step, offset }: BitMember): bigint | string {
    const at = this.#values.chunks.offsetAfter(Math.floor(offset / 8));
    switch (one.op) {
      case "constant":
        this.#remember(one);
        return constantBits(one.wire);
      case "flag":
        return one.source === undefined ? 0n : `(${this.#flag(one)})`;
      case "reserveSize":
        return this.#reserveSize(one, at);
      case "reserveLength":
        this.#sharedLengths.add(one.value.name);
        return this.#reserve(one.value, at);
      case "given": {
        this.#requireValue(one, at);
        this.#requireTag(one, at);
        const number = this.#values.number(one.value, step, this.#localOf(one.part), at);
        return step.isSigned ? `(${number} & ${2n ** BigInt(step.bits) - 1n})` : number;
      }
    }
  }

  #bitRun({ order, body }: WriteOperationOf<"bitRun">): void {
    const writer = this.#writer;
    const start = `8 * ${operand(this.#values.chunks.offset)}`;
    let digits = this.#values.chunks;
    writer.line("# These fields share bytes, so offsets count bits.");
    writer.block("try", () => {
      digits = this.#printedAt(start, order, body);
    });
    writer.block("except wire.WireError as error", () => writer.line("raise wire.from_bits(error) from None"));
    const sizeText = `(${digits.sizeText(0)} + 7) // 8`;
    this.#values.chunks.push({ text: `wire.from_${order}_digits(${digits.joinText()})`, size: undefined, sizeText });
  }

  #shifted({ field }: WriteOperationOf<"shifted">): void {
    const { chunks } = this.#values;
    const bytes = this.#printedAt(chunks.offset, undefined, [field]);
    const text = this.#names.declare(`${field.value.name}Digits`);
    this.#writer.line(`${text} = wire.byte_digits(${bytes.joinText()})`);
    chunks.push({ text, size: undefined });
  }

  /** Prints operations inside or outside a bit run, and returns their chunks. */
  #printedAt(start: string, bitOrder: Context["bitOrder"], operations: readonly WriteOperation[]): Chunks {
    const [context, values] = [this.#context, this.#values];
    this.#context = { ...context, bitOrder };
    this.#values = new ValueWriter(this.#writer, this.#context, this.#variables, start, this.#plan);
    for (const one of operations) this.#operation(one);
    const { chunks } = this.#values;
    [this.#context, this.#values] = [context, values];
    return chunks;
  }

  /** The variable that holds a field of the value. It is declared at its first use. */
  #localOf({ name = "" }: Part): string {
    const known = this.#variables.fields.get(name);
    if (known !== undefined) return known;
    const local = this.#names.declare(name);
    this.#writer.line(`${local} = ${this.#attribute(name)}`);
    this.#variables.fields.set(name, local);
    return local;
  }
}

/** Whether `==` is exact enough. It treats 0.0 and -0.0 as equal, and a tuple and a list as different. */
function hasPlainEquality({ step }: Part, { file }: Context): boolean {
  let base = baseOf(step, file.model.all);
  while (base.kind === "lacking" || base.kind === "optional" || base.kind === "scope")
    base = baseOf(base.step, file.model.all);
  return (base.kind === "number" && base.scaling === undefined) || (base.kind === "bytes" && base.form !== "bytes");
}

function firstFieldOf(one: WriteOperation): string | undefined {
  if (one.op === "bitFields") return one.fields[0]?.value.name;
  return one.op === "bitRun" ? one.first.name : "part" in one ? one.value.name : undefined;
}
