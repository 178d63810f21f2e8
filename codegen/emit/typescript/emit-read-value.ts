import type { CodeBlockWriter } from "ts-morph";
import { baseOf, checksOf } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  FunctionStep,
  NumberStep,
  Presence,
  Scale,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import {
  after,
  distanceText,
  type NameScope,
  type Place,
  placeText,
  type Surroundings,
  throwIf,
} from "./codec-file.ts";
import { type ContentRange, contentRead } from "./content-range.ts";
import { type EarlierPart, isMet, type Numbers } from "./earlier-parts.ts";
import { emitChecks, looksAtLength, looksAtValue } from "./emit-checks.ts";
import { enumNameOf, readEnumName } from "./emit-enums.ts";
import { ownReader } from "./emit-own.ts";
import { scalarRead } from "./emit-scalars.ts";
import { afterSpread, readSpread } from "./emit-spread.ts";
import { isSpread, numberRead } from "./number-functions.ts";
import { ReadCursor } from "./read-cursor.ts";
import { operand, scaledText } from "./scaled-text.ts";
import { isBigint, typeText } from "./value-type.ts";
import { isNullable, type NullableStep, type Stretch, scalarSize, type WireValue } from "./wire-value.ts";

/** Where a value that is read goes: a new constant, or a variable that is there. */
interface Slot {
  readonly local: string;
  /** `const payload = ` */
  readonly declaration: string;
}

/** What a reader begins with. */
export interface ReaderStart {
  /** Number of bytes whose presence emitted code has already checked. */
  readonly checked?: number;
  /** The variable with the end of the bytes that the values may use. */
  readonly end?: string;
  /** Earlier parts, whose numbers the values use. */
  readonly numbers?: Numbers;
  /** Names of values whose numbers others use. */
  readonly referenced?: ReadonlySet<string>;
}

/** Emits code that reads values that follow one another in whole bytes. */
export class ValueReader {
  readonly numbers: Map<string, EarlierPart>;
  readonly #writer: CodeBlockWriter;
  readonly #surroundings: Surroundings;
  readonly #scope: NameScope;
  readonly #pathPrefix: string;
  readonly #referenced: ReadonlySet<string>;
  readonly cursor: ReadCursor;

  constructor(
    writer: CodeBlockWriter,
    surroundings: Surroundings,
    scope: NameScope,
    pathPrefix: string,
    start: Place,
    { checked = 0, end = "end", numbers = new Map(), referenced = new Set() }: ReaderStart = {},
  ) {
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#scope = scope;
    this.#pathPrefix = pathPrefix;
    this.cursor = new ReadCursor(writer, pathPrefix, start, end, checked);
    this.numbers = new Map(numbers);
    this.#referenced = referenced;
  }

  /** The place after the last value. */
  get place(): Place {
    return this.cursor.place;
  }

  /** The variable with the end of the bytes that values may use. */
  get end(): string {
    return this.cursor.end;
  }

  /**
   * Emits code that reads a value, and returns the constant that holds it. `behind` are the stretches that follow the
   * value. `target` is an existing variable to use. The end of the value is computed only if something follows.
   */
  value(
    value: WireValue,
    behind: readonly Stretch[] = [],
    { target, isFollowed = true }: { readonly target?: string; readonly isFollowed?: boolean } = {},
  ): string {
    const local = target ?? this.#scope.declare(value.name);
    const slot = { local, declaration: target === undefined ? `const ${local} = ` : `${local} = ` };
    if (value.field !== undefined) this.numbers.set(value.field, { value: local });
    this.#read(value, slot, behind, isFollowed);
    return local;
  }

