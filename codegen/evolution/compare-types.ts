import { acceptedValues } from "../model/accepted-values.ts";
import { valueTexts } from "../model/conditions.ts";
import { baseOf, typeNamed } from "../model/measure.ts";
import type { Extent, NamedType, Step } from "../model/model.ts";
import { formulaText } from "../model/scaling.ts";
import { stepsIn } from "../model/steps-in.ts";
import { child } from "../schema/schema-source.ts";
import { inLongForm, kindPhrase, type Phrase, phrase } from "../schema/vocabulary.ts";
import { acceptedBySide, describeAccepted, isFormWithin, isWithin } from "./accepted-by-side.ts";
import { canonicalJson } from "./canonical-json.ts";
import { compareFields } from "./compare-fields.ts";
import { compareMembers, type TaggedMember } from "./compare-members.ts";
import { type Comparison, earlierFormHint, matchedFieldHint, otherFieldHint, renameHint } from "./comparison.ts";
import type { Place } from "./findings.ts";
import { lacksOf, type ProjectedVersion } from "./projected-version.ts";
import { depthOf, meaningOf, phraseOf, textOf } from "./type-meaning.ts";
import { extentText, numberText, wireOf, wireOfParts } from "./wire-view.ts";

/** Compares the types used at one place: their bytes, accepted values and names. */
export function compareUse(comparison: Comparison, before: Step, after: Step, place: Place): void {
  compareAliases(comparison, before, after, place);
  const isAgain = compareDepths(comparison, before, after);
  const from = meaningOf(before, comparison.before);
  const to = meaningOf(after, comparison.after);
  if (from.type !== undefined && to.type !== undefined) {
    compareNamed(comparison, from.type, to.type, place);
    return;
  }
  const blamed = blame(comparison, before, after, place);
  if (from.type !== to.type || isRetyped(comparison, from.step, to.step)) {
    if (compareCases(comparison, from.step, to.step, place)) return;
    const [was, is] = [fullText(blamed.before, comparison.before), fullText(blamed.after, comparison.after)];
    const change =
      inLongForm(was) === inLongForm(is)
        ? phrase`is ${is}, and the layout of a type in it has changed`
        : phrase`was ${was} and is ${is}`;
    const rule = isResigned(from.step, to.step) ? "C044" : "C001";
    const hint = matchedFieldHint(comparison, blamed.place) ?? putBack(comparison, before, after);
    comparison.findings.report(rule, "refused", blamed.place, change, hint);
    return;
  }
  compareAccepted(comparison, before, after, blamed.place);
  if (isAgain) return;
  const compareInner = (inner: Step, now: Step, part: string) => {
    compareUse(comparison, inner, now, { ...blamed.place, label: phrase`${blamed.place.label} (${part})` });
  };
  if (from.step.kind === "scope" && to.step.kind === "scope") compareInner(from.step.step, to.step.step, "content");
  if (from.step.kind !== "list" || to.step.kind !== "list") return;
  if (from.step.key !== undefined && to.step.key !== undefined) compareInner(from.step.key, to.step.key, "key");
  compareInner(from.step.item, to.step.item, from.step.key === undefined ? "element" : "value");
}

/** Compares the types in a `by` that is written as before, to name the one that changed. Returns whether it is such a `by`. */
function compareCases(comparison: Comparison, before: Step, after: Step, place: Place): boolean {
  if (before.kind !== "choice" || after.kind !== "choice" || textOf(before) !== textOf(after)) return false;
  for (const [index, from] of stepsIn(before).entries()) {
    const [to, one] = [stepsIn(after)[index], after.cases[index]];
    const label = one === undefined ? place.label : phrase`${place.label} (case ${valueTexts(one).join()})`;
    if (to !== undefined) compareUse(comparison, from, to, { ...place, label });
  }
  return true;
}

/** C002 and C003 for types that contain themselves. Returns whether these two were compared before. */
function compareDepths(comparison: Comparison, before: Step, after: Step): boolean {
  const [from, to] = [depthOf(before, comparison.before), depthOf(after, comparison.after)];
  if (before.kind !== "named" || after.kind !== "named" || (from ?? to) === undefined) return false;
  const pair = `depth of ${before.name} ${after.name}`;
  if (comparison.comparedTypes.has(pair)) return true;
  comparison.comparedTypes.add(pair);
  const place = { label: after.name, pointer: `${typePlace(after.name).pointer}/depth` };
  const change = `had ${from === undefined ? "no depth" : `depth ${from}`} and has ${to ?? "none"}`;
  if ((to ?? Number.POSITIVE_INFINITY) < (from ?? Number.POSITIVE_INFINITY)) {
    const hint = "older programs send deeper values; put it back, or allow it with --allow C002 --because TEXT";
    comparison.findings.report("C002", "refused", place, change, hint);
  } else if (from !== to) {
    comparison.findings.report("C003", "warning", place, change, "older programs refuse deeper values");
  }
  return false;
}

