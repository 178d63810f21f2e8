import type { Mutation } from "./mutation.ts";

const dispatcher = "server/jobs/dispatcher.ts";
const scheduler = "server/jobs/scheduler.ts";
const slots = "server/jobs/worker-slots.ts";
const queue = "replicated/jobs/job-queue.ts";
const rates = "replicated/jobs/job-rates.ts";

const bugs: readonly Mutation[] = [
  {
    name: "job-for-absent-worker",
    doc: "the leader begins an attempt for a worker without a connection",
    file: slots,
    original: "if (connection === undefined || ending ||",
    mutated: "if (connection === undefined) return 1;\n    if (ending ||",
  },
  {
    name: "gateway-gets-too-many",
    doc: "the leader does not count the jobs that a gateway has got",
    file: dispatcher,
    original: "worker.limit = Math.max(0, worker.limit - 1);",
    mutated: "worker.limit += 0;",
  },
  {
    name: "unsent-attempt-counts",
    doc: "an attempt counts although its job has never left",
    file: dispatcher,
    original: 'counts: state !== "returning"',
    mutated: "counts: true",
  },
  {
    name: "timeout-never-counts",
    doc: "an attempt that has had its time ends as if no worker had got it",
    file: dispatcher,
    original: 'counts: state !== "returning"',
    mutated: "counts: false",
  },
  {
    name: "report-overtaken",
    doc: "the leader ends an attempt whose report is on its way into the log",
    file: dispatcher,
    original: "else if (lease.awaitsCommit)",
    mutated: "else if (false)",
  },
  {
    name: "inherited-attempt-ends",
    doc: "a new leader ends overdue attempts before their workers can report",
    file: dispatcher,
    original: "this.#leases.holdAfter(lease, lease.timeoutMs - restMs, now);",
    mutated: "",
  },
  {
    name: "inherited-attempt-stays",
    doc: "a new leader never ends the attempts that it finds",
    file: dispatcher,
    original: "if (isRunning(job)) this.#inherit(job, now);",
    mutated: "if (isRunning(job)) continue;",
  },
  {
    name: "failed-choice-forgotten",
    doc: "jobs wait for ever if the entry that was to begin them has failed",
    file: dispatcher,
    original: "for (const { workId, capability } of left) this.#scheduler.follow(workId, capability);",
    mutated: "",
  },
  {
    name: "unlogged-attempt-sent",
    doc: "a worker gets an attempt that the log does not have",
    file: dispatcher,
    original: "attempt: lease.attempt, capability, payload",
    mutated: "attempt: lease.attempt + 1, capability, payload",
  },
  {
    name: "log-ends-attempts",
    doc: "a time limit passes without a record of the leader",
    file: queue,
    original: "if (atUnixMs === undefined || isGiven) this.#deadlines.delete(workId);",
    mutated: "if (atUnixMs === undefined) this.#deadlines.delete(workId);",
  },
  {
    name: "concurrency-for-each-entry",
    doc: "an offer begins jobs beyond the concurrency",
    file: "replicated/jobs/job-decisions.ts",
    original: "concurrency - (jobs.counts.get(capability)?.running ?? 0);",
    mutated: "concurrency;",
  },
  {
    name: "rate-not-in-snapshot",
    doc: "a member that restarts has forgotten how much of a rate is used",
    file: rates,
    original: "this.#levels.set(record.capability, record);",
    mutated: "",
  },
  {
    name: "offer-ignores-pause",
    doc: "a job of a paused type begins in the entry that adds it",
    file: "replicated/jobs/job-decisions.ts",
    original: "jobs.paused.has(capability) ? 0 : ",
    mutated: "",
  },
  {
    name: "pause-not-restored",
    doc: "a member that restarts has forgotten a pause",
    file: queue,
    original: "this.pause([record.capability]);",
    mutated: "this.pause([]);",
  },
  {
    name: "rate-never-used",
    doc: "attempts that begin together count as one for the rate",
    file: rates,
    original: "const level = this.#level(capability, perSecond, unixMs) + 1;",
    mutated: "const level = 1;",
  },
  {
    name: "lowest-priority-first",
    doc: "within a job type the lowest priority comes first",
    file: "server/jobs/waiting-jobs.ts",
    original: "item.priority > other.priority",
    mutated: "item.priority < other.priority",
  },
  {
    name: "types-have-no-priority",
    doc: "job types take turns whatever their priorities",
    file: scheduler,
    original: "!ignoresPriority && item.priority !== rival.item.priority",
    mutated: "false",
  },
  {
    name: "backlog-starves",
    doc: "a backlog with a higher priority takes every slot",
    file: scheduler,
    original: "++slots.choiceCount % FAIR_EVERY === 0",
    mutated: "false",
  },
  {
    name: "returned-job-is-fresh",
    doc: "a job counts as not started after another process of its worker has returned it",
    file: queue,
    original: "job.mayHaveRun ||= mayHaveRun && this.isLeaderScheduled(job);",
    mutated: "",
  },
];

/** Planted bugs in the rules of jobs. */
export const jobMutations: readonly Mutation[] = bugs.map((bug) => ({ ...bug, world: "jobs" }));
