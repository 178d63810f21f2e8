import { baseOf } from "../../model/measure.ts";
import type { Family, NumberStep } from "../../model/model.ts";
import type { Condition, DecoderFunction, Expression, Local, Offset } from "../../plan/decoder-operations.ts";
import { literalOf } from "../../plan/literals.ts";
import { boundedScale } from "../../plan/numbers.ts";
import type { Shape } from "../../plan/shapes.ts";
import { cast, integerText, joined, member, operand, quoted, signedText } from "./c-text.ts";
import { type CodecFile, patternRefusal } from "./codec-file.ts";
import { lacksProperty } from "./literals.ts";
import { localName, type Scope } from "./names.ts";
import { lengthText } from "./numbers.ts";

/** Prints the expressions and conditions of one decoder function. */
export class DecoderExpressions {
  readonly names: Scope;
  /** The locals that are read right into the message, by their ids. */
  readonly placed: Map<number, string> = new Map();
  /** The ids of the lengths that fit an offset. Small processors need two registers for the others. */
  readonly short: Set<number> = new Set();
  readonly #file: CodecFile;
  readonly #planned: DecoderFunction;
  readonly #family: Family | undefined;

  constructor(file: CodecFile, planned: DecoderFunction) {
    this.names = file.names.locals("w", "data", "value");
    this.#file = file;
    this.#planned = planned;
    this.#family = file.model.all.families.find(({ name }) => name === planned.family);
  }

  name({ id, name }: Local): string {
    return this.placed.get(id) ?? this.names.of(`${id}`, localName(name));
  }

  shape(type: Local["type"]): Shape {
    return typeof type === "string" ? { kind: type } : this.#file.types.shapes.of(type, this.#family);
  }

  shapeOf(value: Expression): Shape {
    switch (value.kind) {
      case "local":
        return this.shape(this.short.has(value.id) ? "offset" : value.type);
      case "constant":
      case "record":
        return this.shape(value.step);
      case "unknownCase":
        return { kind: "unknownCase" };
      case "slice":
        return { kind: "bytes" };
      case "tagText":
        return { kind: "text" };
      case "byte":
        return { kind: "integer", bits: 8, isSigned: false };
      default:
        return { kind: "offset" };
    }
  }

  /** Whether the type of a local is `uint64_t`. */
  isHuge({ type }: Local): boolean {
    const shape = this.#file.types.shapes.resolved(this.shape(type));
    return shape.kind === "integer" && shape.bits === 64 && !shape.isSigned;
  }

  distance(from: Offset, to: Offset): string {
    const delta = to.delta - from.delta;
    return from.base.id === to.base.id
      ? `${delta}`
      : `${this.name(to.base)} - ${this.name(from.base)}${signedText(delta)}`;
  }

  /** A pointer and a size, as two arguments. */
  range(from: Offset, to: Expression): string {
    const size = to.kind === "offset" ? this.distance(from, to) : `${this.text(to)} - ${operand(this.text(from))}`;
    return `data + ${this.text(from)}, ${size}`;
  }

