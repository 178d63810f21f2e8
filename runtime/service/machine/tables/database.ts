import { hasJobReserves } from "../../../protocol/replicated/format-features.ts";
import { howToRaise, isLowered, limitError, queuedJobsAdvice } from "../../../protocol/replicated/limits.ts";
import { limitsOf } from "../../../protocol/replicated/logged-limits.ts";
import type { ApplyContext, RuleReader } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import type { CommandLayouts } from "../../../protocol/replicated/system-port.ts";
import type { TableSizes } from "../../../protocol/server/heap-budget.ts";
import { limits as sharedLimits } from "../../../protocol/shared/limits.ts";
import { lockedTableError, unbuiltIndexError } from "../../../protocol/shared/locked-tables.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import type { StateStore } from "../../../storage/state/state-store.ts";
import { checkStackReserve, WRITES_PER_STACK_CHECK } from "../calls/stack-reserve.ts";
import type { FamilyCodec, ServiceDefinition } from "../definition.ts";
import { IndexBuilds } from "../indexes/index-builds.ts";
import { DuplicateError } from "../indexes/unique-index.ts";
import type { FormerKeys } from "../old-formats/former-rules.ts";
import type { HandlerCall } from "../old-formats/unfilled/handler-call.ts";
import { plansBetween } from "../old-formats/unfilled/plans.ts";
import { type TableAccess, UnfilledData } from "../old-formats/unfilled/unfilled-data.ts";
import type { WriterRecord } from "../snapshots/snapshot-facts.ts";
import type { StoredCatalog } from "../system/stored-catalog.ts";
import { SystemTables } from "../system/system-tables.ts";
import { tableNamed } from "../upgrades/findings.ts";
import type { CursorCiphers } from "./cursor-cipher.ts";
import { keyText, type TreeKey } from "./keys.ts";
import { Pager } from "./pages.ts";
import { nullableFields, patched } from "./patch-row.ts";
import { leftBytes } from "./row-heap.ts";
import type { RowOrder } from "./row-order.ts";
import { RowSums, weightOf } from "./row-sums.ts";
import { type RowText, textOf } from "./row-text.ts";
import { RowViews } from "./row-views.ts";
import { type Row, StoredTable } from "./stored-table.ts";
import type { Index, Page, PageRange, PageRequest, Range, Table } from "./table-types.ts";
import { UndoList } from "./undo-list.ts";

type AnyTable = Table<Row, unknown[]>;

/** A call that may change the tables. */
interface Writer {
  readonly context: ApplyContext;
  /** The version of the schema in which rows are written. */
  readonly version: number;
}

/** Checks a row before it is written, and refuses it by throwing. `old` is the row that the new row would replace. */
type KeyCheck = (key: TreeKey, old: RowText | undefined) => void;

/** Observes what a handler reads and is about to write in the service's own tables. It refuses a row by throwing. */
export interface RowGuard {
  read(text: RowText): void;
  put(table: StoredTable, key: TreeKey, old: RowText | undefined, text: RowText, given: Row): void;
  /** Gets what `patch` returns. */
  patched(table: StoredTable, row: Row): void;
}

/** Counts the rows that a handler reads and writes in the service's own tables. It refuses a row by throwing. */
export interface RowMeter extends HandlerCall {
  /** How often the call has changed a row, in system tables too. */
  changeCount: number;
  reads(byteLength: number): void;
  writes(byteLength: number): void;
}

/** Chooses a schema version other than the writer's for the service's own rows. It refuses a row by throwing. */
export interface RowVersions {
  stored(table: StoredTable, given: Row, writer: RowWriter): number | undefined;
  /** The version whose unique indexes are enforced. */
  unique(table: StoredTable): number | undefined;
}

/** The call that writes a row. */
export interface RowWriter {
  readonly database: Database;
  readonly context: ApplyContext | undefined;
}

/** Learns of each row that is about to change. */
export interface ChangeTracker {
  changing(table: StoredTable, key: TreeKey): void;
}

/** A row of a table with a handler `changed`, before and after some changes. */
export interface ChangedRow {
  readonly table: StoredTable;
  readonly old: RowText | undefined;
  readonly text: RowText | undefined;
}

/** The previous row of each changed key of a table. */
export type ReplacedRows = ReadonlyMap<StoredTable, ReadonlyMap<TreeKey, RowText | undefined>>;

