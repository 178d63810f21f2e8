/**
 * No history records the edition of a draft, and the owner may delete the key before the store's log has reached format 6.
 * So a service takes the keys that its schema lacks from the schema in its store, and passes them on in its own snapshots.
 */
import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import { historyIn } from "../../../shared/release/history.ts";
import type { Database } from "../tables/database.ts";
import type { ServiceCatalog } from "../upgrades/layouts.ts";

/** `schema` is that of a snapshot's catalog. */
export function takeStoredKeys(database: Database, schema: string, logFormat: number | undefined): void {
  if (logFormat === undefined || hasCommonRules(logFormat)) return;
  const { definition } = database;
  const { strict, editions, systemTables } = historyIn(schema);
  // The keys of a later release say nothing about the entries that this code has written.
  const newest = definition.versions.at(-1) ?? 1;
  const sinceOf = (key: { readonly since: number } | undefined) => (key && key.since <= newest ? key.since : undefined);
  const secondSince = sinceOf(editions?.[2]);
  database.formerKeys = {
    systemTablesSince: definition.systemTablesSince ?? sinceOf(systemTables),
    strictSince: definition.strictSince ?? sinceOf(strict),
    editionsSince: definition.editionsSince ?? (secondSince === undefined ? undefined : { 2: secondSince }),
  };
}

/**
 * The catalog for a snapshot. Before format 6 its schema also has the keys that were taken from the store, and lacks those
 * that the tools of 0.5.0 cannot read.
 */
export function catalogWithKeys({ definition, formerKeys }: Database, logFormat: number | undefined): ServiceCatalog {
  const { catalog } = definition;
  if (logFormat === undefined || hasCommonRules(logFormat)) return catalog;
  const { systemTablesSince, strictSince, editionsSince } = formerKeys;
  const taken = {
    ...(systemTablesSince !== definition.systemTablesSince && { systemTables: { since: systemTablesSince } }),
    ...(strictSince !== definition.strictSince && { strict: { since: strictSince } }),
    ...(editionsSince !== definition.editionsSince && { editions: { 2: { since: editionsSince?.[2] } } }),
  };
  // The schema is changed as text, because it may have values that JSON cannot write.
  const own = catalog.schema.replace(LATER_KEYS, "");
  const schema = Object.keys(taken).length === 0 ? own : `${JSON.stringify(taken).slice(0, -1)},${own.slice(1)}`;
  return schema === catalog.schema ? catalog : { ...catalog, schema };
}

/** `storedSchemaText` writes these keys first. */
const LATER_KEYS = /(?<="shortForm":\{)"checkedSince":\d+,("statedFinite":\[[^\]]*\],)?(?="format":1)/;
