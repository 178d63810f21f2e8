import type { Family, SequenceStep } from "../model/model.ts";
import { claimsFamily } from "../schema/caller-claims.ts";
import { child } from "../schema/schema-source.ts";
import { messageName } from "../schema/vocabulary.ts";
import { changesCaller, compareCallers } from "./caller-changes.ts";
import { canonicalJson } from "./canonical-json.ts";
import { compareFields } from "./compare-fields.ts";
import { compareFlags } from "./compare-flags.ts";
import { compareFlows } from "./compare-flows.ts";
import { compareMembers } from "./compare-members.ts";
import { type Comparison, renameHint } from "./comparison.ts";
import type { EvolutionRuleId } from "./evolution-rules.ts";
import { lacksOf, type ProjectedVersion } from "./projected-version.ts";
import type { FieldProjection } from "./projection.ts";
import { compareServices } from "./service-changes.ts";
import { digestsOf, messagesOf, type VersionDigests } from "./views.ts";
import { wireOfParts } from "./wire-view.ts";

/** Reports every difference between two states of a version. Equal digests mean that there is none. */
export function compareVersions(comparison: Comparison): void {
  const before = digestsOf(comparison.before);
  const after = digestsOf(comparison.after);
  compareFlags(comparison);
  if (canonicalJson(before) === canonicalJson(after)) return;
  compareFrames(comparison);
  compareFamilies(comparison);
  compareFlows(comparison);
  compareServices(comparison);
  compareCallers(comparison);
  reportUnexplained(comparison, before, after);
}

function compareFrames(comparison: Comparison): void {
  const { number, before, after, findings } = comparison;
  const { packing: packingBefore, frame: from } = before.projection;
  const { packing, frame: to } = after.projection;
  if (packingBefore !== packing) {
    const place = { label: "packing", pointer: `/versions/${number}/packing` };
    findings.report("C001", "refused", place, `was ${packingBefore} and is ${packing}`, `write ${packingBefore}`);
  }
  const [numberBefore, numberAfter] = [before.projection.wire ?? number, after.projection.wire ?? number];
  if (numberBefore !== numberAfter) {
    const place = { label: "the number on the wire", pointer: `/versions/${number}/wire` };
    const change = `was ${numberBefore} and is ${numberAfter}`;
    findings.report("C001", "refused", place, change, `write wire: ${numberBefore}`);
  }
  compareSurroundings(comparison);
  const defaults: Readonly<Record<string, string>> = { bitOrder: "big", trueByte: "1" };
  for (const key of ["magic", "version", "tag", "byteOrder", "bitOrder", "trueByte"] as const) {
    if (from[key] === to[key]) continue;
    const place = { label: `frame.${key}`, pointer: `/frame/${key}` };
    const usual = defaults[key] ?? "absent";
    const change = `was ${from[key] ?? usual} and is ${to[key] ?? usual}`;
    findings.report("C001", "refused", place, change, "put it back; a different frame makes it a different protocol");
  }
  const [lineBefore, line] = [from, to].map((one) => (one.line === undefined ? "absent" : canonicalJson(one.line)));
  if (lineBefore !== line) {
    const place = { label: "frame.line", pointer: "/frame/line" };
    const hint = "put it back; different escaping or delimiters make it a different protocol";
    findings.report("C001", "refused", place, `was ${lineBefore} and is ${line}`, hint);
  }
  if (from.trailing === to.trailing) return;
  const place = { label: "frame.trailing", pointer: "/frame/trailing" };
  const change = `was ${from.trailing} and is ${to.trailing}`;
  if (to.trailing === "reject") {
    const hint = "older programs may send bytes after the last field; write ignore";
    findings.report("C002", "refused", place, change, hint);
  } else {
    findings.report("C003", "note", place, `${change}; encoders send the same as before`);
  }
}

/** C001, for the fields of the header and the trailer. */
function compareSurroundings({ before, after, findings }: Comparison): void {
  const [from, to] = [before, after].map(({ projection: { frame } }) => {
    const heads = Object.entries(frame.heads ?? {}).map(([family, fields]) => [`heads/${family}`, fields] as const);
    return new Map([["head", frame.head ?? []], ...heads, ["tail", frame.tail ?? []]]);
  });
  for (const place of new Set([...(from?.keys() ?? []), ...(to?.keys() ?? [])])) {
    const [known, present] = [from?.get(place) ?? [], to?.get(place) ?? []];
    const [longer, shorter] = known.length > present.length ? [known, present] : [present, known];
    const text = (field: FieldProjection | undefined) => (field === undefined ? "absent" : fieldText(field));
    // Report only the first difference. The fields after it have merely moved.
    const index = longer.findIndex((field, position) => fieldText(field) !== text(shorter[position]));
    if (index < 0) continue;
    const name = (present[index] ?? known[index])?.name ?? "";
    const at = { label: `frame.${place.replace("/", ".")}.${name}`, pointer: `/frame/${place}/${name}` };
    const hint = "put it back; a different frame makes it a different protocol";
    findings.report("C001", "refused", at, `was ${text(known[index])} and is ${text(present[index])}`, hint);
  }
}

/** Describes a header or trailer field without its name. */
function fieldText({ name: _, type, ...more }: FieldProjection): string {
  return Object.keys(more).length === 0 ? type : `${type} ${canonicalJson(more)}`;
}

