import { type Diagnostic, DiagnosticSink } from "../diagnostics.ts";
import type { SchemaValue } from "../document.ts";
import { reportsOtherFormat } from "../other-formats.ts";
import { readSchemaSource } from "../schema-source.ts";
import { commentsOf } from "./comments.ts";
import { inKeyOrder, type SchemaPath } from "./key-order.ts";
import { printTree } from "./print-tree.ts";
import { readSourceTree } from "./source-tree.ts";

/** The text in its canonical layout, or the reasons why it cannot be read. */
export type FormatResult =
  { readonly ok: true; readonly text: string } | { readonly ok: false; readonly diagnostics: readonly Diagnostic[] };

/**
 * Formats a schema: two spaces for each level, a fixed order of keys in definitions, lines of up to 120 columns, and
 * quotes around docs in braces. Values in braces stay there if they fit.
 *
 * Comments, values and the order of names are kept. The result is checked, and FormatError is thrown rather than returning a
 * text with another meaning.
 *
 * The text must be YAML as schemas use it, but need not be a valid schema. `file` names it in diagnostics.
 */
export function formatSchema(text: string, file: string): FormatResult {
  const before = text.replaceAll(/\r\n?/g, "\n");
  const sink = new DiagnosticSink(before, file);
  const source = reportsOtherFormat(file, sink) ? undefined : readSchemaSource(before, sink);
  const { diagnostics } = sink;
  if (source === undefined || diagnostics.length > 0) return { ok: false, diagnostics };
  const after = printTree(readSourceTree(before), source.has("/service") && !source.has("/protocol"));
  requireSame(source.data, before, after, file);
  return { ok: true, text: after };
}

/** The formatter has a bug: its result does not mean the same as the schema. */
export class FormatError extends Error {
  override readonly name = "FormatError";
}

function requireSame(data: SchemaValue, before: string, after: string, file: string): void {
  const sink = new DiagnosticSink(after, file);
  const again = readSchemaSource(after, sink);
  if (again === undefined || canonicalText(again.data) !== canonicalText(data)) {
    throw new FormatError(`the formatted text of ${file} would change its meaning`);
  }
  const lost = missing(texts(before), texts(after));
  if (lost !== undefined) throw new FormatError(`the formatted text of ${file} would not have the comment "${lost}"`);
}

function texts(text: string): string[] {
  return commentsOf(text).map((comment) => comment.text);
}

/** Finds a text in `wanted` that `present` lacks. A repeated text must be present the same number of times. */
function missing(wanted: readonly string[], present: readonly string[]): string | undefined {
  const left = [...present];
  return wanted.find((text) => {
    const index = left.indexOf(text);
    if (index >= 0) left.splice(index, 1);
    return index < 0;
  });
}

/** Equal for two schemas that differ only in the order of keys in definitions. */
function canonicalText(value: SchemaValue, path: SchemaPath = []): string {
  if (typeof value === "bigint") return `${value}n`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  const entries = Object.entries(value);
  const ordered = Array.isArray(value) ? entries : inKeyOrder(path, entries, ([key]) => key);
  return `{${ordered.map(([key, entry]) => `${JSON.stringify(key)}:${canonicalText(entry, [...path, key])}`).join()}}`;
}
