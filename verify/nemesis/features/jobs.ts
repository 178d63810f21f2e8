/**
 * Single, ordered and combined jobs, which are added by commands, by a timer and by `changed`. A job's name is the
 * `context.id` of the call that added it, so it is unique even across restores.
 */

import { mayChangeFormat, releaseFormat } from "../code-under-test.ts";
import type { Event } from "../events.ts";
import { swapEntries } from "../example.ts";
import { type Context, type Feature, record } from "../feature.ts";
import type { Charge, Named, Ok, Task } from "../generated/world/messages.ts";
import {
  applied,
  callOf,
  entriesOf,
  epochAt,
  finding,
  groupBy,
  type History,
  type JournalEntry,
  mustWait,
  now,
  pairs,
  survives,
} from "../history.ts";
import type { Testbed } from "../testbed.ts";
import { EXTENSION_MS, type Plan, type Run, startWorkers, TIMEOUT_MS } from "../workers.ts";

interface Seen {
  readonly runs: Run[];
  /** The periods in which tasks were certainly paused. */
  readonly pauses: { readonly from: number; readonly to: number }[];
  /** How many changes of accounts must have been exported at the end. */
  changes: number | undefined;
  /** The concurrency of tasks. */
  concurrency: number;
}

const ATTEMPTS_MAX = 3;
const CONCURRENCY = 5;

export const changeFormat: Event = {
  name: "change-format",
  kind: "migration",
  async run({ testbed, strikes, last, another }) {
    releaseFormat();
    strikes("to format 6");
    for (const server of testbed.servers) {
      await server.end("SIGTERM");
      await testbed.recover();
    }
    // The leader does this by itself, and the command only waits for it.
    const change = testbed.hawserUntilOk(["upgrade", testbed.urls, "--log-format", "6"]);
    await Promise.all([change, last(0, 1_000).then(() => another("fault", "gentle"))]);
  },
};

function pauseTasks({ pauses }: Seen): Event {
  return {
    name: "pause-jobs",
    // Like a migration, it must not overlap a change of the format.
    kind: "migration",
    async run({ testbed, strikes, last, another }) {
      strikes("tasks");
      await testbed.hawserUntilOk(["jobs", testbed.urls, "--pause", "--type", "Task"]);
      const from = now();
      await another("fault", "gentle");
      await last(1_000, 3_000);
      pauses.push({ from, to: now() });
      await resumeTasks(testbed);
    },
  };
}

/** Other events call this too, because a restore can bring a pause back. */
async function resumeTasks(testbed: Testbed): Promise<void> {
  await testbed.hawserUntilOk(["jobs", testbed.urls, "--resume", "--type", "Task"]);
}

const jobHandler = {
  attemptsMax: ATTEMPTS_MAX,
  timeoutMs: TIMEOUT_MS,
  retryAfterMs: 100,
  done({ name, readsAccounts }: Task | Charge, { run }: Ok, context: Context): void {
    record(context, "JobDone", name, run);
    if (readsAccounts) context.tables.accounts.get(0);
  },
  failed: ({ name }: Task | Charge, _: string, context: Context) => record(context, "JobFailed", name),
};

