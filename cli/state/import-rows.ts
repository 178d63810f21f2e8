import {
  type CheckedRows,
  type TableSummary,
  VERSION_PROPERTY,
} from "../../runtime/protocol/replicated/system-port.ts";
import { lastIdAbove } from "../../runtime/protocol/shared/imported-ids.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { inputFile } from "../input-file.ts";
import { countText } from "../schema/schema-file.ts";
import { escaped } from "../store/log-lines.ts";
import { type AdminCommandLine, type AdminCommands, inBatches, RefusedLine } from "./admin-commands.ts";
import { type FileOptions, type Section, sectionsOf } from "./import-file.ts";
import { ImportPlan, type RowLine } from "./import-plan.ts";
import { served } from "./lists.ts";
import { parametersOf } from "./source.ts";
import { LineError } from "./text-lines.ts";

export interface ImportOptions extends FileOptions {
  readonly onlyNew: boolean;
  /** The JSON of the row that must be stored. */
  readonly was: string | undefined;
  /** The version that the user says the rows have. */
  readonly version: number | undefined;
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
  const file = inputFile(options.path);
  const rowImport = new Import(orders, options, { canCheck: schema !== undefined, summary }, output);
  try {
    const sections = sectionsOf(file, options, schema);
    if (options.was !== undefined) await rowImport.repair(sections, options.was, file.name);
    else for await (const section of sections) await rowImport.put(section);
  } catch (error) {
    const isRefused = error instanceof RefusedLine || error instanceof LineError;
    const column = error instanceof LineError && error.column !== undefined ? `, column ${error.column}` : "";
    const place = error instanceof LineError ? `${file.name}, line ${error.number}${column}: ` : "";
    if (isRefused) output.printError(escaped(place + error.message));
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
    if (orders.lastId !== undefined) output.printError(`context.id is moved: new ids are above ${orders.lastId}`);
  }
  output.print(`${countText(rowImport.readCount, "row")} read, ${orders.changedCount} changed`);
  return 0;
}

/** What the leader reported before the import. */
interface Target {
  /** False if the leader runs a release that can neither check rows nor move ids. */
  readonly canCheck: boolean;
  /** `undefined` if there is no such table, which the first request will say. */
  readonly summary: TableSummary | undefined;
}

class Import {
  readCount = 0;
  readonly #orders: AdminCommands;
  readonly #options: ImportOptions;
  readonly #canCheck: boolean;
  readonly #key: readonly string[];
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

  constructor(orders: AdminCommands, options: ImportOptions, { canCheck, summary }: Target, output: CommandOutput) {
    const { leader } = orders;
    if (!canCheck && options.lastId)
      throw new CommandError(`${leader.memberId} runs an earlier hawser, which cannot move context.id`);
    if (!canCheck && options.version !== undefined && options.version !== leader.version)
      throw new CommandError(`the rows have version ${options.version}, but the service has ${leader.version}`);
    this.#orders = orders;
    this.#options = options;
    this.#canCheck = canCheck;
    this.#key = summary?.key ?? [];
    this.#activeVersion = summary?.isClosed ? undefined : leader.version;
    this.#output = output;
    this.#plan = new ImportPlan(options.table, options.onlyNew);
  }

  /** The version that the rows count as, if neither they nor the user name one. */
  get assumedVersion(): number | undefined {
    return this.#options.version === undefined && !this.#hasVersions ? this.#activeVersion : undefined;
  }

  async repair(sections: AsyncIterable<Section>, was: string, fileName: string): Promise<void> {
    for await (const { lines, absent } of sections) {
      if (lines.length !== 1) throw new CommandError(`--was needs exactly one new row in ${fileName}`);
      const pair = [...lines, { name: "--was", text: was.replace(/[\r\n]/g, " ").trim() || "null" }];
      if (absent.length > 0) await this.#check(pair, absent);
      await this.#orders.send(this.#path("put", this.#options.lastId), pair);
      this.readCount = 1;
    }
  }

