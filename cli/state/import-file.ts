import { fstatSync, statSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { limits } from "../../runtime/admin/limits.ts";
import { CommandError } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { BATCH_LINES } from "./admin-commands.ts";
import type { CsvOptions } from "./csv/dialect.ts";
import { type FilledFields, withFilledFields } from "./filled-fields.ts";
import { importedRow } from "./import-json.ts";
import type { TimeOptions, TimeRules } from "./import-times.ts";
import { Spool } from "./spool.ts";
import type { TableShape } from "./table-shape.ts";
import { decoded, inUtf8, LineError, LineSplitter, type TextLine } from "./text-lines.ts";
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
}

/** Some consecutive rows of a file, as the JSON that the service takes. */
export interface RowBatch {
  readonly rows: readonly TextLine[];
  /** The fields that a CSV file has no column for. */
  readonly absent: readonly string[];
  /** Whether to import the rows so far without waiting for more, because a pipe of JSON lines may never end. */
  readonly isDue?: boolean;
}

/** Throws `LineError`, or a CommandError. */
export function batchesOf(file: InputFile, options: FileOptions, context: FileContext): AsyncIterable<RowBatch> {
  return options.csv === undefined ? jsonBatches(file, options, context) : csvBatches(file, options, context);
}

async function* csvBatches(file: InputFile, options: FileOptions, context: FileContext): AsyncGenerator<RowBatch> {
  const { path, encoding, csv, times } = options;
  const size = fileSizeOf(path) ?? 0;
  if (size > CSV_BYTES_MAX) throw tooLarge(file, String(size));
  const { columnsOf } = await import("./csv/columns.ts");
  const { readCsv } = await import("./csv/read-csv.ts");
  const { RECORD_LENGTH_MAX } = await import("./csv/records.ts");
  const columns = columnsOf(context.shape as TableShape, context.version);
  const chunks = encoding === undefined ? limited(file) : inUtf8(limited(file), encoding);
  const versionOf = (marked: number | undefined) => options.version ?? marked ?? context.version;
  // CSV is read twice. A pipe does not allow that, and a file could change in between.
  const copy = new Spool<string>();
  try {
    for await (const text of decoded(chunks, RECORD_LENGTH_MAX)) copy.append(text);
    for (const batch of readCsv(copy, columns, {
      ...csv,
      times,
      versionOf,
      filled: context.filled,
      warn: context.warn,
    })) {
      yield batch;
      // Lets the timer of the progress run.
      await setImmediate();
    }
  } finally {
    copy.close();
  }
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

async function* jsonBatches(
  file: InputFile,
  options: FileOptions,
  { shape, filled, warn }: FileContext,
): AsyncGenerator<RowBatch> {
  const { path, encoding, times } = options;
  const isPipe = fileSizeOf(path) === undefined;
  const splitter = new LineSplitter(limits.adminOrderBytesMax);
  // An export of JSON lines tells its user to import it with --rows-version.
  const rules: TimeRules = { ...times, isExport: options.version !== undefined, warn, confirmedFields: new Set() };
  const rowOf = ({ number, text }: TextLine): TextLine => {
    if (!text.startsWith("{") || text === "{") {
      const cure = /^[[{]/.test(text) ? "jq -c writes such lines" : "for CSV, give --csv";
      throw new LineError(number, `each line must be one complete object; ${cure}`);
    }
    try {
      if (shape === undefined) return { number, text };
      return { number, text: importedRow(filled ? withFilledFields(text, filled, shape) : text, shape, rules) };
    } catch (error) {
      throw error instanceof ValueError ? new LineError(number, error.message) : error;
    }
  };
  let count = 0;
  for await (const chunk of encoding === undefined ? file.chunks : inUtf8(file.chunks, encoding)) {
    const rows: TextLine[] = [];
    for (const line of splitter.push(chunk)) {
      rows.push(rowOf(line));
      count += 1;
      if (isPipe && count % BATCH_LINES === 0) yield { rows: rows.splice(0), absent: [], isDue: true };
    }
    yield { rows, absent: [] };
  }
  yield { rows: Array.from(splitter.end(), rowOf), absent: [] };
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
