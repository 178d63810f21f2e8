import { checksOf } from "../../model/measure.ts";
import type { Extent, NumberStep, Plain, Presence, Scale, Step } from "../../model/model.ts";
import { enumNameOf } from "../typescript/emit-enums.ts";
import { isSpread } from "../typescript/number-functions.ts";
import type { Stretch, WireValue } from "../typescript/wire-value.ts";
import { emitChecks } from "./checks.ts";
import type { Surroundings } from "./codec-file.ts";
import { type GoWriter, quoted } from "./go-text.ts";
import type { LocalNames } from "./names.ts";
import { emitScaled, lengthText, longerArguments, readText } from "./numbers.ts";

/** An earlier part, for those that use it. */
export interface Earlier {
  readonly text: string;
  readonly type: string;
  readonly step: Step;
}

/** What a function returns besides an error: `at` if it says where a value ends, nothing for a message. */
export type Returned = "at, " | "nil, " | "";

/** Emits code that finds out how many bytes or numbers there are. The variable `at` is where the next ones begin. */
export class SizeReader {
  /** The variable with the end of the bytes that values may use. */
  end: string = "end";
  /** Number of bytes behind `at` whose presence emitted code has already checked. */
  checked: number = 0;
  readonly earlier: Map<string, Earlier> = new Map();
  readonly names: LocalNames;
  protected readonly writer: GoWriter;
  protected readonly surroundings: Surroundings;
  protected readonly returned: Returned;

  constructor(writer: GoWriter, surroundings: Surroundings, names: LocalNames, returned: Returned) {
    this.writer = writer;
    this.surroundings = surroundings;
    this.names = names;
    this.returned = returned;
  }

  refuse(condition: string, error: string): void {
    this.writer.block(`if ${condition}`, () => this.writer.line(`return ${this.returned}${error}`));
  }

  /** Emits a check that the next stretches are there, unless the first one was already checked. */
  require(stretches: readonly Stretch[]): void {
    const [next] = stretches;
    if (next === undefined || next.size <= this.checked) return;
    const size = sizeOf(stretches);
    this.refuse(`${this.end}-at < ${size}`, `truncated(at, ${this.end}, ${partsText(stretches)})`);
    this.checked = size;
  }

  skip(size: number): void {
    if (size === 1) this.writer.line("at++");
    else if (size > 0) this.writer.line(`at += ${size}`);
    this.checked = Math.max(0, this.checked - size);
  }

  /** Emits a check that values have reached the end of the bytes that belong to them. */
  requireEnd(path: string, end: string): void {
    this.refuse(`at != ${end}`, `trailingBytes(${path}, at, ${end})`);
  }

  /** Emits code that ends the rest of the values after `length` bytes. The number begins at `start`. */
  bound(value: WireValue, start: string, { text, type }: Earlier, scale: Scale, isSigned: boolean): void {
    const size = this.names.declare(value.name, "Size");
    this.writer.line(`${size} := ${lengthText(text, type)}`);
    emitScaled(this.writer, size, scale);
    if (isSigned || scale.more > 0)
      this.refuse(`${size} < 0`, `badLength(${value.path}, ${start}, ${size}, "the smallest is 0")`);
    this.refuse(
      `int64(${this.end}-at) < ${size}`,
      `truncatedContent(${value.path}, ${start}, at, ${this.end}, ${size})`,
    );
    const end = this.names.declare(value.name, "End");
    this.writer.line(`${end} := at + int(${size})`);
    this.end = end;
    this.checked = 0;
  }

  /** Emits code that reads values within a part of the bytes, which they must fill. */
  within(value: WireValue, extent: Extent, behind: readonly Stretch[], body: () => void): void {
    const outer = this.end;
    const { size } = this.extent(value, extent, behind);
    const room = sizeOf(behind);
    const end = this.names.declare(value.name, "End");
    this.writer.line(`${end} := at + ${size}`);
    this.end = end;
    this.checked = 0;
    body();
    this.requireEnd(value.path, end);
    this.end = outer;
    this.checked = extent.kind === "end" ? 0 : room;
    if (extent.kind === "stop") this.skip(1);
  }