/** Whether the bytes differ, apart from those of the inner types. */
function isRetyped({ before, after }: Comparison, from: Step, to: Step): boolean {
  if (from.kind === "list" && to.kind === "list") {
    const isSameKind = (from.key === undefined) === (to.key === undefined);
    return !isSameKind || extentText(from.extent, before) !== extentText(to.extent, after);
  }
  if (from.kind === "scope" && to.kind === "scope" && from.step.kind !== "held" && to.step.kind !== "held") {
    return (
      extentText(from.extent, before) !== extentText(to.extent, after) ||
      from.trimmed?.bytesMin !== to.trimmed?.bytesMin
    );
  }
  return canonicalJson(wireOf(from, before)) !== canonicalJson(wireOf(to, after));
}

/** Whether only the sign of a length or count differs. */
function isResigned(from: Step, to: Step): boolean {
  if (!("extent" in from && "extent" in to) || from.kind !== to.kind) return false;
  const [before, after] = [numberBefore(from.extent), numberBefore(to.extent)];
  return before?.bits === after?.bits && before?.isSigned !== after?.isSigned;
}

function numberBefore(extent: Extent) {
  return extent.kind === "prefix" ? extent.number : undefined;
}

/** The name of a type, and the type that it stands for. */
function fullText(step: Step, from: ProjectedVersion): Phrase {
  const base = baseText(step, from);
  return textOf(step) === inLongForm(base) || step.kind === "number" ? base : phrase`${phraseOf(step)} (${base})`;
}

function baseText(step: Step, from: ProjectedVersion): Phrase {
  const { type, step: base } = meaningOf(step, from);
  const formula = base.kind === "number" && base.scaling !== undefined ? ` as ${formulaText(base.scaling)}` : "";
  return type?.name ?? phrase`${phraseOf(base)}${formula}`;
}

function putBack(comparison: Comparison, before: Step, after: Step): string {
  const text = inLongForm(baseText(before, comparison.before));
  const [from, to] = [acceptedBySide(before, comparison.before).decode, acceptedBySide(after, comparison.after).decode];
  const [was, is] = [baseOf(before, comparison.before.version), baseOf(after, comparison.after.version)];
  const isAlike =
    was.kind === is.kind && ["value", "form"].every((key) => Reflect.get(was, key) === Reflect.get(is, key));
  const hasGrown = from.extent && to.extent && to.extent.min <= from.extent.min && to.extent.max > from.extent.max;
  if (isAlike && hasGrown) return earlierFormHint(comparison, `type: ${text.includes(",") ? `"${text}"` : text}`);
  return `put ${text} back; ${otherFieldHint(comparison, "a new field of another type")}`;
}

/**
 * Finds the definition in which two uses of a type first differ, and how both are written there. It can be the place
 * itself or an alias.
 */
function blame(
  comparison: Comparison,
  before: Step,
  after: Step,
  place: Place,
): { readonly place: Place; readonly before: Step; readonly after: Step } {
  const isSame = checksKey(before) === checksKey(after) && before.kind === "named" && after.kind === "named";
  if (!isSame || before.name !== after.name) return { place, before, after };
  const [from, to] = [
    typeNamed(before.name, comparison.before.version),
    typeNamed(after.name, comparison.after.version),
  ];
  if (from.kind !== "alias" || to.kind !== "alias") return { place, before, after };
  return blame(comparison, from.step, to.step, typePlace(from.name));
}

function checksKey({ checks }: Step): string {
  return JSON.stringify(checks ?? [], (_key, value: unknown) => (typeof value === "bigint" ? `${value}` : value));
}

function typePlace(name: string): Place {
  return { label: name, pointer: child("/types", name) };
}

/** C030 if an alias has a new name, C031 if an alias was added or removed. */
function compareAliases(comparison: Comparison, before: Step, after: Step, place: Place): void {
  const [known, present] = [aliasNames(before, comparison.before), aliasNames(after, comparison.after)];
  const gone = known.filter((name) => !present.includes(name));
  const added = present.filter((name) => !known.includes(name));
  if (gone.length === 0 && added.length === 0) return;
  if (!hasSameWire(comparison, before, after)) return;
  const [from, to] = [gone[0], added[0]];
  if (from !== undefined && to !== undefined && isRenamed(comparison, from, to)) {
    reportRenamedType(comparison, from, to);
    return;
  }
  const change = phrase`was ${phraseOf(before)} and is ${phraseOf(after)}, which has the same bytes`;
  comparison.findings.report("C031", "note", place, change);
}

function hasSameWire({ before, after }: Comparison, from: Step, to: Step): boolean {
  return canonicalJson(wireOf(from, before)) === canonicalJson(wireOf(to, after));
}

