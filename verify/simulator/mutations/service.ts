import type { Mutation } from "./mutation.ts";

const replicated = "replicated/replicated-state.ts";
const attempts = "replicated/jobs/job-attempts.ts";
const keys = "replicated/keys/idempotency-keys.ts";
const alarm = "server/deadline-alarm.ts";
const watches = "server/watches/watches.ts";
const clientWatches = "client/client-watches.ts";
const clientWork = "client/client-jobs.ts";
const storedTable = "../service/machine/tables/stored-table.ts";

const ofTables: readonly Mutation[] = [
  {
    name: "refusal-keeps-rows",
    doc: "a command that is refused by a value keeps its changes",
    file: "../service/machine/service.ts",
    original: 'calls.end(outcome === "answered" &&',
    mutated: 'calls.end(outcome !== "threw" &&',
  },
  {
    name: "first-call-kept",
    doc: "the first run of a handler's first command is committed, and not only its repetition",
    file: "../service/machine/service.ts",
    original: " && toRepeat === undefined);",
    mutated: ");",
  },
  {
    name: "refusal-keeps-actions",
    doc: "the timers, jobs and sends of a refused command stay queued",
    file: "../service/machine/transactions/transactions.ts",
    original: "      context.discard();\n",
    mutated: "",
  },
  {
    name: "undo-forgets-digest",
    doc: "rows that were undone stay in the digest",
    file: storedTable,
    original: "if (old !== undefined) sums.count(old, -1);",
    mutated: "if (old !== undefined && listener !== undefined) sums.count(old, -1);",
  },
  {
    name: "view-is-no-clone",
    doc: "a snapshot has rows of later entries",
    file: "../service/machine/snapshots/table-snapshots.ts",
    original: "rows.walk({})",
    mutated: "({ [Symbol.iterator]: () => rows.walk({}) })",
  },
  {
    name: "index-keeps-old-entry",
    doc: "an index keeps a row at its former place",
    file: storedTable,
    original: "        index.set(from, old, undefined);\n",
    mutated: "",
  },
  {
    name: "index-place-not-announced",
    doc: "watches do not learn of a row's new place in an index",
    file: storedTable,
    original: "        listener?.changed(name, keyText(to));\n",
    mutated: "",
  },
  {
    name: "range-ends-early",
    doc: "a watch of a full page does not depend on its last row",
    file: "../service/machine/tables/row-order.ts",
    original: "else high = key;",
    mutated: "else high = this.tree.visit({ high: key, reverse: true }, () => false) ?? low;",
  },
  {
    name: "rows-not-rewritten",
    doc: "rows stay in the old version after an upgrade",
    file: "../service/machine/upgrades/row-rewriting.ts",
    original: "stored.version !== version)",
    mutated: "stored.version > version)",
  },
];

const ofTimers: readonly Mutation[] = [
  {
    name: "timers-not-restored",
    doc: "a member that restarts has forgotten its timers, and so the next deadline",
    file: replicated,
    original: "this.#timers.set(record.name, record.at);",
    mutated: "",
  },
  {
    name: "timer-in-present-entry",
    doc: "a timer can fire in the entry that sets it",
    file: "replicated/timer-table.ts",
    original: "nowUnixMs + 1)",
    mutated: "nowUnixMs)",
  },
  {
    name: "timers-by-own-clock",
    doc: "timers fire by the member's clock",
    file: replicated,
    original: "this.#timers.takeDue(atUnixMs)",
    mutated: "this.#timers.takeDue(Date.now())",
  },
  {
    name: "timers-unordered",
    doc: "timers with the same time fire in an order that depends on when they were set",
    file: "replicated/schedule.ts",
    original: "item.name < other.name",
    mutated: "false",
  },
  {
    name: "new-leader-without-alarm",
    doc: "a new leader sets no alarm",
    file: alarm,
    original: "this.#isOn = true;\n    this.#check(now);",
    mutated: "this.#isOn = true;\n    this.#dueUnixMs = undefined;",
  },
  {
    name: "alarm-ticks",
    doc: "a leader writes an entry whenever it checks the time",
    file: alarm,
    original: "this.#checkAt <= now) this.#check(now);",
    mutated: "this.#checkAt <= now) [this.#output.wake(), this.#check(now)];",
  },
];

const ofJobs: readonly Mutation[] = [
  {
    name: "old-report-counts",
    doc: "the report of an earlier attempt counts",
    file: attempts,
    original: " || job.begun !== attempt) return false;",
    mutated: ") return false;",
  },
  {
    name: "lost-worker-is-no-attempt",
    doc: "the end of a worker's session is no attempt, so a job kills workers for ever",
    file: attempts,
    original: "if (hasReported) jobs.handBack(job, true);",
    mutated: "if (hasReported || reason) jobs.handBack(job, true);",
  },
  {
    name: "pauses-do-not-grow",
    doc: "every pause between attempts is as long as the first",
    file: attempts,
    original: "pauseAfter(job.begun, policy)",
    mutated: "pauseAfter(1, policy)",
  },
  {
    name: "work-deadline-not-restored",
    doc: "a member that restarts has forgotten the delays and time limits of jobs",
    file: "replicated/jobs/job-queue.ts",
    original: "this.#settle(job, until);",
    mutated: "job.until = until;",
  },
  {
    name: "repeated-piece-runs-again",
    doc: "a worker starts a running job again on a new connection",
    file: clientWork,
    original: "const known = this.#jobs.get(workId);",
    mutated: "const known = this.#jobs.get(-1);",
  },
  {
    name: "handlers-outlive-session",
    doc: "the handlers of an ended session are not stopped",
    file: clientWork,
    original: "for (const job of this.#running) this.#stop(job, error);\n    for (const all",
    mutated: "for (const job of [...this.#running]) this.#running.delete(job);\n    for (const all",
  },
];

