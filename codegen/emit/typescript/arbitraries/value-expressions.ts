import { type AcceptedValues, acceptedValues, cut } from "../../../model/accepted-values.ts";
import { charactersOf, escapedUtf8, isUtf16 } from "../../../model/encodings.ts";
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
import { untypedText } from "../schema-literals.ts";
import { beginsWithZero } from "./first-byte.ts";
import type { Levels } from "./levels.ts";

/** Functions of the surrounding file that expressions for values need. */
export interface ValueContext {
  /** The model of all versions. */
  readonly all: VersionModel;
  /** The family whose messages a nested message can be. */
  readonly family: Family | undefined;
  /** Returns a call of the function for a named type. */
  readonly call: (name: string) => string;
  readonly levels: Levels;
  /** The expressions of the fields that are drawn before the others, and of those around a type. */
  readonly drawn: ReadonlyMap<string, string>;
  /** Returns a call of the function for nested messages, which have a length prefix. */
  readonly callNested: (extent: Extent) => string;
  /** The condition that the version has a message that can be nested; `undefined` if every version has one. */
  readonly canNest: () => string | undefined;
  /** Returns an object without a name of its own. */
  readonly record: (step: Extract<Step, { readonly kind: "sequence" }>) => string;
  /** Marks a shared function as needed, and returns its name. */
  readonly use: (name: SharedFunction) => string;
  /** The earlier part that has a length or count. */
  readonly numberNamed: (name: string) => NumberStep | undefined;
  /** The example of the field. Functions of the schema's custom module accept at least this value. */
  readonly example?: SchemaValue | undefined;
}

export type SharedFunction = "$text" | "$singleBytes" | "$matching" | "$writable";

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
  const base = baseOf(step, context.all);
  const accepted: Accepted = {
    ...acceptedValues(step, context.all, context.numberNamed),
    exact: exactSize(base, context),
  };
  switch (base.kind) {
    case "number":
      return orNull(numberExpression(base, accepted), base.null !== undefined);
    case "float":
      return `fc.${base.bits === 32 ? "float" : "double"}(${accepted.finite ? "{ noNaN: true, noDefaultInfinity: true }" : ""})`;
    case "bytes":
      return orNull(bytesExpression(base, accepted, context), isNullable(base.extent));
    case "list": {
      const list = orNull(listExpression(base, accepted, context), isNullable(base.extent));
      if (!isNullable(base.extent) && accepted.extent?.min !== 0n) return list;
      return guarded(
        base.item,
        list,
        `fc.constant(${isNullable(base.extent) ? "null" : base.key ? "{}" : "[] as never[]"})`,
        context,
      );
    }
    case "scope": {
      const content = scopeExpression(base, context);
      return isNullable(base.extent)
        ? guarded(base.step, orNull(content, true), "fc.constant(null)", context)
        : content;
    }
    case "padding":
      return "fc.oneof(fc.constant(new Uint8Array(0)), fc.uint8Array({ min: 1, maxLength: 1 }))";
    case "sequence":
      return context.record(base);
    case "function": {
      const example = context.example ?? exampleOf(step, context.all);
      return `fc.constant(${example === undefined ? "undefined" : untypedText(example)})`;
    }
    default:
      throw new Error(`a ${base.kind} has no value of its own`);
  }
}

/** `exact` is the expression of the one size that an earlier field allows. */
type Accepted = AcceptedValues & { readonly exact?: string | undefined };