  /** Emits code that reads a value that may be absent. The end is computed only if something follows. */
  optional(value: WireValue, by: Presence, isFollowed: boolean): string {
    const local = this.#scope.declare(value.name);
    const condition = this.#presence(value, by);
    const end = isFollowed ? this.#scope.declare(`${value.name}End`) : undefined;
    this.#writer.writeLine(`let ${local}: ${typeText(value.step, this.#surroundings)} | undefined;`);
    if (end !== undefined) this.#writer.writeLine(`let ${end} = ${placeText(this.cursor.place)};`);
    this.#writer.write(`if (${condition})`).block(() => {
      const inner = this.#inner(this.cursor.place);
      inner.value(value, [], { target: local, isFollowed });
      if (end !== undefined) this.#writer.writeLine(`${end} = ${placeText(inner.place)};`);
    });
    if (end !== undefined) this.cursor.moveTo(end);
    return local;
  }

  /** Emits code that ends the rest of the values after `length` bytes. The number is in the value's place `at`. */
  bound(value: WireValue, at: string, local: string, scale: Scale, isSigned: boolean): void {
    const { times, more } = scale;
    const number = times === 1 ? local : `${local} * ${times}`;
    if (isSigned || more > 0) {
      const length = more === 0 ? number : `${number} - ${more}`;
      const error = `wire.lengthOutOfRange(${value.path}, ${at}, ${length}, "the smallest is 0")`;
      throwIf(this.#writer, `${number} < ${more}`, error);
    }
    const end = this.#scope.declare("bodyEnd");
    this.#writer.writeLine(`const ${end} = ${placeText(after(this.cursor.place, -more))} + ${number};`);
    const error = `wire.truncatedValue(${value.path}, ${at}, ${this.cursor.end}, ${end} - ${operand(at)})`;
    throwIf(this.#writer, `${end} > ${this.cursor.end}`, error);
    this.cursor.bound(end);
  }

  /** Emits code that reads values within a part of the bytes, which they must fill. */
  within(value: WireValue, extent: Extent, body: () => void): void {
    const outer = this.cursor.end;
    const range = this.#range(value, extent, []);
    this.cursor.goTo(range.start);
    this.cursor.bound(range.end);
    body();
    this.cursor.requireEnd(value, range.end);
    this.cursor.bound(outer);
    this.cursor.goTo(range.next);
  }

  /** Emits code that passes over bytes up to a multiple of `to`. */
  padding(value: WireValue, to: number): void {
    const at = placeText(this.cursor.place);
    const end = this.#scope.declare(`${value.name}End`);
    this.#writer.writeLine(`const ${end} = wire.aligned(${at}, ${to});`);
    const error = `wire.truncatedValue(${value.path}, ${at}, ${this.cursor.end}, ${distanceText(end, this.cursor.place)})`;
    throwIf(this.#writer, `${end} > ${this.cursor.end}`, error);
    this.cursor.moveTo(end);
  }

  /** Emits a check that the frame has the next bytes, and passes over them, or over as many as `passed`. */
  take(size: number, error: string, passed?: number): Place {
    return this.cursor.take(size, error, passed);
  }

  // ------------------------------------------------------------------- kinds

  #read(value: WireValue, slot: Slot, behind: readonly Stretch[], isFollowed: boolean): void {
    const { version } = this.#surroundings;
    const base = baseOf(value.step, version);
    if (scalarSize(base, version) !== undefined) this.#scalar(value, slot, behind);
    else if (base.kind === "number") this.#spread(value, base, slot);
    else if (isNullable(base)) this.#nullable(value, base, slot);
    else if (base.kind === "bytes") this.#bytes(value, base, slot, behind);
    else if (base.kind === "scope") this.#scoped(value, base, slot, behind);
    else if (base.kind === "function") this.#own(value, base, slot, isFollowed);
    else if (base.kind === "choice" && base.by.kind === "part")
      this.#chosen(value, base, base.by.part, slot, isFollowed);
    else this.#composite(value, slot, isFollowed, base);
  }

  #scalar(value: WireValue, slot: Slot, behind: readonly Stretch[]): void {
    const size = scalarSize(value.step, this.#surroundings.version) ?? 0;
    this.cursor.require([{ value, size }, ...behind]);
    const at = placeText(this.cursor.place);
    const base = baseOf(value.step, this.#surroundings.version);
    if (base.kind === "number") this.number(value, numberRead(base, at, value.path), slot, at);
    else this.#writer.writeLine(`${slot.declaration}${scalarRead(value, this.#surroundings, this.cursor.place)};`);
    if (base.kind !== "number") this.#checks(value, slot.local, undefined, at);
    this.cursor.skip(size);
  }

  /** A number that takes more bytes the greater it is. */
  #spread(value: WireValue, base: NumberStep, slot: Slot): void {
    const { file } = this.#surroundings;
    const at = placeText(this.cursor.place);
    this.number(value, readSpread(file, base, at, this.cursor.end, value.path), slot, at);
    const end = this.#scope.declare(`${value.name}End`);
    this.#writer.writeLine(`const ${end} = ${afterSpread(file, base, at)};`);
    this.cursor.moveTo(end);
  }

  /** Emits code that gives a number its meaning. `read` is the number on the wire. */
  number(value: WireValue, read: string, slot: Slot, at: string): void {
    const { local, declaration } = slot;
    const { file, version } = this.#surroundings;
    const base = baseOf(value.step, version);
    if (base.kind !== "number") throw new Error(`${value.name} is no number`);
    const enumName = enumNameOf(value.step, version);
    const isReferenced = enumName !== undefined && this.#referenced.has(value.name);
    let number = read;
    if (base.null !== undefined || isReferenced) {
      number = this.#scope.declare(`${value.name}Number`);
      this.#writer.writeLine(`const ${number} = ${read};`);
    }
    const meaning =
      enumName === undefined ? number : `${readEnumName(file, enumName, version)}(${number}, ${value.path}, ${at})`;
    const isNull = `${number} === ${base.null}${base.value === "bigint" ? "n" : ""}`;
    this.#writer.writeLine(`${declaration}${base.null === undefined ? meaning : `${isNull} ? null : ${meaning}`};`);
    if (value.field !== undefined)
      this.numbers.set(value.field, {
        value: local,
        number: isReferenced ? number : undefined,
        isFlag: base.value === "boolean",
      });
    this.#checks(value, local, undefined, at);
  }

  /** A text and the byte that ends it. */
  #stoppedText(value: WireValue, stop: number, { local, declaration }: Slot): void {
    const start = this.cursor.place;
    const at = placeText(start);
    const { end } = this.cursor;
    this.#writer.writeLine(`${declaration}wire.readStopped(bytes, ${at}, ${end}, ${stop}, ${value.path});`);
    const next = this.#scope.declare(`${value.name}End`);
    this.#writer.writeLine(`const ${next} = wire.afterStopped(bytes, ${at}, ${local}, ${end}, ${stop});`);
    this.#checks(value, local, distanceText(`${next} - 1`, start), at);
    this.cursor.moveTo(next);
  }

  #bytes(value: WireValue, base: BytesStep, slot: Slot, behind: readonly Stretch[]): void {
    if (base.form === "utf8" && base.extent.kind === "stop") {
      this.#stoppedText(value, base.extent.byte, slot);
      return;
    }
    const at = placeText(this.cursor.place);
    const isRest = base.extent.kind === "end" && base.extent.before === 0;
    const range = isRest ? this.#rest(value) : this.#range(value, base.extent, behind);
    this.#writer.writeLine(`${slot.declaration}${contentRead(value, base, range, at)};`);
    this.#checks(value, slot.local, range.length, at);
    this.cursor.goTo(range.next);
  }

  /** Bytes up to the end. Their length is computed only for constraints. */
  #rest(value: WireValue): ContentRange {
    let length: string | undefined;
    if (looksAtLength(checksOf(value.step, this.#surroundings.version), "read")) {
      length = this.#scope.declare(`${value.name}Length`);
      this.#writer.writeLine(`const ${length} = ${distanceText(this.cursor.end, this.cursor.place)};`);
    }
    return { start: this.cursor.place, end: this.cursor.end, length, next: { base: this.cursor.end, delta: 0 } };
  }

  #scoped(value: WireValue, base: ScopeStep, slot: Slot, behind: readonly Stretch[]): void {
    const at = placeText(this.cursor.place);
    const range = this.#range(value, base.extent, behind);
    if (base.step.kind === "held") {
      const read = this.#surroundings.file.inner.messageReader(this.#surroundings);
      this.#writer.writeLine(
        `${slot.declaration}${read}(bytes, ${placeText(range.start)}, ${range.end}, ${value.path});`,
      );
      this.#checks(value, slot.local, range.length, at);
    } else {
      const inner = this.#inner(range.start, range.end);
      inner.#read({ ...value, step: base.step }, slot, [], true);
      inner.cursor.requireEnd(value, range.end);
    }
    this.cursor.goTo(range.next);
  }

  /** A value whose length can stand for null. */
  #nullable(value: WireValue, base: NullableStep, slot: Slot): void {
    const writer = this.#writer;
    const { extent } = base;
    const at = placeText(this.cursor.place);
    const { number, content } = this.#prefix(value, extent.number);
    const end = this.#scope.declare(`${value.name}End`);
    const type = typeText(value.step, this.#surroundings);
    if (slot.declaration.startsWith("const ")) writer.writeLine(`let ${slot.local}: ${type} = null;`);
    else writer.writeLine(`${slot.local} = null;`);
    writer.writeLine(`let ${end} = ${placeText(content)};`);
    writer.write(`if (${number} !== ${extent.null})`).block(() => {
      const length = scaledText(number, extent.scale);
      if (extent.number.isSigned || extent.scale.more > 0) {
        throwIf(writer, `${length} < 0`, `wire.lengthOutOfRange(${value.path}, ${at}, ${length}, "the smallest is 0")`);
      }
      writer.writeLine(`${end} += ${length};`);
      const error = `wire.truncatedValue(${value.path}, ${at}, ${this.cursor.end}, ${end} - ${operand(at)})`;
      throwIf(writer, `${end} > ${this.cursor.end}`, error);
      const inner = { local: slot.local, declaration: `${slot.local} = ` };
      const range = { start: content, end, length, next: { base: end, delta: 0 } };
      if (base.kind === "bytes") {
        writer.writeLine(`${inner.declaration}${contentRead(value, base, range, at)};`);
        this.#checks(value, slot.local, length, at);
      } else {
        const reader = this.#inner(content, end);
        reader.#read({ ...value, step: base.step }, inner, [], true);
        reader.cursor.requireEnd(value, end);
      }
    });
    this.cursor.moveTo(end);
  }

  /** A value of the schema's own functions. */
  #own(value: WireValue, { name }: FunctionStep, slot: Slot, isFollowed: boolean): void {
    const { file } = this.#surroundings;
    const place = `${placeText(this.cursor.place)}, ${this.cursor.end}`;
    this.#writer.writeLine(`${slot.declaration}${ownReader(file, name)}(bytes, ${place}, ${value.path});`);
    if (isFollowed) this.#moveToReadEnd(value);
  }

  /** A value whose type an earlier part decides. */
  #chosen(value: WireValue, choice: ChoiceStep, part: string, slot: Slot, isFollowed: boolean): void {
    const writer = this.#writer;
    const earlier = this.#earlier(part);
    const end = isFollowed ? this.#scope.declare(`${value.name}End`) : undefined;
    if (slot.declaration.startsWith("const "))
      writer.writeLine(`let ${slot.local}: ${typeText(value.step, this.#surroundings)};`);
    if (end !== undefined) writer.writeLine(`let ${end}: number;`);
    const branch = (step: Step) => {
      const inner = this.#inner(this.cursor.place);
      inner.#read({ ...value, step }, { local: slot.local, declaration: `${slot.local} = ` }, [], isFollowed);
      if (end !== undefined) writer.writeLine(`${end} = ${placeText(inner.place)};`);
      writer.writeLine("break;");
    };
    writer.write(`switch (${earlier.number ?? earlier.value})`).block(() => {
      for (const { is, step } of choice.cases) {
        const labels = is.map((plain) => `case ${JSON.stringify(plain)}:`);
        for (const label of labels.slice(0, -1)) writer.writeLine(label);
        writer.write(`${labels.at(-1)} `).block(() => branch(step));
      }
      writer.write("default: ").block(() => {
        if (choice.otherwise !== undefined) {
          branch(choice.otherwise);
          return;
        }
        const number = earlier.number ?? earlier.value;
        const at = placeText(this.cursor.place);
        writer.writeLine(`throw wire.unknownDiscriminator(${value.path}, ${at}, ${number}, ${JSON.stringify(part)});`);
      });
    });
    if (end !== undefined) this.cursor.moveTo(end);
  }

  #composite(value: WireValue, slot: Slot, isFollowed: boolean, base: Step): void {
    const { file } = this.#surroundings;
    const { name, outer } = file.inner.compositeReader(this.#surroundings, value);
    const numbers = outer.map((part) => `, ${this.#earlier(part).number ?? this.#earlier(part).value}`).join("");
    const at = placeText(this.cursor.place);
    this.#writer.writeLine(`${slot.declaration}${name}(bytes, ${at}, ${this.cursor.end}, ${value.path}${numbers});`);
    if (base.kind === "list" && base.extent.kind === "end" && base.extent.before === 0) {
      this.cursor.moveTo(this.cursor.end);
      return;
    }
    if (isFollowed) this.#moveToReadEnd(value);
  }

  /** Goes to where the function that was called last has ended. */
  #moveToReadEnd(value: WireValue): void {
    const end = this.#scope.declare(`${value.name}End`);
    this.#writer.writeLine(`const ${end} = ${this.#surroundings.file.readEnd()};`);
    this.cursor.moveTo(end);
  }

  // ----------------------------------------------------------------- lengths

  /** Emits code that finds the end of bytes, and checks that the frame has them. */
  #range(value: WireValue, extent: Extent, behind: readonly Stretch[]): ContentRange {
    const at = placeText(this.cursor.place);
    switch (extent.kind) {
      case "prefix": {
        const { number, content, size } = this.#prefix(value, extent.number, extent.scale);
        return this.#counted(
          value,
          { number, content, at, size },
          extent.number.isSigned || extent.scale.more > 0,
          behind,
        );
      }
      case "part": {
        const { number = "", value: plain } = this.#earlier(extent.part);
        const length = this.#scope.declare(`${value.name}Length`);
        this.#writer.writeLine(`const ${length} = ${scaledText(number === "" ? plain : number, extent.scale)};`);
        const counted = { number: length, content: this.cursor.place, at, size: "" };
        return this.#counted(value, counted, true, behind);
      }
      case "fixed": {
        const counted = { number: String(extent.count), content: this.cursor.place, at, size: "" };
        return this.#counted(value, counted, false, behind);
      }
      case "stop": {
        const end = this.#scope.declare(`${value.name}End`);
        const found = `wire.findByte(bytes, ${at}, ${this.cursor.end}, ${extent.byte}, ${value.path})`;
        this.#writer.writeLine(`const ${end} = ${found};`);
        const start = this.cursor.place;
        this.cursor.goTo({ base: end, delta: 1 });
        return { start, end, length: distanceText(end, start), next: this.cursor.place };
      }
      case "end": {
        if (extent.before === 0) return this.#rest(value);
        const end = this.#scope.declare(`${value.name}End`);
        this.#writer.writeLine(`const ${end} = Math.max(${at}, ${this.cursor.end} - ${extent.before});`);
        return {
          start: this.cursor.place,
          end,
          length: distanceText(end, this.cursor.place),
          next: { base: end, delta: 0 },
        };
      }
    }
  }

  /** Emits code that reads the number before a value. Returns the constant that holds it, and where the value begins. */
  #prefix(
    value: WireValue,
    number: NumberStep,
    scale?: Scale,
  ): { readonly number: string; readonly content: Place; readonly size: string } {
    const at = placeText(this.cursor.place);
    const length = this.#scope.declare(`${value.name}Length`);
    if (isSpread(number)) {
      const read = readSpread(this.#surroundings.file, number, at, this.cursor.end, value.path);
      this.#writer.writeLine(`const ${length} = ${scaledText(read, scale)};`);
      const start = this.#scope.declare(`${value.name}Start`);
      this.#writer.writeLine(`const ${start} = ${afterSpread(this.#surroundings.file, number, at)};`);
      return { number: length, content: { base: start, delta: 0 }, size: `${start} - ${operand(at)}` };
    }
    const size = number.bits / 8;
    this.cursor.require([{ value, size }]);
    this.#writer.writeLine(`const ${length} = ${scaledText(numberRead(number, at, value.path), scale)};`);
    return { number: length, content: after(this.cursor.place, size), size: String(size) };
  }

  #counted(
    value: WireValue,
    counted: { readonly number: string; readonly content: Place; readonly at: string; readonly size: string },
    canBeNegative: boolean,
    behind: readonly Stretch[],
  ): ContentRange {
    const { number, content, at, size } = counted;
    const end = this.#scope.declare(`${value.name}End`);
    if (canBeNegative) {
      const error = `wire.lengthOutOfRange(${value.path}, ${at}, ${number}, "the smallest is 0")`;
      throwIf(this.#writer, `${number} < 0`, error);
    }
    this.#writer.writeLine(`const ${end} = ${placeText(content)} + ${number};`);
    this.cursor.requireUpTo(value, at, { end, size: size === "" ? number : `${size} + ${number}` }, behind);
    return { start: content, end, length: number, next: { base: end, delta: 0 } };
  }

  // ------------------------------------------------------------------ checks

  #presence(value: WireValue, by: Presence): string {
    if (by.kind === "rest") return `${placeText(this.cursor.place)} < ${this.cursor.end}`;
    if (by.kind === "part") return isMet(by, this.#earlier(by.part));
    this.cursor.require([{ value, size: 1 }]);
    const flag = `wire.readBool(bytes, ${placeText(this.cursor.place)}, ${value.path})`;
    this.cursor.skip(1);
    return flag;
  }

  #earlier(part: string): EarlierPart {
    const earlier = this.numbers.get(part);
    if (earlier === undefined) throw new Error(`${part} does not stand before what uses it`);
    return earlier;
  }

  #checks(value: WireValue, local: string, size: string | undefined, at: string): void {
    const { version } = this.#surroundings;
    const checks = checksOf(value.step, version);
    if (!looksAtValue(checks, "read")) return;
    const subject = { isBigint: isBigint(value.step, version), value: local, size, path: value.path, at };
    const base = baseOf(value.step, version);
    if (base.kind !== "number" || base.null === undefined) {
      emitChecks(this.#writer, "read", checks, subject);
      return;
    }
    this.#writer.write(`if (${local} !== null)`).block(() => emitChecks(this.#writer, "read", checks, subject));
  }

  /** A reader for values inside of this one. */
  #inner(start: Place, end = this.cursor.end): ValueReader {
    return new ValueReader(this.#writer, this.#surroundings, this.#scope, this.#pathPrefix, start, {
      end,
      numbers: this.numbers,
    });
  }
}