export const jobs: Feature<Seen> = {
  handlers: {
    commands: {
      Add({ op, plan, line, isCharge, readsAccounts }, context) {
        const job = { type: isCharge ? "Charge" : "Task", name: context.id, plan, readsAccounts } as const;
        const options = isCharge ? { key: ownKey(job.name) } : {};
        const { jobs } = context;
        return record(context, "Add", op, line === 0 ? jobs.add(job, options) : jobs.inOrder(`${line}`, job, options));
      },
      Cancel({ op, workId }, context) {
        const unlessStarted = cancelsUnlessStarted(workId);
        return record(context, "Cancel", op, Number(context.jobs.cancel(workId, { unlessStarted })));
      },
      Bill({ op, isOn }, context) {
        if (isOn) context.timers.billing.repeat("all", { everyMs: 1_500 });
        else context.timers.billing.cancel("all");
        return record(context, "Bill", op);
      },
    },
    timers: {
      billing(_, context) {
        const job = { type: "Charge", name: context.id, plan: "succeeds", readsAccounts: false } as const;
        record(context, "Billed", 0, context.jobs.add(job, { key: ownKey(job.name) }));
      },
    },
    jobs: {
      Task: { ...jobHandler, concurrency: CONCURRENCY, priority: ({ name }) => name % 3 },
      Charge: { ...jobHandler, attemptsPerSecond: 30 },
      Export: {
        attemptsMax: 1_000,
        timeoutMs: TIMEOUT_MS,
        retryAfterMs: 100,
        retryAfterMaxMs: 500,
        combine: (parts) => ({ type: "Export", changes: parts.flatMap(({ changes }) => changes) }),
        done: (_, { run }, context) => record(context, "Exported", 0, run),
      },
    },
  },
  nothingSeen: () => ({
    runs: [],
    pauses: [],
    changes: undefined,
    concurrency: CONCURRENCY,
  }),

  async start(world, { runs }) {
    const { random, history } = world;
    await world.send({ type: "Bill", isOn: true });
    const add = () => {
      const line = random.oneIn(3) ? random.wholeBetween(1, 12) : 0;
      const odd: readonly Plan[] = ["fails once", "fails once", "fails", "outlasts", "is silent once"];
      const plan = random.oneIn(4) ? random.pick(odd) : "succeeds";
      return { type: "Add", plan, line, isCharge: random.oneIn(2), readsAccounts: random.oneIn(2) } as const;
    };
    world.workload.push(add, add, add, () => {
      const answer = random.pickIfAny(history.calls.slice(-60).filter((call) => call?.command.type === "Add"))
        ?.answers[0];
      return answer?.type === "Done" ? { type: "Cancel", workId: answer.n } : add();
    });
    startWorkers(world, runs);
  },

  events: (seen) => [
    pauseTasks(seen),
    ...(mayChangeFormat() ? [changeFormat] : []),
    {
      name: "misleading-failure",
      kind: "operation",
      keepsServers: true,
      async run({ world }) {
        for (const isCharge of [false, true])
          await world.send({ type: "Add", plan: "misleading", line: 0, isCharge, readsAccounts: false });
      },
    },
  ],

  async settle(world, seen) {
    const { testbed } = world;
    await world.send({ type: "Bill", isOn: false });
    await resumeTasks(testbed);
    const isOver = async () =>
      (await testbed.list<{ state: string }>("/api/jobs.jsonl")).every((job) => job.state === "handled");
    // A timeout is ignored here, because the checks report the jobs that never end.
    await testbed.until("all jobs have ended", isOver).catch(() => {});
    seen.changes = (await testbed.list<Named>("/api/rows.jsonl?table=totals")).find(
      ({ name }) => name === "changes",
    )?.n;
  },

  summary: ({ runs }, history) =>
    `jobs: ${["JobDone", "JobFailed", "Exported"].map((kind) => `${entriesOf(history, kind).length} ${kind}`).join(", ")}, in ${runs.length} runs`,

  checks: {
    "a job ends once": {
      find: (seen, history) =>
        added(seen, history).flatMap((job) => (job.ends.length === 1 ? [] : [finding(job.add.readAt, "", job)])),
      corrupt: (_, { journal }) => journal.splice(3, 0, { ...journal[2]! }),
    },
    "a job ends with the result of its own run": {
      *find({ runs }, history) {
        for (const done of entriesOf(history, "JobDone")) {
          const run = runs[done.n];
          const by = run?.worker === "client" ? "/native" : "web/worker";
          if (!run?.isOk || nameOf(run) !== done.op || done.by !== by) yield finding(done.readAt, "", done, run);
        }
      },
      corrupt: ({ runs }) => Object.assign(runs[2]!, { isOk: false }),
    },
    "an accepted result is never lost": {
      *find(seen, history) {
        for (const { ends, runs } of added(seen, history)) {
          for (const run of runs) {
            if (!run.isOk || run.acceptedAt === undefined || !survives(history, run.acceptedAt)) continue;
            if (!ends.some(({ kind, n }) => kind === "JobDone" && seen.runs[n] === run))
              yield finding(run.acceptedAt, "", run, ends);
          }
        }
      },
      corrupt: ({ runs }) => Object.assign(runs[0]!, { isOk: true }),
    },
    "no command overtakes an accepted result": {
      *find({ runs }, history) {
        // The latest-sent command so far that must wait for a job's result, by whether the job reads accounts.
        const latest = new Map<boolean, { readonly entry: JournalEntry; readonly sentAt: number }>();
        for (const entry of history.journal) {
          const sentAt = callOf(history, entry)?.sentAt ?? 0;
          for (const reads of [false, true])
            if (mustWait(history, entry, reads) && sentAt > (latest.get(reads)?.sentAt ?? 0))
              latest.set(reads, { entry, sentAt });
          const run = entry.kind === "JobDone" ? runs[entry.n] : undefined;
          if (run?.acceptedAt === undefined || !("readsAccounts" in run.job)) continue;
          const command = latest.get(run.job.readsAccounts);
          if (command !== undefined && command.sentAt > run.acceptedAt)
            yield finding(run.acceptedAt, "", run, command, entry);
        }
      },
      corrupt: (_, { calls }) => Object.assign(calls[2]!, { sentAt: 1_029 }),
    },
    "an attempt has one worker": {
      find: (seen, history) => repeatedAttempts(seen, history, false),
      corrupt: ({ runs }) => Object.assign(runs[0]!, { attempt: 2, acceptedAt: undefined }),
    },
    "a failure counts, whatever its text": {
      find: (seen, history) => repeatedAttempts(seen, history, true),
      corrupt: ({ runs }) => Object.assign(runs[1]!, { attempt: 1 }),
    },
    "a job has at most its attempts": {
      find: ({ runs }) =>
        runs.flatMap((run) =>
          run.job.type !== "Export" && run.attempt > ATTEMPTS_MAX ? [finding(run.beganAt, "", run)] : [],
        ),
      corrupt: ({ runs }) => Object.assign(runs[1]!, { attempt: 4 }),
    },
    "an extension holds": {
      *find({ runs }, history) {
        for (const own of runsOfJobs(runs, history)) {
          for (const [run, next] of pairs(own)) {
            if (run.extendedAt === undefined || run.isAbandoned || next.attempt <= run.attempt) continue;
            const until = Math.min(run.extendedAt + 0.8 * EXTENSION_MS, run.endedAt ?? now());
            // The service's time jumps with small steps of a clock, and at a start if it is behind the clock.
            const isStepped = history.events.some(
              ({ name, from, to }) => name === "step-clock" && from < until && run.beganAt < to + EXTENSION_MS,
            );
            if (next.beganAt < until && !isStepped) yield finding(next.beganAt, "", run, next);
          }
        }
      },
      corrupt: ({ runs }) => Object.assign(runs[0]!, { endedAt: 5_000 }),
    },
    "jobs of an ordered queue run in order": {
      *find(seen, history) {
        const inLines = added(seen, history).filter(({ line, ends }) => line > 0 && ends[0]?.kind !== "Cancel");
        for (const line of groupBy(inLines, (job) => job.line).values()) {
          for (const [before, job] of pairs(line)) {
            const [end, own] = [before.ends[0], job.ends[0]];
            const last = end?.kind === "JobDone" ? seen.runs[end.n] : undefined;
            const isEarly = ({ beganAt }: Run) =>
              beganAt < (last?.endedAt ?? 0) && epochAt(history, beganAt) === epochAt(history, last?.beganAt ?? 0);
            if ((own !== undefined && end !== undefined && own.seq < end.seq) || job.runs.some(isEarly))
              yield finding(job.add.readAt, "", before, job);
          }
        }
      },
      corrupt: (_, history) => swapEntries(history, 3, 4),
    },
    "combined jobs have each part once, in order": {
      *find({ runs, changes }, history) {
        const exported = entriesOf(history, "Exported").flatMap(({ n }) => {
          const job = runs[n]?.job;
          return job?.type === "Export" ? job.changes.filter((change) => change > 0) : [];
        });
        const wrong = exported.findIndex((change, at) => change !== at + 1);
        if (wrong >= 0 || exported.length !== (changes ?? exported.length))
          yield finding(
            now(),
            `${exported.length} of ${changes} changes; at ${wrong}:`,
            exported.slice(wrong, wrong + 5),
          );
      },
      corrupt: ({ runs }) => Object.assign(runs[3]!.job, { changes: [2, 1] }),
    },
    "a job has one workKey, and no other job has it": {
      *find({ runs }) {
        const named = runs.filter((run) => nameOf(run) !== undefined);
        for (const run of named)
          if (run.job.type === "Charge" && run.workKey !== ownKey(run.job.name)) yield finding(run.beganAt, "", run);
        for (const same of [...groupBy(named, nameOf).values(), ...groupBy(named, ({ workKey }) => workKey).values()]) {
          for (const [run, next] of pairs(same))
            if (run.workKey !== next.workKey || nameOf(run) !== nameOf(next))
              yield finding(next.beganAt, "", run, next);
        }
      },
      corrupt: ({ runs }) => Object.assign(runs[2]!, { workKey: "key 1" }),
    },
    "a job type keeps to its concurrency": {
      *find({ runs, concurrency }, history) {
        // Only attempts with an accepted report count, because the report proves that they ran until then.
        const sure = runs.filter(({ job, acceptedAt }) => job.type === "Task" && acceptedAt !== undefined);
        for (const own of groupBy(sure, ({ beganAt }) => epochAt(history, beganAt)).values()) {
          let open: readonly Run[] = [];
          for (const run of own) {
            open = [...open.filter(({ endedAt = 0 }) => endedAt > run.beganAt), run];
            if (open.length > concurrency) yield finding(run.beganAt, "", ...open);
          }
        }
      },
      corrupt: (seen) => Object.assign(seen, { concurrency: 0 }),
    },
    "a job that is added during a pause waits for its end": {
      *find(seen, history) {
        for (const { add, runs } of added(seen, history)) {
          const sentAt = callOf(history, add)?.sentAt ?? 0;
          for (const run of runs)
            if (run.job.type === "Task" && seen.pauses.some(({ from, to }) => from < sentAt && run.beganAt < to))
              yield finding(run.beganAt, "", run);
        }
      },
      corrupt: ({ pauses }) => pauses.push({ from: 1, to: 1_020 }),
    },
    "a job that is cancelled as not started has never run": {
      find: (seen, history) =>
        added(seen, history)
          .filter(({ add, ends }) => cancelsUnlessStarted(add.n) && ends[0]?.kind === "Cancel")
          .flatMap(({ runs }) => runs.map((run) => finding(run.beganAt, "", run))),
      corrupt: ({ runs }) =>
        runs.push({ ...runs[0]!, job: { ...runs[0]!.job, name: 6 } as Task, workId: 4, workKey: "4" }),
    },
  },

  example(example, seen) {
    const run = (name: number, attempt: number, beganAt: number, more: Partial<Run> = {}) => {
      const job = { type: "Task", name, plan: "succeeds", readsAccounts: false } as const;
      const ends = { endedAt: beganAt + 1, acceptedAt: beganAt + 2, isOk: true };
      seen.runs.push({ job, worker: "poll", workId: name, attempt, workKey: `key ${name}`, beganAt, ...ends, ...more });
    };
    for (const workId of [1, 2])
      example.command({ type: "Add", plan: "succeeds", line: 1, isCharge: false, readsAccounts: false }, workId);
    run(1, 1, 1_011, { isOk: false, extendedAt: 1_011 });
    run(1, 2, 1_025);
    run(2, 1, 1_035);
    run(3, 1, 1_045, { job: { type: "Export", changes: [1, 2] } });
    for (const name of [1, 2]) example.entry("JobDone", name, name).by = "web/worker";
    example.entry("Exported", 0, 3);
    example.command({ type: "Add", plan: "succeeds", line: 0, isCharge: false, readsAccounts: false }, 4);
    example.command({ type: "Cancel", workId: 4 }, 1);
    seen.changes = 2;
  },
};

