import { type AcceptedValues, acceptedValues } from "../../../model/accepted-values.ts";
import { baseOf, endsAtZero, numberRange, typeNamed } from "../../../model/measure.ts";
import type {
  BytesStep,
  ChoiceStep,
  Extent,
  Family,
  ListStep,
  NumberStep,
  Plain,
  ScopeStep,
  Step,
  VersionModel,
} from "../../../model/model.ts";
import type { SchemaValue } from "../../../schema/document.ts";
import { literalOf } from "../schema-literals.ts";
import { beginsWithZero } from "./first-byte.ts";

/** Functions of the surrounding file that expressions for values need. */
export interface ValueContext {
  /** The model of all versions. */
  readonly all: VersionModel;
  /** The family whose messages a nested message can be. */
  readonly family: Family | undefined;
  /** Returns a call of the function for a named type. */
  readonly call: (name: string) => string;
  /** Returns a call of the function for messages that can be in another one, with a length before them. */
  readonly callNested: (extent: Extent) => string;
  /** Returns an object without a name of its own. */
  readonly record: (step: Extract<Step, { readonly kind: "sequence" }>) => string;
  /** Marks a shared function as needed, and returns its name. */
  readonly use: (name: SharedFunction) => string;
  /** The earlier part that has a length or count. */
  readonly numberNamed: (name: string) => NumberStep | undefined;
  /** The example of the field. Functions of the schema's custom module accept at least this value. */
  readonly example?: SchemaValue | undefined;
}

export type SharedFunction = "$text" | "$matching" | "$writable";

/** The expression of an arbitrary that gives every value that the encoder accepts. */
export function valueExpression(step: Step, context: ValueContext): string {
  if (step.kind === "named" && (step.checks === undefined || typeNamed(step.name, context.all).kind !== "alias"))
    return context.call(step.name);
  return unnamedExpression(step, context);
}

/** Like `valueExpression`, for the target of an alias or a type without a name. */
export function unnamedExpression(step: Step, context: ValueContext): string {
  const composite = compositeNamed(step, context.all);
  if (composite !== undefined) return context.call(composite);
  const accepted = acceptedValues(step, context.all, context.numberNamed);
  const base = baseOf(step, context.all);
  switch (base.kind) {
    case "number":
      return orNull(numberExpression(base, accepted), base.null !== undefined);
    case "float":
      return base.bits === 32 ? "fc.float()" : "fc.double()";
    case "bytes":
      return orNull(bytesExpression(base, accepted, context), isNullable(base.extent));
    case "list":
      return orNull(listExpression(base, accepted, context), isNullable(base.extent));
    case "scope":
      return orNull(scopeExpression(base, context), isNullable(base.extent));
    case "sequence":
      return context.record(base);
    case "function": {
      const example = context.example ?? exampleOf(step, context.all);
      return `fc.constant(${example === undefined ? "undefined" : literalOf(example, base, context.all)})`;
    }
    default:
      throw new Error(`a ${base.kind} has no value of its own`);
  }
}

/** The enum, union or struct that a step is another name for. */
function compositeNamed(step: Step, all: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, all);
  return type.kind === "alias" ? compositeNamed(type.step, all) : type.name;
}

function exampleOf(step: Step, all: VersionModel): SchemaValue | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, all);
  return type.example ?? exampleOf(type.step, all);
}

/** An expression for the numbers that no value of an enum, or case of a union, has. */
function unknownNumbers(tag: NumberStep, known: readonly Plain[]): string {
  const unlisted = known.length === 0 ? "" : `.filter((tag) => ![${known.join(", ")}].includes(tag))`;
  return `fc.integer({ min: 0, max: ${numberRange(tag).max} })${unlisted}`;
}

/** An expression for the numbers of an enum that have no name. */
export function unknownValueExpression(step: NumberStep): string {
  const known = (step.names ?? []).map(({ number }) => number);
  return `${unknownNumbers(step, known)}.map((unknown) => ({ unknown }))`;
}

/** An expression for tags without a case, with their bytes; `undefined` if a decoder refuses them. */
export function unknownCaseExpression({ keepsUnknown, by, cases }: ChoiceStep): string | undefined {
  if (keepsUnknown !== true || by.kind !== "prefix" || by.tag.kind !== "number") return undefined;
  const unknown = unknownNumbers(
    by.tag,
    cases.flatMap(({ is }) => is),
  );
  return `fc.record({ unknown: ${unknown}, bytes: fc.uint8Array() }, { noNullPrototype: true })`;
}

function numberExpression(base: NumberStep, { extent, not }: AcceptedValues): string {
  if (base.value === "boolean") return "fc.boolean()";
  const isBig = base.value === "bigint";
  const literal = (value: bigint | string) => `${value}${isBig ? "n" : ""}`;
  const range = `${isBig ? "fc.bigInt" : "fc.integer"}({ min: ${literal(extent?.min ?? 0n)}, max: ${literal(extent?.max ?? 0n)} })`;
  return range + excluded(not.map(literal));
}

