import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { Handler } from "../calls/handler-table.ts";
import type { Context, ServiceCode } from "../service-code.ts";
import type { Database } from "../tables/database.ts";

/** What the actions of handlers and the rules of the system tables need of `Transactions`. */
export interface Transactor {
  readonly code: ServiceCode;
  readonly database: Database;
  /** The context of the running transaction. Throws if none runs. */
  readonly context: ApplyContext;
  /** The version of the schema in which the running transaction writes. */
  schemaVersion: number;
  /** Calls a handler in the running transaction. */
  call(handler: Handler | undefined, ...args: readonly unknown[]): unknown;
  /** Runs a transaction, and undoes its changes if `body` throws. If `body` calls the handler of an event, it may run twice. */
  run(context: ApplyContext, body: (own: Context) => unknown): void;
  /** Calls the handlers `changed` for the rows that the transaction has changed so far, and for those that they change. */
  followChanges(own: Context): void;
}
