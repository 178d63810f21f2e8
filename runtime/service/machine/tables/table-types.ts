import type { ServiceTypes, TableTypes } from "../definition.ts";

export type Tables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: Table<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]> &
    UniqueIndexes<Types["tables"][Name]>;
};

export type ReadTables<Types extends ServiceTypes> = {
  readonly [Name in keyof Types["tables"]]: ReadTable<Types["tables"][Name]["row"], Types["tables"][Name]["key"]> &
    Indexes<Types["tables"][Name]> &
    UniqueIndexes<Types["tables"][Name]>;
};

export type Indexes<Types extends TableTypes> = {
  readonly [Name in keyof Types["indexes"]]: Index<Types["row"], Types["indexes"][Name]>;
};

/** Rows that are sorted by their key. Each read returns new objects, so only `put` changes a row. */
export interface Table<Row, Key extends readonly unknown[]> extends ReadTable<Row, Key> {
  /**
   * Adds the row, or replaces the one with its key. Throws if the row does not fit the schema or a unique index, or the
   * tables are full. A field that the table lacks does not compile, even in a spread.
   */
  put<Given extends PropertyKey = never>(
    // The condition lets a generic function pass its `Row`, which need not be an object.
    row: Row & ([Given] extends [never] ? unknown : NoOtherFields<Row, Given>),
  ): void;
  /** Adds a row like `put`, but throws `DuplicateError` with an empty `index` if there is a row with its key. */
  insert<Given extends PropertyKey = never>(
    row: { readonly [Name in keyof Row as Name & string]: Row[Name] } & NoOtherFields<Row, Given>,
  ): void;
  // Without `object`, the compiler would infer no names from a value that shares no field with the row, such as a promise.
  /**
   * Changes some fields of the row with this key, and returns the new row. `undefined` keeps a field, and `null` clears an
   * optional one. A record or a list is replaced as a whole. Throws like `put`, and refuses the call if there is no such row.
   */
  patch<Given extends Changes<Row> & object>(...keyAndChanges: [...Key, Given & OnlyFieldsOf<Row, Given>]): Row;
  /** Returns false if there is no such row. */
  delete(...key: Key): boolean;
}

export interface ReadTable<Row, Key extends readonly unknown[]> extends Index<Row, Key> {
  get(...key: Key): Row | undefined;
  has(...key: Key): boolean;
  /** The number of rows. */
  readonly size: number;
}

/** A sorted view of a table's rows. The key of an index has the index's own fields, then those of the table's key. */
export interface Index<Row, Key extends readonly unknown[]> {
  range(range?: Range<Key>): Row[];
  /** The number of rows that `range` would return. No row is decoded. */
  count(range?: Range<Key>): number;
  /**
   * The rows that `range` would return now, one by one, even if the loop changes the table. Only the rows that are taken
   * count against the budget. A watch depends on the whole range.
   */
  iterate(range?: Range<Key>): IterableIterator<Row>;
  /**
   * One page of a range. Pass the query's arguments as `request`: they select a part of the range, and can never reach
   * outside it.
   */
  page<Item = Row>(request: PageRequest, range?: PageRange<Row, Key, Item>): Page<NoInfer<Item>>;
}

/**
 * Selects the rows that meet all conditions. Each bound is a key, or its first parts. Strings sort as in JavaScript,
 * enums by their tags, and false before true. Leave a bound out for an open end; a part that is `undefined` or
 * `Infinity` throws `TypeError`.
 */
export interface Range<Key extends readonly unknown[]> {
  /** Rows whose keys start with these parts. */
  readonly prefix?: Bound<Key> | undefined;
  /** Inclusive lower bound. */
  readonly from?: Bound<Key> | undefined;
  /** Inclusive upper bound. Rows whose keys start with these parts are included. */
  readonly to?: Bound<Key> | undefined;
  /**
   * Exclusive lower bound: skips all rows whose keys start with these parts. For the next page, pass the key of a
   * page's last row.
   */
  readonly after?: Bound<Key> | undefined;
  /**
   * Exclusive upper bound: skips all rows whose keys start with these parts. For the next page with `reverse`, pass the
   * key of a page's last row.
   */
  readonly before?: Bound<Key> | undefined;
  /** The greatest number of rows to return. Default: all. */
  readonly limit?: number | undefined;
  /** Begins with the last row of the range. */
  readonly reverse?: boolean | undefined;
}

/**
 * The first parts of a key. A bound without parts matches all rows. No part may be `undefined`, because a missing user
 * or cursor would then select the wrong rows.
 */
export type Bound<Key extends readonly unknown[]> =
  | readonly []
  | Readonly<Key>
  // Optional elements would take `undefined` unless a program is compiled with `exactOptionalPropertyTypes`.
  | (Key extends readonly [...infer First, unknown] ? Bound<First> : never);

/** The condition chooses a key, for the same reason as in `IfCaller`. */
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

/** The arguments that `pages` gives a query. */
export interface PageRequest {
  /** The `next` of the previous page. A cursor is a place between two rows, so it stays valid when the rows change. */
  readonly cursor?: string | undefined;
  /** The greatest number of rows. Default: 20. */
  readonly limit?: number | undefined;
  /** For live lists: a cursor or `"end"`, up to which the page goes. The page may then exceed its limit. */
  readonly until?: string | undefined;
}

export interface PageRange<Row, Key extends readonly unknown[], Item = Row> extends Omit<Range<Key>, "limit"> {
  /**
   * Skips the rows for which it returns false. A cursor can reveal the key of a skipped row, so keep secret rows out of
   * the range itself.
   */
  readonly filter?: ((row: Row) => boolean) | undefined;
  /**
   * Returns the item that replaces a row in the page, or `undefined` to skip the row. Rows that it reads count toward
   * the page's size.
   */
  readonly map?: ((row: Row) => Item | undefined) | undefined;
  /**
   * The greatest number of rows to scan. A page can therefore be short or empty, and still have `next`. Default: 1,000.
   */
  readonly scanMax?: number | undefined;
}

export interface Page<Row> {
  readonly rows: Row[];
  /** The cursor of the next page, unless this one has reached the end of the range or its `until`. */
  readonly next?: string;
  /** For live lists: the cursor at which to divide a page that has grown. */
  readonly split?: string;
}

/**
 * Refuses the names among `Given` that a row would drop, except a command's own `type`. Only the names are inferred, so that
 * TypeScript still finds unknown fields in nested literals.
 */
export type NoOtherFields<Row, Given extends PropertyKey> = {
  readonly [Name in Given]?: Name extends keyof Row | "type" | symbol ? unknown : { readonly tableLacksField: Name };
};

export type Changes<Row> = {
  readonly [Name in keyof Row as Name & string]?: Row[Name] | undefined | (undefined extends Row[Name] ? null : never);
};

/** A command's own `type` is ignored, unless it would overwrite a field. */
export type OnlyFieldsOf<Row, Given> = {
  readonly [Name in Exclude<keyof Given & string, keyof Row | "type">]: never;
} & ("type" extends keyof Row ? WholeRow : unknown);

/**
 * Marks the arguments of a command with optional fields. They are `undefined` when the caller leaves them out, so spreading
 * them over a row would erase the row's values. The mark survives the spread, and `put` refuses a marked row. The mark
 * exists only in types.
 */
export interface PartialRow {
  readonly [spreadErasesFields]?: "use patch or insert";
}

export interface WholeRow {
  readonly [spreadErasesFields]?: never;
}

declare const spreadErasesFields: unique symbol;
