/** A default `workKey` never repeats in a copy that nothing detects, and never changes while a worker may know it. */

import { connect, type WorkAttempt } from "hawser/client";
import { describe, expect, onTestFinished, test } from "vitest";
import { mail } from "../support/club.ts";
import { post } from "../support/post.ts";
import { copyOfStore, moveWallClock } from "../support/store-copy.ts";
import { built, combining, type PostOffice, SENT, startPostOffice, withJobs } from "./post-office.ts";
import { workerKinds } from "./worker-kinds.ts";

const jobs = withJobs(combining);
const add = ({ run }: PostOffice) => run(({ work }) => work.add(mail("ann")));
const storeIdOf = ({ server }: PostOffice) => server.status().identity?.storeId;
const poll = async ({ url }: PostOffice) => (await post(`${url}/work/Mail`)).headers.get("work-key");

async function restarted(office: PostOffice & { directory: string }): ReturnType<typeof startPostOffice> {
  await office.stop();
  return startPostOffice(jobs, { directory: office.directory });
}

/** A stopped store with one job of each of two epochs. */
async function twoEpochs(): Promise<string> {
  const first = await startPostOffice(jobs);
  await add(first);
  const second = await restarted(first);
  await add(second);
  await second.stop();
  return second.directory;
}

test("copies that run at once agree on the keys of stored jobs, and give new jobs different keys, whatever the worker", async () => {
  const directory = await twoEpochs();
  const start = async () => {
    const office = await startPostOffice(jobs, { directory: copyOfStore(directory) });
    await add(office);
    return office;
  };
  const keysByCopy: unknown[][] = [];
  for (const startWorker of Object.values(workerKinds)) {
    const { next } = await startWorker(await start(), { slots: 3 });
    const started = [await next(), await next(), await next()].sort((first, second) => first.workId - second.workId);
    keysByCopy.push(started.map(({ workKey }) => workKey));
  }
  const oldKeys: unknown[] = [];
  const Mail = (_: unknown, { workKey }: WorkAttempt) => {
    oldKeys.push(workKey);
    return SENT;
  };
  const members = { a: (await start()).server.address };
  const old = await connect({ members, codec: built.clientCodec(1), protocolVersionMax: 3, jobs: { Mail } });
  onTestFinished(() => old.close());
  await expect.poll(() => oldKeys.length).toBe(3);
  keysByCopy.push(oldKeys);
  expect([0, 1, 2].map((job) => new Set(keysByCopy.map((keys) => keys[job])).size)).toEqual([1, 1, 4]);
  for (const key of keysByCopy.flat()) expect(key).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}-\d+$/);
});

test("a machine that is resumed with its memory takes a new prefix, and its sessions continue", async () => {
  const office = await startPostOffice(jobs);
  const nextPrefix = async () => (await add(office).then(() => poll(office)))?.slice(0, 36);
  const storeId = storeIdOf(office);
  expect(await nextPrefix()).toBe(storeId);
  moveWallClock(60_000);
  const resumed = await nextPrefix();
  expect([resumed === storeId, await nextPrefix()]).toEqual([false, resumed]);
});

describe("the parts of a combined job", () => {
  const queue = ({ run }: PostOffice, length: number) =>
    run(({ work }) => Array.from({ length }, () => work.inOrder("x", mail(""))));

  test("have the prefixes of their own epochs", async () => {
    const first = await startPostOffice(jobs);
    const [running = 0, second] = await queue(first, 2);
    const office = await restarted(first);
    const [third] = await queue(office, 1);
    await office.run(({ work }) => work.cancel(running));
    const { partKeys, workKey } = await (await workerKinds.native(office)).next();
    expect(partKeys).toEqual([`${storeIdOf(office)}-${second}`, `${workKey?.slice(0, 36)}-${third}`]);
    expect(workKey).not.toContain(storeIdOf(office));
  });

  test("are still left out of a header that they do not fit", async () => {
    const office = await restarted(await startPostOffice(jobs));
    const [running = 0] = await queue(office, 100);
    await office.run(({ work }) => work.cancel(running));
    const { status, headers } = await post(`${office.url}/work/Mail`);
    expect([status, headers.get("work-part-keys")]).toEqual([200, null]);
  });
});