/** The tables of a service as handlers see them. They are accessible during one call, whose changes can be undone. */
export class Database {
  readonly definition: ServiceDefinition;
  readonly #hasJobQuotas: boolean;
  /** The service's own tables, in the order of their tags. */
  readonly stored: readonly StoredTable[];
  /** The service's own tables, followed by the system tables. */
  readonly all: readonly StoredTable[];
  /** The store of the rows, or of the original of a copy; `undefined` if they are in the heap. */
  store: StateStore | undefined;
  /** The object that handlers receive. */
  tables: Readonly<Record<string, AnyTable>>;
  /** These sums cover all rows that count against `limits.tablesBytesMax`. */
  readonly sums: RowSums = new RowSums();
  readonly system: SystemTables;
  readonly views: RowViews = new RowViews();
  readonly builds: IndexBuilds = new IndexBuilds();
  /** `undefined` unless the service is in the short form and may fill data at an upgrade. */
  readonly unfilled: UnfilledData | undefined;
  /** How the entries before format 6 were written. */
  formerKeys: FormerKeys;
  /** The active version of the service, for the calls that have no entry. */
  activeVersion = 1;
  /** Whether this is a copy that a build uses, so that its calls belong to no entry yet. */
  isDraft = false;
  /** Changes each row that a handler reads. */
  rowView: ((table: StoredTable, row: Row) => Row) | undefined;
  /** The last row that was visited, while a rewriting of rows runs that began without system tables. */
  rewrittenUpTo: RowText | undefined;
  /**
   * The snapshot's catalog, if other code has written the snapshot. It is kept until the jobs and timers are checked.
   */
  storedCatalog: StoredCatalog | undefined;
  /** The code that has written the snapshot which these rows come from. */
  lastWriter: WriterRecord | undefined;
  /** Whether the snapshot that these rows come from describes this code's commands. */
  commandLayouts: CommandLayouts = "missing";
  cursorCiphers: CursorCiphers | undefined;
  guard: RowGuard | undefined;
  tracker: ChangeTracker | undefined;
  /** Set while a handler runs. */
  meter: RowMeter | undefined;
  /** Applies until the running call ends. */
  rowVersions: RowVersions | undefined;
  /** Whether the running call may use locked tables. */
  opensAll = false;
  /** Whether the running call's further changes go to the handlers `changed`. */
  followsChanges = true;
  /** Whether tables are locked by a migration for which events and commands wait. */
  keepsOrder = false;
  /** How often rows of the service's own tables have changed. */
  changeCount = 0;
  /** The tables whose further changes in the running call do not go to the handlers `changed`. */
  #skipped: readonly string[] | undefined;
  /** The error with which the running call fails, whatever its handler returns. */
  #closedError: Error | undefined;
  #writer: Writer | undefined;
  #reader: { readonly context: RuleReader | undefined } | undefined;
  /** Trees change in place, because a copy for each command would cost several times as much. */
  readonly #undo = new UndoList();
  /** The previous value of each changed row in a table with a `changed` handler, in the order of the first changes. */
  #followed: Map<StoredTable, Map<TreeKey, RowText | undefined>> | undefined;
  #hasChanges = false;
  #readBytes = 0;

  constructor(definition: ServiceDefinition, store?: StateStore) {
    this.store = store;
    const { tables, codecs } = definition;
    this.definition = definition;
    this.formerKeys = definition;
    this.#hasJobQuotas = definition.codecs.work !== undefined;
    this.stored = tables
      .toSorted((a, b) => a.tag - b.tag)
      // A schema with tables has the family `row`.
      .map((table) => new StoredTable(table, codecs.row as FamilyCodec, this.sums, false, store));
    this.system = new SystemTables(this, store);
    this.all = [...this.stored, ...this.system.stored];
    const plans = definition.migrationPlans;
    this.unfilled = plans?.releases.length || plans?.awaited ? new UnfilledData(plans, this) : undefined;
    this.tables = this.newTables();
  }

  /** Makes the objects that handlers receive. */
  newTables(): Database["tables"] {
    const facades = {};
    for (const table of this.stored) {
      const value = this.#facade(table);
      const get = this.unfilled?.getterForOldLogs(table, value);
      Object.defineProperty(facades, table.definition.name, { enumerable: true, ...(get ? { get } : { value }) });
    }
    return Object.freeze(facades);
  }

  /** The heap that all rows take. */
  get heapBytes(): number {
    return this.sums.heapBytes + this.system.failureHeapBytes;
  }

