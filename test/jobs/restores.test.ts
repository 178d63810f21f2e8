import { Readable } from "node:stream";
import { connect } from "hawser/client";
import { restoreBackup } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { jobState } from "hawser/service";
import { expect, onTestFinished, test } from "vitest";
import { mail } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { post } from "../support/post.ts";
import { built, combining, type PostOffice, SENT, startPostOffice, withJobs } from "./post-office.ts";
import { workerKinds } from "./worker-kinds.ts";

async function restored({ server }: PostOffice): Promise<string> {
  const directory = newDirectory();
  await restoreBackup(lmdbEngine({ directory }), Readable.from(server.backup()));
  return directory;
}

test("a store refuses the report of a worker from before a restore, by its receipt", async () => {
  const before = await startPostOffice(withJobs());
  const workId = await before.run(({ work }) => work.add(mail(1)));
  const directory = await restored(before);
  const receiptAt = async ({ url }: PostOffice) => (await post(`${url}/work/Mail`)).headers.get("work-receipt");
  const old = await receiptAt(before);
  const after = await startPostOffice(withJobs(), { directory });
  const receipt = await receiptAt(after);
  const failed = async (receipt: unknown) =>
    (await post(`${after.url}/work/Mail/${workId}/1/failed`, { problem: "no", receipt })).status;
  const reports = [{ workId, attempt: 1, result: SENT, receipt: old }];
  expect((await post(`${after.url}/work/Mail/report`, { reports })).body).toMatchObject({
    outcomes: [{ status: 409 }],
  });
  const done = await post(`${after.url}/work/Mail/${workId}/1/done`, SENT, { "work-receipt": old ?? "" });
  expect(done.status).toBe(409);
  expect((await post(`${after.url}/work/Mail/${workId}/1/done`, SENT)).body).toMatchObject({ field: "receipt" });
  const later = await after.run(({ work }) => work.add(mail(2)));
  await receiptAt(after);
  expect((await post(`${after.url}/work/Mail/${later}/1/done`, SENT)).status).toBe(204);
  const statuses = [await failed(old), await failed(7), await failed(undefined), await failed(receipt)];
  expect(statuses).toEqual([409, 400, 400, 204]);
});

test("a store keeps all keys through a restore, after which every job may have run", async () => {
  const own = withJobs(combining);
  const before = await startPostOffice(own);
  const ids = await before.run(({ work }) =>
    [1, 2, 3].map((to) => work.inOrder("x", mail(to), to === 2 ? { key: "k" } : {})),
  );
  const after = await startPostOffice(own, { directory: await restored(before) });
  const unstarted = (office: PostOffice) =>
    office.run(({ work }) => ids.map((id) => jobState(work, id)?.mayHaveRun === false));
  expect([await unstarted(before), await unstarted(after)]).toEqual([
    [true, true, true],
    [false, false, false],
  ]);
  const keysOf = async (office: PostOffice) => {
    const worker = await workerKinds.native(office);
    (await worker.next()).done();
    return (await worker.next()).partKeys;
  };
  const keys = await keysOf(before);
  expect([keys?.[0], await keysOf(after)]).toEqual(["k", keys]);
});

test("a leader gives a job with its own key to no worker of protocol 3, which would use another key", async () => {
  const office = await startPostOffice(withJobs());
  const seen: unknown[] = [];
  const work = { Mail: ({ to }: { readonly to?: unknown }) => seen.push(to) && SENT } as never;
  const members = { a: office.server.address };
  const old = await connect({ members, codec: built.clientCodec(1), protocolVersionMax: 3, jobs: work });
  onTestFinished(() => old.close());
  const [workId] = await office.run(({ work }) => [work.add(mail("own"), { key: "k" }), work.add(mail("usual"))]);
  await expect.poll(office.jobs).toEqual(["1 waiting"]);
  expect(office.reports).toContainEqual(expect.objectContaining({ type: "workUnreadable", workId, hasOwnKey: true }));
  expect(office.server.problemFacts().strandedJobs).toEqual([{ jobType: "Mail", cause: "unreadable" }]);
  expect([seen, (await (await workerKinds.native(office)).next()).workKey]).toEqual([["usual"], "k"]);
});

test("a job may have run if it was stored before the start, because the store may be a copy", async () => {
  const directory = newDirectory();
  const first = await startPostOffice(withJobs(), { directory });
  const early = await first.run(({ work }) => work.add(mail(1)));
  const mayHaveRun = ({ run }: PostOffice, workId: number) => run(({ work }) => jobState(work, workId)?.mayHaveRun);
  expect(await mayHaveRun(first, early)).toBe(false);
  await first.stop();
  const second = await startPostOffice(withJobs(), { directory });
  const late = await second.run(({ work }) => work.add(mail(2)));
  expect([await mayHaveRun(second, early), await mayHaveRun(second, late)]).toEqual([true, false]);
});
