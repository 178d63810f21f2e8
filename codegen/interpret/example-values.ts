import { baseOf, checksOf, fieldsOf, isProperty, typeNamed } from "../model/measure.ts";
import type {
  Case,
  ChoiceStep,
  Family,
  NumberStep,
  OptionalStep,
  Part,
  SequenceType,
  Step,
  VersionModel,
} from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import { constantOf } from "./forms.ts";
import { isAmong, type Known, known } from "./names.ts";
import { integerOf } from "./number-form.ts";
import { familyOf } from "./read-frame.ts";
import type { Value, ValueRecord } from "./value.ts";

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
  /** The tag as a property, if there are several. */
  readonly tag: ValueRecord;
}

/**
 * The examples of one version as values. A value without an example gets one from its parts. Optional values are present unless their
 * example, or an earlier field, says otherwise.
 */
export class ExampleValues {
  readonly #version: VersionModel;

  constructor(version: VersionModel) {
    this.#version = version;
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
  ofCase(union: ChoiceStep, name: string, family: string): ValueRecord | undefined {
    const found = examplesOf(union).find(({ type }) => type.name === name);
    return found === undefined ? undefined : this.#example(found, family);
  }

  /** A value of a step that has no example of its own. */
  ofStep(step: Step, family: string): Value | undefined {
    return this.#value(step, undefined, { family, values: {}, parts: [] });
  }

  /** Converts a value from the schema. Returns `undefined` if it is absent, or if the version does not have it. */
  given(step: Step, given: SchemaValue): Value | undefined {
    const base = baseOf(step, this.#version);
    if (given === null) return canBeNull(base) ? null : undefined;
    switch (base.kind) {
      case "number":
        return givenNumber(base, given);
      case "float":
        return base.bits === 32 ? Math.fround(Number(given)) : Number(given);
      case "bytes":
        return base.form === "bytes" ? bytesValue(given) : String(given);
      case "list": {
        if (isSequence(given)) {
          return given.map((item) => this.given(base.item, item)).filter((item) => item !== undefined);
        }
        return Object.fromEntries(entriesOf(given).map(([key, item]) => [key, this.given(base.item, item)] as const));
      }
      case "choice": {
        if (base.by.kind === "part")
          return base.otherwise === undefined ? undefined : this.given(base.otherwise, given);
        const found = examplesOf(base).find(({ type }) => type.name === memberOf(given, "type"));
        return found === undefined ? undefined : { type: found.type.name, ...this.#givenFields(found.parts, given) };
      }
      case "sequence":
        return this.#givenFields(fieldsOf(base), given);
      case "optional":
      case "scope":
        return this.given(base.step, given);
      case "function":
        return ownValue(given);
      default:
        return undefined;
    }
  }

  #givenFields(parts: readonly Part[], given: SchemaValue): ValueRecord {
    const values: Record<string, Value> = {};
    for (const part of parts.filter(isThere)) {
      const { name = "" } = part;
      const inner = part.step.kind === "optional" ? part.step.step : part.step;
      const isChosen = inner.kind === "choice" && inner.by.kind === "part";
      const step = isChosen ? this.#caseOf(inner, { family: "", values, parts }) : part.step;
      const value = step && this.given(step, memberOf(given, name) ?? part.default ?? null);
      if (value !== undefined) values[name] = value;
    }
    return values;
  }

  /** `given` has the fields that differ from the examples of their types. */
  #example(
    { type, parts, tag }: Example,
    family: string,
    given: Readonly<Record<string, SchemaValue>> = {},
  ): ValueRecord | undefined {
    const values = this.#fields(parts, { family, values: tag, parts }, given);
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
      const value = Object.hasOwn(given, name)
        ? this.#chosen(step, given[name] ?? null, context)
        : this.#value(step, example ?? undefined, context);
      if (value !== undefined) values[name] = value;
      else if (step.kind !== "optional") return undefined;
    }
    return values;
  }

  #chosen(step: Step, given: SchemaValue, context: FieldContext): Value | undefined {
    const base = baseOf(step, this.#version);
    if (base.kind === "optional")
      return this.#isPresent(base, context) ? this.#chosen(base.step, given, context) : undefined;
    if (base.kind !== "choice" || base.by.kind !== "part") return this.given(step, given);
    const found = this.#caseOf(base, context);
    return found === undefined ? undefined : this.given(found, given);
  }

