import { type RowFacts, type TableSummary, VERSION_PROPERTY } from "../../runtime/protocol/replicated/system-port.ts";
import { lastIdAbove } from "../../runtime/protocol/shared/imported-ids.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { inputFile } from "../input-file.ts";
import { withProgress } from "../progress.ts";
import { countText } from "../schema/schema-file.ts";
import { escaped } from "../store/log-lines.ts";
import { type AdminCommandLine, type AdminCommands, inBatches, RefusedLine } from "./admin-commands.ts";
import { filledFieldsOf } from "./filled-fields.ts";
import { type CheckAnswer, ImportCheck, REFUSALS_MAX } from "./import-check.ts";
import { batchesOf, type FileOptions, type RowBatch } from "./import-file.ts";
import { importedRow } from "./import-json.ts";
import { ImportPlan, type RowLine } from "./import-plan.ts";
import { ImportProblems } from "./import-problems.ts";
import { served } from "./lists.ts";
import { MissingFields } from "./missing-fields.ts";
import { parametersOf } from "./source.ts";
import { SpooledRows } from "./spooled-rows.ts";
import { type TableShape, tableShapeOf } from "./table-shape.ts";
import { ValueError } from "./value-error.ts";

export interface ImportOptions extends FileOptions {
  /** The values of `--fill`, each as `FIELD=VALUE`. */
  readonly fills?: readonly string[] | undefined;
  readonly onlyNew: boolean;
  /** Whether to apply each line in turn, without looking for conflicts between lines. */
  readonly isInOrder: boolean;
  /** The JSON of the row that must be stored. */
  readonly was: string | undefined;
  /** Where the user wants `context.id`. */
  readonly lastId: number | undefined;
}

/** Puts the rows of a file, after the leader has checked all of them. */
export async function importRows(
  orders: AdminCommands,
  options: ImportOptions,
  output: CommandOutput,
): Promise<ExitCode> {
  const service = served(orders.leader);
  const schema = await service.schema();
  const summary = (await service.tables()).find(({ name }) => name === options.table);
  const needsShape = (options.csv ?? options.fills) !== undefined || Object.values(options.times).some(Boolean);
  const shape = needsShape || summary ? await tableShapeOf(schema, options.table) : undefined;
  const file = inputFile(options.path);
  const rowImport = new Import(orders, options, { summary, shape }, file.name, output);
  const rowsVersion = options.version ?? orders.leader.version ?? 1;
  try {
    const note = (text: string) => rowImport.note(text);
    const warn = (text: string) => note(`warning: ${text}`);
    const context = { version: rowsVersion, note, warn, report: rowImport.problems.report };
    const filled = shape && options.fills && filledFieldsOf(options.fills, { ...context, shape }, options.times);
    const batches = batchesOf(file, options, { ...context, shape, filled });
    if (options.was !== undefined) await rowImport.repair(batches, storedRowIn(options.was, shape));
    else
      await withProgress(
        output,
        () => rowImport.progress,
        () => rowImport.put(batches),
      );
  } catch (error) {
    const isRefused = error instanceof RefusedLine || error instanceof RefusedFile;
    for (const text of rowImport.problemTexts()) output.printError(escaped(text));
    if (error instanceof RefusedLine) output.printError(escaped(error.message));
    if (options.was === undefined && (isRefused || orders.doneCount > 0)) {
      const done = orders.doneCount === 0 ? "No row is" : `${orders.doneCount} of the rows are`;
      const next = isRefused ? ". Fix the cause, and" : " for sure. You can";
      // An upgrade may be what interrupted the import, and the same rows would then replace converted ones.
      const version = orders.doneCount > 0 && (orders.leader.newestVersion ?? 1) > 1 && rowImport.assumedVersion;
      const checked = version ? `, with --rows-version ${version} in case the service was upgraded meanwhile` : "";
      output.printError(`${done} imported${next} repeat the whole import${checked}.`);
    }
    if (isRefused) return 1;
    throw error;
  } finally {
    file.close();
    rowImport.close();
    if (orders.lastId !== undefined) output.printError(`context.id is moved: new ids are above ${orders.lastId}`);
  }
  output.print(`${countText(rowImport.readCount, "row")} read, ${orders.changedCount} changed`);
  return 0;
}

/** The row of `--was`. It comes from an export, so the options for the file's times do not apply to it. */
function storedRowIn(was: string, shape: TableShape | undefined): AdminCommandLine {
  const line = { name: "--was", text: was.replace(/[\r\n]/g, " ").trim() || "null" };
  try {
    return shape ? { ...line, text: importedRow(line.text, shape, { isExport: true, warn() {} }) } : line;
  } catch (error) {
    throw error instanceof ValueError ? new RefusedLine(error.message, line) : error;
  }
}

