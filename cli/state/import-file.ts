import { fstatSync, statSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { limits } from "../../runtime/admin/limits.ts";
import { CommandError } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { BATCH_LINES } from "./admin-commands.ts";
import type { CsvOptions } from "./csv/read-csv.ts";
import type { RowLine } from "./import-plan.ts";
import { inUtf8, LineError, LineSplitter, type TextLine, wholeText } from "./text-lines.ts";

export interface FileOptions {
  readonly table: string;
  /** `-` is standard input. */
  readonly path: string;
  readonly encoding: string | undefined;
  /** `undefined` for JSON lines. */
  readonly csv: CsvOptions | undefined;
}

/** Rows that are checked together before one of them is put. */
export interface Section {
  readonly lines: readonly RowLine[];
  /** The fields that a CSV file has no column for. */
  readonly absent: readonly string[];
  readonly isLast: boolean;
}

/** A file is one section. A pipe of JSON lines may never end, so it has one for each batch. Throws `LineError`. */
export async function* sectionsOf(
  file: InputFile,
  { table, path, encoding, csv }: FileOptions,
  schema: string | undefined,
): AsyncGenerator<Section> {
  const chunks = encoding === undefined ? file.chunks : inUtf8(file.chunks, encoding);
  const rowOf = (line: TextLine) => new FileLine(file.name, line);
  if (csv !== undefined) {
    const [{ columnsOf }, { readCsv }] = await Promise.all([import("./csv/columns.ts"), import("./csv/read-csv.ts")]);
    const columns = await columnsOf(schema, table);
    const bytes = await buffer(chunks);
    if (bytes.length > CSV_BYTES_MAX)
      throw new CommandError(`${file.name} has ${bytes.length} bytes, the limit for CSV is ${CSV_BYTES_MAX}: split it`);
    const { rows, absent } = readCsv(wholeText(bytes), columns, csv);
    return yield { lines: rows.map(rowOf), absent, isLast: true };
  }
  let lines: RowLine[] = [];
  let isPipe: boolean | undefined;
  for await (const line of jsonLines(chunks)) {
    isPipe ??= !(path === "-" ? fstatSync(0) : statSync(path)).isFile();
    if (lines.push(rowOf(line)) < BATCH_LINES || !isPipe) continue;
    yield { lines, absent: [], isLast: false };
    lines = [];
  }
  yield { lines, absent: [], isLast: true };
}

/** A line of a file. Its name is built on demand, because a file can have millions of lines. */
class FileLine implements RowLine {
  readonly number: number;
  readonly text: string;
  readonly #file: string;

  constructor(file: string, { number, text }: TextLine) {
    this.number = number;
    this.text = text;
    this.#file = file;
  }

  get name(): string {
    return `${this.#file}, line ${this.number}`;
  }
}

async function* jsonLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<TextLine> {
  const splitter = new LineSplitter(limits.adminOrderBytesMax);
  const checked = (line: TextLine) => {
    if (line.text.startsWith("{") && line.text !== "{") return line;
    const cure = /^[[{]/.test(line.text) ? "jq -c writes such lines" : "for CSV, give --csv";
    throw new LineError(line.number, `each line must be one complete object; ${cure}`);
  };
  for await (const chunk of chunks) for (const line of splitter.push(chunk)) yield checked(line);
  for (const line of splitter.end()) yield checked(line);
}

/** The text must fit into one string of V8. */
const CSV_BYTES_MAX = 500 * 1024 * 1024;
