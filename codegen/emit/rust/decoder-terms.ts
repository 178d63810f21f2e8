import type { Family, Step } from "../../model/model.ts";
import { acronymSnakeCase } from "../../model/naming.ts";
import type { Condition, Expression, Failure, FixedField, Local, Path } from "../../plan/decoder-operations.ts";
import { literalOf } from "../../plan/literals.ts";
import { integerShape, type Shape } from "../../plan/shapes.ts";
import type { CodecFile } from "./codec-file.ts";
import { binary, not, plus, receiver, reference } from "./expressions.ts";
import { LocalScope, valueName } from "./names.ts";
import { lengthOf, lengthType, offsetType, signedType, wideType } from "./numbers.ts";
import { bytesText, quoted } from "./rust-text.ts";
import { keyOf, type RustType } from "./rust-types.ts";
import { byteType, type Value } from "./spelling.ts";

/** Prints the locals, expressions and errors of one decoder function. */
export class DecoderTerms {
  readonly scope: LocalScope = new LocalScope("data", "error", "one");
  /** The variable with the bytes that are read: the frame, or a copy of some. Values cannot borrow from a copy. */
  data = "data";
  readonly #file: CodecFile;
  readonly #family: Family | undefined;
  /** A local has the type of its assigned value, which is not always the one that the plan names. */
  readonly #locals = new Map<number, Value>();

  constructor(file: CodecFile, family: string) {
    this.#file = file;
    this.#family = file.model.all.families.find(({ name }) => name === family);
  }

  /** Gives a local a variable of its own, and returns the name. */
  declare(local: Local | undefined, type: RustType, isReference = false): string {
    if (local === undefined) return "_";
    const name = this.scope.declare(valueName(local.name));
    this.bind(local, { text: isReference ? `*${name}` : name, type });
    return name;
  }

  bind({ id }: Local, value: Value): void {
    this.#locals.set(id, value);
  }

  /** A message or a case has the type of its union. */
  type(type: Local["type"]): RustType {
    const { types } = this.#file.spelling;
    if (typeof type === "string") return { kind: type };
    const shape = this.#shape(type);
    return types.variantOf(shape)?.union ?? types.of(shape);
  }

