import { refusePromise } from "../../../protocol/replicated/application-bytes.ts";
import type { CallOutcome, HandlerKind } from "../../../protocol/replicated/call-watcher.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { isError } from "../../../protocol/shared/errors.ts";
import { awaitsUpgradeError } from "../../../protocol/shared/locked-tables.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { currentOrigin, enterOrigin } from "../../../shared/shell/origins.ts";
import { observePlatform } from "../../../shared/shell/platform.ts";
import { setTraps } from "../../../shared/shell/traps.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";
import type { Database } from "../tables/database.ts";
import { Allowance } from "./budget.ts";
import type { Handler, HandlerTable } from "./handler-table.ts";
import { RunningCall } from "./running-call.ts";

/** Calls a service's own code on one database. Nothing else does, so a rule that is added here holds for every handler. */
export class HandlerRunner {
  /** The budget that the handlers `changed` of the running transaction count against. Without one, each has its own. */
  causing: Allowance | undefined;
  /** The first handler of the running transaction that is not known to be repeatable. */
  unchecked: Handler | undefined;
  /** The context of the call in the log to which a conversion belongs. */
  applying: ApplyContext | undefined;
  readonly #table: HandlerTable;
  readonly #database: Database;
  readonly #canRollBack: boolean;
  /** A `Date` that has its trap for good. Fake timers can replace it. */
  #trappedDate: DateConstructor | undefined;

  constructor(table: HandlerTable, database: Database, version: number) {
    database.activeVersion = version;
    this.#table = table;
    this.#canRollBack = database.definition.migrationPlans?.runsPrevious === true;
    this.#database = database;
  }

  /**
   * Returns the handler's result, or `undefined` if the service has no such handler. `context` is `undefined` unless the call
   * belongs to an entry of the log, or to a build.
   */
  call(handler: Handler | undefined, context: ApplyContext | undefined, args: readonly unknown[]): unknown {
    if (handler === undefined) return undefined;
    if (this.#canRollBack && context !== undefined) refuseInRollback(handler, context);
    const holder = handler.holder();
    const run: unknown = holder?.[handler.name];
    if (typeof run !== "function") return undefined;

    const database = this.#database;
    const { watchers, recent, supervisor } = this.#table;
    const call = new RunningCall(handler, context, database, this.#allowanceOf(handler));
    const logged = database.isDraft ? undefined : context;
    if (logged !== undefined) recent.add(handler, logged.index);
    for (const watcher of watchers) watcher.began(handler, logged);

    const outerMeter = database.meter;
    const { isCalling } = this.#table;
    this.#table.isCalling = true;
    let hasThrown = true;
    database.meter = call;
    const removeTraps = Date === this.#trappedDate ? undefined : this.#setTraps();
    call.outer = observePlatform(call);
    const outerOrigin = enterOrigin(handler.origin);
    try {
      const skipped = (logged as Partial<WithSystemCalls> | undefined)?.system?.skipped;
      if (logged !== undefined && skipped?.planned !== undefined) call.fault = skipped.faultOf(logged.id, handler.path);
      if (call.fault !== undefined) throw call.fault;
      const result: unknown =
        supervisor === undefined
          ? Reflect.apply(run, holder, args)
          : supervisor.run({ handler, logged, isDryRun: logged !== context, run, holder, args });
      refusePromise(result, NOUNS[handler.kind] ?? "a handler");
      if (call.fault !== undefined) throw call.fault;
      if (WITHOUT_RESULT.has(handler.kind) && isError(result) && !hasFormerRules())
        throw ownError(new TypeError(`${handler.path} returned an error: throw it`));
      hasThrown = false;
      return result;
    } catch (error) {
      if (call.fault === undefined) throw error;
      // After a random value, members take different paths through the handler. So nothing that it has done since may
      // decide the outcome: neither its own error, nor a locked table that it has met.
      database.forgetClosed();
      throw call.fault;
    } finally {
      enterOrigin(outerOrigin);
      observePlatform(call.outer);
      removeTraps?.();
      database.meter = outerMeter;
      this.#table.isCalling = isCalling;
      // A call can run within another one, as a conversion does. Reports run the program's logger, so they wait for the
      // outermost.
      if (!isCalling) supervisor?.callEnded();
      for (const watcher of watchers) watcher.ended(handler, call, hasThrown);
    }
  }

  /** Makes the calls of a build. If one is interrupted, this throws its error, and no `catch` or `finally` within `calls` has run. */
  batch(calls: () => void): void {
    const { supervisor } = this.#table;
    const removeTraps = setTraps("all");
    const origin = currentOrigin();
    try {
      if (supervisor === undefined) calls();
      else supervisor.runBatch(calls);
    } finally {
      removeTraps?.();
      // Only an interrupted call is still open.
      if (this.#table.isCalling) {
        enterOrigin(origin);
        observePlatform(undefined);
        this.#database.meter = undefined;
        this.#table.isCalling = false;
        supervisor?.callEnded();
      }
    }
  }

  convert(name: string, way: "up" | "down", input: unknown): unknown {
    return this.call(this.#table.conversions.get(name)?.get(way), this.applying, [input]);
  }

  /** Tells the watchers how a command or query has ended. */
  settled(handler: Handler | undefined, outcome: CallOutcome): void {
    if (handler === undefined) return;
    for (const watcher of this.#table.watchers) watcher.settled?.(handler, outcome);
  }

  #setTraps(): (() => void) | undefined {
    const remove = setTraps("all");
    if (remove === undefined) this.#trappedDate = Date;
    return remove;
  }

  #allowanceOf(handler: Handler): Allowance {
    const { kind, path, budget } = handler;
    if (kind === "changed" && this.causing !== undefined) {
      if (!handler.isRepeatable) this.unchecked ??= handler;
      return this.causing;
    }
    const allowance = new Allowance(path, budget);
    // The changes of a migration are followed for a whole batch, whose size its author does not choose.
    if (kind !== "command" && kind !== "timer" && kind !== "jobResult" && kind !== "session") return allowance;
    this.causing = allowance;
    if (!handler.isRepeatable) this.unchecked = handler;
    return allowance;
  }
}

/** Handlers that were not written for the previous release must not run in it. Their events are stored for its own code. */
function refuseInRollback({ kind }: Handler, { system }: ApplyContext & Partial<WithSystemCalls>): void {
  if (
    kind === "migration" ||
    kind === "conversion" ||
    kind === "changed" ||
    kind === "jobOption" ||
    system?.aheadMode() !== "RollingBack"
  )
    return;
  throw awaitsUpgradeError("the service is being rolled back: start the code of the active release");
}

const NOUNS: Readonly<Partial<Record<HandlerKind, string>>> = { rule: "a rule", migration: "a migration" };

/** Nothing reads what these return, so an error there would pass for a success. */
const WITHOUT_RESULT: ReadonlySet<HandlerKind> = new Set(["timer", "jobResult", "session", "changed"]);
