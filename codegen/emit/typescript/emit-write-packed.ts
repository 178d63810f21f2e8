import type { CodeBlockWriter } from "ts-morph";
import { baseOf } from "../../model/measure.ts";
import type { Part, Step } from "../../model/model.ts";
import { isCheck } from "../../plan/encoder-operations.ts";
import { isSized, prefixSize, type SizedStep, scalarSize, type WireValue } from "../../plan/fields.ts";
import { planValue } from "../../plan/plan-encoder.ts";
import { after, type Position, positionText } from "../arithmetic-text.ts";
import type { Context, NameScope } from "./codec-file.ts";
import { emitChecks, unscaledText } from "./emit-checks.ts";
import { scalarWrite, wireNumber } from "./emit-scalars.ts";
import { catchBeginning } from "./emit-try.ts";
import { setFunction } from "./number-functions.ts";
import { isBigint } from "./value-type.ts";

const explanation =
  "// From here on flags are single bits, and what follows them is not moved up to the next byte: see bit-packing.ts.";

/** A place in the frame, and the number of bits already used in its byte: 0 to 7. The schema alone determines both. */
class BitPosition {
  position: Position;
  used = 0;

  constructor(position: Position) {
    this.position = position;
  }

  /** The arguments for the position of a value: `start + 9, 1`. */
  get text(): string {
    return `${positionText(this.position)}, ${this.used}`;
  }

  /** The first byte of which no bit is used. */
  get nextWhole(): Position {
    return this.used === 0 ? this.position : after(this.position, 1);
  }

  skipBit(): void {
    this.used = (this.used + 1) % 8;
    if (this.used === 0) this.position = after(this.position, 1);
  }
}

/** Emits the writer for the end of a message in a bit-packed version. */
export class PackedWriter {
  readonly #writer: CodeBlockWriter;
  readonly #context: Context;
  readonly #scope: NameScope;
  readonly #next: BitPosition;

  constructor(writer: CodeBlockWriter, context: Context, scope: NameScope, start: Position) {
    this.#writer = writer;
    this.#context = context;
    this.#scope = scope;
    this.#next = new BitPosition(start);
    writer.writeLine(explanation);
  }

  /** The end of the message. The remaining bits of the last byte are already zero. */
  get end(): Position {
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
    writer.writeLine(`let ${end} = ${positionText(next.position)};`);
    writer.write(`if (${expression} !== undefined)`).block(() => {
      this.#value(value, expression);
      writer.writeLine(`${end} = ${positionText(next.position)};`);
    });
    next.position = { base: end, delta: 0 };
  }

  #value(value: WireValue, expression: string): void {
    const { version } = this.#context;
    const writer = this.#writer;
    const next = this.#next;
    const base = baseOf(value.step, version);
    const at = positionText(next.position);
    if (isBool(base)) {
      writer.writeLine(`wire.setBit(target, ${next.text}, wire.checkBool(${expression}, ${value.path}, ${at}));`);
      next.skipBit();
      return;
    }
    const start = positionText(next.nextWhole);
    let size: string | undefined;
    let end = positionText(after(next.nextWhole, scalarSize(base, version) ?? 0));
    if (isSized(base)) {
      ({ size, end } = this.#sized(value, base, expression));
    } else if (base.kind === "number" || base.kind === "float" || base.kind === "bytes") {
      const written = wireNumber(writer, this.#context, this.#scope, value, expression, at);
      const write = () => writer.writeLine(scalarWrite(value, this.#context, written, start));
      if (start === at) write();
      else catchBeginning(writer, at, write);
    } else {
      throw notPackable(value);
    }
    const checked = { isBigint: isBigint(value.step, version), value: expression, size, path: value.path, at };
    const checks = planValue(value.step, version).filter(isCheck);
    if (base.kind !== "number" || base.null === undefined || checks.length === 0) emitChecks(writer, checks, checked);
    else writer.write(`if (${expression} !== null)`).block(() => emitChecks(writer, checks, checked));
    if (isSized(base)) {
      const { number, scale } = base.extent;
      writer.writeLine(`${setFunction(number)}(target, ${start}, ${unscaledText(size ?? "", scale)});`);
    }
    this.#join(value, end);
  }

  /** Returns the constants that hold the length and the end of the whole bytes. */
  #sized(value: WireValue, base: SizedStep, expression: string): { readonly size: string; readonly end: string } {
    if (base.kind !== "bytes") throw notPackable(value);
    const writer = this.#writer;
    const at = positionText(this.#next.position);
    const start = this.#next.nextWhole;
    const prefix = prefixSize(base.extent);
    const content = positionText(after(start, prefix));
    const end = this.#scope.declare(`${value.name}WholeEnd`);
    const size = this.#scope.declare(`${value.name}Length`);
    const write = base.form === "utf8" ? "writeString" : "writeBytes";
    writer.writeLine(`const ${end} = wire.${write}(target, ${content}, ${expression}, ${value.path}, ${at});`);
    writer.writeLine(`const ${size} = ${end} - (${content});`);
    return { size, end };
  }

  /** Emits code that shifts whole bytes next to the bits before them. */
  #join(value: WireValue, wholeEnd: string): void {
    const next = this.#next;
    if (next.used === 0) {
      next.position = { base: wholeEnd, delta: 0 };
      return;
    }
    const packed = this.#scope.declare(`${value.name}PackedEnd`);
    this.#writer.writeLine(`const ${packed} = wire.pack(target, ${next.text}, ${wholeEnd});`);
    next.position = { base: packed, delta: 0 };
  }
}

function isBool(step: Step): boolean {
  return step.kind === "number" && step.value === "boolean";
}

function notPackable({ functionName }: WireValue): Error {
  return new Error(`${functionName}: its type cannot follow a flag in a bit-packed version`);
}
