import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { jobState } from "hawser/service";
import { describe, expect, test } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import type { AnyMessage } from "../support/build-service.ts";
import { mail } from "../support/club.ts";
import { until } from "../support/until.ts";
import { combining, type PostOffice, sms, startPostOffice, withJobs } from "./post-office.ts";
import { type StartWorker, workerKinds } from "./worker-kinds.ts";

// One table of cases for every way in which a job reaches a worker.

interface Case {
  readonly name: string;
  /** The kinds of workers that the case does not apply to, each with the reason. */
  readonly skips?: Partial<Record<keyof typeof workerKinds, string>>;
  run(startWorker: StartWorker): Promise<void>;
}

const HOUR_MS = 3_600_000;
const NO_SIGNAL = "HTTP has no way to tell a worker; it gets 409 for its next request";

const cases: readonly Case[] = [
  {
    name: "a job that waits for a worker uses no attempt, and a failed attempt is repeated",
    async run(startWorker) {
      const office = await startPostOffice(withJobs({ attemptsMax: 2, retryAfterMs: 1 }));
      await office.run(({ work }) => work.add(mail("ann")));
      const worker = await startWorker(office);
      const first = await worker.next();
      first.fail("ERR_WIRE_UNSUPPORTED_VERSION");
      const second = await worker.next();
      second.done();
      expect([first.attempt, second.attempt, second.workKey]).toEqual([1, 2, first.workKey]);
      await allEnded(office);
    },
  },
  {
    name: "the time limit ends an attempt, and the late result changes nothing",
    async run(startWorker) {
      const office = await startPostOffice(withJobs({ timeoutMs: 400 }));
      const worker = await startWorker(office, { slots: 2 });
      await office.run(({ work }) => work.add(mail("ann")));
      const late = await worker.next();
      await expect.poll(office.jobs).toEqual(["1 failed"]);
      late.done();
      await office.run(({ work }) => work.add(mail("bob"), { timeoutMs: HOUR_MS }));
      (await worker.next()).done();
      await expect.poll(office.jobs).toEqual(["1 failed"]);
    },
  },
  {
    name: "an extension outlasts the time limit",
    async run(startWorker) {
      const office = await startPostOffice(withJobs({ timeoutMs: 2_000 }));
      const worker = await startWorker(office);
      await office.run(({ work }) => work.add(mail("ann")));
      const attempt = await worker.next();
      await attempt.extend(HOUR_MS);
      await delay(2_100);
      attempt.done();
      await allEnded(office);
    },
  },
  {
    name: "a running job outlives a restart, and keeps its place under the limit of its type",
    async run(startWorker) {
      const own = withJobs({ concurrency: 1 });
      const before = await startPostOffice(own);
      const worker = await startWorker(before, { slots: 2 });
      await before.run(({ work }) => [work.add(mail("ann")), work.add(mail("bob"))]);
      const first = await worker.next();
      await before.stop();
      const office = await startPostOffice(own, { directory: before.directory, after: before });
      await passes(office, startWorker);
      expect([worker.started.length, office.jobs()]).toEqual([1, ["1 running", "2 waiting"]]);
      first.done();
      const second = await worker.next();
      second.done();
      expect([second.to, second.attempt]).toEqual(["bob", 1]);
      await allEnded(office);
    },
  },
  {
    name: "a rate holds over a restart",
    async run(startWorker) {
      const own = withJobs({ attemptsPerSecond: 1 / 3_600 });
      const before = await startPostOffice(own);
      const worker = await startWorker(before, { slots: 2 });
      await before.run(({ work }) => [work.add(mail("ann")), work.add(mail("bob"))]);
      (await worker.next()).done();
      await expect.poll(before.jobs).toEqual(["2 waiting"]);
      await before.stop();
      const office = await startPostOffice(own, { directory: before.directory, after: before });
      await startWorker(office);
      await passes(office, startWorker);
      expect(office.jobs()).toEqual(["2 waiting"]);
    },
  },
  {
    name: "jobs start by their priority, and then by their age",
    async run(startWorker) {
      const office = await startPostOffice(withJobs({ concurrency: 1, priority: ({ to }) => String(to).length }));
      await office.run(({ work }) => ["a", "bbb", "cc", "ddd"].map((to) => work.add(mail(to))));
      const worker = await startWorker(office);
      for (let count = 0; count < 4; count++) (await worker.next()).done();
      expect(worker.started.map(({ to }) => to)).toEqual(["bbb", "ddd", "cc", "a"]);
    },
  },
  {
    name: "a job that has started is not cancelled with unlessStarted, and one that has not is never started",
    async run(startWorker) {
      const office = await startPostOffice(withJobs({ concurrency: 1 }));
      const worker = await startWorker(office);
      const ids = await office.run(({ work }) => ["ann", "bob", "eve"].map((to) => work.add(mail(to))));
      const first = await worker.next();
      expect(await office.run(({ work }) => jobState(work, first.workId))).toEqual({
        state: "running",
        attempts: 1,
        mayHaveRun: true,
      });
      const cancels = await office.run(({ work }) =>
        ids.slice(0, 2).map((id) => work.cancel(id, { unlessStarted: true })),
      );
      first.done();
      expect([cancels, (await worker.next()).to]).toEqual([[false, true], "eve"]);
    },
  },
  {
    name: "a cancel fires the signal of the running attempt",
    skips: { poll: NO_SIGNAL, reservation: NO_SIGNAL },
    async run(startWorker) {
      const office = await startPostOffice(withJobs());
      const worker = await startWorker(office);
      await office.run(({ work }) => work.add(mail("ann")));
      const { signal, workId } = await worker.next();
      await office.run(({ work }) => work.cancel(workId));
      await expect.poll(() => signal?.aborted).toBe(true);
    },
  },
  {
    name: "the worker gets a job's own key",
    async run(startWorker) {
      const office = await startPostOffice(withJobs());
      const worker = await startWorker(office);
      await office.run(({ work }) => work.add(mail("ann"), { key: 'bill "ann", 2030/01' }));
      expect((await worker.next()).workKey).toBe('bill "ann", 2030/01');
    },
  },
  {
    name: "a server that refuses an entry keeps the keys and priorities of jobs",
    async run(startWorker) {
      const priority = ({ to }: AnyMessage) => (to === "urgent" ? 1 : 0);
      const office = await startPostOffice(withJobs({ priority }), { refuseEntries: [1_000] });
      await office.run(({ work }) => ["usual", "urgent"].map((to) => work.add(mail(to), { key: to })));
      expect((await (await startWorker(office)).next()).workKey).toBe("urgent");
    },
  },
  {
    name: "the worker gets the keys of a combined job's parts",
    async run(startWorker) {
      const office = await startPostOffice(withJobs(combining));
      await office.run(({ work }) =>
        ["a", "b", "c"].map((to) => work.inOrder("x", mail(to), to === "c" ? { key: "own" } : {})),
      );
      const worker = await startWorker(office);
      const first = await worker.next();
      first.done();
      const { to, partKeys } = await worker.next();
      expect([first.partKeys, to, partKeys]).toEqual([undefined, "b,c", [first.workKey?.replace(/1$/, "2"), "own"]]);
    },
  },
  {
    name: "waiting and running jobs go on while the log changes to format 6",
    async run(startWorker) {
      const first = await startPostOffice(withJobs(), { logFormatMax: 5 });
      await first.run(({ work }) => ["a", "b"].map((to) => work.add(mail(to))));
      await first.stop();
      // A file in the place of the folder makes the backup fail, and so puts off the change.
      writeFileSync(join(first.directory, "kept"), "");
      const office = await startPostOffice(withJobs(), { directory: first.directory });
      const worker = await startWorker(office);
      const attempt = await worker.next();
      expect(office.server.status().logFormat).toBe(5);
      await office.server.upgrade({ logFormat: newestLogFormat, acceptLoss: true });
      expect(office.server.status().logFormat).toBe(6);
      attempt.done();
      (await worker.next()).done();
      await allEnded(office);
      expect(worker.started.map(({ to, attempt }) => `${to}${attempt}`).sort()).toEqual(["a1", "b1"]);
    },
  },
];

describe.each(Object.keys(workerKinds) as (keyof typeof workerKinds)[])("a worker of the kind %s", (kind) => {
  for (const { name, skips, run } of cases) {
    const reason = skips?.[kind];
    if (reason === undefined) test(name, () => run(workerKinds[kind]));
    else test.skip(`${name} (skipped: ${reason})`, () => run(workerKinds[kind]));
  }
});

function allEnded({ jobs }: PostOffice): Promise<void> {
  return expect.poll(jobs).toEqual([]);
}

/** Lets a job of the other type pass. The leader has had its chances to start a mail by then. */
async function passes(office: PostOffice, startWorker: StartWorker): Promise<void> {
  const other = await startWorker(office, { type: "Sms" });
  const workId = await office.run(({ work }) => work.add(sms("x")));
  (await other.next()).done();
  await until(() => [...(office.server.inspect()?.jobs() ?? [])].every((job) => job.workId !== workId));
}
