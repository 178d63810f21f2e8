import { isIP } from "node:net";
import { encodeText } from "../../model/encodings.ts";
import { isBit } from "../../model/integers.ts";
import { parsePhysicalRange, physicalOf, physicalText, rawOf } from "../../model/scaling.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { Constraints, SchemaValue } from "../document.ts";
import type { RuleId } from "../rules.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, typePhrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import { encodingOf } from "./form-rules.ts";
import { type IntegerRange, integerRangeOf, lengthRangeOf, parseRange, withinBytesMax } from "./integer-range.ts";
import { type BaseType, type Field, type RuleContext, sitesOfField } from "./rule-context.ts";
import { hasScale, rawNumbersLeft, scalingIn } from "./scale-rules.ts";
import { propertiesOf } from "./value-fields.ts";

/** Why a value does not belong to its type. The pointer leads to a place within the value. */
export interface ValueProblem {
  readonly rule: RuleId;
  readonly pointer: string;
  readonly message: Phrase;
  readonly hint?: Phrase;
  /** Whether the problem is about the key at the pointer. */
  readonly atKey?: boolean;
  /** The value lies between two steps of a scale. That is allowed for an example, which is rounded. */
  readonly isRounded?: boolean;
}

/** E001 to E003 and E005: checks a value against a type and additional constraints. */
export function valueProblems(
  context: RuleContext,
  type: TypeExpression,
  own: readonly Constraints[],
  value: SchemaValue,
  pointer: string,
  around: Surroundings = inExample,
): ValueProblem[] {
  const base = context.baseOf(type);
  if (base === undefined || wrapsItself(context, base.type)) return [];
  const at: ValueSite = {
    context,
    pointer,
    type,
    around,
    base: { ...base, constraints: [...base.constraints, ...own] },
  };
  const { kind } = base.type;
  switch (kind) {
    case "primitive":
    case "simple":
      return primitiveProblems(at, value);
    case "sized":
    case "null":
    case "tag":
    case "version":
    case "check":
      if (value === null && kind === "null") return [];
      return valueProblems(context, base.type.content, at.base.constraints, value, pointer, around);
    case "function":
    case "length":
      return [];
    case "string":
      return typeof value === "string" ? textProblems(at, value) : [wrongKind(at, "a text", value)];
    case "bytes":
    case "fixedBytes":
    case "align":
      return bytesProblems(at, value);
    case "list":
      return listProblems(at, base.type.element, value);
    case "map":
      return mapProblems(at, base.type, value);
    case "message":
      return [
        { rule: "E002", pointer, message: "a message in a field has no example of its own", hint: "leave it out" },
      ];
    case "named":
      return namedProblems(at, base.type.name, value);
  }
}

/** Whether an alias wraps itself. An alias like `A: sized<u8, A>` has no values, which A002 reports. */
function wrapsItself(context: RuleContext, type: TypeExpression): boolean {
  const seen = new Set<TypeExpression>();
  for (
    let at: TypeExpression | undefined = type;
    at !== undefined && "content" in at;
    at = context.baseOf(at.content)?.type
  ) {
    if (seen.has(at)) return true;
    seen.add(at);
  }
  return false;
}

/** Like `valueProblems`, for a field, where null means absent. */
export function fieldValueProblems(
  context: RuleContext,
  field: Field,
  value: SchemaValue,
  pointer: string,
  around: Surroundings = inExample,
): ValueProblem[] {
  const { site, definition } = field;
  if (value === null) {
    if (site.optional || definition.when !== undefined || context.baseOf(site.type)?.type.kind === "null") return [];
    const message = `"${field.name}" is not optional, so it cannot be null`;
    return [{ rule: "E002", pointer, message, hint: phrase`give it a value of ${typePhrase(site.type)}` }];
  }
  const inner = field.cases.length > 0 && around.defaults.length > 0 ? { ...around, isVerbatim: true } : around;
  // With `by` the type depends on an earlier field, so the value may fit any of the types.
  const problems = sitesOfField(field).map((one) =>
    valueProblems(context, one.type, [definition], value, pointer, inner),
  );
  return problems.find(({ length }) => length === 0) ?? problems[0] ?? [];
}

