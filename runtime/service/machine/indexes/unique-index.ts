import { ownError } from "../../../protocol/shared/own-errors.ts";
import { withRefusal } from "../../../protocol/shared/refusal.ts";
import { existsIn, type KeyField, type VersionSpan } from "../definition.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowOrder } from "../tables/row-order.ts";

/** A row has the same fields in a unique index as another row, or `insert` got a key that exists. The table is unchanged. */
export class DuplicateError extends Error {
  override readonly name = "DuplicateError";
  readonly table: string;
  /** The name of the unique index. Empty if the duplicate is the table's key. */
  readonly index: string;

  constructor(table: string, index: string, fields: readonly string[]) {
    const subject = index === "" ? `the key of ${table}` : `${table}.${index}`;
    super(`${subject} is unique, and another row has the same ${fields.join(" and ")}`);
    this.table = table;
    this.index = index;
    // The message names only fields, so callers may read it.
    withRefusal(this, { kind: "Declined" });
  }
}

type Row = Readonly<Record<string, unknown>>;

/**
 * An index in which no two rows have the same fields, in some versions of the schema. A row that lacks one of the fields is
 * not in the index.
 */
export class UniqueIndex {
  readonly name: string;
  readonly fields: readonly string[];
  /** Whether the checkpoint that the rows come from is known to have no duplicates. */
  isVerified = false;
  readonly #table: string;
  readonly #order: RowOrder;
  readonly #versions: VersionSpan;

  constructor(table: string, name: string, order: RowOrder, fields: readonly KeyField[], versions: VersionSpan) {
    this.name = name;
    this.fields = fields.map((field) => field.name);
    this.#table = table;
    this.#order = order;
    this.#versions = versions;
  }

  holdsIn(version: number): boolean {
    return existsIn(version, this.#versions);
  }

  /** Throws `TypeError` unless these are as many values as the index has fields. */
  checked(values: unknown[]): unknown[] {
    if (values.length === this.fields.length) return values;
    const fields = this.fields.join(", ");
    throw ownError(
      new TypeError(`${this.#order.name} has the fields [${fields}], but the number of values is ${values.length}`),
    );
  }

  /**
   * Throws unless a row may replace `old`. A duplicate from an earlier version may stay, until a migration fixes it.
   */
  check(row: Row, old: Row | undefined): void {
    const prefix = this.#prefixOf(row);
    if (prefix !== (old && this.#prefixOf(old)) && this.#count(prefix) > 0) throw this.error;
  }

  /** Whether a stored row has a duplicate. */
  isBrokenBy(row: Row): boolean {
    return this.#count(this.#prefixOf(row)) > 1;
  }

  get error(): DuplicateError {
    return new DuplicateError(this.#table, this.name, this.fields);
  }

  #prefixOf(row: Row): TreeKey | undefined {
    const parts = this.fields.map((name) => row[name]);
    return parts.includes(undefined) ? undefined : this.#order.keys.ofFirstParts(parts);
  }

  #count(prefix: TreeKey | undefined): number {
    return prefix === undefined ? 0 : this.#order.tree.count({ low: prefix, high: this.#order.keys.above(prefix) }, 2);
  }
}
