/** Reads the tables of a snapshot in one pass, with the fields and names of the version that was active. */

import { ReleaseRows } from "../../../runtime/service/machine/conversions/release-rows.ts";
import { existsIn, type FamilyCodec, type TableDefinition } from "../../../runtime/service/machine/definition.ts";
import { stateJsonOf } from "../../../runtime/service/machine/inspection/state-json.ts";
import { rowIn } from "../../../runtime/service/machine/tables/stored-table.ts";
import {
  type Catalog,
  type SnapshotRecord,
  StateChunks,
  systemRowIn,
} from "../../../runtime/storage/engine/inspection/index.ts";
import type { Leader } from "../../cluster/admin-client.ts";
import { CommandError } from "../../command.ts";
import { type Column, columnsOf } from "../csv/columns.ts";
import { served } from "../lists.ts";
import { needsService, type StoredDefinition, storedDefinition } from "../stored-definition.ts";
import { NO_ENTRY } from "../stored-state.ts";
import { shapeInVersion, tableShapeOf } from "../table-shape.ts";

export interface SnapshotHead {
  readonly service: string;
  /** The active version of the service. */
  readonly version: number;
  /** The last entry that the snapshot contains, and its time. A new store has entry 0, and no time. */
  readonly entry: number;
  readonly atUnixMs: number | undefined;
}

export interface ExportedTable {
  readonly name: string;
  /** The fields of the key come first. */
  readonly columns: readonly Column[];
  readonly key: readonly string[];
  readonly indexes: readonly {
    readonly name: string;
    readonly fields: readonly string[];
    readonly isUnique: boolean;
  }[];
  readonly definition: TableDefinition;
}

export interface TableRow {
  readonly table: ExportedTable;
  readonly json: string;
}

type StateMessage = NonNullable<ReturnType<StateChunks["read"]>>;
type Message = StateMessage | (SnapshotRecord & { readonly type: "Start" | "Service" });

export class SnapshotTables {
  readonly head: SnapshotHead;
  readonly chosen: readonly ExportedTable[];
  readonly #messages: AsyncGenerator<Message>;
  readonly #definition: StoredDefinition;
  /** The version of the schema that the active version of the service has. */
  readonly #release: number;

  /** Reads up to the first row. If `wanted` is empty, all tables are chosen. Throws a CommandError. */
  static async open(
    records: AsyncIterable<SnapshotRecord>,
    leader: Leader | undefined,
    functions: string | undefined,
    wanted: readonly string[],
  ): Promise<SnapshotTables> {
    const messages = messagesIn(records);
    try {
      const { catalog, ...state } = await readHead(messages, leader);
      const definition = await storedDefinition(catalog, functions);
      // A new store has no version of the schema until its first entry, and no rows either.
      const release = catalog.schemaVersion ?? Math.max(...definition.versions);
      const active = definition.tables.filter((table) => existsIn(release, table));
      const tableNames = active.map(({ name }) => name);
      const unknown = wanted.find((name) => !tableNames.includes(name));
      if (unknown !== undefined)
        throw new CommandError(`the service has no table '${unknown}', only ${tableNames.join(", ")}`);
      const chosen: ExportedTable[] = [];
      for (const table of active.filter(({ name }) => wanted.length === 0 || wanted.includes(name)))
        chosen.push(await exportedTable(definition, table, release));
      const head = { ...state, service: definition.name };
      return new SnapshotTables(head, chosen, messages, definition, release);
    } catch (error) {
      await messages.return(undefined);
      throw error;
    }
  }

  private constructor(
    head: SnapshotHead,
    chosen: readonly ExportedTable[],
    messages: AsyncGenerator<Message>,
    definition: StoredDefinition,
    release: number,
  ) {
    this.head = head;
    this.chosen = chosen;
    this.#messages = messages;
    this.#definition = definition;
    this.#release = release;
  }