  /**
   * The counted size and the heap use of the tables, from which a leader chooses limits; `undefined` if there are no
   * tables in the heap.
   */
  get sizes(): TableSizes | undefined {
    if (this.store !== undefined) return undefined;
    let [usualRatio, worstRatio] = [0, 0];
    for (const { heapRatios, sums } of this.all) {
      if (sums !== this.sums) continue;
      usualRatio = Math.max(usualRatio, heapRatios.usual);
      worstRatio = Math.max(worstRatio, heapRatios.worst);
    }
    const { bytes, heapBytes } = this.sums;
    const failureHeapBytes = this.system.failureHeapBytes;
    const hasJobQuotas = this.#hasJobQuotas;
    return usualRatio === 0 ? undefined : { bytes, heapBytes, failureHeapBytes, usualRatio, worstRatio, hasJobQuotas };
  }

  get hasFollowedChanges(): boolean {
    return this.#followed !== undefined;
  }

  /** Throws `InvalidArgumentError` if there is no such table. */
  table(name: string): StoredTable {
    return this.tableTagged(tableNamed(this.definition, name).tag) as StoredTable;
  }

  tableTagged(tag: number): StoredTable | undefined {
    return this.stored.find(({ definition }) => definition.tag === tag);
  }

  /** A copy whose changes do not reach this database. It takes the same time for any number of rows. */
  copy(): Database {
    const copy = new Database(this.definition);
    copy.store = this.store;
    copy.formerKeys = this.formerKeys;
    for (const [position, table] of copy.all.entries()) {
      const own = this.all[position] as StoredTable;
      table.copyFrom(own);
      table.sums.copyFrom(own.sums);
    }
    copy.builds.copyFrom(this.builds, copy.stored);
    return copy;
  }

  get isOnDisk(): boolean {
    return this.store !== undefined;
  }

  /** Frees what a copy holds. Its rows must not be used afterwards. */
  release(): void {
    for (const { rows, indexes } of this.all) for (const { tree } of [rows, ...indexes.values()]) tree.release();
  }

  /** This database's table for a table of its copy or its source. */
  counterpartOf({ definition, isSystem }: StoredTable): StoredTable {
    return this.all.find(
      (table) => table.isSystem === isSystem && table.definition.tag === definition.tag,
    ) as StoredTable;
  }

  /** Tells a watch that its query or rule has read the clock. */
  dependOnTime(): void {
    this.#reader?.context?.dependOnTime?.();
  }

  /**
   * Runs a query or a rule. Neither can write, even within a call that can. A watch then depends on everything that was
   * read.
   */
  read<Value>(context: RuleReader | undefined, run: () => Value): Value {
    const reader = this.#reader;
    const writer = this.#writer;
    this.#reader = { context };
    this.#writer = undefined;
    const closedError = this.#closedError;
    try {
      const value = run();
      this.rethrowClosed();
      return value;
    } catch (error) {
      this.rethrowClosed();
      throw error;
    } finally {
      this.#closedError = closedError;
      this.#reader = reader;
      this.#writer = writer;
    }
  }