interface Job {
  /** The entry that added the job. Its `id` is the job's name, and its `n` is the `workId`. */
  readonly add: JournalEntry;
  readonly line: number;
  readonly ends: readonly JournalEntry[];
  readonly runs: readonly Run[];
}

function added({ runs }: Seen, history: History): readonly Job[] {
  const cancels = applied(history, "Cancel").filter(({ entry }) => entry.n === 1);
  const cancelled = groupBy(cancels, ({ command }) => command.workId);
  const ended = groupBy(entriesOf(history, "JobDone", "JobFailed"), ({ op }) => op);
  const runsOf = groupBy(runs, nameOf);
  return entriesOf(history, "Add", "Billed").map((add) => {
    const command = callOf(history, add)?.command;
    const ends = [...(ended.get(add.id) ?? []), ...(cancelled.get(add.n) ?? []).map(({ entry }) => entry)];
    return { add, line: command?.type === "Add" ? command.line : 0, ends, runs: runsOf.get(add.id) ?? [] };
  });
}

/** The runs of each job, grouped by store, because a restored store hands out the same attempt again. */
function runsOfJobs(runs: readonly Run[], history: History): Iterable<readonly Run[]> {
  return groupBy(runs, ({ workId, beganAt }) => `${epochAt(history, beganAt)} ${workId}`).values();
}

/** Finds attempts that have begun twice, either after an accepted failure or in any other way. */
function* repeatedAttempts({ runs }: Seen, history: History, afterFailure: boolean) {
  for (const own of runsOfJobs(runs, history)) {
    for (const same of groupBy(own, ({ attempt }) => attempt).values()) {
      for (const [run, next] of pairs(same)) {
        const hadFailed = run.isOk === false && run.acceptedAt !== undefined && (run.endedAt ?? 0) < next.beganAt;
        if (hadFailed === afterFailure) yield finding(next.beganAt, "", run, next);
      }
    }
  }
}

function ownKey(name: number): string {
  return `charge-${name}`;
}

/** Whether this job is cancelled with `unlessStarted`, which spares it once it may have started. */
function cancelsUnlessStarted(workId: number): boolean {
  return workId % 2 === 0;
}

function nameOf({ job }: Run): number | undefined {
  return "name" in job ? job.name : undefined;
}
