import type { CodeBlockWriter } from "ts-morph";
import { baseOf, checksOf } from "../../model/measure.ts";
import type { Part, Step } from "../../model/model.ts";
import { after, type NameScope, type Place, placeText, type Surroundings, throwIf } from "./codec-file.ts";
import { emitChecks } from "./emit-checks.ts";
import { enumNameOf, readEnumName } from "./emit-enums.ts";
import { scalarWrite } from "./emit-scalars.ts";
import { catchBeginning } from "./emit-try.ts";
import { greatest, setFunction, wireFunction } from "./number-functions.ts";
import { isBigint, typeText } from "./value-type.ts";
import { isSized, prefixSize, type SizedStep, scalarSize, type WireValue } from "./wire-value.ts";

const explanation =
  "// From here on flags are single bits, and what follows them is not moved up to the next byte: see bit-packing.ts.";

/** A place in the frame, and the number of bits already used in its byte: 0 to 7. The schema alone determines both. */
class BitPlace {
  place: Place;
  used = 0;

  constructor(place: Place) {
    this.place = place;
  }

  /** The arguments for the position of a value: `start + 9, 1`. */
  get text(): string {
    return `${placeText(this.place)}, ${this.used}`;
  }

  /** The first byte of which no bit is used. */
  get nextWhole(): Place {
    return this.used === 0 ? this.place : after(this.place, 1);
  }

  skipBit(): void {
    this.used = (this.used + 1) % 8;
    if (this.used === 0) this.place = after(this.place, 1);
  }
}

/**
 * Emits the reader for the end of a message in a bit-packed version: its fields from the first flag on. The language
 * allows only flags, scalars, strings and bytes there.
 */
export class BitTailReader {
  readonly #writer: CodeBlockWriter;
  readonly #surroundings: Surroundings;
  readonly #scope: NameScope;
  readonly #next: BitPlace;

  constructor(writer: CodeBlockWriter, surroundings: Surroundings, scope: NameScope, start: Place) {
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#scope = scope;
    this.#next = new BitPlace(start);
    writer.writeLine(explanation);
  }

  /**
   * Emits code that reads a field, and returns the variable that holds it. The end of the value is computed only if
   * something follows.
   */
  field(part: Part, value: WireValue, isFollowed: boolean): string {
    const local = this.#scope.declare(value.name);
    if (part.step.kind !== "optional") {
      this.#value(value, local, `const ${local} = `);
      return local;
    }
    const writer = this.#writer;
    const next = this.#next;
    const type = typeText(value.step, this.#surroundings);
    const flag = `wire.readBit(bytes, ${next.text}, end, ${value.path})`;
    next.skipBit();
    writer.writeLine(`let ${local}: ${type} | undefined;`);
    const end = isFollowed ? this.#scope.declare(`${value.name}End`) : undefined;
    if (end !== undefined) writer.writeLine(`let ${end} = ${placeText(next.place)};`);
    writer.write(`if (${flag})`).block(() => {
      this.#value(value, local, `${local} = `);
      if (end !== undefined) writer.writeLine(`${end} = ${placeText(next.place)};`);
    });
    if (end !== undefined) next.place = { base: end, delta: 0 };
    return local;
  }

  /** Emits code that refuses the rest of the frame. */
  requireEnd(path: string): void {
    this.#writer.writeLine(`wire.requirePackedEnd(bytes, ${this.#next.text}, end, "${path}");`);
  }

  #value(value: WireValue, local: string, declaration: string): void {
    const { file, version } = this.#surroundings;
    const writer = this.#writer;
    const next = this.#next;
    const base = baseOf(value.step, version);
    const at = placeText(next.place);
    if (isBool(base)) {
      writer.writeLine(`${declaration}wire.readBit(bytes, ${next.text}, end, ${value.path});`);
      next.skipBit();
      return;
    }
    let size: string | undefined;
    const bytes = scalarSize(base, version);
    if (isSized(base)) {
      size = this.#sized(value, base, declaration);
    } else if (base.kind === "bytes" && base.extent.kind === "fixed" && base.form === "bytes") {
      writer.writeLine(
        `${declaration}wire.readPackedBytes(bytes, ${next.text}, ${base.extent.count}, end, ${value.path}, ${at});`,
      );
    } else if (base.kind === "number" || base.kind === "float" || base.kind === "bytes") {
      const read = base.kind === "bytes" ? "wire.readUuid" : wireFunction("read", base);
      const scalar = `wire.readPacked(bytes, ${next.text}, ${bytes}, end, ${value.path}, ${read})`;
      const name = enumNameOf(value.step, version);
      const whole =
        name === undefined ? scalar : `${readEnumName(file, name, version)}(${scalar}, ${value.path}, ${at})`;
      writer.writeLine(`${declaration}${whole};`);
    } else {
      throw notInTail(value);
    }
    if (size === undefined) next.place = after(next.place, scalarSize(base, version) ?? 0);
    const checks = checksOf(value.step, version);
    emitChecks(writer, "read", checks, {
      isBigint: isBigint(value.step, version),
      value: local,
      size,
      path: value.path,
      at,
    });
  }

