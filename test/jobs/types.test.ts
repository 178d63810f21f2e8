import { Readable } from "node:stream";
import { startAdminEndpoint } from "hawser/admin";
import { restoreBackup } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { type Context, count, mail } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { positionOf } from "../support/ids.ts";
import { operatorToken } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";
import { built, combining, type PostOffice, sms, startPostOffice, withJobs } from "./post-office.ts";
import { workerKinds } from "./worker-kinds.ts";

const bytesOfJob = built.definition.codecs.work!.encode(mail("a"), 1).length;
const adding = (total: number, job: ReturnType<typeof mail>) => (context: Context) => {
  for (let added = 0; added < total; added++) context.work.add(job);
};

/** Runs `hawser jobs` against the server. */
async function operatorOf({ server }: PostOffice) {
  const admin = await startAdminEndpoint({ server, operatorToken });
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", operatorToken);
  onTestFinished(() => admin.stop().then(() => void vi.unstubAllEnvs()));
  return (line: string) => runHawser(["jobs", admin.address, ...line.split(" ")]);
}

describe("the reserve of a job type", () => {
  test.each([{ workPendingMax: 50 }, { workPendingBytesMax: 50 * bytesOfJob }])(
    "is a tenth of %j, which another type can still use in full",
    async (limits) => {
      const first = await startPostOffice(withJobs(), { limits });
      await first.run(adding(50, mail("a")));
      await expect(first.run(adding(6, sms("a")))).rejects.toThrow("The job type Sms has no reserve left");
      const cancelled = await first.run(({ work }) => work.add(sms("a")));
      await first.run(adding(3, sms("a")));
      await first.stop();

      const { run, jobs } = await startPostOffice(withJobs(), { limits, directory: first.directory });
      await run(({ work }) => work.inOrder("x", sms("a")));
      await expect(run(adding(1, mail("a")))).rejects.toThrow("The job type Mail has no reserve left");
      await expect(run(({ work }) => work.inOrder("y", sms("a")))).rejects.toThrow("Sms has no reserve left");
      await run(({ work }) => work.cancel(cancelled));
      await run(adding(1, sms("a")));
      expect(jobs()).toHaveLength(55);
    },
  );
});

describe("a pause", () => {
  test.each(Object.entries(workerKinds))("holds back the jobs of one type from a %s worker", async (_, startWorker) => {
    const office = await startPostOffice(withJobs());
    const hawserJobs = await operatorOf(office);
    const mails = await startWorker(office, { slots: 2 });
    const texts = await startWorker(office, { type: "Sms" });
    await office.run(adding(1, mail("running")));
    const running = await mails.next();
    expect(await hawserJobs("--pause --type Mail")).toMatchObject({ exitCode: 0, stdout: "Mail is paused\n" });
    await office.run(({ work }) => [work.add(mail("held")), work.add(sms("free"))]);
    running.done();
    (await texts.next()).done();
    await expect.poll(office.jobs).toEqual(["2 waiting"]);
    expect(problemsOf(office.server.problemFacts())).toContainEqual(
      expect.objectContaining({ name: "jobs_paused", severity: "warning" }),
    );
    expect(await hawserJobs("--resume --type Mail")).toMatchObject({ exitCode: 0, stdout: "Mail is resumed\n" });
    expect(await mails.next()).toMatchObject({ to: "held", attempt: 1 });
  });

  test("outlasts a restart and a restore", async () => {
    const first = await startPostOffice(withJobs());
    await (await operatorOf(first))("--pause --type Mail");
    const restored = newDirectory();
    await restoreBackup(lmdbEngine({ directory: restored }), Readable.from(first.server.backup()));
    await first.stop();
    for (const directory of [first.directory, restored]) {
      const office = await startPostOffice(withJobs(), { directory });
      const hawserJobs = await operatorOf(office);
      expect((await hawserJobs("--pause --type Mail")).stdout).toBe("Mail was already paused\n");
    }
  });
});

test("jobs are listed and cancelled by type, also in an ordered queue that combines them", async () => {
  const office = await startPostOffice(withJobs(combining));
  const hawserJobs = await operatorOf(office);
  const workId = await office.run(({ work }) => {
    for (let to = 0; to < 600; to++) work.inOrder("x", mail(to));
    work.add(mail("later"), { delayMs: 600_000 });
    return work.inOrder("x", sms("last"));
  });
  expect(JSON.parse((await hawserJobs("--type Sms")).stdout)).toMatchObject({ workId, state: "queued" });
  expect(await hawserJobs("--cancel --type Mail")).toMatchObject({ exitCode: 0, stdout: "601 jobs cancelled\n" });
  expect(office.jobs()).toEqual([`${positionOf(workId)} waiting`]);
  await office.stop();
  expect(JSON.parse((await runHawser(["jobs", office.directory, "--type", "Sms"])).stdout).workId).toBe(workId);
});

test("a retry of more failed jobs than fit retries those that do", async () => {
  const office = await startPostOffice(withJobs(), { limits: { workPendingMax: 2 } });
  const hawserJobs = await operatorOf(office);
  const worker = await workerKinds.native(office);
  for (const workId of [1, 2, 3]) {
    await office.run(adding(1, mail("a")));
    (await worker.next()).fail("down");
    await expect.poll(office.jobs).toContain(`${workId} failed`);
  }
  expect(await hawserJobs("--retry --failed --type Mail")).toMatchObject({
    exitCode: 1,
    stdout: "2 jobs retried\n",
    stderr: expect.stringContaining("repeat this command"),
  });
});

test("full tables name the jobs in ordered queues", async () => {
  const { run, server } = await startPostOffice(withJobs(), { limits: { tablesBytesMax: 3_000 } });
  await run(({ work }) => ["a", "b"].map((to) => work.inOrder("x", mail(to))));
  const fill = async () => {
    for (let id = 1; ; id++) await run(({ tables }) => tables.counts.put(count(id)));
  };
  await expect(fill()).rejects.toThrow("jobs in ordered queues count as rows");
  expect(problemsOf(server.problemFacts())[0]?.text).toContain("jobs in ordered queues count as rows");
});

test("a mistaken command about a type changes nothing", async () => {
  const office = await startPostOffice(withJobs());
  const hawserJobs = await operatorOf(office);
  await office.run(({ work }) => work.add(mail("later"), { delayMs: 600_000 }));
  for (const [line, problem] of Object.entries({
    "--pause --type mail": "It has Mail, Sms",
    "--cancel --type mail": "It has Mail, Sms",
    "--cancel --type=": 'no job type ""',
    "--pause Mail": "write --pause --type TYPE",
    "--cancel --type Sms --type Mail": "takes one job type",
    "--cancel 1 --type Sms": "either some jobs, or --type",
    "--retry --type Mail": "also needs --failed",
  })) {
    const { exitCode, stderr } = await hawserJobs(line);
    expect([exitCode > 0, stderr]).toEqual([true, expect.stringContaining(problem)]);
  }
  expect(office.jobs()).toEqual(["1 delayed"]);
});
