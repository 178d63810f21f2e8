import { integerBounds } from "../../model/accepted-values.ts";
import { baseOf } from "../../model/measure.ts";
import type { NumberStep, Part } from "../../model/model.ts";
import { type BitGroup, type BitMember, shiftOf } from "../../plan/bit-groups.ts";
import { bytesOf, numberOf } from "../../plan/constants.ts";
import type { EncoderPlan, FieldOperation, WriteOperation, WriteOperationOf } from "../../plan/encoder-operations.ts";
import { type FieldOwner, scalarSize, type WireValue } from "../../plan/fields.ts";
import { reservedSizeOf } from "../../plan/numbers.ts";
import { planEncoder } from "../../plan/plan-encoder.ts";
import type { Context } from "./codec-file.ts";
import { bytesText, type GoWriter } from "./go-text.ts";
import type { Variables } from "./inherited.ts";
import { fieldNames, type LocalNames } from "./names.ts";
import { appendText, setText } from "./numbers.ts";
import { presenceText } from "./shared.ts";
import { differsText, literalOf, needsPointer, numberType } from "./value-types.ts";
import { type EarlierFields, unsignedText, ValueWriter } from "./value-writer.ts";

/** Prints the plan for the fields of a message, struct or case: code that appends those of the variable `source` to `b`. */
export function printEncoder(
  writer: GoWriter,
  context: Context,
  owner: FieldOwner,
  source: string,
  variables: Variables,
): void {
  const names = new Map(
    [...fieldNames({ kind: "sequence", parts: owner.parts })].map(([part, field]) => [part.name, field]),
  );
  new Printer(
    writer,
    context,
    planEncoder(owner, context.version, variables.inherited.fields),
    variables,
    ({ name }) => `${source}.${names.get(name)}`,
  ).print();
}

class Printer {
  readonly #writer: GoWriter;
  readonly #context: Context;
  readonly #plan: EncoderPlan;
  readonly #fieldOf: (part: Part) => string;
  readonly #names: LocalNames;
  readonly #variables: Variables;
  readonly #fields: EarlierFields;
  readonly #values: ValueWriter;
  /** The fields at which a checksum begins. */
  readonly #covered: ReadonlySet<string | undefined>;
  /** The offsets of these fields, and of those that are computed after the others. */
  readonly #offsets = new Map<string, string>();
  /** For a size field that shares bytes with others, the statement that sets it. */
  readonly #bitSetters = new Map<string, (number: string) => string>();

  constructor(
    writer: GoWriter,
    context: Context,
    plan: EncoderPlan,
    variables: Variables,
    fieldOf: (part: Part) => string,
  ) {
    this.#writer = writer;
    this.#context = context;
    this.#plan = plan;
    this.#fieldOf = fieldOf;
    this.#names = variables.names;
    this.#variables = variables;
    this.#fields = { ...plan, sizes: new Map() };
    this.#values = new ValueWriter(writer, context, variables, this.#fields);
    this.#covered = new Set(plan.operations.map((one) => (one.op === "setChecksum" ? one.from : undefined)));
  }

