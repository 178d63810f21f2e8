import { baseOf, checksOf, numberRange } from "../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  NumberStep,
  OptionalStep,
  Scale,
  ScopeStep,
  Step,
} from "../../model/model.ts";
import { scalarSize, type WireValue } from "../../plan/fields.ts";
import { isVarint, reservedSizeOf } from "../../plan/numbers.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { emitChecks } from "./checks.ts";
import { type Chunk, Chunks } from "./chunks.ts";
import { type Context, structCode } from "./codec-module.ts";
import { longerText, namedIn, presenceText } from "./expressions.ts";
import { memoryArgument } from "./frame-memory.ts";
import { type LocalNames, snakeCase } from "./names.ts";
import { bytesLiteral, type PythonWriter, quoted } from "./python-text.ts";
import { canBeNull, hasNull } from "./value-types.ts";

/** An earlier number that later parts say. */
export interface LaterNumber {
  readonly step: NumberStep;
  /** The variable with the number. */
  readonly local: string;
  /** Several places say what it is, or none need to. It is -1 until one does. */
  readonly isShared: boolean;
}

/** What the values use from around them. */
export interface Around {
  /** The variables with earlier parts that the value has. */
  readonly earlier: Map<string, string>;
  readonly later: Map<string, LaterNumber>;
  /** For each flag that no value has, the first field that says what it is. */
  readonly flags: Map<string, string>;
}

export function nothingAround(): Around {
  return { earlier: new Map(), later: new Map(), flags: new Map() };
}

/** Emits code that checks values and makes bytes of them. */
export class ValueWriter {
  readonly chunks: Chunks;
  readonly #writer: PythonWriter;
  readonly #context: Context;
  readonly #names: LocalNames;
  readonly #around: Around;

  constructor(writer: PythonWriter, context: Context, names: LocalNames, place: string, around: Around) {
    this.#writer = writer;
    this.#context = context;
    this.#names = names;
    this.#around = around;
    this.chunks = new Chunks(context.file, place, (text, count) => {
      const name = names.declare(`place${count}`);
      writer.line(`${name} = ${text}`);
      return name;
    });
  }

  /** Emits code for the value of the variable `local`. */
  value(value: WireValue, local: string): void {
    const { version } = this.#context;
    const base = baseOf(value.step, version);
    const at = this.chunks.place;
    if (value.field !== undefined) this.#around.earlier.set(value.field, local);
    if (base.kind === "number") this.#number(value, base, local, at);
    else if (base.kind === "float") this.#float(value, base, local, at);
    else if (base.kind === "bytes" && scalarSize(base, version) !== undefined) this.#fixed(value, base, local, at);
    else if ((base.kind === "bytes" || base.kind === "scope") && hasNull(base.extent))
      this.#nullable(value, base, local);
    else if (base.kind === "bytes" || base.kind === "scope") this.#sized(value, base, local);
    else if (base.kind === "function") {
      const write = `functions.write_${snakeCase(base.name)}`;
      this.#data(value, `wire.own_bytes(${write}, ${local}, ${at}, memory, ${value.path})`);
    } else if (base.kind === "choice" && base.by.kind === "part") this.#chosen(value, base, base.by.part, local);
    else {
      const memory = memoryArgument(value.step, this.#context);
      this.#data(
        value,
        `${this.#context.file.inner.compositeWriter(this.#context, value)}(${local}, ${value.path}, ${at}${memory})`,
      );
      if (base.kind === "list" && base.extent.kind === "part")
        this.say(base.extent.part, base.extent.scale, { value, at, size: `len(${local})`, unit: "entries" });
    }
  }

