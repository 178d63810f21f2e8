import type { ServiceTypes, TableTypes } from "./definition.ts";
import type { WithSystemTables } from "./system-types.ts";

export type Tables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: Table<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]> &
    UniqueIndexes<Types["tables"][Name]> &
    WithSystemTables<Types, Counters<Types["tables"][Name]>>;
};

export type ReadTables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: ReadTable<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]> &
    UniqueIndexes<Types["tables"][Name]> &
    WithSystemTables<Types, Counters<Types["tables"][Name]>>;
};

export type Indexes<Types extends TableTypes> = {
  readonly [Name in keyof Types["indexes"]]: Index<Types["row"], Types["indexes"][Name]>;
};

/** Rows that are sorted by their key. Each read returns new objects, so only `put` changes a row. */
export interface Table<Row, Key extends readonly unknown[]> extends ReadTable<Row, Key> {
  /** Adds the row, or replaces the one with its key. Throws if the row does not fit the schema or a unique index, or the tables are full. */
  put(row: Row): void;
  /** Returns false if there is no such row. */
  delete(...key: Key): boolean;
}

export interface ReadTable<Row, Key extends readonly unknown[]> extends Index<Row, Key> {
  get(...key: Key): Row | undefined;
  has(...key: Key): boolean;
  /** The number of rows. */
  readonly size: number;
}

/** An order of a table's rows. The key of an index has the index's own fields, then those of the table's key. */
export interface Index<Row, Key extends readonly unknown[]> {
  range(range?: Range<Key>): Row[];
}

/**
 * Selects the rows that meet all conditions. Each bound is a key, or its first parts. Strings sort as in JavaScript,
 * enums by their tags, and false before true. Leave a bound out for an open end; a part that is `undefined` or
 * `Infinity` throws `TypeError`.
 */
export interface Range<Key extends readonly unknown[]> {
  /** Rows whose keys begin with these parts. */
  readonly prefix?: Bound<Key> | undefined;
  /** Rows from here on. */
  readonly from?: Bound<Key> | undefined;
  /** Rows up to here, with those that begin so. */
  readonly to?: Bound<Key> | undefined;
  /** Rows after all that begin so. The next page begins after the key of a page's last row. */
  readonly after?: Bound<Key> | undefined;
  /** Rows before all that begin so. With `reverse`, the next page begins before the key of a page's last row. */
  readonly before?: Bound<Key> | undefined;
  /** The most rows to return. Default: all. */
  readonly limit?: number | undefined;
  /** Begins with the last row of the range. */
  readonly reverse?: boolean | undefined;
}

/**
 * The first parts of a key. A bound without parts is no condition. No part may be `undefined`, because a missing user or
 * cursor would then select the wrong rows.
 */
export type Bound<Key extends readonly unknown[]> =
  | readonly []
  | Readonly<Key>
  // Optional elements would take `undefined` unless a program is compiled with `exactOptionalPropertyTypes`.
  | (Key extends readonly [...infer First, unknown] ? Bound<First> : never);

export interface Counter<Key extends readonly unknown[]> {
  /** The number of rows that `range` would return. It decodes none. */
  count(range?: Range<Key>): number;
}

export type Counters<Types extends TableTypes> = Counter<Types["key"]> & {
  readonly [Name in keyof Types["indexes"]]: Counter<Types["indexes"][Name]>;
};

/** The condition chooses a key, for the same reason as in `WithSystemTables`. */
export type UniqueIndexes<Types extends TableTypes> = {
  readonly with: {
    readonly [Name in keyof NonNullable<Types["unique"]>]: {
      get(...fields: NonNullable<Types["unique"]>[Name]): Types["row"] | undefined;
    };
  };
  readonly without: unknown;
}[UniqueIndexesOf<Types>];

/** Whether a table is with or without unique indexes. */
export type UniqueIndexesOf<Types extends TableTypes> = Types extends { readonly unique: object } ? "with" : "without";
