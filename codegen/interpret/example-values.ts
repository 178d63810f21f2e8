import { shortestIpv6 } from "../model/ipv6.ts";
import { baseOf, fieldsOf, isProperty, keepsTag, typeNamed } from "../model/measure.ts";
import type {
  ChoiceStep,
  Decider,
  Family,
  NamedStep,
  NumberStep,
  Part,
  Presence,
  SequenceType,
  Step,
  VersionModel,
} from "../model/model.ts";
import { usesAny } from "../model/outer-parts.ts";
import { physicalOf, rawOf } from "../model/scaling.ts";
import { unlistedTag } from "../model/unused-tag.ts";
import type { SchemaValue } from "../schema/document.ts";
import { ExampleGrowth } from "./example-growth.ts";
import { constantOf } from "./forms.ts";
import { chosenBy, deciding, isAnnounced, type Known, knownAs } from "./names.ts";
import { familyOf } from "./read-frame.ts";
import type { Value, ValueRecord } from "./value.ts";
import { scaled } from "./value-reader.ts";

/**
 * An example of a message. Its name is `undefined` if it is made from the examples of the message's types and fields.
 */
export interface MessageExample {
  readonly name: string | undefined;
  readonly value: ValueRecord;
}

/** A message, or a case of a union, with all of its parts. */
interface Example {
  readonly type: SequenceType;
  readonly parts: readonly Part[];
  /** Holds the tag if the message has several tags; otherwise empty. */
  readonly tag: ValueRecord;
  /** The tag of a message, whether it is a property or not. */
  readonly outer: OuterValues;
}

/**
 * The examples of one version as values. A value without an example gets one from its parts. Optional values are present unless their
 * example, or an earlier field, says otherwise.
 */
export class ExampleValues {
  readonly #version: VersionModel;
  readonly #growth: ExampleGrowth;

  constructor(version: VersionModel, growth: ExampleGrowth = new ExampleGrowth(version)) {
    this.#version = version;
    this.#growth = growth;
  }