function aliasNames(step: Step, from: ProjectedVersion): string[] {
  if (step.kind !== "named") return [];
  const type = typeNamed(step.name, from.version);
  return type.kind === "alias" ? [type.name, ...aliasNames(type.step, from)] : [];
}

/** Whether one type name is gone from the schema and the other one is new. */
function isRenamed({ before, after, isDeclared }: Comparison, from: string, to: string): boolean {
  if (Object.hasOwn(after.projection.types, from) || Object.hasOwn(before.projection.types, to)) return false;
  return !isDeclared(child("/types", from));
}

function reportRenamedType({ findings }: Comparison, from: string, to: string): void {
  const change = `is the new name of the type ${from}: the bytes are unchanged, but programs that import ${from} no longer compile`;
  findings.report("C030", "refused", typePlace(to), change, renameHint(from));
}

/** C002 and C003. */
function compareAccepted(comparison: Comparison, before: Step, after: Step, place: Place): void {
  const { findings } = comparison;
  const from = acceptedBySide(before, comparison.before);
  const to = acceptedBySide(after, comparison.after);
  const isNarrower =
    !isWithin(from.decode, to.decode, to) || !isWithin(from.encode, to.encode, to) || !isFormWithin(from.form, to.form);
  const isWider = !isWithin(to.encode, from.encode, to) || to.form.keepsZeros !== from.form.keepsZeros;
  const isLenient = !isWithin(to.decode, from.decode, to) || !isFormWithin(to.form, from.form);
  const change = `took ${describeAccepted(from)} and takes ${describeAccepted(to)}`;
  if (isNarrower) {
    const hint =
      "older programs send values that are now refused; put it back, or allow it with --allow C002 --because TEXT";
    findings.report("C002", "refused", place, change, hint);
  } else if (isWider) {
    const hint =
      from.encode.extent?.min === to.encode.extent?.min && from.encode.extent?.max === to.encode.extent?.max
        ? "older programs refuse the new values; to widen only the decoders, keep the old constraint and add check: encode"
        : `older programs refuse the new values, also in stored rows; ${earlierFormHint(comparison, limitText(before, comparison))}`;
    findings.report("C003", "warning", place, change, matchedFieldHint(comparison, place) ?? hint);
  } else if (isLenient) {
    findings.report("C003", "note", place, `${change}; encoders send the same as before`);
  }
}

/** The limit of a step as a schema writes it: `range: 1..100`. */
function limitText(step: Step, { before }: Comparison): string {
  const { kind } = baseOf(step, before.version);
  const { extent } = acceptedValues(step, before.version, () => undefined);
  return `${kind === "number" ? "range" : kind === "list" ? "count" : "length"}: ${extent?.min}..${extent?.max}`;
}

function compareNamed(comparison: Comparison, before: NamedType, after: NamedType, place: Place): void {
  if (before.name !== after.name && !compareNames(comparison, before, after, place)) return;
  const pair = `${before.name} ${after.name}`;
  if (comparison.comparedTypes.has(pair)) return;
  comparison.comparedTypes.add(pair);
  const at = typePlace(after.name);
  if (before.kind === "struct" || after.kind === "struct") {
    compareStructs(comparison, before, after, at);
    return;
  }
  const [known, present] = [taggedType(before, comparison.before), taggedType(after, comparison.after)];
  if (known.tag !== present.tag) {
    const change = `had a tag of ${known.tag} and has one of ${present.tag}`;
    comparison.findings.report("C001", "refused", at, change, `write ${known.tag}`);
  }
  if (known.size !== present.size) {
    const change = `had ${known.size} between tag and case and has ${present.size}`;
    comparison.findings.report("C001", "refused", { ...at, pointer: `${at.pointer}/size` }, change, "put it back");
  }
  compareUnknown(comparison, known, present, at);
  compareInvalid(comparison, before.step, after.step, at);
  compareTagged(comparison, known, present, at);
}

/** C030 if a type has a new name and the same bytes. Otherwise C001, and no further comparison. */
function compareNames(comparison: Comparison, before: NamedType, after: NamedType, place: Place): boolean {
  const isSameWire = hasSameWire(comparison, before.step, after.step);
  if (!isSameWire) {
    const change = phrase`was ${before.name} (${kindPhrase(before.kind)}) and is ${after.name} (${kindPhrase(after.kind)})`;
    const hint = `put ${before.name} back; ${otherFieldHint(comparison, "a new field of another type")}`;
    comparison.findings.report("C001", "refused", place, change, hint);
  } else if (isRenamed(comparison, before.name, after.name)) {
    reportRenamedType(comparison, before.name, after.name);
  } else {
    const change = `was ${before.name} and is ${after.name}, which has the same bytes and another name`;
    comparison.findings.report("C030", "refused", place, change, renameHint(before.name));
  }
  return isSameWire;
}