/** Ends an import whose problems are all collected. */
class RefusedFile extends Error {}

/** Each row is read, then checked, then put. All rows of a file finish one step before the next step starts. */
class Import {
  readCount = 0;
  readonly problems = new ImportProblems();
  #checkedCount = 0;
  readonly #fileName: string;
  readonly #unchecked: SpooledRows;
  /** The checked rows that wait for no other row. */
  readonly #ready: SpooledRows;
  readonly #check: ImportCheck;
  readonly #orders: AdminCommands;
  readonly #options: ImportOptions;
  /**
   * The version assumed for rows that name none, even if an upgrade happens during the import. It is `undefined` during a
   * migration.
   */
  readonly #activeVersion: number | undefined;
  readonly #output: CommandOutput;
  readonly #plan: ImportPlan;
  readonly #notes = new Set<string>();
  /** The greatest number in a key that `context.id` was not moved past. */
  #farId = 0;
  #hasVersions = false;

  constructor(
    orders: AdminCommands,
    options: ImportOptions,
    /** Both are `undefined` if there is no such table, which the first request will say. */
    { summary, shape }: { readonly summary: TableSummary | undefined; readonly shape: TableShape | undefined },
    fileName: string,
    output: CommandOutput,
  ) {
    const { leader } = orders;
    this.#orders = orders;
    this.#options = options;
    this.#activeVersion = summary?.isClosed ? undefined : leader.version;
    this.#output = output;
    this.#fileName = fileName;
    this.#unchecked = new SpooledRows(fileName);
    this.#ready = new SpooledRows(fileName);
    this.#plan = new ImportPlan(options.table, options.onlyNew);
    this.#check = new ImportCheck({
      ask: (lines, absent) => this.#ask(lines, absent),
      missing: shape && new MissingFields(shape, leader.version ?? 1),
      report: this.problems.report,
    });
  }

  /** The version that the rows count as, if neither they nor the user name one. */
  get assumedVersion(): number | undefined {
    return this.#options.version === undefined && !this.#hasVersions ? this.#activeVersion : undefined;
  }

  get progress(): string {
    const { doneCount, changedCount } = this.#orders;
    if (doneCount > 0) return `${doneCount} done, ${changedCount} changed`;
    return this.readCount === 0 ? `reading ${this.#fileName}` : `${this.readCount} read, ${this.#checkedCount} checked`;
  }

  problemTexts(): readonly string[] {
    const texts = this.problems.texts(this.#fileName);
    const { stopLine } = this.#check;
    if (stopLine === undefined) return texts;
    return [...texts, `The service has refused ${REFUSALS_MAX} rows, so it has checked none from line ${stopLine} on.`];
  }

  async repair(batches: AsyncIterable<RowBatch>, was: AdminCommandLine): Promise<void> {
    for await (const batch of this.#readable(batches)) {
      this.#add(batch);
      if (this.readCount > 1 || batch.isDue) break;
    }
    if (!this.problems.isEmpty) throw new RefusedFile();
    const [row] = this.#unchecked;
    if (row === undefined || this.readCount > 1)
      throw new CommandError(`--was needs exactly one new row in ${this.#fileName}`);
    const absent = this.#check.absentIn(row);
    if (absent.length > 0) await this.#ask([row, was], absent);
    await this.#orders.send(this.#path("put", this.#options.lastId), [row, was]);
  }

  async put(batches: AsyncIterable<RowBatch>): Promise<void> {
    for await (const batch of this.#readable(batches)) {
      this.#add(batch);
      if (batch.isDue) await this.#checkAndPut(false);
    }
    await this.#checkAndPut(true);
    if (this.#farId > (this.#orders.lastId ?? 0))
      this.note(
        `context.id is not moved past the key ${this.#farId}, because a field of 32 bits might not hold the ids then. ` +
          `If this table takes keys from context.id, repeat the import with --last-id ${this.#farId}`,
      );
  }

  /** Prints each text once. */
  note(text: string): void {
    if (!this.#notes.has(text)) this.#output.printError(escaped(text));
    this.#notes.add(text);
  }

  close(): void {
    this.#unchecked.clear();
    this.#ready.clear();
  }

  /** The rows before a problem that ends the reading are still checked. */
  async *#readable(batches: AsyncIterable<RowBatch>): AsyncGenerator<RowBatch> {
    try {
      yield* batches;
    } catch (error) {
      this.problems.caught(error);
    }
  }

  #add({ rows, absent }: RowBatch): void {
    this.#hasVersions ||= rows.some(({ text }) => saysVersion(text));
    this.#unchecked.append(rows);
    this.#check.absentColumns = absent;
    this.readCount += rows.length;
  }

  async #checkAndPut(isLast: boolean): Promise<void> {
    const lastId = await this.#planChecked();
    this.#unchecked.clear();
    // A row that waits for another one may be freed by a later line, so the blocked rows are sent only at the end.
    const groups = isLast && this.#check.stopLine === undefined ? this.#plan.blockedGroups(this.problems.report) : [];
    if (!this.problems.isEmpty) throw new RefusedFile();
    for (const group of groups) await this.#checkCycle(group);
    const path = this.#path("put", lastId);
    await inBatches(concatenated(this.#ready, groups), (batch) => this.#orders.send(path, batch));
    this.#ready.clear();
  }

  #schedule(batch: readonly RowLine[], facts: readonly RowFacts[]): void {
    const { isInOrder } = this.#options;
    for (const [position, line] of isInOrder ? [] : batch.entries()) {
      try {
        this.#plan.add(line, facts[position] as RowFacts);
      } catch (error) {
        this.problems.caught(error);
      }
    }
    this.#ready.append(isInOrder ? batch : this.#plan.takeFree());
    this.#checkedCount += batch.length;
  }

  /** Returns the number that `context.id` must be above. */
  async #planChecked(): Promise<number> {
    const ids: number[] = [];
    let presentId = 0;
    let steps: readonly string[] = [];
    await this.#check.check(this.#unchecked, (batch, { rows, lastId, earlierSteps }) => {
      presentId = lastId;
      steps = earlierSteps;
      this.#schedule(batch, rows);
      for (const facts of rows) ids.push(...facts.ids);
    });
    if (steps.length > 0 && this.assumedVersion !== undefined) throw unknownVersion(steps, this.assumedVersion);
    if (this.#options.lastId !== undefined) return this.#options.lastId;
    const lastId = lastIdAbove(presentId, ids);
    for (const id of ids) if (id > lastId) this.#farId = Math.max(this.#farId, id);
    return lastId;
  }

  /** Refuses a cycle that is too large for one entry, before anything has changed. Small cycles are not worth the request. */
  async #checkCycle(group: readonly RowLine[]): Promise<void> {
    if (group.length < CYCLE_LINES && group.every(({ text }) => text.length < CYCLE_LINE_CHARACTERS)) return;
    try {
      await this.#ask(group, []);
    } catch (error) {
      if (!(error instanceof RefusedLine) || error.line !== undefined) throw error;
      const problem = `${group.length} rows exchange unique values in a cycle, which is too large for one change`;
      throw new RefusedLine(`${problem}: first import these rows with values that no row has`, group[0]);
    }
  }

  #ask(lines: readonly AdminCommandLine[], absent: readonly string[]): Promise<CheckAnswer> {
    return this.#orders.ask(`${this.#path("check", undefined)}&absent=${absent}`, lines);
  }

  #path(action: "put" | "check", lastId: number | undefined): string {
    const { table, onlyNew, was, isInOrder } = this.#options;
    const version = this.#options.version ?? (was === undefined ? this.assumedVersion : undefined);
    const parameters = parametersOf({
      table,
      new: onlyNew,
      was: was !== undefined,
      version: version?.toString(),
      "last-id": lastId?.toString(),
      "in-order": isInOrder && action === "put",
    });
    return `api/rows/${action}?${parameters}`;
  }
}

function* concatenated(
  rows: Iterable<RowLine>,
  groups: Iterable<readonly RowLine[]>,
): Generator<RowLine | readonly RowLine[]> {
  yield* rows;
  yield* groups;
}

function saysVersion(text: string): boolean {
  // The line is parsed to be sure, because the property's name can also occur in a map, or be written with escapes.
  return /\$|\\u0024/.test(text) && parsed(text)[VERSION_PROPERTY] !== undefined;
}

function unknownVersion(steps: readonly string[], activeVersion: number): RefusedLine {
  const problem = `the file does not say which version its rows have, and rows from before ${steps.join(" and ")} would be wrong`;
  return new RefusedLine(
    `${problem}. If they have the current version, give --rows-version ${activeVersion}`,
    undefined,
  );
}

/** The server says what is wrong with a line that is not JSON. */
function parsed(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

const CYCLE_LINES = 32;
const CYCLE_LINE_CHARACTERS = 2_000;
