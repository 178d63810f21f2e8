import { checkedResult, refusePromise } from "../protocol/replicated/application-bytes.ts";
import { limits } from "../protocol/replicated/limits.ts";
import { limitsOf } from "../protocol/replicated/limits-in-force.ts";
import { MIGRATOR, REWRITE_TIMER } from "../protocol/replicated/migrator.ts";
import type {
  ApplyContext,
  CommandContext,
  QueryContext,
  SessionEndReason,
  SessionInfo,
  StateMachine,
  WorkContext,
  WorkDoneContext,
} from "../protocol/replicated/state-machine.ts";
import type { TableSizes } from "../protocol/server/heap-budget.ts";
import {
  checkHandlers,
  checkRemovedTimers,
  type ServiceOptions,
  type ServiceVersions,
  versionsOf,
} from "./check-service.ts";
import { Database } from "./database.ts";
import type { Message, ServiceDefinition, ServiceFamily, ServiceTypes } from "./definition.ts";
import type {
  CommandHandlers,
  EventHandlers,
  Handlers,
  QueryHandlers,
  ServiceContext,
  TimerHandlers,
  WorkHandlers,
} from "./handlers.ts";
import { rewriteRows } from "./row-rewriting.ts";
import { ServiceActions } from "./service-actions.ts";
import { ServiceMessages } from "./service-messages.ts";
import { ServiceMigrator } from "./service-migrator.ts";
import { sizesOf } from "./stored-table.ts";
import { restored, viewOf } from "./table-snapshots.ts";
import { timerNamed } from "./timer-names.ts";

/** The state machine of a service. */
export interface Service<Types extends ServiceTypes = ServiceTypes> extends StateMachine {
  readonly definition: ServiceDefinition<Types>;
  readonly version: number;
  readonly oldestVersion: number;
  /** The newest version of the schema that commands may have while this version of the service is in force. */
  schemaVersionOf(version: number): number;
  /** The memory of all rows as `limits.tablesBytesMax` counts it, and that limit. The server's metrics show both. */
  tableMemory(): { readonly bytes: number; readonly bytesMax: number };
  /** @internal The same message in another version of the schema; `undefined` if that version cannot say all of it. */
  reworded?(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined;
}

/**
 * Makes a state machine from the `definition` that `hawser generate` writes, and the handlers for it. Its state is the
 * schema's tables, so snapshots, watches and digests need no code. Each call is answered in the version of the schema in
 * which it was sent.
 *
 * Throws `InvalidArgumentError` if a handler is missing or unknown, or if the schema has tables and the package
 * sorted-btree is not installed.
 */
export function service<Types extends ServiceTypes>(
  definition: ServiceDefinition<Types>,
  handlers: NoInfer<Handlers<Types>>,
  options: ServiceOptions = {},
): Service<Types> {
  checkHandlers(definition, handlers);
  const versions = versionsOf(definition, options);
  checkRemovedTimers(definition, handlers, versions);
  // The generated types ensure that each handler takes the messages and tables that the definition leads to it.
  return new TableService(definition, handlers as unknown as AnyHandlers, versions);
}

interface AnyHandlers extends EventHandlers<ServiceTypes> {
  readonly commands?: CommandHandlers<ServiceTypes>;
  readonly queries?: QueryHandlers<ServiceTypes>;
  readonly timers?: TimerHandlers<ServiceTypes>;
  readonly work?: WorkHandlers<ServiceTypes>;
}

type Context = ServiceContext<ServiceTypes>;

class TableService<Types extends ServiceTypes> implements Service<Types> {
  readonly definition: ServiceDefinition<Types>;
  readonly version: number;
  readonly oldestVersion: number;
  readonly schemaVersionOf: (version: number) => number;
  readonly #handlers: AnyHandlers;
  readonly #messages: ServiceMessages;
  readonly #actions: ServiceActions;
  #database: Database;

