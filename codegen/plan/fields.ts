import type { MessageTag } from "../model/frame.ts";
import { baseOf, fieldsOf, fixedBits, isProperty } from "../model/measure.ts";
import type { BytesStep, Extent, Part, ScopeStep, SequenceStep, Step, VersionModel } from "../model/model.ts";

/** A value in a frame for which code is emitted: a field, or an entry of a list or map. */
export interface WireValue {
  /** Name of the field; `undefined` inside a list or map. */
  readonly field: string | undefined;
  /** The base name of local variables for the value. */
  readonly name: string;
  /** The value's path as a string literal: `"Query.payload"`, or `".payload"` and `""` within a type. */
  readonly path: string;
  readonly step: Step;
  /** The base name of functions that only this value needs: `QueryPayload`. */
  readonly functionName: string;
  /** Whether the value is the key of a map. Keys are often repeated, so their texts are cached. */
  readonly isKey?: boolean;
}

/** The fields of a message, struct or case, with the names that their paths and functions are derived from. */
export interface FieldOwner {
  /** `Query` for a message; empty for types, whose paths are relative. */
  readonly pathPrefix: string;
  /** `Query` or `LogRecordCommand`, with the suffix of the layout. */
  readonly functionName: string;
  readonly parts: readonly Part[];
  /** The parts of the frame's header, if the same function writes them together with the fields. */
  readonly head?: ReadonlySet<Part>;
  readonly tag?: MessageTag | undefined;
}

/** A field as a `WireValue`. For an optional field this is the value without its presence flag. */
export function fieldValue(part: Part, owner: FieldOwner): WireValue {
  const { name = "", step } = part;
  return {
    field: name,
    name,
    path: JSON.stringify(`${owner.head?.has(part) ? "frame" : owner.pathPrefix}.${name}`),
    step: step.kind === "optional" ? step.step : step,
    functionName: owner.functionName + name.charAt(0).toUpperCase() + name.slice(1),
  };
}

/** An entry of a list or map. Its path is empty, because the reader of the list or map adds the rest. */
export function anonymousValue(step: Step, name: string, functionName: string): WireValue {
  return { field: undefined, name, path: '""', step, functionName };
}

/**
 * The step that describes a part's type in generated code. It differs only if a later version makes the field optional,
 * and it never takes more bytes than the part.
 */
export function propertyStep({ step, isOptionalLater }: Part): Step {
  return isOptionalLater ? { kind: "optional", by: { kind: "rest" }, step } : step;
}

/** Whether a version has a part. */
export function isInVersion({ step }: Part): boolean {
  return step.kind !== "lacking";
}

/**
 * Whether a field with `when` has a default other than null (null means absent). In a version without the field,
 * decoders return that default even if the condition is false. Encoders therefore treat the default as absent where the
 * condition is false.
 */
export function hasConditionalDefault({ step, default: given = null }: Part): boolean {
  return given !== null && (step.kind === "lacking" ? step.step : step).kind === "optional";
}

/**
 * Returns the field whose presence makes encoders set a flag. It prefers a field without a default, because decoders
 * can return a default even where the flag was not set.
 */
export function flagSource(announced: readonly Part[]): Part | undefined {
  return announced.find((part) => !hasConditionalDefault(part)) ?? announced[0];
}

/** The size in bytes of a fixed-size scalar: a number, a float, or bytes. Returns `undefined` for other values. */
export function scalarSize(step: Step, version: VersionModel): number | undefined {
  const base = baseOf(step, version);
  const isScalar = base.kind === "number" || base.kind === "float" || base.kind === "bytes";
  const bits = isScalar ? fixedBits(base) : undefined;
  return bits === undefined ? undefined : bits / 8;
}

/** Whether the step is a UTF-8 string, for which the runtimes have faster functions. */
export function isUtf8({ form, encoding }: BytesStep): boolean {
  return form === "utf8" && encoding === undefined;
}

type Prefix = Extract<Extent, { readonly kind: "prefix" }>;

/** A value that is written as a length and its content. */
export type SizedStep = (BytesStep | ScopeStep) & { readonly extent: Prefix };

export function isSized(step: Step): step is SizedStep {
  return (step.kind === "bytes" || step.kind === "scope") && step.extent.kind === "prefix";
}

/** A value whose length can stand for null. */
export type NullableStep = SizedStep & { readonly extent: { readonly null: number } };

export function isNullable(step: Step): step is NullableStep {
  return isSized(step) && step.extent.null !== undefined;
}

/** The properties of the value of a sequence. */
export function propertiesOf(step: SequenceStep): readonly Part[] {
  return fieldsOf(step).filter(isProperty);
}