function exactSize(step: Step, { drawn }: ValueContext): string | undefined {
  if (!("extent" in step) || step.extent.kind !== "part" || !drawn.has(step.extent.part)) return undefined;
  const { part, scale } = step.extent;
  const number = drawn.get(part);
  return scale.times === 1 && scale.more === 0
    ? `Math.max(0, ${number})`
    : `Math.max(0, ${number} * ${scale.times} - ${scale.more < 0 ? `(${scale.more})` : scale.more})`;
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
export function unknownNumbers(tag: NumberStep, known: readonly Plain[]): string {
  const unlisted = known.length === 0 ? "" : `.filter((tag) => ![${known.join(", ")}].includes(tag))`;
  return `fc.integer({ min: ${numberRange(tag).min}, max: ${numberRange(tag).max} })${unlisted}`;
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
  const { scaling } = base;
  const physical = scaling && `.map((raw) => (raw * ${scaling.times} + ${scaling.plus}) / ${scaling.over})`;
  return range + excluded(not.map(literal)) + (physical ?? "");
}

function bytesExpression(base: BytesStep, accepted: Accepted, context: ValueContext): string {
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

/** The filter for texts. A text cannot contain its terminator, and cannot end with its fill byte. */
function textFilter(step: BytesStep): string {
  const { extent, fill } = step;
  const character = (byte: number) => JSON.stringify(String.fromCharCode(byte));
  if (endsAtZero(step)) return `.filter((text) => !text.includes(${character(0)}))`;
  if (extent.kind === "stop") return `.filter((text) => !text.includes(${character(extent.byte)}))`;
  return fill === undefined ? "" : `.filter((text) => !text.endsWith(${character(fill)}))`;
}

function listExpression(base: ListStep, accepted: Accepted, context: ValueContext): string {
  const { example } = context;
  const first = typeof example === "object" && example !== null ? Object.values(example)[0] : undefined;
  const item = valueExpression(base.item, { ...context, example: first });
  if (base.key !== undefined) {
    const key = valueExpression(base.key, context);
    const options = [...sizes(accepted, "Keys"), "noNullPrototype: true"].join(", ");
    // Decoded maps have no prototype, and strict comparisons notice that.
    const withoutPrototype = "(map): typeof map => Object.assign(Object.create(null), map)";
    return `fc.dictionary(${key}, ${item}, { ${options} }).map(${withoutPrototype})`;
  }
  const options = sizeOptions(accepted, "Length");
  const zero =
    base.extent.kind === "stop" && base.extent.byte === 0 ? beginsWithZero(base.item, "item", context.all) : undefined;
  // A filter of the element would never end if each value began with the terminator.
  if (zero !== undefined && (accepted.extent?.min ?? 0n) === 0n)
    return `fc.array(${item}${options === "" ? "" : `, ${options}`}).map((all) => all.filter((item) => !(${zero})))`;
  const allowed = zero === undefined ? item : `${item}.filter((item) => !(${zero}))`;
  return `fc.array(${allowed}${options === "" ? "" : `, ${options}`})${inSteps(base.extent)}`;
}

/** `expression` where `inner` has values, else `otherwise`. */
function guarded(inner: Step, expression: string, otherwise: string, context: ValueContext): string {
  const canNest = (inner.kind === "scope" ? inner.step : inner).kind === "held" ? context.canNest() : undefined;
  if (canNest !== undefined) return `(${canNest} ? ${expression} : ${otherwise})`;
  return context.levels.guarded(inner, expression, otherwise);
}

function scopeExpression({ extent, step }: ScopeStep, context: ValueContext): string {
  return step.kind === "held" ? context.callNested(extent) : valueExpression(step, context);
}

/** Cuts a value to a size that its length can express, if the length counts several bytes or elements per unit. */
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

function textExpression(accepted: Accepted, context: ValueContext): string {
  const { extent, characters, encoding, patterns } = accepted;
  if (characters === undefined || extent === undefined) return sizedText(accepted, context);
  const { min, max } = characters;
  if (patterns.length > 0)
    return `${sizedText(accepted, context)}.filter((value) => [...value].length >= ${min} && [...value].length <= ${max})`;
  // Without a pattern, the bounds of the size hold for the number of characters too.
  const unit = isUtf16(encoding) ? 2n : 1n;
  return sizedText({ ...accepted, extent: cut(extent, { min: min * unit, max: max * unit }) }, context);
}

function sizedText({ extent, exact, not, patterns, encoding }: Accepted, { use }: ValueContext): string {
  const inUnits = (bytes: string, round: string) => (isUtf16(encoding) ? `Math.${round}(${bytes} / 2)` : bytes);
  // No text in UTF-16 has an odd size. The encoder refuses the shorter one, and the message is drawn again.
  const min = exact === undefined ? inUnits(String(extent?.min ?? 0n), "ceil") : inUnits(exact, "floor");
  const max = inUnits(
    exact ?? (extent === undefined || extent.max >= longText ? "Infinity" : String(extent.max)),
    "floor",
  );
  // Escaped bytes that form a character together would be read back as that character.
  const escapes = encoding === escapedUtf8 ? ".filter((value) => !/[\\u{10fe80}-\\u{10feff}]/u.test(value))" : "";
  const rest = escapes + excluded(not.map((text) => JSON.stringify(text)));
  const upper = encoding === undefined ? undefined : charactersOf(encoding)?.filter((code) => code !== 0xfffd);
  if (upper !== undefined && patterns.length === 0)
    return `${use("$singleBytes")}([${upper.join(", ")}], ${min}, ${max})${rest}`;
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

function sizeOptions(accepted: Accepted, what: "Length" | "Keys"): string {
  const options = sizes(accepted, what);
  return options.length === 0 ? "" : `{ ${options.join(", ")} }`;
}

function sizes({ extent, exact }: Accepted, what: "Length" | "Keys"): readonly string[] {
  if (exact !== undefined) return [`min${what}: ${exact}`, `max${what}: ${exact}`];
  if (extent === undefined) return [];
  return [
    ...(extent.min > 0n ? [`min${what}: ${extent.min}`] : []),
    ...(extent.max < longText ? [`max${what}: ${extent.max}`] : []),
  ];
}