  #value(step: Step, example: SchemaValue | undefined, context: FieldContext): Value | undefined {
    if (step.kind === "optional" && !this.#isPresent(step, context)) return undefined;
    if (example !== undefined) return this.#chosen(step, example, context);
    switch (step.kind) {
      case "named": {
        const inner = { family: context.family, values: {}, parts: [] };
        const named = exampleNamed(step, this.#version);
        if (named !== undefined) return this.#chosen(step, named, inner);
        const checks = checksOf(step, this.#version);
        return this.#value({ ...baseOf(step, this.#version), checks }, undefined, inner);
      }
      case "number":
        // The loader requires an example for every number, text and sequence of bytes, but not for a bool.
        return step.value === "boolean" ? true : firstName(step);
      case "list":
        return this.#list(step, context);
      case "sequence":
        return this.#fields(fieldsOf(step), context);
      case "optional":
      case "scope":
        return this.#value(step.step, undefined, context);
      case "choice": {
        if (step.by.kind === "part") {
          const found = this.#caseOf(step, context);
          return found === undefined ? undefined : this.#value(found, undefined, context);
        }
        const [first] = examplesOf(step);
        return first === undefined ? undefined : this.#example(first, context.family);
      }
      case "held":
        return this.nestedMessages(context.family)[0];
      default:
        return undefined;
    }
  }

  /** One element, or as many as there must be. */
  #list(step: Extract<Step, { readonly kind: "list" }>, context: FieldContext): Value {
    const inner = { family: context.family, values: {}, parts: [] };
    const element = this.#value(step.item, undefined, inner);
    if (step.key !== undefined) {
      const key = this.#value(step.key, undefined, inner);
      return typeof key === "string" && element !== undefined ? Object.fromEntries([[key, element]]) : {};
    }
    const least = (step.checks ?? []).reduce((most, { count }) => Math.max(most, Number(count?.min ?? 0)), 1);
    const count = step.extent.kind === "fixed" ? step.extent.count : least;
    return element === undefined ? [] : Array.from({ length: count }, () => element);
  }

  #isPresent({ by }: OptionalStep, context: FieldContext): boolean {
    if (by.kind !== "part") return true;
    const earlier = this.#known(by.part, context);
    // A number that is not a field of the value says what the value has.
    if (earlier === undefined) return true;
    const isZero = isAmong(earlier, [0]);
    return by.is === undefined ? !isZero : isAmong(earlier, by.is) !== (by.isNot === true);
  }

  #caseOf({ by, cases, otherwise }: ChoiceStep, context: FieldContext): Step | undefined {
    const earlier = by.kind === "part" ? this.#known(by.part, context) : undefined;
    return cases.find(({ is }) => isAmong(earlier, is))?.step ?? otherwise;
  }

  #known(name: string, { values, parts }: FieldContext): Known | undefined {
    const part = parts.find((one) => one.name === name);
    const value = part?.role?.kind === "constant" ? constantOf(part.role.value) : values[name];
    if (value === undefined) return undefined;
    const base = part === undefined ? undefined : baseOf(part.step, this.#version);
    if (base?.kind === "number") return { value, number: integerOf(base, value) };
    return typeof value === "number" ? { value, number: value } : known(value);
  }
}

/** The example of the nearest type that has one. */
function exampleNamed(step: Step, version: VersionModel): SchemaValue | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, version);
  return type.example ?? exampleNamed(type.step, version);
}

/** What a field can depend on. */
interface FieldContext {
  readonly family: string;
  /** The fields before it, and the tag. */
  readonly values: ValueRecord;
  readonly parts: readonly Part[];
}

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
  if (frame.type !== undefined) return [{ type: frame.type, parts: fieldsOf(frame), tag: {} }];
  const opening = fieldsOf(frame);
  return frame.parts.flatMap(({ step }) => {
    if (step.kind !== "choice") return [];
    return examplesOf(step).map((example) => ({ ...example, parts: [...opening, ...example.parts] }));
  });
}

function examplesOf({ by, cases }: ChoiceStep): readonly Example[] {
  return cases.flatMap(({ is, step }: Case) => {
    if (step.kind !== "sequence" || step.type === undefined) return [];
    const [first] = is;
    const isSeveral = is.length > 1 && first !== undefined && by.kind === "prefix";
    return [{ type: step.type, parts: fieldsOf(step), tag: isSeveral ? { [by.name ?? "tag"]: first } : {} }];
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
