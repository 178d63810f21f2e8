import { fstatSync, statSync } from "node:fs";
import { limits } from "../../runtime/operations/admin/limits.ts";
import { CommandError } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { BATCH_LINES } from "./admin-commands.ts";
import type { CsvOptions } from "./csv/dialect.ts";
import { type FilledFields, withFilledFields } from "./filled-fields.ts";
import { importedRow } from "./import-json.ts";
import type { TimeOptions, TimeRules } from "./import-times.ts";
import type { TableShape } from "./table-shape.ts";
import { decoded, LineError, linesOf, type Report, type TextLine } from "./text-lines.ts";
import { ValueError } from "./value-error.ts";

export interface FileOptions {
  readonly table: string;
  /** `-` is standard input. */
  readonly path: string;
  readonly encoding: string | undefined;
  /** `undefined` for JSON lines. */
  readonly csv: CsvOptions | undefined;
  readonly times: TimeOptions;
  /** The version that the user says the rows have. */
  readonly version?: number | undefined;
}

export interface FileContext {
  /** `undefined` only for JSON lines, if the service does not report the table's types. */
  readonly shape: TableShape | undefined;
  readonly filled?: FilledFields | undefined;
  /** The version that the rows must have. */
  readonly version: number;
  readonly warn: (text: string) => void;
  readonly note: (text: string) => void;
  readonly report: Report;
}

/** Some consecutive rows of a file, as the JSON that the service takes. */
export interface RowBatch {
  readonly rows: readonly TextLine[];
  /** The fields that a CSV file has no column for. */
  readonly absent: readonly string[];
  /** Whether to import the rows so far without waiting for more, because a pipe of JSON lines may never end. */
  readonly isDue?: boolean;
}

/** Leaves out the rows whose problems it reports. Throws `LineError` if it cannot go on, or a CommandError. */
export function batchesOf(file: InputFile, options: FileOptions, context: FileContext): AsyncIterable<RowBatch> {
  return options.csv === undefined ? jsonBatches(file, options, context) : csvBatches(file, options, context);
}

async function* csvBatches(file: InputFile, options: FileOptions, context: FileContext): AsyncGenerator<RowBatch> {
  const { path, encoding, csv, times } = options;
  const size = fileSizeOf(path) ?? 0;
  if (size > CSV_BYTES_MAX) throw tooLarge(file, String(size));
  const { columnsOf } = await import("./csv/columns.ts");
  const { readCsv } = await import("./csv/read-csv.ts");
  const { shape, version, filled, warn, note, report } = context;
  const versionOf = (marked: number | undefined) => options.version ?? marked ?? version;
  const pieces = decoded(limited(file), encoding, report);
  yield* readCsv(pieces, columnsOf(shape as TableShape, version), {
    ...csv,
    times,
    versionOf,
    filled,
    warn,
    note,
    report,
  });
}

async function* limited(file: InputFile): AsyncGenerator<Uint8Array> {
  let byteCount = 0;
  for await (const chunk of file.chunks) {
    byteCount += chunk.length;
    if (byteCount > CSV_BYTES_MAX) throw tooLarge(file, `at least ${byteCount}`);
    yield chunk;
  }
}

function tooLarge({ name }: InputFile, size: string): CommandError {
  return new CommandError(`${name} has ${size} bytes, the limit for CSV is ${CSV_BYTES_MAX}: split it`);
}

async function* jsonBatches(file: InputFile, options: FileOptions, context: FileContext): AsyncGenerator<RowBatch> {
  const { path, encoding, times } = options;
  const { shape, filled, warn } = context;
  const isPipe = fileSizeOf(path) === undefined;
  // An export of JSON lines tells its user to import it with --rows-version.
  const rules: TimeRules = { ...times, isExport: options.version !== undefined, warn };
  const jsonOf = (text: string): string => {
    if (!text.startsWith("{") || text === "{")
      throw new ValueError("each line must be one complete object: jq -c writes such lines. For CSV, give --csv");
    if (shape === undefined) return text;
    return importedRow(filled ? withFilledFields(text, filled, shape) : text, shape, rules);
  };
  let hasProblem = false;
  const report: Report = (problem) => {
    hasProblem = true;
    context.report(problem);
  };
  let count = 0;
  for await (const lines of linesOf(decoded(file.chunks, encoding, report), limits.adminOrderBytesMax)) {
    const rows: TextLine[] = [];
    for (const { number, text: line } of lines) {
      // `trim` also removes byte order marks, of which joined files have several.
      const text = line.trim();
      if (text === "") continue;
      try {
        rows.push({ number, text: jsonOf(text) });
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        report(new LineError(number, error.message));
      }
      count += 1;
      if (isPipe && count % BATCH_LINES === 0) yield { rows: rows.splice(0), absent: [], isDue: true };
    }
    yield { rows, absent: [], isDue: isPipe && hasProblem };
  }
}

/** `undefined` unless the input is a regular file. */
function fileSizeOf(path: string): number | undefined {
  try {
    const status = path === "-" ? fstatSync(0) : statSync(path);
    return status.isFile() ? status.size : undefined;
  } catch {
    // Reading reports the reason.
    return undefined;
  }
}

/** No row of CSV is imported before its end, so an endless pipe would fill the disk. */
const CSV_BYTES_MAX = 500 * 1024 * 1024;
