import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { JobEnd, SessionEvents } from "../../../../generated/tables/messages.ts";
import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type {
  ExportedRow,
  Inspection,
  JobSummary,
  Overview,
  RowSelection,
  ScheduledState,
  StateJson,
  TableSummary,
  TimerSummary,
} from "../../../protocol/replicated/system-port.ts";
import { isKeyedTimer } from "../../../protocol/replicated/timer-table.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { saysLockedTable } from "../../../protocol/shared/old-protocols/error-texts.ts";
import { withRepeatedKeys } from "../../../wire/stored-rules.ts";
import { ReleaseRows } from "../conversions/release-rows.ts";
import { existsIn } from "../definition.ts";
import type { ServiceMessages } from "../messages/service-messages.ts";
import { NEVER } from "../system/failures.ts";
import { jobTimer } from "../system/system-jobs.ts";
import type { SystemRow, SystemTables } from "../system/system-tables.ts";
import { timerStateOf } from "../system/system-timers.ts";
import type { Database } from "../tables/database.ts";
import { bytesOf, type RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import { JOB_STATES } from "../transactions/job-state.ts";
import { timerNamed } from "../transactions/timer-names.ts";
import { unknownName } from "../upgrades/findings.ts";
import { isShortForm } from "../upgrades/layouts.ts";
import { stateJsonOf } from "./state-json.ts";

/** Shows an operator the rows, jobs and timers of a service. It needs no handler. */
export class ServiceInspection implements Inspection {
  readonly #database: Database;
  readonly #messages: ServiceMessages;
  readonly #scheduled: ScheduledState;

  constructor(database: Database, messages: ServiceMessages, scheduled: ScheduledState) {
    this.#database = database;
    this.#messages = messages;
    this.#scheduled = scheduled;
  }

  tables(): readonly TableSummary[] {
    return this.#database.stored.map(({ definition, rows, indexes, bytes }) => ({
      name: definition.name,
      rows: rows.tree.size,
      bytes,
      key: definition.key.map(({ name }) => name),
      indexes: Object.fromEntries(
        [...indexes].map(([index, { keys }]) => [index, keys.fields.map(({ name }) => name)]),
      ),
      isClosed: this.isMixed(this.#database.table(definition.name)),
    }));
  }

  rows(name: string, selection: RowSelection = {}): Iterable<Row> {
    const table = this.#database.table(name);
    return mapped(selected(table, selection), (text) => table.decode(text));
  }

  exportedRows(name: string, selection: RowSelection): Iterable<ExportedRow> {
    const { definition, activeVersion: release } = this.#database;
    const table = this.#database.table(name);
    if (!isShortForm(this.json().schema) || this.isMixed(table) || !existsIn(release, table.definition))
      return mapped(this.rows(name, selection), (row) => ({ row, current: () => row }));
    const rows = new ReleaseRows(definition, table.definition);
    return mapped(selected(table, selection), (text) => ({
      row: rows.exported(bytesOf(text), release),
      release,
      current: () => table.decode(text),
    }));
  }

  read<Value>(run: (tables: object) => Value): Value {
    const copy = this.#database.copy();
    try {
      return copy.read(undefined, () => run(copy.tables));
    } finally {
      copy.release();
    }
  }

  jobTypes(): readonly string[] {
    // A definition that was read from a store has a catalog, but no flows.
    const layouts = this.#database.definition.catalog.layouts;
    return [...new Set(layouts.filter(({ kind }) => kind === "work").map(({ name }) => name))].sort();
  }

  jobs({ onlyFailed = false }: { readonly onlyFailed?: boolean } = {}): Iterable<JobSummary> {
    const copy = this.#database.copy();
    const tables = copy.system;
    const jobs = this.#jobs(tables, onlyFailed ? undefined : this.#scheduled.jobs());
    return releasing(copy, withKeys(jobs, tables));
  }

  timers({ onlyFailed = false }: { readonly onlyFailed?: boolean } = {}): Iterable<TimerSummary> {
    const copy = this.#database.copy();
    return releasing(copy, this.#timers(copy.system, onlyFailed ? undefined : this.#scheduled.timers()));
  }

  overview(countMax: number): Overview {
    const tables = this.#database.system;
    const first = <Item>(items: Generator<Item>) => items.take(countMax).toArray();
    return {
      failedJobs: first(tables.failedJobs.all()).map((row) => this.#failedJob(tables, row)),
      handledJobs: first(tables.handledJobs.all({ reverse: true })).map((row) => this.#handledJob(row)),
      unfinishedJobs: first(this.#unfinishedJobs(tables, this.#scheduled.jobs(countMax), OVERVIEW_READS_MAX)),
      failedTimers: first(tables.failedTimers.all()).map((row) => this.#failedTimer(tables, row)),
      pendingTimers: first(this.#pendingTimers(tables, this.#scheduled.timers(OVERVIEW_READS_MAX), OVERVIEW_READS_MAX)),
    };
  }

  json(): StateJson {
    return stateJsonOf(this.#database.definition);
  }

  /** Whether some rows of a table may lack their values in the active version. */
  protected isMixed({ definition }: StoredTable): boolean {
    return this.#database.system.migration.first()?.closed.includes(definition.tag) === true;
  }

  /** An operator must also see the value that a conversion refuses. */
  #messageIn(family: "work" | "workResult", frame: Uint8Array): JobSummary["piece"] {
    const messages = this.#messages;
    return withRepeatedKeys(() => messages.tryDecode(family, frame) ?? messages.asWritten(family, frame))?.message;
  }

  *#jobs(tables: SystemTables, records: Iterable<SnapshotRecord> | undefined): Generator<JobSummary> {
    for (const row of tables.failedJobs.all()) {
      const job = this.#failedJob(tables, row);
      if (!isRetriedForMigration(tables, jobTimer(job.workId))) yield job;
      else if (records !== undefined) yield { ...job, state: "running", waitsForMigration: true };
    }
    for (const row of tables.handledJobs.all()) yield this.#handledJob(row);
    if (records !== undefined) yield* this.#unfinishedJobs(tables, records, Number.POSITIVE_INFINITY);
  }

  #failedJob(tables: SystemTables, row: SystemRow<"FailedJob">): JobSummary {
    const { workId, attempts, end, failedAt, throws } = row;
    const message = this.#messageIn("work", row.piece);
    const job = { workId, state: "failed", piece: message, line: orderingKeyOf(tables, workId), attempts } as const;
    const name = jobTimer(workId);
    const thrown = throws > 0 && { throws, error: tables.problems.get(name)?.text, untilUnixMs: this.#nextTry(name) };
    return { ...job, failedAtUnixMs: failedAt, ...this.#outcomeOf(end), ...thrown };
  }

  #handledJob({ workId, piece: frame, attempts, problem, failedAt }: SystemRow<"HandledJob">): JobSummary {
    const job = this.#messageIn("work", frame);
    return { workId, state: "handled", piece: job, attempts, failedAtUnixMs: failedAt, problem };
  }

  *#unfinishedJobs(tables: SystemTables, records: Iterable<SnapshotRecord>, eventsMax: number): Generator<JobSummary> {
    const messageOf = (frame: Uint8Array) => this.#messageIn("work", frame);
    for (const { event } of tables.waiting.all().take(eventsMax)) {
      if (event.type !== "Job") continue;
      const { workId, piece, attempts, end } = event;
      const job = {
        workId,
        state: "running",
        piece: messageOf(piece),
        line: orderingKeyOf(tables, workId),
        attempts,
      } as const;
      yield { ...job, ...this.#outcomeOf(end), waitsForMigration: true };
    }
    for (const record of records) {
      if (record.type !== "Work") continue;
      const { workId, payload, attempts: { stage = "Waiting", begun = 0, until = undefined } = {} } = record;
      yield {
        workId,
        state: JOB_STATES[stage],
        piece: messageOf(payload),
        line: orderingKeyOf(tables, workId),
        attempts: begun,
        untilUnixMs: until,
      };
    }
    for (const { workId, piece, line } of tables.queued.all())
      yield { workId, state: "queued", piece: messageOf(piece), line, attempts: 0 };
  }

  #outcomeOf(end: JobEnd): Pick<JobSummary, "result" | "problem"> {
    return end.type === "Done" ? { result: this.#messageIn("workResult", end.result) } : { problem: end.problem };
  }

  *#timers(tables: SystemTables, records: Iterable<SnapshotRecord> | undefined): Generator<TimerSummary> {
    for (const row of tables.failedTimers.all()) {
      const timer = this.#failedTimer(tables, row);
      if (!isRetriedForMigration(tables, timer.name)) yield timer;
      else if (records !== undefined) yield { ...timer, ...WAITS };
    }
    if (records !== undefined) yield* this.#pendingTimers(tables, records, Number.POSITIVE_INFINITY);
  }

  #failedTimer(tables: SystemTables, { name, failedAt, dueAt, events }: SystemRow<"FailedTimer">): TimerSummary {
    const tries = {
      failedAtUnixMs: failedAt,
      retryAtUnixMs: this.#nextTry(name),
      error: tables.problems.get(name)?.text,
    };
    return { name, ...this.#subjectOf(name, events), state: "failed", ...timerStateOf(tables, name, dueAt), ...tries };
  }

  *#pendingTimers(tables: SystemTables, records: Iterable<SnapshotRecord>, eventsMax: number): Generator<TimerSummary> {
    for (const { name, event } of tables.waiting.all().take(eventsMax)) {
      if (event.type === "Session") {
        const subject = this.#subjectOf(name, { ...event, isNew: event.endReason === undefined });
        yield { name, ...subject, ...WAITS, dueAtUnixMs: undefined };
      } else if (event.type === "Timer" && isKeyedTimer(name)) {
        const { throws, ...state } = timerStateOf(tables, name, event.dueAt);
        if (throws === 0) yield { name, ...this.#subjectOf(name), ...WAITS, ...state };
      }
    }
    for (const record of records) {
      if (record.type !== "Timer" || !isKeyedTimer(record.name)) continue;
      const { throws, ...state } = timerStateOf(tables, record.name, record.at);
      if (throws === 0) yield { name: record.name, ...this.#subjectOf(record.name), state: "waiting", ...state };
    }
  }

  #subjectOf(name: string, events?: SessionEvents): Pick<TimerSummary, "kind" | "key"> {
    if (events) return { kind: events.isNew ? "sessionCreated" : "sessionEnded", key: events.session.sessionId };
    if (name === REWRITE_TIMER) return { kind: "migration", key: this.#database.system.migration.first()?.to };
    try {
      return timerNamed(name, this.#database.definition.timers);
    } catch {
      return { kind: "unknown", key: undefined };
    }
  }

  #nextTry(name: string): number | undefined {
    const atUnixMs = this.#scheduled.timerAt(name);
    return atUnixMs === NEVER ? undefined : atUnixMs;
  }
}

/**
 * Whether a failure is only an event that waits for a migration. The rules of 0.2.0 store an event that hits a locked table
 * like a failure, and only its error text tells it from a real failure.
 */
function isRetriedForMigration(tables: SystemTables, name: string): boolean {
  const migration = tables.migration.first();
  return migration !== undefined && !migration.isOrdered && saysLockedTable(tables.problems.get(name)?.text ?? "");
}

function orderingKeyOf({ heads }: SystemTables, workId: number): string | undefined {
  return heads.firstInIndex(workId)?.line;
}

function selected({ definition, rows, indexes }: StoredTable, { index, ...range }: RowSelection): Iterable<RowText> {
  const order = index === undefined ? rows : indexes.get(index);
  if (order === undefined) throw unknownName(`${definition.name} has no index`, index, [...indexes.keys()]);
  if (order.build !== undefined)
    throw new InvalidArgumentError(`the index ${order.name} is being built: leave the index out, or try again later`);
  return order.walk(range);
}

function* mapped<Item, Result>(items: Iterable<Item>, map: (item: Item) => Result): Generator<Result> {
  for (const item of items) yield map(item);
}

/** An overview skips the retries of failures, and waiting events of the other kind. It stops looking after this many. */
const OVERVIEW_READS_MAX = 1_000;

const WAITS = { state: "waiting", waitsForMigration: true } as const;

function* withKeys(jobs: Iterable<JobSummary>, { jobDetails, jobParts }: SystemTables): Generator<JobSummary> {
  const keyOf = (workId: number) => {
    const key = jobDetails.get(workId)?.key;
    return key !== undefined && { key };
  };
  for (const job of jobs) {
    const rows = job.line === undefined || job.state === "queued" ? [] : jobParts.all({ prefix: [job.line] });
    const parts = Array.from(rows, ({ workId }) => ({ workId, ...keyOf(workId) }));
    yield { ...job, ...keyOf(job.workId), ...(parts.length > 0 && { parts }) };
  }
}

function* releasing<Item>(copy: Database, items: Iterable<Item>): Generator<Item> {
  try {
    yield* items;
  } finally {
    copy.release();
  }
}
