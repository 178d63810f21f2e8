import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { connect } from "hawser/client";
import { restoreBackup } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { jobState } from "hawser/service";
import { describe, expect, onTestFinished, test } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { type Context, mail } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { post } from "../support/post.ts";
import { built, combining, type PostOffice, SENT, startPostOffice, withJobs } from "./post-office.ts";
import { workerKinds } from "./worker-kinds.ts";

/** A store in format 2 with one job, as hawser 0.2.0 leaves it. */
async function oldStore(): Promise<string> {
  const { run, stop, directory } = await startPostOffice(withJobs(), { logFormatMax: 2 });
  await run(({ work }) => work.add(mail("old")));
  await stop();
  return directory;
}

async function restored({ server }: PostOffice): Promise<string> {
  const directory = newDirectory();
  await restoreBackup(lmdbEngine({ directory }), Readable.from(server.backup()));
  return directory;
}

const formatOf = ({ server }: PostOffice) => server.status().logFormat;

describe("a store in format 2", () => {
  test("stays so until the upgrade, whose report names the format", async () => {
    const office = await startPostOffice(withJobs(), { directory: await oldStore() });
    expect(formatOf(office)).toBe(2);
    const { index } = await office.server.upgrade();
    expect(office.reports).toContainEqual({ type: "logFormatChanged", index, logFormat: newestLogFormat });
  });

  test("stays so under logFormatMax, and says why if format 3 is asked for", async () => {
    const office = await startPostOffice(withJobs(), { directory: await oldStore(), logFormatMax: 2 });
    await office.server.upgrade();
    await expect(office.server.upgrade({ logFormat: 3 })).rejects.toThrow("the leader cannot use format 3");
    expect(formatOf(office)).toBe(2);
  });

  test.each([{ priority: 1 }, { concurrency: 1 }, { attemptsPerSecond: 1 }, { splitOnFailure: true, ...combining }])(
    "refuses to start with the option %j",
    async (options) => {
      const advice = `work.Mail.${Object.keys(options)[0]} needs format 3 of the log, and this store has format 2`;
      await expect(startPostOffice(withJobs(options), { directory: await oldStore() })).rejects.toThrow(advice);
    },
  );

  test.each<(context: Context) => unknown>([
    ({ work }) => work.add(mail(1), { key: "k" }),
    ({ work }) => work.inOrder("x", mail(1), { key: "k" }),
    ({ work }) => work.cancel(1, { unlessStarted: true }),
    ({ work }) => jobState(work, 1),
  ])("refuses %s", async (script) => {
    const { run, jobs } = await startPostOffice(withJobs(), { directory: await oldStore() });
    await expect(run(script)).rejects.toThrow("needs format 3 of the log: run `hawser upgrade`");
    expect(jobs()).toEqual(["1 waiting"]);
  });

  test("refuses to split a job", async () => {
    const { server } = await startPostOffice(withJobs(), { directory: await oldStore() });
    const order = server.order({ type: "ChangeJobs", action: "Split", workIds: [1] }, "ann");
    await expect(order).rejects.toThrow("only format 3 of the log stores the parts");
  });

  test("does not say which of its jobs have run, so after the upgrade all may have", async () => {
    const { server, run } = await startPostOffice(withJobs(), { directory: await oldStore() });
    await server.upgrade();
    const mayHaveRun = await run(({ work }) => [1, work.add(mail("new"))].map((id) => jobState(work, id)?.mayHaveRun));
    expect(mayHaveRun).toEqual([true, false]);
  });

  test("is restored from its backup for code that needs format 3", async () => {
    const directory = await restored(await startPostOffice(withJobs(), { directory: await oldStore() }));
    const office = await startPostOffice(withJobs({ concurrency: 1 }), { directory });
    expect([formatOf(office), office.jobs()]).toEqual([3, ["1 waiting"]]);
  });
});

