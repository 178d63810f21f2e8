import { isLowered, limitError, moreRoom } from "../protocol/replicated/limits.ts";
import { limitsOf } from "../protocol/replicated/limits-in-force.ts";
import type { ApplyContext, QueryContext } from "../protocol/replicated/state-machine.ts";
import { limits as sharedLimits } from "../protocol/shared/limits.ts";
import type { FamilyCodec, ServiceDefinition } from "./definition.ts";
import type { Index, Range, Table } from "./handlers.ts";
import { keyText, type TreeKey } from "./keys.ts";
import { leftBytes } from "./row-heap.ts";
import type { RowOrder } from "./row-order.ts";
import { RowSums, weightOf } from "./row-sums.ts";
import { type RowText, textOf } from "./row-text.ts";
import { RowViews } from "./row-views.ts";
import { type Row, StoredTable } from "./stored-table.ts";
import { TrialRoom } from "./trial-room.ts";
import { UndoList } from "./undo-list.ts";

/** A call that may change the tables. */
interface Writer {
  readonly context: ApplyContext;
  /** The version of the schema in which rows are written. */
  readonly version: number;
}

/** The tables of a service as handlers see them: open during one call, whose changes can be undone. */
export class Database {
  /** In the order of their tags. */
  readonly stored: readonly StoredTable[];
  /** The object that handlers receive. */
  readonly tables: Readonly<Record<string, Table<Row, unknown[]>>>;
  readonly sums: RowSums = new RowSums();
  readonly views: RowViews = new RowViews();
  /** Only a copy has it. */
  trialRoom: TrialRoom | undefined;
  /** The last row that was looked at, while the rows are written anew in another version. */
  rewrittenUpTo: RowText | undefined;
  #writer: Writer | undefined;
  #reader: { readonly context: QueryContext | undefined } | undefined;
  /** Trees change in place, because a copy for each command would cost several times as much. */
  readonly #undo = new UndoList();
  #hasChanges = false;
  readonly #definition: ServiceDefinition;

