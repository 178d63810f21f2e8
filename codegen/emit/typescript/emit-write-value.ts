import type { CodeBlockWriter } from "ts-morph";
import { baseOf, checksOf } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  FunctionStep,
  NumberStep,
  OptionalStep,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import { isNullable, type NullableStep, scalarSize, type WireValue } from "../../plan/fields.ts";
import { isVarint, reservedSizeOf } from "../../plan/numbers.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { after, type Position, positionText } from "../arithmetic-text.ts";
import { type Context, type NameScope, throwIf } from "./codec-file.ts";
import { type EarlierPart, isMet } from "./earlier-parts.ts";
import { emitChecks, looksAtLength, looksAtValue } from "./emit-checks.ts";
import { tagOfEnumName } from "./emit-enums.ts";
import { ownWriter } from "./emit-own.ts";
import { scalarWrite } from "./emit-scalars.ts";
import { setSpreadLength, writeSpread } from "./emit-varints.ts";
import { emitNumber, emitNumberChecks, type LaterNumbers, saysEveryLength } from "./later-numbers.ts";
import { setFunction } from "./number-functions.ts";
import { isBigint, typeText } from "./value-type.ts";

/** What the values use from around them. */
export interface WriterStart {
  /** Earlier parts that the value has, by name. */
  readonly earlier?: Map<string, EarlierPart>;
  /** Earlier numbers that the code sets when it knows them. */
  readonly later?: LaterNumbers;
  /** Names of values whose numbers others use. */
  readonly referenced?: ReadonlySet<string>;
}

/** Emits code that writes values that follow one another in whole bytes. */
export class ValueWriter {
  readonly earlier: Map<string, EarlierPart>;
  readonly #writer: CodeBlockWriter;
  readonly #context: Context;
  readonly #scope: NameScope;
  readonly #later: LaterNumbers | undefined;
  readonly #referenced: ReadonlySet<string>;
  #place: Position;

  constructor(
    writer: CodeBlockWriter,
    context: Context,
    scope: NameScope,
    start: Position,
    { earlier = new Map(), later, referenced = new Set() }: WriterStart = {},
  ) {
    this.#writer = writer;
    this.#context = context;
    this.#scope = scope;
    this.#place = start;
    this.earlier = earlier;
    this.#later = later;
    this.#referenced = referenced;
  }

  /** The place after the last value. */
  get place(): Position {
    return this.#place;
  }

