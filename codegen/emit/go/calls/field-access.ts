/** Prints the expressions that read and set ids and counters, and that test marks. The message is the variable `m`. */

import type { Mark } from "../../../model/model.ts";
import { markedFields } from "../../../plan/plan-calls.ts";
import type { RecordDeclaration, Shape } from "../../../plan/shapes.ts";
import { Unsupported } from "../../unsupported.ts";
import { quoted } from "../go-text.ts";
import { std } from "../libraries.ts";
import { type GoTypes, receiver } from "../value-types.ts";

/** A field of a message, as encoders see it. */
export class FieldAccess {
  /** The expression for its value. It is valid unless `nullable` is nil. */
  readonly value: string;
  /** The expression that is nil if the field is null; `undefined` if it cannot be. */
  readonly nullable: string | undefined;
  readonly shape: Shape;
  readonly #types: GoTypes;
  readonly #target: string;
  /** The options around the value in the struct, outermost first. */
  readonly #options: Shape[] = [];

  constructor(types: GoTypes, record: Shape, name: string, of = "m") {
    const { shapes } = types;
    const field = shapes.declaredField(record, name);
    this.#types = types;
    this.#target = `${of}.${types.field(record, name)}`;
    this.value = types.written(of, record, name);
    this.shape = field.shape;
    for (; shapes.resolved(this.shape).kind === "option"; this.shape = shapes.inside(this.shape)) {
      const isResolved = field.isWrapped === true && this.#options.length === 0;
      this.#options.push(this.shape);
      if (isResolved) continue;
      this.nullable = this.value;
      if (types.needsPointer(shapes.inside(this.shape))) this.value = `*${this.value}`;
    }
  }

  /** The statement that sets the field to a value of any type that converts to its own. */
  assignment(value: string): string {
    return `${this.#target} = ${this.#wrapped(`${this.#types.text(this.shape)}(${value})`, this.#options)}`;
  }

  /** The statement that makes the field null. */
  get nullAssignment(): string {
    const none = `(${this.#types.text(this.#options.at(-1) ?? this.shape)})(nil)`;
    return `${this.#target} = ${this.#wrapped(none, this.#options.slice(0, -1))}`;
  }

  #wrapped(value: string, options: readonly Shape[]): string {
    const pointers = options.filter((option) => this.#types.needsPointer(this.#types.shapes.inside(option)));
    return pointers.reduce((inner) => `new(${inner})`, value);
  }
}

/** The field's value as a `callID`, and the reverse for the variable `assigned`. */
export function idConversion(types: GoTypes, { value, shape }: FieldAccess): { toId: string; fromId: string } {
  const { kind } = types.shapes.resolved(shape);
  switch (kind) {
    case "integer":
    case "enum":
      return { toId: `callID{number: uint64(${value})}`, fromId: "assigned.id.number" };
    case "float":
      return {
        toId: `callID{number: ${std.math}.Float64bits(float64(${value}))}`,
        fromId: `${std.math}.Float64frombits(assigned.id.number)`,
      };
    case "bool":
      return { toId: `callID{text: ${std.strconv}.FormatBool(${value})}`, fromId: 'assigned.id.text == "true"' };
    case "text":
    case "bytes":
      return { toId: `callID{text: string(${value})}`, fromId: "assigned.id.text" };
    case "uuid":
      return { toId: `callID{text: string(new(${value})[:])}`, fromId: "[]byte(assigned.id.text)" };
    case "ipv4":
    case "ipv6":
      return {
        toId: `callID{text: ${receiver(value)}.String()}`,
        fromId: `${std.netip}.MustParseAddr(assigned.id.text)`,
      };
    default:
      throw new Unsupported(`calls in Go cannot compare ids that are a ${kind}: match on a number, a text or bytes`);
  }
}

/** The condition that `m` has a mark. */
export function markCondition(types: GoTypes, record: RecordDeclaration, mark: Mark): string {
  const present: string[] = [];
  let value = "m";
  let shape: Shape = record;
  for (const { name } of markedFields(types.shapes, record, mark)) {
    const field: FieldAccess = new FieldAccess(types, shape, name, value.startsWith("*") ? `(${value})` : value);
    if (field.nullable !== undefined) present.push(`${field.nullable} != nil`);
    ({ value, shape } = field);
  }
  const isEnum = types.shapes.resolved(shape).kind === "enum";
  const equals = mark.is.map((one) => {
    if (typeof one === "boolean") return one ? value : `!${value}`;
    if (typeof one === "number") return `${value} == ${one}`;
    return `${value} == ${isEnum ? types.literal({ kind: "name", name: one, shape }) : quoted(one)}`;
  });
  // An end of a range may be beyond the field's type.
  const ranges = mark.ranges.map(({ min, max }) => `(float64(${value}) >= ${min} && float64(${value}) <= ${max})`);
  const holds = [...new Set([...equals, ...ranges])].join(" || ") || "false";
  const whole = present.length === 0 ? holds : `${present.join(" && ")} && (${holds})`;
  return mark.isNot ? `!(${whole})` : whole;
}
