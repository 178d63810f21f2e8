import { IMPORTED_ID_MAX } from "../../runtime/protocol/shared/imported-ids.ts";
import { type Command, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { AdminCommands, RefusedLine } from "./admin-commands.ts";
import { type CsvOptions, DELIMITERS, DIALECTS } from "./csv/dialect.ts";
import { exportRows } from "./export-rows.ts";
import { type ImportOptions, importRows } from "./import-rows.ts";
import { TIME_UNITS } from "./import-times.ts";
import { printList } from "./lists.ts";
import { parametersOf, refuseOptions, sourceIn, stateOptions, stateUsage } from "./source.ts";
import { DATE_ORDERS } from "./time-texts.ts";

export const rowsCommand: Command = discreet({
  name: "rows",
  summary: "print, export, import, repair or delete the rows of a service",
  usage: `Prints the tables of a service with their sizes, or the rows of one, as JSON lines or CSV. The first parts of a key
select the rows that begin with them. Write -- before a part that begins with a dash.

Usage:
  hawser rows SOURCE [TABLE[.INDEX] [PART...]] [--from KEY] [--to KEY] [--after KEY] [--reverse] [--limit COUNT]
  hawser rows SOURCE [TABLE...] --sqlite FILE [--at TIME|ENTRY] [--server PROGRAM]
  hawser rows URL... TABLE --put [FILE] [--csv] [--new | --was ROW]
  hawser rows URL... TABLE PART... --delete

Options:
  --from KEY          the lowest key to print: one part, or several as an array in JSON
  --to KEY            the highest key to print
  --after KEY         continues a list after this key
  --reverse           begins with the highest key
  --with-version      adds "$version" to each row, so that an import in another version converts or refuses it
  --mid-migration     prints a table in the middle of its migration, although only some rows are converted
  --iso-times         prints times like 2026-01-31T09:30:00.000Z
  --key-first         prints the fields of the key before the others
  --put               adds or replaces the rows of FILE or standard input. It checks a whole file before it changes
                      a row, and moves context.id past the imported keys. An import is safe to repeat
  --new               leaves a row as it is if its key exists
  --in-order          applies each line in turn, so that a later line replaces an earlier one with its key
  --was ROW           puts one row, and only if the stored one is still this JSON
  --rows-version N    the version of the service whose values the rows have, whatever their "$version" says
  --last-id ID        moves context.id above this number instead of the keys. 0 leaves it as it is
  --encoding NAME     the encoding of a file without a byte order mark, such as windows-1252. Default: UTF-8
  --time-unit UNIT    what the file's numbers for times count: s, ms, us, ns, or a spreadsheet's days in UTC
  --date-order ORDER  reads dates that are not ISO 8601: dmy for 15.02.2026, mdy for 02/15/2026, ymd for 2026/02/15
  --utc               reads dates and times without an offset as UTC
  --truncate-times    drops the digits of a time that its field cannot hold, such as microseconds
  --fill FIELD=VALUE  gives every row this value for a field that the file lacks. Give it once for each
  --delete            deletes the row with this complete key
  --csv               prints or reads CSV, with a column "$version". A FILE that ends in .csv or .tsv needs no --csv
  --delimiter CHAR    a comma, a semicolon, | or tab. Default: a comma, or the one in the file's header
  --decimal CHAR      the decimal mark: a point or a comma. An import needs it for a number such as 1,234
                      between semicolons or tabs, and for a decimal comma between commas
  --skip-column NAME  leaves this column of a CSV file out. Give it once for each
  --raw               CSV for programs: no byte order mark, no "$version", no apostrophes against spreadsheets
  --dialect NAME      who wrote the file, or will read it: spreadsheet, raw, or postgres-text for PostgreSQL's COPY
  --null TEXT         reads raw CSV in which TEXT stands for no value, such as '\\N' or NULL
  --escape-text       prints CSV with escapes for the texts that a spreadsheet would still change, such as a CRLF
  --sqlite FILE       writes all tables, or the named ones, into a SQLite file as of one entry.
                      SOURCE can then also be an archive, whose key is in HAWSER_BACKUP_KEY or HAWSER_BACKUP_KEY_FILE
  --server PROGRAM    for an archive: the service's program, which applies the entries after the last snapshot
  --at TIME|ENTRY     for an archive: an earlier state. With --accept-end and --chain NAME, as in hawser restore
${stateUsage}

Besides what an export writes, an import of CSV reads:
  integers  001234, 1 234 or 1,234.00, but not 1.23E+18, which a spreadsheet has rounded
  floats    1.5E-07, NaN, Infinity, and 1,5 unless commas separate the cells
  booleans  TRUE, 1, yes, and such words of other languages
  times     ISO 8601 with an offset, such as 2026-01-31 10:30+01, or a number in the field's unit
  enums     in_progress or In Progress for InProgress, and former names
  bytes     hexadecimal digits, also after \\x
  lists     JSON, like maps, records and unions, or {a,"b c"}
An empty cell is no value in an optional field, and an empty text in a required text. Elsewhere it is refused.
An optional text that is empty is written as ' for spreadsheets, and as "" with --raw.

Exit codes: 0 done; 1 a row was refused, or there was none to delete; 2 the command could not run, or was cut off.

Examples:
  hawser rows http://127.0.0.1:7001 invoices.byCustomer acme
  hawser rows shop.backup customers --with-version > customers.jsonl
  hawser rows http://127.0.0.1:7001 customers --csv > customers.csv
  hawser rows http://127.0.0.1:7001 customers --put customers.csv
  hawser rows http://127.0.0.1:7001 --sqlite shop.db`,

  async run(args, output) {
    const { values, positionals } = parseOptions("rows", args, { ...stateOptions, ...OPTIONS });
    const [source, operands] = sourceIn("rows", positionals);
    if (values.sqlite !== undefined) {
      refuseOptions("rows", values, NOT_WITH_SQLITE, "with --sqlite");
      if (values.sqlite === "" || values.sqlite === "-") throw usageError("rows", "--sqlite needs the path of a file");
      const { exportSqlite } = await import("./sqlite/export-sqlite.ts");
      await exportSqlite({ source, values, path: values.sqlite, tables: operands }, output);
      return 0;
    }
    refuseOptions("rows", values, ["at", "accept-end", "chain", "server"], "without --sqlite");
    const [place, ...parts] = operands;
    if (!values.put) refuseOptions("rows", values, IMPORT_OPTIONS, "without --put");
    if (place === undefined) {
      refuseOptions("rows", values, [...EXPORT_OPTIONS, ...CSV_OPTIONS, "put", "delete"], "without a table");
      await printList({ command: "rows", source, values, name: "tables", parameters: parametersOf({}) }, output);
      return 0;
    }
    const [, table = "", index] = /^([^.]*)(?:\.(.*))?$/s.exec(place) ?? [];
    if (!values.put && !values.delete) {
      const [from, to, after] = [values.from, values.to, values.after].map(keyOf);
      const prefix = parts.length === 0 ? undefined : JSON.stringify(parts);
      const parameters = parametersOf({ table, index, prefix, from, to, after, reverse: values.reverse });
      const csv = exportedCsvOf(values);
      const hasVersion = values["with-version"] === true || (csv !== undefined && !csv.isRaw);
      const keyParts = index === undefined ? parts.length : 0;
      const options = {
        table,
        keyParts,
        csv,
        hasVersion,
        mayBeMixed: values["mid-migration"] === true,
        hasIsoTimes: values["iso-times"] === true,
        hasKeyFirst: values["key-first"] === true,
      };
      await exportRows({ command: "rows", source, values, name: "rows", parameters }, options, output);
      return 0;
    }
    refuseOptions("rows", values, [...EXPORT_OPTIONS, ...(values.put ? ["delete"] : CSV_OPTIONS)], "in this change");
    if (values.was !== undefined) refuseOptions("rows", values, ["new", "in-order"], "with --was");
    if (index !== undefined) throw usageError("rows", "a change needs a table, not an index");
    if (values.put ? parts.length > 1 : parts.length === 0)
      throw usageError("rows", values.put ? "--put reads one file" : "--delete needs the key of a row");
    const options = values.put ? importOptionsOf(values, table, parts[0] ?? "-") : undefined;
    const orders = await AdminCommands.open("rows", source, values);
    if (options !== undefined) return importRows(orders, options, output);
    return deleteRow(orders, `api/rows/delete?${parametersOf({ table })}`, parts, output);
  },
});

function keyOf(text: string | undefined): string | undefined {
  return text === undefined || text.startsWith("[") ? text : JSON.stringify([text]);
}

async function deleteRow(orders: AdminCommands, path: string, key: readonly string[], output: CommandOutput) {
  try {
    await orders.send(path, [{ name: "the key", text: JSON.stringify(key) }]);
  } catch (error) {
    if (!(error instanceof RefusedLine)) throw error;
    output.printError(error.message);
    return 1;
  }
  if (orders.changedCount === 0) output.printError("no row has this key");
  else output.print("1 row deleted");
  return orders.changedCount === 0 ? 1 : 0;
}

function exportedCsvOf(values: Values): CsvOptions | undefined {
  const csv = csvOptionsOf(values, values.csv === true || values.dialect !== undefined);
  if (csv?.dialect === undefined || csv.dialect === "spreadsheet") return csv;
  const fixed = csv.dialect === "postgres-text" ? ["delimiter", "decimal", "iso-times"] : [];
  refuseOptions("rows", values, ["escape-text", ...fixed], `with --dialect ${csv.dialect}`);
  return { ...csv, isRaw: true };
}

function csvOptionsOf(values: Values, isCsv: boolean): CsvOptions | undefined {
  if (!isCsv)
    return void refuseOptions(
      "rows",
      values,
      ["raw", "delimiter", "decimal", "skip-column", "dialect", "null", "escape-text"],
      "without --csv",
    );
  const { decimal, raw } = values;
  const delimiter = values.delimiter === "tab" || values.delimiter === "\\t" ? "\t" : values.delimiter;
  if (delimiter !== undefined && !DELIMITERS.includes(delimiter))
    throw usageError("rows", "--delimiter must be a comma, a semicolon, | or tab");
  if (decimal !== undefined && decimal !== "." && decimal !== ",")
    throw usageError("rows", "--decimal must be a point or a comma");
  const dialect = choiceOf("dialect", values.dialect, DIALECTS);
  if (dialect !== undefined && dialect !== "raw") refuseOptions("rows", values, ["null"], `with --dialect ${dialect}`);
  if (raw) refuseOptions("rows", values, ["escape-text"], "with --raw");
  if (dialect === "spreadsheet") refuseOptions("rows", values, ["raw"], "with --dialect spreadsheet");
  return {
    delimiter,
    decimal,
    isRaw: raw || values.null !== undefined,
    nullText: values.null,
    dialect,
    skipped: values["skip-column"],
    escapesText: values["escape-text"],
  };
}

function choiceOf<Choice extends string>(
  option: string,
  given: string | undefined,
  choices: readonly Choice[],
): Choice | undefined {
  const choice = choices.find((name) => name === given);
  if (choice !== given) throw usageError("rows", `--${option} must be one of ${choices.join(", ")}`);
  return choice;
}

function importOptionsOf(values: Values, table: string, path: string): ImportOptions {
  const { encoding, was } = values;
  const whole = (name: "rows-version" | "last-id", min: number, max: number) => {
    const text = values[name];
    if (text === undefined) return undefined;
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw usageError("rows", `--${name} must be a whole number from ${min} to ${max}`);
  };
  try {
    new TextDecoder(encoding);
  } catch (cause) {
    throw usageError("rows", `--encoding is "${encoding}", it must be a name such as windows-1252`, { cause });
  }
  return {
    table,
    path,
    was,
    encoding,
    fills: values.fill,
    csv: csvOptionsOf(values, values.csv === true || values.dialect !== undefined || /\.[ct]sv$/i.test(path)),
    times: {
      unit: choiceOf("time-unit", values["time-unit"], [...TIME_UNITS, "days"]),
      dateOrder: choiceOf("date-order", values["date-order"], DATE_ORDERS),
      isUtc: values.utc,
      truncates: values["truncate-times"],
    },
    onlyNew: values.new === true,
    isInOrder: values["in-order"] === true,
    version: whole("rows-version", 1, 2 ** 32 - 1),
    lastId: whole("last-id", 0, IMPORTED_ID_MAX),
  };
}

type Values = ReturnType<typeof parseOptions<typeof OPTIONS>>["values"];

const EXPORT_OPTIONS = [
  "from",
  "to",
  "after",
  "reverse",
  "limit",
  "with-version",
  "mid-migration",
  "iso-times",
  "key-first",
  "escape-text",
];
const IMPORT_OPTIONS = [
  "new",
  "was",
  "rows-version",
  "last-id",
  "encoding",
  "skip-column",
  "in-order",
  "time-unit",
  "utc",
  "truncate-times",
  "date-order",
  "fill",
  "null",
];
const CSV_OPTIONS = ["csv", "raw", "delimiter", "decimal", "dialect"];
const NOT_WITH_SQLITE = [...EXPORT_OPTIONS, ...IMPORT_OPTIONS, ...CSV_OPTIONS, "put", "delete", "as"];

const OPTIONS = {
  sqlite: { type: "string" },
  server: { type: "string" },
  at: { type: "string" },
  "accept-end": { type: "boolean" },
  chain: { type: "string" },
  from: { type: "string" },
  to: { type: "string" },
  after: { type: "string" },
  reverse: { type: "boolean" },
  "with-version": { type: "boolean" },
  "mid-migration": { type: "boolean" },
  "iso-times": { type: "boolean" },
  "key-first": { type: "boolean" },
  "escape-text": { type: "boolean" },
  put: { type: "boolean" },
  new: { type: "boolean" },
  was: { type: "string" },
  "rows-version": { type: "string" },
  "last-id": { type: "string" },
  encoding: { type: "string" },
  "in-order": { type: "boolean" },
  "time-unit": { type: "string" },
  "date-order": { type: "string" },
  fill: { type: "string", multiple: true },
  utc: { type: "boolean" },
  "truncate-times": { type: "boolean" },
  dialect: { type: "string" },
  null: { type: "string" },
  delete: { type: "boolean" },
  csv: { type: "boolean" },
  raw: { type: "boolean" },
  delimiter: { type: "string" },
  decimal: { type: "string" },
  "skip-column": { type: "string", multiple: true },
} as const;
