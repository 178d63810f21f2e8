import type { StateStore } from "../../../storage/state/state-store.ts";
import type { FamilyCodec, KeyField, TableDefinition } from "../definition.ts";
import { IndexLoader } from "../indexes/index-loader.ts";
import { UniqueIndex } from "../indexes/unique-index.ts";
import type { GroupSizes } from "./group-sizes.ts";
import { keyText, type TreeKey } from "./keys.ts";
import { heapRatio, placeBytes, rowBytes } from "./row-heap.ts";
import { RowOrder } from "./row-order.ts";
import { type RowSums, weightOf } from "./row-sums.ts";
import { bytesOf, type RowText } from "./row-text.ts";
import { RowVersionCounts } from "./row-version-counts.ts";

/** A decoded row. */
export type Row = Readonly<Record<string, unknown>>;

/** Receives the changes that watches may depend on. */
export interface ChangeListener {
  changed(topic: string, key?: string): void;
}

/** The rows of one table with its indexes. It checks nothing, and knows nothing of handlers and their calls. */
export class StoredTable {
  readonly definition: TableDefinition;
  readonly rows: RowOrder;
  readonly indexes: ReadonlyMap<string, RowOrder>;
  readonly uniques: readonly UniqueIndex[];
  /** The topic of watches that read the number of rows. */
  readonly sizeTopic: string;
  /** The greatest amount of heap that new rows take for each byte that they count against `limits.tablesBytesMax`. */
  readonly heapRatios: { readonly usual: number; readonly worst: number };
  readonly sums: RowSums;
  /** Whether the table is a system table. */
  readonly isSystem: boolean;
  /** This table's part of `sums.bytes`. */
  bytes = 0;
  /** Divides `bytes` among groups of rows. It must be set while the table is empty. */
  groups: GroupSizes | undefined;
  /** It stays empty for a system table. */
  readonly versions: RowVersionCounts = new RowVersionCounts();
  /** The last row that this process could not rewrite, so that an event can name it without a search. */
  leftBehind: TreeKey | undefined;
  /** Set on disk, where no start has read all rows. It gets a decoder's error, and returns the error to throw. */
  onUnreadable: ((cause: unknown) => unknown) | undefined;
  /** Whether the table is locked, so that only a migration may use it. */
  isClosed = false;
  /** Whether the table has a handler `changed`. */
  isFollowed = false;
  /** Whether two of the loaded rows have the same key. */
  hasDuplicates = false;
  /** The names of the trees on disk, that of the rows first. It is empty in memory. */
  readonly treeNames: Map<RowOrder, string> = new Map();
  readonly #codec: FamilyCodec;
  #loader: IndexLoader | undefined;

  constructor(definition: TableDefinition, codec: FamilyCodec, sums: RowSums, isSystem = false, store?: StateStore) {
    const { name, key, indexes, unique = {} } = definition;
    this.definition = definition;
    const newOrder = (index: string | undefined, fields: readonly KeyField[]) => {
      const treeName = store?.addTree();
      const order = new RowOrder(
        index === undefined ? name : `${name}.${index}`,
        fields,
        store?.tree(treeName as string),
      );
      if (treeName !== undefined) this.treeNames.set(order, treeName);
      return order;
    };
    this.rows = newOrder(undefined, key);
    this.indexes = new Map(Object.entries(indexes).map(([index, own]) => [index, newOrder(index, indexKey(own, key))]));
    this.uniques = Object.entries(unique).map(
      ([index, versions]) =>
        new UniqueIndex(name, index, this.indexes.get(index) as RowOrder, indexes[index] ?? [], versions),
    );
    this.sizeTopic = `${name}.size`;
    const orders = [this.rows, ...this.indexes.values()].map(({ keys }) => keys.fields);
    this.heapRatios = { usual: heapRatio(orders, "usual"), worst: heapRatio(orders, "worst") };
    this.#codec = codec;
    this.sums = sums;
    this.isSystem = isSystem;
  }

  /** The order of the key, and then those of the indexes. */
  get orders(): readonly RowOrder[] {
    return [this.rows, ...this.indexes.values()];
  }

  get codec(): FamilyCodec {
    return this.#codec;
  }

  /** Takes what another table with the same definition has counted of its rows. */
  copyCountsFrom(other: StoredTable): void {
    this.bytes = other.bytes;
    this.versions.clear();
    for (const [version, count] of other.versions.counts) this.versions.add(version, count);
    if (other.groups !== undefined) this.groups?.copyFrom(other.groups);
  }

  /** Gives an empty table the rows and indexes of another one with the same definition. */
  copyFrom(other: StoredTable): void {
    this.onUnreadable = other.onUnreadable;
    this.copyCountsFrom(other);
    this.rows.copyFrom(other.rows);
    for (const [name, index] of this.indexes) index.copyFrom(other.indexes.get(name) as RowOrder);
  }

  /** Throws `WireError` if the row does not fit that version of the schema. */
  encode(row: unknown, version: number): Uint8Array {
    const message = { type: this.definition.message, row };
    return this.#codec.encode(message, version);
  }