/** Like `fieldValueProblems`, for the default of a field. `outer`: the fields whose defaults omit this field. */
export function defaultProblems(context: RuleContext, field: Field, outer: readonly string[] = []): ValueProblem[] {
  const { definition, pointer } = field;
  if (definition.default === undefined) return [];
  const around = { defaults: [...outer, pointer], isVerbatim: false };
  return fieldValueProblems(context, field, definition.default, child(pointer, "default"), around);
}

/** The context that determines whether a value may leave out a field that has a default. */
interface Surroundings {
  /** The pointers of the fields whose defaults contain the value. */
  readonly defaults: readonly string[];
  /**
   * Generated code contains the default of a field with `by` verbatim, because its type depends on an earlier field.
   */
  readonly isVerbatim: boolean;
}

const inExample: Surroundings = { defaults: [], isVerbatim: false };

interface ValueSite {
  readonly around: Surroundings;
  readonly context: RuleContext;
  readonly pointer: string;
  readonly type: TypeExpression;
  readonly base: BaseType;
}

function wrongKind(at: ValueSite, expected: string, value: SchemaValue, hint?: string): ValueProblem {
  const name = typePhrase(at.type);
  const what = typeText(at.type) === typeText(at.base.type) ? name : phrase`${name} (${typePhrase(at.base.type)})`;
  const problem = {
    rule: "E002" as const,
    pointer: at.pointer,
    message: phrase`${what} is ${expected}, not ${show(value)}`,
  };
  if (hint !== undefined) return { ...problem, hint };
  if (expected === "a text" && ["number", "bigint", "boolean"].includes(typeof value)) {
    return { ...problem, hint: "put it in quotes" };
  }
  return expected.includes("number") && typeof value === "string" && /^-?[0-9]+$/.test(value)
    ? { ...problem, hint: "leave the quotes out" }
    : problem;
}

function primitiveProblems(at: ValueSite, value: SchemaValue): ValueProblem[] {
  const range = withinBytesMax(integerRangeOf(at.base.type, at.base.longer), at.base.constraints);
  if (range !== undefined && at.base.constraints.some(hasScale)) return physicalProblems(at, range, value);
  if (range !== undefined) return integerProblems(at, range, value);
  const name = typeText(at.base.type);
  if (name === "bool" || isBit(name)) return typeof value === "boolean" ? [] : [wrongKind(at, "true or false", value)];
  if (name === "uuid") {
    const isUuid = typeof value === "string" && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(value);
    const hint = "lower-case hexadecimal: 0b9e2c64-5d0f-4c1a-9a37-6a5f1f0d7e21";
    return isUuid ? [] : [wrongKind(at, "a UUID", value, hint)];
  }
  if (name === "ipv4" || name === "ipv6")
    return isIP(String(value)) === Number(name.at(-1)) ? [] : [wrongKind(at, "an address", value)];
  if (typeof value !== "number") return [wrongKind(at, "a number", value)];
  const rounded = name.startsWith("f32") ? Math.fround(value) : value;
  if (Number.isFinite(rounded) || finiteConstraint(at).length === 0) return [];
  const message = phrase`${value} is not a finite ${typePhrase(name)}`;
  return [{ rule: "E003", pointer: at.pointer, message, hint: "change the value, or the constraint finite" }];
}

/** The only constraint that a list or map passes on to its elements. */
function finiteConstraint({ base }: ValueSite): readonly Constraints[] {
  return base.constraints.some(({ finite }) => finite) ? [{ finite: true }] : [];
}