  /** Emits code for a value if there is one, and for the flag before it. */
  optional(value: WireValue, { by }: OptionalStep, local: string): void {
    const at = this.chunks.place;
    if (by.kind === "part") this.#requirePresence(value, by, local, at);
    const data = this.#names.declare(`${value.name}Data`);
    this.#writer.line(`${data} = ${by.kind === "prefix" ? 'b"\\x00"' : 'b""'}`);
    this.#writer.block(`if ${local} is not None`, () => {
      const inner = this.#inner(at);
      if (by.kind === "prefix") inner.chunks.push({ text: "1", code: "B", size: 1 });
      let given = local;
      if (canBeNull(value.step, this.#context.version)) {
        given = this.#names.declare(`${value.name}Value`);
        this.#writer.line(`${given} = None if ${local} is wire.NULL else ${local}`);
      }
      inner.value(value, given);
      this.#writer.line(`${data} = ${inner.chunks.joinText()}`);
    });
    this.chunks.push({ text: data, size: undefined });
  }

  /** Emits code that says what an earlier number is. */
  say(name: string, scale: Scale, counted: Counted): void {
    const later = this.#around.later.get(name);
    if (later === undefined) return;
    const { step, local, isShared } = later;
    const number = this.#lengthText(step, scale, counted);
    if (isShared) {
      const condition = `${local} != -1 and ${local} != ${number}`;
      const error = `wire.other_number(${counted.value.path}, ${counted.at}, ${quoted(name)}, ${number}, ${local})`;
      this.#writer.raiseIf(condition, error);
    }
    this.#writer.line(`${local} = ${number}`);
  }

  /** Emits code for a length or count, and puts it before what follows. */
  announce(number: NumberStep, scale: Scale, counted: Counted, index: number = this.chunks.all.length): void {
    const text = this.#lengthText(number, scale, counted);
    this.chunks.splice(index, 0, this.numberChunk(number, text, `${counted.value.name}Prefix`));
  }

  /** The piece for a number that is known to fit. */
  numberChunk(step: NumberStep, text: string, name: string): Chunk {
    const code = step.value === "boolean" && step.bits === 8 ? "?" : structCode(step);
    const order = step.bits === 8 ? undefined : step.order;
    if (code !== undefined) return { text, code, order, size: step.bits / 8 };
    const operand = /^[a-z_]\w*$/.test(text) ? text : `(${text})`;
    if (!isVarint(step)) {
      const sign = step.isSigned ? ", signed=True" : "";
      return { text: `${operand}.to_bytes(${step.bits / 8}, "${step.order}"${sign})`, size: step.bits / 8 };
    }
    const data = this.#names.declare(name);
    this.#writer.line(`${data} = ${spreadBytes(this.#context, step, text)}`);
    return { text: data, size: undefined };
  }

  /** Emits checks of a number, and returns the expression for what stands on the wire. */
  number(value: WireValue, base: NumberStep, local: string, at: string): string {
    const { file, version } = this.#context;
    const writer = this.#writer;
    const enumName = enumNameOf(value.step, version);
    if (base.null !== undefined) {
      const number = this.#names.declare(`${value.name}Number`);
      writer.line(`${number} = ${base.null}`);
      writer.block(`if ${local} is not None`, () => {
        writer.raiseIf(
          `${local} == ${base.null}`,
          `wire.out_of_range(${value.path}, ${at}, ${local}, "which stands for null")`,
        );
        writer.line(`${number} = ${this.#plain(value, base, local, at)}`);
      });
      return number;
    }
    if (enumName === undefined) return this.#plain(value, base, local, at);
    const { max } = numberRange(base);
    const type = file.type(enumName);
    const unknown = base.keepsUnknown ? ` and (isinstance(${local}, ${type}) or not 0 <= ${local} <= ${max})` : "";
    writer.raiseIf(
      `${local} not in ${file.enumTable(enumName, version)}${unknown}`,
      `wire.no_name(${value.path}, ${at}, ${local}, ${type}, ${version.number})`,
    );
    this.#checks(value, local, "0", at);
    return local;
  }

  // -------------------------------------------------------------------- kinds

  #number(value: WireValue, base: NumberStep, local: string, at: string): void {
    const text = this.number(value, base, local, at);
    this.chunks.push(this.numberChunk(base, text, `${value.name}Data`));
  }

  #plain(value: WireValue, base: NumberStep, local: string, at: string): string {
    if (base.value !== "boolean") {
      const { min, max } = rangeOf(base);
      this.#writer.raiseIf(
        `not ${min} <= ${local} <= ${max}`,
        `wire.bad_integer(${value.path}, ${at}, ${local}, ${min}, ${max})`,
      );
    }
    this.#checks(value, local, "0", at);
    return local;
  }

  #float(value: WireValue, base: Extract<Step, { kind: "float" }>, local: string, at: string): void {
    if (base.bits === 32) this.#writer.line(`wire.check_single(${local}, ${value.path}, ${at})`);
    this.#checks(value, local, "0", at);
    this.chunks.push({ text: local, code: structCode(base), order: base.order, size: base.bits / 8 });
  }

  /** Bytes or a text of a fixed size. */
  #fixed(value: WireValue, base: BytesStep, local: string, at: string): void {
    const size = base.extent.kind === "fixed" ? base.extent.count : 0;
    const place = `${value.path}, ${at}`;
    let text = local;
    if (base.form === "utf8") text = `wire.text_bytes(${local}, ${place})`;
    if (base.form === "uuid") text = `wire.uuid_bytes(${local}, ${place})`;
    if (base.form === "ipv4") text = `wire.address(${local}, IPv4Address, ${place})`;
    if (base.form === "ipv6") text = `wire.address(${local}, IPv6Address, ${place})`;
    if (base.fill !== undefined) text = `wire.filled(${text}, ${size}, ${base.fill}, ${place})`;
    let data = local;
    if (text !== local) {
      data = this.#names.declare(`${value.name}Data`);
      this.#writer.line(`${data} = ${text}`);
    } else {
      this.#writer.raiseIf(`len(${local}) != ${size}`, `wire.invalid_value(${place}, ${local}, "${size} bytes")`);
    }
    this.#checks(value, local, `len(${local})`, at);
    this.chunks.push({ text: data, code: `${size}s`, size });
  }

  #sized(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const at = this.chunks.place;
    const { extent } = base;
    const index = this.chunks.all.length;
    const content = this.#content(value, base, local, at);
    if (extent.kind === "stop") {
      this.#checks(value, local, `len(${content})`, at);
      this.#data(value, `wire.stopped(${content}, ${extent.byte}, ${value.path}, ${at})`);
      return;
    }
    this.chunks.push({ text: content, size: undefined });
    this.bounded(value, extent, at, index, `len(${content})`);
    this.#checks(value, local, `len(${content})`, at);
  }

  /** Emits the number that says where written bytes end, which begin with the piece at `index`. */
  bounded(value: WireValue, extent: Extent, at: string, index: number, size: string): void {
    const counted = { value, at, size, unit: "bytes" } as const;
    if (extent.kind === "prefix") this.announce(extent.number, extent.scale, counted, index);
    if (extent.kind === "part") this.say(extent.part, extent.scale, counted);
    if (extent.kind === "fixed")
      this.#writer.raiseIf(
        `${size} != ${extent.count}`,
        `wire.bad_length(${value.path}, ${at}, ${size}, "not ${extent.count}")`,
      );
  }

  /** Emits code for the bytes of a text, bytes or what a scope holds. Returns the variable with them. */
  #content(value: WireValue, base: BytesStep | ScopeStep, local: string, at: string): string {
    if (base.kind === "bytes" && base.form === "bytes") return local;
    const data = this.#names.declare(`${value.name}Data`);
    if (base.kind === "bytes") this.#writer.line(`${data} = wire.text_bytes(${local}, ${value.path}, ${at})`);
    else {
      const start = this.chunks.placeBehind(base.extent.kind === "prefix" ? reservedSizeOf(base.extent.number) : 0);
      if (base.step.kind === "held")
        this.#writer.line(
          `${data} = ${this.#context.file.inner.heldWriter(this.#context)}(${local}, ${value.path}, ${start})`,
        );
      else {
        const inner = this.#inner(start);
        inner.value({ ...value, step: base.step, field: undefined }, local);
        this.#writer.line(`${data} = ${inner.chunks.joinText()}`);
      }
    }
    return data;
  }

  /** A value whose length can stand for null. */
  #nullable(value: WireValue, base: BytesStep | ScopeStep, local: string): void {
    const { extent } = base;
    if (extent.kind !== "prefix") throw new Error("only a length can stand for null");
    const data = this.#names.declare(`${value.name}Frame`);
    const none = this.numberChunk(extent.number, String(extent.null), `${value.name}None`);
    const at = this.chunks.place;
    const nothing = this.#inner(at);
    nothing.chunks.push(none);
    this.#writer.line(`${data} = ${nothing.chunks.joinText()}`);
    this.#writer.block(`if ${local} is not None`, () => {
      const inner = this.#inner(at);
      inner.#sized(value, { ...base, extent: { ...extent, null: undefined } }, local);
      this.#writer.line(`${data} = ${inner.chunks.joinText()}`);
    });
    this.chunks.push({ text: data, size: undefined });
  }

  /** A value whose type an earlier part decides. */
  #chosen(value: WireValue, choice: ChoiceStep, part: string, local: string): void {
    const { file, family } = this.#context;
    const writer = this.#writer;
    const earlier = this.#earlier(part);
    const data = this.#names.declare(`${value.name}Data`);
    const at = this.chunks.place;
    const branch = (step: Step) => () => {
      const type = file.annotation(step, family);
      let typed = local;
      const all = file.annotation(value.step, family);
      // A bool is an int, so mypy knows that a value of either type is one.
      if (type !== all && !(type === "int" && /^(int \| bool|bool \| int)$/.test(all))) {
        typed = this.#names.declare(`${value.name}Value`);
        writer.line(`${typed} = cast("${type}", ${local})`);
      }
      const inner = this.#inner(at);
      inner.value({ ...value, step, field: undefined }, typed);
      writer.line(`${data} = ${inner.chunks.joinText()}`);
    };
    for (const [index, { is, step }] of choice.cases.entries()) {
      const condition = is.map((plain) => `${earlier} == ${JSON.stringify(plain)}`).join(" or ");
      writer.block(`${index === 0 ? "if" : "elif"} ${condition}`, branch(step));
    }
    writer.block("else", () => {
      if (choice.otherwise !== undefined) branch(choice.otherwise)();
      else
        writer.line(`raise wire.invalid_value(${value.path}, ${at}, ${local}, ${quoted(`no value, as ${part} says`)})`);
    });
    this.chunks.push({ text: data, size: undefined });
  }

  #data(value: WireValue, text: string): void {
    const data = this.#names.declare(`${value.name}Data`);
    this.#writer.line(`${data} = ${text}`);
    this.chunks.push({ text: data, size: undefined });
  }

  // ------------------------------------------------------------------- checks

  /** Emits checks that a number can say a length or count, and returns the expression for it. */
  #lengthText(step: NumberStep, { times, more }: Scale, { value, at, size, unit }: Counted): string {
    const max = rangeOf(step).max * BigInt(times) - BigInt(more);
    const error = unit === "bytes" ? "bad_length" : "bad_count";
    const refuse = (condition: string, limit: string) =>
      this.#writer.raiseIf(condition, `wire.${error}(${value.path}, ${at}, ${size}, ${quoted(limit)})`);
    // Nothing in a program has so many bytes.
    if (max < 2n ** 62n)
      this.#writer.raiseIf(`${size} > ${max}`, `wire.too_large(${value.path}, ${at}, ${size}, "${unit}", ${max})`);
    if (more < 0) refuse(`${size} < ${-more}`, `the smallest is ${-more}`);
    const sum = more === 0 ? size : more > 0 ? `${size} + ${more}` : `${size} - ${-more}`;
    if (times === 1) return sum;
    refuse(`(${sum}) % ${times} != 0`, `which is no multiple of ${times}${more === 0 ? "" : ` less ${more}`}`);
    return `(${sum}) // ${times}`;
  }

  /** Emits a check that a value is there if and only if an earlier part says so. */
  #requirePresence(
    value: WireValue,
    by: Extract<OptionalStep["by"], { kind: "part" }>,
    local: string,
    at: string,
  ): void {
    const flag = this.#around.flags.get(by.part);
    // The first value that a flag announces decides about the flag, and a length is set by what it counts.
    if (flag === local || this.#around.later.has(by.part)) return;
    const condition = flag === undefined ? presenceText(by, this.#earlier(by.part)) : `${flag} is not None`;
    const isSaid = /^\w+$/.test(condition) ? `bool(${condition})` : `(${condition})`;
    this.#writer.raiseIf(
      `(${local} is not None) != ${isSaid}`,
      `wire.wrong_presence(${value.path}, ${at}, ${local}, ${quoted(by.part)})`,
    );
  }

  #earlier(part: string): string {
    const earlier = this.#around.earlier.get(part);
    if (earlier === undefined) throw new Error(`${part} does not stand before what uses it`);
    return earlier;
  }

  #checks(value: WireValue, local: string, size: string, at: string): void {
    const { file, version } = this.#context;
    emitChecks(file, this.#writer, "write", checksOf(value.step, version), {
      ...{ value: local, size, path: value.path, at },
      named: namedIn(this.#context, value.step),
    });
  }

  #inner(place: string): ValueWriter {
    return new ValueWriter(this.#writer, this.#context, this.#names, place, this.#around);
  }
}

/** What a number counts. `at` and `size` are expressions. */
export interface Counted {
  readonly value: WireValue;
  readonly at: string;
  readonly size: string;
  readonly unit: "bytes" | "entries";
}

/** The numbers that a step can say, those that it announces included. */
function rangeOf(step: NumberStep): { readonly min: bigint; readonly max: bigint } {
  const last = step.longer?.findLast((next) => next !== null);
  return last === undefined || last === null ? numberRange(step) : numberRange(last);
}

/** The expression for the bytes of a number of varying length. */
export function spreadBytes(context: Context, step: NumberStep, text: string): string {
  if (step.longer !== undefined) return `wire.write_longer(${text}, ${longerText(context, step)})`;
  return step.coding === "zigzag" ? `wire.write_v(${text} << 1 ^ ${text} >> 63)` : `wire.write_v(${text})`;
}

/** A literal for bytes of the schema. */
export function constantChunk(bytes: Uint8Array): Chunk {
  return { text: bytesLiteral(bytes), code: `${bytes.length}s`, size: bytes.length };
}