describe("a store in format 3", () => {
  test("goes back at a start with logFormatMax, and forgets the parts of a combined job", async () => {
    const before = await startPostOffice(withJobs(combining));
    await before.run(({ work }) => [[1, 2, 3].map((to) => work.inOrder("x", mail(to))), work.cancel(1)]);
    expect(formatOf(before)).toBe(newestLogFormat);
    await before.stop();
    const office = await startPostOffice(withJobs(combining), { directory: before.directory, logFormatMax: 2 });
    const { to, partKeys } = await (await workerKinds.native(office)).next();
    expect([formatOf(office), to, partKeys]).toEqual([2, "2,3", undefined]);
  });

  test("does not go back while a job has its own key, or the code has a limit", async () => {
    const { server, run } = await startPostOffice(withJobs());
    await run(({ work }) => work.add(mail(1), { key: "k" }));
    await expect(server.upgrade({ logFormat: 2 })).rejects.toThrow("jobs with custom keys are unfinished");
    await run(({ work }) => work.cancel(1));
    await server.upgrade({ logFormat: 2 });
    const limited = await startPostOffice(withJobs({ concurrency: 1 }));
    await expect(limited.server.upgrade({ logFormat: 2 })).rejects.toThrow("work.Mail.concurrency needs format 3");
    await expect(startPostOffice(withJobs({ concurrency: 1 }), { logFormatMax: 2 })).rejects.toThrow("needs format 3");
  });

  test.each(["runs", "has failed", "was split"])("does not go back after a combined job %s", async (state) => {
    const office = await startPostOffice(withJobs(combining));
    await office.run(({ work }) => [[1, 2, 3].map((to) => work.inOrder("x", mail(to))), work.cancel(1)]);
    const { headers } = await post(`${office.url}/work/Mail`);
    const workId = Number(headers.get("work-id"));
    expect(headers.get("work-part-keys")).toMatch(/^\["[\w-]+-2","[\w-]+-3"\]$/);
    if (state !== "runs") await post(`${office.url}/work/Mail/${workId}/1/failed`, { problem: "no" });
    if (state === "was split")
      await office.server.order({ type: "ChangeJobs", action: "Split", workIds: [workId] }, "ann");
    await expect(office.server.upgrade({ logFormat: 2 })).rejects.toThrow("a worker may have used the partKeys of job");
  });

  test("does not go back after a restore while jobs wait that may have run as parts", async () => {
    const before = await startPostOffice(withJobs(combining));
    await before.run(({ work }) => [1, 2, 3].map((to) => work.inOrder("x", mail(to))));
    const directory = await restored(before);
    await before.server.upgrade({ logFormat: 2 });
    const after = await startPostOffice(withJobs(combining), { directory });
    await expect(after.server.upgrade({ logFormat: 2 })).rejects.toThrow("may have used the partKeys of job 2");
  });

  test("refuses the report of a worker from before a restore, by its receipt", async () => {
    const before = await startPostOffice(withJobs());
    await before.run(({ work }) => work.add(mail(1)));
    const directory = await restored(before);
    const receiptAt = async ({ url }: PostOffice) => (await post(`${url}/work/Mail`)).headers.get("work-receipt");
    const old = await receiptAt(before);
    const after = await startPostOffice(withJobs(), { directory });
    const receipt = await receiptAt(after);
    const failed = async (receipt: unknown) =>
      (await post(`${after.url}/work/Mail/1/1/failed`, { problem: "no", receipt })).status;
    const reports = [{ workId: 1, attempt: 1, result: SENT, receipt: old }];
    expect((await post(`${after.url}/work/Mail/report`, { reports })).body).toMatchObject({
      outcomes: [{ status: 409 }],
    });
    const done = await post(`${after.url}/work/Mail/1/1/done`, SENT, { "work-receipt": old ?? "" });
    expect(done.status).toBe(409);
    expect([await failed(old), await failed(7), await failed(receipt)]).toEqual([409, 400, 204]);
  });

  test("keeps all keys through a restore, after which every job may have run", async () => {
    const own = withJobs(combining);
    const before = await startPostOffice(own);
    await before.run(({ work }) => [1, 2, 3].map((to) => work.inOrder("x", mail(to), to === 2 ? { key: "k" } : {})));
    const after = await startPostOffice(own, { directory: await restored(before) });
    const unstarted = (office: PostOffice) =>
      office.run(({ work }) => [1, 3].map((id) => !jobState(work, id)?.mayHaveRun));
    expect([await unstarted(before), await unstarted(after)]).toEqual([
      [true, true],
      [false, false],
    ]);
    const keysOf = async (office: PostOffice) => {
      const worker = await workerKinds.native(office);
      (await worker.next()).done();
      return (await worker.next()).partKeys;
    };
    const keys = await keysOf(before);
    expect([keys?.[0], await keysOf(after)]).toEqual(["k", keys]);
  });

  test("gives a job with its own key to no worker of protocol 3, which would use another key", async () => {
    const office = await startPostOffice(withJobs());
    const seen: unknown[] = [];
    const work = { Mail: ({ to }: { readonly to?: unknown }) => seen.push(to) && SENT } as never;
    const members = { a: office.server.address };
    const old = await connect({ members, codec: built.clientCodec(1), protocolVersionMax: 3, work });
    onTestFinished(() => old.close());
    await office.run(({ work }) => [work.add(mail("own"), { key: "k" }), work.add(mail("usual"))]);
    await expect.poll(office.jobs).toEqual(["1 waiting"]);
    expect(office.reports).toContainEqual(
      expect.objectContaining({ type: "workUnreadable", workId: 1, hasOwnKey: true }),
    );
    expect(office.server.problemFacts().strandedJobs).toEqual([{ jobType: "Mail", cause: "unreadable" }]);
    expect([seen, (await (await workerKinds.native(office)).next()).workKey]).toEqual([["usual"], "k"]);
  });
});

test("a job may have run after an older file of the store was put back", async () => {
  const directory = newDirectory();
  const file = join(directory, "data.mdb");
  const start = () => startPostOffice(withJobs(), { directory });
  const mayHaveRun = ({ run }: PostOffice) => run(({ work }) => jobState(work, 1)?.mayHaveRun);
  const first = await start();
  await first.run(({ work }) => work.add(mail(1)));
  await first.stop();
  const older = readFileSync(file);
  const second = await start();
  expect(await mayHaveRun(second)).toBe(false);
  await second.stop();
  writeFileSync(file, older);
  expect(await mayHaveRun(await start())).toBe(true);
});

test("an upgrade that another one has overtaken lowers the format only by a rollback, with its checks", async () => {
  const office = await startPostOffice(withJobs(), { directory: await oldStore() });
  const [, { index }] = await Promise.all([office.server.upgrade(), office.server.upgrade({ logFormat: 3 })]);
  const changes = office.reports.filter((report) => report.type === "logFormatChanged");
  expect(changes.map(({ logFormat }) => logFormat)).toEqual([newestLogFormat, 3]);
  expect(changes[1]?.index).toBeGreaterThan(index);
});