function physicalProblems(at: ValueSite, carried: IntegerRange, value: SchemaValue): ValueProblem[] {
  const { pointer, base } = at;
  const scaling = scalingIn(base.constraints);
  if (scaling === undefined) return [];
  if (typeof value !== "bigint" && !Number.isFinite(value)) return [wrongKind(at, "a finite number", value)];
  const left = rawNumbersLeft(carried, base.constraints, scaling);
  // An empty range is reported at its definition.
  if (left.min > left.max) return [];
  const raw = rawOf(Number(value), scaling);
  if (raw < left.min || raw > left.max) {
    const message = `${value} is not within ${physicalText(left, scaling)}`;
    const ranges = base.constraints.map(({ range = ".." }) => parsePhysicalRange(range));
    const isWritten = ranges.every(
      ({ min = Number(value), max = Number(value) }) => min <= Number(value) && Number(value) <= max,
    );
    const hint =
      isWritten && raw >= carried.min && raw <= carried.max
        ? `it rounds to ${physicalOf(raw, scaling)}, which is outside the range; widen that, or give the scale as an exact fraction`
        : "write the physical value, not the raw number";
    return [{ rule: "E003", pointer, message, hint }];
  }
  const nearest = physicalOf(raw, scaling);
  if (Object.is(nearest, value)) return [];
  const message = `${value} is between two steps of ${scaling.scale}, so it cannot be encoded exactly`;
  return [{ rule: "E003", pointer, message, hint: `write ${nearest}`, isRounded: true }];
}

function integerProblems(at: ValueSite, range: IntegerRange, value: SchemaValue): ValueProblem[] {
  const isInteger = typeof value === "bigint" || (typeof value === "number" && Number.isInteger(value));
  if (!isInteger) return [wrongKind(at, "a whole number", value)];
  const number = BigInt(value);
  const name = typePhrase(at.base.type);
  if (number < range.min || number > range.max) {
    const message = phrase`${number} does not fit ${name}`;
    return [{ rule: "E003", pointer: at.pointer, message, hint: phrase`${name} is ${range.min}..${range.max}` }];
  }
  return [...rangeProblems(at, "range", number, String(number)), ...notProblems(at, value)];
}

function rangeProblems(
  at: ValueSite,
  key: "range" | "length" | "characters" | "count",
  number: bigint,
  shown: string,
): ValueProblem[] {
  return at.base.constraints.flatMap((constraints) => {
    const text = constraints[key];
    if (text === undefined) return [];
    const { min, max } = parseRange(text);
    // An empty range is reported at its definition.
    if (min !== undefined && max !== undefined && min > max) return [];
    if ((min === undefined || number >= min) && (max === undefined || number <= max)) return [];
    const message = `${shown} breaks the constraint ${key}: ${text}`;
    return [{ rule: "E003" as const, pointer: at.pointer, message, hint: "change the value, or the constraint" }];
  });
}

function notProblems(at: ValueSite, value: number | bigint | string): ValueProblem[] {
  const isRefused = at.base.constraints.some(({ not = [] }) =>
    not.some((refused) => String(refused) === String(value)),
  );
  if (!isRefused) return [];
  const message = `${JSON.stringify(String(value))} is refused by the constraint not`;
  return [{ rule: "E003", pointer: at.pointer, message, hint: "change the value, or the constraint" }];
}

function textProblems(at: ValueSite, value: string): ValueProblem[] {
  if (/\p{Surrogate}/u.test(value)) {
    const message = `${show(value)} has half a surrogate pair, which has no UTF-8 form`;
    return [{ rule: "E002", pointer: at.pointer, message, hint: "write the whole character" }];
  }
  const encoding = encodingOf(at.base.constraints);
  const bytes = encodeText(value, encoding);
  if (bytes === undefined) {
    const message = `${show(value)} has a character that ${encoding} lacks`;
    return [{ rule: "E002", pointer: at.pointer, message, hint: "change the value, or the encoding" }];
  }
  const patterns = at.base.constraints.flatMap(({ pattern }) => (pattern === undefined ? [] : [pattern]));
  const broken = patterns.filter((pattern) => !matches(pattern, value));
  const characters = [...value].length;
  return [
    ...lengthProblems(at, bytes.length),
    ...rangeProblems(at, "characters", BigInt(characters), `a text of ${characters} characters`),
    ...notProblems(at, value),
    ...broken.map((pattern) => ({
      rule: "E003" as const,
      pointer: at.pointer,
      message: `${show(value)} does not match the pattern ${pattern}`,
      hint: "a pattern must match the text as a whole",
    })),
  ];
}

