import type { OwnFunctions } from "../../interpret/functions.ts";
import { versionPartOf } from "../../model/header-version.ts";
import { fieldsOf, layoutKey, sequencesOf } from "../../model/measure.ts";
import type {
  Family,
  Lifetime,
  Model,
  NamedType,
  Part,
  Plain,
  ScopeStep,
  SequenceStep,
  SequenceType,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { containsMessages } from "../../model/step-search.ts";
import { anchorOfMessage } from "./anchors.ts";
import { type BadgeInline, badge, codeLink, type LinkInline } from "./block.ts";
import { headerOf } from "./frame-header.ts";
import { groupBy } from "./group-by.ts";

/** The input of a manual: the model as its file has it, and the schema's custom functions, which make examples. */
export interface ManualSource {
  readonly model: Model;
  readonly functions: OwnFunctions;
}

/** A message, or the case of a union, with the parts that are its own. */
export interface Described extends SequenceType {
  readonly tags: readonly Plain[];
  /** Whether it takes every tag that no other message has. */
  readonly isUnlisted?: boolean | undefined;
  /** The parts with names, without those that all messages of the family have alike. */
  readonly fields: readonly Part[];
  readonly trimmed: readonly TrimmedScope[];
}

type TrimmedScope = ScopeStep & { readonly trimmed: NonNullable<ScopeStep["trimmed"]> };

/** The groups of inlined fields whose trailing zeros are left out. */
export function trimmedIn({ parts }: SequenceStep): readonly TrimmedScope[] {
  return parts.flatMap(({ name, step }) => {
    if (name !== undefined || step.kind !== "scope") return [];
    if (step.trimmed !== undefined) return [{ ...step, trimmed: step.trimmed }];
    return step.step.kind === "sequence" ? trimmedIn(step.step) : [];
  });
}

/** A message and its family. */
export interface FamilyMessage {
  readonly family: Family;
  readonly message: Described;
}

/** The messages of a family that any version has. */
export function messagesOf(family: Family): readonly Described[] {
  let messages = messagesByFamily.get(family);
  if (messages === undefined) {
    const shared = new Set(headerOf(family).shared.map(({ name }) => name));
    const isOwn = ({ name, place, role }: Part) =>
      role?.kind !== "magic" && role?.kind !== "version" && (place === undefined || !shared.has(name));
    messages = describedIn(family.frame).map((message) => ({ ...message, fields: message.fields.filter(isOwn) }));
    messagesByFamily.set(family, messages);
  }
  return messages;
}

const messagesByFamily = new WeakMap<Family, readonly Described[]>();

/** The messages of a frame, or the cases of a union. */
export function describedIn(step: Step): readonly Described[] {
  if (step.kind === "choice") {
    return step.cases.flatMap(({ is, isOther, step: one }) => {
      return one.kind === "sequence" && one.type !== undefined
        ? [{ ...one.type, tags: is, isUnlisted: isOther, fields: fieldsOf(one), trimmed: trimmedIn(one) }]
        : [];
    });
  }
  if (step.kind !== "sequence") return [];
  if (step.type !== undefined) return [{ ...step.type, tags: [], fields: fieldsOf(step), trimmed: trimmedIn(step) }];
  return step.parts.flatMap((part) => (part.name === undefined ? describedIn(part.step) : []));
}

/** The message as it is in one version. */
export function sequenceIn(version: VersionModel, family: string, name: string): SequenceStep | undefined {
  const found = version.families.find((one) => one.name === family);
  if (found === undefined) return undefined;
  let sequences = sequencesByFamily.get(found);
  if (sequences === undefined) {
    sequences = new Map(sequencesOf(found.frame).map((sequence) => [sequence.type?.name, sequence]));
    sequencesByFamily.set(found, sequences);
  }
  return sequences.get(name);
}

const sequencesByFamily = new WeakMap<Family, ReadonlyMap<string | undefined, SequenceStep>>();

/** A type as it is in one version. */
export function typeIn(version: VersionModel, name: string): Step | undefined {
  let types = typesByVersion.get(version);
  if (types === undefined) {
    types = new Map(version.types.map((type) => [type.name, type.step]));
    typesByVersion.set(version, types);
  }
  return types.get(name);
}

const typesByVersion = new WeakMap<VersionModel, ReadonlyMap<string, Step>>();

/** Whether a version has something. */
export function isPresent({ since, removed }: Lifetime, { number }: VersionModel): boolean {
  return since <= number && (removed === undefined || number < removed);
}

/** Groups the versions in which a message has the same bytes, oldest first. */
export function messageLayouts(
  family: Family,
  { name }: Described,
  { model }: ManualSource,
): readonly (readonly VersionModel[])[] {
  return alike(model.versions, (version) => sequenceIn(version, family.name, name));
}

/** Groups the versions in which a type has the same bytes, oldest first. */
export function typeLayouts({ name }: NamedType, { model }: ManualSource): readonly (readonly VersionModel[])[] {
  return alike(model.versions, (version) => typeIn(version, name));
}

function alike(
  versions: readonly VersionModel[],
  stepIn: (version: VersionModel) => Step | undefined,
): readonly (readonly VersionModel[])[] {
  const present = versions.filter((version) => stepIn(version) !== undefined);
  const groups = groupBy(present, (version) => {
    const step = stepIn(version);
    if (step === undefined) return "";
    // The messages that a message can hold are not compared here, so a message that holds others gets a layout for each
    // version.
    return layoutKey(step, version) + (containsMessages(step, version) ? ` in version ${version.number}` : "");
  });
  return [...groups.values()];
}

/** Whether the schema declares versions. Otherwise it has one, without a doc, and readers need not know of it. */
export function hasVersions({ model }: ManualSource): boolean {
  return model.versions.length > 1 || model.versions.some(({ doc }) => doc !== "");
}

/** Whether frames say the version in which they are written. */
export function isVersioned({ model }: ManualSource): boolean {
  return versionPartOf(model.all) !== undefined;
}

/** `version 1`, `versions 1 and 2`, `versions 1 to 4` */
export function versionsText(versions: readonly VersionModel[]): string {
  const numbers = versions.map(({ number }) => number);
  const [first, second] = numbers;
  if (numbers.length === 1) return `version ${first}`;
  if (numbers.length === 2) return `versions ${first} and ${second}`;
  const last = numbers.at(-1) ?? 0;
  const isRun = last - (first ?? 0) + 1 === numbers.length;
  return isRun ? `versions ${first} to ${last}` : `versions ${numbers.slice(0, -1).join(", ")} and ${last}`;
}

/** The supported versions that have something. `no version` if only retired ones have it. */
export function lifetimeText(lifetime: Lifetime, { model }: ManualSource): string {
  const present = model.versions.filter((version) => isPresent(lifetime, version));
  if (present.length === 0) return "no version";
  const { deprecated } = lifetime;
  return versionsText(present) + (deprecated === undefined ? "" : `, deprecated from version ${deprecated} on`);
}

/** Like `lifetimeText`, for a table column: `v1, v2`. */
export function lifetimeNumbers(lifetime: Lifetime, { model }: ManualSource): string {
  const present = model.versions.filter((version) => isPresent(lifetime, version));
  const numbers = present.map(({ number }) =>
    isDeprecated(lifetime, number) ? `v${number} (deprecated)` : `v${number}`,
  );
  return numbers.length === 0 ? "none" : numbers.join(", ");
}

export function isDeprecated({ deprecated }: Lifetime, number: number): boolean {
  return deprecated !== undefined && deprecated <= number;
}

/** Labels for the versions that have something. Empty if the schema has only one version. */
export function lifetimeBadges(lifetime: Lifetime, source: ManualSource): readonly BadgeInline[] {
  return source.model.versions.length === 1 && isEverywhere(lifetime, source)
    ? []
    : [badge(lifetimeText(lifetime, source))];
}

/** Whether every supported version has something, and it is not deprecated in any. */
export function isEverywhere(lifetime: Lifetime, { model }: ManualSource): boolean {
  return lifetime.deprecated === undefined && model.versions.every((version) => isPresent(lifetime, version));
}

/** The messages with this name, and their families. */
export function messagesNamed(name: string, { model }: ManualSource): readonly FamilyMessage[] {
  let byName = messagesByName.get(model);
  if (byName === undefined) {
    const all = model.all.families.flatMap((family) => messagesOf(family).map((message) => ({ family, message })));
    byName = groupBy(all, ({ message }) => message.name);
    messagesByName.set(model, byName);
  }
  return byName.get(name) ?? [];
}

/**
 * A cache, because a manual looks a message up wherever the message is named, and a linear search each time would take
 * quadratic time.
 */
const messagesByName = new WeakMap<Model, ReadonlyMap<string, readonly FamilyMessage[]>>();

export function messageLink(family: Family, message: Described, source: ManualSource): LinkInline {
  return codeLink(anchorOfMessage(family.name, message.name), messageTitle(family, message, source));
}

/** The name of a message. It includes the family if two messages have this name. */
export function messageTitle(family: Family, { name }: Described, source: ManualSource): string {
  return messagesNamed(name, source).length > 1 ? `${family.name}.${name}` : name;
}