const ofKeys: readonly Mutation[] = [
  {
    name: "key-never-expires",
    doc: "an idempotency key gives its answer for ever",
    file: "replicated/numbered-requests.ts",
    original: "atUnixMs + keptFor",
    mutated: "Number.POSITIVE_INFINITY",
  },
  {
    name: "owners-share-keys",
    doc: "two owners share an idempotency key",
    file: "replicated/numbered-requests.ts",
    original: 'const owner = session.owner ?? "";',
    mutated: 'const owner = "";',
  },
  {
    name: "key-ignores-bytes",
    doc: "a key gives its answer to a command with other bytes",
    file: keys,
    original: "fingerprintOf(command: Uint8Array): number {",
    mutated: "fingerprintOf(command: Uint8Array): number {\n    if (command) return 1;",
  },
  {
    name: "keys-not-restored",
    doc: "a member that restarts has forgotten the idempotency keys",
    file: replicated,
    original: "this.#keys.add(record);",
    mutated: "",
  },
  {
    name: "key-ends-with-session",
    doc: "a keyed command is not sent again in a renewed session",
    file: "client/client-calls.ts",
    original: "? call.extras?.idempotencyKey === undefined :",
    mutated: "? true :",
  },
  {
    name: "caller-not-logged",
    doc: "a gateway's commands have the gateway's own owner",
    file: "server/commands.ts",
    original: "key, caller };",
    mutated: "key };",
  },
];

const ofWatches: readonly Mutation[] = [
  {
    name: "private-answer-shared",
    doc: "an answer that depends on the session reaches other sessions",
    file: "server/query-run.ts",
    original: "this.#reading.isPrivate = true;",
    mutated: "",
  },
  {
    name: "callers-share-answers",
    doc: "the callers of one gateway get each other's private answers",
    file: "server/watches/answer-cache.ts",
    original: "return caller === undefined ? sessionId :",
    mutated: "return sessionId ? sessionId :",
  },
  {
    name: "served-without-credit",
    doc: "a watcher without credit is served",
    file: watches,
    original: "watch.credit -= 1;",
    mutated: "",
  },
  {
    name: "watch-skips-barrier",
    doc: "the first answer of a watch skips the read barrier",
    file: watches,
    original: 'reads.add({ type: "watch", sessionId, watch });',
    mutated: "this.afterRead(watch, true);",
  },
  {
    name: "watches-outlive-connection",
    doc: "a member keeps the watches of lost connections, also when it no longer leads",
    file: "server/live-sessions.ts",
    original: "this.#watches.removeAll(connection.connectionId);",
    mutated: "",
  },
  {
    name: "watch-not-sent-again",
    doc: "a watch is not sent over a new connection",
    file: clientWatches,
    original: "of this.#open.values()) this.#begin(watch);",
    mutated: "of this.#open.values()) if (watch.arrivedAt === 0) this.#begin(watch);",
  },
  {
    name: "credit-carried-over",
    doc: "a client counts the credit of an old connection for the new one",
    file: clientWatches,
    original: "watch.credit = credit;",
    mutated: "watch.credit += credit;",
  },
];

const ofGroups: readonly Mutation[] = [
  {
    name: "result-not-held",
    doc: "a command resolves before the watches show it",
    file: clientWatches,
    original: "this.#open.size > 0 ? this.results : undefined",
    mutated: "this.#open.size < 0 ? this.results : undefined",
  },
  {
    name: "round-skips-stale",
    doc: "a round leaves out the watches whose queries have not run again yet",
    file: watches,
    original: "answer?.isStale === true :",
    mutated: "answer === null :",
  },
  {
    name: "round-without-last-pass",
    doc: "a round over several ticks ends without checking what has changed meanwhile",
    file: watches,
    original: "if (isComplete && watches.length === 0)",
    mutated: "if (watches.length === 0)",
  },
  {
    name: "old-answers-beside-new",
    doc: "over a new connection a client shows some watches before the others are answered",
    file: clientWatches,
    original: "if (this.#wantsGroup) this.#awaited.add(watch);",
    mutated: "",
  },
];

/** Planted bugs in tables, timers, jobs, idempotency keys and watches. */
export const serviceMutations: readonly Mutation[] = [
  ...[ofTables, ofTimers, ofJobs, ofKeys, ofWatches].flat().map((bug) => ({ ...bug, world: "service" }) as const),
  ...ofGroups.map((bug) => ({ ...bug, world: "groups" }) as const),
];
