/** Refuses the cells whose value depends on the dialect, unless the user or the header has stated it. */
import { shown, ValueError } from "../value-error.ts";
import type { Column } from "./columns.ts";
import { NULL_OPTION } from "./dialect.ts";
import { hasOnlyCopyEscapes } from "./postgres.ts";
import { NEEDS_QUOTES, unprotect } from "./spreadsheet-text.ts";

/** What is not stated about a file. */
export interface OpenQuestions {
  /** Whether it is a spreadsheet's or raw. */
  readonly mayBeRaw: boolean;
  /** Whether it is in the text format of PostgreSQL's `COPY`. */
  readonly mayBeCopyText: boolean;
  /** Whether `""` differs from an empty cell. It does not in a file that quotes everything, even its header. */
  readonly mayQuoteEmptyText: boolean;
}

/** Throws `ValueError`. */
export function refuseAmbiguous(cell: string, isQuoted: boolean, column: Column, open: OpenQuestions): void {
  const isText = column.kind === "text";
  if (open.mayBeCopyText && hasOnlyCopyEscapes(cell)) {
    if (!isQuoted && cell === "\\N") throw copyTextError("\\N is NULL", open);
    if (!isQuoted && cell.includes("\\")) throw copyTextError("the backslashes mean something else", open);
    if (isQuoted && isText && !cell.includes('"') && !NEEDS_QUOTES.test(cell))
      throw copyTextError("the quotes mean something else", open);
  }
  if (!open.mayBeRaw) return;
  if (!isQuoted && cell === "\\N")
    throw new ValueError(`\\N may stand for NULL: give ${NULL_OPTION} if it does. If it is a text, ${RAW_ADVICE}`);
  if (isText && isQuoted && cell === "" && column.empty !== "text" && open.mayQuoteEmptyText)
    throw new ValueError(`"" can be an empty text or no value: ${RAW_ADVICE}`);
  if (isText && unprotect(cell) !== cell)
    throw new ValueError(`the apostrophe of ${shown(cell)} can be data: ${RAW_ADVICE}`);
}

function copyTextError(problem: string, { mayBeRaw }: OpenQuestions): ValueError {
  const otherwise = mayBeRaw ? "for a database's CSV, or --dialect spreadsheet" : "for any other";
  const advice = `give --dialect postgres-text for such a file, or --dialect raw ${otherwise}`;
  return new ValueError(`${problem} in the text format of PostgreSQL's COPY: ${advice}`);
}

const RAW_ADVICE = "give --raw if a database or a script has written the file, or else --dialect spreadsheet";