  /**
   * Yields the rows of the chosen tables, chunk by chunk. They are known to be right only when the generator has ended, because
   * the progress of a migration and the checksum come last.
   */
  async *rows(): AsyncGenerator<readonly TableRow[]> {
    const byMessage = new Map(this.chosen.map((table) => [table.definition.message, table]));
    for await (const message of this.#messages) {
      if (message.type === "Rows") yield this.#rowsIn(message.rows, byMessage);
      if (message.type === "SystemRows") for (const frame of message.rows) this.#refuseMigration(frame);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#messages.return(undefined);
  }

  #rowsIn(frames: readonly Uint8Array[], byMessage: ReadonlyMap<string, ExportedTable>): readonly TableRow[] {
    const definition = this.#definition;
    const release = this.#release;
    const codec = definition.codecs.row as FamilyCodec;
    const json = stateJsonOf(definition);
    const rows: TableRow[] = [];
    for (const frame of frames) {
      const { version, message } = codec.decode(frame);
      const table = byMessage.get(message.type);
      if (table === undefined) continue;
      if (version !== release && needsService(definition, message.type, version, release))
        throw unfinished(`${table.name} has rows of release ${version} that wait for their conversion`);
      const row =
        version > release ? new ReleaseRows(definition, table.definition).exported(frame, release) : rowIn(message);
      rows.push({ table, json: json.rowText(table.name, row, { release }) });
    }
    return rows;
  }

  #refuseMigration(frame: Uint8Array): void {
    const row = systemRowIn(frame);
    if (row?.type !== "Migration") return;
    const locked = this.chosen.filter(({ definition }) => row.closed.includes(definition.tag));
    if (locked.length > 0) throw unfinished(`a migration is changing ${locked.map(({ name }) => name).join(" and ")}`);
  }
}

async function* messagesIn(records: AsyncIterable<SnapshotRecord>): AsyncGenerator<Message> {
  const chunks = new StateChunks();
  for await (const record of records) {
    if (record.type === "Start" || record.type === "Service") yield record;
    if (record.type !== "State") continue;
    const message = chunks.read(record.chunk);
    if (message === undefined) throw new CommandError("the state has a part that this hawser cannot read as tables");
    if (message.type !== "Part") yield message;
  }
}

async function readHead(
  messages: AsyncGenerator<Message>,
  leader: Leader | undefined,
): Promise<Omit<SnapshotHead, "service"> & { readonly catalog: Catalog }> {
  const start = (await messages.next()).value;
  const service = (await messages.next()).value;
  const catalog = (await messages.next()).value;
  if (start?.type === "Start" && service?.type === "Service" && catalog?.type === "Catalog")
    return { entry: start.appliedIndex, version: service.version, atUnixMs: service.newestAt, catalog };
  if (start?.type === "Start" && start.appliedIndex === 0) return headOfNewStore(leader);
  const why = "only a service() writes one, and in 0.5.0 or before only with systemTables";
  throw new CommandError(`the state has no catalog that describes its rows; ${why}`);
}

/** A store has no catalog until its first entry, so only the running service knows its tables. */
async function headOfNewStore(leader: Leader | undefined): ReturnType<typeof readHead> {
  if (leader === undefined) throw new CommandError(NO_ENTRY);
  const { schema, shapes } = await served(leader).schema();
  const catalog = { type: "Catalog", schema, json: JSON.stringify(shapes), layouts: [] } as const;
  return { entry: 0, version: leader.version ?? 1, atUnixMs: undefined, catalog };
}

async function exportedTable(
  service: StoredDefinition,
  definition: TableDefinition,
  release: number,
): Promise<ExportedTable> {
  const { shape, names } = shapeInVersion(await tableShapeOf(stateJsonOf(service), definition.name), release);
  const namesOf = (fields: TableDefinition["key"]) => fields.flatMap(({ name }) => names.get(name) ?? []);
  const key = namesOf(definition.key);
  const columns = columnsOf(shape, release);
  const positionOf = ({ name }: Column) => (key.includes(name) ? key.indexOf(name) : key.length);
  const indexes = Object.entries(definition.indexes)
    // Before an upgrade, the code can have an index of a field that the active version lacks.
    .filter(([, fields]) => namesOf(fields).length === fields.length)
    .map(([name, fields]) => {
      const unique = service.uniqueIndexes.get(`${definition.name}.${name}`);
      return { name, fields: namesOf(fields), isUnique: unique !== undefined && existsIn(release, unique) };
    });
  return {
    name: definition.name,
    definition,
    key,
    indexes,
    columns: columns.toSorted((a, b) => positionOf(a) - positionOf(b)),
  };
}

function unfinished(problem: string): CommandError {
  const advice = "export a state from before or after the upgrade, or name only the other tables";
  return new CommandError(`${problem}, so the file would be wrong: ${advice}`);
}