  /** Emits code that reads the case of a union, whose size stands behind its tag. Errors are at the tag, where `start` is. */
  sizedCase(value: WireValue, extent: Extent, start: string, body: () => void): void {
    if (extent.kind !== "prefix") throw new Error("the size of a case stands before it");
    const { number, scale } = extent;
    if (!isSpread(number)) {
      const size = number.bits / 8;
      this.refuse(`${this.end}-at < ${size}`, `truncatedContent(${value.path}, ${start}, at, ${this.end}, ${size})`);
      this.checked = size;
    }
    const length = this.prefix(value, number);
    emitScaled(this.writer, length, scale);
    const size = this.requireSize(value, start, length, number.isSigned || scale.more > 0, []);
    const outer = this.end;
    this.end = this.names.declare(value.name, "End");
    this.writer.line(`${this.end} := at + ${size}`);
    body();
    this.requireEnd(value.path, this.end);
    this.end = outer;
  }

  /** Emits code that passes over bytes up to a multiple of `to`. */
  padding(value: WireValue, to: number): void {
    const size = this.names.declare(value.name, "Size");
    this.writer.line(`${size} := (${to} - at%${to}) % ${to}`);
    this.refuse(`${this.end}-at < ${size}`, `truncatedContent(${value.path}, at, at, ${this.end}, int64(${size}))`);
    this.writer.line(`at += ${size}`);
    this.checked = 0;
  }

  /** Emits code that reads a number of varying length. Returns the variable with it, and its type. */
  spread(value: WireValue, base: NumberStep, suffix: string): [string, string] {
    const number = this.names.declare(value.name, suffix);
    const isZigzag = base.coding === "zigzag";
    const type = isZigzag ? "int64" : "uint64";
    const read =
      base.longer === undefined
        ? `read${isZigzag ? "Z" : "V"}(data, at, ${this.end}, ${base.bits}, ${value.path})`
        : `readLonger(data, at, ${this.end}, ${value.path}, ${longerArguments(base)})`;
    this.writer.line(`var ${number} ${type}`);
    this.refuse(`${number}, at, err = ${read}; err != nil`, "err");
    this.checked = 0;
    return [number, type];
  }

  earlierPart(part: string): Earlier {
    const earlier = this.earlier.get(part);
    if (earlier === undefined) throw new Error(`${part} does not stand before what uses it`);
    return earlier;
  }

  /** Emits a variable with the place of a value. */
  start(value: WireValue): string {
    const start = this.names.declare(value.name, "Start");
    this.writer.line(`${start} := at`);
    return start;
  }

  /** Emits code that finds out how many bytes follow, and that they are there. Returns the expressions for their number and for the start. */
  extent(
    value: WireValue,
    extent: Extent,
    behind: readonly Stretch[],
  ): { readonly size: string; readonly start: string } {
    const writer = this.writer;
    if (extent.kind === "end") {
      const start = this.start(value);
      const size = this.names.declare(value.name, "Size");
      writer.line(
        extent.before === 0 ? `${size} := ${this.end} - at` : `${size} := max(0, ${this.end}-${extent.before}-at)`,
      );
      return { size, start };
    }
    if (extent.kind === "stop") {
      const start = this.start(value);
      const size = this.names.declare(value.name, "Size");
      writer.line(`${size} := bytes.IndexByte(data[at:${this.end}], ${extent.byte})`);
      this.refuse(`${size} < 0`, `truncatedContent(${value.path}, at, ${this.end}, ${this.end}, 1)`);
      return { size, start };
    }
    if (extent.kind === "fixed") {
      const start = this.start(value);
      return { size: this.requireSize(value, start, String(extent.count), false, behind), start };
    }
    if (extent.kind === "part") {
      const start = this.start(value);
      const { text, type } = this.earlierPart(extent.part);
      const length = this.names.declare(value.name, "Length");
      writer.line(`${length} := ${lengthText(text, type)}`);
      emitScaled(writer, length, extent.scale);
      return { size: this.requireSize(value, start, length, true, behind), start };
    }
    const start = this.start(value);
    const length = this.prefix(value, extent.number);
    emitScaled(writer, length, extent.scale);
    const canBeNegative = extent.number.isSigned || extent.scale.more > 0;
    return { size: this.requireSize(value, start, length, canBeNegative, behind), start };
  }

