import type { Mutation } from "./mutation.ts";

const failures = "../service/machine/system/failures.ts";
const jobs = "../service/machine/system/system-jobs.ts";
const lines = "../service/machine/system/ordered-queues.ts";
const timers = "../service/machine/system/system-timers.ts";
const migrations = "../service/machine/old-formats/batches/batched-migrations.ts";
const database = "../service/machine/tables/database.ts";

const bugs: readonly Mutation[] = [
  {
    name: "failure-without-timer",
    doc: "a handler that has thrown is never called again",
    file: failures,
    original: "system.keepTimer(name, awaitsOperator ? NEVER : context.atUnixMs + pauseMs);",
    mutated: "",
  },
  {
    name: "failure-meets-limit",
    doc: "a failure is lost when the timers are full",
    file: failures,
    original: "system.keepTimer(name,",
    mutated: "context.timers.set(name,",
  },
  {
    name: "failed-timer-forgets-time",
    doc: "a timer that throws twice forgets when it was due",
    file: timers,
    original: "failed?.dueAt ?? context.dueAtUnixMs",
    mutated: "context.dueAtUnixMs",
  },
  {
    name: "session-end-passes-beginning",
    doc: "the end of a session does not wait for a beginning that has thrown",
    file: timers,
    original: "if (failed !== undefined) return this.#tables.failedTimers.put({ ...failed, events });",
    mutated: "if (failed !== undefined) return this.#tell({ ...events, isNew: false }, own);",
  },
  {
    name: "done-job-stays",
    doc: "a job stays among the failed ones after `done` has returned",
    file: jobs,
    original: "    this.#forget(workId);\n    this.#calls.call(",
    mutated: "    this.#calls.call(",
  },
  {
    name: "retry-repeats-result",
    doc: "a retry gives a worker the job whose `done` has thrown",
    file: jobs,
    original: "if (job.throws > 0) system.keepTimer(",
    mutated: "if (false) system.keepTimer(",
  },
  {
    name: "cancel-leaves-head",
    doc: "an ordered queue stalls after its head is cancelled",
    file: jobs,
    original: "      this.#queues.release(workId, true);\n",
    mutated: "",
  },
  {
    name: "failure-frees-line",
    doc: "an ordered queue goes on behind a job that has failed",
    file: jobs,
    original: "if (handler?.failed === undefined) return;",
    mutated: "if (handler?.failed === undefined) return this.#queues.release(workId, true);",
  },
  {
    name: "line-runs-backwards",
    doc: "the last job of an ordered queue becomes its head",
    file: lines,
    original: "queued.first({ prefix: [orderingKey] })",
    mutated: "queued.first({ prefix: [orderingKey], reverse: true })",
  },
  {
    name: "combined-jobs-stay",
    doc: "jobs that were combined also run alone",
    file: lines,
    original: "for (const part of next.parts) queued.delete(orderingKey, part.workId);",
    mutated: "queued.delete(orderingKey, first.workId);",
  },
  {
    name: "part-loses-key",
    doc: "a worker does not get the own keys of the parts of a combined job",
    file: jobs,
    original: "({ workId, key: jobDetails.get(workId)?.key })",
    mutated: "({ workId, key: undefined })",
  },
  {
    name: "split-parts-combined",
    doc: "the parts of a job that was split are combined again",
    file: lines,
    original: "?.key, isSplit: true }",
    mutated: "?.key, isSplit: false }",
  },
  {
    name: "reserved-id-used-again",
    doc: "the id of a job in an ordered queue is given out again",
    file: "replicated/staged-changes.ts",
    original: "else jobs.reserveIds(change.count);",
    mutated: "",
  },
  {
    name: "distance-from-firing",
    doc: "`everyMs` counts from a late firing",
    file: timers,
    original: "last + Math.max(1, Math.floor((unixMs - last) / rule.everyMs) + 1) * rule.everyMs",
    mutated: "unixMs + rule.everyMs",
  },
  {
    name: "skipped-hour-skips-timer",
    doc: "a time in a skipped hour never comes",
    file: "../service/machine/system/cron.ts",
    original: "if (isFixedTime && local < later.from",
    mutated: "if (false && local < later.from",
  },
  {
    name: "zone-never-written",
    doc: "no leader writes the rules of a zone into the log",
    file: "member/admin-commands.ts",
    original: "this.#system?.wantedZone ?? this.#outdated.at(-1)",
    mutated: "this.#outdated.at(-1)",
  },
  {
    name: "drop-ends-repetition",
    doc: "a timer no longer repeats after an operator has dropped its failure",
    file: timers,
    original: 'action === "Drop" ? this.#tables.schedules.get(name) : undefined',
    mutated: "undefined",
  },
  {
    name: "order-replaces-present-row",
    doc: "an admin command for new rows replaces an existing row",
    file: "../service/machine/system/admin-commands.ts",
    original: "(onlyNew && stored !== undefined) || ",
    mutated: "",
  },
  {
    name: "system-rows-not-undone",
    doc: "a handler that throws leaves its changes of ordered queues and repeating timers",
    file: database,
    original: "    this.#undo.add(",
    mutated: "    if (!table.isSystem) this.#undo.add(",
  },
  {
    name: "system-rows-not-in-snapshot",
    doc: "a restart forgets failures, ordered queues and repeating timers",
    file: "../service/machine/snapshots/table-snapshots.ts",
    original: "rowsOf(system.stored)",
    mutated: "[]",
  },
  {
    name: "changed-sees-last-put",
    doc: "`changed` gets the last change of a row, and not the net one",
    file: database,
    original: "if (!rows.has(key)) this.#followed",
    mutated: "this.#followed",
  },
  {
    name: "duplicate-by-update",
    doc: "a unique index checks only new rows",
    file: "../service/machine/indexes/unique-index.ts",
    original: "prefix !== (old && this.#prefixOf(old))",
    mutated: "old === undefined",
  },
  {
    name: "switch-comes-early",
    doc: "failures are kept before `systemTables.since`",
    file: "../service/machine/old-formats/without-system-tables.ts",
    original: "if (version >= systemTablesSince(database)) return false;",
    mutated: "if (version > 0) return false;",
  },
  {
    name: "pass-skips-rows",
    doc: "a migration step starts after the last key of the previous step",
    file: migrations,
    original: "lastKey(migration, table) : undefined);",
    mutated: "lastKey(migration, table) : migration.after && tree.after(undefined)?.[0]);",
  },
  {
    name: "batch-passes-row-again",
    doc: "a batch begins with the last row of the one before it",
    file: migrations,
    original: "for (let pair = first;",
    mutated:
      "const last = at === 0 && lastKey(migration, table);\nfor (let pair = last && budget.rowsLeft > 1 ? [...tree.walk({ low: last })][0] : first;",
  },
  {
    name: "field-dropped-before-pass",
    doc: "a row that is put before its migration step loses a removed field",
    file: database,
    original: "versions?.stored(table, given as Row, { database: this, context }) ?? version",
    mutated: "version",
  },
  {
    name: "tables-open-before-events",
    doc: "the tables open although timers and results still wait for them",
    file: migrations,
    original: "    if (tables.waiting.size > 0) {",
    mutated: 'if (tables.waiting.size > 0 && migration.step.type !== "Resume") {',
  },
  {
    name: "newest-event-first",
    doc: "the events that have waited for a migration run in the reverse order",
    file: "../service/machine/old-formats/batches/waiting-events.ts",
    original: "Math.max(at, this.#tables.waiting.first({ reverse: true })?.at ?? at)",
    mutated: "(this.#tables.waiting.first()?.at ?? at) - 1",
  },
  {
    name: "undo-stops-early",
    doc: "calling off a migration takes back only its last batch",
    file: "../service/machine/old-formats/batches/undo-log.ts",
    original: "return undoLog.size + undoTimers.size > 0;",
    mutated: "return false;",
  },
  {
    name: "undo-after-stall",
    doc: "a leader cancels a migration that has gone on since it saw the stall",
    file: "member/version-changes.ts",
    original: 'if (change.mode === "Undo" && this.#modeOf(to) !== "Undo")',
    mutated: "if (false)",
  },
  {
    name: "restart-opens-tables",
    doc: "a member that starts during a migration has no closed tables",
    file: "../service/machine/system/row-rewrite.ts",
    original: "    this.parts = parts;\n    this.closeTables();",
    mutated: "    this.parts = parts;",
  },
];

/** Planted bugs in the rules of system tables. */
export const systemMutations: readonly Mutation[] = bugs.map((bug) => ({ ...bug, world: "system" }));