  constructor(definition: ServiceDefinition<Types>, handlers: AnyHandlers, versions: ServiceVersions) {
    const work = Object.entries(handlers.work ?? {}).map(
      ([name, { done, failed, ...options }]) => [name, options] as const,
    );
    this.definition = definition;
    this.version = versions.version;
    this.oldestVersion = versions.oldestVersion;
    this.schemaVersionOf = versions.schemaVersionOf;
    this.#handlers = handlers;
    this.#messages = new ServiceMessages(definition);
    this.#actions = new ServiceActions(definition, this.#messages, new Map(work));
    this.#database = new Database(definition);
    const migrator = new ServiceMigrator({
      definition,
      messages: this.#messages,
      schemaVersionOf: this.schemaVersionOf,
      handlesTimer: (kind) => handlers.timers?.[kind] !== undefined,
      database: () => this.#database,
      forgetRows: () => {
        this.#database = new Database(definition);
      },
      tryHandler: (...call) => this.#tryVersionChanged(...call),
    });
    Object.assign(this, { [MIGRATOR]: migrator });
  }

  apply(bytes: Uint8Array, context: CommandContext): Uint8Array {
    const messages = this.#messages;
    const schemaVersion = this.schemaVersionOf(context.version);
    const { version, message: command } = messages.decodeLogged("command", bytes, schemaVersion);
    const { id, index, atUnixMs, session } = context;
    const { timers, work, send } = this.#actions;
    const tables = this.#database.tables as Context["tables"];
    let isKept = false;
    this.#begin(context, schemaVersion);
    try {
      const own = { id, index, version: context.version, atUnixMs, tables, timers, work, send, session };
      const answer = this.#handlers.commands?.[command.type]?.(command, own);
      refusePromise(answer, "a handler");
      const isRefusal = messages.isRefusal(command, answer);
      const result = checkedResult(messages.codec("result").encode(answer as Message, version));
      isKept = !isRefusal;
      return result;
    } finally {
      this.#end(context, isKept);
    }
  }

  query(bytes: Uint8Array, context?: QueryContext): Uint8Array {
    const messages = this.#messages;
    const { version, message: query } = messages.codec("query").decode(bytes);
    const own = {
      tables: this.#database.tables as Context["tables"],
      get session(): SessionInfo {
        if (context === undefined) throw new TypeError(`${query.type} reads the session, so query() needs a context`);
        return context.session;
      },
    };
    const answer = this.#database.read(context, () => this.#handlers.queries?.[query.type]?.(query, own));
    refusePromise(answer, "a handler");
    messages.isRefusal(query, answer);
    return messages.codec("queryResult").encode(answer as Message, version);
  }

  timerFired(name: string, context: ApplyContext): void {
    if (name === REWRITE_TIMER) {
      // A later change of the version has ended the rewriting, and its handler has thrown.
      if (this.#database.rewrittenUpTo === undefined) return;
      this.#rewriteRows(context, limitsOf(context).rowsRewrittenPerEntryMax);
      return;
    }
    const { kind, key } = timerNamed(name, this.definition.timers);
    this.#handle(context, (own) => this.#handlers.timers?.[kind]?.(key, own));
  }

  workDone(payload: Uint8Array, bytes: Uint8Array, context: WorkDoneContext): void {
    const { workId, attempt, session } = context;
    const piece = this.#messages.codec("work").decode(payload).message;
    const result = this.#messages.decodeLogged("workResult", bytes, this.schemaVersionOf(context.version)).message;
    if (!this.#messages.answers(piece, result.type)) {
      throw new Error(`the worker has answered ${piece.type} with ${result.type}, which is not in its flow`);
    }
    this.#handle(context, (own) =>
      this.#handlers.work?.[piece.type]?.done(piece, result, Object.assign(own, { workId, attempt, session })),
    );
  }

