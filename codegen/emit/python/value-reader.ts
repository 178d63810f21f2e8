import { baseOf, checksOf } from "../../model/measure.ts";
import type { BytesStep, ChoiceStep, Extent, NumberStep, Presence, Scale, ScopeStep, Step } from "../../model/model.ts";
import { after, distanceText, type Place, placeText } from "../typescript/codec-file.ts";
import { enumNameOf } from "../typescript/emit-enums.ts";
import { isSpread } from "../typescript/number-functions.ts";
import { operand, scaledText } from "../typescript/scaled-text.ts";
import { type Stretch, scalarSize, type WireValue } from "../typescript/wire-value.ts";
import { emitChecks } from "./checks.ts";
import { type Surroundings, structCode } from "./codec-module.ts";
import {
  emitContent,
  emitSafeLength,
  namedIn,
  presenceText,
  sizeOf,
  sliceText,
  spreadText,
  truncatedText,
} from "./expressions.ts";
import { type LocalNames, snakeCase } from "./names.ts";
import type { PythonWriter } from "./python-text.ts";
import { ReadPlace } from "./read-place.ts";
import { canBeNull, hasNull } from "./value-types.ts";

/** What a reader begins with. */
export interface ReaderStart {
  /** Number of bytes whose presence emitted code has already checked. */
  readonly checked?: number;
  readonly end?: string;
  /** The variables with earlier parts, whose numbers the values use. */
  readonly numbers?: ReadonlyMap<string, string>;
}

interface Slot {
  readonly local: string;
  /** The value on the wire, if it was read before. */
  readonly raw?: string | undefined;
}

interface Content {
  readonly start: Place;
  readonly end: string;
  readonly length: string;
  readonly next: Place;
}

/** Emits code that reads values that follow one another in whole bytes. */
export class ValueReader extends ReadPlace {
  readonly numbers: Map<string, string>;
  readonly #writer: PythonWriter;
  readonly #surroundings: Surroundings;
  readonly #names: LocalNames;

  constructor(
    writer: PythonWriter,
    surroundings: Surroundings,
    names: LocalNames,
    place: Place,
    start: ReaderStart = {},
  ) {
    super(writer, place, start.end ?? "end", start.checked ?? 0);
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#names = names;
    this.numbers = new Map(start.numbers);
  }

  // ------------------------------------------------------------------- values

  /** Emits code that reads a value, and returns the variable that holds it. `behind` are the stretches that follow it. */
  value(value: WireValue, behind: readonly Stretch[] = [], slot: Partial<Slot> = {}): string {
    const local = slot.local ?? this.#names.declare(value.name);
    this.#read(value, { local, raw: slot.raw }, behind);
    if (value.field !== undefined) this.numbers.set(value.field, local);
    return local;
  }