  /** Emits code that writes the value of the variable `local`. */
  value(value: WireValue, local: string): void {
    const { version } = this.#context;
    const base = baseOf(value.step, version);
    if (base.kind === "bytes") this.earlier.set(value.name, { value: local });
    if (scalarSize(base, version) !== undefined) this.#scalar(value, local);
    else if (base.kind === "number") this.#spread(value, base, local);
    else if (isNullable(base)) this.#nullable(value, base, local);
    else if (base.kind === "bytes" || base.kind === "scope") this.#sized(value, base, local);
    else if (base.kind === "function") this.#own(value, base, local);
    else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by.part, local);
    else this.#composite(value, local);
  }

  /** Emits code that writes a value if there is one, and the flag before it. */
  optional(value: WireValue, { by }: OptionalStep, local: string): void {
    const at = positionText(this.#place);
    if (by.kind === "part") this.#requirePresence(value, by, local, at);
    const end = this.#scope.declare(`${value.name}End`);
    const content = by.kind === "prefix" ? after(this.#place, 1) : this.#place;
    if (by.kind === "prefix") this.#writer.writeLine(`wire.setU8(target, ${at}, ${local} === undefined ? 0 : 1);`);
    this.#writer.writeLine(`let ${end} = ${positionText(content)};`);
    this.#writer.write(`if (${local} !== undefined)`).block(() => {
      const inner = this.#inner(content);
      inner.value(value, local);
      this.#writer.writeLine(`${end} = ${positionText(inner.place)};`);
    });
    this.#moveTo(end);
  }

  /** The expression for a number on the wire. If one stands for null, emits a check that the value is not this number. */
  orNull(value: WireValue, base: NumberStep, local: string, at: string): string {
    if (base.null === undefined) return local;
    const none = `${base.null}${base.value === "bigint" ? "n" : ""}`;
    const error = `wire.outOfRange(${value.path}, ${at}, ${local}, "which stands for null")`;
    throwIf(this.#writer, `${local} === ${none}`, error);
    return `${local} === null ? ${none} : ${local}`;
  }

  /** Emits the constraints of a number, which do not apply to null. */
  checkNumber(value: WireValue, base: NumberStep, local: string, at: string): void {
    if (!looksAtValue(checksOf(value.step, this.#context.version), "write")) return;
    const emit = () => this.#checks(value, local, undefined, at);
    if (base.null === undefined) emit();
    else this.#writer.write(`if (${local} !== null)`).block(emit);
  }

  isReferenced(name: string): boolean {
    return this.#referenced.has(name);
  }

  /** Gives a variable of the function a name. */
  declare(wanted: string): string {
    return this.#scope.declare(wanted);
  }

  /** Goes on at another place, where other code has written something. */
  goTo(place: Position): void {
    this.#place = place;
  }

  /** Emits code that writes a length for what `body` writes. */
  within(value: WireValue, extent: Extent, body: () => void): void {
    const at = this.#place;
    const start = contentStart(at, extent);
    this.#place = start;
    body();
    this.#bounded(value, extent, at, start, this.#place, undefined);
  }

  // ------------------------------------------------------------------- kinds

  #scalar(value: WireValue, local: string): void {
    const { version } = this.#context;
    const base = baseOf(value.step, version);
    const at = positionText(this.#place);
    if (base.kind === "number") this.#number(value, base, local, at);
    else {
      this.#writer.writeLine(scalarWrite(value, this.#context, local, at));
      this.#checks(value, local, undefined, at);
    }
    this.#place = after(this.#place, scalarSize(base, version) ?? 0);
  }

  #number(value: WireValue, base: NumberStep, local: string, at: string): void {
    const { file, version } = this.#context;
    const enumName = enumNameOf(value.step, version);
    if (enumName !== undefined && this.#referenced.has(value.name)) {
      const number = this.#scope.declare(`${value.name}Number`);
      this.#writer.writeLine(
        `const ${number} = ${tagOfEnumName(file, enumName, version)}(${local}, ${value.path}, ${at});`,
      );
      this.#writer.writeLine(`${setFunction(base)}(target, ${at}, ${number});`);
      this.earlier.set(value.name, { value: local, number });
      return;
    }
    this.earlier.set(value.name, { value: local, isFlag: base.value === "boolean" });
    this.#writer.writeLine(scalarWrite(value, this.#context, this.orNull(value, base, local, at), at));
    this.checkNumber(value, base, local, at);
  }

  #spread(value: WireValue, base: NumberStep, local: string): void {
    const at = positionText(this.#place);
    const end = this.#scope.declare(`${value.name}End`);
    const number = this.orNull(value, base, local, at);
    this.#writer.writeLine(`const ${end} = ${writeSpread(this.#context.file, base, at, number, value.path)};`);
    this.earlier.set(value.name, { value: local });
    this.checkNumber(value, base, local, at);
    this.#moveTo(end);
  }

  #sized(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const at = this.#place;
    if (base.kind === "bytes" && base.form === "utf8" && base.extent.kind === "stop") {
      this.#stoppedText(value, base.extent.byte, local);
      return;
    }
    const start = contentStart(at, base.extent);
    const end = this.#content(value, base, local, start);
    this.#bounded(value, base.extent, at, start, end, local);
  }

  /** A text and the byte that ends it. */
  #stoppedText(value: WireValue, stop: number, local: string): void {
    const at = positionText(this.#place);
    const end = this.#scope.declare(`${value.name}End`);
    const write = `wire.writeStoppedString(target, ${at}, ${local}, ${stop}, ${value.path}, ${at})`;
    this.#writer.writeLine(`const ${end} = ${write};`);
    let length: string | undefined;
    if (looksAtLength(checksOf(value.step, this.#context.version), "write")) {
      length = this.#scope.declare(`${value.name}Length`);
      this.#writer.writeLine(`const ${length} = ${end} - 1 - ${lengthBase(this.#place)};`);
    }
    this.#checks(value, local, length, at);
    this.#moveTo(end);
  }

  /** Emits code that writes a text, bytes or what a scope holds. Returns the variable with its end. */
  #content(value: WireValue, base: BytesStep | ScopeStep, local: string, start: Position): Position {
    const at = positionText(this.#place);
    const content = positionText(start);
    if (base.kind === "scope" && base.step.kind !== "held") {
      const inner = this.#inner(start);
      inner.value({ ...value, step: base.step }, local);
      return inner.place;
    }
    const end = this.#scope.declare(`${value.name}End`);
    if (base.kind === "scope") {
      const write = this.#context.file.inner.messageWriter(this.#context);
      this.#writer.writeLine(`const ${end} = ${write}(target, ${content}, ${local}, ${value.path});`);
    } else {
      const write = base.form === "utf8" ? "wire.writeString" : "wire.writeBytes";
      this.#writer.writeLine(`const ${end} = ${write}(target, ${content}, ${local}, ${value.path}, ${at});`);
    }
    return { base: end, delta: 0 };
  }

  /** Emits the number, byte or nothing that says where written bytes end, and their constraints. */
  #bounded(
    value: WireValue,
    extent: Extent,
    at: Position,
    start: Position,
    contentEnd: Position,
    local: string | undefined,
  ): void {
    const writer = this.#writer;
    const place = positionText(at);
    const end = positionText(contentEnd);
    const checks = checksOf(value.step, this.#context.version);
    const needsLength =
      (extent.kind === "prefix" && !(isVarint(extent.number) && saysEveryLength(extent.number, extent.scale))) ||
      (extent.kind === "part" && this.#later?.has(extent.part) === true) ||
      extent.kind === "fixed";
    let length: string | undefined;
    if (needsLength || looksAtLength(checks, "write")) {
      length = this.#scope.declare(`${value.name}Length`);
      writer.writeLine(`const ${length} = ${end} - ${lengthBase(start)};`);
    }
    let next = contentEnd;
    const subject = { path: value.path, at: place, length: length ?? "0", unit: "bytes" } as const;
    if (extent.kind === "prefix") {
      if (isVarint(extent.number)) {
        emitNumberChecks(writer, extent.number, extent.scale, subject);
        const moved = this.#scope.declare(`${value.name}NewEnd`);
        const set = setSpreadLength(this.#context.file, extent.number, place, end, extent.scale);
        writer.writeLine(`const ${moved} = ${set};`);
        next = { base: moved, delta: 0 };
      } else emitNumber(writer, extent.number, extent.scale, subject, place);
    }
    if (extent.kind === "part") this.#later?.say(extent.part, extent.scale, subject);
    if (extent.kind === "stop") {
      const stopped = this.#scope.declare(`${value.name}Next`);
      const content = `${positionText(start)}, ${end}`;
      writer.writeLine(
        `const ${stopped} = wire.writeStop(target, ${content}, ${extent.byte}, ${local}, ${value.path}, ${place});`,
      );
      next = { base: stopped, delta: 0 };
    }
    if (extent.kind === "fixed") {
      const error = `wire.lengthOutOfRange(${value.path}, ${place}, ${length}, "not ${extent.count}")`;
      throwIf(writer, `${length} !== ${extent.count}`, error);
    }
    if (local !== undefined) this.#checks(value, local, length, place);
    this.#place = next;
  }

  /** A value whose length can stand for null. */
  #nullable(value: WireValue, base: NullableStep, local: string): void {
    const writer = this.#writer;
    const at = this.#place;
    const { number } = base.extent;
    const end = this.#scope.declare(`${value.name}End`);
    const start = contentStart(at, base.extent);
    writer.writeLine(`let ${end} = ${positionText(start)};`);
    writer.write(`if (${local} === null)`).block(() => {
      if (isVarint(number)) {
        const write = writeSpread(this.#context.file, number, positionText(at), String(base.extent.null), value.path);
        writer.writeLine(`${end} = ${write};`);
      } else writer.writeLine(`${setFunction(number)}(target, ${positionText(at)}, ${base.extent.null});`);
    });
    writer.write("else").block(() => {
      const inner = this.#inner(at);
      inner.#sized(value, { ...base, extent: { ...base.extent, null: undefined } }, local);
      writer.writeLine(`${end} = ${positionText(inner.place)};`);
    });
    this.#moveTo(end);
  }

  #own(value: WireValue, { name }: FunctionStep, local: string): void {
    const end = this.#scope.declare(`${value.name}End`);
    const write = ownWriter(this.#context.file, name);
    this.#writer.writeLine(`const ${end} = ${write}(target, ${positionText(this.#place)}, ${local}, ${value.path});`);
    this.#moveTo(end);
  }

  /** A value whose type an earlier part decides. */
  #chosen(value: WireValue, choice: ChoiceStep, part: string, local: string): void {
    const writer = this.#writer;
    const earlier = this.#earlier(part);
    const end = this.#scope.declare(`${value.name}End`);
    writer.writeLine(`let ${end}: number;`);
    const branch = (step: Step) => {
      const typed = this.#scope.declare(`${value.name}Value`);
      const type = typeText(step, this.#context);
      writer.writeLine(`const ${typed} = ${local} as ${type};`);
      const inner = this.#inner(this.#place);
      inner.value({ ...value, step }, typed);
      writer.writeLine(`${end} = ${positionText(inner.place)};`);
      writer.writeLine("break;");
    };
    writer.write(`switch (${earlier.number ?? earlier.value})`).block(() => {
      for (const { is, step } of choice.cases) {
        const labels = is.map((plain) => `case ${JSON.stringify(plain)}:`);
        for (const label of labels.slice(0, -1)) writer.writeLine(label);
        writer.write(`${labels.at(-1)} `).block(() => branch(step));
      }
      writer.write("default: ").block(() => {
        if (choice.otherwise !== undefined) branch(choice.otherwise);
        else {
          const error = `wire.invalidValue(${value.path}, ${positionText(this.#place)}, ${local}, "no value, as ${part} says")`;
          writer.writeLine(`throw ${error};`);
        }
      });
    });
    this.#moveTo(end);
  }

  #composite(value: WireValue, local: string): void {
    const end = this.#scope.declare(`${value.name}End`);
    const at = positionText(this.#place);
    const base = baseOf(value.step, this.#context.version);
    const { name } = this.#context.file.inner.compositeWriter(this.#context, value);
    this.#writer.writeLine(`const ${end} = ${name}(target, ${at}, ${local}, ${value.path});`);
    if (base.kind === "list" && base.extent.kind === "part") {
      const length = base.key === undefined ? `${local}.length` : `Object.keys(${local}).length`;
      this.#later?.say(base.extent.part, base.extent.scale, { path: value.path, at, length, unit: "entries" });
    }
    this.#moveTo(end);
  }

  // ------------------------------------------------------------------ checks

  /** Emits a check that a value is there if and only if an earlier part says so. */
  #requirePresence(value: WireValue, by: Parameters<typeof isMet>[0], local: string, at: string): void {
    const flag = this.#later?.flag(by.part);
    // The first value that a flag announces decides about the flag, and a length is set by what it counts.
    if (flag?.first === local || this.#later?.has(by.part)) return;
    const condition = flag === undefined ? isMet(by, this.#earlier(by.part)) : `${flag.first} !== undefined`;
    const part = JSON.stringify(by.part);
    this.#writer.writeLine(`wire.requirePresence(${local}, ${condition}, ${part}, ${value.path}, ${at});`);
  }

  #earlier(part: string): EarlierPart {
    const earlier = this.earlier.get(part);
    if (earlier === undefined) throw new Error(`${part} does not stand before what uses it`);
    return earlier;
  }

  #checks(value: WireValue, local: string, size: string | undefined, at: string): void {
    const checks = checksOf(value.step, this.#context.version);
    if (!looksAtValue(checks, "write")) return;
    emitChecks(this.#writer, "write", checks, {
      isBigint: isBigint(value.step, this.#context.version),
      value: local,
      size,
      path: value.path,
      at,
    });
  }

  #inner(start: Position): ValueWriter {
    const inner = { earlier: this.earlier, ...(this.#later === undefined ? {} : { later: this.#later }) };
    return new ValueWriter(this.#writer, this.#context, this.#scope, start, inner);
  }

  #moveTo(variable: string): void {
    this.#place = { base: variable, delta: 0 };
  }
}

/** Where the content of a value begins. */
function contentStart(at: Position, extent: Extent): Position {
  return extent.kind === "prefix" ? after(at, reservedSizeOf(extent.number)) : at;
}

function lengthBase({ base, delta }: Position): string {
  return delta === 0 ? base : `(${base} + ${delta})`;
}