/** Whether a text matches a pattern. An invalid pattern is reported at its definition, so it counts as a match here. */
function matches(pattern: string, value: string): boolean {
  try {
    return new RegExp(`^(?:${pattern})$`, "u").test(value);
  } catch {
    return true;
  }
}

function lengthProblems(at: ValueSite, byteCount: number): ValueProblem[] {
  const { type } = at.base;
  if (type.kind === "fixedBytes") {
    const isFilled = at.base.constraints.some((one) => "fill" in one);
    if (byteCount === type.byteCount || (isFilled && byteCount < type.byteCount)) return [];
    const message = `${typeText(type)} has ${type.byteCount} bytes, this has ${byteCount}`;
    return [{ rule: "E003", pointer: at.pointer, message, hint: 'in hexadecimal: { hex: "00 ff" }' }];
  }
  if (type.kind !== "string" && type.kind !== "bytes") return [];
  const { max } = lengthRangeOf(type.length);
  if (BigInt(byteCount) > max) {
    const message = phrase`${byteCount} bytes do not fit ${typePhrase(type)}`;
    return [{ rule: "E003", pointer: at.pointer, message, hint: `the most is ${max}` }];
  }
  return rangeProblems(at, "length", BigInt(byteCount), `a length of ${byteCount}`);
}

function bytesProblems(at: ValueSite, value: SchemaValue): ValueProblem[] {
  if (typeof value === "string") return lengthProblems(at, Buffer.byteLength(value));
  const hex = isMapping(value) ? value["hex"] : undefined;
  if (!isMapping(value) || typeof hex !== "string" || Object.keys(value).length > 1) {
    return [wrongKind(at, "a text or { hex: ... }", value, 'as hello, or { hex: "00 ff" }')];
  }
  const digits = hex.replaceAll(" ", "");
  if (!/^([0-9a-fA-F]{2})*$/.test(digits)) {
    const message = `"${hex}" is not a sequence of bytes in hexadecimal`;
    return [{ rule: "E002", pointer: child(at.pointer, "hex"), message, hint: 'two digits a byte: { hex: "00 ff" }' }];
  }
  return lengthProblems(at, digits.length / 2);
}

function listProblems(at: ValueSite, element: TypeExpression, value: SchemaValue): ValueProblem[] {
  if (!isSequence(value)) return [wrongKind(at, "a list", value, "as [a, b]")];
  return [
    ...rangeProblems(at, "count", BigInt(value.length), `a count of ${value.length}`),
    ...value.flatMap((item, index) =>
      valueProblems(at.context, element, finiteConstraint(at), item, child(at.pointer, index), at.around),
    ),
  ];
}

function mapProblems(at: ValueSite, type: TypeExpression & { kind: "map" }, value: SchemaValue): ValueProblem[] {
  if (!isMapping(value)) return [wrongKind(at, "a mapping", value, "as { name: value }")];
  const entries = Object.entries(value);
  return [
    ...rangeProblems(at, "count", BigInt(entries.length), `a count of ${entries.length}`),
    ...entries.flatMap(([key, entry]) => {
      const pointer = child(at.pointer, key);
      const inKey = valueProblems(at.context, type.key, [], key, pointer).map((problem) => ({
        ...problem,
        atKey: true,
      }));
      return [...inKey, ...valueProblems(at.context, type.value, finiteConstraint(at), entry, pointer, at.around)];
    }),
  ];
}

