import { isDeepStrictEqual } from "node:util";
import type { SchemaDocument } from "../schema/document.ts";
import { documentIn } from "../schema/earlier-forms.ts";
import { child, type SchemaSource } from "../schema/schema-source.ts";
import { pointerInTables } from "../schema/table-rows.ts";
import type { Baseline, BaselineVersion } from "./baseline.ts";
import { checkAnswerFields, checkNewRequests } from "./compare-flows.ts";
import { compareIdleFields } from "./compare-idle-fields.ts";
import { compareUse } from "./compare-types.ts";
import { compareVersions } from "./compare-versions.ts";
import type { EvolutionRuleId } from "./evolution-rules.ts";
import { exampleDigests } from "./examples.ts";
import { type Finding, Findings } from "./findings.ts";
import { withFirstMembers } from "./first-members.ts";
import { compareMaxSize } from "./frame-limits.ts";
import { resolveProjection } from "./projected-version.ts";
import { projectVersion, type VersionProjection } from "./projection.ts";
import { compareSubstitutes, isService } from "./service-changes.ts";
import { checkTaken } from "./taken.ts";
import { compareUnits } from "./units.ts";

/** A schema without problems, and the positions of its parts in its text. */
export interface SchemaState {
  readonly document: SchemaDocument;
  readonly source: SchemaSource;
}

/**
 * Returns every change from a baseline to a schema with a verdict. Changes of versions come first, in order, then those
 * of the whole schema.
 */
export function compareSchemas(baseline: Baseline, current: SchemaState): readonly Finding[] {
  const findings: Finding[] = [...compareStatuses(baseline, current)];
  for (const number of versionNumbers(current.document)) {
    findings.push(...compareVersion(baseline, current, number));
  }
  const explaining: readonly EvolutionRuleId[] = ["C021", "C022", "C030"];
  const explained = findings
    .filter(({ rule, verdict }) => verdict === "refused" && explaining.includes(rule))
    .map(({ pointer }) => pointer);
  const taken = new Findings(undefined, false);
  checkTaken(baseline.taken, current.document, taken, explained);
  findings.push(...taken.list);
  return findings.length === 0 ? compareProse(baseline, current.document) : withoutEchoes(findings);
}

/** Removes notes that repeat an error or warning about another version. */
function withoutEchoes(findings: readonly Finding[]): readonly Finding[] {
  const definitionOf = ({ pointer }: Finding) => pointer.replace(/\/(tag|default|ignorable)$/, "");
  const serious = findings.filter(({ verdict }) => verdict !== "note").map(definitionOf);
  return findings.filter((finding) => finding.verdict !== "note" || !serious.includes(definitionOf(finding)));
}

/** Numbers of the declared versions, sorted. */
export function versionNumbers(document: SchemaDocument): readonly number[] {
  return Object.keys(document.versions)
    .map(Number)
    .toSorted((a, b) => a - b);
}

/** C050. */
function compareStatuses(baseline: Baseline, { document }: SchemaState): readonly Finding[] {
  return [...baseline.versions].flatMap(([number, { status }]) => {
    const findings = new Findings(number, false);
    const now = document.versions[String(number)]?.status;
    if (status === "draft" || now === "frozen" || now === "retired") return [];
    const place = { label: "it", pointer: `/versions/${number}/status` };
    const change = `was ${status} and is ${now ?? "deleted"}`;
    findings.report(
      "C050",
      "refused",
      place,
      change,
      "peers use this version: keep it frozen until none does, then make it retired",
    );
    return findings.list;
  });
}

function compareVersion(baseline: Baseline, current: SchemaState, number: number): readonly Finding[] {
  const status = current.document.versions[String(number)]?.status;
  const known = baseline.versions.get(number);
  if (status === "retired" || status === undefined) return [];
  if (known !== undefined && known.status !== "draft" && status === "frozen") {
    const findings = compareFrozen(known, current, number);
    compareMaxSize(known.maxSize, current.document, findings);
    checkNewRequests(baseline, known.projection, current.document, findings);
    return [...findings.list];
  }
  const undecided = new Findings(number, false);
  // An older schema does not show whether a frozen version is locked already, and so past this question.
  if (status === "draft" || baseline.document === undefined)
    checkAnswerFields(baseline, current.document, number, undecided);
  if (baseline.document === undefined) return undecided.list;
  const before = known?.projection ?? predecessor(baseline, current.document, number);
  if (before === undefined) return undecided.list;
  const changes = compareProjections(before, projectVersion(current.document, number), current, number, true);
  return [...undecided.list, ...changes.list];
}