  /**
   * Throws if the running call has used a locked table, or the disk has failed. A handler that catches errors, such as those of a unique index,
   * would otherwise swallow this one and give a wrong answer.
   */
  rethrowClosed(): void {
    this.store?.fault.check();
    if (this.#closedError !== undefined) throw this.#closedError;
  }

  /** Lets the running call fail with an error of its own, and returns the error that this replaces. */
  forgetClosed(): Error | undefined {
    const error = this.#closedError;
    this.#closedError = undefined;
    return error;
  }

  /** The error for a handler that uses a locked table. */
  closedError(table: string): Error {
    const error = lockedTableError(table);
    if (this.keepsOrder) this.#closedError ??= error;
    return error;
  }

  /** Returns the error, and lets the running call fail even if its handler catches that error. */
  failCall(error: Error): Error {
    this.#closedError ??= error;
    return error;
  }

  /** Until the running call ends, skips the handlers `changed` that the migrations between these versions ask to skip. */
  skipChangedBetween(from: number, to: number): void {
    this.#skipped = plansBetween(this.definition.migrationPlans, from, to).flatMap(({ skipped }) => skipped);
  }

  /** The rows of the service's own tables that the running call has changed. */
  replacedRows(): ReplacedRows {
    const replaced = new Map<StoredTable, Map<TreeKey, RowText | undefined>>();
    for (const [position, key, old] of this.#undo.all()) {
      const table = this.stored[position];
      if (table === undefined) continue;
      const rows = replaced.get(table) ?? new Map();
      if (!rows.has(key)) replaced.set(table, rows.set(key, old));
    }
    return replaced;
  }

  /** Whether the running call has changed a row. */
  get hasChanges(): boolean {
    return this.#hasChanges;
  }

  /** Opens the tables for changes, until `commit` or `rollBack`. */
  begin(context: ApplyContext, version: number): void {
    this.#writer = { context, version };
    this.#hasChanges = false;
    this.#closedError = undefined;
  }

  commit(): void {
    const { context } = this.#writing();
    this.#end();
    if (this.#hasChanges) context.addToDigest(this.sums.digest());
    const unlimited = this.system.unlimitedSums;
    if (this.#hasChanges && unlimited.bytes > 0) context.addToDigest(unlimited.digest());
  }

  /** Frees the rows that the running call has replaced. The call must end in `commit`. */
  keepChanges(): void {
    this.#undo.clear();
  }

  rollBack(): void {
    for (let change = this.#undo.pop(); change !== undefined; change = this.#undo.pop()) {
      const [position, key, old] = change;
      const table = this.all[position] as StoredTable;
      table.replace(key, table.rows.get(key), old);
    }
    this.#end();
  }

  /** The rows that have changed since the last call of this method, in tables with a `changed` handler. */
  takeChanges(): readonly ChangedRow[] {
    const changes: ChangedRow[] = [];
    this.#followed?.forEach((rows, table) => {
      rows.forEach((old, key) => {
        const text = table.rows.get(key);
        // A row that was changed and then changed back gives its handler nothing to see.
        if (text !== old) changes.push({ table, old, text });
      });
    });
    this.#followed = undefined;
    return changes;
  }

  /** Encodes the row at once, so that a row which does not fit the schema fails its own command. */
  put(table: StoredTable, given: unknown, version: number = this.#writing().version, checkKey?: KeyCheck): void {
    const { context } = this.#writing();
    const versions = table.isSystem ? undefined : this.rowVersions;
    const storedVersion = versions?.stored(table, given as Row, { database: this, context }) ?? version;
    const bytes = table.encode(given, storedVersion);
    if (!table.isSystem) {
      checkRowLength(table, bytes);
      this.meter?.writes(bytes.length);
    }
    // Keys come from the row as a restart will read it, because encoding can change a value, such as the case of a UUID.
    const row = table.decodeBytes(bytes);
    const text = textOf(bytes);
    const key = table.keyOf(row);
    const old = table.rows.get(key);
    checkKey?.(key, old);
    if (!table.isSystem) this.guard?.put(table, key, old, text, given as Row);
    // A put that changes no byte must not wake watches or call the handlers `changed`.
    if (old === text) return;
    for (const unique of table.uniques)
      if (unique.holdsIn(versions?.unique(table) ?? version))
        unique.check(row, old === undefined ? undefined : table.decode(old));
    if (table.sums === this.sums) this.#checkCapacity(context, text, old);
    this.#noteChange(table, key, old);
    table.replace(key, old, text, row, table.isSystem ? undefined : context, storedVersion);
  }

  /** Restores a row that the table had before, byte for byte, regardless of the limits and the unique indexes. */
  putBack(table: StoredTable, row: Row, text: RowText): void {
    const key = table.keyOf(row);
    const old = table.rows.get(key);
    this.#noteChange(table, key, old);
    table.replace(key, old, text, row, table.isSystem ? undefined : this.#writing().context);
  }

  delete(table: StoredTable, parts: readonly unknown[]): boolean {
    this.#writing();
    if (!table.isSystem) this.meter?.writes(0);
    return this.deleteAt(table, table.rows.keys.ofParts(parts));
  }

  deleteAt(table: StoredTable, key: TreeKey): boolean {
    const { context } = this.#writing();
    const old = table.rows.get(key);
    if (old === undefined) return false;
    this.#noteChange(table, key, old);
    table.replace(key, old, undefined, undefined, table.isSystem ? undefined : context);
    return true;
  }

  #end(): void {
    this.#writer = undefined;
    this.#followed = undefined;
    this.opensAll = false;
    this.rowVersions = undefined;
    this.followsChanges = true;
    this.#skipped = undefined;
    this.#closedError = undefined;
    this.#undo.clear();
  }

  #checkCapacity(context: ApplyContext & Partial<WithSystemCalls>, text: RowText, old: RowText | undefined): void {
    const growth = weightOf(text) - weightOf(old);
    const limits = limitsOf(context);
    // A change that adds no bytes is always allowed, so that handlers can still shrink rows while the tables are over
    // the limit.
    if (growth > 0 && this.sums.bytes + growth > limits.tablesBytesMax) {
      const problem = isLowered(limits, "tablesBytesMax") ? "there is no room for another row" : "the tables are full";
      // A handler may have stored the released wording, which older logs must give again.
      const hasReserves = context.system !== undefined && hasJobReserves(context.system.logFormat());
      const ofJobs = hasReserves ? queuedJobsAdvice(this.system.queued.size) : "";
      throw limitError(
        "tablesBytesMax",
        `${problem}: delete rows, or ${howToRaise(limits, "tablesBytesMax")}${ofJobs}`,
      );
    }
  }

