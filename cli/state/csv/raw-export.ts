/** Recognizes the CSV that `hawser rows --csv --raw` writes. ../export-form.ts explains why. */
import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { isoTimeOf } from "../../../runtime/service/inspection/iso-times.ts";
import { areExportedColumns } from "../export-form.ts";
import type { TableShape } from "../table-shape.ts";
import type { Column } from "./columns.ts";
import type { Layout } from "./dialect.ts";
import type { Place } from "./header.ts";
import type { CsvRecord } from "./records.ts";
import { NEEDS_QUOTES } from "./spreadsheet-text.ts";

export function isRawExportHeader(header: CsvRecord, layout: Layout, table: TableShape): boolean {
  if (layout.preambleLength > 0 || layout.isPadded || layout.nullText !== undefined) return false;
  const names = header.cells.map((cell) => cell ?? "");
  if (names.at(-1) === VERSION_PROPERTY) names.pop();
  return header.line === 1 && isWrittenLikeExport(header) && areExportedColumns(names, table);
}

export function isRawExportRecord(record: CsvRecord, places: readonly Place[]): boolean {
  const { cells } = record;
  if (cells.length !== places.length || !isWrittenLikeExport(record)) return false;
  return places.every((place, at) => typeof place === "string" || !cells[at] || isExportedValue(cells[at], place));
}

function isWrittenLikeExport({ cells, quoted, hasUnixEnd }: CsvRecord): boolean {
  const needsQuotes = (cell: string) => cell.includes('"') || NEEDS_QUOTES.test(cell);
  return hasUnixEnd === true && cells.every((cell, at) => !cell || quoted.has(at) === needsQuotes(cell));
}

function isExportedValue(cell: string, { kind, shape }: Column): boolean {
  switch (kind) {
    case "text":
      return true;
    case "token":
    case "enum":
      return !cell.includes("\\");
    case "boolean":
      return cell === "true" || cell === "false";
    case "float":
      return /^(?:-?\d+(?:[.,]\d+)?(?:e[+-]\d+)?|NaN|-?Infinity)$/.test(cell);
    case "json":
      return shape.kind === "list" ? /^(?:\[|null$)/.test(cell) : !cell.startsWith("\\");
    case "integer":
    case "bigint": {
      const isInteger = /^-?\d{1,40}$/.test(cell);
      if (!shape.time?.isExportedAsText) return isInteger;
      return isInteger ? isoTimeOf(BigInt(cell), shape.time.unit) === undefined : cell.endsWith("Z");
    }
  }
}
