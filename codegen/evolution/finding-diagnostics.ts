import { type Diagnostic, DiagnosticSink, type Span } from "../schema/diagnostics.ts";
import type { SchemaSource } from "../schema/schema-source.ts";
import { listText } from "../schema/short/short-document.ts";
import { type Phrase, phrase, terms } from "../schema/vocabulary.ts";
import type { Finding } from "./findings.ts";

/** The text of a schema, to show places in it. */
export interface SchemaText {
  readonly text: string;
  /** The file name in diagnostics. */
  readonly file: string;
  readonly source: SchemaSource;
}

/**
 * Turns findings into diagnostics at lines of the newer schema, in the order of its text. Equal findings of several
 * versions become one.
 */
export function findingDiagnostics(
  findings: readonly Finding[],
  { text, file, source }: SchemaText,
): readonly Diagnostic[] {
  const sink = new DiagnosticSink(text, file);
  for (const [index, finding] of findings.entries()) {
    const equal = findings.filter((other) => isEqual(other, finding));
    if (findings.indexOf(equal[0] ?? finding) !== index) continue;
    const { rule, verdict, message, shortMessage, hint, pointer } = finding;
    const versions = equal.flatMap(({ version }) => (version === undefined ? [] : [version]));
    const severity = verdict === "refused" ? undefined : verdict;
    const change = { long: message, short: shortMessage };
    sink.report(rule, spanOf(source, pointer), phrase`${versionsText(versions)}${change}`, hint, severity);
  }
  return sink.diagnostics;
}

/** `version 1: `, `versions 1 and 2: `, or an empty text. */
export function versionsText(versions: readonly number[]): Phrase {
  if (versions.length === 0) return "";
  return phrase`${versions.length === 1 ? terms.version : terms.versions} ${listText(versions.map(String))}: `;
}

function isEqual(a: Finding, b: Finding): boolean {
  return a.rule === b.rule && a.verdict === b.verdict && a.message === b.message && a.pointer === b.pointer;
}

/** The characters to mark: a simple value itself, or the name of a definition. */
function spanOf(source: SchemaSource, pointer: string): Span {
  if (!source.has(pointer)) return source.key(pointer);
  return typeof source.dataAt(pointer) === "object" ? source.key(pointer) : source.value(pointer);
}
