import { type Listed, listedNumbersMax, numbersOf } from "../../model/conditions.ts";
import type { NumberRange, Plain } from "../../model/model.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { EnumDefinition } from "../document.ts";
import type { SequenceEntry } from "./field-sequences.ts";
import { type IntegerRange, integerRangeOf } from "./integer-range.ts";
import { integerOf, type Problem, tooWide } from "./number-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { isScaled, scaledProblem } from "./scale-rules.ts";
import { isFlag } from "./value-fields.ts";

/** Checks the values in a `when`, or in the cases of a `by`, against the field that they refer to. */
export class Decisions {
  readonly #context: RuleContext;
  readonly #field: Field;
  /** The field's underlying type, without `tag<>` or `null<>` around it. */
  readonly #type: TypeExpression | undefined;
  readonly #enum: EnumDefinition | undefined;
  readonly #range: IntegerRange | undefined;
  readonly #taken: Plain[] = [];

  constructor(context: RuleContext, { field, sites: [site] }: SequenceEntry) {
    this.#context = context;
    this.#field = field;
    const base = site && context.baseOf(site.type)?.type;
    const type =
      base?.kind === "tag" || base?.kind === "version" || base?.kind === "null"
        ? context.baseOf(base.content)?.type
        : base;
    const definition = type?.kind === "named" ? context.typeNamed(type.name) : undefined;
    this.#type = type;
    this.#enum = definition !== undefined && "enum" in definition ? definition : undefined;
    const integer = this.#enum === undefined ? type : ({ kind: "simple", name: this.#enum.enum } as const);
    this.#range = integer && integerRangeOf(integer, context.baseOf(field.site.type)?.longer);
  }

  get isFlag(): boolean {
    return this.#type !== undefined && isFlag(this.#type);
  }

  /** The names of the values, if the field is an enum. */
  get names(): readonly string[] | undefined {
    return this.#enum && Object.keys(this.#enum.values);
  }

  /** The reasons why the field cannot have these values. Without `values` the condition is that the field is not 0. */
  problems(values: Listed | undefined, isComparison: boolean): readonly Problem[] {
    const is = values?.plains;
    const { name, site } = this.#field;
    const [type, range] = [this.#type, this.#range];
    if (type === undefined) return [];
    if (isScaled(this.#context, site.type, this.#field.definition))
      return [scaledProblem(`"${name}"`, "decide on other fields")];
    if (type.kind === "string") {
      if (is !== undefined && !isComparison) return [];
      return [[`"${name}" is a text, so it needs a value`, `write when: ${name}=VALUE`]];
    }
    if (this.isFlag)
      return is === undefined
        ? []
        : [
            [
              `"${name}" is true or false, and has no values to list`,
              `write when: ${name}; for cases, give it an integer type such as u1 or u8`,
            ],
          ];
    if (range === undefined)
      return [
        [
          `"${name}" is ${typeText(site.type)}, which when and by cannot refer to`,
          "refer to a number, a flag or a text",
        ],
      ];
    const problems = [
      tooWide(integerOf(this.#context, type)),
      ...(is ?? []).map((value) => this.#valueProblem(value, range)),
    ];
    return problems.filter((problem) => problem !== undefined);
  }

  /** Records the values of a case, and reports a value that an earlier case already has. */
  take({ plains, texts }: Listed): readonly Problem[] {
    const is: readonly Plain[] = this.#type?.kind === "string" ? texts : plains;
    const twice = is.find((value) => this.#taken.some((other) => this.#overlap(value, other)));
    this.#taken.push(...is);
    if (twice === undefined) return [];
    const isRange = typeof twice === "string" && this.#range !== undefined && numbersOf(twice) !== undefined;
    return [[`${isRange ? `a number of ${twice}` : showPlain(twice)} has a case already`, "write each value once"]];
  }

  #overlap(one: Plain, other: Plain): boolean {
    if (![one, other].some((value) => typeof value === "string" && numbersOf(value) !== undefined))
      return one === other;
    const [a, b] = [this.#numbers(one), this.#numbers(other)];
    return a === undefined || b === undefined ? one === other : a.min <= b.max && b.min <= a.max;
  }

  #numbers(value: Plain): NumberRange | undefined {
    return this.#range && numbersOf(this.#enum?.values[value]?.tag ?? value);
  }

  #valueProblem(value: Plain, { min, max }: IntegerRange): Problem | undefined {
    const { name } = this.#field;
    const { names } = this;
    if (typeof value === "string" && names?.includes(value)) return undefined;
    const numbers = numbersOf(value);
    const never = `"${name}" is never ${numbers === undefined ? showPlain(value) : value}`;
    const hint =
      names === undefined
        ? `its numbers are ${min}..${max}`
        : (didYouMean(String(value), names) ?? `one of ${names.join(", ")}`);
    if (numbers === undefined) return [never, hint];
    const [first, last] = [Math.max(numbers.min, Number(min)), Math.min(numbers.max, Number(max))];
    if (first > last) return [never, numbers.min > numbers.max ? `write ${numbers.max}..${numbers.min}` : hint];
    if (this.#enum === undefined || typeof value === "number") return undefined;
    if (this.#enum.unknown !== "keep")
      return Object.values(this.#enum.values).some(({ tag }) => first <= tag && tag <= last)
        ? undefined
        : [never, hint];
    if (last - first < listedNumbersMax) return undefined;
    return [
      `a range of an enum that keeps unknown values has at most ${listedNumbersMax} numbers`,
      `negate the condition: ${name}!=…`,
    ];
  }
}

export function showPlain(value: Plain): string {
  return typeof value === "string" ? JSON.stringify(value) : String(value);
}
