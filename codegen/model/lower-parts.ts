import {
  type AliasDefinition,
  type FieldDefinition,
  type FieldDefinitions,
  fieldDefinition,
  isFiller,
  type Lifetime as LifetimeDefinition,
  type SchemaDocument,
} from "../schema/document.ts";
import { checksumAlgorithm } from "./checksums.ts";
import {
  caseFor,
  conditionOf,
  decidingTag,
  type FieldPath,
  fieldPathOf,
  isMet,
  type Listed,
  listedIn,
  type TaggedMessage,
  valuesOfCases,
} from "./conditions.ts";
import { optionalAfterwards, withHistory } from "./earlier-steps.ts";
import { type Endianness, floatStep, integerName, isBit, numberStep } from "./integers.ts";
import {
  unscaled,
  withChecks,
  withEncoding,
  withFill,
  withNull,
  withoutUndefined,
  withRangeOfLength,
  withScaling,
  withVarintForm,
} from "./lower-step.ts";
import { enumNumbers, integerValues } from "./lower-values.ts";
import { fixedBits, stepAtPath } from "./measure.ts";
import type {
  BytesStep,
  Case,
  ChoiceStep,
  Decider,
  Extent,
  Lifetime,
  NumberStep,
  OuterPart,
  Part,
  Presence,
  Role,
  Scale,
  Scaling,
  SequenceStep,
  Step,
  VersionModel,
} from "./model.ts";
import type { OuterParts } from "./outer-parts.ts";
import { namesIn } from "./recursion.ts";
import { scalingOf } from "./scaling.ts";
import { type Length, parseFieldType, type TypeExpression, terminatorOf } from "./type-expression.ts";
import { typeText } from "./type-notation.ts";
import type { Unchanged } from "./unchanged.ts";

/** What all steps of one version share. */
export interface LoweringContext {
  readonly document: SchemaDocument;
  /** The version number, or 0 for `Model.all`, which has the members of all versions. */
  readonly version: number;
  /** Whether bools and presence flags take one bit. */
  readonly isBitPacked: boolean;
  readonly endianness: Endianness;
  /** The result of the first lowering pass, which the second pass uses to look into named types. */
  readonly earlierPass?: { readonly version: VersionModel; readonly outer: OuterParts | undefined } | undefined;
  readonly unchanged?: Unchanged | undefined;
}

/** A part whose role may change when a later part uses it. */
type Draft = { -readonly [Key in keyof Part]: Part[Key] };

/** The field that holds the tag of a message, and the message. */
export type MessageTag = OuterPart & TaggedMessage;

/** The fields that are in scope before the first part. */
interface Surroundings {
  readonly earlier?: ReadonlyMap<string, Draft>;
  readonly outer?: readonly OuterPart[] | undefined;
  readonly seen?: ReadonlySet<string> | undefined;
  readonly tag?: MessageTag;
}

/** Makes the parts of a message, struct or case. Later parts can refer to the numbers of earlier ones. */
export class PartLowering {
  readonly #context: LoweringContext;
  /** The earlier parts that later ones can refer to, by name. */
  readonly #earlier: Map<string, Draft>;
  /** The tag of this message. Other fields can depend on it with `when` or `by`. */
  readonly #tag: MessageTag | undefined;
  /** The outer fields that the type refers to. */
  readonly #outer: readonly OuterPart[];
  /**
   * The names of the parts that named types refer to. They stay properties, because a message can have many values of
   * such a type, or none.
   */
  readonly #seen: Set<string>;

  constructor(context: LoweringContext, { earlier, outer = [], seen, tag }: Surroundings = {}) {
    this.#context = context;
    this.#earlier = new Map(earlier);
    this.#outer = tag === undefined ? outer : [tag];
    this.#seen = new Set(seen);
    this.#tag = tag;
  }