  workFailed(payload: Uint8Array, problem: string, context: WorkContext): void {
    const { workId, attempt } = context;
    const piece = this.#messages.codec("work").decode(payload).message;
    this.#handle(context, (own) =>
      this.#handlers.work?.[piece.type]?.failed(piece, problem, Object.assign(own, { workId, attempt })),
    );
  }

  sessionCreated(session: SessionInfo, context: ApplyContext): void {
    if (this.#handlers.sessionCreated === undefined) return;
    this.#handle(context, (own) => this.#handlers.sessionCreated?.(session, own));
  }

  sessionEnded(session: SessionInfo, reason: SessionEndReason, context: ApplyContext): void {
    if (this.#handlers.sessionEnded === undefined) return;
    this.#handle(context, (own) => this.#handlers.sessionEnded?.(session, reason, own));
  }

  /**
   * The leader has tried the handler, but the logs of earlier releases have changes at which it throws. All rows stay as they
   * are then, because it may have failed to copy a table that is removed.
   */
  versionChanged(from: number, context: ApplyContext): void {
    this.#database.rewrittenUpTo = undefined;
    context.timers.cancel(REWRITE_TIMER);
    this.#handle(context, (own) => this.#handlers.versionChanged?.(from, own));
    // Older code may start right after a way back, and it must find no row of a version that it lacks.
    this.#rewriteRows(
      context,
      context.version < from ? Number.POSITIVE_INFINITY : limitsOf(context).rowsRewrittenPerEntryMax,
    );
  }

  snapshot(): Iterable<Uint8Array> {
    return viewOf(this.#database);
  }

  snapshotView(): Iterable<Uint8Array> {
    return viewOf(this.#database);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#database = await restored(this.definition, chunks);
  }

  tableMemory(): ReturnType<Service["tableMemory"]> {
    return { bytes: this.#database.sums.bytes, bytesMax: limits.tablesBytesMax };
  }

  tableSizes(): TableSizes | undefined {
    return sizesOf(this.#database.stored, this.#database.sums);
  }

  reworded(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    return this.#messages.reworded(family, frame, version);
  }

  #tryVersionChanged(from: number, context: ApplyContext, copy: Database, tables: Database["tables"]): void {
    const own = this.#database;
    this.#database = copy;
    try {
      this.#handle(context, (given) => this.#handlers.versionChanged?.(from, { ...given, tables } as Context));
      copy.trialRoom?.rethrow();
    } finally {
      this.#database = own;
    }
  }

  /** Writes some rows in the version that is in force, and sets a timer for the next ones. */
  #rewriteRows(context: ApplyContext, countMax: number): void {
    const codec = this.definition.codecs.row;
    if (codec === undefined) return;
    let problem: Error | undefined;
    this.#handle(context, () => {
      problem = rewriteRows(this.#database, codec, this.schemaVersionOf(context.version), countMax);
      if (this.#database.rewrittenUpTo !== undefined) context.timers.set(REWRITE_TIMER, context.atUnixMs);
    });
    if (problem !== undefined) throw problem;
  }

  /** Runs a handler that has no result, and undoes its changes if it throws. */
  #handle(context: ApplyContext, run: (own: Context) => unknown): void {
    const { id, index, version, atUnixMs } = context;
    const { timers, work, send } = this.#actions;
    const tables = this.#database.tables as Context["tables"];
    let isKept = false;
    this.#begin(context, this.schemaVersionOf(version));
    try {
      refusePromise(run({ id, index, version, atUnixMs, tables, timers, work, send }), "a handler");
      isKept = true;
    } finally {
      this.#end(context, isKept);
    }
  }

  #begin(context: ApplyContext, schemaVersion: number): void {
    this.#database.begin(context, schemaVersion);
    this.#actions.begin(context, schemaVersion);
  }

  #end(context: ApplyContext, isKept: boolean): void {
    this.#actions.end();
    if (isKept) {
      this.#database.commit();
    } else {
      this.#database.rollBack();
      context.discard();
    }
  }
}
