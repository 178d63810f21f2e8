import type { LineDefinition } from "../schema/document.ts";
import { everyNumber, numbersOf } from "./conditions.ts";
import type { Line } from "./model.ts";

/** Lowers a validated `frame.line`. Ranges are expanded into bytes, sorted and without duplicates. */
export function lowerLine({ escaping, escaped = [], delimiter = [] }: LineDefinition): Line {
  if (escaping === undefined) return { kind: "delimiter", bytes: delimiter };
  if (escaping !== "hdlc") return { kind: escaping };
  const bytes = escaped.flatMap((entry) => numbersOf(entry) ?? []).flatMap(everyNumber);
  return { kind: "hdlc", escaped: [...new Set(bytes)].sort((a, b) => a - b) };
}

/** The canonical form of a `frame.line`, which is the same for all equivalent spellings. */
export function canonicalLine(definition: LineDefinition): CanonicalLine {
  const line = lowerLine(definition);
  if (line.kind === "delimiter") return { delimiter: line.bytes };
  return { escaping: line.kind, ...(line.kind === "hdlc" && line.escaped.length > 0 && { escaped: line.escaped }) };
}

export type CanonicalLine =
  | { readonly delimiter: readonly number[] }
  | { readonly escaping: "slip" | "hdlc" | "cobs"; readonly escaped?: readonly number[] };