  /** A lowering for one message's parts. It sees the header, and its own parts stay hidden from other messages. */
  inner(tag: MessageTag): PartLowering {
    return new PartLowering(this.#context, { earlier: this.#earlier, seen: this.#seen, tag });
  }

  fields(definitions: FieldDefinitions, containerSince: number): Part[] {
    return Object.entries(definitions).flatMap(([name, written]) => {
      const definition = this.#decided(fieldDefinition(written));
      if (definition === undefined) return [];
      const { isPresent, lifetime } = lifetimeOf(definition, containerSince, this.#context.version);
      const { type } = parseFieldType(definition.type);
      const { version, document } = this.#context;
      const isAbsentElsewhere = definition.elsewhere !== undefined;
      const notes = {
        ...lifetime,
        doc: definition.doc?.trim(),
        default: isAbsentElsewhere && version >= (definition.removed ?? Infinity) ? undefined : definition.default,
        isAbsentElsewhere: isAbsentElsewhere || undefined,
        isIgnorable: definition.ignorable === true ? true : undefined,
        example: definition.example,
        unit: unitOf(definition, this.#context),
      };
      if (definition.inline === true) return this.#inline(type, definition, lifetime);
      const forms = isAbsentElsewhere ? optionalAfterwards(definition, document) : definition;
      // A version without the field needs only the field's type in generated code.
      const formed = withHistory(forms, isPresent ? version : 0, (form) => this.#field(form));
      if (!isPresent && isFiller(definition)) return [];
      if (!isPresent) return [withoutUndefined<Part>({ name, ...notes, step: { kind: "lacking", step: formed.step } })];
      const part: Draft = withoutUndefined<Part>({ name, ...notes, ...formed, role: this.#role(definition, type) });
      this.#earlier.set(name, part);
      return [part];
    });
  }

  /**
   * Resolves a `when` or `by` that depends on this message's tag. Returns `undefined` if the message does not have the
   * field.
   */
  #decided(definition: FieldDefinition): FieldDefinition | undefined {
    if (this.#tag === undefined) return definition;
    const { name } = this.#tag;
    const { when, ...always } = definition;
    const condition = when === undefined ? undefined : conditionOf(when);
    const decider = condition?.part === name ? decidingTag(this.#tag, condition.values) : undefined;
    if (condition !== undefined && decider !== undefined && !isMet(condition, decider)) return undefined;
    const present = decider === undefined ? definition : always;
    const value = definition.by === name ? decidingTag(this.#tag, valuesOfCases(definition.cases)) : undefined;
    if (value === undefined) return present;
    const { by: _, cases = {}, ...rest } = present;
    const type = cases[caseFor(cases, value) ?? ""];
    if (type === undefined || (definition.refusesOthers && type === definition.type)) return rest;
    // The example is for the field's default `type`, so it does not apply to this case.
    const { example: __, ...own } = rest;
    return { ...own, type };
  }

  /** The step of a type. Its constraints are those of the types that it names. */
  type(type: TypeExpression): Step {
    const bare = this.#bare(type);
    return {
      ...(type.kind === "null" ? bare : withRangeOfLength(bare, (part) => this.#earlierStep(part))),
      notation: typeText(type),
    };
  }

  #bare(type: TypeExpression): Step {
    switch (type.kind) {
      case "primitive":
      case "simple":
        return this.#simple(type.name);
      case "string":
        return { kind: "bytes", form: "utf8", extent: this.#extent(type.length), ...fillOf(type.length) };
      case "bytes":
        return { kind: "bytes", form: "bytes", extent: this.#extent(type.length) };
      case "fixedBytes":
        return { kind: "bytes", form: "bytes", extent: { kind: "fixed", count: type.byteCount } };
      case "list":
        return { kind: "list", extent: this.#extent(type.length), item: this.type(type.element) };
      case "map": {
        const [key, item] = [this.type(type.key), this.type(type.value)];
        return { kind: "list", extent: this.#extent(type.length), key, item };
      }
      case "message":
        return { kind: "scope", extent: this.#extent(type.length), step: { kind: "held" } };
      case "sized":
        return { kind: "scope", extent: this.#extent(type.length), step: this.type(type.content) };
      case "null":
        return withNull(this.#withoutAlias(type.content), type.number);
      case "function":
        return { kind: "function", name: type.name };
      case "named":
        return this.#named(type.name);
      case "tag":
      case "version":
      case "check":
        return this.#bare(type.content);
      case "length":
        return this.#lengthNumber(type.length).number;
      case "align":
        return { kind: "padding", to: type.to };
    }
  }

  #named(name: string): Step {
    const outer = outerPartsOf(name, this.#context)?.map((part) => part.name);
    for (const part of outer ?? []) {
      this.#seen.add(part);
      const earlier = this.#earlier.get(part);
      if (earlier?.role?.kind === "used") delete earlier.role;
    }
    return withoutUndefined({ kind: "named", name, outer });
  }

  #simple(name: string): Step {
    const { endianness } = this.#context;
    const number = numberStep(name, endianness) ?? floatStep(name, endianness);
    if (number !== undefined) return number;
    if (isBit(name)) return flag(1, numberStep(integerName(name), endianness)?.order ?? "big");
    switch (name) {
      case "bool":
        return this.#bool();
      case "uuid":
        return fixedText(name, 16);
      case "ipv4":
        return fixedText(name, 4);
      case "ipv6":
        return fixedText(name, 16);
    }
    throw new Error(`${name} is not a type`);
  }

  /** A `bool`, or the flag of a `T?`. */
  #bool(): NumberStep {
    const { isBitPacked, document } = this.#context;
    if (isBitPacked) return flag(1, "big");
    return { ...flag(8, "big"), ...(document.frame.trueByte === 255 && { trueByte: 255 }) };
  }

  /** Resolves an alias to the step of its target, with all constraints. */
  #withoutAlias(type: TypeExpression): Step {
    const definition = type.kind === "named" ? this.#context.document.types[type.name] : undefined;
    if (definition === undefined || !("type" in definition)) return this.type(type);
    const lower = (form: AliasDefinition) =>
      withAlias(this.#withoutAlias(parseFieldType(form.type).type), form, this.#context);
    return withHistory(definition, this.#context.version, lower).step;
  }

  // ------------------------------------------------------------------ fields

  #field(definition: FieldDefinition): Step {
    const { type, optional: isOptional } = parseFieldType(definition.type);
    const { by, when } = definition;
    const own = by === undefined ? this.type(type) : this.#choice(by, definition, type);
    const formed = withForm(withFill(own, definition), definition, this.#context);
    const step = withChecks(
      formed.kind === "padding" && definition.padding ? { ...formed, isKept: true } : formed,
      definition,
      scalingAlong(definition, this.#context),
    );
    if (when !== undefined) return { kind: "optional", by: this.#presence(when), step, ...notationOf(step) };
    if (!isOptional) return step;
    const number = this.#bool();
    return { kind: "optional", by: { kind: "prefix", number }, step, notation: `${typeText(type)}?` };
  }

  #choice(name: string, { cases = {}, refusesOthers }: FieldDefinition, otherwise: TypeExpression): ChoiceStep {
    const by = this.#decider(fieldPathOf(name));
    return {
      kind: "choice",
      by,
      cases: Object.entries(cases).map(([is, text]) => ({
        ...this.#values(by, listedIn(is)),
        step: this.type(parseFieldType(text).type),
      })),
      ...(refusesOthers ? {} : { otherwise: this.type(otherwise) }),
    };
  }

  #presence(when: string): Presence {
    if (when === "rest") return { kind: "rest" };
    const { values, isNot, ...field } = conditionOf(when);
    const by = this.#decider(field);
    if (values !== undefined) {
      const base = this.#baseOf(by);
      // `flag=true` is the same condition as `flag`, but leaves the flag in the value.
      if (base?.kind === "number" && base.value === "boolean") return by;
      return { ...by, ...this.#values(by, values), ...(isNot ? { isNot } : {}) };
    }
    const step = this.#earlier.get(by.part)?.step;
    // A flag only signals presence, so the encoder computes it. Other numbers stay in the message.
    if (step?.kind === "number" && step.value === "boolean") this.#use(by.part);
    return by;
  }

  /** Marks an earlier part as computed by the encoder. */
  #use(name: string): void {
    const earlier = this.#earlier.get(name);
    if (earlier !== undefined && !this.#seen.has(name)) earlier.role ??= { kind: "used" };
  }

  #decider({ part, path }: FieldPath): Decider {
    if (path.length === 0) return { kind: "part", part };
    const version = this.#context.earlierPass?.version;
    const decider = version && stepAtPath(this.#stepOf(part), path, version);
    return withoutUndefined({ kind: "part", part, path, decider });
  }

  #stepOf(part: string): Step | undefined {
    return (this.#earlier.get(part) ?? this.#outer.find(({ name }) => name === part))?.step;
  }

  #baseOf({ part, decider = this.#stepOf(part) }: Decider): Step | undefined {
    const step = decider?.kind === "optional" ? decider.step : decider;
    return step?.kind === "named" ? this.#withoutAlias({ kind: "named", name: step.name }) : step;
  }

  /** The values of a condition or case: strings if the deciding field is a string, otherwise numbers. */
  #values(by: Decider, { plains: written, texts }: Listed): Pick<Case, "is" | "ranges"> {
    const base = this.#baseOf(by);
    if (base?.kind === "bytes") return { is: texts };
    if (base?.kind === "number") return integerValues(written, base);
    const definition = base?.kind === "named" ? this.#context.document.types[base.name] : undefined;
    if (definition === undefined || !("enum" in definition)) return { is: written };
    return { is: enumNumbers(written, definition, this.#lengthNumber({ ...unscaled, name: definition.enum }).number) };
  }

  #role({ value }: FieldDefinition, type: TypeExpression): Role | undefined {
    if (value !== undefined) return { kind: "constant", value };
    if (type.kind === "version") {
      const { document, version } = this.#context;
      return { kind: "constant", value: document.versions[version]?.wire ?? version, isVersion: true };
    }
    if (type.kind === "length") return { kind: "length", scale: this.#lengthNumber(type.length).scale };
    if (type.kind !== "check") return undefined;
    const { function: name, from, isAround } = type;
    const algorithm = checksumAlgorithm(name);
    return withoutUndefined<Role & { kind: "check" }>({ kind: "check", function: name, algorithm, from, isAround });
  }

  /** Inlines a struct's fields into the enclosing sequence. A struct with a length becomes one unnamed scope. */
  #inline(type: TypeExpression, definition: FieldDefinition, lifetime: Lifetime): Part[] {
    if (type.kind === "sized") {
      const step = { kind: "scope", extent: this.#extent(type.length), step: this.#struct(type.content) } as const;
      return [{ step: withForm(step, definition, this.#context), ...lifetime }];
    }
    return [...this.#struct(type).parts];
  }

  #struct(type: TypeExpression): SequenceStep {
    const definition = type.kind === "named" ? this.#context.document.types[type.name] : undefined;
    if (definition === undefined || !("struct" in definition)) throw new Error(`${typeText(type)} is not a struct`);
    return { kind: "sequence", parts: this.fields(definition.struct, definition.since ?? 1) };
  }

  // ----------------------------------------------------------------- lengths

  #extent(length: Length): Extent {
    if (length === "rest") return { kind: "end", before: 0 };
    const byte = terminatorOf(length);
    if (byte !== undefined) return { kind: "stop", byte };
    if (typeof length === "number") return { kind: "fixed", count: length };
    const { name, scale } = scaled(length);
    // If a field has the same name as an integer type, the type wins.
    const isType = numberStep(name, this.#context.endianness) !== undefined || /^[A-Z]/.test(name);
    if (isType) return { kind: "prefix", ...this.#lengthNumber(length) };
    this.#use(name);
    return { kind: "part", part: name, scale };
  }

  /** The step of an earlier part, with the constraints of its named type. */
  #earlierStep(part: string): Step | undefined {
    const step = this.#stepOf(part);
    if (step?.kind !== "named") return step;
    const base = this.#withoutAlias({ kind: "named", name: step.name });
    return { ...base, checks: [...(base.checks ?? []), ...(step.checks ?? [])] };
  }

  /** A length prefix. */
  #lengthNumber(length: Length): { readonly number: NumberStep; readonly scale: Scale } {
    const { name, scale } = scaled(length);
    const { document, endianness } = this.#context;
    const named = document.types[name] === undefined ? undefined : this.#withoutAlias({ kind: "named", name });
    const number = named ?? numberStep(name, endianness);
    if (number?.kind !== "number") throw new Error(`${name} is neither an integer type nor an earlier field`);
    return { number, scale };
  }
}

/** Adds an alias's own keys to the step of its target: its wire form, constraints and `longer` forms. */
export function withAlias(step: Step, definition: AliasDefinition, context: LoweringContext): Step {
  const { endianness } = context;
  const formed = withForm(step, definition, context);
  const scaling = scalingAlong(definition, context);
  if (definition.longer === undefined || formed.kind !== "number") return withChecks(formed, definition, scaling);
  const longer = definition.longer.map((name) => (name === "none" ? null : (numberStep(name, endianness) ?? null)));
  return withChecks({ ...formed, longer }, definition, scaling);
}

type Typed = AliasDefinition | FieldDefinition;

/** A definition followed by the chain of aliases that its type refers to, also through `null<n, T>`. */
function definitionsAlong(definition: Typed, context: LoweringContext): readonly Typed[] {
  const { type } = parseFieldType(definition.type);
  const content = type.kind === "null" ? type.content : type;
  const next = content.kind === "named" ? context.document.types[content.name] : undefined;
  return [definition, ...(next !== undefined && "type" in next ? definitionsAlong(next, context) : [])];
}

/** The scaling that applies to a definition's `range`. */
function scalingAlong(definition: Typed, context: LoweringContext): Scaling | undefined {
  if (definition.range === undefined) return undefined;
  return definitionsAlong(definition, context).map(scalingOf).find(Boolean);
}

/** The unit of a definition. The step of `null<n, T>` does not refer to T by name, so the definition takes over T's unit. */
export function unitOf(definition: Typed, context: LoweringContext): string | undefined {
  if (!/^ *null\b/.test(definition.type)) return definition.unit;
  return definitionsAlong(definition, context).find(({ unit }) => unit !== undefined)?.unit;
}

/** Applies the keys that change a value's wire form: varint limits, scaling, encoding and `trailingZeros`. */
function withForm(step: Step, definition: Typed, { earlierPass }: LoweringContext): Step {
  const formed = withEncoding(withScaling(withVarintForm(step, definition), definition), definition);
  if (formed.kind !== "scope" || definition.trailingZeros === undefined) return formed;
  // A version that lacks the field can lack its types too.
  const types = earlierPass?.version.types ?? [];
  const isKnown = namesIn(formed.step).every((used) => types.some(({ name }) => name === used));
  const size = (fixedBits(formed.step, isKnown ? earlierPass?.version : undefined) ?? 0) / 8;
  return { ...formed, trimmed: { size, bytesMin: Math.min(definition.bytesMin ?? 0, size) } };
}

/** The outer fields that a named type refers to. */
export function outerPartsOf(type: string, { earlierPass }: LoweringContext): readonly OuterPart[] | undefined {
  return earlierPass?.outer?.ofTypes.get(type);
}

/** The lifetime of a definition within its container, and whether `version` has it. */
export function lifetimeOf(
  { since, removed, deprecated }: LifetimeDefinition,
  containerSince: number,
  version: number,
): { readonly isPresent: boolean; readonly lifetime: Lifetime } {
  const first = Math.max(since ?? containerSince, containerSince);
  const isPresent = version === 0 || (first <= version && (removed === undefined || version < removed));
  return { isPresent, lifetime: withoutUndefined<Lifetime>({ since: first, removed, deprecated }) };
}

function scaled(length: Length): { readonly name: string; readonly scale: Scale } {
  if (typeof length !== "object") return { name: String(length), scale: unscaled };
  return { name: length.name, scale: { times: length.times, more: length.more } };
}

function flag(bits: 1 | 8, order: "big" | "little"): NumberStep {
  return { kind: "number", bits, coding: "fixed", isSigned: false, order, value: "boolean" };
}

function fixedText(form: "uuid" | "ipv4" | "ipv6", count: number): BytesStep {
  return { kind: "bytes", form, extent: { kind: "fixed", count } };
}

/** The fill byte for a length: fixed-size strings are padded with zeros. */
function fillOf(length: Length): { readonly fill?: number } {
  return typeof length === "number" ? { fill: 0 } : {};
}

function notationOf({ notation }: Step): { readonly notation?: string } {
  return notation === undefined ? {} : { notation };
}