function bytesExpression(base: BytesStep, accepted: AcceptedValues, context: ValueContext): string {
  switch (base.form) {
    case "uuid":
      return "fc.uuid()";
    case "ipv4":
      return "fc.ipV4()";
    case "ipv6":
      return `fc.ipV6().map((address) => new URL(\`http://[\${address}]\`).hostname.slice(1, -1))`;
    case "bytes": {
      const { extent, fill } = base;
      if (extent.kind === "fixed" && fill === undefined)
        return `fc.uint8Array({ minLength: ${extent.count}, maxLength: ${extent.count} })`;
      const stopped = extent.kind === "stop" ? `.filter((bytes) => !bytes.includes(${extent.byte}))` : "";
      const filled = fill === undefined ? "" : `.filter((bytes) => bytes.at(-1) !== ${fill})`;
      return `fc.uint8Array(${sizeOptions(accepted, "Length")})${stopped}${filled}${inSteps(extent)}`;
    }
    case "utf8":
      return textExpression(accepted, context) + textFilter(base);
  }
}

/** A text cannot have the byte after it at its end, or anywhere if this byte ends it. */
function textFilter(step: BytesStep): string {
  const { extent, fill } = step;
  const character = (byte: number) => JSON.stringify(String.fromCharCode(byte));
  if (endsAtZero(step)) return `.filter((text) => !text.includes(${character(0)}))`;
  if (extent.kind === "stop") return `.filter((text) => !text.includes(${character(extent.byte)}))`;
  return fill === undefined ? "" : `.filter((text) => !text.endsWith(${character(fill)}))`;
}

function listExpression(base: ListStep, accepted: AcceptedValues, context: ValueContext): string {
  const item = valueExpression(base.item, context);
  if (base.key !== undefined) {
    const key = valueExpression(base.key, context);
    const options = [...sizes(accepted, "Keys"), "noNullPrototype: true"].join(", ");
    return `fc.dictionary(${key}, ${item}, { ${options} })`;
  }
  const options = sizeOptions(accepted, "Length");
  const zero =
    base.extent.kind === "stop" && base.extent.byte === 0 ? beginsWithZero(base.item, "item", context.all) : undefined;
  const allowed = zero === undefined ? item : `${item}.filter((item) => !(${zero}))`;
  return `fc.array(${allowed}${options === "" ? "" : `, ${options}`})${inSteps(base.extent)}`;
}

function scopeExpression({ extent, step }: ScopeStep, context: ValueContext): string {
  return step.kind === "held" ? context.callNested(extent) : valueExpression(step, context);
}

/** Some numbers count several bytes or elements at once. */
function inSteps(extent: Extent): string {
  if ((extent.kind !== "prefix" && extent.kind !== "part") || extent.scale.times === 1) return "";
  const { times, more } = extent.scale;
  return `.map((all) => all.slice(0, all.length - ((all.length + ${more}) % ${times})))`;
}

function isNullable(extent: Extent): boolean {
  return extent.kind === "prefix" && extent.null !== undefined;
}

function orNull(expression: string, isNullable: boolean): string {
  return isNullable ? `fc.option(${expression}, { nil: null })` : expression;
}

function textExpression({ extent, not, patterns }: AcceptedValues, { use }: ValueContext): string {
  const min = extent?.min ?? 0n;
  const max = extent === undefined || extent.max >= longText ? "Infinity" : String(extent.max);
  const rest = excluded(not.map((text) => JSON.stringify(text)));
  const [first, ...others] = patterns.map((pattern) => String(new RegExp(`^(?:${pattern})$`, "u")));
  if (first === undefined) return `${use("$text")}(${min}, ${max})${rest}`;
  const more = others.map((pattern) => `.filter((value) => ${pattern}.test(value))`).join("");
  return `${use("$matching")}(${first}, ${min}, ${max})${more}${rest}`;
}

/** An upper bound for lengths that generated values never reach. */
const longText = 65_535n;

function excluded(literals: readonly string[]): string {
  return literals.map((literal) => `.filter((value) => value !== ${literal})`).join("");
}

function sizeOptions(accepted: AcceptedValues, what: "Length" | "Keys"): string {
  const options = sizes(accepted, what);
  return options.length === 0 ? "" : `{ ${options.join(", ")} }`;
}

function sizes({ extent }: AcceptedValues, what: "Length" | "Keys"): readonly string[] {
  if (extent === undefined) return [];
  return [
    ...(extent.min > 0n ? [`min${what}: ${extent.min}`] : []),
    ...(extent.max < longText ? [`max${what}: ${extent.max}`] : []),
  ];
}
