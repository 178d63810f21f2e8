import { type EvolutionRuleId, evolutionRules } from "../evolution/evolution-rules.ts";
import { type Paint, plain } from "../paint.ts";
import { type LintId, lints } from "./lint/lints.ts";
import { type RuleId, rules } from "./rules.ts";
import { shortAdvice } from "./short/translation.ts";
import { inLongForm, inShortForm, type Phrase } from "./vocabulary.ts";

/** One problem of a schema, and its place. */
export interface Diagnostic {
  readonly rule: RuleId | EvolutionRuleId | LintId;
  /** The severity. If absent, it is an error. */
  readonly severity?: "warning" | "note";
  /** The file name that was given to `loadSchema`. */
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
  /** Counted from 1, in UTF-16 code units, as in editors. */
  readonly column: number;
  /** The number of code units to mark from `column` on. At least 1, and never beyond the line. */
  readonly length: number;
  /** Describes the problem. */
  readonly message: string;
  /** Suggests a solution. */
  readonly hint?: string;
  /** The line without its line end. */
  readonly sourceLine: string;
}

/** A part of a text, in UTF-16 code units. `end` is the position after the last one. */
export interface Span {
  readonly start: number;
  readonly end: number;
  /** The imported file that contains the span. By default it is the file of the sink that the span is reported to. */
  readonly origin?: DiagnosticSink | undefined;
  /** The span is in a short-form file, so its diagnostics use the terms of the short form. */
  readonly isShortForm?: boolean;
}

/** Collects diagnostics about one text. */
export class DiagnosticSink {
  readonly #file: string;
  readonly #text: string;
  readonly #lineStarts: readonly number[];
  readonly #diagnostics: Diagnostic[] = [];
  /** The diagnostics about each imported file, in the order of the imports. */
  readonly #imported: DiagnosticSink[] = [];

  constructor(text: string, file: string) {
    this.#file = file;
    this.#text = text;
    this.#lineStarts = lineStartsOf(text);
  }

  report(
    rule: Diagnostic["rule"],
    span: Span,
    message: Phrase,
    hint?: Phrase,
    severity?: Diagnostic["severity"],
  ): void {
    const sink = span.origin === undefined ? this : this.#sinkOf(span.origin);
    if (span.isShortForm) {
      const advice = shortAdvice(rule) ?? (hint && inShortForm(hint));
      sink.#add(rule, span, inShortForm(message), advice, severity);
    } else {
      sink.#add(rule, span, inLongForm(message), hint && inLongForm(hint), severity);
    }
  }

  /** A sink for an imported file, whose diagnostics are included in this sink's diagnostics. */
  imported(text: string, file: string): DiagnosticSink {
    const sink = new DiagnosticSink(text, file);
    this.#imported.push(sink);
    return sink;
  }

  #sinkOf(origin: DiagnosticSink): DiagnosticSink {
    return this.#imported.find((sink) => sink.#file === origin.#file) ?? this.imported(origin.#text, origin.#file);
  }

  #add(rule: Diagnostic["rule"], span: Span, message: string, hint?: string, severity?: Diagnostic["severity"]): void {
    const line = this.lineOf(span.start);
    const lineStart = this.#lineStarts[line - 1] ?? 0;
    const sourceLine = this.#text
      .slice(lineStart, this.#lineStarts[line] ?? this.#text.length)
      .replace(/\r?\n$|\r$/, "");
    const column = Math.min(span.start - lineStart, sourceLine.length) + 1;
    const length = Math.max(1, Math.min(span.end - span.start, sourceLine.length - column + 1));
    const graded = severity === undefined ? { rule } : { rule, severity };
    const place = { ...graded, file: this.#file, line, column, length, message, sourceLine };
    const known = this.#diagnostics.some(
      (other) => other.rule === rule && other.line === line && other.column === column && other.message === message,
    );
    if (!known) this.#diagnostics.push(hint === undefined ? place : { ...place, hint });
  }

  /** The number of the line, counted from 1, that contains `offset`. */
  lineOf(offset: number): number {
    let low = 0;
    let high = this.#lineStarts.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if ((this.#lineStarts[middle] ?? 0) <= offset) low = middle;
      else high = middle;
    }
    return low + 1;
  }

  /** All diagnostics so far, in the order of the text, and then those of imported files. */
  get diagnostics(): readonly Diagnostic[] {
    const own = this.#diagnostics.toSorted(
      (a, b) => a.line - b.line || a.column - b.column || (a.rule < b.rule ? -1 : a.rule > b.rule ? 1 : 0),
    );
    return [...own, ...this.#imported.flatMap((sink) => sink.diagnostics)];
  }
}