  print(): void {
    for (const one of this.#plan.operations) this.#operation(one);
  }

  #operation(one: WriteOperation): unknown {
    const writer = this.#writer;
    if ("part" in one && this.#covered.has(one.value.name)) this.#offsetOf(one.value);
    switch (one.op) {
      case "refuseIfSet":
        return this.#refuseIfSet(one);
      case "given":
        return this.#given(one);
      case "constant":
        this.#rememberConstant(one);
        return this.#constant(one);
      case "flag":
        return writer.line(appendText(one.step, this.#flag(one)));
      case "reserveSize":
        this.#reserve(one.value, reservedSizeOf(one.step));
        return this.#declareSize(one);
      case "reserveLength":
        return this.#reserve(one.value, reservedSizeOf(one.step));
      case "reserveChecksum":
        return this.#reserve(one.value, one.size);
      case "padding":
        return this.#padding(one);
      case "bitFields":
        return this.#bitFields(one);
      case "packed":
        return this.#packed(one);
      case "scope":
        return this.#values.delimited(one.value, one.extent, () => {
          for (const inner of one.body) this.#operation(inner);
        });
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
    const { file, family } = this.#context;
    const context = { all: file.model.all, names: file.names, family };
    const differs = differsText(this.#fieldOf(part), part.default ?? null, part.step, context);
    this.#values.refuse(differs, `notInVersion(${value.path}, len(b), "set")`);
  }

  #padding({ part, value, to, isKept }: WriteOperationOf<"padding">): void {
    if (isKept) {
      const [source, room] = [this.#fieldOf(part), this.#names.declare(value.name, "Room")];
      this.#writer.line(`${room} := aligned(len(b), ${to}) - len(b)`);
      this.#values.refuse(
        `len(${source}) > ${room}`,
        `lengthOutOfRange(${value.path}, len(b), int64(len(${source})), "the largest is "+shown(${room}))`,
      );
      this.#writer.line(`b = append(b, ${source}...)`);
    }
    this.#writer.line(`b = withFill(b, (${to}-len(b)%${to})%${to}, 0)`);
  }

  #given(one: WriteOperationOf<"given">): void {
    const { part, value, presence, tags, emptyWithout } = one;
    const source = this.#fieldOf(part);
    const base = baseOf(value.step, this.#context.version);
    this.#requireTag(one);
    if (presence?.kind === "condition") {
      const earlier = this.#variables.deciding(presence.by, this.#context);
      this.#requirePresence(one, `(${source} != nil) != (${presenceText(presence.by, earlier)})`, presence.decider);
    } else if (presence !== undefined) {
      const other = this.#fieldOf(presence.other);
      const isWrong =
        presence.kind === "after" ? `${source} != nil && ${other} == nil` : `(${source} == nil) != (${other} == nil)`;
      this.#requirePresence(one, isWrong, presence.decider);
    }
    // A tag of bytes is a string in a message.
    const step = tags !== undefined && base.kind === "bytes" ? ({ ...base, form: "utf8" } as const) : value.step;
    this.#remember({ ...value, step }, source);
    if (part.step.kind === "optional") this.#values.optional(value, part.step.by, source);
    else if (emptyWithout === undefined) this.#values.write({ ...value, step }, source);
    else {
      const at = this.#offsetOf(value);
      this.#values.write({ ...value, step }, source);
      this.#values.refuse(
        `${this.#fieldOf(emptyWithout)} == nil && len(${source}) > 0`,
        `invalidValue(${value.path}, ${at}, "not empty", "an empty value, because ${emptyWithout.name} is absent")`,
      );
    }
  }

  #remember({ name, step }: WireValue, text: string): void {
    this.#variables.given.set(name, { text, step: baseOf(step, this.#context.version) });
  }

  #rememberConstant({ value, constant }: WriteOperationOf<"constant">): void {
    const { file, family } = this.#context;
    if (this.#plan.givenFields.has(value.name))
      this.#remember(value, literalOf(constant, value.step, { all: file.model.all, names: file.names, family }));
  }

