import { checkedResult } from "../../protocol/replicated/application-bytes.ts";
import type { CallOutcome } from "../../protocol/replicated/call-watcher.ts";
import { HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import { JOB_PORT } from "../../protocol/replicated/jobs/job-port.ts";
import { limits } from "../../protocol/replicated/limits.ts";
import { MIGRATOR } from "../../protocol/replicated/migrator.ts";
import type {
  ApplyContext,
  CommandContext,
  QueryContext,
  SessionEndReason,
  SessionInfo,
  SnapshotContext,
  StateMachine,
  WorkContext,
  WorkDoneContext,
} from "../../protocol/replicated/state-machine.ts";
import { thrownIn } from "../../protocol/replicated/state-machine-event.ts";
import type { WithSystemCalls } from "../../protocol/replicated/system-calls.ts";
import type { TableSizes } from "../../protocol/server/heap-budget.ts";
import { JobNames } from "../../protocol/shared/job-names.ts";
import { HandlerTable } from "./calls/handler-table.ts";
import {
  checkDefinition,
  checkedHandlers,
  checkRemovedTimers,
  checkTableHandlers,
  type ServiceOptions,
  type ServiceVersions,
  versionsOf,
} from "./check-service.ts";
import { ConversionError } from "./conversions/conversion-error.ts";
import type { FamilyCodec, Message, ServiceDefinition, ServiceFamily, ServiceTypes } from "./definition.ts";
import type { Handlers, ServiceHandlers } from "./handlers.ts";
import type { ServiceIndexes } from "./indexes/service-indexes.ts";
import { setRemovalScope } from "./messages/removed-fields.ts";
import { ServiceMessages } from "./messages/service-messages.ts";
import { continueRewriting, formerEventsOf } from "./old-formats/former-events.ts";
import { predatesConversionDigest } from "./old-formats/former-rules.ts";
import { digestOfUnconverted } from "./old-formats/unconverted-rows.ts";
import { type AnyHandlers, type Context, jobOptionsLookup, type ServiceCode } from "./service-code.ts";
import { type AnyRules, ServiceGuard } from "./service-guard.ts";
import type { ActiveVersion } from "./snapshots/snapshot-facts.ts";
import { restored, UnreadableTablesError, viewOf, viewWith } from "./snapshots/table-snapshots.ts";
import { CursorCiphers } from "./tables/cursor-cipher.ts";
import { Database } from "./tables/database.ts";
import type { Effects } from "./transactions/first-calls.ts";
import { type ReadingContext, readingContext } from "./transactions/reading-context.ts";
import type { ServiceEvents } from "./transactions/service-events.ts";
import { ServiceJobs } from "./transactions/service-jobs.ts";
import { Transactions } from "./transactions/transactions.ts";
import { fieldsLacking } from "./upgrades/layouts.ts";
import { type CurrentState, ServiceMigrator } from "./upgrades/service-migrator.ts";

/** The state machine of a service. */
export interface Service<Types extends ServiceTypes = ServiceTypes> extends StateMachine {
  readonly definition: ServiceDefinition<Types>;
  readonly version: number;
  readonly oldestVersion: number;
  /** The newest version of the schema that commands may have while this version of the service is active. */
  schemaVersionOf(version: number): number;
  /** The memory of all rows as `limits.tablesBytesMax` counts it, and that limit. The server's metrics show both. */
  tableMemory(): { readonly bytes: number; readonly bytesMax: number };
  /**
   * @internal Transcodes a message to another version of the schema; `undefined` if that version cannot represent all
   * of it.
   */
  transcoded?(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined;
  /** @internal Whether a field of this job type may differ between releases. */
  isVersionedField?(jobType: string, field: string): boolean;
}

/**
 * Makes a state machine from the `definition` that `hawser generate` writes, and the handlers for it. Its state is the
 * schema's tables, so snapshots, watches and digests need no code. Each call is answered in the version of the schema in
 * which it was sent.
 *
 * Throws `InvalidArgumentError` if a handler is missing or unknown.
 *
 * @example
 * ```ts
 * const stateMachine = service(definition, {
 *   ...handlers,
 *   queries: {
 *     ...handlers.queries,
 *     Read: ({ item }, { tables }) => ({ type: "Stock", count: tables.shelves.get(item)?.count ?? 0 }),
 *   },
 * });
 * ```
 */
export function service<Types extends ServiceTypes>(
  definition: ServiceDefinition<Types>,
  handlers: NoInfer<Handlers<Types> | ServiceHandlers<Types>>,
  options: ServiceOptions = {},
): Service<Types> {
  checkDefinition(definition);
  // The generated types ensure that each handler takes the messages and tables that the definition routes to it.
  const anyHandlers = checkedHandlers(definition, handlers);
  const versions = versionsOf(definition, options);
  checkRemovedTimers(definition, anyHandlers, versions);
  checkTableHandlers(definition, anyHandlers, versions);
  return new TableService(definition, anyHandlers, versions);
}

type Decoded = ReturnType<FamilyCodec["decode"]>;

class TableService<Types extends ServiceTypes> implements Service<Types> {
  readonly definition: ServiceDefinition<Types>;
  readonly version: number;
  readonly oldestVersion: number;
  readonly schemaVersionOf: (version: number) => number;
  readonly #guard: ServiceGuard | undefined;
  readonly #handlers: AnyHandlers;
  readonly #functions: HandlerTable;
  readonly #messages: ServiceMessages;
  readonly #current: CurrentState;
  readonly #indexes: ServiceIndexes;

  constructor(definition: ServiceDefinition<Types>, handlers: AnyHandlers, versions: ServiceVersions) {
    this.definition = definition;
    this.version = versions.version;
    this.oldestVersion = versions.oldestVersion;
    this.schemaVersionOf = versions.schemaVersionOf;
    this.#handlers = handlers;
    this.#messages = new ServiceMessages(definition);
    const { schemaVersionOf } = versions;
    const functions = new HandlerTable(definition, handlers);
    this.#functions = functions;
    const jobNames = new JobNames(definition.flows);
    const parts = {
      definition,
      jobNames,
      functions,
      messages: this.#messages,
      calls: () => this.#current.calls,
      schemaVersionOf,
    };
    this.#guard =
      definition.callerSince === undefined ? undefined : new ServiceGuard({ ...parts, rules: handlers as AnyRules });
    const code: ServiceCode = {
      guard: this.#guard,
      cursorCiphers: new CursorCiphers(),
      definition,
      version: this.version,
      handlers,
      functions,
      messages: this.#messages,
      jobNames,
      jobOptionsIn: jobOptionsLookup(handlers),
      schemaVersionOf: this.schemaVersionOf,
    };
    this.#current = { calls: new Transactions(code, new Database(definition)) };
    const migrator = new ServiceMigrator(this.#current, this);
    this.#indexes = migrator.indexes;
    Object.assign(this, { [MIGRATOR]: migrator, [JOB_PORT]: new ServiceJobs(this.#current) });
    if (definition.conversions !== undefined)
      definition.conversions.runner = () => (this.#database().meter ? undefined : this.#current.calls.runner);
  }

  /** `first` is given if this repeats the first call of a handler. */
  apply(bytes: Uint8Array, context: CommandContext, first?: Effects): Uint8Array {
    const messages = this.#messages;
    const { calls } = this.#current;
    const schemaVersion = this.schemaVersionOf(context.version);
    const { version: callVersion, message: command } = this.#decodeLogged("command", bytes, context, schemaVersion);
    const { id, index, version, atUnixMs, session } = context;
    const { timers, work, send, random, newId } = calls.actions;
    const tables = calls.database.tables as Context["tables"];
    const caller = this.#guard?.check(command, session, { schemaVersion, context });
    let outcome: CallOutcome = "threw";
    let toRepeat: Effects | undefined;
    const handler = this.#functions.commands.get(command.type);
    // Any call of a command can be the first that reaches a handler `changed`.
    const isChecked = handler?.isRepeatable === true && calls.code.handlers.changed === undefined;
    // The command's bytes are views, which the handler may change before it runs a second time.
    const unchanged = isChecked ? bytes : new Uint8Array(bytes);
    calls.begin(context, schemaVersion, isChecked);
    try {
      const own = {
        id,
        newId,
        index,
        version,
        callVersion,
        atUnixMs,
        tables,
        timers,
        work,
        jobs: work,
        send,
        random,
        session,
        caller,
      };
      const answer = calls.runner.call(handler, context, [command, own]) as Message;
      const isRefusal = messages.isRefusal(command, answer);
      const result = this.#encodeAnswer("result", answer, callVersion);
      // A refusal undoes the command's changes, so the handlers `changed` have nothing to follow.
      if (!isRefusal) calls.followChanges(own);
      calls.database.rethrowClosed();
      if (!isChecked && (!isRefusal || first !== undefined)) toRepeat = calls.checkFirstCall(first, result);
      outcome = isRefusal ? "refused" : "answered";
      if (toRepeat === undefined) return result;
    } catch (error) {
      throw thrownIn(command.type, calls.failedWith(error));
    } finally {
      calls.end(outcome === "answered" && toRepeat === undefined);
      if (toRepeat === undefined) calls.runner.settled(handler, outcome);
    }
    // A program may have wrapped `apply`, and its wrapper must see the command once.
    return TableService.prototype.apply.call(this, unchanged, context, toRepeat);
  }

  query(bytes: Uint8Array, context?: QueryContext): Uint8Array {
    const { version, message: query } = this.#messages.codec("query").decode(bytes);
    const supervisor = this.#functions.supervisor?.queries;
    supervisor?.begin(bytes, query.type);
    try {
      return this.#answerQuery(query, version, context);
    } finally {
      supervisor?.end(true);
    }
  }

  #answerQuery(query: Message, version: number, context: QueryContext | undefined): Uint8Array {
    const messages = this.#messages;
    const reader = context?.isOneOff === true ? undefined : context;
    const own = this.#admitQuery(query, version, context);
    const { runner, database } = this.#current.calls;
    const handler = this.#functions.queries.get(query.type);
    let outcome: CallOutcome = "threw";
    try {
      const answer = database.read(reader, () => runner.call(handler, undefined, [query, own])) as Message;
      const isRefusal = messages.isRefusal(query, answer);
      const result = this.#encodeAnswer("queryResult", answer, version);
      outcome = isRefusal ? "refused" : "answered";
      return result;
    } catch (error) {
      throw thrownIn(query.type, error);
    } finally {
      runner.settled(handler, outcome);
    }
  }

  timerFired(name: string, context: ApplyContext): void {
    if (!this.#eventsOf(context).timerFired(name, context)) continueRewriting(this.#current.calls, context);
  }

  workDone(jobBytes: Uint8Array, resultBytes: Uint8Array, context: WorkDoneContext): void {
    const job = this.#messages.codec("work").decode(jobBytes).message;
    const schemaVersion = this.schemaVersionOf(context.version);
    const { version: callVersion, message: result } = this.#resultOf(resultBytes, context, schemaVersion);
    if (!this.#messages.answers(job, result.type)) {
      const jobType = this.#current.calls.code.jobNames.capability(job.type);
      throw new Error(`the worker has answered ${jobType} with ${result.type}, which is not in its flow`);
    }
    this.#eventsOf(context).jobDone({ jobBytes, job, resultBytes, result, callVersion }, context);
  }

  workFailed(payload: Uint8Array, problem: string, context: WorkContext): void {
    this.#eventsOf(context).jobFailed(payload, problem, context);
  }

  sessionCreated(session: SessionInfo, context: ApplyContext): void {
    if (this.#handlers.sessionCreated === undefined) return;
    this.#eventsOf(context).sessionChanged(session, undefined, context);
  }

  sessionEnded(session: SessionInfo, reason: SessionEndReason, context: ApplyContext): void {
    if (this.#handlers.sessionEnded === undefined) return;
    this.#eventsOf(context).sessionChanged(session, reason, context);
  }

  versionChanged(from: number, context: ApplyContext & Partial<WithSystemCalls>): void {
    const database = this.#database();
    this.#indexes.completeForChange(from, context.version);
    database.rewrittenUpTo = undefined;
    database.storedCatalog = undefined;
    database.unfilled?.versionChanged(context);
    if (context.isBuilt) {
      this.#current.calls.system.migrations.afterBuild(from, context);
      return;
    }
    const release = this.schemaVersionOf(context.version);
    const isRecorded = from < context.version && !predatesConversionDigest(database, context, release);
    const unconverted = isRecorded ? digestOfUnconverted(database, release) : undefined;
    this.#eventsOf(context, from).versionChanged(from, context, unconverted);
  }

  snapshot(context?: SnapshotContext): Iterable<Uint8Array> {
    return this.snapshotView(context);
  }

  snapshotView(context?: SnapshotContext): Iterable<Uint8Array> {
    const database = this.#database();
    const active = this.#activeVersion(context ?? { version: this.version });
    // This code has applied no call in a version that it lacks. So the rows are still the former code's, which must be
    // able to open a backup of them.
    if (active.service < this.oldestVersion && database.lastWriter) return viewWith(database, database.lastWriter);
    return viewOf(database, active);
  }

  async restore(chunks: AsyncIterable<Uint8Array>, context?: SnapshotContext): Promise<void> {
    const version = context && this.#activeVersion(context);
    const { nextStore } = this.#current;
    this.#current.nextStore = undefined;
    const database = await restored(this.definition, chunks, version, nextStore);
    const calls = new Transactions(this.#current.calls.code, database);
    const migration = calls.system.migrations.unknown;
    if (migration !== undefined) {
      const advice = "start the code that started it, and let it run until it reports versionComplete";
      throw new UnreadableTablesError(
        `this code lacks the migration from ${migration.from} to ${migration.to}: ${advice}`,
      );
    }
    calls.database.activeVersion = context?.version ?? this.version;
    this.#current.calls = calls;
    this.#indexes.replaced();
  }

  tableMemory(): ReturnType<Service["tableMemory"]> {
    return { bytes: this.#database().sums.bytes, bytesMax: limits.tablesBytesMax };
  }

  tableSizes(): TableSizes | undefined {
    return this.#database().sizes;
  }

  transcoded(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    return this.#messages.transcoded(family, frame, version);
  }

  isVersionedField(jobType: string, field: string): boolean {
    const { catalog, versions } = this.definition;
    // The catalog does not describe retired versions.
    if (versions[0] !== 1) return true;
    const layouts = catalog.layouts.filter(({ kind, name }) => kind === "work" && name === jobType);
    return layouts.some((one) => layouts.some((other) => fieldsLacking(one, other).includes(field)));
  }

  #encodeAnswer(family: ServiceFamily, answer: Message, version: number): Uint8Array {
    const { unfilled } = this.#current.calls.database;
    if (unfilled !== undefined) unfilled.answerError = undefined;
    try {
      return checkedResult(this.#messages.encodeAnswer(family, answer, version));
    } catch (error) {
      throw unfilled?.answerError ?? error;
    }
  }

  /** A conversion that does not end is skipped like a handler, so the runner must know its entry. */
  #decodeLogged(family: ServiceFamily, bytes: Uint8Array, context: ApplyContext, schemaVersion: number): Decoded {
    const { runner, hasRemovals } = this.#current.calls;
    runner.applying = context;
    if (hasRemovals) setRemovalScope({ removedUpTo: schemaVersion });
    try {
      return this.#messages.decodeLogged(family, bytes, schemaVersion);
    } finally {
      if (hasRemovals) setRemovalScope(undefined);
      runner.applying = undefined;
    }
  }

  /** The job has run, so a result that cannot be converted must not fail its attempt. It is stored as if `done` had thrown. */
  #resultOf(bytes: Uint8Array, context: ApplyContext, schemaVersion: number): Decoded {
    try {
      return this.#decodeLogged("workResult", bytes, context, schemaVersion);
    } catch (error) {
      if (!(error instanceof ConversionError || error instanceof HandlerFault)) throw error;
      return this.#messages.asWritten("workResult", bytes) as Decoded;
    }
  }

  #database(): Database {
    return this.#current.calls.database;
  }

  /**
   * Checks the access rule, and returns the handler's context. Only watches get a context that tracks its reads,
   * because that is slow.
   */
  #admitQuery(query: Message, callVersion: number, context: QueryContext | undefined): ReadingContext {
    const guard = this.#guard;
    const tables = this.#database().tables as Context["tables"];
    if (context?.isOneOff === true) {
      const { session } = context;
      return { tables, callVersion, caller: guard?.check(query, session, {}), session };
    }
    const own = readingContext(tables, callVersion, { query: query.type, guard, context });
    if (context?.isGuarded !== true) guard?.check(query, own.session, { reader: context });
    return own;
  }

  /** `from` is given for a change of version. */
  #eventsOf(context: ApplyContext, from?: number): ServiceEvents {
    const { calls } = this.#current;
    return formerEventsOf(calls, context, from) ?? calls.system;
  }

  #activeVersion({ version, logFormat }: SnapshotContext): ActiveVersion {
    return { service: version, schema: this.schemaVersionOf(version), logFormat };
  }
}