  /** Emits code that reads a value that may be absent. `raw` is the flag before it, if it was read. */
  optional(value: WireValue, by: Presence, raw: string | undefined): string {
    const local = this.#names.declare(value.name);
    const condition = this.#presence(value, by, raw);
    const end = this.#names.declare(`${value.name}End`);
    const type = this.#surroundings.file.annotation(
      { kind: "optional", by, step: value.step },
      this.#surroundings.family,
    );
    this.#writer.line(`${this.#names.annotated(local, type)} = None`);
    this.#writer.line(`${end} = ${placeText(this.place)}`);
    this.#writer.block(`if ${condition}`, () => {
      const inner = this.#inner(this.place);
      if (canBeNull(value.step, this.#surroundings.version)) {
        const read = inner.value({ ...value, name: `${value.name}Value` });
        this.#writer.line(`${local} = wire.NULL if ${read} is None else ${read}`);
      } else inner.value(value, [], { local });
      if (placeText(inner.place) !== end) this.#writer.line(`${end} = ${placeText(inner.place)}`);
    });
    this.goTo({ base: end, delta: 0 });
    return local;
  }

  /** Emits code that ends the rest of the values after `length` bytes. The number is in the value's place `at`. */
  bound(value: WireValue, at: string, local: string, { times, more }: Scale, isSigned: boolean): void {
    const number = times === 1 ? local : `${local} * ${times}`;
    if (isSigned || more > 0) {
      const length = more === 0 ? number : `${number} - ${more}`;
      this.#writer.raiseIf(
        `${number} < ${more}`,
        `wire.bad_length(${value.path}, ${at}, ${length}, "the smallest is 0")`,
      );
    }
    const end = this.#names.declare("bodyEnd");
    this.#writer.line(`${end} = ${placeText(after(this.place, -more))} + ${number}`);
    this.#writer.raiseIf(
      `${end} > ${this.end}`,
      `wire.truncated_value(${value.path}, ${at}, ${this.end}, ${end} - ${operand(at)})`,
    );
    this.end = end;
    this.checked = 0;
  }

  /** Emits code that reads values within a part of the bytes, which they must fill. */
  within(value: WireValue, extent: Extent, body: () => void): void {
    const outer = this.end;
    const content = this.#content(value, extent, [], undefined);
    this.goTo(content.start);
    this.end = content.end;
    this.checked = 0;
    body();
    this.requireEnd(value.path, content.end);
    this.end = outer;
    this.goTo(content.next);
  }

  /** Emits code that passes over bytes up to a multiple of `to`. */
  padding(value: WireValue, to: number): void {
    const at = placeText(this.place);
    const end = this.#names.declare(`${value.name}End`);
    this.#writer.line(`${end} = -(-${operand(at)} // ${to}) * ${to}`);
    this.#writer.raiseIf(
      `${end} > ${this.end}`,
      `wire.truncated_value(${value.path}, ${at}, ${this.end}, ${end} - ${operand(at)})`,
    );
    this.goTo({ base: end, delta: 0 });
  }

  // -------------------------------------------------------------------- kinds

  #read(value: WireValue, slot: Slot, behind: readonly Stretch[]): void {
    const base = baseOf(value.step, this.#surroundings.version);
    if (scalarSize(base, this.#surroundings.version) !== undefined) this.#scalar(value, base, slot, behind);
    else if (base.kind === "number") this.#spread(value, base, slot);
    else if ((base.kind === "bytes" || base.kind === "scope") && hasNull(base.extent))
      this.#nullable(value, base, slot);
    else if (base.kind === "bytes") this.#bytes(value, base, slot, behind);
    else if (base.kind === "scope") this.#scope(value, base, slot, behind);
    else if (base.kind === "function") {
      const end = this.#names.declare(`${value.name}End`);
      const read = `functions.read_${snakeCase(base.name)}`;
      this.#writer.line(
        `${slot.local}, ${end} = wire.own(${read}, data, ${placeText(this.place)}, ${this.end}, ${value.path})`,
      );
      this.goTo({ base: end, delta: 0 });
    } else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by.part, slot);
    else {
      const end = this.#names.declare(`${value.name}End`);
      const { name, outer } = this.#surroundings.file.inner.compositeReader(this.#surroundings, value);
      const numbers = outer.map((part) => `, ${this.#earlier(part)}`).join("");
      const call = `${name}(data, ${placeText(this.place)}, ${this.end}, ${value.path}${numbers})`;
      this.#writer.line(`${slot.local}, ${end} = ${call}`);
      this.goTo({ base: end, delta: 0 });
    }
  }

  #scalar(value: WireValue, base: Step, slot: Slot, behind: readonly Stretch[]): void {
    const size = scalarSize(base, this.#surroundings.version) ?? 0;
    this.require([{ value, size }, ...behind]);
    const at = placeText(this.place);
    if (base.kind === "number") this.number(value, base, slot.raw ?? this.numberText(base), slot.local, at);
    else {
      const struct = base.kind === "float" ? this.#surroundings.file.struct(structCode(base) ?? "", base.order) : "";
      const data = `data[${sliceText(at, placeText(after(this.place, size)))}]`;
      const read = struct === "" ? data : `${struct}.unpack_from(data, ${at})[0]`;
      this.content(value, base, slot.raw ?? read, slot.local, at);
    }
    this.skip(size);
  }

  /** Emits code that gives a float, text or bytes of a fixed size its meaning. `read` is what stands on the wire. */
  content(value: WireValue, base: Step, read: string, local: string, at: string): void {
    if (base.kind === "bytes" && (base.form !== "bytes" || base.fill !== undefined))
      emitContent(this.#writer, local, value, base, read, at);
    else if (read !== local) this.#writer.line(`${local} = ${read}`);
    this.#checks(value, local, `len(${local})`, at);
  }

  /** The expression for a number that fills whole bytes. */
  numberText(step: NumberStep): string {
    const at = placeText(this.place);
    if (step.bits === 8 && !step.isSigned) return `data[${at}]`;
    const code = structCode(step);
    if (code !== undefined) return `${this.#surroundings.file.struct(code, step.order)}.unpack_from(data, ${at})[0]`;
    const range = `data[${sliceText(at, placeText(after(this.place, step.bits / 8)))}]`;
    return `int.from_bytes(${range}, "${step.order}"${step.isSigned ? ", signed=True" : ""})`;
  }

  /** Emits code that gives a number its meaning. `read` is the number on the wire. */
  number(value: WireValue, base: NumberStep, read: string, local: string, at: string): void {
    const writer = this.#writer;
    if (base.null === undefined) {
      this.#meaning(value, base, read, local, at);
      return;
    }
    let number = read;
    if (!/^\w+$/.test(read) || read === local) {
      number = this.#names.declare(`${value.name}Number`);
      writer.line(`${number} = ${read}`);
    }
    const { file, family } = this.#surroundings;
    writer.line(`${this.#names.annotated(local, file.annotation(value.step, family))} = None`);
    writer.block(`if ${number} != ${base.null}`, () => this.#meaning(value, base, number, local, at));
  }

  #meaning(value: WireValue, base: NumberStep, read: string, local: string, at: string): void {
    const writer = this.#writer;
    const { file, version } = this.#surroundings;
    const enumName = enumNameOf(value.step, version);
    let number = read;
    const needsNumber = enumName !== undefined ? !base.keepsUnknown : base.value === "boolean" && base.bits === 8;
    if (needsNumber && (!/^\w+$/.test(read) || read === local)) {
      number = this.#names.declare(`${value.name}Number`);
      writer.line(`${number} = ${read}`);
    }
    if (enumName !== undefined) {
      const table = file.enumTable(enumName, version);
      if (base.keepsUnknown) {
        if (!/^\w+$/.test(read))
          writer.line(`${this.#names.annotated(local, file.annotation(value.step, undefined))} = ${read}`);
        const found = /^\w+$/.test(read) ? read : local;
        writer.line(`${local} = ${table}.get(${found}, ${found})`);
      } else {
        writer.line(`${local} = ${table}.get(${number})`);
        writer.raiseIf(`${local} is None`, `wire.unknown_tag(${value.path}, ${at}, ${number}, "${enumName}")`);
      }
    } else if (base.value === "boolean") {
      if (base.bits === 8)
        writer.raiseIf(`${number} > 1`, `wire.out_of_range(${value.path}, ${at}, ${number}, "a flag is 0 or 1")`);
      writer.line(`${local} = ${number} != 0`);
    } else {
      if (number !== local) writer.line(`${local} = ${number}`);
      if (base.value === "number" && base.bits > 53 && base.coding === "fixed") {
        const isInside = base.isSigned ? `_SAFE_MIN <= ${local} <= _SAFE_MAX` : `${local} <= _SAFE_MAX`;
        file.constant("_SAFE_MAX", "wire.SAFE_MAX");
        if (base.isSigned) file.constant("_SAFE_MIN", "-wire.SAFE_MAX");
        writer.raiseIf(`not ${isInside}`, `wire.unsafe_integer(${value.path}, ${at}, ${local})`);
      }
    }
    this.#checks(value, local, "0", at);
  }

  /** A number that takes more bytes the greater it is. */
  #spread(value: WireValue, base: NumberStep, { local }: Slot): void {
    const at = placeText(this.place);
    const { number, end } = this.#spreadNumber(value, base, value.name);
    this.number(value, base, number, local, at);
    this.goTo({ base: end, delta: 0 });
  }

  /** Emits code that reads such a number, and returns the variables with it and with its end. */
  #spreadNumber(value: WireValue, base: NumberStep, name: string): { readonly number: string; readonly end: string } {
    const number = this.#names.declare(`${name}Number`);
    const end = this.#names.declare(`${name}Start`);
    this.#writer.line(
      `${number}, ${end} = ${spreadText(this.#surroundings, base, placeText(this.place), this.end, value.path)}`,
    );
    return { number, end };
  }

  #bytes(value: WireValue, base: BytesStep, slot: Slot, behind: readonly Stretch[]): void {
    const at = placeText(this.place);
    const content = this.#content(value, base.extent, behind, slot.raw);
    const text = `data[${sliceText(placeText(content.start), content.end)}]`;
    emitContent(this.#writer, slot.local, value, base, text, at);
    this.#checks(value, slot.local, content.length, at);
    this.goTo(content.next);
  }

  #scope(value: WireValue, base: ScopeStep, slot: Slot, behind: readonly Stretch[]): void {
    const at = placeText(this.place);
    const content = this.#content(value, base.extent, behind, slot.raw);
    this.#scoped(value, base.step, slot.local, content);
    if (base.step.kind === "held") this.#checks(value, slot.local, content.length, at);
    this.goTo(content.next);
  }

  #scoped(value: WireValue, step: Step, local: string, { start, end }: Content): void {
    if (step.kind === "held") {
      const read = this.#surroundings.file.inner.heldReader(this.#surroundings);
      this.#writer.line(`${local} = ${read}(data, ${placeText(start)}, ${end}, ${value.path})`);
      return;
    }
    const inner = this.#inner(start, end);
    inner.#read({ ...value, step }, { local }, []);
    inner.requireEnd(value.path, end);
  }

  /** A value whose length can stand for null. */
  #nullable(value: WireValue, base: BytesStep | ScopeStep, slot: Slot): void {
    const { extent } = base;
    if (extent.kind !== "prefix") throw new Error("only a length can stand for null");
    const at = placeText(this.place);
    const { number, start } = this.#prefix(value, extent.number, slot.raw);
    const end = this.#names.declare(`${value.name}End`);
    const writer = this.#writer;
    const { file, family } = this.#surroundings;
    writer.line(`${this.#names.annotated(slot.local, file.annotation(value.step, family))} = None`);
    writer.line(`${end} = ${placeText(start)}`);
    writer.block(`if ${number} != ${extent.null}`, () => {
      const length = scaledText(number, extent.scale);
      if (extent.number.isSigned || extent.scale.more > 0)
        writer.raiseIf(`${length} < 0`, `wire.bad_length(${value.path}, ${at}, ${length}, "the smallest is 0")`);
      writer.line(`${end} += ${length}`);
      writer.raiseIf(
        `${end} > ${this.end}`,
        `wire.truncated_value(${value.path}, ${at}, ${this.end}, ${end} - ${operand(at)})`,
      );
      if (base.kind === "bytes") {
        const text = `data[${sliceText(placeText(start), end)}]`;
        emitContent(writer, slot.local, value, base, text, at);
        this.#checks(value, slot.local, length, at);
      } else this.#scoped(value, base.step, slot.local, { start, end, length, next: start });
    });
    this.goTo({ base: end, delta: 0 });
  }

  /** A value whose type an earlier part decides. */
  #chosen(value: WireValue, choice: ChoiceStep, part: string, slot: Slot): void {
    const writer = this.#writer;
    const { file, family } = this.#surroundings;
    const earlier = this.#earlier(part);
    const end = this.#names.declare(`${value.name}End`);
    const branch = (step: Step) => () => {
      const inner = this.#inner(this.place);
      inner.#read({ ...value, step }, { local: slot.local }, []);
      writer.line(`${end} = ${placeText(inner.place)}`);
    };
    const declaration = this.#names.annotated(slot.local, file.annotation(value.step, family));
    if (declaration !== slot.local) writer.line(declaration);
    for (const [index, { is, step }] of choice.cases.entries()) {
      const condition = is.map((plain) => `${earlier} == ${JSON.stringify(plain)}`).join(" or ");
      writer.block(`${index === 0 ? "if" : "elif"} ${condition}`, branch(step));
    }
    writer.block("else", () => {
      if (choice.otherwise !== undefined) branch(choice.otherwise)();
      else
        writer.line(
          `raise wire.unknown_tag(${value.path}, ${placeText(this.place)}, ${earlier}, ${JSON.stringify(part)})`,
        );
    });
    this.goTo({ base: end, delta: 0 });
  }

  // ------------------------------------------------------------------ lengths

  /** Emits code that finds the end of bytes, and checks that the frame has them. */
  #content(value: WireValue, extent: Extent, behind: readonly Stretch[], raw: string | undefined): Content {
    const at = placeText(this.place);
    const start = this.place;
    if (extent.kind === "end") {
      if (extent.before === 0)
        return { start, end: this.end, length: distanceText(this.end, start), next: { base: this.end, delta: 0 } };
      const end = this.#names.declare(`${value.name}End`);
      this.#writer.line(`${end} = max(${at}, ${this.end} - ${extent.before})`);
      return { start, end, length: distanceText(end, start), next: { base: end, delta: 0 } };
    }
    if (extent.kind === "stop") {
      const end = this.#names.declare(`${value.name}End`);
      this.#writer.line(`${end} = wire.find(data, ${extent.byte}, ${at}, ${this.end}, ${value.path})`);
      const next = { base: end, delta: 1 };
      return { start, end, length: distanceText(end, start), next };
    }
    const counted = this.#counted(value, extent, raw);
    if (counted.canBeNegative) {
      const error = `wire.bad_length(${value.path}, ${at}, ${counted.length}, "the smallest is 0")`;
      this.#writer.raiseIf(`${counted.length} < 0`, error);
    }
    const end = this.#names.declare(`${value.name}End`);
    this.#writer.line(`${end} = ${placeText(counted.start)} + ${counted.length}`);
    const size = sizeOf(behind);
    const whole = { value, size: distanceText(end, start) };
    this.#writer.raiseIf(
      size === 0 ? `${end} > ${this.end}` : `${this.end} - ${end} < ${size}`,
      truncatedText(at, this.end, [whole, ...behind]),
    );
    const next = { base: end, delta: 0 };
    this.goTo(next);
    this.checked = size;
    return { start: counted.start, end, length: counted.length, next };
  }

  /** Emits code that finds out how many bytes follow. */
  #counted(
    value: WireValue,
    extent: Extract<Extent, { readonly kind: "fixed" | "prefix" | "part" }>,
    raw: string | undefined,
  ): { readonly start: Place; readonly length: string; readonly canBeNegative: boolean } {
    if (extent.kind === "fixed") return { start: this.place, length: String(extent.count), canBeNegative: false };
    if (extent.kind === "part") {
      const { times, more } = extent.scale;
      let length = this.#earlier(extent.part);
      if (times !== 1 || more !== 0) {
        const scaled = scaledText(length, extent.scale);
        length = this.#names.declare(`${value.name}Length`);
        this.#writer.line(`${length} = ${scaled}`);
      }
      return { start: this.place, length, canBeNegative: true };
    }
    const { number, start } = this.#prefix(value, extent.number, raw);
    const { times, more } = extent.scale;
    if (times !== 1 || more !== 0) this.#writer.line(`${number} = ${scaledText(number, extent.scale)}`);
    return { start, length: number, canBeNegative: extent.number.isSigned || more > 0 };
  }

  /** Emits code that reads the number before a value, unless it was read before. */
  #prefix(
    value: WireValue,
    number: NumberStep,
    raw: string | undefined,
  ): { readonly number: string; readonly start: Place } {
    if (isSpread(number)) {
      const spread = this.#spreadNumber(value, number, `${value.name}Length`);
      return { number: spread.number, start: { base: spread.end, delta: 0 } };
    }
    const size = number.bits / 8;
    this.require([{ value, size }]);
    let length = raw;
    if (length === undefined) {
      length = this.#names.declare(`${value.name}Length`);
      this.#writer.line(`${length} = ${this.numberText(number)}`);
    }
    emitSafeLength(this.#writer, number, length, value.path, placeText(this.place));
    return { number: length, start: after(this.place, size) };
  }

  // ------------------------------------------------------------------- checks

  #presence(value: WireValue, by: Presence, raw: string | undefined): string {
    if (by.kind === "rest") return `${placeText(this.place)} < ${this.end}`;
    if (by.kind === "part") return presenceText(by, this.#earlier(by.part));
    this.require([{ value, size: 1 }]);
    const at = placeText(this.place);
    let flag = raw;
    if (flag === undefined) {
      flag = this.#names.declare(`has_${value.name}`);
      this.#writer.line(`${flag} = data[${at}]`);
    }
    this.#writer.raiseIf(`${flag} > 1`, `wire.out_of_range(${value.path}, ${at}, ${flag}, "a flag is 0 or 1")`);
    this.skip(1);
    return flag;
  }

  #earlier(part: string): string {
    const earlier = this.numbers.get(part);
    if (earlier === undefined) throw new Error(`${part} does not stand before what uses it`);
    return earlier;
  }

  #checks(value: WireValue, local: string, size: string, at: string): void {
    const { file, version } = this.#surroundings;
    emitChecks(file, this.#writer, "read", checksOf(value.step, version), {
      ...{ value: local, size, path: value.path, at },
      named: namedIn(this.#surroundings, value.step),
    });
  }

  /** A reader for values inside of this one. */
  #inner(start: Place, end = this.end): ValueReader {
    return new ValueReader(this.#writer, this.#surroundings, this.#names, start, { end, numbers: this.numbers });
  }
}
