/**
 * Compares all rows before and after an upgrade. The earlier rows wait in files, because a second state in the heap could
 * fail an upgrade that would pass.
 */
import { appendFileSync, createReadStream, mkdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Inspection, RowSelection } from "../../../protocol/replicated/system-port.ts";
import { RowExamples } from "./row-examples.ts";

/** A row's key and the row itself, in the JSON of an export. */
type RowLine = readonly [key: string, row: string];

export class RowComparison {
  /** Whether the state had tables, and no row in them. */
  wasEmpty = false;
  readonly #directory: string;
  readonly #inspect: () => Inspection | undefined;
  #failure: { readonly error: unknown } | undefined;

  /** `inspect` returns `undefined` unless the state machine is a service. */
  constructor(directory: string, inspect: () => Inspection | undefined) {
    this.#directory = directory;
    this.#inspect = inspect;
  }

  /** Never throws, so that the upgrade can give its own reason for a row that this code cannot read. */
  recordBefore(): void {
    const inspection = this.#inspect();
    if (inspection === undefined) return;
    try {
      mkdirSync(this.#directory);
      for (const [position, { name }] of inspection.tables().entries())
        writeLines(this.#fileOf(position), rowLines(inspection, name));
      this.wasEmpty = inspection.tables().length > 0 && inspection.tables().every(({ rows }) => rows === 0);
    } catch (error) {
      this.#failure = { error };
    }
  }

  /** The lines that say what has happened to each table since `recordBefore`. */
  async *report(): AsyncGenerator<string> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const inspection = this.#inspect();
    if (inspection === undefined) return;
    for (const [position, { name }] of inspection.tables().entries()) {
      const { kept, changed, added, deleted } = await compare(inspection, name, readLines(this.#fileOf(position)));
      const [before, after] = [kept + changed.count + deleted.count, kept + changed.count + added.count];
      const changes = `${changed.count} changed, ${added.count} added, ${deleted.count} deleted`;
      yield `${name}: ${before} ${before === 1 ? "row" : "rows"} before, ${after} after; ${changes}`;
      for (const examples of [changed, added, deleted]) yield* examples.lines();
    }
  }

  /** Names of tables may differ only in their case, which some file systems ignore. */
  #fileOf(position: number): string {
    return join(this.#directory, String(position));
  }
}

/** Both sides are in the order of their keys, which an upgrade does not change. */
async function compare(inspection: Inspection, table: string, earlier: AsyncIterable<RowLine>) {
  const changes = { kept: 0, changed: new RowExamples(), added: new RowExamples(), deleted: new RowExamples() };
  const later = rowLines(inspection, table);
  let next = later.next().value;
  for await (const [key, before] of earlier) {
    // A key that still exists comes after the added rows. Asking the table is simpler than comparing keys in JSON.
    if (next?.[0] !== key && hasKey(inspection, table, key))
      for (; next !== undefined && next[0] !== key; next = later.next().value)
        changes.added.add(next[0], undefined, next[1]);
    if (next?.[0] !== key) {
      changes.deleted.add(key, before, undefined);
      continue;
    }
    if (next[1] === before) changes.kept += 1;
    else changes.changed.add(key, before, next[1]);
    next = later.next().value;
  }
  for (; next !== undefined; next = later.next().value) changes.added.add(next[0], undefined, next[1]);
  return changes;
}

function hasKey(inspection: Inspection, table: string, key: string): boolean {
  const [found] = rowLines(inspection, table, { prefix: inspection.json().readKey(table, undefined, key) });
  return found !== undefined;
}

function* rowLines(inspection: Inspection, table: string, selection: RowSelection = {}): Generator<RowLine, undefined> {
  const json = inspection.json();
  for (const { row, release } of inspection.exportedRows(table, selection))
    yield [json.keyText(table, undefined, row), json.rowText(table, row, { release })];
}

/** JSON has no tab and no line break of its own. */
function writeLines(file: string, lines: Iterable<RowLine>): void {
  let text = "";
  for (const [key, row] of lines) {
    text += `${key}\t${row}\n`;
    if (text.length < WRITE_LENGTH) continue;
    appendFileSync(file, text);
    text = "";
  }
  appendFileSync(file, text);
}

async function* readLines(file: string): AsyncGenerator<RowLine> {
  for await (const line of createInterface({ input: createReadStream(file) })) {
    const end = line.indexOf("\t");
    yield [line.slice(0, end), line.slice(end + 1)];
  }
}

const WRITE_LENGTH = 2 ** 20;
