import type { CallSupervisor, CallWatcher, Supervision } from "../../../protocol/replicated/call-watcher.ts";
import { hasBuilds } from "../../../protocol/replicated/format-features.ts";
import {
  type BuildInput,
  type FirstCommand,
  type LogClock,
  type LogState,
  type Migrator,
  migratorOf,
  type StateBuild,
  type StoredMessages,
  type TranscodedResult,
  type Transcoding,
  UNKNOWN_VERSION,
} from "../../../protocol/replicated/migrator.ts";
import type { StateMachine } from "../../../protocol/replicated/state-machine.ts";
import type { Inspection, ScheduledState, SystemPort } from "../../../protocol/replicated/system-port.ts";
import { inOrigin } from "../../../shared/shell/origins.ts";
import { observePlatform } from "../../../shared/shell/platform.ts";
import type { StoredState, TableStorage } from "../../../storage/state/stored-state.ts";
import { runsCode } from "../build/plan.ts";
import { runAtOnce } from "../build/sliced-task.ts";
import { ServiceBuild } from "../build/state-build.ts";
import { existsIn } from "../definition.ts";
import { ServiceIndexes } from "../indexes/service-indexes.ts";
import { ServiceInspection } from "../inspection/service-inspection.ts";
import { ServiceCallVersions } from "../messages/call-versions.ts";
import type { ServiceMessages } from "../messages/service-messages.ts";
import { withSortedMaps } from "../messages/sorted-maps.ts";
import { formerStoredAnswer } from "../old-formats/converted-answers.ts";
import { formerPlanIn } from "../old-formats/former-guards.ts";
import type { ServiceCode } from "../service-code.ts";
import { tableLoader } from "../snapshots/load-tables.ts";
import { viewOf } from "../snapshots/table-snapshots.ts";
import { summaryOf } from "../snapshots/table-summaries.ts";
import { migrationStepsOf } from "../system/migration-steps.ts";
import { ServiceSystem } from "../system/service-system.ts";
import { Database } from "../tables/database.ts";
import { textOf } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import { Transactions } from "../transactions/transactions.ts";
import { Findings } from "./findings.ts";
import { KeyChecks } from "./key-checks.ts";
import { outdatedRows } from "./row-fit.ts";
import { checkQueuedJobs, storedMessageProblems } from "./stored-message-checks.ts";

/** The state of a service. A snapshot replaces it. */
export interface CurrentState {
  calls: Transactions;
  /** The store for the next `restore`. */
  nextStore?: StoredState | undefined;
}

/**
 * Builds a service's versions, and transcodes its stored jobs and the results of idempotency keys.
 */