  decode(text: RowText): Row {
    return rowIn(this.decodeStored(text).message);
  }

  decodeStored(text: RowText, codec: FamilyCodec = this.#codec): ReturnType<FamilyCodec["decode"]> {
    try {
      return codec.decode(bytesOf(text));
    } catch (cause) {
      throw this.onUnreadable?.(cause) ?? cause;
    }
  }

  decodeBytes(bytes: Uint8Array): Row {
    return rowIn(this.#codec.decode(bytes).message);
  }

  /** The version of the schema in which a row is stored. */
  versionOf(text: RowText): number {
    return this.decodeStored(text, this.#codec.unconverted).version;
  }

  keyOf(row: Row): TreeKey {
    // The rules of the schema make the fields of a key required.
    return this.rows.keys.ofRow(row) as TreeKey;
  }

  /** Adds a row of a snapshot to a table that was empty. In memory it is not in the trees until `finishLoading`. */
  load(row: Row, text: RowText, version: number): void {
    if (this.treeNames.size > 0) {
      const key = this.keyOf(row);
      if (this.rows.get(key) === undefined) this.replace(key, undefined, text, row, undefined, version);
      else this.hasDuplicates = true;
      return;
    }
    this.#loader ??= new IndexLoader([this.rows, ...this.indexes.values()]);
    this.bytes += weightOf(text);
    if (!this.isSystem) this.versions.add(version, 1);
    this.groups?.count(row, text, 1);
    this.sums.count(text, 1);
    this.sums.heapBytes += rowBytes(text) + this.#loader.add(row, text);
  }

  /** The heap that `load` would count for a row. */
  heapOf(row: Row, text: RowText): number {
    let bytes = rowBytes(text) + placeBytes(this.keyOf(row));
    for (const { keys } of this.indexes.values()) bytes += placeBytes(keys.ofRow(row));
    return bytes;
  }

  /** Returns false if two rows have the same key. The table cannot be used then. */
  async finishLoading(): Promise<boolean> {
    const loader = this.#loader;
    this.#loader = undefined;
    return loader?.finish() ?? !this.hasDuplicates;
  }

  /** Replaces the row at a key. `undefined` stands for no row. A caller that has the decoded new row and its version passes them. */
  replace(
    key: TreeKey,
    old: RowText | undefined,
    text: RowText | undefined,
    row?: Row,
    listener?: ChangeListener,
    version?: number,
  ): void {
    const hasDerived = this.indexes.size > 0 || this.groups !== undefined;
    const stored = hasDerived && old !== undefined ? this.decodeStored(old) : undefined;
    if (!this.isSystem) {
      const from = old === undefined ? undefined : (this.versions.only ?? stored?.version ?? this.versionOf(old));
      const to = text === undefined ? undefined : (version ?? this.versionOf(text));
      if (from !== to && from !== undefined) this.versions.add(from, -1);
      if (from !== to && to !== undefined) this.versions.add(to, 1);
    }
    const { sums } = this;
    if (text?.length !== old?.length) {
      this.bytes += weightOf(text) - weightOf(old);
      sums.heapBytes += rowBytes(text) - rowBytes(old);
    }
    if (old !== undefined) sums.count(old, -1);
    if (text !== undefined) sums.count(text, 1);
    if ((old === undefined) !== (text === undefined)) sums.heapBytes += (old === undefined ? 1 : -1) * placeBytes(key);
    this.rows.set(key, old, text);
    listener?.changed(this.rows.name, keyText(key));
    if (old === undefined || text === undefined) listener?.changed(this.sizeTopic);
    if (!hasDerived) return;
    const before = stored && rowIn(stored.message);
    const after = text === undefined ? undefined : (row ?? this.decode(text));
    if (old !== undefined) this.groups?.count(before as Row, old, -1);
    if (text !== undefined) this.groups?.count(after as Row, text, 1);
    for (const index of this.indexes.values()) {
      if (index.build?.covers(key) === false) continue;
      const { keys, name } = index;
      const from = before && keys.ofRow(before);
      const to = after && keys.ofRow(after);
      if (from !== to) sums.heapBytes += placeBytes(to) - placeBytes(from);
      if (from !== undefined && from !== to) {
        index.set(from, old, undefined);
        listener?.changed(name, keyText(from));
      }
      if (to !== undefined && text !== undefined) {
        index.set(to, from === to ? old : undefined, text);
        listener?.changed(name, keyText(to));
      }
    }
  }
}

/** The key of an index has its own fields, then the others of the table's key. */
export function indexKey(own: readonly KeyField[], key: readonly KeyField[]): readonly KeyField[] {
  return [...own, ...key.filter(({ name }) => !own.some((field) => field.name === name))];
}

/** The values of a row's key, as `Database.delete` takes them. */
export function keyPartsOf({ key }: TableDefinition, row: Row): readonly unknown[] {
  return key.map(({ name }) => row[name]);
}

/** The row in a message of the family `row`. */
export function rowIn(message: object): Row {
  return (message as { readonly row: Row }).row;
}
