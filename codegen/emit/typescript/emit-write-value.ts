import type CodeBlockWriter from "code-block-writer";
import { isUtf16 } from "../../model/encodings.ts";
import { baseOf, keptBytes, numberRange, trueNumber } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  Extent,
  FunctionStep,
  NumberStep,
  Presence,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import { paddedMessages } from "../../model/nested-padding.ts";
import { isCheck, type Surroundings, type ValueOperation } from "../../plan/encoder-operations.ts";
import { isNullable, isUtf8, type NullableStep, scalarSize, type WireValue } from "../../plan/fields.ts";
import { deciderName, type Inherited, inheritedBy } from "../../plan/inherited.ts";
import { isVarint, reservedSizeOf } from "../../plan/numbers.ts";
import { planValue, withOnly } from "../../plan/plan-encoder.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { amongText, hasRanges, typeScriptOperators } from "../among-text.ts";
import { after, operand, type Position, positionText, scaledText } from "../arithmetic-text.ts";
import { type Context, type NameScope, throwIf } from "./codec-file.ts";
import {
  type Deciding,
  decidingText,
  earlierIn,
  followedIf,
  inheritedArguments,
  type Place,
  placeOf,
  unnarrowed,
} from "./earlier-parts.ts";
import { type CheckedValue, emitChecks, unscaledText } from "./emit-checks.ts";
import { customWriter } from "./emit-custom-codecs.ts";
import { tagOfEnumName } from "./emit-enums.ts";
import { scalarWrite, wireNumber } from "./emit-scalars.ts";
import { setVarintLength, writeVarint } from "./emit-varints.ts";
import { setBytes, setNumber } from "./number-functions.ts";
import { countText, isBigint, typeText } from "./value-type.ts";

/** The fields before a value, by name. */
export interface EarlierFields extends Place, Surroundings {
  readonly sizes: Map<string, ReservedSize>;
}

/** The fields at the start of a function. */
export function earlierFields(inherited: Inherited, around: Surroundings = withOnly(inherited.fields)): EarlierFields {
  const { sizeFields, givenFields } = around;
  return { ...placeOf(inherited), sizeFields, givenFields, sizes: new Map() };
}

/** The bytes reserved for a size field. */
export interface ReservedSize {
  /** Gives the statement that writes the number. */
  readonly set: (number: string) => string;
  /** The variable with the number, which is -1 while it is unknown; `undefined` if the number is set once. */
  readonly local: string | undefined;
}

/** Emits code that writes values that follow one another. */
export class ValueWriter {
  readonly fields: EarlierFields;
  readonly #writer: CodeBlockWriter;
  readonly #context: Context;
  readonly #scope: NameScope;
  #position: Position;

  constructor(writer: CodeBlockWriter, context: Context, scope: NameScope, start: Position, fields: EarlierFields) {
    this.#writer = writer;
    this.#context = context;
    this.#scope = scope;
    this.#position = start;
    this.fields = fields;
  }

  /** The position after the last value. */
  get position(): Position {
    return this.#position;
  }

  /** Emits code that writes the value of the variable `local`. `isReferenced`: later fields need its number. */
  value(value: WireValue, local: string, isReferenced = false): void {
    this.fields.nesting.inside(value.step, this.#context.version, (checks) => {
      for (const { parameter, least, max } of checks) {
        const error = `wire.tooDeep(${value.path}, ${positionText(this.#position)}, ${max})`;
        throwIf(this.#writer, `${parameter} >= ${least}`, error);
      }
      this.#value(value, local, isReferenced);
    });
  }