function compareFamilies(comparison: Comparison): void {
  // C075 reports that the claims family was added or removed. An author's own family with that name is compared as
  // usual.
  const familiesOf = ({ version, projection }: ProjectedVersion) =>
    version.families.filter(
      ({ name }) => !(name === claimsFamily && projection.hasCaller && changesCaller(comparison)),
    );
  const [before, after] = [familiesOf(comparison.before), familiesOf(comparison.after)];
  const added = new Set(after.filter(({ name }) => before.every((family) => family.name !== name)));
  for (const family of before) {
    let same = after.find(({ name }) => name === family.name);
    if (same === undefined) {
      const wire = familyWire(family, comparison.before);
      same = [...added].find((candidate) => familyWire(candidate, comparison.after) === wire);
      if (same !== undefined) reportRenamedFamily(comparison, family, same);
    }
    if (same !== undefined) added.delete(same);
    compareFamily(comparison, family, same ?? withoutMessages(family));
  }
  for (const family of added) compareFamily(comparison, withoutMessages(family), family);
}

function withoutMessages(family: Family): Family {
  return { ...family, frame: { kind: "sequence", parts: [] } };
}

function familyWire(family: Family, from: ProjectedVersion): string {
  return canonicalJson(messagesOf(family).map(({ tag, sequence }) => [tag, wireOfParts(sequence.parts, from)]));
}

/** A message without the parts of head and tail, which are compared once for all messages. */
function withoutFrame(sequence: SequenceStep, { projection: { frame } }: ProjectedVersion): SequenceStep {
  const surroundings = [frame.head, frame.tail, ...Object.values(frame.heads ?? {})].flatMap((fields) => fields ?? []);
  const names = new Set<string | undefined>(surroundings.map(({ name }) => name));
  return names.size === 0 ? sequence : { ...sequence, parts: sequence.parts.filter(({ name }) => !names.has(name)) };
}

function reportRenamedFamily({ findings }: Comparison, before: Family, after: Family): void {
  const place = { label: `family ${after.name}`, pointer: child("/messages", after.name) };
  const change = `is the new name of ${before.name}: the bytes are unchanged, but the names of its functions and types change`;
  findings.report("C030", "refused", place, change, renameHint(before.name));
}

function compareFamily(comparison: Comparison, before: Family, after: Family): void {
  const pointer = child("/messages", after.name);
  const group = {
    noun: "message",
    keepsUnknown: messagesOf(before).some(({ tag }) => tag === null && before.frame.type === undefined),
    place: (name: string) => ({ label: messageName(after.name, name), pointer: child(pointer, name) }),
  } as const;
  const membersOf = (family: Family, from: ProjectedVersion) =>
    messagesOf(family).map(({ tag, sequence }) => ({
      name: sequence.type?.name ?? "",
      tag: tag ?? [],
      isUnlisted: tag === null && family.frame.type === undefined,
      sequence: withoutFrame(sequence, from),
      wire: canonicalJson(wireOfParts(sequence.parts, from)),
    }));
  const [known, present] = [membersOf(before, comparison.before), membersOf(after, comparison.after)];
  for (const [from, to] of compareMembers(comparison, group, known, present)) {
    const { label, pointer: at } = group.place(to.name);
    const typeBefore = comparison.before.projection.messages[before.name]?.[from.name]?.typeName ?? from.name;
    const typeAfter = comparison.after.projection.messages[after.name]?.[to.name]?.typeName ?? to.name;
    if (from.name === to.name && typeBefore !== typeAfter) {
      const change = `had the TypeScript type ${typeBefore} and has ${typeAfter}, because of a message of that name in another family`;
      comparison.findings.report("C030", "refused", { label, pointer: at }, change, renameHint(typeBefore));
    }
    const owner = {
      place: { label, pointer: `${at}/fields` },
      lacksBefore: lacksOf(comparison.before.projection, { family: before.name, name: from.name }),
      lacksAfter: lacksOf(comparison.after.projection, { family: after.name, name: to.name }),
    };
    compareFields(comparison, owner, from.sequence, to.sequence);
  }
}

/** Rules for changes that can alter the bytes, and, with those below, the accepted values. */
const wireRules: readonly EvolutionRuleId[] = [
  "C001",
  "C010",
  "C011",
  "C013",
  "C020",
  "C021",
  "C022",
  "C040",
  "C041",
  "C044",
  "C075",
];
const acceptRules: readonly EvolutionRuleId[] = [...wireRules, "C002", "C003"];

/**
 * Refuses a difference that no rule above has reported. The digests decide whether something changed; the rules only
 * explain it.
 */
function reportUnexplained({ number, findings }: Comparison, before: VersionDigests, after: VersionDigests): void {
  const has = (rules: readonly EvolutionRuleId[]) => findings.list.some(({ rule }) => rules.includes(rule));
  const place = { label: "the schema", pointer: `/versions/${number}` };
  if (before.wire !== after.wire && !has(wireRules)) {
    findings.report("C001", "refused", place, "has a different byte layout", "put it back as it was");
  }
  if (before.accept !== after.accept && !has(acceptRules)) {
    findings.report("C002", "refused", place, "accepts different values", "put it back as it was");
  }
  if (before.source !== after.source && findings.list.length === 0) {
    findings.report("C030", "refused", place, "has different names in TypeScript", "put it back as it was");
  }
}
