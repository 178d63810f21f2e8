import { integerBounds } from "../../model/accepted-values.ts";
import { isUtf16 } from "../../model/encodings.ts";
import { baseOf, keptBytes, trueNumber } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  Extent,
  FloatStep,
  ListStep,
  NumberStep,
  Presence,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import { paddedMessages } from "../../model/nested-padding.ts";
import { isCheck, type Surroundings, type ValueOperation } from "../../plan/encoder-operations.ts";
import { substitutesIn } from "../../plan/encoder-rules.ts";
import { scalarSize, type WireValue } from "../../plan/fields.ts";
import { deciderName, inheritedBy } from "../../plan/inherited.ts";
import { flagAsInteger, isVarint, lengthsBefore, reservedSizeOf } from "../../plan/numbers.ts";
import { planValue, withOnly } from "../../plan/plan-encoder.ts";
import { planScale } from "../../plan/scales.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { amongText, pythonOperators } from "../among-text.ts";
import { scaledText } from "../arithmetic-text.ts";
import { type CheckedValue, emitChecks, unscaledText } from "./checks.ts";
import { type Chunk, Chunks } from "./chunks.ts";
import { type Context, structCode } from "./codec-module.ts";
import { longerText, namedIn } from "./expressions.ts";
import { memoryArgument } from "./frame-memory.ts";
import { decidingText, type Variables } from "./inherited.ts";
import type { LocalNames } from "./names.ts";
import { memberName } from "./names.ts";
import { bytesLiteral, type PythonWriter, quoted } from "./python-text.ts";
import { annotation, canBeNull, hasNull } from "./value-types.ts";

/**
 * Emits code that checks values and converts them to bytes. The first check of a value is for its exact type, and only
 * a value of another type takes the slow path through `wire.py`.
 */
export class ValueWriter {
  readonly chunks: Chunks;
  readonly #writer: PythonWriter;
  readonly #context: Context;
  readonly #names: LocalNames;
  readonly #variables: Variables;
  readonly #around: Surroundings;

  constructor(
    writer: PythonWriter,
    context: Context,
    variables: Variables,
    start: string,
    around: Surroundings = withOnly(variables.inherited.fields),
  ) {
    const { names } = variables;
    this.#writer = writer;
    this.#context = context;
    this.#names = names;
    this.#variables = variables;
    this.#around = around;
    this.chunks = new Chunks(context.file, start, (text, count) => {
      const name = names.declare(`offset${count}`);
      writer.line(`${name} = ${text}`);
      return name;
    });
  }