/** Formats diagnostics for people, with an empty line between them and a line feed at the end. */
export function renderDiagnostics(diagnostics: readonly Diagnostic[], paint: Paint = plain): string {
  return diagnostics.map((diagnostic) => `${renderDiagnostic(diagnostic, paint)}\n`).join("\n");
}

/**
 * One diagnostic: place, rule and message, then the line with a caret below what is meant, then the hint.
 *
 *     bad.yaml:20:30 T001 type: only a field can be optional, not an element
 *        |
 *     20 |         name: "list<u16, Name?>"
 *        |                              ^ leave the ? out, or wrap the value in a struct
 */
export function renderDiagnostic(diagnostic: Diagnostic, paint: Paint = plain): string {
  const { rule, severity, file, line, column, message, hint } = diagnostic;
  const excerpt = excerptOf(diagnostic);
  const margin = " ".repeat(String(line).length);
  const style = severity === undefined ? "error" : severity === "warning" ? "warning" : "name";
  const caret = paint(style, "^".repeat(blank(excerpt.marked).length || 1));
  const graded = paint(style, severity === undefined ? rule : `${severity} ${rule}`);
  const place = paint("strong", `${file}:${line}:${column}`);
  return [
    `${place} ${graded} ${topicOf(rule)}: ${printable(message)}`,
    `${margin} |`,
    `${line} | ${printable(excerpt.before + excerpt.marked + excerpt.after)}`.trimEnd(),
    `${margin} | ${blank(excerpt.before)}${caret}${hint === undefined ? "" : ` ${printable(hint)}`}`,
  ].join("\n");
}

function topicOf(rule: Diagnostic["rule"]): string {
  const known: Readonly<Record<Diagnostic["rule"], { readonly topic: string }>> = {
    ...rules,
    ...evolutionRules,
    ...lints,
  };
  return known[rule].topic;
}

/** Longest excerpt of a source line, so that the caret stays visible. */
const excerptLengthMax = 160;

/**
 * Splits the source line into three parts, of which the middle one is marked. Cuts both ends if the line is too long.
 */
function excerptOf({ sourceLine, column, length }: Diagnostic): { before: string; marked: string; after: string } {
  let before = sourceLine.slice(0, column - 1);
  let marked = sourceLine.slice(column - 1, column - 1 + length);
  let after = sourceLine.slice(column - 1 + length);
  if (sourceLine.length > excerptLengthMax) {
    const sideMax = excerptLengthMax / 4;
    if (before.length > sideMax) before = `…${before.slice(-sideMax)}`;
    if (marked.length > 2 * sideMax) marked = marked.slice(0, 2 * sideMax);
    if (after.length > sideMax) after = `${after.slice(0, sideMax)}…`;
  }
  return { before, marked, after };
}

/** Spaces of the same width as a text on a terminal. Tabs are kept. */
function blank(text: string): string {
  return text
    .replace(/\p{Mn}/gu, "")
    .replace(/[\p{Emoji_Presentation}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\uff01-\uff60]/gu, "  ")
    .replace(/[^\t]/gu, " ");
}

/** Replaces control characters by visible ones, except for tabs, which the caret line repeats. */
function printable(text: string): string {
  return text.replace(/[^\P{Cc}\t]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    return code < 0x20 ? String.fromCodePoint(0x2400 + code) : "\ufffd";
  });
}

function lineStartsOf(text: string): number[] {
  const starts = [0];
  for (const match of text.matchAll(/\r\n|\n|\r/g)) starts.push(match.index + match[0].length);
  return starts;
}
