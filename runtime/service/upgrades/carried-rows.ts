import { existsIn } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import { patched } from "../tables/patch-row.ts";
import type { RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import type { Index, Table } from "../tables/table-types.ts";
import type { Findings } from "./findings.ts";
import { ACCEPT_LOSS, lostInPut, rowName } from "./row-fit.ts";

/** A change between two versions of the schema. */
export interface SchemaChange {
  readonly from: number;
  readonly to: number;
  /** Whether the previous version change is still deleting the rows that it has carried over. */
  readonly isRewriting: boolean;
}

/** What the handler has done with one table. */
interface Use {
  readonly table: StoredTable;
  /** Whether the new version lacks the table. */
  readonly isOld: boolean;
  /** For an old table: the keys of the rows that were read, each with the number of writes before it. */
  readonly read: Map<TreeKey, number>;
  /** The rows that were written, and not read since. */
  readonly unseen: Map<TreeKey, RowText | undefined>;
  /** Number of writes that did not replace a row in `unseen`. */
  copies: number;
  /** The first row that did replace one. */
  replacing?: Row;
}

/**
 * Tracks what `versionChanged` does in a dry run, to find the rows of a removed table that it has not carried over.
 *
 * The handler is opaque, so this class counts instead: each row that the handler does not delete must be read, and there
 * must be as many writes as such rows. A write that replaces an earlier one without reading it does not count, because then
 * two rows have the same new key. If the handler reads nothing of a table, the table is simply removed, unless the version
 * also adds a table.
 */
export class CarriedRows {
  /** The tables for the handler. */
  readonly tables: Database["tables"];
  readonly #database: Database;
  readonly #change: SchemaChange;
  readonly #migrated: ReadonlySet<string>;
  readonly #findings: Findings;
  readonly #uses: readonly Use[];
  #writes = 0;
  #lastRead: { readonly table: StoredTable; readonly row: Row } | undefined;
  #writing: { readonly table: StoredTable; readonly row: Row } | undefined;

  /** `passed`: the tables that migration steps carry over. */
  constructor(database: Database, change: SchemaChange, passed: ReadonlySet<string>, findings: Findings) {
    this.#migrated = passed;
    this.#database = database;
    this.#change = change;
    this.#findings = findings;
    this.#uses = database.stored.map((table) => {
      return { table, isOld: !existsIn(change.to, table.definition), read: new Map(), unseen: new Map(), copies: 0 };
    });
    this.tables = Object.fromEntries(this.#uses.map((use) => [use.table.definition.name, this.#follow(use)]));
  }

  /** Names the rows that the handler was working on, for the error that it has thrown. */
  get place(): string {
    const [read, written] = [this.#lastRead, this.#writing].map((one) => one && rowName(one.table, Object(one.row)));
    return (read ? ` after it has read ${read}` : "") + (written ? `${read ? "," : ""} when it writes ${written}` : "");
  }

  /** Looks for lost rows. Call it when the handler has returned. */
  check(): void {
    const { from, to, isRewriting } = this.#change;
    // Migration steps can carry rows through a table that only the skipped versions have.
    const addsTable = this.#uses.some(
      ({ table: { definition }, isOld }) =>
        (!isOld || this.#migrated.has(definition.name)) && !existsIn(from, definition),
    );
    for (const use of this.#uses) {
      const { name, since, removed = Number.POSITIVE_INFINITY } = use.table.definition;
      // Earlier releases completed a version change even if its handler threw, and kept the rows until the next change.
      const mustCarry = removed <= from ? !isRewriting : addsTable || use.read.size > 0;
      if (use.isOld && since <= to && mustCarry && !this.#migrated.has(name)) this.#checkCarried(use);
    }
    this.#checkReplaced();
  }

  #checkCarried({ table, read }: Use): void {
    const { tree } = table.rows;
    const lost = (key: TreeKey, why: string) =>
      this.#findings.add(`lost ${table.definition.name}`, () => {
        const row = rowName(table, table.decode(tree.get(key) as RowText));
        return `${row} would be deleted, although versionChanged ${why}: copy or delete each row there; ${ACCEPT_LOSS}`;
      });
    const unread = tree.visit({}, (key) => read.has(key));
    if (unread !== undefined) {
      const readCount = [...read.keys()].filter((key) => tree.get(key) !== undefined).length;
      lost(unread, "has not read it");
      this.#findings.addOthers(`lost ${table.definition.name}`, tree.size - readCount - 1);
      return;
    }
    if (this.#writes >= tree.size) return;
    // The lost row is probably one that the handler read without writing anything afterwards.
    const marks = [...read.values(), this.#writes];
    const skipped = [...read.keys()].find((key, at) => marks[at] === marks[at + 1] && tree.get(key) !== undefined);
    lost(
      skipped ?? (tree.after(undefined)?.[0] as TreeKey),
      `writes only ${this.#writes} rows for the ${tree.size} of this table`,
    );
  }

  /**
   * Looks for rows that the handler overwrote. A table that gets a row for each old row has lost none. If there is such
   * a table, a single overwritten row in another table is taken to be a progress counter.
   */
  #checkReplaced(): void {
    const oldRows = this.#uses.reduce((sum, { read }) => sum + read.size, 0);
    const hasWholeCopy = this.#uses.some(({ copies }) => copies >= oldRows);
    for (const { table, copies, replacing } of this.#uses) {
      if (replacing === undefined || copies >= oldRows || (copies === 1 && hasWholeCopy)) continue;
      this.#findings.add(
        `replaced ${table.definition.name}`,
        () =>
          `versionChanged writes ${rowName(table, replacing)} twice, so the first one would be lost: give the rows different ` +
          `keys, or call has() or get() before a put that is meant to replace a row; ${ACCEPT_LOSS}`,
      );
    }
  }

  #follow(use: Use): Database["tables"][string] {
    const { table, isOld, read, unseen } = use;
    const plain = this.#database.tables[table.definition.name] as Database["tables"][string] &
      AnyIndex &
      Table<Row, unknown[]>;
    const see = (row: Row) => {
      this.#lastRead = { table, row };
      if (isOld) read.set(table.keyOf(row), this.#writes);
      else if (unseen.size > 0) unseen.delete(table.keyOf(row));
    };
    const get = (...key: unknown[]) => {
      const row = plain.get(...key);
      if (row !== undefined) see(row);
      return row;
    };
    const { range, page, iterate } = trackingReads(
      { range: plain.range, page: plain.page, iterate: plain.iterate },
      see,
    );
    const edits = {
      page,
      iterate,
      insert: (row: Row) => this.#put(use, row, plain.insert),
      patch: (...given: [...unknown[], Row]) => {
        const before = get(...given.slice(0, -1));
        const row = plain.patch(...(given as [never]));
        // The result already lacks what the version drops. A table with a step keeps that until the step has run.
        const hasStep = this.#migrated.has(table.definition.name);
        this.#put(use, hasStep ? row : patched(before as Row, given.at(-1) as Row, () => false), () => {});
        return row;
      },
    };
    return {
      ...edits,
      count: plain.count,
      ...Object.fromEntries(
        [...table.indexes.keys()].map((name) => [name, trackingReads(Reflect.get(plain, name), see)]),
      ),
      range,
      get,
      has: (...key) => get(...key) !== undefined,
      delete: (...key) => get(...key) !== undefined && plain.delete(...key),
      put: (row) => this.#put(use, row, plain.put),
      get size() {
        return plain.size;
      },
    };
  }

  #put(use: Use, row: Row, write: (row: Row) => void): void {
    const { table, unseen } = use;
    this.#writing = { table, row };
    write(row);
    this.#writing = undefined;
    this.#writes += 1;
    const key = table.keyOf(row);
    const text = table.rows.tree.get(key) as RowText;
    if (unseen.has(key) && unseen.get(key) !== text) use.replacing ??= row;
    else use.copies += 1;
    // A change that only rewrites a table needs no memory for each row.
    if (this.#uses.some(({ read }) => read.size > 0)) unseen.set(key, text);
    const { from, to } = this.#change;
    if (to >= from) return;
    const isMoved = this.#uses.some(({ read }) => read.size > 0);
    const field = lostInPut(this.#database.definition, table, row, text, { from, to, isMoved });
    if (field === undefined) return;
    const problem = () => `versionChanged writes ${rowName(table, row)}, whose ${field} would be lost; ${ACCEPT_LOSS}`;
    this.#findings.add(`dropped ${table.definition.name}`, problem);
  }
}