  /** Emits code for the value of the variable `local`. */
  value(value: WireValue, local: string): void {
    this.#variables.nesting.inside(value.step, this.#context.version, (checks) => {
      for (const { parameter, least, max } of checks)
        this.#writer.raiseIf(`${parameter} >= ${least}`, `wire.too_deep(${value.path}, ${this.chunks.offset}, ${max})`);
      this.#value(value, local);
    });
  }

  /** The expression for the earlier field, or its property, that selects a value's case or presence. */
  deciding(by: Decider): string {
    const earlier = this.#variables.fields.get(by.part) ?? "";
    const text = decidingText(this.#context, by, earlier, this.#around.givenFields.get(by.part) as Step);
    // An earlier field has been substituted when it was written, but its properties have not.
    return by.decider === undefined ? text : this.#substituted(text, by.decider);
  }

  /** The expression for a value, with the `olderAs` of an enum value that the version lacks. */
  #substituted(value: string, step: Step): string {
    const { file, version } = this.#context;
    const name = enumNameOf(step, version);
    const substitutes = name === undefined ? [] : substitutesIn(file.model, version, name);
    if (name === undefined || substitutes.length === 0) return value;
    const type = file.type(name);
    const entries = substitutes.map(({ lacking, written }) => `${lacking.number}: ${type}.${memberName(written.name)}`);
    return `${file.constant("_OLDER", `{${entries.join(", ")}}`, `dict[int, ${type}]`)}.get(${value}, ${value})`;
  }

  #value(value: WireValue, local: string): void {
    const { file, version } = this.#context;
    const base = baseOf(value.step, version);
    const at = this.chunks.offset;
    if (base.kind === "number")
      this.chunks.push(this.numberChunk(base, this.number(value, base, local, at), value.name));
    else if (this.#context.bitOrder !== undefined && (base.kind === "float" || base.kind === "bytes"))
      this.wholeBytes(value.name, (aligned) => aligned.#value(value, local));
    else if (base.kind === "float") this.#float(value, base, local, at);
    else if (base.kind === "bytes" && scalarSize(base, version) !== undefined) this.#fixed(value, base, local, at);
    else if ((base.kind === "bytes" || base.kind === "scope") && hasNull(base.extent))
      this.#nullable(value, base, local);
    else if (base.kind === "bytes" || base.kind === "scope") this.#sized(value, base, local);
    else if (base.kind === "function")
      this.#data(
        value,
        `wire.write_custom(${file.custom("write", base.name)}, ${local}, ${at}, memory, ${value.path})`,
      );
    else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by, local);
    else {
      const inherited = inheritedBy(base, version, this.#around.givenFields);
      const write = file.inner.compositeWriter(this.#context, value, inherited);
      const others = memoryArgument(value.step, this.#context) + this.#variables.argumentsFor(inherited);
      this.#data(value, `${write}(${local}, ${value.path}, ${at}${others})`);
      if (base.kind === "list") this.#afterElements(value, base, local, at);
    }
  }

  /** Runs `write`, which emits code for whole bytes. In a bit run they are then converted to digits. */
  wholeBytes(name: string, write: (aligned: ValueWriter) => void): void {
    if (this.#context.bitOrder === undefined) return void write(this);
    const context = { ...this.#context, bitOrder: undefined };
    const aligned = new ValueWriter(this.#writer, context, this.#variables, this.chunks.offset, this.#around);
    write(aligned);
    const text = this.#names.declare(`${name}Digits`);
    this.#writer.line(`${text} = wire.byte_digits(${aligned.chunks.joinText()})`);
    this.chunks.push({ text, size: undefined });
  }

  /** Emits code for a value if there is one, and for the flag before it. */
  optional(value: WireValue, by: Presence | undefined, local: string): void {
    const at = this.chunks.offset;
    const data = this.#names.declare(`${value.name}Data`);
    const [hasFlag, isDigit] = [by?.kind === "prefix", this.#context.bitOrder !== undefined];
    const bits = by?.kind === "prefix" ? by.number.bits : 0;
    const set = by?.kind === "prefix" ? trueNumber(by.number) : 1;
    const digits = [...set.toString(2).padStart(bits, "0")];
    if (this.#context.bitOrder === "little") digits.reverse();
    this.#writer.line(`${data} = ${!hasFlag ? 'b""' : isDigit ? `b"${"0".repeat(bits)}"` : 'b"\\x00"'}`);
    this.#writer.block(`if ${local} is not None`, () => {
      const inner = this.#inner(at);
      if (hasFlag)
        inner.chunks.push(
          isDigit ? { text: `b"${digits.join("")}"`, size: bits } : { text: String(set), code: "B", size: 1 },
        );
      inner.value(value, this.present(value, local));
      this.#writer.line(`${data} = ${inner.chunks.joinText()}`);
    });
    this.chunks.push({ text: data, size: undefined });
  }

  /** The variable with an optional value that is present. Null is `NULL` in the field, and `None` in the variable. */
  present({ name, step }: WireValue, local: string): string {
    if (!canBeNull(step, this.#context.version)) return local;
    const given = this.#names.declare(`${name}Value`);
    this.#writer.line(`${given} = None if ${local} is wire.NULL else ${local}`);
    return given;
  }

  /** The chunk for a number that is known to fit. */
  numberChunk(step: NumberStep, text: string, name: string): Chunk {
    if (step.trueByte !== undefined)
      return this.numberChunk(flagAsInteger(step), `${step.trueByte} if ${text} else 0`, name);
    const { bitOrder } = this.#context;
    if (bitOrder !== undefined) return { text: `wire.${bitOrder}_digits(${text}, ${step.bits})`, size: step.bits };
    const code = step.value === "boolean" && step.bits === 8 ? "?" : structCode(step);
    const order = step.bits === 8 ? undefined : step.order;
    if (code !== undefined) return { text, code, order, size: step.bits / 8 };
    const operand = /^[a-z_]\w*$/.test(text) ? text : `(${text})`;
    if (!isVarint(step)) {
      const sign = step.isSigned ? ", signed=True" : "";
      return { text: `${operand}.to_bytes(${step.bits / 8}, "${step.order}"${sign})`, size: step.bits / 8 };
    }
    const data = this.#names.declare(`${name}Data`);
    if (step.longer !== undefined)
      this.#writer.line(`${data} = wire.write_longer(${text}, ${longerText(this.#context, step)})`);
    else
      this.#writer.line(
        `${data} = wire.write_varint(${step.coding === "zigzag" ? `${operand} << 1 ^ ${operand} >> 63` : text})`,
      );
    return { text: data, size: undefined };
  }

  /** Emits the checks of a number, and returns the variable with the number on the wire. */
  number(value: WireValue, base: NumberStep, local: string, at: string): string {
    const writer = this.#writer;
    if (base.null === undefined) {
      const integer = this.#integer(value, base, local, at);
      this.#print(this.#plan(value), value, { value: integer, at });
      return integer;
    }
    const number = this.#names.declare(`${value.name}Number`);
    writer.line(`${number} = ${base.null}`);
    writer.block(`if ${local} is not None`, () => {
      const integer = this.#integer(value, base, local, at);
      writer.raiseIf(
        `${integer} == ${base.null}`,
        `wire.out_of_range(${value.path}, ${at}, ${integer}, "which stands for null")`,
      );
      this.#print(this.#plan(value), value, { value: integer, at });
      writer.line(`${number} = ${integer}`);
    });
    return number;
  }

  /** Emits the checks of the chunks from `index` on, and puts their length prefix before them or their terminator after them. */
  delimit(value: WireValue, extent: Extent, index: number, checked: Checked & { readonly size: string }): void {
    this.#print(this.#plan(value), value, checked);
    if (extent.kind === "prefix") {
      const prefix = this.numberChunk(extent.number, unscaledText(checked.size, extent.scale), `${value.name}Length`);
      this.chunks.splice(index, 0, prefix);
    }
    if (extent.kind === "stop")
      this.chunks.push(constantChunk(this.#isUtf16(value) ? Uint8Array.of(0, 0) : Uint8Array.of(extent.byte)));
  }

  /** Emits code that replaces a value by an equal one of the exact type, unless it has this type and passes `condition`. */
  requireType(local: string, type: string, conversion: string, condition = ""): void {
    this.#writer.block(`if type(${local}) is not ${type}${condition && ` or ${condition}`}`, () =>
      this.#writer.line(`${local} = wire.${conversion}`),
    );
  }

  // -------------------------------------------------------------------- kinds

  /** Returns the variable with an integer that fits its type: the value itself, or the raw number for it. */
  #integer(value: WireValue, base: NumberStep, local: string, at: string): string {
    const scale = planScale(value.step, this.#context.version);
    if (scale === undefined) {
      this.#numberType(value, base, local, at);
      return local;
    }
    const raw = this.#names.declare(`${value.name}Raw`);
    this.#writer.line(`${raw} = ${this.#context.file.scale(scale)}._raw(${local}, ${value.path}, ${at})`);
    return raw;
  }

  #numberType({ step, path }: WireValue, base: NumberStep, local: string, at: string): void {
    const { file, version } = this.#context;
    const enumName = enumNameOf(step, version);
    const { min, max } = integerBounds(base);
    if (enumName !== undefined) {
      const [type, where] = [file.type(enumName), `${path}, ${at}`];
      const older = this.#substituted(local, step);
      if (older !== local) this.#writer.line(`${local} = ${older}`);
      const table = base.keepsUnknown ? undefined : file.enumTable(enumName, version);
      // Every version of an enum that keeps unknown numbers has every number.
      if (table === undefined)
        this.requireType(local, type, `open_member(${local}, ${type}, ${min}, ${max}, ${where})`);
      else {
        const isLacking = file.lacksValues(enumName, version) ? `${local} not in ${table}` : "";
        this.requireType(local, type, `member(${local}, ${type}, ${table}, ${version.number}, ${where})`, isLacking);
      }
    } else if (base.value === "boolean") this.requireType(local, "bool", `boolean(${local}, ${path}, ${at})`);
    else
      this.requireType(
        local,
        "int",
        `integer(${local}, ${min}, ${max}, ${path}, ${at})`,
        `not ${min} <= ${local} <= ${max}`,
      );
  }

  #float(value: WireValue, base: FloatStep, local: string, at: string): void {
    this.requireType(local, "float", `real(${local}, ${value.path}, ${at})`);
    if (base.bits === 32) this.#writer.line(`wire.check_single(${local}, ${value.path}, ${at})`);
    this.#print(this.#plan(value), value, { value: local, at });
    this.chunks.push({ text: local, code: structCode(base), order: base.order, size: base.bits / 8 });
  }

  /** Bytes or a string of a fixed size. */
  #fixed(value: WireValue, base: BytesStep, local: string, at: string): void {
    const size = scalarSize(base, this.#context.version) ?? 0;
    const where = `${value.path}, ${at}`;
    const isExact = base.form === "bytes" && base.fill === undefined;
    if (isExact)
      this.requireType(local, "bytes", `sized_bytes(${local}, ${size}, ${where})`, `len(${local}) != ${size}`);
    const content = isExact ? local : this.#content(value, base, local, at);
    const checked = { value: local, size: `len(${content})`, content, at };
    const operations = this.#plan(value);
    const isFirst = ({ kind }: ValueOperation) => kind === "noTerminator";
    this.#print(operations.filter(isFirst), value, checked);
    const data = base.fill === undefined ? content : this.#names.declare(`${value.name}Filled`);
    const filled = isUtf16(base.encoding)
      ? `zero_filled(${content}, ${size}`
      : `filled(${content}, ${size}, ${base.fill}`;
    if (base.fill !== undefined) this.#writer.line(`${data} = wire.${filled}, ${where})`);
    this.#print(
      operations.filter((one) => !isFirst(one)),
      value,
      checked,
    );
    this.chunks.push({ text: data, code: `${size}s`, size });
  }

  #sized(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const at = this.chunks.offset;
    const content = this.#content(value, base, local, at);
    const index = this.chunks.all.length;
    this.chunks.push({ text: content, size: undefined });
    this.delimit(value, base.extent, index, { value: local, size: `len(${content})`, content, at });
  }

  /** Emits code for the bytes of a string, of bytes or of what a scope holds. Returns the variable with them. */
  #content(value: WireValue, base: BytesStep | ScopeStep, local: string, at: string): string {
    const where = `${value.path}, ${at}`;
    if (base.kind === "bytes" && base.form === "bytes") {
      this.requireType(local, "bytes", `octets(${local}, ${where})`);
      return local;
    }
    const data = this.#names.declare(`${value.name}Data`);
    if (base.kind === "bytes" && base.encoding !== undefined) {
      this.#writer.line(`${data} = wire.write_text(${local}, "${base.encoding}", ${where})`);
      return data;
    }
    if (base.kind === "bytes") {
      const version = { ipv4: "4, ", ipv6: "6, " }[base.form as string] ?? "";
      const convert = base.form === "utf8" ? "text_bytes" : base.form === "uuid" ? "uuid_bytes" : "address_bytes";
      this.#writer.line(`${data} = wire.${convert}(${local}, ${version}${where})`);
      return data;
    }
    const start = this.chunks.offsetAfter(base.extent.kind === "prefix" ? reservedSizeOf(base.extent.number) : 0);
    if (base.step.kind === "held")
      this.#writer.line(
        `${data} = ${this.#context.file.inner.nestedWriter(this.#context)}(${local}, ${value.path}, ${start})`,
      );
    else {
      const inner = this.#inner(start);
      this.#variables.followedIf("False", () => inner.value({ ...value, step: base.step }, local));
      this.#writer.line(`${data} = ${trimmedText(inner.chunks.joinText(), base)}`);
    }
    return data;
  }

  /** A value whose length prefix can stand for null. */
  #nullable(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const { extent } = base;
    if (extent.kind !== "prefix") throw new Error("only a length prefix can stand for null");
    const data = this.#names.declare(`${value.name}Frame`);
    const at = this.chunks.offset;
    const assign = (emit: (inner: ValueWriter) => void) => () => {
      const inner = this.#inner(at);
      emit(inner);
      this.#writer.line(`${data} = ${inner.chunks.joinText()}`);
    };
    this.#writer.block(
      `if ${local} is None`,
      assign((inner) => inner.chunks.push(inner.numberChunk(extent.number, String(extent.null), `${value.name}Null`))),
    );
    this.#writer.block(
      "else",
      assign((inner) => inner.#sized(value, base, local)),
    );
    this.chunks.push({ text: data, size: undefined });
  }

  /** A value whose type is selected by an earlier field. */
  #chosen(value: WireValue, choice: ChoiceStep, by: Decider, local: string): void {
    const { file, family } = this.#context;
    const writer = this.#writer;
    const [decider, earlier] = [deciderName(by), this.deciding(by)];
    const data = this.#names.declare(`${value.name}Data`);
    const at = this.chunks.offset;
    const context = { all: file.model.all, family, use: String, need: String, withoutAliases: true };
    const all = annotation(value.step, context);
    const isInt = (type: string) =>
      ["int", "bool"].includes(type) || context.all.types.some(({ name, kind }) => name === type && kind === "enum");
    const branch = (step: Step) => () => {
      const typed = this.#names.declare(`${value.name}Value`);
      const type = annotation(step, context);
      // A bool and a member of an enum are ints, so mypy treats a value of such a type as an int. In the same way a str is
      // a Sequence[str], and bytes are a Sequence[int].
      const includes = (one: string, other: string) =>
        one === other ||
        (one === "int" ? isInt(other) : one === { str: "Sequence[str]", bytes: "Sequence[int]" }[other]);
      const isKnown =
        type === all || all.split(" | ").every((other) => type.split(" | ").some((one) => includes(one, other)));
      writer.line(
        `${typed} = ${isKnown ? local : `${file.imports.use("cast")}("${file.annotation(step, family)}", ${local})`}`,
      );
      const write = () => {
        const inner = this.#inner(at);
        inner.value({ ...value, step }, typed);
        writer.line(`${data} = ${inner.chunks.joinText()}`);
      };
      const { kind } = baseOf(step, this.#context.version);
      if (isKnown || (kind !== "sequence" && kind !== "scope")) return write();
      // A type checker accepts the value of another case here, so the error has to name the field.
      writer.block("try", write);
      const lengths = lengthsBefore(step, this.#context.version);
      const start = lengths === 0 ? at : `${at} + ${lengths}`;
      writer.block(`except ${file.exception("AttributeError")}`, () =>
        writer.line(
          `raise wire.invalid_value(${value.path}, ${start}, ${local}, "the type that ${decider} says") from None`,
        ),
      );
    };
    for (const [index, one] of choice.cases.entries())
      writer.block(`${index === 0 ? "if" : "elif"} ${amongText(earlier, one, pythonOperators)}`, branch(one.step));
    const refuse = () =>
      writer.line(`raise wire.invalid_value(${value.path}, ${at}, ${local}, "no value, as ${decider} says")`);
    const otherwise = choice.otherwise === undefined ? refuse : branch(choice.otherwise);
    if (choice.cases.length === 0) otherwise();
    else writer.block("else", otherwise);
    this.chunks.push({ text: data, size: undefined });
  }

  #afterElements(value: WireValue, { extent }: ListStep, local: string, at: string): void {
    const size = hasNull(extent) ? `(0 if ${local} is None else len(${local}))` : `len(${local})`;
    this.#print(this.#plan(value), value, { value: local, size, at });
  }

  #data(value: WireValue, text: string): void {
    const data = this.#names.declare(`${value.name}Data`);
    this.#writer.line(`${data} = ${text}`);
    this.chunks.push({ text: data, size: undefined });
  }

  // ------------------------------------------------------------------- checks

  #plan({ step }: WireValue): readonly ValueOperation[] {
    return planValue(step, this.#context.version, this.#around);
  }

  #print(operations: readonly ValueOperation[], value: WireValue, checked: Checked): void {
    const writer = this.#writer;
    const { path } = value;
    const { size = "", at, content } = checked;
    const { file, version, family } = this.#context;
    const padded = paddedMessages(version, family);
    for (const one of operations) {
      if (isCheck(one))
        emitChecks(file, writer, [one], { ...checked, path, padded, named: namedIn(this.#context, value.step) });
      else if (one.kind === "noTerminator") {
        const expected = `a value without the byte ${one.byte}, which ends it`;
        writer.raiseIf(
          this.#isUtf16(value) ? `"\\x00" in ${checked.value}` : `${one.byte} in ${content}`,
          `wire.invalid_value(${path}, ${at}, ${checked.value}, "${expected}")`,
        );
      } else if (one.kind === "ifNotEmpty")
        writer.block(`if ${size} > 0`, () =>
          this.#print(one.operations, value, { ...checked, size: String(one.size) }),
        );
      else if (one.kind === "requireSize") {
        const given = scaledText(this.#variables.fields.get(one.field) ?? "", one.scale);
        const details = `${size}, "${one.unit}", ${quoted(one.field)}, ${given}`;
        writer.raiseIf(`${size} != ${given}`, `wire.other_size(${path}, ${at}, ${details})`);
      } else {
        const [local, number] = [this.#variables.fields.get(one.field), unscaledText(size, one.scale)];
        const agreed = `wire.agreed_size(${local}, ${number}, ${quoted(one.field)}, ${path}, ${at})`;
        writer.line(`${local} = ${one.isSetOnce ? number : agreed}`);
      }
    }
  }

  #isUtf16({ step }: WireValue): boolean {
    const base = baseOf(step, this.#context.version);
    return base.kind === "bytes" && isUtf16(base.encoding);
  }

  #inner(start: string): ValueWriter {
    return new ValueWriter(this.#writer, this.#context, this.#variables, start, this.#around);
  }
}

/** `content` is the variable with the bytes of the value. */
type Checked = Omit<CheckedValue, "path" | "named"> & { readonly content?: string };

/** The expression for the bytes of a scope, without the zeros that it leaves out. */
export function trimmedText(whole: string, step: ScopeStep): string {
  const { least, unit } = keptBytes(step);
  return step.trimmed === undefined ? whole : `wire.without_zeros(${whole}, ${least}, ${unit})`;
}

/** A literal for bytes of the schema. */
export function constantChunk(bytes: Uint8Array): Chunk {
  return { text: bytesLiteral(bytes), code: `${bytes.length}s`, size: bytes.length };
}
