import { MIXED_VERSION, VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { type Deciders, defaultOf, withConstants } from "../../../runtime/wire/json/deciders.ts";
import type { FilledFields } from "../filled-fields.ts";
import { folded } from "../import-json.ts";
import type { TimeOptions } from "../import-times.ts";
import { LineError, type Report, type TextLine } from "../text-lines.ts";
import { shown, ValueError } from "../value-error.ts";
import { type OpenQuestions, refuseAmbiguous } from "./ambiguous-cells.ts";
import { type CellRules, EMPTY_CELL, jsonOfCell, jsonOfEscaped } from "./cells.ts";
import { type Column, columnIn } from "./columns.ts";
import type { CsvOptions, Layout } from "./dialect.ts";
import { fillAdvice, namesOf, type Place, placesOf } from "./header.ts";
import type { CsvRecord } from "./records.ts";
import { ESCAPED_COLUMN } from "./spreadsheet-text.ts";

export interface RowOptions extends CsvOptions {
  readonly times?: TimeOptions | undefined;
  readonly filled?: FilledFields | undefined;
  /** The version of a row, given the one in its own cell. */
  readonly versionOf?: (marked: number | undefined) => number;
  readonly warn: (text: string) => void;
  readonly report: Report;
}

export interface FileFacts {
  readonly layout: Layout;
  /** Whether the file begins with a byte order mark. */
  readonly hasMark: boolean;
  /** Whether its header ends with CR or CRLF. */
  readonly hasReturns: boolean;
}

/** Turns records into the JSON of rows. Only the options and the header say what a cell means. */
export class RowReader {
  /** The fields that have no column. */
  readonly absent: readonly string[];
  readonly hasRequiredColumns: boolean;
  readonly #places: readonly Place[];
  /** The folded names of the header and of all fields. */
  readonly #names: ReadonlySet<string>;
  readonly #firstName: string | undefined;
  readonly #rules: CellRules;
  readonly #open: OpenQuestions;
  readonly #versionOf: RowOptions["versionOf"];
  /** The properties that all rows get. */
  readonly #shared: readonly string[];
  readonly #conditional: readonly Column[];

  /** Reports the problems of the header. */
  constructor(header: CsvRecord, columns: readonly Column[], facts: FileFacts, options: RowOptions) {
    const { filled = new Map<string, string>(), skipped = [], report } = options;
    if (header.problem !== undefined) report(header.problem);
    const places = placesOf(header, columns, { skipped, filled: [...filled.keys()], report });
    const absent = columns.filter((column) => !places.includes(column) && !filled.has(column.name));
    const missing = absent.filter(({ mayBeLeftOut }) => !mayBeLeftOut).map(({ name }) => name);
    if (missing.length > 0)
      report(new LineError(header.line, `no column is named ${missing.join(" or ")}. ${fillAdvice(missing)}`));
    this.absent = absent.map(({ name }) => name);
    this.hasRequiredColumns = missing.length === 0;
    this.#places = places;
    this.#names = new Set([...valuesIn(header.cells), ...columns.flatMap(namesOf)].map(folded).filter(Boolean));
    this.#firstName = header.cells[0] || undefined;
    this.#rules = rulesOf(header, places, facts, options);
    this.#open = openQuestionsOf(header, places, facts, options);
    this.#versionOf = options.versionOf;
    const nulls = absent.filter(({ empty }) => empty === "null").map(({ name }) => [name, "null"]);
    this.#shared = [...filled, ...nulls].map(([name, json]) => `"${name}":${json}`);
    this.#conditional = columns.filter((column) => column.empty === "conditional" && places.includes(column));
  }

  /** Returns `undefined` after it has reported all problems of the record. */
  read(record: CsvRecord, report: Report): TextLine | undefined {
    const { line, cells } = record;
    const places = this.#places;
    const problem = this.#problemOfJoining(record) ?? record.problem ?? this.#problemOfRow(record);
    if (problem !== undefined) return void report(problem);
    const escaped = cells[places.indexOf(ESCAPED_COLUMN)]?.split(/[\s']/);
    const [, marked] = VERSION_CELL.exec(cells[places.indexOf(VERSION_PROPERTY)]?.trim() ?? "") ?? [];
    const version = this.#versionOf?.(marked === undefined ? undefined : Number(marked));
    const properties: string[] = [];
    let isValid = true;
    const refuse = (at: number, text: string) => {
      isValid = false;
      report(new LineError(line, text, `${at + 1} (${namesOf(places[at] as Place)[0]})`));
    };
    for (const at of places.keys()) {
      try {
        const property = this.#propertyOf(record, at, version, escaped);
        if (property !== undefined) properties.push(property);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        refuse(at, error.message);
      }
    }
    if (!isValid) return undefined;
    const text = `{${[...properties, ...this.#shared]}}`;
    for (const column of this.#conditional)
      if (getsDefault(column, JSON.parse(text))) refuse(places.indexOf(column), EMPTY_CELL);
    return isValid ? { number: line, text } : undefined;
  }

  /** Joined files have several headers, perhaps with other columns. The rows of an export have a version instead. */
  #problemOfJoining({ line, cells }: CsvRecord): LineError | undefined {
    if (VERSION_CELL.test(cells[this.#places.indexOf(VERSION_PROPERTY)] ?? "")) return undefined;
    const values = valuesIn(cells);
    const names = values.map(folded).filter((name) => this.#names.has(name));
    const count = names.length > 1 ? new Set(names).size : names.length;
    const refusal = (problem: string, cure: string) =>
      new LineError(line, `the line ${problem}, as in joined files: split the file there. If it is a row, ${cure}`);
    if (count > 1 && 2 * count > values.length)
      return refusal("repeats the names of columns", "import that as JSON lines");
    if (this.#rules.isRaw) return undefined;
    if (count > 0 && (values.length === 1 || (cells[0] ?? "") === this.#firstName))
      return refusal("repeats the name of a column", "give --raw");
    const hasMark = this.#open.mayBeRaw && values.some((cell) => cell.includes("\ufeff"));
    return hasMark ? refusal("has a byte order mark", "give --dialect spreadsheet") : undefined;
  }

  /** After such a problem the cells may be in the wrong columns, so their own problems would mislead. */
  #problemOfRow({ line, cells }: CsvRecord): LineError | undefined {
    const places = this.#places;
    if (cells.length < places.length) {
      const problem = `the row ends after ${cells.length} of ${places.length} cells`;
      return new LineError(line, `${problem}: add the others, or remove it if it is a note`, String(cells.length + 1));
    }
    const stray = cells.findIndex((cell, at) => (places[at] ?? "unnamed") === "unnamed" && cell?.trim());
    if (stray < 0) return undefined;
    const problem = `${shown(cells[stray] as string)} is in a column without a name`;
    return new LineError(line, `${problem}. A cell that contains the delimiter needs quotes`, String(stray + 1));
  }

  #propertyOf(
    { cells, quoted }: CsvRecord,
    at: number,
    version: number | undefined,
    escaped: readonly string[] | undefined,
  ): string | undefined {
    const place = this.#places[at] as Place;
    const cell = cells[at];
    if (place === VERSION_PROPERTY && cell?.trim()) return `"${place}":${versionJson(cell.trim())}`;
    if (typeof place === "string") return undefined;
    if (cell !== undefined && escaped?.some((name) => namesOf(place).includes(name)))
      return `"${place.name}":${jsonOfEscaped(cell)}`;
    refuseAmbiguous(cell ?? "", quoted.has(at), place, this.#open);
    const json = jsonOfCell(cell?.trim() ? place : columnIn(version, place), cell, this.#rules);
    return json === undefined ? undefined : `"${place.name}":${json}`;
  }
}

export function valuesIn(cells: CsvRecord["cells"]): readonly string[] {
  return cells.filter((cell): cell is string => Boolean(cell?.trim()));
}

/** Every release has marked its export for spreadsheets in these two ways. A raw export has no byte order mark. */
function isExport(places: readonly Place[], { hasMark }: FileFacts): boolean {
  return hasMark && places.includes(VERSION_PROPERTY);
}

function rulesOf(header: CsvRecord, places: readonly Place[], facts: FileFacts, options: RowOptions): CellRules {
  const { dialect, delimiter } = facts.layout;
  const { decimal, times, warn } = options;
  const isRaw = dialect !== "spreadsheet";
  const ofDialect = dialect === "postgres-text" ? ({ mark: ".", source: "PostgreSQL" } as const) : undefined;
  // A spreadsheet may have turned a date into a number, so only an export with its own line ends is trusted with any time.
  const hasOwnTimes = isRaw ? places.includes(VERSION_PROPERTY) : isExport(places, facts) && !facts.hasReturns;
  return {
    isRaw,
    hasCommas: delimiter === "," && header.cells.length > 1,
    isExport: isExport(places, facts),
    decimal: decimal === undefined ? ofDialect : { mark: decimal, source: "--decimal" },
    times: { ...times, warn, isExport: hasOwnTimes },
  };
}

function openQuestionsOf(
  header: CsvRecord,
  places: readonly Place[],
  facts: FileFacts,
  { dialect, isRaw }: RowOptions,
): OpenQuestions {
  const isStated = dialect !== undefined || (isRaw ? places.includes(VERSION_PROPERTY) : isExport(places, facts));
  const hasPlainNames = header.quoted.size === 0;
  const hasCopyDelimiter = /[\t|]/.test(facts.layout.delimiter) || header.cells.length === 1;
  return {
    mayBeRaw: !isStated && !isRaw,
    mayBeCopyText: !isStated && hasPlainNames && hasCopyDelimiter,
    mayQuoteEmptyText: hasPlainNames,
  };
}

function versionJson(cell: string): string {
  if (cell === MIXED_VERSION) return JSON.stringify(cell);
  const [, digits] = VERSION_CELL.exec(cell) ?? [];
  if (digits === undefined) throw new ValueError(`${shown(cell)} is not a version: write a whole number, or nothing`);
  return digits;
}

/** Whether the service would fill in the default of a field with `when`, because the row's other fields demand a value. */
function getsDefault({ name, table }: Column, row: Readonly<Record<string, unknown>>): boolean {
  let deciders: Deciders = withConstants(table.row, undefined);
  for (const field of table.row.fields) {
    if (field.name === name) return !Object.hasOwn(row, name) && defaultOf(field, deciders) !== undefined;
    deciders = { name: field.name, value: row[field.name], outer: deciders };
  }
  return false;
}

const VERSION_CELL = /^'?\+?0*(\d{1,10})(?:[.,]0+)?$/;
