import { ExampleValues } from "../../interpret/example-values.ts";
import type { OwnFunctions } from "../../interpret/functions.ts";
import { NotEncodable } from "../../interpret/number-form.ts";
import type { ValueRecord } from "../../interpret/value.ts";
import { type WrittenFrame, writeFrame } from "../../interpret/write-frame.ts";
import { baseOf, fieldsOf, isProperty, typeNamed } from "../../model/measure.ts";
import type { Family, Model, NumberStep, Part, Plain, Step, VersionModel } from "../../model/model.ts";
import { unlistedTag } from "../../model/unused-tag.ts";

/** What the vectors of one version are made from. */
export interface VectorSource {
  readonly model: Model;
  readonly version: VersionModel;
  readonly functions: OwnFunctions;
  readonly examples: ExampleValues;
  /** The messages of each family, in the order of the schema. */
  readonly families: ReadonlyMap<string, readonly VectorMessage[]>;
}

/** A message with all of its parts. */
export interface VectorMessage {
  readonly family: string;
  readonly name: string;
  /** The first tag, or an unlisted one; empty if the family has no tags. */
  readonly tag: Plain;
  readonly parts: readonly Part[];
}

export function vectorSource(model: Model, version: VersionModel, functions: OwnFunctions): VectorSource {
  const families = new Map(version.families.map((family) => [family.name, messagesOf(family)]));
  return { model, version, functions, examples: new ExampleValues(version), families };
}

/** The parts of a frame before the tag belong to each message. */
function messagesOf({ name: family, frame }: Family): readonly VectorMessage[] {
  const opening = fieldsOf(frame);
  if (frame.type !== undefined) return [{ family, name: frame.type.name, tag: "", parts: opening }];
  const [choice] = frame.parts.flatMap(({ step }) => (step.kind === "choice" ? [step] : []));
  if (choice === undefined) return [];
  return choice.cases.flatMap(({ is, step }) => {
    if (step.kind !== "sequence" || step.type === undefined) return [];
    return [
      { family, name: step.type.name, tag: is[0] ?? unlistedTag(choice) ?? "", parts: [...opening, ...fieldsOf(step)] },
    ];
  });
}

/** The messages by tag, because the order of the schema may change. */
export function byTag(messages: readonly VectorMessage[]): readonly VectorMessage[] {
  return messages.toSorted((a, b) => (a.tag < b.tag ? -1 : 1));
}

/** The bytes of a message; `undefined` if it cannot be encoded. `writeFrame` describes the last two arguments. */
export function encoded(
  { version, functions }: VectorSource,
  family: string,
  value: ValueRecord,
  ignored?: Uint8Array,
  overlongPart?: number,
): WrittenFrame | undefined {
  try {
    return writeFrame(version, family, value, functions, ignored, overlongPart);
  } catch (error) {
    if (error instanceof NotEncodable) return undefined;
    throw error;
  }
}

/** Whether values have a part as a property in this version. */
export function isField(part: Part): boolean {
  return isProperty(part) && part.step.kind !== "lacking";
}

/** The step of a value without what is around it: the presence of an optional one, and its length. */
export function contentOf(step: Step, version: VersionModel): Exclude<Step, { readonly kind: "named" }> {
  const base = baseOf(step, version);
  return base.kind === "optional" || base.kind === "scope" ? contentOf(base.step, version) : base;
}

/** The name of the struct, union or enum that a step leads to. */
export function typeNameOf(step: Step, version: VersionModel): string | undefined {
  if (step.kind === "optional" || step.kind === "scope") return typeNameOf(step.step, version);
  if (step.kind !== "named") return undefined;
  return typeNameOf(typeNamed(step.name, version).step, version) ?? step.name;
}

/** Finds the number that an earlier part has. */
export function numberIn(parts: readonly Part[], version: VersionModel): (name: string) => NumberStep | undefined {
  return (name) => {
    const part = parts.findLast((candidate) => candidate.name === name);
    const base = part === undefined ? undefined : baseOf(part.step, version);
    return base?.kind === "number" ? base : undefined;
  };
}