  constructor(definition: ServiceDefinition) {
    const { tables, codecs } = definition;
    this.#definition = definition;
    this.stored = tables
      .toSorted((a, b) => a.tag - b.tag)
      // A schema with tables has the family `row`.
      .map((table) => new StoredTable(table, codecs.row as FamilyCodec, this.sums));
    this.tables = Object.freeze(
      Object.fromEntries(this.stored.map((table) => [table.definition.name, this.#facade(table)])),
    );
  }

  /** A copy whose changes do not reach this database. It takes the same time for any number of rows. */
  copy(): Database {
    const copy = new Database(this.#definition);
    for (const [position, table] of copy.stored.entries()) table.copyFrom(this.stored[position] as StoredTable);
    copy.sums.copyFrom(this.sums);
    copy.trialRoom = new TrialRoom(copy.sums);
    return copy;
  }

  /** Runs a query. A watch then depends on all that it has read. */
  read<Value>(context: QueryContext | undefined, run: () => Value): Value {
    this.#reader = { context };
    try {
      return run();
    } finally {
      this.#reader = undefined;
    }
  }

  /** Opens the tables for changes, until `commit` or `rollBack`. */
  begin(context: ApplyContext, version: number): void {
    this.#writer = { context, version };
    this.#hasChanges = false;
  }

  commit(): void {
    const { context } = this.#writing();
    this.#writer = undefined;
    if (!this.#hasChanges) return;
    this.#undo.clear();
    context.addToDigest(this.sums.digest());
  }

  /** Frees the rows that the running call has replaced. The call must end in `commit`. */
  keepChanges(): void {
    this.#undo.clear();
  }

  rollBack(): void {
    this.#writer = undefined;
    for (let change = this.#undo.pop(); change !== undefined; change = this.#undo.pop()) {
      const [position, key, old] = change;
      const table = this.stored[position] as StoredTable;
      table.replace(key, table.rows.tree.get(key), old);
    }
    this.#undo.clear();
  }

  /** Encodes the row at once, so that a row which does not fit the schema fails its own command. */
  put(table: StoredTable, given: unknown): void {
    const { context, version } = this.#writing();
    const bytes = table.encode(given, version);
    checkRowLength(table, bytes);
    // Keys come from the row as a restart will read it, because encoding can change a value, such as the case of a UUID.
    const row = table.decodeBytes(bytes);
    const text = textOf(bytes);
    const key = table.keyOf(row);
    const old = table.rows.tree.get(key);
    if (old === text) return;
    const growth = weightOf(text) - weightOf(old);
    const limits = limitsOf(context);
    if (growth > 0 && this.sums.bytes + growth > limits.tablesBytesMax) {
      const problem = isLowered(limits, "tablesBytesMax") ? "there is no room for another row" : "the tables are full";
      throw limitError("tablesBytesMax", `${problem}: delete rows, or ${moreRoom(limits, "tablesBytesMax")}`);
    }
    this.trialRoom?.check(limits, weightOf(text));
    this.#noteChange(table, key, old);
    table.replace(key, old, text, row, context);
  }

  #noteChange(table: StoredTable, key: TreeKey, old: RowText | undefined): void {
    this.#hasChanges = true;
    this.#undo.add(this.stored.indexOf(table), key, old);
    this.views.keep(leftBytes(key, old));
    this.trialRoom?.replaced(old);
  }

  #range(table: StoredTable, order: RowOrder, range: Range<unknown[]>): Row[] {
    const texts = order.scan(range, this.#reading());
    this.trialRoom?.checkRange(limitsOf(this.#writing().context), texts);
    return texts.map((text) => table.decode(text));
  }

  #delete(table: StoredTable, parts: readonly unknown[]): boolean {
    const { context } = this.#writing();
    const key = table.rows.keys.ofParts(parts);
    const old = table.rows.tree.get(key);
    if (old === undefined) return false;
    this.#noteChange(table, key, old);
    table.replace(key, old, undefined, undefined, context);
    return true;
  }

  #find({ rows }: StoredTable, parts: readonly unknown[]): RowText | undefined {
    const query = this.#reading();
    const key = rows.keys.ofParts(parts);
    query?.dependOn(rows.name, { from: keyText(key), to: keyText(key) });
    return rows.tree.get(key);
  }

  #facade(table: StoredTable): Table<Row, unknown[]> {
    const index = (order: RowOrder): Index<Row, unknown[]> => ({
      range: (range = {}) => this.#range(table, order, range),
    });
    const size = () => {
      this.#reading()?.dependOn(table.sizeTopic);
      return table.rows.tree.size;
    };
    return Object.freeze({
      ...Object.fromEntries([...table.indexes].map(([name, order]) => [name, index(order)])),
      ...index(table.rows),
      get: (...key: unknown[]) => {
        const text = this.#find(table, key);
        return text === undefined ? undefined : table.decode(text);
      },
      has: (...key: unknown[]) => this.#find(table, key) !== undefined,
      put: (row: Row) => this.put(table, row),
      delete: (...key: unknown[]) => this.#delete(table, key),
      get size() {
        return size();
      },
    });
  }

  /** The context of the query that runs, if it has one. Throws outside of calls. */
  #reading(): QueryContext | undefined {
    if (this.#reader === undefined) this.#writing();
    return this.#reader?.context;
  }

  #writing(): Writer {
    if (this.#writer !== undefined) return this.#writer;
    if (this.#reader !== undefined) throw new TypeError("a query cannot change a table");
    throw new TypeError("tables work only during the call of a handler; read and change them before you return");
  }
}

/** Throws `RangeError` for a row that a snapshot could not store. */
export function checkRowLength(table: StoredTable, { length }: Uint8Array): void {
  const bytesMax = sharedLimits.payloadBytesMax - CHUNK_FRAME_BYTES;
  if (length > bytesMax)
    throw new RangeError(`a row of ${table.rows.name} is ${length} bytes, the limit is ${bytesMax}`);
}

/** A row must fit into a chunk of a snapshot, with the chunk's own fields. */
const CHUNK_FRAME_BYTES = 16;
