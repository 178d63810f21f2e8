import type { Inspection, RowSelection } from "../protocol/replicated/system-port.ts";
import type { TableDefinition } from "../service/definition.ts";
import { count } from "../shell/check-options.ts";

/** The tables of a service as a query has them. They show the state at each call, also while a migration has closed them. */
export function testTables(tables: readonly TableDefinition[], inspect: () => Inspection): object {
  return Object.fromEntries(tables.map((table) => [table.name, testTable(table, inspect)]));
}

function testTable({ name, key, indexes, unique = {} }: TableDefinition, inspect: () => Inspection): object {
  const orderOf = (index: string | undefined, partCount: number) => {
    const range = ({ limit, ...bounds }: RowSelection & { readonly limit?: number } = {}) => {
      const rowsMax = limit === 0 || limit === ALL ? limit : count("limit", limit, ALL);
      const rows: object[] = [];
      for (const row of inspect().rows(name, { ...bounds, index })) {
        if (rows.length >= rowsMax) break;
        rows.push(row);
      }
      return rows;
    };
    const get = (...parts: unknown[]) => {
      if (parts.length === partCount) return range({ prefix: parts, limit: 1 })[0];
      throw new TypeError(`the key of ${index ?? name} has ${partCount} parts, not ${parts.length}`);
    };
    return { range, get, count: (bounds?: RowSelection) => range(bounds).length };
  };
  const rows = orderOf(undefined, key.length);
  const orders = Object.entries(indexes).map(([index, fields]) => {
    const { get, ...order } = orderOf(index, fields.length);
    return [index, index in unique ? { ...order, get } : order];
  });
  return {
    ...Object.fromEntries(orders),
    ...rows,
    has: (...parts: unknown[]) => rows.get(...parts) !== undefined,
    get size() {
      return inspect()
        .tables()
        .find((table) => table.name === name)?.rows;
    },
  };
}

const ALL = Number.POSITIVE_INFINITY;