  #value(value: WireValue, local: string, isReferenced: boolean): void {
    const { version } = this.#context;
    const base = baseOf(value.step, version);
    if (base.kind === "number" && this.#context.bitOrder !== undefined) this.#bits(value, base, local, isReferenced);
    else if (this.#context.bitOrder !== undefined && (base.kind === "float" || base.kind === "bytes"))
      this.wholeBytes(value.name, (aligned) => aligned.#value(value, local, isReferenced));
    else if (scalarSize(base, version) !== undefined) this.#scalar(value, local, isReferenced);
    else if (base.kind === "number") this.#varint(value, base, local);
    else if (isNullable(base)) this.#nullable(value, base, local);
    else if (base.kind === "bytes" || base.kind === "scope") this.#sized(value, base, local);
    else if (base.kind === "function") this.#custom(value, base, local);
    else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by, local);
    else this.#composite(value, local);
  }

  /**
   * Runs `write`, which emits code for whole bytes. In a bit run they are written over the byte in which they begin, so
   * that errors name this byte, and are then moved behind its bits.
   */
  wholeBytes(name: string, write: (aligned: ValueWriter) => void): void {
    if (this.#context.bitOrder === undefined) return void write(this);
    const writer = this.#writer;
    const at = positionText(this.#position);
    const start = this.#scope.declare(`${name}Start`);
    const used = this.#scope.declare(`${name}Bit`);
    const first = this.#scope.declare(`${name}FirstByte`);
    writer.writeLine(`const ${start} = Math.floor(${at});`);
    writer.writeLine(`const ${used} = (${at} - ${start}) * 8;`);
    writer.writeLine(`const ${first} = ${used} === 0 ? 0 : wire.readU8(target.bytes, ${start});`);
    const context = { ...this.#context, bitOrder: undefined };
    const aligned = new ValueWriter(writer, context, this.#scope, { base: start, delta: 0 }, this.fields);
    write(aligned);
    const end = positionText(aligned.position);
    writer.writeLine(`if (${used} > 0) wire.moveBehindBits(target, ${start}, ${end}, ${first}, ${used});`);
    this.advance(`${name}Next`, `${end} + ${used} / 8`);
  }

  /** Emits code that writes a value if there is one, and the flag before it. */
  optional(value: WireValue, by: Presence | undefined, local: string): void {
    const end = this.#scope.declare(`${value.name}End`);
    if (by?.kind === "prefix") this.number(by.number, `${local} === undefined ? 0 : ${trueNumber(by.number)}`);
    const content = this.#position;
    this.#writer.writeLine(`let ${end} = ${positionText(content)};`);
    this.#writer.write(`if (${local} !== undefined)`).block(() => {
      const inner = this.#inner(content);
      inner.value(value, local);
      this.#writer.writeLine(`${end} = ${positionText(inner.position)};`);
    });
    this.#moveTo(end);
  }

  /** Emits code that writes a number that is known to fit. */
  number(step: NumberStep, number: string): void {
    this.#writer.writeLine(setNumber(step, positionText(this.#position), number, this.#context.bitOrder));
    this.skip(step.bits / 8);
  }

  /** The expression for a number that shares bytes, which checks its type. For a flag it is a condition. */
  checkedBits(value: WireValue, step: NumberStep, local: string, at: string, isReferenced: boolean): string {
    const { file, version } = this.#context;
    const where = `${value.path}, ${at}`;
    const enumName = enumNameOf(value.step, version);
    if (enumName !== undefined) {
      const call = `${tagOfEnumName(file, enumName, version)}(${local}, ${where})`;
      if (!isReferenced) return call;
      const number = this.#scope.declare(`${value.name}Number`);
      this.#writer.writeLine(`const ${number} = ${call};`);
      this.fields.earlier.set(value.name, { value: local, number });
      return number;
    }
    if (step.value === "boolean") return `wire.checkBool(${local}, ${where})`;
    const { min, max } = numberRange(step);
    const number = wireNumber(this.#writer, this.#context, this.#scope, value, local, at);
    if (step.value === "bigint") return `wire.checkBigint(${number}, ${min}n, ${max}n, ${where})`;
    return `wire.checkInteger(${number}, ${min}, ${max}, ${where})`;
  }

  /** Emits the constraints of a number, which do not apply to null. */
  checkNumber(value: WireValue, base: NumberStep, local: string, at: string): void {
    if (this.#plan(value).length === 0) return;
    const emit = () => this.#checks(value, local, undefined, at);
    if (base.null === undefined) emit();
    else this.#writer.write(`if (${local} !== null)`).block(emit);
  }

  /** Goes on at another position, where other code has written something. */
  goTo(position: Position): void {
    this.#position = position;
  }

  skip(size: number): void {
    this.#position = after(this.#position, size);
  }

  /** Emits a variable with the end that an expression gives, and goes on there. */
  advance(wanted: string, end: string): void {
    const name = this.#scope.declare(wanted);
    this.#writer.writeLine(`const ${name} = ${end};`);
    this.#moveTo(name);
  }

  /** The value of the earlier field that selects the case or condition of this one. */
  deciding(by: Decider): Deciding {
    const earlier = earlierIn(this.fields, by.part);
    return decidingText(this.#context, by, earlier, this.fields.givenFields.get(by.part) as Step);
  }

  sizeField(name: string): ReservedSize {
    const size = this.fields.sizes.get(name);
    if (size === undefined) throw new Error(`the field ${name} is set before it has its room`);
    return size;
  }

  /** Emits code that writes a length for what `body` writes. */
  within(value: WireValue, extent: Extent, body: () => void): void {
    const at = this.#position;
    const start = contentStart(at, extent);
    this.#position = start;
    body();
    this.#bounded(value, extent, at, start, this.#position, undefined);
  }

  // ------------------------------------------------------------------- kinds

  #bits(value: WireValue, base: NumberStep, local: string, isReferenced: boolean): void {
    const at = positionText(this.#position);
    const number = this.checkedBits(value, base, local, at, isReferenced);
    this.number(base, base.value === "boolean" ? `${number} ? ${trueNumber(base)} : 0` : number);
    this.checkNumber(value, base, local, at);
  }

  #scalar(value: WireValue, local: string, isReferenced: boolean): void {
    const { version } = this.#context;
    const base = baseOf(value.step, version);
    const at = positionText(this.#position);
    if (base.kind === "number") this.#number(value, base, local, at, isReferenced);
    else {
      this.#writer.writeLine(scalarWrite(value, this.#context, local, at));
      this.#checks(value, local, undefined, at);
    }
    this.#position = after(this.#position, scalarSize(base, version) ?? 0);
  }

  #number(value: WireValue, base: NumberStep, local: string, at: string, isReferenced: boolean): void {
    const { file, version } = this.#context;
    const enumName = enumNameOf(value.step, version);
    if (enumName !== undefined && isReferenced) {
      const number = this.#scope.declare(`${value.name}Number`);
      this.#writer.writeLine(
        `const ${number} = ${tagOfEnumName(file, enumName, version)}(${local}, ${value.path}, ${at});`,
      );
      this.#writer.writeLine(setBytes(base, at, number));
      this.fields.earlier.set(value.name, { value: local, number });
      return;
    }
    this.#writer.writeLine(
      scalarWrite(value, this.#context, wireNumber(this.#writer, this.#context, this.#scope, value, local, at), at),
    );
    this.checkNumber(value, base, local, at);
  }

  #varint(value: WireValue, base: NumberStep, local: string): void {
    const at = positionText(this.#position);
    const end = this.#scope.declare(`${value.name}End`);
    const number = wireNumber(this.#writer, this.#context, this.#scope, value, local, at);
    this.#writer.writeLine(`const ${end} = ${writeVarint(this.#context.file, base, at, number, value.path)};`);
    this.checkNumber(value, base, local, at);
    this.#moveTo(end);
  }

  #sized(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const at = this.#position;
    if (base.kind === "bytes" && base.extent.kind === "stop" && (isUtf8(base) || isUtf16(base.encoding))) {
      this.#terminatedString(value, base.extent.byte, base.encoding, local);
      return;
    }
    const start = contentStart(at, base.extent);
    const end = this.#content(value, base, local, start);
    this.#bounded(value, base.extent, at, start, end, local);
  }

  /** A text in UTF-8 or UTF-16, and its terminator. */
  #terminatedString(value: WireValue, stop: number, encoding: string | undefined, local: string): void {
    const at = positionText(this.#position);
    const end = this.#scope.declare(`${value.name}End`);
    const write =
      encoding === undefined
        ? `wire.writeStoppedString(target, ${at}, ${local}, ${stop}, ${value.path}, ${at})`
        : `wire.writeStoppedUtf16(target, ${at}, ${local}, ${this.#context.file.encoding(encoding)}, ${value.path})`;
    this.#writer.writeLine(`const ${end} = ${write};`);
    let length: string | undefined;
    if (this.#plan(value).some(needsSize)) {
      length = this.#scope.declare(`${value.name}Length`);
      this.#writer.writeLine(`const ${length} = ${end} - ${encoding === undefined ? 1 : 2} - ${operand(at)};`);
    }
    this.#checks(value, local, length, at);
    this.#moveTo(end);
  }

  /** Emits code that writes a text, bytes or what a scope holds. Returns the variable with its end. */
  #content(value: WireValue, base: BytesStep | ScopeStep, local: string, start: Position): Position {
    const at = positionText(this.#position);
    const content = positionText(start);
    if (base.kind === "scope" && base.step.kind !== "held") {
      const inner = this.#inner(start);
      followedIf(this.fields, "false", () => inner.value({ ...value, step: base.step }, local));
      return inner.position;
    }
    const end = this.#scope.declare(`${value.name}End`);
    if (base.kind === "scope") {
      const write = this.#context.file.inner.messageWriter(this.#context);
      this.#writer.writeLine(`const ${end} = ${write}(target, ${content}, ${local}, ${value.path});`);
    } else if (base.encoding !== undefined) {
      const text = `${local}, ${this.#context.file.encoding(base.encoding)}`;
      this.#writer.writeLine(`const ${end} = wire.writeText(target, ${content}, ${text}, ${value.path}, ${at});`);
    } else {
      const write = base.form === "utf8" ? "wire.writeString" : "wire.writeBytes";
      this.#writer.writeLine(`const ${end} = ${write}(target, ${content}, ${local}, ${value.path}, ${at});`);
    }
    return { base: end, delta: 0 };
  }

  /** Emits the length prefix or terminator of bytes that are already written, and the checks of their constraints. */
  #bounded(
    value: WireValue,
    extent: Extent,
    at: Position,
    start: Position,
    contentEnd: Position,
    local: string | undefined,
  ): void {
    const base = baseOf(value.step, this.#context.version);
    this.#position = contentEnd;
    if (base.kind === "scope" && base.trimmed !== undefined) {
      const { least, unit } = keptBytes(base);
      const from = positionText(after(start, least));
      const last = `wire.endOfFilled(target.bytes, ${from}, ${positionText(contentEnd)}, 0)`;
      this.advance(
        `${value.name}TrimmedEnd`,
        unit === 1 ? last : `${from} + wire.aligned(${last} - ${operand(from)}, ${unit})`,
      );
    }
    const [offset, end] = [positionText(at), positionText(this.#position)];
    const hasFixedPrefix = extent.kind === "prefix" && !isVarint(extent.number);
    let size = "";
    if (hasFixedPrefix || this.#plan(value).some(needsSize)) {
      size = this.#scope.declare(`${value.name}Length`);
      this.#writer.writeLine(`const ${size} = ${end} - ${operand(positionText(start))};`);
    }
    if (extent.kind === "stop") {
      const content = `${positionText(start)}, ${end}, ${extent.byte}, ${local}`;
      this.advance(`${value.name}Next`, `wire.writeStop(target, ${content}, ${value.path}, ${offset})`);
    }
    this.#checks(value, local, size, offset);
    if (extent.kind !== "prefix") return;
    const { number, scale } = extent;
    if (hasFixedPrefix) this.#writer.writeLine(setBytes(number, offset, unscaledText(size, scale)));
    else this.advance(`${value.name}NewEnd`, setVarintLength(this.#context.file, number, offset, end, scale));
  }

  /** A value whose length can stand for null. */
  #nullable(value: WireValue, base: NullableStep, local: string): void {
    const writer = this.#writer;
    const at = this.#position;
    const { number } = base.extent;
    const end = this.#scope.declare(`${value.name}End`);
    const start = contentStart(at, base.extent);
    writer.writeLine(`let ${end} = ${positionText(start)};`);
    writer.write(`if (${local} === null)`).block(() => {
      if (isVarint(number)) {
        const write = writeVarint(this.#context.file, number, positionText(at), String(base.extent.null), value.path);
        writer.writeLine(`${end} = ${write};`);
      } else writer.writeLine(setBytes(number, positionText(at), base.extent.null));
    });
    writer.write("else").block(() => {
      const inner = this.#inner(at);
      inner.#sized(value, base, local);
      writer.writeLine(`${end} = ${positionText(inner.position)};`);
    });
    this.#moveTo(end);
  }

  #custom(value: WireValue, { name }: FunctionStep, local: string): void {
    const write = customWriter(this.#context.file, name);
    this.advance(`${value.name}End`, `${write}(target, ${positionText(this.#position)}, ${local}, ${value.path})`);
  }

  /** A value whose type is selected by an earlier part. */
  #chosen(value: WireValue, choice: ChoiceStep, by: Decider, local: string): void {
    const writer = this.#writer;
    const [part, deciding, isRanged] = [deciderName(by), this.deciding(by), hasRanges(choice.cases)];
    const text = unnarrowed(deciding.text, choice.cases);
    const end = this.#scope.declare(`${value.name}End`);
    writer.writeLine(`let ${end}: number;`);
    const branch = (step: Step) => {
      const typed = this.#scope.declare(`${value.name}Value`);
      const type = typeText(step, this.#context);
      writer.writeLine(`const ${typed} = ${local} as ${type};`);
      const inner = this.#inner(this.#position);
      inner.value({ ...value, step }, typed);
      writer.writeLine(`${end} = ${positionText(inner.position)};`);
      writer.writeLine("break;");
    };
    writer.write(`switch (${isRanged ? "true" : text})`).block(() => {
      for (const { step, ...values } of choice.cases) {
        const labels = isRanged
          ? [`case ${amongText(text, values, typeScriptOperators)}:`]
          : values.is.map((plain) => `case ${JSON.stringify(plain)}:`);
        for (const label of labels.slice(0, -1)) writer.writeLine(label);
        writer.write(`${labels.at(-1)} `).block(() => branch(step));
      }
      writer.write("default: ").block(() => {
        if (choice.otherwise !== undefined) branch(choice.otherwise);
        else {
          const error = `wire.invalidValue(${value.path}, ${positionText(this.#position)}, ${local}, "no value, as ${part} says")`;
          writer.writeLine(`throw ${error};`);
        }
      });
    });
    this.#moveTo(end);
  }

  #composite(value: WireValue, local: string): void {
    const at = positionText(this.#position);
    const base = baseOf(value.step, this.#context.version);
    const inherited = inheritedBy(base, this.#context.version, this.fields.givenFields);
    const write = this.#context.file.inner.compositeWriter(this.#context, value, inherited);
    const others = inheritedArguments(inherited, this.fields);
    this.advance(`${value.name}End`, `${write}(target, ${at}, ${local}, ${value.path}${others})`);
    if (base.kind === "list") this.#checks(value, local, countText(local, base), at);
  }

  // ------------------------------------------------------------------ checks

  #plan({ step }: WireValue): readonly ValueOperation[] {
    return planValue(step, this.#context.version, this.fields);
  }

  #checks(value: WireValue, local: string | undefined, size: string | undefined, at: string): void {
    const { version, family } = this.#context;
    const padded = paddedMessages(version, family);
    const checked = { isBigint: isBigint(value.step, version), padded, value: local, size, path: value.path, at };
    for (const one of this.#plan(value)) this.#print(one, checked);
  }

  /**
   * The functions of the runtime that write a terminator also search the content for that terminator, so `noTerminator`
   * needs no code.
   */
  #print(one: ValueOperation, checked: CheckedValue): void {
    const writer = this.#writer;
    if (isCheck(one)) emitChecks(writer, [one], checked);
    else if (one.kind === "ifNotEmpty") {
      writer.write(`if (${checked.size} > 0)`).block(() => {
        for (const inner of one.operations) this.#print(inner, { ...checked, size: String(one.size) });
      });
    } else if (one.kind === "requireSize") {
      const given = scaledText(earlierIn(this.fields, one.field).value, one.scale);
      const details = `${checked.size}, "${one.unit}", "${one.field}", ${given}`;
      throwIf(writer, `${checked.size} !== ${given}`, `wire.otherSize(${checked.path}, ${checked.at}, ${details})`);
    } else if (one.kind === "setSize") {
      const { set, local } = this.sizeField(one.field);
      const number = unscaledText(checked.size ?? "", one.scale);
      const where = `${checked.path}, ${checked.at}`;
      const agreed = `${local} = wire.agreedSize(${local}, ${number}, "${one.field}", ${where});`;
      writer.writeLine(local === undefined ? set(number) : agreed);
    }
  }

  #inner(start: Position): ValueWriter {
    return new ValueWriter(this.#writer, this.#context, this.#scope, start, this.fields);
  }

  #moveTo(variable: string): void {
    this.#position = { base: variable, delta: 0 };
  }
}

/** Where the content of a value begins. */
function contentStart(at: Position, extent: Extent): Position {
  return extent.kind === "prefix" ? after(at, reservedSizeOf(extent.number)) : at;
}

function needsSize(one: ValueOperation): boolean {
  return one.kind === "limit" ? one.subject === "size" : !["pattern", "property", "noTerminator"].includes(one.kind);
}