function compareFrozen(known: BaselineVersion, current: SchemaState, number: number): Findings {
  const [document, projection] = [documentIn(current.document, number), projectVersion(current.document, number)];
  let findings = compareProjections(known.projection, projection, current, number, false);
  if (projection.otherTags !== undefined && known.projection.otherTags === undefined) {
    // Either the references to other versions are new, or an earlier release wrote the lock and left their tags out.
    const without = projectVersion(current.document, number, { hasOtherTags: false });
    const others = compareProjections(known.projection, without, current, number, false);
    if (others.list.length < findings.list.length) findings = others;
  }
  compareIdleFields(known, current.document, number, findings);
  const isSame = findings.list.every(({ rule }) => keepsExamples.includes(rule));
  if (isSame) compareExamples(known, current.document, number, findings);
  compareUnits(known.units, document, projection, findings);
  compareSubstitutes(known.projection, projection, findings);
  return findings;
}

/** After one of these changes, a different example can be the only valid one. */
const keepsExamples: readonly EvolutionRuleId[] = ["C003", "C013", "C030", "C031", "C032", "C042", "C043", "C060"];

/**
 * The version that a new version is compared with: its predecessor, taken from the baseline if present there, else from the
 * new schema.
 */
function predecessor(baseline: Baseline, document: SchemaDocument, number: number): VersionProjection | undefined {
  if (document.versions[String(number - 1)] === undefined) return undefined;
  return baseline.versions.get(number - 1)?.projection ?? projectVersion(document, number - 1);
}

function compareProjections(
  before: VersionProjection,
  after: VersionProjection,
  { document, source }: SchemaState,
  number: number,
  isDraft: boolean,
): Findings {
  const findings = new Findings(number, isDraft);
  // This is the usual case for a frozen version, and saves lowering both sides.
  if (JSON.stringify(before) === JSON.stringify(after)) return findings;
  compareVersions({
    number,
    before: resolveProjection(before),
    after: resolveProjection(after),
    findings,
    isDraft,
    isService: isService(document),
    comparedTypes: new Set(),
    compareUse,
    draftVersion: versionNumbers(document).findLast((one) => document.versions[String(one)]?.status === "draft"),
    // The author declares a row's message by declaring its table.
    isDeclared: (pointer) => source.has(pointer) || source.has(pointerInTables(pointer)),
  });
  return findings;
}

/** C052: examples may be added, but existing ones must stay. This includes the examples of renamed messages. */
function compareExamples(before: BaselineVersion, document: SchemaDocument, number: number, findings: Findings): void {
  const after = exampleDigests(document, number);
  let inOldOrder: typeof after | undefined;
  const names = Object.keys(after).map((name) => name.split(".", 2).join("."));
  for (const [name, digest] of Object.entries(before.examples)) {
    const [owner = "", member = "", example] = name.split(".");
    if (after[name] === digest || !names.includes(`${owner}.${member}`)) continue;
    // Reordered values or cases, and a new message that others can contain, change the examples that are derived from them.
    // But the old vectors stay valid.
    inOldOrder ??= exampleDigests(
      withFirstMembers(document, before.projection, before.firstTags),
      number,
      before.projection,
    );
    if (inOldOrder[name] === digest) continue;
    // Names of types begin with a capital letter, those of families do not.
    const isCase = /^[A-Z]/.test(owner);
    const pointer = isCase
      ? child(`${child("/types", owner)}/cases`, member)
      : child(child("/messages", owner), member);
    const place = {
      label: `example ${name}`,
      pointer: example === undefined ? pointer : child(`${pointer}/examples`, example),
    };
    const change = after[name] === undefined ? "is deleted, and is a test vector" : "changed, and is a test vector";
    const hint = "put it back, and add the new one under examples; or allow it with --allow C052 --because TEXT";
    findings.report("C052", "refused", place, change, hint);
  }
}

/** C061: the schema changed, but the protocol did not. */
function compareProse({ document }: Baseline, current: SchemaDocument): readonly Finding[] {
  if (document === undefined || isDeepStrictEqual(document, current)) return [];
  const findings = new Findings(undefined, false);
  const place = { label: "the schema", pointer: "/doc" };
  findings.report("C061", "note", place, "changed in its docs, units, deprecations, examples or limits only");
  return findings.list;
}
