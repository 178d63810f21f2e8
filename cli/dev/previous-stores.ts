import { readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { textIfAny } from "./file-watch.ts";

/** Where the data from before a change of the schema is. */
export interface Previous {
  /** The store just before the change. */
  readonly store: string;
  /** For each new field that an earlier change has dropped: the last store with its values. */
  readonly earlier: readonly { readonly field: string; readonly store: string }[];
}

/**
 * Moves a store into `folder` under the next number, and deletes the oldest ones. `changes` are those of the conversion
 * that replaced the store.
 */
export function keepAsPrevious(store: string, folder: string, changes: readonly string[]): Previous {
  const numbers = readdirSync(folder)
    .flatMap((name) => /^previous-([1-9]\d*)$/.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => b - a);
  const pathOf = (number: number) => join(folder, `previous-${number}`);
  const own = pathOf((numbers[0] ?? 0) + 1);
  writeFileSync(join(store, CHANGES_FILE), changes.join("\n"));
  renameSync(store, own);
  const others = numbers.map(pathOf);
  for (const path of others.splice(STORES_MAX - 1)) rmSync(path, { recursive: true, force: true });
  const earlier = changes.flatMap((change) => {
    const [, table, field] = /^rows of (\S+) get .* in the field (\S+) \(\d+\)$/.exec(change) ?? [];
    const loss = `rows of ${table} lose the field ${field} (`;
    const found = field && others.find((path) => textIfAny(join(path, CHANGES_FILE)).includes(loss));
    return found ? { field: `${table}.${field}`, store: found } : [];
  });
  return { store: own, earlier };
}

const CHANGES_FILE = "changes.txt";
const STORES_MAX = 10;
