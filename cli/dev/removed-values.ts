import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { Fields } from "../../runtime/service/conversions/field-converter.ts";

/**
 * The records from which the draft has removed fields, with the values of those fields. A later save may convert, migrate
 * or restore them. The key names the row or job, and the record in it.
 */
export type RemovedValues = ReadonlyMap<string, Fields>;

export function removedValuesIn(store: string): RemovedValues {
  const path = join(store, FILE);
  return existsSync(path) ? deserialize(readFileSync(path)) : new Map();
}

export function storeRemovedValues(store: string, values: RemovedValues): void {
  if (values.size > 0) writeFileSync(join(store, FILE), serialize(values));
}

const FILE = "removed-values";
