import { escapeMarkdown, phraseText } from "../emit/manual/markdown/markdown-text.ts";
import { prosePhrase } from "../emit/manual/prose.ts";
import type { SchemaSource } from "../schema/schema-source.ts";
import { inLongForm } from "../schema/vocabulary.ts";
import { schemaBaseline } from "./baseline.ts";
import { compareSchemas, type SchemaState, versionNumbers } from "./compare-schemas.ts";
import { evolutionRules } from "./evolution-rules.ts";
import { findingDiagnostics, type SchemaText } from "./finding-diagnostics.ts";
import type { Finding, Verdict } from "./findings.ts";
import { resolveProjection } from "./projected-version.ts";
import { projectVersion } from "./projection.ts";
import { digestsOf } from "./views.ts";

/** The difference between two states of a schema in Markdown, for the description of a pull request. */
export function markdownReport(before: SchemaState & SchemaText, after: SchemaState & SchemaText): string {
  const findings = compareSchemas(schemaBaseline(before.document), after);
  const { protocol } = after.document;
  const sections = [
    `## ${protocol}: ${summary(findings)}`,
    `From \`${before.file}\` to \`${after.file}\`.`,
    versionTable(before, after, findings),
    ...section("Refused", "refused", findings, after),
    ...section("Warnings", "warning", findings, after),
    ...releaseNotes(findings, after),
  ];
  return sections.join("\n\n");
}

function summary(findings: readonly Finding[]): string {
  const refused = findings.filter(({ verdict }) => verdict === "refused").length;
  if (refused === 1) return "1 change breaks a promise";
  if (refused > 1) return `${refused} changes break a promise`;
  if (findings.some(changesMeaning)) return "numbers change their meaning";
  return findings.length === 0 ? "nothing changes" : "compatible";
}

/** Whether a change alters the meaning: peers still read each other's bytes, but misunderstand them. */
function changesMeaning({ rule }: Finding): boolean {
  return rule === "C045";
}

function versionTable(before: SchemaState, after: SchemaState, findings: readonly Finding[]): string {
  const rows = [...new Set([...versionNumbers(before.document), ...versionNumbers(after.document)])].map((number) => {
    const from = before.document.versions[String(number)]?.status;
    const to = after.document.versions[String(number)]?.status;
    const status = from === to ? `${to}` : `${from ?? "(none)"} → ${to ?? "(none)"}`;
    const cells = [`${number}`, status, ...digestCells(before, after, number), verdictText(number, findings)];
    return `| ${cells.join(" | ")} |`;
  });
  const head = "| version | status | bytes | values taken | TypeScript | verdict |";
  return [head, "| --- | --- | --- | --- | --- | --- |", ...rows].join("\n");
}

function digestCells(before: SchemaState, after: SchemaState, number: number): string[] {
  const [from, to] = [before, after].map(({ document }) =>
    document.versions[String(number)] === undefined
      ? undefined
      : digestsOf(resolveProjection(projectVersion(document, number))),
  );
  return (["wire", "accept", "source"] as const).map((key) => {
    if (from === undefined || to === undefined) return from === undefined ? "new" : "gone";
    return from[key] === to[key] ? "same" : "changed";
  });
}

function verdictText(number: number, findings: readonly Finding[]): string {
  const own = findings.filter(({ version }) => version === number);
  const verdicts = own.map(({ verdict }) => verdict);
  if (verdicts.includes("refused")) return "**refused**";
  if (own.some(changesMeaning)) return "**other meaning**";
  return verdicts.includes("warning") ? "compatible, with warnings" : "compatible";
}

function section(title: string, verdict: Verdict, findings: readonly Finding[], after: SchemaText): string[] {
  const items = findings
    .filter((finding) => finding.verdict === verdict)
    .map((finding) => {
      const [diagnostic] = findingDiagnostics([finding], after);
      const hint = finding.hint === undefined ? "" : ` ${sentence(inLongForm(finding.hint))}`;
      const { rule, message } = finding;
      return `- **${rule}** ${evolutionRules[rule].topic}, line ${diagnostic?.line}: ${versionText(finding)}${sentence(message)}${hint}`;
    });
  return items.length === 0 ? [] : [`### ${title}`, items.join("\n")];
}

function versionText({ version }: Finding): string {
  return version === undefined ? "" : `version ${version}: `;
}

/** Release notes: the changes by version, with the first sentence of each doc. */
function releaseNotes(findings: readonly Finding[], { document, source }: SchemaState): string[] {
  const notes = findings.filter(({ verdict }) => verdict === "note");
  const versions = [undefined, ...versionNumbers(document)];
  const parts = versions.flatMap((number) => {
    const items = notes
      .filter(({ version }) => version === number)
      .map((note) => `- ${sentence(note.message)}${docText(note, source)} (${note.rule})`);
    if (items.length === 0) return [];
    const title = number === undefined ? [] : [`Version ${number} (${document.versions[String(number)]?.status}):`];
    return [...title, items.join("\n")];
  });
  return parts.length === 0 ? [] : ["### Release notes", ...parts];
}

/** The doc of something new; empty for other changes. */
function docText({ rule, pointer }: Finding, source: SchemaSource): string {
  if (rule !== "C010" && rule !== "C011") return "";
  const doc = source.dataAt(`${pointer}/doc`);
  return typeof doc === "string" ? ` ${phraseText(prosePhrase(firstSentence(doc)))}` : "";
}

function firstSentence(doc: string): string {
  let sentence = "";
  for (const { segment } of sentences.segment(doc.trim().replaceAll(/\s+/g, " "))) {
    sentence += segment;
    if (!abbreviationAtEnd.test(sentence)) break;
  }
  return sentence.trimEnd();
}

const sentences = new Intl.Segmenter("en", { granularity: "sentence" });
/** A capital letter after one of these abbreviations does not begin a sentence. */
const abbreviationAtEnd = /\b(?:(?:[a-z]\.)+[a-z]|cf|vs|resp|approx|incl|dr|mr|mrs|prof)\. $/i;

/** Adds a full stop, and a capital letter if the text begins with an ordinary word. */
function sentence(text: string): string {
  const isName = /^[a-z]*\.?[A-Z]|^[a-z]+\./.test(text);
  const first = isName ? text.charAt(0) : text.charAt(0).toUpperCase();
  return escapeMarkdown(`${first}${text.slice(1)}${/[.!?]$/.test(text) ? "" : "."}`);
}
