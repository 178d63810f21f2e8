import type { Inspection } from "../../protocol/replicated/system-port.ts";
import type { TableDefinition } from "../machine/definition.ts";

/** The tables of a service as a query sees them. They show the state at each call, even while a migration has locked them. */
export function testTables(tables: readonly TableDefinition[], inspect: () => Inspection): object {
  return Object.fromEntries(tables.map((table) => [table.name, testTable(table, inspect)]));
}

function testTable({ name, indexes, unique = {} }: TableDefinition, inspect: () => Inspection): object {
  const at = (tables: object, ...path: string[]) =>
    [name, ...path].reduce((part, key) => Reflect.get(part, key), tables);
  const forwarded = (methods: readonly string[], ...path: string[]) =>
    methods.map((method) => [
      method,
      (...given: unknown[]) =>
        inspect().read((tables) => (at(tables, ...path, method) as (...given: unknown[]) => unknown)(...given)),
    ]);
  const orders = Object.keys(indexes).map((index) => [
    index,
    Object.fromEntries(
      forwarded(["range", "iterate", "count", "page", ...(Object.hasOwn(unique, index) ? ["get"] : [])], index),
    ),
  ]);
  return {
    // An index may have the name `count`.
    ...Object.fromEntries([...forwarded(["range", "iterate", "count", "page", "get", "has"]), ...orders]),
    get size() {
      return inspect().read((tables) => at(tables, "size"));
    },
  };
}
