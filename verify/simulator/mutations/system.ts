import type { Mutation } from "../mutations.ts";

const failures = "../service/system/failures.ts";
const jobs = "../service/system/kept-jobs.ts";
const lines = "../service/system/job-lines.ts";
const timers = "../service/system/kept-timers.ts";
const migrations = "../service/system/migrations.ts";
const database = "../service/database.ts";

const bugs: readonly Mutation[] = [
  {
    name: "failure-without-timer",
    doc: "a handler that has thrown is never called again",
    file: failures,
    original: "systemCallsOf(context).keepTimer(name, this.#isRefused(context) ? NEVER : context.atUnixMs + pauseMs);",
    mutated: "",
  },
  {
    name: "failure-meets-limit",
    seed: 17,
    doc: "a failure is lost when the timers are full",
    file: failures,
    original: "systemCallsOf(context).keepTimer(name,",
    mutated: "context.timers.set(name,",
  },
  {
    name: "failed-timer-forgets-time",
    seed: 5,
    doc: "a timer that throws twice forgets when it was due",
    file: timers,
    original: "failed?.dueAt ?? context.dueAtUnixMs",
    mutated: "context.dueAtUnixMs",
  },
  {
    name: "session-end-passes-beginning",
    seed: 18,
    doc: "the end of a session does not wait for a beginning that has thrown",
    file: timers,
    original: "waiting === undefined ? this.#tell(events, own) :",
    mutated: "endReason !== undefined || !waiting ? this.#tell({ ...events, isNew: !endReason }, own) :",
  },
  {
    name: "done-job-stays",
    doc: "a job stays among the failed ones after `done` has returned",
    file: jobs,
    original: "    this.#forget(workId);\n    refusePromise(",
    mutated: "    refusePromise(",
  },
  {
    name: "retry-repeats-result",
    seed: 9,
    doc: "a retry gives a worker the job whose `done` has thrown",
    file: jobs,
    original: "if (job.throws > 0) system.keepTimer(",
    mutated: "if (false) system.keepTimer(",
  },
  {
    name: "cancel-leaves-head",
    doc: "a line stands still after its head is cancelled",
    file: jobs,
    original: "      this.#lines.release(workId, true);\n",
    mutated: "",
  },
  {
    name: "failure-frees-line",
    seed: 2,
    doc: "a line goes on behind a job that has failed",
    file: jobs,
    original: "if (handler?.failed === undefined) return;",
    mutated: "if (handler?.failed === undefined) return this.#lines.release(workId, true);",
  },
  {
    name: "line-runs-backwards",
    doc: "the last job of a line becomes its head",
    file: lines,
    original: "queued.first({ prefix: [line] })",
    mutated: "queued.first({ prefix: [line], reverse: true })",
  },
  {
    name: "combined-jobs-stay",
    doc: "jobs that were combined also run alone",
    file: lines,
    original: "for (const taken of workIds) queued.delete(line, taken);",
    mutated: "queued.delete(line, first.workId);",
  },
  {
    name: "reserved-id-used-again",
    doc: "the id of a job in a line is given out again",
    file: "replicated/staged-changes.ts",
    original: "else work.skipIds(1);",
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
    seed: 2,
    doc: "a time in a skipped hour never comes",
    file: "../service/system/cron.ts",
    original: "if (isFixedTime && local < later.from",
    mutated: "if (false && local < later.from",
  },
  {
    name: "zone-never-written",
    seed: 2,
    doc: "no leader writes the rules of a zone into the log",
    file: "member/orders.ts",
    original: "this.#system?.wantedZone ?? this.#outdated.at(-1)",
    mutated: "this.#outdated.at(-1)",
  },
  {
    name: "drop-ends-repetition",
    seed: 12,
    doc: "a timer no longer repeats after an operator has dropped its failure",
    file: timers,
    original: 'action === "Drop" ? this.#tables.schedules.get(name) : undefined',
    mutated: "undefined",
  },
  {
    name: "order-replaces-present-row",
    seed: 9,
    doc: "an order for new rows replaces a present one",
    file: "../service/system/orders.ts",
    original: "(onlyNew && stored !== undefined) || ",
    mutated: "",
  },
  {
    name: "system-rows-not-undone",
    doc: "a handler that throws leaves its changes of lines and repetitions",
    file: database,
    original: "    this.#undo.add(",
    mutated: "    if (!table.isSystem) this.#undo.add(",
  },
  {
    name: "system-rows-not-in-snapshot",
    doc: "a restart forgets failures, lines and repetitions",
    file: "../service/table-snapshots.ts",
    original: "rowsOf(system?.stored ?? [])",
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
    file: "../service/unique-index.ts",
    original: "prefix !== (old && this.#prefixOf(old))",
    mutated: "old === undefined",
  },
  {
    name: "switch-comes-early",
    doc: "failures are kept before `systemTables.since`",
    file: "../service/system/system-rules.ts",
    original: "version >= this.since || !this.tables.isEmpty",
    mutated: "true",
  },
  {
    name: "pass-skips-rows",
    doc: "a pass begins behind the last key of the pass before it",
    file: migrations,
    original: "const last = at === 0 ? lastKey(migration, table) : undefined;",
    mutated: "const last = at === 0 ? lastKey(migration, table) : migration.after && tree.minKey();",
  },
  {
    name: "batch-passes-row-again",
    seed: 2,
    doc: "a batch begins with the last row of the one before it",
    file: migrations,
    original: "for (let pair = tree.nextHigherPair(last);",
    mutated: "for (let pair = last && count > 1 && pass ? tree.getPairOrNextHigher(last) : tree.nextHigherPair(last);",
  },
  {
    name: "restart-opens-tables",
    seed: 6,
    doc: "a member that starts during a migration has no closed tables",
    file: migrations,
    original: "    this.#failures = failures;\n    this.#closeTables();",
    mutated: "    this.#failures = failures;",
  },
];

/** Planted bugs in the rules of system tables. */
export const systemMutations: readonly Mutation[] = bugs.map((bug) => ({ ...bug, world: "system" }));
