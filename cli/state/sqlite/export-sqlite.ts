/**
 * `hawser rows --sqlite`. Every source gives one snapshot, so all tables show the same entry. Its rows go into the file chunk by
 * chunk, and are never all in memory.
 */
import type { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import type { SnapshotRecord } from "../../../runtime/storage/engine/inspection/index.ts";
import type { Leader } from "../../cluster/admin-client.ts";
import type { CommandOutput } from "../../command.ts";
import { asCommandError, timeOf } from "../../describe.ts";
import { withProgress } from "../../progress.ts";
import { countText } from "../../schema/schema-file.ts";
import { type SnapshotChoice, withSnapshot } from "./snapshot-sources.ts";
import { type SnapshotHead, SnapshotTables } from "./snapshot-tables.ts";
import { checkTarget, writeDatabase } from "./sqlite-file.ts";
import { SqliteTable } from "./sqlite-table.ts";
import { sqliteTimeOf } from "./sqlite-values.ts";

export interface SqliteExport extends SnapshotChoice {
  readonly path: string;
  /** The tables to write. If it is empty, all are written. */
  readonly tables: readonly string[];
}

/** Throws a CommandError. */
export async function exportSqlite(request: SqliteExport, output: CommandOutput): Promise<void> {
  const job = new Export(request);
  try {
    await checkTarget(request.path);
    const write = (records: AsyncIterable<SnapshotRecord>, leader?: Leader) =>
      writeDatabase(request.path, output, (database) => job.fill(database, records, leader));
    const summary = await withProgress(
      output,
      (seconds) => `${job.step} after ${seconds} s`,
      () => withSnapshot(request, output, write),
    );
    output.print(summary);
  } catch (error) {
    throw asCommandError(error);
  }
}

class Export {
  step = "waiting for the first rows";
  readonly #request: SqliteExport;

  constructor(request: SqliteExport) {
    this.#request = request;
  }

  /** Returns a line that says what the database has. */
  async fill(
    database: DatabaseSync,
    records: AsyncIterable<SnapshotRecord>,
    leader: Leader | undefined,
  ): Promise<string> {
    const { path, values } = this.#request;
    await using snapshot = await SnapshotTables.open(records, leader, values.functions, this.#request.tables);
    const tables = new Map(snapshot.chosen.map((table) => [table, new SqliteTable(database, table)]));
    let rowCount = 0;
    for await (const rows of snapshot.rows()) {
      for (const { table, json } of rows) tables.get(table)?.insert(json);
      rowCount += rows.length;
      this.step = `${countText(rowCount, "row")} written`;
      // SQLite blocks the thread, and the progress and Ctrl-C need a turn.
      await setImmediate();
    }
    for (const { name, statement } of [...tables.values()].flatMap((table) => table.indexes)) {
      this.step = `building the index ${name}`;
      await setImmediate();
      database.exec(statement);
    }
    recordHead(database, snapshot.head);
    const { entry, atUnixMs } = snapshot.head;
    const contents = `${countText(rowCount, "row")} in ${countText(tables.size, "table")}`;
    const moment = atUnixMs === undefined ? "before the first entry" : `as of entry ${entry} of ${timeOf(atUnixMs)}`;
    return `${path} has ${contents}, ${moment}`;
  }
}

/** No name of a schema has an underscore, so this table never takes another's. */
function recordHead(database: DatabaseSync, { service, version, entry, atUnixMs }: SnapshotHead): void {
  database.exec("CREATE TABLE _hawser (service TEXT, version INTEGER, entry INTEGER, at TEXT)");
  const at = atUnixMs === undefined ? null : sqliteTimeOf(atUnixMs, "ms");
  database.prepare("INSERT INTO _hawser VALUES (?, ?, ?, ?)").run(service, version, entry, at);
}