function compareStructs(comparison: Comparison, before: NamedType, after: NamedType, at: Place): void {
  if (before.step.kind !== "sequence" || after.step.kind !== "sequence") {
    const change = phrase`was of the kind ${kindPhrase(before.kind)} and is of the kind ${kindPhrase(after.kind)}`;
    comparison.findings.report("C001", "refused", at, change, `write ${before.kind} again`);
    return;
  }
  const owner = {
    place: { label: at.label, pointer: `${at.pointer}/struct` },
    lacksBefore: lacksOf(comparison.before.projection, { name: before.name }),
    lacksAfter: lacksOf(comparison.after.projection, { name: after.name }),
  };
  compareFields(comparison, owner, before.step, after.step);
}

/** An enum or a union. */
interface TaggedType {
  readonly name: string;
  readonly kind: NamedType["kind"];
  readonly tag: string;
  readonly size: string;
  readonly keepsUnknown: boolean;
  readonly members: readonly TaggedMember[];
}

function taggedType({ name, kind, step }: NamedType, from: ProjectedVersion): TaggedType {
  const shared = { name, kind, keepsUnknown: "keepsUnknown" in step && step.keepsUnknown === true };
  if (step.kind === "number") {
    const tag = numberText({ ...step, value: "number" }, from);
    const members = (step.names ?? []).map((value) => ({
      name: value.name,
      tag: value.number,
      sequence: { kind: "sequence", parts: [] } as const,
      wire: canonicalJson([]),
    }));
    return { ...shared, tag, size: "nothing", members };
  }
  if (step.kind !== "choice" || step.by.kind !== "prefix") throw new Error(`${name} is neither an enum nor a union`);
  const members = step.cases.flatMap(({ is: [tag = 0], step: sequence }): TaggedMember[] => {
    if (sequence.kind !== "sequence") return [];
    return [{ name: sequence.type?.name ?? "", tag, sequence, wire: canonicalJson(wireOfParts(sequence.parts, from)) }];
  });
  const tag = step.by.tag.kind === "number" ? numberText(step.by.tag, from) : textOf(step.by.tag);
  return { ...shared, tag, size: step.size === undefined ? "nothing" : extentText(step.size, from), members };
}

function compareUnknown({ findings }: Comparison, before: TaggedType, after: TaggedType, at: Place): void {
  if (before.keepsUnknown === after.keepsUnknown) return;
  if (before.keepsUnknown) {
    const hint = "older programs send values that are not listed; write unknown: keep again";
    findings.report("C002", "refused", at, "used to keep unknown values and now refuses them", hint);
  } else {
    const hint = "older programs refuse what is not listed, and switches over the type have a new case";
    findings.report("C003", "warning", at, "used to refuse unknown values and now keeps them", hint);
  }
}

function compareInvalid({ findings }: Comparison, before: Step, after: Step, at: Place): void {
  const [kept, keeps] = [before, after].map((step) => step.kind === "choice" && step.keepsInvalid === true);
  if (kept && !keeps) {
    const hint = "older programs pass such cases on; write invalid: keep again";
    findings.report("C002", "refused", at, "used to keep invalid cases and now refuses them", hint);
  } else if (keeps && !kept) {
    findings.report(
      "C003",
      "warning",
      at,
      "used to refuse invalid cases and now keeps them",
      "older programs refuse them",
    );
  }
}

/** Compares the values of enums or the cases of unions. An enum may have become a union, or the reverse. */
function compareTagged(comparison: Comparison, before: TaggedType, after: TaggedType, at: Place): void {
  const membersPointer = `${at.pointer}/${after.kind === "enum" ? "values" : "cases"}`;
  const group = {
    noun: after.kind === "enum" ? "value" : "case",
    keepsUnknown: before.keepsUnknown,
    place: (name: string) => ({ label: `${after.name}.${name}`, pointer: child(membersPointer, name) }),
  } as const;
  const pairs = compareMembers(comparison, group, before.members, after.members);
  if (before.kind !== after.kind) {
    const change = `was of the kind ${before.kind} and is of the kind ${after.kind}: the bytes are unchanged, but the TypeScript type changes`;
    comparison.findings.report("C032", "note", at, change);
  }
  for (const [from, to] of pairs) {
    const owner = {
      place: { label: `${after.name}.${to.name}`, pointer: `${child(membersPointer, to.name)}/fields` },
      lacksBefore: lacksOf(comparison.before.projection, { type: before.name, name: from.name }),
      lacksAfter: lacksOf(comparison.after.projection, { type: after.name, name: to.name }),
    };
    compareFields(comparison, owner, from.sequence, to.sequence);
  }
}