  #shape(step: Step): Shape {
    return this.#file.spelling.types.shapes.of(step, this.#family);
  }

  text(value: Expression): string {
    return this.value(value).text;
  }

  /** An expression as a value of a type. */
  as(value: Expression, type: RustType): string {
    const { spelling } = this.#file;
    if (value.kind === "constant")
      return spelling.literal(literalOf(value.value, this.#shape(value.step), spelling.types.shapes), type);
    if (value.kind !== "literal") return spelling.converted(this.value(value), type);
    return value.value === null ? spelling.literal({ kind: "none", shape: { kind: "bool" } }, type) : this.text(value);
  }

  /** A value taken from the input bytes. If those bytes are a copy, the value owns them. */
  kept(value: Value): Value {
    return this.data === "data" ? value : { ...value, text: this.#file.spelling.owned(value) };
  }

  slice(from: Expression, to: Expression): string {
    return `&${this.data}[${this.text(from)}..${this.text(to)}]`;
  }

  value(value: Expression): Value {
    const { spelling } = this.#file;
    const x = (one: Expression) => this.text(one);
    switch (value.kind) {
      case "local":
        return this.#locals.get(value.id) as Value;
      case "literal":
        return { text: typeof value.value === "string" ? quoted(value.value) : String(value.value), type: lengthType };
      case "constant":
        return { text: this.as(value, this.type(value.step)), type: this.type(value.step) };
      case "scaled":
        return lengthOf(spelling, this.value(value.number), value.scale);
      case "physical": {
        const raw = spelling.converted(this.value(value.number), signedType);
        return { text: `${this.#file.scale(value.scale)}.from_raw(${raw})`, type: { kind: "float", bits: 64 } };
      }
      case "distance":
        return { text: `wire::distance(${x(value.from)}, ${x(value.to)})`, type: lengthType };
      case "capacity": {
        const [bytes, { bits }] = [`wire::distance(${x(value.from)}, ${x(value.to)}).max(0)`, value];
        const divided = bits % 8 === 0 ? `/ ${bits / 8}` : bits === 1 ? "* 8" : `* 8 / ${bits}`;
        return {
          text: bits === 8 ? bytes : `${bytes} ${divided}`,
          type: lengthType,
        };
      }
      case "count":
        return { text: this.#count(this.value(value.list)), type: offsetType };
      case "member": {
        const member = (value.by.path ?? []).reduce((of, name) => spelling.field(of, name), this.value(value.struct));
        return member.type.kind === "bool" ? member : spelling.number(member);
      }
      case "byte":
        return { text: `${this.data}[${x(value.at)}]`, type: byteType };
      case "slice":
      case "tagText":
        return this.kept({ text: `Cow::Borrowed(${this.slice(value.from, value.to)})`, type: { kind: "bytes" } });
      case "bitField":
      case "longBitField":
        return this.#bitField(value);
      case "record":
        return this.#record(value);
      case "unknownCase": {
        const tag = this.as(value.tag, signedType);
        const text = `wire::UnknownCase { ${tag === "tag" ? tag : `tag: ${tag}`}, bytes: ${x(value.bytes)} }`;
        return { text, type: { kind: "unknownCase" } };
      }
      default:
        return { text: this.#offset(value), type: offsetType };
    }
  }

  #offset(
    value: Expression & {
      kind: "offset" | "advance" | "max" | "byteOfBit" | "bitInByte" | "advanceBits" | "aligned" | "trim" | "zeroUnit";
    },
  ): string {
    const x = (one: Expression) => this.text(one);
    switch (value.kind) {
      case "offset":
        return value.delta < 0 ? `${x(value.base)}.saturating_sub(${-value.delta})` : plus(x(value.base), value.delta);
      case "advance":
        return binary(x(value.from), "+", this.as(value.length, offsetType));
      case "max":
        return value.of.map(x).reduce((one, other) => `usize::max(${one}, ${other})`);
      case "advanceBits":
        return `${x(value.bit)} + (${x(value.to)} - ${receiver(x(value.from))}) * 8`;
      case "bitInByte":
        return `${receiver(x(value.bit))} % 8`;
      case "byteOfBit":
        return `wire::byte_of_bit(${x(value.from)}, ${x(value.bit)})`;
      case "aligned":
        return `${receiver(x(value.at))}.next_multiple_of(${value.to})`;
      case "trim":
        return `wire::${value.atFirst ? "end_at_first" : "trim_end"}(${this.data}, ${x(value.from)}, ${x(value.to)}, ${value.byte})`;
      case "zeroUnit":
        return `wire::zero_unit(${this.data}, ${x(value.from)}, ${x(value.to)})`;
    }
  }

  #count(list: Value): string {
    const { text, type } = this.#file.spelling.opened(list);
    if (type.kind !== "option") return `${receiver(text)}.len()`;
    return `${receiver(text)}.as_ref().map_or(0, |one| ${this.#count({ text: "one", type: type.of })})`;
  }

  #bitField(value: Expression & { kind: "bitField" | "longBitField" }): Value {
    const [{ spelling }, { step }] = [this.#file, value];
    let bits: Value;
    if (value.kind === "longBitField") {
      const text = `wire::bits_at(&${this.data}[${this.text(value.at)}..], ${this.text(value.bit)}, ${step.bits}, ${value.order === "big"})`;
      bits = { text, type: wideType };
    } else {
      const { text, type } = this.value(value.word);
      const shifted = value.shift === 0 ? text : binary(text, ">>", String(value.shift));
      const isTop = value.shift + step.bits === value.wordBits;
      bits = { text: isTop ? shifted : binary(shifted, "&", `0x${(2 ** step.bits - 1).toString(16)}`), type };
    }
    if (step.value === "boolean") return { text: binary(bits.text, "!=", "0"), type: { kind: "bool" } };
    if (step.isSigned)
      bits = { text: `wire::signed(${spelling.converted(bits, wideType)}, ${step.bits})`, type: signedType };
    return { text: spelling.converted(bits, integerShape(step)), type: integerShape(step) };
  }

  #record({ step, fields }: Expression & { kind: "record" }): Value {
    const { spelling } = this.#file;
    const values = new Map(fields.map(({ part, value }) => [part.name, value]));
    const struct = (type: RustType) =>
      spelling.struct(type, (field) => this.as(values.get(field.key) ?? { kind: "literal", value: null }, field.type));
    const { union, variant } = spelling.types.variantOf(this.#shape(step)) ?? {};
    if (union === undefined) return { text: struct(this.type(step)), type: this.type(step) };
    return {
      text: spelling.path(union, variant?.key) + (variant?.type ? `(${struct(variant.type)})` : ""),
      type: union,
    };
  }

  condition(one: Condition): string {
    const { spelling } = this.#file;
    switch (one.kind) {
      case "compare": {
        const [left, { operator, right }] = [this.value(one.left), one];
        if (right.kind === "literal") return spelling.compared(left, operator, right.value as bigint | number | string);
        const type = keyOf(left.type) === keyOf(this.value(right).type) ? left.type : lengthType;
        return binary(this.as(one.left, type), operator, this.as(right, type));
      }
      case "all":
      case "any":
        return one.of
          .map((each) => this.condition(each))
          .reduce((left, right) => binary(left, one.kind === "all" ? "&&" : "||", right));
      case "among":
        return spelling.among(this.value(one.local), one.values, one.isNot);
      case "flag":
        return one.is ? this.text(one.local) : not(this.text(one.local));
      case "lacks":
        return this.#file.spelling.lacks(this.value(one.local), one.property);
      case "mismatch":
        return this.#file.mismatch(one.pattern, this.value(one.local));
      case "differs":
        return spelling.differs(
          this.value(one.local),
          literalOf(one.value, this.#shape(one.step), spelling.types.shapes),
        );
      case "bytesDiffer":
        return `${this.slice(one.at, { ...one.at, delta: one.at.delta + one.bytes.length })} != ${bytesText(one.bytes)}`;
    }
  }

  error({ name, path, at, details }: Failure): string {
    const shown = details.map((one) => this.#file.spelling.shown(this.value(one)));
    return `wire::${acronymSnakeCase(name)}(${[this.path(path), this.text(at), ...shown].join(", ")})`;
  }

  parts(fields: readonly FixedField[]): string {
    return `&[${fields.map(({ path, size }) => `(${this.path(path)}, ${size})`).join(", ")}]`;
  }

  path(path: Path): string {
    if (typeof path === "string") return quoted(path);
    if (path.kind === "own") return '""';
    if (path.kind === "element") return `&wire::element("", ${this.text(path.index)})`;
    return `&wire::entry("", ${reference(this.text(path.key))})`;
  }
}