  /** Returns the constant that holds the length. */
  #sized(value: WireValue, base: SizedStep, declaration: string): string {
    if (base.kind !== "bytes") throw notInTail(value);
    const { number } = base.extent;
    const writer = this.#writer;
    const next = this.#next;
    const at = placeText(next.place);
    const size = this.#scope.declare(`${value.name}Length`);
    const prefix = prefixSize(base.extent);
    const place = `bytes, ${next.text}`;
    const read =
      wireFunction("read", number) === "wire.readU16"
        ? `wire.readPackedU16(${place}, end, ${value.path})`
        : `${wireFunction("read", number)}(wire.unpack(${place}, ${prefix}, end, ${value.path}), 0)`;
    writer.writeLine(`const ${size} = ${read};`);
    if (number.isSigned) {
      const error = `wire.lengthOutOfRange(${value.path}, ${at}, ${size}, "the smallest is 0")`;
      throwIf(writer, `${size} < 0`, error);
    }
    const start = after(next.place, prefix);
    const verb = base.form === "utf8" ? "readPackedString" : "readPackedBytes";
    writer.writeLine(
      `${declaration}wire.${verb}(bytes, ${placeText(start)}, ${next.used}, ${size}, end, ${value.path}, ${at});`,
    );
    next.place = { base: `${placeText(start)} + ${size}`, delta: 0 };
    return size;
  }
}

/** Emits the writer for the end of a message in a bit-packed version. */
export class BitTailWriter {
  readonly #writer: CodeBlockWriter;
  readonly #surroundings: Surroundings;
  readonly #scope: NameScope;
  readonly #next: BitPlace;

  constructor(writer: CodeBlockWriter, surroundings: Surroundings, scope: NameScope, start: Place) {
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#scope = scope;
    this.#next = new BitPlace(start);
    writer.writeLine(explanation);
  }

  /** The end of the message. The remaining bits of the last byte are already zero. */
  get end(): Place {
    return this.#next.nextWhole;
  }

  /** Emits code that writes a field. `expression` gives its value. */
  field(part: Part, value: WireValue, expression: string): void {
    if (part.step.kind !== "optional") {
      this.#value(value, expression);
      return;
    }
    const writer = this.#writer;
    const next = this.#next;
    writer.writeLine(`wire.setBit(target, ${next.text}, ${expression} !== undefined);`);
    next.skipBit();
    const end = this.#scope.declare(`${value.name}End`);
    writer.writeLine(`let ${end} = ${placeText(next.place)};`);
    writer.write(`if (${expression} !== undefined)`).block(() => {
      this.#value(value, expression);
      writer.writeLine(`${end} = ${placeText(next.place)};`);
    });
    next.place = { base: end, delta: 0 };
  }

  #value(value: WireValue, expression: string): void {
    const { version } = this.#surroundings;
    const writer = this.#writer;
    const next = this.#next;
    const base = baseOf(value.step, version);
    const at = placeText(next.place);
    if (isBool(base)) {
      writer.writeLine(`wire.setBit(target, ${next.text}, wire.checkBool(${expression}, ${value.path}, ${at}));`);
      next.skipBit();
      return;
    }
    const start = placeText(next.nextWhole);
    let size: string | undefined;
    let end = placeText(after(next.nextWhole, scalarSize(base, version) ?? 0));
    if (isSized(base)) {
      ({ size, end } = this.#sized(value, base, expression));
    } else if (base.kind === "number" || base.kind === "float" || base.kind === "bytes") {
      const write = () => writer.writeLine(scalarWrite(value, this.#surroundings, expression, start));
      if (start === at) write();
      else catchBeginning(writer, at, write);
    } else {
      throw notInTail(value);
    }
    const checks = checksOf(value.step, version);
    emitChecks(writer, "write", checks, {
      isBigint: isBigint(value.step, version),
      value: expression,
      size,
      path: value.path,
      at,
    });
    this.#join(value, end);
  }

  /** Returns the constants that hold the length and the end of the whole bytes. */
  #sized(value: WireValue, base: SizedStep, expression: string): { readonly size: string; readonly end: string } {
    if (base.kind !== "bytes") throw notInTail(value);
    const { number } = base.extent;
    const writer = this.#writer;
    const at = placeText(this.#next.place);
    const start = this.#next.nextWhole;
    const prefix = prefixSize(base.extent);
    const content = placeText(after(start, prefix));
    const end = this.#scope.declare(`${value.name}WholeEnd`);
    const size = this.#scope.declare(`${value.name}Length`);
    const write = base.form === "utf8" ? "writeString" : "writeBytes";
    writer.writeLine(`const ${end} = wire.${write}(target, ${content}, ${expression}, ${value.path}, ${at});`);
    writer.writeLine(`const ${size} = ${end} - (${content});`);
    const max = greatest(number);
    throwIf(writer, `${size} > ${max}`, `wire.tooLarge(${value.path}, ${at}, ${size}, "bytes", ${max})`);
    writer.writeLine(`${setFunction(number)}(target, ${placeText(start)}, ${size});`);
    return { size, end };
  }

  /** Emits code that shifts whole bytes next to the bits before them. */
  #join(value: WireValue, wholeEnd: string): void {
    const next = this.#next;
    if (next.used === 0) {
      next.place = { base: wholeEnd, delta: 0 };
      return;
    }
    const packed = this.#scope.declare(`${value.name}PackedEnd`);
    this.#writer.writeLine(`const ${packed} = wire.pack(target, ${next.text}, ${wholeEnd});`);
    next.place = { base: packed, delta: 0 };
  }
}

function isBool(step: Step): boolean {
  return step.kind === "number" && step.value === "boolean";
}

function notInTail({ functionName }: WireValue): Error {
  return new Error(`${functionName}: its type cannot follow a flag in a bit-packed version`);
}
