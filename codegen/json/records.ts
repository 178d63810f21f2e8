import { baseOf, fieldsOf } from "../model/measure.ts";
import type { Case, Decider, Family, NamedType, Part, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { choiceOf, messagesIn, messagesOf } from "../plan/frame-parts.ts";
import { framedMessage } from "../plan/framed-messages.ts";

/** What the values in a named type or a message can refer to. */
export interface Surroundings {
  readonly all: VersionModel;
  /** The family whose messages a nested message can be. */
  readonly family: Family | undefined;
  /** The parts that can select a value's case or presence, the nearest last. */
  readonly parts: readonly Pick<Part, "name" | "step" | "role">[];
}

/** A struct, a case of a union or a message: an object in JSON. */
export interface JsonRecord extends Surroundings {
  readonly typeName: string;
  /** The value of the property `type`. A struct has none. */
  readonly type: string | undefined;
  readonly doc: string;
  readonly isDeprecated: boolean;
  /** The first version that has it. */
  readonly since: number;
  /** All of its parts, including those of the header. */
  readonly step: SequenceStep;
  /** The tags of a message. */
  readonly tags: Case | undefined;
}

/** Every record of a schema. */
export function recordsOf(all: VersionModel): readonly JsonRecord[] {
  return [
    ...all.types.flatMap((type) => recordsOfType(type, all)),
    ...all.families.flatMap((one) => messageRecords(one, all)),
  ];
}

export function surroundingsOf({ outer = [] }: NamedType, all: VersionModel): Surroundings {
  return { all, family: undefined, parts: outer };
}

function recordsOfType(type: NamedType, all: VersionModel): readonly JsonRecord[] {
  const { step, kind } = type;
  const isStruct = kind === "struct" && step.kind === "sequence";
  const sequences = isStruct ? [step] : kind === "union" && step.kind === "choice" ? messagesOf(step) : [];
  return sequences.map((one) => ({
    all,
    family: undefined,
    parts: [...(type.outer ?? []), ...fieldsOf(one)],
    typeName: one.type?.typeName ?? type.name,
    type: one.type?.name,
    doc: (one.type ?? type).doc,
    isDeprecated: (one.type ?? type).deprecated !== undefined,
    since: (one.type ?? type).since,
    step: one,
    tags: undefined,
  }));
}

function messageRecords(family: Family, all: VersionModel): readonly JsonRecord[] {
  return messagesIn(all, family).map(({ type }, index) => {
    const step: SequenceStep = { kind: "sequence", parts: framedMessage(all, family, type.name).parts };
    const { typeName, name, doc, deprecated, since } = type;
    const tags = choiceOf(family.frame)?.cases[index];
    return {
      all,
      family,
      parts: fieldsOf(step),
      typeName,
      type: name,
      doc,
      isDeprecated: deprecated !== undefined,
      since,
      step,
      tags,
    };
  });
}

/** The values of the deciding field in their JSON form: names for an enum, and null for the number that means null. */
export function decidingValues(
  { is = [], ranges = [] }: Partial<Pick<Case, "is" | "ranges">>,
  by: Decider,
  { all, parts }: Surroundings,
): readonly (number | string | null)[] {
  const step = by.decider ?? parts.findLast(({ name }) => name === by.part)?.step;
  const base = step && presentStep(step, all);
  if (base?.kind !== "number") return is;
  const none = base.null === undefined ? undefined : Number(base.null);
  const hasNull =
    none !== undefined && (is.includes(none) || ranges.some(({ min, max }) => min <= none && none <= max));
  const values = is.flatMap((one) => {
    const name = base.names?.find(({ number }) => number === one)?.name;
    // An enum that keeps unknown numbers takes the number of a name too.
    return name === undefined ? [one] : base.keepsUnknown ? [name, one] : [name];
  });
  return hasNull ? [...values, null] : values;
}

/** The type of a value when it is present, with named types resolved. */
export function presentStep(step: Step, all: VersionModel): Step {
  const base = baseOf(step, all);
  return base.kind === "optional" ? presentStep(base.step, all) : base;
}

/** Whether the length before a value, or the number itself, can stand for null. */
export function hasNull(step: Step): boolean {
  if (step.kind === "number") return step.null !== undefined;
  return "extent" in step && step.extent.kind === "prefix" && step.extent.null !== undefined;
}
