import type { ExportedRow, RowSelection, ScheduledState } from "../../runtime/protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { ServiceInspection } from "../../runtime/service/machine/inspection/service-inspection.ts";
import { ServiceMessages } from "../../runtime/service/machine/messages/service-messages.ts";
import type { Database } from "../../runtime/service/machine/tables/database.ts";
import type { StoredTable } from "../../runtime/service/machine/tables/stored-table.ts";
import { needsService, type StoredDefinition } from "./stored-definition.ts";

/** Shows the state of a directory or a backup, which lack the functions of conversions. */
export class StoredInspection extends ServiceInspection {
  readonly #database: Database;
  readonly #definition: StoredDefinition;

  constructor(database: Database, definition: StoredDefinition, scheduled: ScheduledState) {
    super(database, new ServiceMessages(definition), scheduled);
    this.#database = database;
    this.#definition = definition;
  }

  override exportedRows(name: string, selection: RowSelection): Iterable<ExportedRow> {
    const table = this.#database.table(name);
    for (const { name: field } of table.indexes.get(selection.index ?? "")?.keys.fields ?? []) {
      const since = this.#definition.computedSince.get(`${name}.${field}`);
      if (since === undefined || this.#releasesIn(table).every((release) => release >= since)) continue;
      throw new InvalidArgumentError(
        `only the service can compute ${field} for the rows from before release ${since}: ` +
          "leave out the index, or give the URL of the service's admin endpoint",
      );
    }
    return super.exportedRows(name, selection);
  }

  /** Rows that only the service can bring into the active release are like rows that wait for their migration. */
  protected override isMixed(table: StoredTable): boolean {
    if (super.isMixed(table)) return true;
    const { activeVersion: active } = this.#database;
    const { message } = table.definition;
    const isUnreadable = (release: number) => needsService(this.#definition, message, release, active);
    return this.#definition.versions.some(isUnreadable) && this.#releasesIn(table).some(isUnreadable);
  }

  #releasesIn(table: StoredTable): readonly number[] {
    return [...table.versions.counts.keys()];
  }
}