  /** Emits checks of a length. Returns the expression for it as an int. */
  requireSize(
    value: WireValue,
    start: string,
    length: string,
    canBeNegative: boolean,
    behind: readonly Stretch[],
  ): string {
    if (canBeNegative)
      this.refuse(`${length} < 0`, `badLength(${value.path}, ${start}, ${length}, "the smallest is 0")`);
    const size = sizeOf(behind);
    const parts = behind.length === 0 ? "" : `, ${partsText(behind)}`;
    this.refuse(
      `int64(${this.end}-at) < ${size === 0 ? length : `${length}+${size}`}`,
      `truncatedContent(${value.path}, ${start}, at, ${this.end}, ${length}${parts})`,
    );
    return /^\d+$/.test(length) ? length : `int(${length})`;
  }

  /** Emits code that reads the number before a value. Returns the variable with it, an int64. */
  prefix(value: WireValue, number: NumberStep): string {
    const length = this.names.declare(value.name, "Length");
    if (isSpread(number)) {
      const [text, type] = this.spread(value, number, "Prefix");
      this.writer.line(`${length} := ${lengthText(text, type)}`);
      return length;
    }
    const size = number.bits / 8;
    this.require([{ value, size }]);
    const [text, type] = readText(number);
    if (number.value === "number" && number.bits > 53) {
      this.writer.line(`${length} := int64(${text})`);
      this.refuse(
        number.isSigned ? `!isSafe(${length})` : `uint64(${length}) > maxSafe`,
        `unsafeInteger(${value.path}, at, shown(${text}))`,
      );
    } else this.writer.line(`${length} := ${lengthText(text, type)}`);
    this.skip(size);
    return length;
  }

  checks(value: WireValue, base: Step, target: string, size: string, at: string): void {
    const { file, version } = this.surroundings;
    const enumName = enumNameOf(value.step, version);
    emitChecks(file, (condition, error) => this.refuse(condition, error), "read", checksOf(value.step, version), {
      ...{ base, value: target, size, path: value.path, at },
      named: (name) => file.names.constant(enumName ?? "", name),
    });
  }
}

export function addressOf(target: string): string {
  return target.startsWith("*") ? target.slice(1) : `&${target}`;
}

/** The condition under which an earlier part says that a value is there. */
export function presenceText({ is, isNot }: Extract<Presence, { readonly kind: "part" }>, earlier: Earlier): string {
  if (is === undefined) return earlier.type === "bool" ? earlier.text : `${earlier.text} != 0`;
  const text = switchText(earlier);
  return is.map((plain) => `${text} ${isNot ? "!=" : "=="} ${plainText(plain, earlier)}`).join(isNot ? " && " : " || ");
}

export function switchText({ text, type, step }: Earlier): string {
  if (type === "bool") return `bit(${text})`;
  return step.kind === "bytes" && step.form === "bytes" ? `string(${text})` : text;
}

export function plainText(plain: Plain, { step }: Earlier): string {
  if (typeof plain === "number") return String(plain);
  const named = step.kind === "number" ? step.names?.find(({ name }) => name === plain) : undefined;
  return named === undefined ? quoted(plain) : String(named.number);
}

export function shownPlain({ text, type, step }: Earlier): string {
  if (type === "bool") return `shown(bit(${text}))`;
  return step.kind === "bytes" ? `shownText(string(${text}))` : `shown(${text})`;
}

export function sizeOf(stretches: readonly { readonly size: number }[]): number {
  return stretches.reduce((sum, { size }) => sum + size, 0);
}

function partsText(stretches: readonly Stretch[]): string {
  return stretches.map(({ value, size }) => `part{${value.path}, ${size}}`).join(", ");
}