  #noteChange(table: StoredTable, key: TreeKey, old: RowText | undefined): void {
    if (this.meter !== undefined && ++this.meter.changeCount % WRITES_PER_STACK_CHECK === 0) checkStackReserve();
    // Members may differ in which error texts they have space for, so writing one must not even cause a digest.
    this.#hasChanges ||= table.sums !== this.system.problemSums;
    this.#undo.add(this.all.indexOf(table), key, old);
    if (!table.isSystem) this.changeCount += 1;
    if (this.views.mayBeOpen && this.store === undefined) this.views.keep(leftBytes(key, old));
    this.tracker?.changing(table, key);
    if (!table.isFollowed || !this.followsChanges) return;
    if (this.#skipped?.includes(table.definition.name)) return;
    this.#followed ??= new Map();
    const rows = this.#followed.get(table) ?? new Map();
    if (!rows.has(key)) this.#followed.set(table, rows.set(key, old));
  }

  #range(table: StoredTable, order: RowOrder, range: Range<unknown[]>): Row[] {
    const rows: Row[] = [];
    order.scan(range, this.#reading(table, order), (text) => {
      this.#noteRead(text);
      rows.push(this.#decode(table, text));
    });
    if (rows.length === 0) this.#noteRead(undefined);
    return rows;
  }

  *#iterate(table: StoredTable, texts: Iterable<RowText>, meter: RowMeter | undefined): Generator<Row> {
    let isEmpty = true;
    for (const text of texts) {
      if (this.meter !== meter)
        throw ownError(new TypeError("an iterator works only during the call that has made it"));
      isEmpty = false;
      this.#noteRead(text);
      yield this.#decode(table, text);
    }
    if (isEmpty) this.#noteRead(undefined);
  }

  /** A read that finds no row counts too, so that a loop of such reads ends. */
  #noteRead(text: RowText | undefined): void {
    this.meter?.reads(text?.length ?? 0);
    if (text === undefined) return;
    this.guard?.read(text);
    this.#readBytes += text.length;
  }

  #find(table: StoredTable, parts: readonly unknown[]): RowText | undefined {
    const { rows } = table;
    const query = this.#reading(table);
    const key = rows.keys.ofParts(parts);
    query?.dependOn(rows.name, { from: keyText(key), to: keyText(key) });
    const text = rows.get(key);
    this.#noteRead(text);
    return text;
  }

  #page<Item>(
    table: StoredTable,
    order: RowOrder,
    pager: Pager,
    request: PageRequest,
    range: PageRange<Row, unknown[], Item>,
  ): Page<Item> {
    const query = this.#reading(table, order);
    const decode = (text: RowText) => {
      this.meter?.reads(text.length);
      this.guard?.read(text);
      return this.#decode(table, text);
    };
    // The filter must not change a tree while it is walked.
    const writer = this.#writer;
    const reader = this.#reader;
    this.#writer = undefined;
    this.#reader = { context: query };
    try {
      const readBytes = () => this.#readBytes;
      const cipher = this.cursorCiphers?.current;
      return pager.page(request, range, query, {
        decode,
        readBytes,
        cipher,
        kind: this.meter?.handler.kind,
      }) as Page<Item>;
    } finally {
      this.#writer = writer;
      this.#reader = reader;
    }
  }

  #insert(table: StoredTable, row: Row): void {
    const { name, key } = table.definition;
    this.put(this.#open(table), row, undefined, (_, old) => {
      if (old !== undefined)
        throw new DuplicateError(
          name,
          "",
          key.map((field) => field.name),
        );
    });
  }

  #patch(table: StoredTable, parts: readonly unknown[], changes: Row, hasNull: (field: string) => boolean): Row {
    const { name } = table.definition;
    const [key, text] = [table.rows.keys.ofParts(parts), this.#find(table, parts)];
    if (typeof changes !== "object" || changes === null)
      throw ownError(new TypeError(`${name}.patch takes the parts of a key, and then the changes`));
    if (text === undefined) throw new Error(`${name} has no such row`);
    this.put(this.#open(table), patched(table.decode(text), changes, hasNull), undefined, (given) => {
      if (given !== key)
        throw ownError(new TypeError(`${name}.patch cannot change a key: delete the row, and insert another`));
    });
    const row = this.#decode(table, table.rows.get(key) as RowText);
    this.guard?.patched(table, row);
    return row;
  }

  #facade(table: StoredTable): AnyTable {
    const index = (order: RowOrder): Index<Row, unknown[]> => {
      const pager = new Pager(order, table.definition);
      return {
        range: (range = {}) => this.#range(table, order, range),
        count: (range = {}) => {
          this.#noteRead(undefined);
          return order.count(range, this.#reading(table, order));
        },
        iterate: (range = {}) => this.#iterate(table, order.iterate(range, this.#reading(table, order)), this.meter),
        page: (request, range = {}) => this.#page(table, order, pager, request, range),
      };
    };
    let nullable: readonly string[] | undefined;
    const hasNull = (field: string) => {
      nullable ??= nullableFields(this.definition, table.definition);
      return nullable.includes(field);
    };
    const indexes = [...table.indexes].map(([name, order]) => {
      const unique = table.uniques.find((one) => one.name === name);
      const get = (...fields: unknown[]) => this.#range(table, order, { prefix: unique?.checked(fields), limit: 1 })[0];
      return [name, { ...index(order), ...(unique && { get }) }];
    });
    const size = () => {
      this.#reading(table)?.dependOn(table.sizeTopic);
      return table.rows.tree.size;
    };
    return Object.freeze({
      insert: (row: Row) => this.#insert(table, row),
      patch: (...given: unknown[]) => this.#patch(table, given.slice(0, -1), given.at(-1) as Row, hasNull),
      // A released schema may have an index named `count`, `iterate`, `page`, `insert` or `patch`, and such an index takes
      // precedence over the method.
      ...index(table.rows),
      ...Object.fromEntries(indexes),
      get: (...key: unknown[]) => {
        const text = this.#find(table, key);
        return text === undefined ? undefined : this.#decode(table, text);
      },
      has: (...key: unknown[]) => this.#find(table, key) !== undefined,
      put: (row: Row) => this.put(this.#open(table), row),
      delete: (...key: unknown[]) => this.delete(this.#open(table), key),
      get size() {
        return size();
      },
    });
  }

  /** Decodes a row for the running handler. */
  #decode(table: StoredTable, text: RowText): Row {
    const row = table.decode(text);
    if (this.meter !== undefined) this.unfilled?.protect(table, row, this.meter);
    return this.rowView === undefined ? row : this.rowView(table, row);
  }

  /** Every use of a table by any handler passes here. Throws if the table is being migrated, or awaits its upgrade. */
  #open(table: StoredTable, access: TableAccess = "write"): StoredTable {
    if (table.isClosed && !this.opensAll) throw this.closedError(table.definition.name);
    this.unfilled?.check(table, access, this.#reader?.context);
    return table;
  }

  /** The context of the running query, if it has one. Throws outside of calls. */
  #reading(table: StoredTable, order: RowOrder = table.rows): RuleReader | undefined {
    if (this.#reader === undefined) this.#writing();
    this.#open(table, order);
    if (order !== table.rows && !this.builds.admits(order, this.meter?.context))
      throw this.failCall(unbuiltIndexError(order.name));
    return this.#reader?.context;
  }

  #writing(): Writer {
    if (this.#writer !== undefined) return this.#writer;
    if (this.#reader !== undefined) throw ownError(new TypeError("a query cannot change a table"));
    throw ownError(
      new TypeError("tables work only during the call of a handler; read and change them before you return"),
    );
  }
}

/** Throws `RangeError` for a row that a snapshot could not store. */
export function checkRowLength(table: StoredTable, { length }: Uint8Array): void {
  const bytesMax = sharedLimits.payloadBytesMax - CHUNK_FRAME_BYTES;
  if (length > bytesMax)
    throw ownError(new RangeError(`a row of ${table.rows.name} is ${length} bytes, the limit is ${bytesMax}`));
}

/** A row must fit into a chunk of a snapshot, with the chunk's own fields. */
const CHUNK_FRAME_BYTES = 16;
