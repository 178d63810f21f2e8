import { MIXED_VERSION, VERSION_PROPERTY } from "../../runtime/protocol/replicated/system-port.ts";
import { jsonText, rowShapeOf, withIsoTimes } from "../../runtime/service/machine/inspection/row-shapes.ts";
import { keyIn } from "../../runtime/wire/json/versions.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { escaped } from "../store/log-lines.ts";
import { type Column, columnsOf } from "./csv/columns.ts";
import type { CsvOptions } from "./csv/dialect.ts";
import type { RowWriter } from "./csv/write-csv.ts";
import { type ListRequest, type OpenSource, printAll, reading } from "./lists.ts";
import { shapeInVersion, type TableShape, tableShapeOf } from "./table-shape.ts";

export interface ExportOptions {
  readonly table: string;
  /** How many parts of the table's key the request has. */
  readonly keyParts: number;
  /** `undefined` for JSON lines. */
  readonly csv: CsvOptions | undefined;
  /** Whether each row says its version. */
  readonly hasVersion: boolean;
  /** Whether the table may be in the middle of its migration. */
  readonly mayBeMixed: boolean;
  readonly hasIsoTimes: boolean;
  readonly hasKeyFirst: boolean;
}

/** Prints rows, and says on standard error which version they have. */
export function exportRows(request: ListRequest, options: ExportOptions, output: CommandOutput): Promise<void> {
  const { table, csv, hasVersion, hasIsoTimes, hasKeyFirst } = options;
  return reading(request, output, async (source) => {
    const before = await versionOf(source, options);
    const shape = csv || hasIsoTimes || hasKeyFirst ? await exportedShape(source, table, before) : undefined;
    const order = shape && hasKeyFirst ? await keyFirstOrderOf(source, table, shape, before) : undefined;
    const converted = (line: string) => (shape && hasIsoTimes ? withIsoTimes(line, shape.row, shape.shapes) : line);
    if (before === undefined && hasVersion) throw new CommandError("the server does not say its version");
    const batches = await source.lines("rows", request.parameters);
    // The service has read the rows between these two requests.
    const version = await versionOf(source, options).then(
      (after) => (after === before ? after : giveUp(batches, new CommandError(CHANGED))),
      (error: unknown) => giveUp(batches, error),
    );
    if (version !== undefined) output.printError(noteOf(version, options));
    if (csv === undefined || shape === undefined) {
      const end = hasVersion ? `,"${VERSION_PROPERTY}":${JSON.stringify(version)}}` : "}";
      const textOf = (line: string) => escaped(inOrder(converted(line), order).slice(0, -1) + end);
      return printAll(batches, (lines) => lines.map(textOf).join("\n"), output);
    }
    // In the short form, rows lack the fields that were removed up to their version.
    const columns = columnsOf(shape, typeof version === "number" ? version : 0).filter(
      ({ isRemoved }) => !isRemoved || !shape.isShortForm,
    );
    if (order !== undefined) columns.sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
    const writer = await writerOf(columns, csv, hasVersion ? String(version) : undefined);
    // CSV has no escapes for control characters. A file needs them as they are, but a terminal would obey them.
    const shown = (text: string) =>
      process.stdout.isTTY ? text.replace(/^\ufeff/, "").replace(/[^\t\n]+/g, escaped) : text;
    output.print(shown(writer.header));
    await printAll(batches, (lines) => shown(writer.rows(lines.map(converted))), output);
    if (writer.warning !== undefined) output.printError(`warning: ${writer.warning}`);
  });
}

async function writerOf(columns: readonly Column[], csv: CsvOptions, version: string | undefined): Promise<RowWriter> {
  if (csv.dialect === "postgres-text") {
    const { PostgresWriter } = await import("./csv/write-postgres.ts");
    return new PostgresWriter(columns, version);
  }
  const { CsvWriter } = await import("./csv/write-csv.ts");
  return new CsvWriter(columns, csv, version);
}

/** In the short form, rows have the fields and names of their release. */
async function exportedShape(source: OpenSource, table: string, version: Version | undefined): Promise<TableShape> {
  const shape = await tableShapeOf(await source.schema(), table);
  if (!shape.isShortForm || typeof version !== "number") return shape;
  return shapeInVersion(shape, version).shape;
}

async function keyFirstOrderOf(
  source: OpenSource,
  table: string,
  { row, shapes }: TableShape,
  version: Version | undefined,
): Promise<readonly string[]> {
  const key = (await source.tables()).find(({ name }) => name === table)?.key ?? [];
  const view = typeof version === "number" ? { version } : undefined;
  const namesOf = (name: string) => {
    const field = rowShapeOf(shapes, table)?.fields.find((candidate) => candidate.name === name);
    return [name, (field && keyIn(field, view)) ?? name];
  };
  return [...new Set([...key.flatMap(namesOf), ...row.fields.map(({ name }) => name)])];
}

function inOrder(line: string, order: readonly string[] | undefined): string {
  if (order === undefined) return line;
  const entries = Object.entries(JSON.parse(line)).sort(([a], [b]) => order.indexOf(a) - order.indexOf(b));
  return jsonText(Object.fromEntries(entries));
}

type Version = number | typeof MIXED_VERSION;

/**
 * Returns the version of the exported rows. A single row can be read even during a migration, because a stalled migration
 * may need that row repaired.
 */
async function versionOf(source: OpenSource, options: ExportOptions): Promise<Version | undefined> {
  const { table, keyParts, mayBeMixed } = options;
  const version = await source.version();
  const summary = (await source.tables()).find(({ name }) => name === table);
  if (summary?.isClosed !== true) return version;
  if (mayBeMixed || keyParts === summary.key.length) return MIXED_VERSION;
  const cure = "Export it after the migration, ask for one row by its complete key, or give --mid-migration";
  throw new CommandError(`${midMigration(table)}. ${cure}`);
}

/** Ends the list, whose connection would keep the process alive. */
async function giveUp(batches: AsyncIterable<unknown> | Iterable<unknown>, error: unknown): Promise<never> {
  for await (const _ of batches) break;
  throw error;
}

function noteOf(version: Version, { table, hasVersion }: ExportOptions): string {
  if (version === MIXED_VERSION) return midMigration(table);
  const advice = hasVersion ? "" : `. Import them with --rows-version ${version}, or export them --with-version`;
  return `the rows have version ${version} of the service${advice}`;
}

function midMigration(table: string): string {
  return `${table} is in the middle of a migration, so rows may be missing or not converted yet`;
}

const CHANGED = "the service has changed its version just now: repeat the command";
