import { isRecord } from "../../../wire/values.ts";
import type { ServiceDefinition, TableDefinition } from "../definition.ts";
import { isSameValue } from "../messages/same-value.ts";
import type { Row } from "../tables/stored-table.ts";
import { fieldsLacking, type ServiceCatalog } from "./layouts.ts";

/** The versions of the schema from `first` to `last`, forwards or back, without the retired ones. */
export function versionsFrom({ versions }: ServiceDefinition, first: number, last: number): readonly number[] {
  const between = versions.filter((one) => Math.min(first, last) <= one && one <= Math.max(first, last));
  return first < last ? between : between.reverse();
}

/** Returns the fields of a row that, in one of the versions `others`, hold something that `version` cannot represent. */
export function fieldsLost(
  { catalog }: ServiceDefinition,
  table: TableDefinition,
  version: number,
  others: readonly number[],
): readonly string[] {
  const byKey = known.get(catalog) ?? new Map<string, readonly string[]>();
  const key = `${table.name} ${version} ${others}`;
  let fields = byKey.get(key);
  if (fields === undefined) {
    const layouts = catalog.layouts.filter(({ kind, name }) => kind === "row" && name === table.name);
    const own = layouts.find((layout) => layout.version === version);
    fields = layouts.flatMap((other) => (own && others.includes(other.version) ? fieldsLacking(other, own) : []));
    known.set(catalog, byKey.set(key, fields));
  }
  return fields;
}

/**
 * The first of these fields whose value the stored row lacks. Other fields may differ without a loss, such as in the case of a UUID.
 * It takes a shortened list or map for kept, and stays so because logs before format 6 must replay. All else uses `pathLostIn`.
 */
export function firstLost(fields: readonly string[], given: Row, stored: Row): string | undefined {
  // A part without a name has its fields in the row itself.
  return (fields.includes("") ? Object.keys(given) : fields).find((name) => !isKept(given[name], stored[name]));
}

/** Whether a value survived being stored. A value that was left out may be stored as its default. */
function isKept(given: unknown, stored: unknown): boolean {
  if (given === undefined || isSameValue(given, stored)) return true;
  if (!(isRecord(given) || Array.isArray(given)) || typeof stored !== "object" || stored === null) return false;
  return Object.entries(given as object).every(([name, value]) => isKept(value, Reflect.get(stored, name)));
}

const known = new WeakMap<ServiceCatalog, Map<string, readonly string[]>>();