type AnyIndex = Omit<Index<Row, unknown[]>, "count"> & { get?(...fields: unknown[]): Row | undefined };

/**
 * Wraps an index to track reads. A row of a range counts as read when the handler first takes it from the array, so an
 * error can name the row that the handler was at.
 */
function trackingReads(index: AnyIndex, see: (row: Row) => void): AnyIndex {
  const { range, page, get, iterate } = index;
  const getSeen = (...fields: unknown[]) => {
    const row = get?.(...fields);
    if (row !== undefined) see(row);
    return row;
  };
  return {
    ...index,
    ...(get && { get: getSeen }),
    iterate: (bounds) => seeing(iterate(bounds), see),
    page(request, bounds) {
      const { map = (row: Row) => row as never } = bounds ?? {};
      const seen = (row: Row) => {
        see(row);
        return map(row);
      };
      return page(request, { ...bounds, map: seen });
    },
    range(bounds) {
      const rows = range(bounds);
      const untaken = new Set<unknown>(rows);
      return new Proxy(rows, {
        get(_, property) {
          const value: unknown = Reflect.get(rows, property);
          if (untaken.delete(value)) see(value as Row);
          return value;
        },
      });
    },
  };
}

function* seeing(rows: Iterable<Row>, see: (row: Row) => void): Generator<Row> {
  for (const row of rows) {
    see(row);
    yield row;
  }
}
