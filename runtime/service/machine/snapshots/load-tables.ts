import type { LoadTables } from "../../../storage/state/stored-state.ts";
import type { ServiceDefinition } from "../definition.ts";
import { restored } from "./table-snapshots.ts";
import { summaryOf } from "./table-summaries.ts";

/**
 * Loads tables for a restore. The definition need not be that of the code which will start the store: the signatures tell
 * that code which trees fit it, and it checks the unique indexes and counts the jobs of each type itself.
 */
export function tableLoader(definition: ServiceDefinition): LoadTables {
  return async (chunks, stored) => {
    const summary = summaryOf(await restored(definition, chunks, undefined, stored), BEFORE_ALL_VERSIONS);
    return { ...summary, tables: summary.tables.map((table) => ({ ...table, groups: {} })) };
  };
}

/** No index is unique in this version. */
const BEFORE_ALL_VERSIONS = 0;