export class ServiceMigrator implements Migrator {
  readonly system: SystemPort;
  readonly guard: Migrator["guard"];
  readonly hasEndHandler: boolean;
  readonly hasConversions: boolean;
  readonly convertedCalls: { readonly count: number };
  readonly callVersions: Migrator["callVersions"];
  readonly indexes: ServiceIndexes;
  readonly storage: TableStorage = {
    isWrappedBy: ({ restore, snapshotView }) =>
      restore !== this.#own.restore || snapshotView !== this.#own.snapshotView,
    startIn: ({ store }) => {
      this.#current.calls = new Transactions(this.#code, new Database(this.#code.definition, store));
    },
    restoreInto: (stored) => {
      this.#current.nextStore = stored;
    },
    loadTables: (chunks, stored) => tableLoader(this.#code.definition)(chunks, stored),
    withoutRows: (service, logFormat) => {
      const version = { service, schema: this.#code.schemaVersionOf(service), logFormat };
      return {
        chunks: [...viewOf(this.#database, version, false)],
        summary: summaryOf(this.#database, version.schema),
      };
    },
  };
  readonly #code: ServiceCode;
  readonly #messages: ServiceMessages;
  readonly #current: CurrentState;
  readonly #own: Pick<StateMachine, "restore" | "snapshotView">;
  #log: LogState | undefined;
  #refusesUnreleasedRemovals = false;

  constructor(
    present: CurrentState,
    { restore, snapshotView }: Required<Pick<StateMachine, "restore" | "snapshotView">>,
  ) {
    this.#own = { restore, snapshotView };
    const { code } = present.calls;
    this.#code = code;
    this.guard = code.guard;
    this.hasEndHandler = code.handlers.sessionEnded !== undefined;
    this.hasConversions = Boolean(code.definition.conversionPlan?.converted.length);
    this.convertedCalls = code.messages.converted;
    this.callVersions = new ServiceCallVersions(code);
    this.indexes = new ServiceIndexes(present);
    this.#messages = code.messages;
    this.#current = present;
    this.system = new ServiceSystem(() => present.calls);
  }

  get strictSince(): Migrator["strictSince"] {
    return this.#database.formerKeys.strictSince;
  }

  get editionsSince(): Migrator["editionsSince"] {
    return this.#database.formerKeys.editionsSince;
  }

  get ahead(): Migrator["ahead"] {
    const plans = this.#code.definition.migrationPlans;
    if (plans === undefined) return undefined;
    const former = this.#log && formerPlanIn(this.#log.format, plans, this.#database.formerKeys);
    return (former ?? plans).ahead;
  }

  get rowBytes(): number {
    return this.#database.sums.bytes;
  }

  follow(log: LogState, clock: LogClock): void {
    this.#log = log;
    this.#code.cursorCiphers.log = log;
    const { formerDraft, conversions } = this.#code.definition;
    if (conversions !== undefined) conversions.log = { state: log, clock };
    if (formerDraft !== undefined) formerDraft.store = { log, formerKeys: () => this.#database.formerKeys };
  }

  inspect(scheduled: ScheduledState): Inspection {
    return new ServiceInspection(this.#database, this.#messages, scheduled);
  }

  watchCalls(watcher: CallWatcher): ReturnType<Migrator["watchCalls"]> {
    this.#code.functions.watchers.push(watcher);
    return this.#code.functions.all;
  }

  takeHandlersOf(service: StateMachine): void {
    const { functions, definition } = (migratorOf(service) as ServiceMigrator).#code;
    this.#code.functions.takeFunctionsOf(functions);
    this.#database.tables = this.#database.newTables();
    if (definition.conversions !== undefined)
      this.#code.definition.conversions?.takeFunctionsOf(definition.conversions);
  }

  skipFirstCallChecks(): void {
    for (const handler of this.#code.functions.all) handler.isRepeatable = true;
  }

  supervise(supervisor: CallSupervisor): Supervision {
    this.#code.functions.supervisor = supervisor;
    return { handlers: this.#code.functions.all, outsideHandler };
  }

  handlersIn(index: number): readonly string[] {
    return this.#code.functions.recent.pathsIn(index);
  }

  unreadable(kept: StoredMessages): readonly string[] {
    const database = this.#database;
    const { isOnDisk, system, storedCatalog } = database;
    const readsJobs = isOnDisk && !this.#mayMisreadJobs;
    // A failed job also has a result and claims, so the whole schema must be the stored one.
    const stored = { system, storedCatalog, readsFailedJobs: readsJobs && storedCatalog === undefined };
    const findings = new Findings();
    const keys = new KeyChecks(this.#code, kept);
    if (!readsJobs) runAtOnce(checkQueuedJobs(this.#code, stored, findings));
    runAtOnce(keys.scan());
    const problems = [...storedMessageProblems(this.#code, kept, stored, findings), ...keys.problems()];
    if (problems.length === 0) database.storedCatalog = undefined;
    return problems;
  }

  async remainingProblems(serviceVersion: number): Promise<readonly string[]> {
    const version = this.#code.schemaVersionOf(serviceVersion);
    if (this.#code.definition.versions.at(-1) === 1) return [];
    const advice = `let versionChanged of a later version fix, copy or delete it. If version ${serviceVersion} of the service has run with that version of the schema, schemaVersionOf must still say so`;
    return this.#database.stored.flatMap((table) => outdatedRows(table, version, advice) ?? []);
  }

  refuseUnreleasedRemovals(): void {
    this.#refusesUnreleasedRemovals = true;
  }

  runsCode(from: number, to: number): boolean {
    return runsCode(this.#code, from, to);
  }

  rolls(version: number): boolean {
    const [from, to] = [this.#code.schemaVersionOf(version - 1), this.#code.schemaVersionOf(version)];
    // A handler may trust such an index, although the rows can have duplicates until the upgrade has checked them.
    const becomesUnique = ({ definition, uniques }: StoredTable) =>
      existsIn(from, definition) && uniques.some((unique) => unique.holdsIn(to) && !unique.holdsIn(from));
    return !this.runsCode(version - 1, version) && !this.#database.stored.some(becomesUnique);
  }

  needsBuild(from: number, to: number): boolean {
    return this.runsCode(from, to) || migrationStepsOf(this.#code, from, to).length > 0;
  }

  build(input: BuildInput): StateBuild {
    this.indexes.completeForChange(input.from, input.to);
    return new ServiceBuild(this.#current.calls, input, this.#refusesUnreleasedRemovals);
  }

  transcoding(fromVersion: number, toVersion: number): Transcoding | undefined {
    const [from, to] = [this.#code.schemaVersionOf(fromVersion), this.#code.schemaVersionOf(toVersion)];
    const messages = this.#messages;
    if (from === to) return undefined;
    // An upgrade leaves results unchanged, because the clients of the older version may still retry their commands.
    if (from < to)
      return { version: to, job: (payload) => messages.transcoded("work", payload, to) ?? payload, result: undefined };
    return {
      version: to,
      job: (payload) => messages.atMost("work", payload, to) ?? payload,
      result: (result) => this.#resultIn(to, result),
    };
  }

  repetition(
    command: Uint8Array,
    { result, neededVersion, hadBytes }: FirstCommand,
  ): ReturnType<Migrator["repetition"]> {
    const messages = this.#messages;
    const asked = messages.asWritten("command", command);
    if (asked === undefined) return undefined;
    const answer = result && messages.asWritten("result", result)?.message;
    const isComparable = neededVersion <= (this.#code.definition.versions.at(-1) ?? 1);
    // After a rollback this code may be unable to compute the bytes of the first command. A retry is then assumed if
    // the stored answer fits the command.
    const couldBeSame = !isComparable && (answer === undefined || messages.belongsTo(asked.message, answer.type));
    // The HTTP API has sorted the maps of the first command, if that command came over HTTP.
    const frames = new Set([command, withSortedMaps(messages.codec("command"), command)]);
    const isSame = () => [...frames].some((frame) => messages.otherFrames("command", frame).some(hadBytes));
    if (!couldBeSame && !isSame()) return undefined;
    return { bytes: result && this.#answerFor(result, asked.version) };
  }

  storedAnswer(command: Uint8Array, result: Uint8Array): Uint8Array | undefined {
    const asked = this.#code.definition.convertedIn?.result && this.#messages.asWritten("command", command);
    return asked === undefined ? result : this.#answerFor(result, asked.version);
  }

  readonly versionOfResult = (result: Uint8Array): number =>
    this.#messages.asWritten("result", result)?.version ?? UNKNOWN_VERSION;

  forgetRows(): void {
    this.#current.calls = new Transactions(this.#code, new Database(this.#code.definition));
    this.indexes.replaced();
  }

  snapshotOf(rows: Readonly<Record<string, readonly object[]>>, serviceVersion: number): Iterable<Uint8Array> {
    const { definition } = this.#code;
    // Only the restore converts the rows, so that it fails as the start of a server would.
    const plain = definition.codecs.row?.unconverted;
    const database = new Database(plain ? { ...definition, codecs: { ...definition.codecs, row: plain } } : definition);
    const version = this.#code.schemaVersionOf(serviceVersion);
    for (const [name, given] of Object.entries(rows)) {
      const table = database.table(name);
      for (const row of given) {
        const bytes = table.encode(row, version);
        const key = table.keyOf(table.decodeBytes(bytes));
        table.replace(key, table.rows.tree.get(key), textOf(bytes));
      }
    }
    return viewOf(database, { service: serviceVersion, schema: version });
  }

  /** Whether the layouts leave open if this code can read all jobs. A conversion may refuse any job of an older version. */
  get #mayMisreadJobs(): boolean {
    const { storedCatalog, activeVersion, system, definition } = this.#database;
    if (storedCatalog?.hasSameJobs === false) return true;
    const hasOlderJobs = activeVersion < this.#code.version || system.migration.first() !== undefined;
    return hasOlderJobs && definition.codecs.work?.unconverted !== undefined;
  }

  get #database(): Database {
    return this.#current.calls.database;
  }

  #answerFor(frame: Uint8Array, version: number): Uint8Array | undefined {
    if (this.#log === undefined || hasBuilds(this.#log.format)) return this.#messages.storedAnswer(frame, version);
    return formerStoredAnswer(this.#code, frame, version);
  }

  #resultIn(version: number, frame: Uint8Array): TranscodedResult | undefined {
    const given = this.#messages.tryDecode("result", frame);
    if (given === undefined || given.version <= version) return undefined;
    const isComparable = this.#code.definition.flows.every(
      ({ kind, ask, changedIn }) =>
        kind !== "command" ||
        !this.#messages.belongsTo({ type: ask }, given.message.type) ||
        changedIn?.every((changed) => changed <= version || changed > given.version),
    );
    return { result: this.#messages.atMost("result", frame, version), neededVersion: isComparable ? 0 : given.version };
  }
}

function outsideHandler<Value>(run: () => Value): Value {
  const observer = observePlatform(undefined);
  try {
    return inOrigin(undefined, run);
  } finally {
    observePlatform(observer);
  }
}
