import { baseOf } from "../../model/measure.ts";
import type { Family, NumberStep } from "../../model/model.ts";
import type { Condition, Expression, Failure, Local, Path } from "../../plan/decoder-operations.ts";
import { literalOf } from "../../plan/literals.ts";
import { boundedScale } from "../../plan/numbers.ts";
import { integerShape, type Shape } from "../../plan/shapes.ts";
import { positionText } from "../arithmetic-text.ts";
import type { Codec } from "./codec.ts";
import { enclosed, listText, quoted } from "./java-text.ts";
import { LocalNames } from "./names.ts";
import { converted, integerText, lengthText } from "./numbers.ts";
import { Subject } from "./subject.ts";

type ExpressionOf<Kind extends Expression["kind"]> = Extract<Expression, { readonly kind: Kind }>;

/** Prints the expressions, conditions and errors of one decoder function. */
export class DecoderExpressions {
  readonly names: LocalNames = new LocalNames();
  /** The array that offsets refer to. */
  data = "data";
  readonly #codec: Codec;
  readonly #family: Family | undefined;
  readonly #locals = new Map<number, string>();

  constructor(codec: Codec, family: string) {
    this.#codec = codec;
    this.#family = codec.model.all.families.find(({ name }) => name === family);
  }

  shape(type: Local["type"]): Shape {
    return typeof type === "string" ? { kind: type } : this.#codec.types.shapes.of(type, this.#family);
  }

  type(type: Local["type"]): string {
    return this.#codec.types.local(this.shape(type));
  }

  subject(value: Expression): Subject {
    const other: Shape = { kind: value.kind === "tagText" ? "text" : "offset" };
    const shape = value.kind === "local" ? this.shape(value.type) : other;
    return new Subject(this.#codec.types, this.text(value), shape, "wire");
  }

  /** The array and some offsets in it, as arguments. */
  place(...offsets: readonly Expression[]): string {
    return [this.data, ...offsets.map((offset) => this.text(offset))].join(", ");
  }

  text(value: Expression): string {
    const { types } = this.#codec;
    switch (value.kind) {
      case "local": {
        const name = this.#locals.get(value.id) ?? this.names.declare(value.name);
        this.#locals.set(value.id, name);
        return name;
      }
      case "literal":
        if (value.value === null) return "Optional.empty()";
        if (typeof value.value === "string") return quoted(value.value);
        return typeof value.value === "boolean" ? String(value.value) : integerText(value.value);
      case "constant":
        return types.literal(literalOf(value.value, this.shape(value.step), types.shapes));
      case "scaled": {
        const { type } = value.number;
        const step = baseOf(type as NumberStep, this.#codec.model.all) as NumberStep;
        const number = this.subject(value.number);
        return lengthText(number, number.isUnsignedLong, boundedScale(step, value.scale));
      }
      case "physical":
        return `${this.#codec.scale(value.scale)}.fromRaw(${this.text(value.number)})`;
      case "count": {
        const isNullable = types.resolved(this.shape(value.list.type)).kind === "option";
        return `${this.text(value.list)}${isNullable ? ".map(items_ -> items_.size()).orElse(0)" : ".size()"}`;
      }
      case "member":
        return this.#member(value);
      case "byte":
        return `u8(${this.place(value.at)})`;
      case "slice":
        return `slice(${this.place(value.from, value.to)})`;
      case "tagText":
        return `lenientUtf8(${this.place(value.from, value.to)})`;
      case "bitField":
      case "longBitField":
        return this.#bits(value);
      case "record":
        return this.#record(value);
      case "unknownCase":
        return `new UnknownCase(${this.text(value.tag)}, ${this.text(value.bytes)})`;
      default:
        return this.#position(value);
    }
  }

  #position(value: ExpressionOf<PositionKind>): string {
    switch (value.kind) {
      case "offset":
        return positionText({ base: this.text(value.base), delta: value.delta });
      case "distance": {
        const { from, to } = value;
        return positionText({ base: `${this.text(to.base)} - ${this.text(from.base)}`, delta: to.delta - from.delta });
      }
      case "advance":
        return `${this.text(value.from)} + (int) ${this.text(value.length)}`;
      case "advanceBits":
        return `advanceBits(${this.text(value.bit)}, ${this.text({ ...value, kind: "distance" })})`;
      case "max":
        return value.of.map((offset) => this.text(offset)).reduce((left, right) => `Math.max(${left}, ${right})`);
      case "byteOfBit":
        return `byteOfBit(${this.text(value.from)}, ${this.text(value.bit)})`;
      case "bitInByte":
        return `${enclosed(this.text(value.bit))} % 8`;
      case "aligned":
        return `aligned(${this.text(value.at)}, ${value.to})`;
      case "trim":
        return `${value.atFirst ? "endAtFirst" : "trimEnd"}(${this.place(value.from, value.to)}, ${value.byte})`;
      case "zeroUnit":
        return `findZeroUnit(${this.place(value.from, value.to)})`;
      case "capacity": {
        const bytes = this.text({ ...value, kind: "distance" });
        return value.bits === 8 ? bytes : `(${bytes}) * 8L / ${integerText(value.bits)}`;
      }
    }
  }

  #member({ struct, by }: ExpressionOf<"member">): string {
    const { types } = this.#codec;
    let shape = this.shape(struct.type);
    let text = this.text(struct);
    for (const name of by.path ?? []) {
      shape = types.shapes.field(shape, name);
      text = types.field(text, name, shape);
    }
    return types.resolved(shape).kind === "enum" ? `${text}.number()` : text;
  }