function namedProblems(at: ValueSite, name: string, value: SchemaValue): ValueProblem[] {
  const definition = at.context.typeNamed(name);
  if (definition === undefined || "type" in definition) return [];
  if ("struct" in definition) return fieldsProblems(at, name, undefined, value);
  const names = Object.keys("enum" in definition ? definition.values : definition.cases);
  const chosen = "enum" in definition ? value : isMapping(value) ? value["type"] : undefined;
  if (typeof chosen !== "string") {
    const first = names[0] ?? "";
    if ("enum" in definition) return [wrongKind(at, "the name of a value", value, `write a name, such as ${first}`)];
    return [wrongKind(at, "a mapping with type and fields", value, `as { type: ${first} }`)];
  }
  const pointer = "enum" in definition ? at.pointer : child(at.pointer, "type");
  if (!names.includes(chosen)) {
    const what = "enum" in definition ? "value" : "case";
    const hint = didYouMean(chosen, names) ?? `one of ${names.join(", ")}`;
    return [{ rule: "E001", pointer, message: `${name} has no ${what} "${chosen}"`, hint }];
  }
  return "enum" in definition ? [] : fieldsProblems(at, name, chosen, value);
}

/** Checks the fields of a struct, or of a case of a union. */
function fieldsProblems(
  at: ValueSite,
  typeName: string,
  caseName: string | undefined,
  value: SchemaValue,
): ValueProblem[] {
  if (!isMapping(value)) return [wrongKind(at, "a mapping with its fields", value)];
  const isMeant = ({ owner }: FieldSequence) => owner.typeName === typeName && (caseName ?? typeName) === owner.name;
  const sequence = fieldSequences(at.context).find(isMeant);
  if (sequence === undefined) return [];
  const group = sequence.owner;
  const given = Object.keys(value).filter((key) => caseName === undefined || key !== "type");
  const fields = propertiesOf(at.context, sequence);
  const names = fields.map((field) => field.name);
  const missing = fields.filter((field) => !given.includes(field.name) && !mayBeLeftOut(at, field));
  const missingNames = missing.map((field) => `"${field.name}"`).join(", ");
  return [
    ...given.flatMap((key) => {
      const pointer = child(at.pointer, key);
      const field = fields.find((one) => one.name === key);
      if (field !== undefined) return fieldValueProblems(at.context, field, value[key] ?? null, pointer, at.around);
      return isKnown(at.context, group.pointer, key) ? [] : [unknownField(group.name, key, names, pointer)];
    }),
    ...(missing.length === 0
      ? []
      : [
          {
            rule: "E005" as const,
            pointer: at.pointer,
            message: `${group.name} needs ${missingNames}`,
            hint: "give every field that is not optional",
          },
        ]),
  ];
}

/** Whether a value may omit a field. A field with a default may be omitted, unless its default would then contain itself. */
function mayBeLeftOut({ context, around: { defaults, isVerbatim } }: ValueSite, field: Field): boolean {
  const { site, definition, pointer } = field;
  if (site.optional || definition.when !== undefined || site.type.kind === "align") return true;
  // The value may have been written for a version without the field.
  if (definition.elsewhere !== undefined) return true;
  if (definition.default === undefined || isVerbatim || defaults.includes(pointer)) return false;
  return defaults.length === 0 || defaultProblems(context, field, defaults).every(({ rule }) => rule !== "E005");
}

/** Whether a field exists although it is missing in the group, because its type is invalid. */
function isKnown(context: RuleContext, groupPointer: string, name: string): boolean {
  return (
    context.source.has(child(`${groupPointer}/fields`, name)) ||
    context.source.has(child(`${groupPointer}/struct`, name))
  );
}

/** E001 for an unknown field. */
export function unknownField(owner: string, name: string, known: readonly string[], pointer: string): ValueProblem {
  const hint =
    didYouMean(name, known) ?? (known.length === 0 ? "it has no fields" : `its fields are ${known.join(", ")}`);
  return { rule: "E001", pointer, message: `${owner} has no field "${name}"`, hint, atKey: true };
}

function isSequence(value: SchemaValue): value is readonly SchemaValue[] {
  return Array.isArray(value);
}

function isMapping(value: SchemaValue): value is { readonly [key: string]: SchemaValue } {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A value for an error message, shortened if it is long. */
function show(value: SchemaValue): string {
  if (value === null) return "null";
  if (isSequence(value)) return "a list";
  if (isMapping(value)) return "a mapping";
  const text = typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