  text(value: Expression): string {
    const x = (one: Expression) => this.text(one);
    const { types } = this.#file;
    switch (value.kind) {
      case "local":
        return this.name(value);
      case "offset":
        return this.name(value.base) + signedText(value.delta);
      case "literal":
        return typeof value.value === "bigint" ? integerText(value.value) : String(value.value);
      case "constant":
        return this.#file.literal(literalOf(value.value, this.shape(value.step), types.shapes));
      case "scaled": {
        const { number, scale } = value;
        const step = baseOf(number.type as NumberStep, this.#file.model.all) as NumberStep;
        return lengthText(x(number), this.isHuge(number), boundedScale(step, scale));
      }
      case "physical":
        return `${this.#file.runtime("from_raw")}(${this.#file.scale(value.scale)}, (int64_t)${x(value.number)})`;
      case "distance":
        return this.distance(value.from, value.to);
      case "advance":
        return `${x(value.from)} + (ptrdiff_t)${x(value.length)}`;
      case "max":
        return value.of.map(x).reduce((one, other) => `${operand(one)} > ${other} ? ${one} : ${other}`);
      case "advanceBits":
        return `${x(value.bit)} + (${x(value.to)} - ${operand(x(value.from))}) * 8`;
      case "bitInByte":
        return `(int)(${operand(x(value.bit))} & 7)`;
      case "byteOfBit":
        return `${x(value.from)} + (${operand(x(value.bit))} >> 3)`;
      case "aligned":
        return `${x(value.at)} + (${value.to} - ${operand(x(value.at))} % ${value.to}) % ${value.to}`;
      case "trim":
        return `wire_${value.atFirst ? "find" : "trimmed"}(data, ${x(value.from)}, ${x(value.to)}, ${value.byte})`;
      case "zeroUnit":
        return `wire_zero_unit(data, ${x(value.from)}, ${x(value.to)})`;
      case "capacity": {
        const [size, { bits }] = [this.distance(value.from, value.to), value];
        if (bits % 8 !== 0) return `wire_length(${size}) * 8 / ${bits}`;
        return bits === 8 ? size : `(ptrdiff_t)wire_quotient(${cast("size_t", size)}, ${bits / 8})`;
      }
      case "count": {
        const isOption = types.shapes.resolved(this.shape(value.list.type)).kind === "option";
        return `(ptrdiff_t)${member(x(value.list), isOption ? "value.count" : "count")}`;
      }
      case "member": {
        let [text, shape] = [x(value.struct), this.shape(value.struct.type)];
        for (const name of value.by.path ?? []) {
          const field = types.field(shape, name);
          [text, shape] = [types.read(text, field), field.shape];
        }
        return text;
      }
      case "byte":
        return `data[${x(value.at)}]`;
      case "slice":
        return `wire_bytes(${this.range(value.from, value.to)})`;
      case "tagText":
        return `wire_text(${this.range(value.from, value.to)})`;
      case "bitField":
      case "longBitField": {
        const { bits, isSigned } = value.step;
        const number =
          value.kind === "bitField"
            ? `${x(value.word)}${value.shift === 0 ? "" : ` >> ${value.shift}`} & 0x${(2 ** bits - 1).toString(16)}`
            : `wire_bits(data + ${x(value.at)}, ${x(value.bit)}, ${bits}, ${value.order === "little"})`;
        return isSigned ? `wire_signed((uint64_t)${operand(number)}, ${bits})` : number;
      }
      case "record":
        throw new Error("a record is assigned field by field");
      case "unknownCase":
        return `(${this.#file.runtime("unknown_case")}){(int64_t)${x(value.tag)}, ${x(value.bytes)}}`;
    }
  }

  condition(condition: Condition): string {
    const { literals, types } = this.#file;
    switch (condition.kind) {
      case "compare": {
        const { left, operator, right } = condition;
        if (right.kind !== "literal") return `${this.text(left)} ${operator} ${this.text(right)}`;
        const bound = typeof right.value === "boolean" || right.value === null ? Number(right.value) : right.value;
        return literals.compare(this.text(left), this.shapeOf(left), operator, bound);
      }
      case "all":
      case "any":
        return joined(
          condition.of.map((one) => this.condition(one)),
          condition.kind === "all" ? "&&" : "||",
        );
      case "among":
        return literals.among(
          this.name(condition.local),
          this.shapeOf(condition.local),
          condition.values,
          condition.isNot,
        );
      case "flag":
        return (condition.is ? "" : "!") + this.name(condition.local);
      case "lacks":
        return lacksProperty(condition.property, this.name(condition.local));
      case "mismatch":
        throw patternRefusal(condition.pattern, `${this.#planned.name}.${condition.local.name}`);
      case "differs":
        return literals.differs(
          this.name(condition.local),
          literalOf(condition.value, this.shape(condition.step), types.shapes),
        );
      case "bytesDiffer":
        return `memcmp(data + ${this.text(condition.at)}, ${quoted(condition.bytes)}, ${condition.bytes.length}) != 0`;
    }
  }
}