  /** Empty if the version lacks the message, or has no value for one of its fields. */
  ofMessage(family: string, message: string): readonly MessageExample[] {
    const found = messagesOf(familyOf(this.#version, family)).get(message);
    const usual = found === undefined ? undefined : this.#example(found, family);
    if (found === undefined || usual === undefined) return [];
    const further = Object.entries(found.type.examples ?? {}).flatMap(([name, given]) => {
      const value = this.#example(found, family, given);
      return value === undefined ? [] : [{ name, value }];
    });
    return [{ name: undefined, value: usual }, ...further];
  }

  /** The first field that keeps a message from having an example. */
  fieldWithoutValue(family: string, message: string): string | undefined {
    const found = messagesOf(familyOf(this.#version, family)).get(message);
    const isIncomplete = (count: number) =>
      found !== undefined && this.#example({ ...found, parts: found.parts.slice(0, count) }, family) === undefined;
    return found?.parts.find((_, index) => isIncomplete(index + 1))?.name;
  }

  /** The messages that can be in another one of their family, each as its own example, ordered by tag. */
  nestedMessages(family: string): readonly ValueRecord[] {
    const { held } = familyOf(this.#version, family);
    if (held === undefined) return [];
    const cases = held.cases.toSorted((a, b) => ((a.is[0] ?? 0) < (b.is[0] ?? 0) ? -1 : 1));
    return examplesOf({ ...held, cases })
      .map((one) => this.#example(one, family))
      .filter((value) => value !== undefined);
  }

  /** A case of a union with the examples of its fields; `undefined` if the version has no value for one of them. */
  ofCase(union: ChoiceStep, name: string, family: string, outer: OuterValues = none): ValueRecord | undefined {
    const found = examplesOf(union).find(({ type }) => type.name === name);
    return found === undefined ? undefined : this.#example({ ...found, outer }, family);
  }

  /** A value of a step that has no example of its own. */
  ofStep(step: Step, family: string, outer: OuterValues = none): Value | undefined {
    return this.#value(step, undefined, { family, values: {}, parts: [], outer });
  }

  /** A value in which one field has changed, with new examples for the fields that depend on that field. */
  refitted(parts: readonly Part[], value: ValueRecord, field: string, family: string, outer: OuterValues): ValueRecord {
    const changed = new Set([field]);
    const values = { ...value };
    for (const { name = "", step, example } of parts.filter(isThere)) {
      if (!usesAny(step, changed)) continue;
      const context = { family, values, parts, outer };
      // The example of a field with cases fits only one of them.
      const isChosen = (step.kind === "optional" ? step.step : step).kind === "choice";
      values[name] =
        (isChosen ? this.#value(step, undefined, context) : undefined) ?? this.#value(step, example, context);
      changed.add(name);
    }
    return values;
  }

  /** Converts a value from the schema. Returns `undefined` if it is absent, or if the version does not have it. */
  given(step: Step, given: SchemaValue, around: FieldContext = nothingAround): Value | undefined {
    const base = baseOf(step, this.#version);
    const context = step.kind === "named" ? this.#inside(step, around) : around;
    if (given === null) return canBeNull(base) ? null : undefined;
    switch (base.kind) {
      case "number":
        return givenNumber(base, given);
      case "float":
        return base.bits === 32 ? Math.fround(Number(given)) : Number(given);
      case "padding":
        return bytesValue(given);
      case "bytes":
        if (base.form === "ipv6") return shortestIpv6(String(given));
        return base.form === "bytes" ? bytesValue(given) : String(given);
      case "list": {
        if (isSequence(given)) {
          return given.map((item) => this.given(base.item, item, context)).filter((item) => item !== undefined);
        }
        return Object.fromEntries(
          entriesOf(given).map(([key, item]) => [key, this.given(base.item, item, context)] as const),
        );
      }
      case "choice": {
        if (base.by.kind === "part")
          return base.otherwise === undefined ? undefined : this.given(base.otherwise, given, context);
        const found = examplesOf(base).find(({ type }) => type.name === memberOf(given, "type"));
        return found === undefined
          ? undefined
          : { type: found.type.name, ...this.#givenFields(found.parts, given, context) };
      }
      case "sequence":
        return this.#givenFields(fieldsOf(base), given, context);
      case "optional":
      case "scope":
        return this.given(base.step, given, context);
      case "function":
        return ownValue(given);
      default:
        return undefined;
    }
  }

  #givenFields(parts: readonly Part[], given: SchemaValue, around: FieldContext): ValueRecord {
    const values: Record<string, Value> = {};
    for (const part of parts.filter(isThere)) {
      const { name = "" } = part;
      const inner = part.step.kind === "optional" ? part.step.step : part.step;
      const isChosen = inner.kind === "choice" && inner.by.kind === "part";
      const context = { ...around, values, parts };
      // A type has one example for all its uses, but the outer fields of a use can make one of its fields absent.
      const { by } = part.step.kind === "optional" ? part.step : { by: undefined };
      if (by?.kind === "part" && around.outer.has(by.part) && !this.#isPresent(by, context)) continue;
      const step = isChosen ? this.#caseOf(inner, context) : part.step;
      const own = memberOf(given, name) ?? part.default ?? (inner.kind === "padding" ? "" : null);
      // An example can be older than a required field that has no default.
      const needsExample = own === null && part.isAbsentElsewhere && part.isOptionalLater;
      const value = needsExample
        ? this.#value(part.step, part.example, context)
        : step && this.given(step, own, context);
      if (value !== undefined) values[name] = value;
    }
    return values;
  }

  /** `given` has the fields that differ from the examples of their types. */
  #example(
    { type, parts, tag, outer }: Example,
    family: string,
    given: Readonly<Record<string, SchemaValue>> = {},
  ): ValueRecord | undefined {
    const values = this.#fields(parts, { family, values: tag, parts, outer }, given);
    return values === undefined ? undefined : { type: type.name, ...tag, ...values };
  }

  #fields(
    parts: readonly Part[],
    around: FieldContext,
    given: Readonly<Record<string, SchemaValue>> = {},
  ): ValueRecord | undefined {
    const values: Record<string, Value> = {};
    for (const part of parts.filter(isThere)) {
      const { name = "", step, example } = part;
      const context = { ...around, values: { ...around.values, ...values }, parts };
      const isReplaced = this.#growth.seeks(step) || this.#growth.replaces(step);
      const own = Object.hasOwn(given, name)
        ? this.#chosen(step, given[name] ?? null, context)
        : this.#value(step, isReplaced ? undefined : (example ?? undefined), context);
      // A length of the header has no example, and is a property only in the message of unlisted tags.
      const value =
        own === undefined && part.place === "head" && baseOf(step, this.#version).kind === "number" ? 0 : own;
      if (value !== undefined) values[name] = value;
      else if (step.kind !== "optional") return undefined;
    }
    return values;
  }

  #chosen(step: Step, given: SchemaValue, context: FieldContext): Value | undefined {
    const base = baseOf(step, this.#version);
    if (base.kind === "optional")
      return this.#isPresent(base.by, context) ? this.#chosen(base.step, given, context) : undefined;
    if (base.kind !== "choice" || base.by.kind !== "part") return this.given(step, given, context);
    const found = this.#caseOf(base, context);
    return found === undefined ? undefined : this.given(found, given, context);
  }

  #value(step: Step, example: SchemaValue | undefined, context: FieldContext): Value | undefined {
    if (step.kind === "optional" && !this.#isPresent(step.by, context)) return undefined;
    if (example !== undefined) return this.#chosen(step, example, context);
    switch (step.kind) {
      case "named":
        return this.#growth.within(step, () => this.#named(step, context));
      case "padding":
        return new Uint8Array(0);
      case "number":
        // The loader requires an example for every number, text and sequence of bytes, but not for a bool.
        return step.value === "boolean" ? true : firstName(step);
      case "list":
        return this.#list(step, context);
      case "sequence":
        return this.#fields(fieldsOf(step), context);
      case "optional":
        return this.#growth.avoids(step) && !this.#isDemanded(step.by, context)
          ? undefined
          : this.#value(step.step, undefined, context);
      case "scope":
        return this.#growth.avoids(step) && canBeNull(step) ? null : this.#value(step.step, undefined, context);
      case "choice": {
        if (step.by.kind === "part") {
          const found = this.#caseOf(step, context);
          return found === undefined ? undefined : this.#value(found, undefined, context);
        }
        return this.#case(step, context);
      }
      case "held":
        return this.nestedMessages(context.family)[0];
      default:
        return undefined;
    }
  }

  #named(step: NamedStep, context: FieldContext): Value | undefined {
    const type = typeNamed(step.name, this.#version);
    const growth = this.#growth;
    const isReplaced = growth.seeks(type.step) || growth.avoids(type.step) || growth.replaces(type.step);
    if (type.example !== undefined && !isReplaced) return this.#chosen(step, type.example ?? null, context);
    return this.#value(
      { ...type.step, checks: [...(type.step.checks ?? []), ...(step.checks ?? [])] },
      undefined,
      this.#inside(step, context),
    );
  }

  /** The context inside a named type, which has only the outer fields that the type refers to. */
  #inside({ outer = [] }: NamedStep, around: FieldContext): FieldContext {
    const known = outer.map((part) => [part, this.#known({ kind: "part", part }, around)] as const);
    return { family: around.family, values: {}, parts: [], outer: new Map(known) };
  }

  /** The first case of a union. In a type that contains itself, it is the first one that nests as far as is wanted. */
  #case(union: ChoiceStep, { family, outer }: FieldContext): Value | undefined {
    const rank = ({ parts }: Example) => {
      const fields = { kind: "sequence", parts } as const;
      return Number(this.#growth.avoids(fields)) - Number(this.#growth.seeks(fields));
    };
    for (const one of examplesOf(union).toSorted((a, b) => rank(a) - rank(b))) {
      const value = this.#example({ ...one, outer }, family);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  /** One element, or as many as there must be. */
  #list(step: Extract<Step, { readonly kind: "list" }>, context: FieldContext): Value {
    const { extent, checks = [] } = step;
    const fewest = checks.reduce((most, { count }) => Math.max(most, Number(count?.min ?? 0)), 0);
    const said = extent.kind === "part" ? this.#known(extent, context)?.number : undefined;
    const exact =
      extent.kind === "fixed"
        ? extent.count
        : extent.kind === "part" && said !== undefined
          ? scaled(Number(said), extent.scale)
          : undefined;
    const count = Math.min(exact ?? Math.max(fewest, this.#growth.avoids(step) ? 0 : 1), exampleCountMax);
    const element = count > 0 ? this.#value(step.item, undefined, context) : undefined;
    if (step.key !== undefined) {
      const key = this.#value(step.key, undefined, context) ?? this.#growth.keyOf(step.key);
      return typeof key === "string" && element !== undefined ? Object.fromEntries([[key, element]]) : {};
    }
    return element === undefined ? [] : Array.from({ length: count }, () => element);
  }

  #isPresent(by: Presence, context: FieldContext): boolean {
    const earlier = by.kind === "part" ? this.#known(by, context) : undefined;
    // If the encoder computes the controlling number, that number adapts to the value, so the field can be present.
    return by.kind !== "part" || earlier === undefined || isAnnounced(by, earlier);
  }

  #isDemanded(by: Presence, context: FieldContext): boolean {
    return by.kind === "part" && this.#known(by, context) !== undefined;
  }

  #caseOf(choice: ChoiceStep, context: FieldContext): Step | undefined {
    return chosenBy(choice, choice.by.kind === "part" ? this.#known(choice.by, context) : undefined);
  }

  #known(by: Decider, { values, parts, outer }: FieldContext): Known | undefined {
    const part = parts.findLast((one) => one.name === by.part);
    const value = part?.role?.kind === "constant" ? constantOf(part.role.value) : values[by.part];
    return deciding(
      by,
      value === undefined ? outer.get(by.part) : knownAs(value, part?.step, this.#version),
      this.#version,
    );
  }
}

/** An earlier field can ask for billions of elements. The example is then refused, and its message gets a warning. */
const exampleCountMax = 1 << 20;

/** The values of the outer fields, by name. */
export type OuterValues = ReadonlyMap<string, Known | undefined>;

const none: OuterValues = new Map();

/** What a field can depend on. */
interface FieldContext {
  readonly family: string;
  /** The fields before it, and the tag. */
  readonly values: ValueRecord;
  readonly parts: readonly Part[];
  readonly outer: OuterValues;
}

const nothingAround: FieldContext = { family: "", values: {}, parts: [], outer: none };

/** The messages of a family by name. */
function messagesOf(family: Family): ReadonlyMap<string, Example> {
  let messages = messagesByFamily.get(family);
  if (messages === undefined) {
    messages = new Map(findMessages(family).map((message) => [message.type.name, message]));
    messagesByFamily.set(family, messages);
  }
  return messages;
}

const messagesByFamily = new WeakMap<Family, ReadonlyMap<string, Example>>();

/** The parts of a frame before the tag belong to each message. */
function findMessages({ frame }: Family): readonly Example[] {
  if (frame.type !== undefined) return [{ type: frame.type, parts: fieldsOf(frame), tag: {}, outer: none }];
  const opening = fieldsOf(frame);
  return frame.parts.flatMap(({ step }) => {
    if (step.kind !== "choice") return [];
    return examplesOf(step).map((example) => ({ ...example, parts: [...opening, ...example.parts] }));
  });
}

function examplesOf(choice: ChoiceStep): readonly Example[] {
  const name = choice.by.kind === "prefix" ? choice.by.name : undefined;
  return choice.cases.flatMap((one) => {
    const { step } = one;
    if (step.kind !== "sequence" || step.type === undefined) return [];
    const value = one.isOther ? unlistedTag(choice) : one.is[0];
    const number = typeof value === "number" ? value : undefined;
    const outer = name === undefined ? none : new Map([[name, { value, number }]]);
    return [{ type: step.type, parts: fieldsOf(step), tag: keepsTag(one) ? { [name ?? "tag"]: value } : {}, outer }];
  });
}

function isThere(part: Part): boolean {
  return isProperty(part) && part.step.kind !== "lacking";
}

function canBeNull(step: Step): boolean {
  if (step.kind === "number") return step.null !== undefined;
  if (step.kind !== "bytes" && step.kind !== "list" && step.kind !== "scope") return false;
  return step.extent.kind === "prefix" && step.extent.null !== undefined;
}

function givenNumber(step: NumberStep, given: SchemaValue): Value | undefined {
  if (step.value === "boolean") return given === true;
  if (step.value === "bigint") return BigInt(given as number | bigint);
  if (step.scaling !== undefined) return physicalOf(rawOf(Number(given), step.scaling), step.scaling);
  if (step.value === "number") return Number(given);
  return step.names?.some(({ name }) => name === given) ? String(given) : firstName(step);
}

function firstName({ names = [], keepsUnknown, value }: NumberStep): Value | undefined {
  if (value !== "name") return undefined;
  return names[0]?.name ?? (keepsUnknown === true ? { unknown: 0 } : undefined);
}

/** A text of the schema stands for its UTF-8. */
function bytesValue(given: SchemaValue): Uint8Array {
  const hex = memberOf(given, "hex");
  const bytes = hex === undefined ? Buffer.from(String(given)) : Buffer.from(String(hex).replaceAll(/\s/g, ""), "hex");
  return Uint8Array.from(bytes);
}

/** A value for a function of the schema's custom module. Its bytes are written as `{ hex: "00 ff" }`. */
function ownValue(given: SchemaValue): Value {
  if (isSequence(given)) return given.map(ownValue);
  if (typeof given !== "object" || given === null) return given;
  if (memberOf(given, "hex") !== undefined) return bytesValue(given);
  return Object.fromEntries(entriesOf(given).map(([name, item]) => [name, ownValue(item)]));
}

function memberOf(value: SchemaValue, key: string): SchemaValue | undefined {
  return entriesOf(value).find(([name]) => name === key)?.[1];
}

function entriesOf(value: SchemaValue): [string, SchemaValue][] {
  return typeof value === "object" && value !== null && !isSequence(value) ? Object.entries(value) : [];
}

function isSequence(value: SchemaValue): value is readonly SchemaValue[] {
  return Array.isArray(value);
}
