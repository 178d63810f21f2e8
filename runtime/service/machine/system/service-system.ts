import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type {
  AdminCommand,
  CheckedRows,
  CommandLayouts,
  EncodedAdminCommand,
  RowsCommand,
  SystemMeasurements,
  SystemPort,
} from "../../../protocol/replicated/system-port.ts";
import { systemTablesSince } from "../old-formats/without-system-tables.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { applyAdminCommand, checkRows, encodeAdminCommand } from "./admin-commands.ts";
import type { SystemRules } from "./system-rules.ts";

/** Gives a member access to a service's system tables, even after a snapshot has replaced the database. */
export class ServiceSystem implements SystemPort {
  readonly #calls: () => Transactions;

  constructor(calls: () => Transactions) {
    this.#calls = calls;
  }

  get since(): number {
    return systemTablesSince(this.#calls().database);
  }

  get figures(): SystemMeasurements {
    return this.#rules().tables.figures;
  }

  get stall(): string | undefined {
    if (!this.#rules().isStalled) return undefined;
    const text =
      this.#rules()
        .tables.problems.get(REWRITE_TIMER)
        ?.text.replace(/^Error: /, "") ?? "a batch has failed";
    const { undoesTo } = this.#rules().migrations;
    // A rollback goes back one release, whereas a deploy can have skipped some.
    const canCancel = undoesTo === this.#calls().code.version - 1;
    const undo = canCancel ? ". --roll-back cancels it" : ". It cannot be cancelled";
    return `${text}. The migration is tried again after pauses, and hawser rows can repair a row meanwhile${undo}`;
  }

  get keepsOrder(): boolean {
    return this.#calls().database.keepsOrder;
  }

  modeOf(to: number): "Undo" | undefined {
    return this.#rules().isStalled && this.#rules().migrations.undoesTo === to ? "Undo" : undefined;
  }

  get commandLayouts(): CommandLayouts {
    return this.#calls().database.commandLayouts;
  }

  misreading(command: Uint8Array, version: number): string | undefined {
    const { code, database } = this.#calls();
    const { storedCatalog, commandLayouts } = database;
    if (storedCatalog === undefined || commandLayouts === "stored") return undefined;
    const decoded = code.messages.tryDecode("command", command);
    // All code refuses a command that is newer than the active version. A rollback can leave such commands in the log.
    const versionMax = code.schemaVersionOf(version);
    // A frame that cannot be read does not say which command it is.
    if (decoded === undefined) return storedCatalog.anyCommandProblem(versionMax);
    if (decoded.version > versionMax) return undefined;
    const problem = storedCatalog.problemOf("command", decoded.message.type, decoded.version);
    return problem && `${decoded.message.type}: ${problem}`;
  }

  get wantedZone(): string | undefined {
    return this.#rules().tables.wantedZones.first()?.zone;
  }

  zonesOlderThan(release: string): readonly string[] {
    return [...this.#rules().tables.zones.all()].flatMap(({ zone, rules }) => (rules.release < release ? [zone] : []));
  }

  encode(order: AdminCommand, version: number): EncodedAdminCommand {
    return encodeAdminCommand(this.#calls(), order, version);
  }

  check(order: RowsCommand, version: number, absent: readonly string[]): CheckedRows {
    return checkRows(this.#calls(), order, version, absent);
  }

  applyAdminCommand(payload: Uint8Array, context: ApplyContext): number {
    return applyAdminCommand(this.#calls(), this.#rules(), payload, context);
  }

  #rules(): SystemRules {
    return this.#calls().system;
  }
}
