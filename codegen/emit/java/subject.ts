import type { Values } from "../../model/conditions.ts";
import type { Mark } from "../../model/model.ts";
import type { Property } from "../../plan/checks.ts";
import type { Literal } from "../../plan/literals.ts";
import type { Shape } from "../../plan/shapes.ts";
import { hasRanges } from "../among-text.ts";
import { lacksText } from "../property-text.ts";
import { type Branch, enclosed, type JavaWriter, quoted } from "./java-text.ts";
import type { JavaTypes } from "./java-types.ts";
import { converted, holderOf, integerText } from "./numbers.ts";

/** A value that a decoder or an encoder tests, or shows in an error. */
export class Subject {
  /** The expression. */
  readonly text: string;
  /** Whether the value is a `long` that must be read without a sign. */
  readonly isUnsignedLong: boolean;
  readonly #types: JavaTypes;
  readonly #shape: Shape;
  /** The shape, or for an enum that of its number. */
  readonly #number: Shape;

  /** A `u53` from the wire can have any 64 bits until it is checked. One from a program has a sign. */
  constructor(types: JavaTypes, text: string, shape: Shape, source: "wire" | "program") {
    this.text = text;
    this.#types = types;
    this.#shape = types.resolved(shape);
    const number = this.#shape.kind === "enum" ? types.shapes.declared("enum", this.#shape).number : this.#shape;
    this.#number = number;
    this.isUnsignedLong =
      number.kind === "integer" && number.bits === 64 && !(source === "wire" ? number : holderOf(number)).isSigned;
  }

  get type(): string {
    return this.#types.local(this.#shape);
  }

  /** The number or string that constraints compare. */
  get plain(): string {
    const { text } = this;
    const forms: Partial<Record<Shape["kind"], string>> = {
      bool: `bit(${text})`,
      enum: `${text}.number()`,
      bytes: `textOf(${text})`,
      uuid: `${text}.toString()`,
      ipv4: `${text}.getHostAddress()`,
      ipv6: `WireAddresses.text(${text})`,
    };
    return forms[this.#shape.kind] ?? text;
  }

  get shown(): string {
    const { kind } = this.#shape;
    if (["text", "bytes", "uuid", "ipv4", "ipv6"].includes(kind)) return `shown(${this.plain})`;
    return `${this.isUnsignedLong && kind !== "enum" ? "Long.toUnsignedString" : "String.valueOf"}(${this.text})`;
  }

  compare(operator: string, bound: bigint | number | string | boolean): string {
    const not = operator === "==" ? "" : "!";
    if (typeof bound === "boolean") return `${bound === (operator === "==") ? "" : "!"}${enclosed(this.text)}`;
    if (typeof bound === "string" && this.#shape.kind === "enum")
      return `${not}${this.text}.equals(${this.#types.literal({ kind: "name", name: bound, shape: this.#shape })})`;
    if (typeof bound === "string") return `${not}${this.plain}.equals(${quoted(bound)})`;
    if (this.#shape.kind === "float") return `${this.text} ${operator} ${bound}d`;
    const isEquality = operator === "==" || operator === "!=";
    const number = BigInt(bound);
    // A bound that no `long` can hold is above or below every value.
    if ((this.isUnsignedLong ? BigInt.asUintN(64, number) : BigInt.asIntN(64, number)) !== number)
      return String(isEquality ? operator === "!=" : operator.startsWith("<") === number > 0n);
    if (this.isUnsignedLong && !isEquality)
      return `Long.compareUnsigned(${this.plain}, ${integerText(number)}) ${operator} 0`;
    return `${this.plain} ${operator} ${integerText(number)}`;
  }

  among({ is = [], ranges = [] }: Values | Mark, isNot = false): string {
    const tests = [
      ...is.map((plain) => this.compare("==", plain)),
      ...ranges.map(({ min, max }) => `${this.compare(">=", min)} && ${this.compare("<=", max)}`),
    ];
    const any = tests.join(" || ") || "false";
    return isNot ? `!(${any})` : any;
  }

  differs(literal: Literal): string {
    if (literal.kind === "none" && this.#shape.kind === "option") return `${this.text}.isPresent()`;
    const other = this.#types.literal(literal);
    return ["integer", "bool"].includes(this.#shape.kind)
      ? `${this.text} != ${other}`
      : `!same(${this.text}, ${other})`;
  }

  lacks(property: Property): string {
    const syntax = { isNotFinite: `!Double.isFinite(${this.text})`, characterCount: `characterCount(${this.plain})` };
    if (property.kind === "finite") return lacksText(property, syntax);
    // No string is longer than the largest literal of an `int`.
    const { min, max = intMax } = property.range;
    return lacksText({ ...property, range: { min, max: max < intMax ? max : undefined } }, syntax) || "false";
  }

  /** Prints a `switch`, or conditions where Java has none: for ranges, and for numbers of more than 32 bits. */
  select<Body>(
    writer: JavaWriter,
    { cases, otherwise }: { readonly cases: readonly (Values & { readonly body: Body })[]; readonly otherwise: Body },
    print: (body: Body) => void,
  ): void {
    const number = this.#number;
    const branches = (head: (values: Values) => string) =>
      cases.map((each): Branch => [head(each), () => print(each.body)]);
    if (hasRanges(cases) || (number.kind === "integer" && number.bits === 64)) {
      const tests = branches((values) => this.among(values));
      writer.firstOf(tests, () => print(otherwise));
      return;
    }
    const label = (plain: number | string) => (typeof plain === "string" ? quoted(plain) : plain | 0);
    const labelled = branches(({ is = [] }) => is.map(label).join(", ")).filter(([labels]) => labels !== "");
    const value = converted({ text: this.plain, type: this.#types.local(number) }, "int");
    writer.switchOn(value, labelled, () => print(otherwise));
  }
}

const intMax = 2n ** 31n - 1n;