  #requirePresence({ part, value }: Pick<FieldOperation, "part" | "value">, isWrong: string, decider: string): void {
    this.#values.refuse(
      isWrong,
      `wrongPresence(${value.path}, ${this.#values.at}, ${this.#fieldOf(part)} != nil, "${decider}")`,
    );
  }

  #requireTag({ tags, part, value }: WriteOperationOf<"given">): void {
    if (tags === undefined || tags.values.length === 0) return;
    const source = this.#fieldOf(part);
    const shown = typeof tags.values[0] === "string" ? `shownText(${source})` : `shown(${source})`;
    const [operator, joint] = tags.isOther ? ["==", " || "] : ["!=", " && "];
    this.#values.refuse(
      tags.values.map((tag) => `${source} ${operator} ${JSON.stringify(tag)}`).join(joint),
      `invalidValue(${value.path}, ${this.#values.at}, ${shown}, "${tags.expected}")`,
    );
  }

  #constant({ value, constant }: WriteOperationOf<"constant">): void {
    const { file, version, family } = this.#context;
    const base = baseOf(value.step, version);
    const size = scalarSize(base, version);
    if (base.kind === "number") {
      const number = unsignedText(base, String(numberOf(constant, value.step, version)));
      this.#writer.line(appendText({ ...base, value: "number" }, number, "uint8"));
    } else if (base.kind === "bytes" && size !== undefined && (base.form === "bytes" || base.form === "utf8")) {
      const bytes = new Uint8Array(size).fill(base.fill ?? 0);
      bytes.set(bytesOf(constant));
      this.#writer.line(`b = append(b, ${bytesText(bytes)}...)`);
    } else {
      const local = this.#names.declare(value.name, "Constant");
      this.#writer.line(
        `${local} := ${literalOf(constant, value.step, { all: file.model.all, names: file.names, family })}`,
      );
      this.#values.write(value, local);
    }
  }

  // --------------------------------------------------------- computed numbers

  #flag({ source }: WriteOperationOf<"flag">): string {
    return source === undefined ? "false" : `${this.#fieldOf(source)} != nil`;
  }

  /** The variable with the offset of a field. The first call emits it. */
  #offsetOf({ name }: WireValue): string {
    const known = this.#offsets.get(name);
    if (known !== undefined) return known;
    const offset = this.#names.declare(name, "Offset");
    this.#writer.line(`${offset} := len(b)`);
    this.#offsets.set(name, offset);
    return offset;
  }

  #reserve(value: WireValue, size: number): void {
    this.#offsetOf(value);
    this.#writer.line(size > 8 ? `b = withFill(b, ${size}, 0)` : `b = append(b, ${Array(size).fill(0).join(", ")})`);
  }

  #declareSize({ value }: WriteOperationOf<"reserveSize">): void {
    const local = this.#names.declare(value.name, "Number");
    this.#fields.sizes.set(value.name, local);
    this.#writer.line(`${local} := int64(-1)`);
  }

  #setSize({ value, step, isSetOnce, unused, checks, announces }: WriteOperationOf<"setSize">): void {
    const [local, at] = [this.#fields.sizes.get(value.name) ?? "", this.#offsetOf(value)];
    if (!isSetOnce) this.#writer.block(`if ${local} == -1`, () => this.#writer.line(`${local} = ${unused}`));
    this.#values.beginningAt(at, () => {
      this.#values.check(checks, { base: step, value: local, path: value.path });
      for (const one of announces)
        this.#requirePresence(one, `(${this.#fieldOf(one.part)} == nil) != (${local} == 0)`, value.name);
    });
    this.#writer.line(this.#bitSetters.get(value.name)?.(local) ?? setText(step, at, local));
  }

  #setLength({ value, step, scale, checks }: WriteOperationOf<"setLength">): void {
    const [size, at] = [this.#names.declare(value.name, "Size"), this.#offsetOf(value)];
    this.#writer.line(`${size} := len(b) - ${at} - ${reservedSizeOf(step)}`);
    this.#values.check(checks, { size, path: value.path, at });
    this.#writer.line(setText(step, at, this.#values.unscaled(value, size, scale)));
  }

  #setChecksum({ value, step, function: name, from }: WriteOperationOf<"setChecksum">): void {
    const { file, version } = this.#context;
    const [sum, at] = [this.#names.declare(value.name, "Checksum"), this.#offsetOf(value)];
    const size = scalarSize(step, version) ?? 0;
    const covered = from === undefined ? `${at}+${size}, len(b)` : `${this.#offsets.get(from)}, ${at}`;
    this.#writer.line(`${sum} := ${file.checksum(name)}(slice(b, ${covered}))`);
    // A result that is cut to fit would give a frame that the decoder refuses.
    if (step.kind !== "number") {
      this.#values.refuse(
        `len(${sum}) != ${size}`,
        `invalidValue(${value.path}, ${at}, shownText(string(${sum})), "${size} bytes")`,
      );
      this.#writer.line(`copy(b[${at}:], ${sum})`);
      return;
    }
    const { min, max } = integerBounds(step);
    if (step.bits < 64 && !(name === "crc32" && max >= 0xffff_ffffn))
      this.#values.refuse(
        `int64(${sum}) < ${min} || int64(${sum}) > ${max}`,
        `outOfRange(${value.path}, ${at}, shown(${sum}), "the largest is ${max}")`,
      );
    this.#writer.line(setText(step, at, sum));
  }

  // --------------------------------------------------------------------- bits

  #bitFields({ group, fields }: WriteOperationOf<"bitFields">): void {
    const { members, size, order } = group;
    const writer = this.#writer;
    const isLong = size > 8;
    const isPatched = isLong || fields.some(({ op, value }) => op === "reserveSize" || this.#covered.has(value.name));
    const start = isPatched ? this.#offsetOf((fields[0] as FieldOperation).value) : "len(b)";
    const terms = members.flatMap((member, index) => {
      const one = fields[index] as FieldOperation;
      const at = member.offset < 8 ? start : `${start}+${Math.floor(member.offset / 8)}`;
      if (isPatched) this.#offsets.set(one.value.name, at);
      if (one.op === "reserveSize")
        this.#bitSetters.set(one.value.name, (number) => setBitsText(start, member, group, number));
      const number = this.#values.beginningAt(at, () =>
        this.#bitValue(one, member.step, size === 1 ? "byte" : "uint64"),
      );
      if (number === undefined) return [];
      if (isLong) return [setBitsText(start, member, group, number)];
      const shift = shiftOf(member, group);
      const bits =
        member.step.isSigned && one.op === "given" ? `${number}&${2n ** BigInt(member.step.bits) - 1n}` : number;
      return [shift === 0 ? bits : `${bits}<<${shift}`];
    });
    const word = terms.join("|") || "0";
    if (isLong) for (const line of [`b = withFill(b, ${size}, 0)`, ...terms]) writer.line(line);
    else
      writer.line(
        size === 1 ? `b = append(b, ${word})` : `b = with${order === "big" ? "Big" : "Little"}(b, ${word}, ${size})`,
      );
  }

  /** Emits the checks of a number that shares bytes. Returns it as a `type`, or `undefined` if it is 0 for now. */
  #bitValue(one: FieldOperation, step: NumberStep, type: string): string | undefined {
    switch (one.op) {
      case "constant": {
        this.#rememberConstant(one);
        const number = BigInt.asUintN(step.bits, BigInt(numberOf(one.constant, one.part.step, this.#context.version)));
        return number === 0n ? undefined : String(number);
      }
      case "flag":
        return one.source && `${type}(bit(${this.#flag(one)}))`;
      case "reserveSize":
        return void this.#declareSize(one);
      case "given": {
        const source = this.#fieldOf(one.part);
        this.#requireTag(one);
        this.#remember(one.value, source);
        if (step.null === undefined) {
          this.#values.checkNumber(one.value, step, source);
          return `${type}(${step.value === "boolean" ? `bit(${source})` : source})`;
        }
        const number = this.#names.declare(one.value.name, "Number");
        this.#writer.line(`${number} := ${numberType(step)}(${step.null})`);
        this.#writer.block(`if ${source} != nil`, () => {
          this.#values.checkNumber(one.value, step, `*${source}`);
          this.#writer.line(`${number} = *${source}`);
        });
        return `${type}(${number})`;
      }
    }
  }

  #packed({ fields }: WriteOperationOf<"packed">): void {
    const writer = this.#writer;
    const { file, family, version } = this.#context;
    writer.line("// From here on flags are single bits, and what follows them is not aligned to a byte.");
    writer.line("used := 0");
    let bits = 0;
    const putFlag = (text: string) => {
      writer.line(`b, used = withBit(b, used, ${text})`);
      bits++;
    };
    for (const { part, value } of fields) {
      const source = this.#fieldOf(part);
      const put = (text: string) => {
        const base = baseOf(value.step, version);
        if (base.kind === "number" && base.value === "boolean") return putFlag(text);
        const start = this.#names.declare(value.name, "Start");
        writer.line(`${start} := len(b)`);
        // The value begins in the byte of the last flag, unless flags fill that.
        this.#values.beginningAt(bits % 8 === 0 ? "len(b)" : "len(b)-1", () => this.#values.write(value, text));
        writer.line(`b = packed(b, ${start}, used)`);
      };
      if (part.step.kind === "optional") {
        putFlag(`${source} != nil`);
        writer.block(`if ${source} != nil`, () =>
          put(needsPointer(file.shape(value.step, family)) ? `*${source}` : source),
        );
      } else put(source);
    }
  }
}

/** The statement that sets a number among the zero bits of a group at `start`. */
function setBitsText(start: string, member: BitMember, group: BitGroup, number: string): string {
  const { size, order } = group;
  const shift = shiftOf(member, group);
  const wide = number.startsWith("uint64(") ? number : `uint64(${number})`;
  if (size > 8) return `${order}SetBits(b[${start}:], ${member.offset}, ${member.step.bits}, ${wide})`;
  return size === 1
    ? `b[${start}] |= byte(${number} << ${shift})`
    : `${order}Or(b[${start}:], ${wide}<<${shift}, ${size})`;
}