  #bits(value: ExpressionOf<"bitField" | "longBitField">): string {
    const { step } = value;
    const mask = `0x${(2n ** BigInt(step.bits) - 1n).toString(16)}${step.bits < 32 ? "" : "L"}`;
    const bits =
      value.kind === "bitField"
        ? {
            text: `${this.text(value.word)}${value.shift === 0 ? "" : ` >> ${value.shift}`} & ${mask}`,
            type: this.type(value.word.type),
          }
        : { text: `${value.order}Bits(${this.place(value.at, value.bit)}, ${step.bits})`, type: "long" };
    const number = step.isSigned ? { text: `signed(${bits.text}, ${step.bits})`, type: "long" } : bits;
    return converted(number, step.value === "boolean" ? "boolean" : this.#codec.types.local(integerShape(step)));
  }

  #record({ step, fields }: ExpressionOf<"record">): string {
    const { types } = this.#codec;
    const given = new Map(fields.map(({ part, value }) => [part.name, value]));
    const values = types.components(types.shapes.declared("record", this.shape(step))).map(({ name, shape }) => {
      const value = given.get(name);
      if (value === undefined) return types.empty(shape);
      const isDefault = value.kind === "constant";
      return types.wrapped(
        isDefault ? types.literal(literalOf(value.value, shape, types.shapes)) : this.text(value),
        shape,
      );
    });
    return listText(`new ${this.type(step)}(`, values, ")");
  }

  condition(condition: Condition): string {
    switch (condition.kind) {
      case "compare": {
        const { left, operator, right } = condition;
        if (right.kind === "literal" && right.value !== null) return this.subject(left).compare(operator, right.value);
        return `${this.text(left)} ${operator} ${this.text(right)}`;
      }
      case "all":
      case "any":
        return condition.of.map((part) => this.condition(part)).join(condition.kind === "all" ? " && " : " || ");
      case "among":
        return this.subject(condition.local).among(condition.values, condition.isNot);
      case "flag":
        return (condition.is ? "" : "!") + this.text(condition.local);
      case "lacks":
        return this.subject(condition.local).lacks(condition.property);
      case "mismatch":
        return this.#codec.mismatch(condition.pattern, this.subject(condition.local).plain);
      case "differs": {
        const literal = literalOf(condition.value, this.shape(condition.step), this.#codec.types.shapes);
        return this.subject(condition.local).differs(literal);
      }
      case "bytesDiffer": {
        const { at, bytes } = condition;
        if (![1, 2, 4, 8].includes(bytes.length)) return `!hasBytes(${this.place(at)}, ${this.#codec.bytes(bytes)})`;
        return `u${bytes.length * 8}(${this.place(at)}) != 0x${Buffer.from(bytes).toString("hex")}L`;
      }
    }
  }

  error({ name, path, at, details }: Failure): string {
    const texts = details.map((value, index) =>
      index === 0 && showsValue.has(name) ? this.subject(value).shown : this.text(value),
    );
    return `${name}(${[this.site({ path, at }), ...texts].join(", ")})`;
  }

  /** The first two arguments of an error. */
  site({ path, at }: Pick<Failure, "path" | "at">): string {
    return `${this.path(path)}, ${this.text(at)}`;
  }

  path(path: Path): string {
    if (typeof path === "string") return quoted(path);
    if (path.kind === "own") return '""';
    return path.kind === "element" ? `element("", ${this.text(path.index)})` : `entry("", ${this.text(path.key)})`;
  }
}

type PositionKind =
  | "offset"
  | "distance"
  | "advance"
  | "advanceBits"
  | "max"
  | "byteOfBit"
  | "bitInByte"
  | "aligned"
  | "trim"
  | "zeroUnit"
  | "capacity";

/** The errors whose first detail is the refused value. */
const showsValue: ReadonlySet<Failure["name"]> = new Set([
  "unknownDiscriminator",
  "noTypeFor",
  "outOfRange",
  "invalidValue",
  "unsupportedVersion",
] as const);
