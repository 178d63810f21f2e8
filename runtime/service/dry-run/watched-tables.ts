import type { Context } from "../service-code.ts";

/** A context that records which tables a handler uses. */
export function watched(own: Context, onUse: (table: string) => void): Context {
  const tables = new Proxy(own.tables, {
    get(all, name) {
      onUse(String(name));
      return Reflect.get(all, name);
    },
  });
  return { ...own, tables };
}
