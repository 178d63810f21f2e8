import type { Context } from "../service-code.ts";
import type { Table } from "../tables/table-types.ts";

/** Records which tables one call of a step uses, and the rows that its patches return. */
export class TableUses {
  /** The tables for the step. */
  readonly tables: Context["tables"];
  readonly names: Set<string> = new Set();
  readonly #patched = new Map<unknown, string>();

  constructor(tables: Context["tables"]) {
    // The proxy needs a copy, because it must return other objects than the frozen original has.
    this.tables = new Proxy({ ...tables }, { get: (all, name) => this.#use(String(name), Reflect.get(all, name)) });
  }

  /** The table whose `patch` has returned this very object. */
  tableOfPatched(row: object): string | undefined {
    return this.#patched.get(row);
  }

  #use(name: string, table: Table<object, unknown[]> | undefined): object | undefined {
    this.names.add(name);
    // A released schema may have an index named `patch`.
    if (typeof table?.patch !== "function") return table;
    const patch: typeof table.patch = (...given) => {
      const row = table.patch(...given);
      this.#patched.set(row, name);
      return row;
    };
    return Object.create(table, { patch: { value: patch } });
  }
}
