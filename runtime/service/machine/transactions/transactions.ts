import { isDeepStrictEqual } from "node:util";
import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import { HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { WireError } from "../../../wire/wire-error.ts";
import { HandlerRunner } from "../calls/handler-runner.ts";
import type { Handler } from "../calls/handler-table.ts";
import type { RowChange } from "../handlers.ts";
import { setRemovalScope } from "../messages/removed-fields.ts";
import type { Context, ServiceCode } from "../service-code.ts";
import { SystemRules } from "../system/system-rules.ts";
import type { Database } from "../tables/database.ts";
import type { Row } from "../tables/stored-table.ts";
import { checkRepeated, type Effects, effectsOf } from "./first-calls.ts";
import { ServiceActions } from "./service-actions.ts";
import type { Transactor } from "./transactor.ts";

/**
 * Runs handlers on one database. The rows, timers, jobs and server requests of each handler take effect together, or not at
 * all.
 */
export class Transactions implements Transactor {
  readonly code: ServiceCode;
  readonly database: Database;
  readonly runner: HandlerRunner;
  readonly actions: ServiceActions;
  readonly system: SystemRules;
  /** Whether a release may have removed fields. */
  readonly hasRemovals: boolean;
  schemaVersion = 1;
  #context: ApplyContext | undefined;
  /** A wrapper of the service may have staged changes before the running transaction. A repetition would lose those. */
  #canRepeat = false;

  constructor(code: ServiceCode, database: Database) {
    this.code = code;
    this.database = database;
    this.hasRemovals = (code.definition.conversions ?? code.definition.removals) !== undefined;
    database.cursorCiphers = code.cursorCiphers;
    this.runner = new HandlerRunner(code.functions, database, code.version);
    this.system = new SystemRules(this, database.system);
    this.actions = new ServiceActions(this, this.system);
    for (const table of database.stored)
      table.isFollowed = code.handlers.changed?.[table.definition.name] !== undefined;
  }

  get context(): ApplyContext {
    if (this.#context !== undefined) return this.#context;
    throw ownError(
      new TypeError("timers, jobs and send work only during the call of a handler; use them before you return"),
    );
  }

  /** A migration step reads the removed fields, and may spread them. */
  get removedUpTo(): number {
    return this.database.isDraft || this.database.opensAll ? 0 : this.schemaVersion;
  }

  call(handler: Handler | undefined, ...args: readonly unknown[]): unknown {
    return this.runner.call(handler, this.context, args);
  }

  run(context: ApplyContext, body: (own: Context) => unknown, first?: Effects): void {
    const { id, index, version, atUnixMs } = context;
    const { timers, work, send, random, newId } = this.actions;
    const tables = this.database.tables as Context["tables"];
    let isKept = false;
    let toRepeat: Effects | undefined;
    this.begin(context, this.code.schemaVersionOf(version));
    try {
      const own = { id, newId, index, version, atUnixMs, tables, timers, work, jobs: work, send, random };
      body(own);
      if (this.database.opensAll) this.system.migrations.endTransaction(() => this.followChanges(own));
      else this.followChanges(own);
      this.database.rethrowClosed();
      toRepeat = this.checkFirstCall(first, undefined);
      isKept = toRepeat === undefined;
    } catch (error) {
      throw this.failedWith(error);
    } finally {
      this.end(isKept);
    }
    if (toRepeat !== undefined) this.run(context, body, toRepeat);
  }

  /**
   * Call this before a transaction is committed. If it returns effects, roll the transaction back, run it again, and pass those
   * as `first`. See first-calls.ts.
   */
  checkFirstCall(first: Effects | undefined, answer: Uint8Array | undefined): Effects | undefined {
    const { unchecked } = this.runner;
    if (unchecked === undefined || !this.#canRepeat) return undefined;
    const effects = effectsOf(this.database, this.context, answer);
    if (first !== undefined) return void checkRepeated(unchecked, first, effects);
    if (effects !== undefined) this.actions.returnDraws();
    return effects;
  }

  /** `isChecked`: whether the handler is known to be repeatable. */
  begin(context: ApplyContext & Partial<WithSystemCalls>, schemaVersion: number, isChecked = false): void {
    this.#context = context;
    this.#canRepeat = !isChecked && context.system?.stagedChanges().length === 0;
    this.schemaVersion = schemaVersion;
    this.database.activeVersion = context.version;
    this.actions.forgetDraws();
    this.runner.causing = undefined;
    this.runner.unchecked = undefined;
    this.runner.applying = context;
    this.database.begin(context, schemaVersion);
    if (this.hasRemovals) setRemovalScope(this);
  }

  /** `check` gets the table of each row that the transaction itself has changed, before its handler is called. */
  followChanges(own: Context, check?: (table: string) => void): void {
    for (let round = 1; this.database.hasFollowedChanges; round++) {
      for (const { table: stored, old, text } of this.database.takeChanges()) {
        const table = stored.definition.name;
        const before = old === undefined ? undefined : stored.decode(old);
        const after = text === undefined ? undefined : stored.decode(text);
        // Skips a row that was only rewritten in another version.
        if (before !== undefined && after !== undefined && areEqual(before, after)) continue;
        if (round > ROUNDS_MAX)
          throw ownError(
            new RangeError(`changed.${table} is called again and again, because handlers of changes change its rows`),
          );
        if (round === 1) check?.(table);
        const handler = this.code.functions.changed.get(table) as Handler;
        const { unfilled } = this.database;
        if (before) unfilled?.protect(stored, before, { handler, context: this.context });
        if (after) unfilled?.protect(stored, after, { handler, context: this.context });
        const change = { before, after, row: after ?? before } as RowChange<Row>;
        this.call(handler, change, own);
      }
    }
  }

  /** Call this when the running transaction has thrown. Returns the error with which its call fails. */
  failedWith(error: unknown): unknown {
    const { system }: ApplyContext & Partial<WithSystemCalls> = this.context;
    this.actions.returnIds();
    this.database.rethrowClosed();
    // Before format 6, the text of the error could reach a handler `failed`.
    if (system === undefined || !hasCommonRules(system.logFormat())) return error;
    return narrowIdFault(error, (number) => this.actions.isId(number)) ?? error;
  }

  /**
   * Commits or rolls back. A rollback drops everything that the state machine's call has staged, including what was staged
   * before this transaction began.
   */
  end(isKept: boolean): void {
    if (this.hasRemovals) setRemovalScope(undefined);
    this.runner.applying = undefined;
    const { context } = this;
    this.#context = undefined;
    if (isKept) {
      this.database.commit();
    } else {
      this.database.rollBack();
      context.discard();
    }
  }
}

/**
 * Whether two rows are equal. Most changes show in a number or a text, and checking those first is ten times as fast as the
 * full comparison.
 */
function areEqual(one: Row, other: Row): boolean {
  for (const name in one) if (typeof one[name] !== "object" && !Object.is(one[name], other[name])) return false;
  return isDeepStrictEqual(one, other);
}

/**
 * The fault for a call that has put one of its ids into a field that is too narrow; `undefined` for any other error.
 * `isId` knows the ids that the call was given, so another large number gets no such advice.
 */
function narrowIdFault(error: unknown, isId: (number: number) => boolean): HandlerFault | undefined {
  // The error of an answer or of a migration step wraps that of the encoder.
  const refusal = error instanceof WireError || !(error instanceof Error) ? error : error.cause;
  if (!(refusal instanceof WireError) || refusal.number === undefined || !isId(refusal.number)) return undefined;
  const problem = `${refusal.path} is too narrow for an id, which needs 53 bits`;
  return Object.assign(new HandlerFault(`${problem}: give the field the type id or int (u53 in the long form)`), {
    cause: error,
  });
}

/** The limit allows for a tree in which each row sums up its children, which needs one round for each level. */
const ROUNDS_MAX = 100;