  async put(section: Section): Promise<void> {
    this.#hasVersions ||= section.lines.some(({ text }) => saysVersion(text));
    const lastId = this.#canCheck ? await this.#planChecked(section) : this.#planUnchecked(section);
    const groups = section.isLast ? this.#plan.blockedGroups() : [];
    for (const group of groups) await this.#checkCycle(group);
    this.readCount += section.lines.length;
    await this.#orders.sendAll(this.#path("put", lastId), [...this.#plan.takeFree(), ...groups], this.#output);
    if (section.isLast && this.#farId > (this.#orders.lastId ?? 0))
      this.#note(
        `context.id is not moved past the key ${this.#farId}, because a field of 32 bits might not hold the ids then. ` +
          `If this table takes keys from context.id, repeat the import with --last-id ${this.#farId}`,
      );
  }

  /** Returns the number that `context.id` must be above. */
  async #planChecked({ lines, absent }: Section): Promise<number> {
    const ids: number[] = [];
    let presentId = 0;
    let steps: readonly string[] = [];
    await inBatches(lines, async (batch) => {
      const { rows, lastId, earlierSteps } = await this.#check(batch, absent);
      [presentId, steps] = [lastId, earlierSteps];
      for (const [position, facts] of rows.entries()) {
        this.#plan.add(batch[position] as RowLine, facts);
        ids.push(...facts.ids);
      }
    });
    if (steps.length > 0 && this.assumedVersion !== undefined) this.#doubt(steps);
    if (this.#options.lastId !== undefined) return this.#options.lastId;
    const lastId = lastIdAbove(presentId, ids);
    for (const id of ids) if (id > lastId) this.#farId = Math.max(this.#farId, id);
    return lastId;
  }

  /**
   * Handles a file that names no version. CSV is refused. JSON lines only get a warning, because programs for earlier
   * releases import them without a version.
   */
  #doubt(steps: readonly string[]): void {
    const version = this.assumedVersion;
    const problem = `the file does not say which version its rows have, and rows from before ${steps.join(" and ")} would be wrong`;
    if (this.#options.csv === undefined)
      this.#note(`warning: ${problem}. They count as version ${version}; --rows-version has this checked`);
    else
      throw new RefusedLine(`${problem}. If they have the current version, give --rows-version ${version}`, undefined);
  }

  /** Finds at least the keys that are written in the same way twice. */
  #planUnchecked({ lines }: Section): undefined {
    const { leader } = this.#orders;
    this.#note(
      `warning: ${leader.memberId} runs an earlier hawser, which does not validate the file first and does not move context.id`,
    );
    for (const line of lines) this.#plan.add(line, { key: keyIn(line, this.#key), isStored: false, uniques: [] });
  }

  /** Refuses a cycle that is too large for one entry, before anything has changed. Small cycles are not worth the request. */
  async #checkCycle(group: readonly RowLine[]): Promise<void> {
    if (group.length < CYCLE_LINES && group.every(({ text }) => text.length < CYCLE_LINE_CHARACTERS)) return;
    try {
      await this.#check(group, []);
    } catch (error) {
      if (!(error instanceof RefusedLine) || error.line !== undefined) throw error;
      const problem = `${group.length} rows exchange unique values in a cycle, which is too large for one change`;
      throw new RefusedLine(`${problem}: first import these rows with values that no row has`, group[0]);
    }
  }

  #check(
    lines: readonly AdminCommandLine[],
    absent: readonly string[],
  ): Promise<CheckedRows & { readonly lastId: number }> {
    return this.#orders.ask(`${this.#path("check", undefined)}&absent=${absent}`, lines);
  }

  #path(action: "put" | "check", lastId: number | undefined): string {
    const { table, onlyNew, was } = this.#options;
    const version = this.#options.version ?? (was === undefined ? this.assumedVersion : undefined);
    const newer = this.#canCheck && { version: version?.toString(), "last-id": lastId?.toString() };
    return `api/rows/${action}?${parametersOf({ table, new: onlyNew, was: was !== undefined, ...newer })}`;
  }

  #note(text: string): void {
    if (!this.#notes.has(text)) this.#output.printError(text);
    this.#notes.add(text);
  }
}

function saysVersion(text: string): boolean {
  // The line is parsed to be sure, because the property's name can also occur in a map, or be written with escapes.
  return /\$|\\u0024/.test(text) && parsed(text)[VERSION_PROPERTY] !== undefined;
}

/** A line without a complete key gets a unique placeholder. */
function keyIn({ text, number }: RowLine, fields: readonly string[]): string {
  const row = parsed(text);
  const parts = fields.map((name) => row[name]);
  return parts.length === 0 || parts.includes(undefined) ? String(number) : JSON.stringify(parts);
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
