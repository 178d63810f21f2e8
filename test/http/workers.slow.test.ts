import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import { connect, type WorkAttempt } from "hawser/client";
import { httpApi } from "hawser/http";
import { type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../../examples/free-ports.ts";
import { JobPolls } from "../../runtime/service/http/jobs/job-polls.ts";
import { newDirectory } from "../support/directories.ts";
import { until } from "../support/until.ts";
import { type AnyMessage, type Release, release } from "./job-releases.ts";
import { outcomes, post, workIdOf } from "./stage.ts";

const [first, second] = [await release(1), await release(2)];

/** Starts a release of the shop, in which each job has one attempt. `ends` says how the jobs have ended. */
async function startShop({ api }: Release, { directory = "", address = "" } = {}) {
  const ends: string[] = [];
  let lastId: unknown;
  /** The first call of a handler runs twice. */
  const end = (id: unknown, text: string) => {
    if (id !== lastId) ends.push(text);
    lastId = id;
  };
  const reports: ServerReport[] = [];
  const ending = {
    attemptsMax: 1,
    done: ({ name }: AnyMessage, { tracking }: AnyMessage, { id }: AnyMessage) =>
      end(id, `${name} ${tracking ?? "done"}`),
    failed: ({ name }: AnyMessage, problem: string, { id }: AnyMessage) => end(id, `${name} failed: ${problem}`),
  };
  type Adding = { work: { add(job: AnyMessage, options: object): unknown } };
  const Add = ({ kind, name, currency, timeoutMs, count }: AnyMessage, { work }: Adding) => {
    for (let rest = Number(count ?? 1); rest > 0; rest--) {
      const price = kind === "Charge" && api.definition.versions.includes(2) && { currency: currency ?? "EUR" };
      work.add({ type: String(kind), name, ...price }, { timeoutMs: timeoutMs ?? 1e9 });
    }
    return { type: "Added" };
  };
  const handlers = { commands: { Add }, work: { Charge: ending, Letter: ending } };
  const server = await startServer({
    memberId: "a",
    address: address || `tcp://127.0.0.1:${await freePort()}`,
    engine: directory === "" ? memoryEngine() : lmdbEngine({ directory }),
    stateMachine: service(api.definition, handlers as never, { oldestVersion: 1 }),
    onReport: (report) => reports.push(report),
  });
  const http = httpApi({ server, api });
  const stop = () => http.stop().then(() => server.stop());
  onTestFinished(stop);
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const add = async (name: string, more: object = {}) =>
    expect((await post(`${url}/commands/Add`, { kind: "Charge", name, ...more })).status).toBe(200);
  const unreadable = () => reports.filter(({ type }) => type === "workUnreadable");
  return { server, url, ends, add, stop, unreadable };
}

type Shop = Awaited<ReturnType<typeof startShop>>;

/** Starts a worker of a release. `seen` has the name and the attempt of each job that its handlers have got. */
type StartWorker = (shop: Shop, code: Release, kind?: string) => Promise<{ readonly seen: readonly string[] }>;

function answerOf({ api }: Release, { type }: AnyMessage): AnyMessage {
  if (type === "Charge") return { type: "Charged" };
  return { type: "Sent", postage: 1, ...(api.definition.versions.length > 1 && { tracking: "tracked" }) };
}

function withClient(namesVersions: boolean): StartWorker {
  return async ({ server }, code, kind = "Charge") => {
    const seen: string[] = [];
    const own = code.clientCodec(code.api.definition.versions.length);
    const codec = namesVersions ? own : { ...own, work: { decode: own.work.decode } };
    const handler = (job: AnyMessage, { attempt }: WorkAttempt) => {
      seen.push(`${job["name"]} ${attempt}`);
      return answerOf(code, job);
    };
    const worker = await connect({ members: { a: server.address }, codec, jobs: { [kind]: handler } });
    onTestFinished(() => worker.close());
    return { seen };
  };
}

/** Takes one job at a time. It answers in the version of the job, and reports what a decoder throws. */
function overHttp(namesVersions: boolean): StartWorker {
  return async ({ url }, code, kind = "Charge") => {
    const seen: string[] = [];
    const { versions, codecs } = code.api.definition;
    const stopping = new AbortController();
    onTestFinished(() => stopping.abort());
    const bytes = { "content-type": "application/octet-stream" };
    const headers = { ...bytes, ...(namesVersions && { "work-versions": versions.join(", ") }) };
    const work = async () => {
      const { signal } = stopping;
      const job = await fetch(`${url}/work/${kind}?waitMs=300000`, { method: "POST", headers, signal });
      if (job.status !== 200) return stopping.abort();
      const attempt = job.headers.get("work-attempt");
      const path = `${url}/work/${kind}/${job.headers.get("work-id")}/${attempt}`;
      try {
        const { version = 0, message } = codecs.work?.decode(new Uint8Array(await job.arrayBuffer())) ?? {};
        seen.push(`${(message as AnyMessage)["name"]} ${attempt}`);
        const body = codecs.workResult?.encode(answerOf(code, message as AnyMessage), version).slice() ?? null;
        await fetch(`${path}/done`, { method: "POST", headers: bytes, body });
      } catch (error) {
        await post(`${path}/failed`, { problem: (error as Error).message });
      }
    };
    void (async () => {
      while (!stopping.signal.aborted) await work();
    })().catch(() => {});
    return { seen };
  };
}

/** Works as the workers of `hawser init` do, which take several jobs at once. */
const byReservations: StartWorker = async ({ url }, code, kind = "Charge") => {
  const seen: string[] = [];
  const { versions, codecs } = code.api.definition;
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const request = { method: "POST", headers: { "work-versions": versions.join(", ") }, signal: stopping.signal };
  const work = async () => {
    const answer = await fetch(`${url}/work/${kind}/reserve?count=8&waitMs=300000&frames=true`, request);
    if (answer.status !== 200) return stopping.abort();
    type Job = { workId: number; attempt: number; frame: string };
    const { reservation, jobs } = (await answer.json()) as { reservation: string; jobs: Job[] };
    const workIds = jobs.map(({ workId }) => workId);
    const begun = await outcomes(`${url}/work/${kind}/begin`, { reservation, workIds });
    const reports = jobs
      .filter((_, at) => begun[at]?.status === 200)
      .map(({ workId, attempt, frame }) => {
        const { version = 0, message } = codecs.work?.decode(Buffer.from(frame, "hex")) ?? {};
        seen.push(`${(message as AnyMessage)["name"]} ${attempt}`);
        const result = codecs.workResult?.encode(answerOf(code, message as AnyMessage), version) ?? [];
        return { workId, attempt, frame: Buffer.from(result).toString("hex") };
      });
    await post(`${url}/work/${kind}/report`, { reports });
  };
  void (async () => {
    while (!stopping.signal.aborted) await work();
  })().catch(() => {});
  return { seen };
};

describe.each([
  ["a client that names its versions", withClient(true), 2],
  ["a client that names none", withClient(false), 2],
  ["an HTTP worker that names its versions", overHttp(true), 2],
  ["an HTTP worker that names none", overHttp(false), 1],
  ["an HTTP worker that reserves jobs", byReservations, 2],
])("%s", (_, start, oldCount) => {
  test("gets what its old version can say, and leaves the rest to a new worker", async () => {
    const shop = await startShop(second);
    for (const name of ["x", "y"]) await shop.add(name, { currency: "USD" });
    await shop.add("a");
    const olds = await Promise.all(Array.from({ length: oldCount }, () => start(shop, first)));
    await shop.add("b");
    await until(() => shop.ends.length >= 2 && shop.unreadable().length === 2);
    expect(shop.ends.toSorted()).toEqual(["a done", "b done"]);
    expect(shop.unreadable()).toContainEqual({
      type: "workUnreadable",
      workId: expect.any(Number),
      capability: "Charge",
      versions: [2],
    });
    const before = shop.server.appliedIndex;
    await delay(200);
    expect(shop.server.appliedIndex - before).toBeLessThan(40);
    const { seen } = await start(shop, second);
    await until(() => shop.ends.length === 4);
    expect(shop.ends.toSorted()).toEqual(["a done", "b done", "x done", "y done"]);
    expect(seen.toSorted()).toEqual(["x 1", "y 1"]);
    expect(olds.flatMap((old) => old.seen).toSorted()).toEqual(["a 1", "b 1"]);
  });

  test("gets a job behind a long backlog that it cannot read, in few entries", async () => {
    const shop = await startShop(second);
    await shop.add("x", { currency: "USD", count: 1_500 });
    await shop.add("a");
    await start(shop, first);
    await until(() => shop.ends.length > 0 || shop.server.appliedIndex > 200);
    expect(shop.ends).toEqual(["a done"]);
  });

  test.each([
    ["old", first, "a done"],
    ["new", second, "a tracked"],
  ])("of the %s release gives its whole answer, although that has a new field", async (_, code, end) => {
    const shop = await startShop(second);
    await start(shop, code, "Letter");
    await shop.add("a", { kind: "Letter" });
    await expect.poll(() => shop.ends).toEqual([end]);
  });

  test("of the new release works after the rollback", async () => {
    const shop = await startShop(second);
    await shop.add("a");
    await shop.server.upgrade({ version: 1 });
    await start(shop, second);
    await expect.poll(() => shop.ends).toEqual(["a done"]);
  });
});

test("a backlog that waits for a new worker outlives its time limits in few entries", async () => {
  const shop = await startShop(second);
  await shop.add("x", { currency: "USD", count: 1_000, timeoutMs: 1_000 });
  await withClient(true)(shop, first);
  await until(() => shop.unreadable().length === 1_000);
  const before = shop.server.appliedIndex;
  await delay(2_000);
  expect(shop.server.appliedIndex - before).toBeLessThan(100);
  await shop.add("a");
  await until(() => shop.ends.length > 0);
  expect(shop.ends).toEqual(["a done"]);
});

test("an old HTTP worker without a name takes no backlog away from a new one", async () => {
  const { url, add, unreadable } = await startShop(second);
  await add("x", { currency: "USD", count: 1_000 });
  const take = async () => `${url}/work/Charge/${(await post(`${url}/work/Charge`)).headers.get("work-id")}/1`;
  for (let round = 0; round < 5; round++) {
    await post(`${await take()}/failed`, { problem: "frame.version is 2, expected 1" });
    await post(`${await take()}/done`, {});
  }
  expect(unreadable().length).toBeLessThan(100);
});

describe("a worker that is newer than the server's code", () => {
  /** `runs` has the name of the job for each call of a handler. */
  async function startWorker(address: string, answer: () => unknown, codec = second.clientCodec(2)) {
    const runs: unknown[] = [];
    const handler = async ({ name }: AnyMessage) => {
      runs.push(name);
      return (await answer()) as AnyMessage;
    };
    const worker = await connect({ members: { a: address }, codec, jobs: { Charge: handler, Letter: handler } });
    onTestFinished(() => worker.close());
    return runs;
  }

  test.each([{}, { note: "ignorable" }])("does its job once, with the result %j", async (fields) => {
    const shop = await startShop(first);
    await shop.add("a");
    const runs = await startWorker(shop.server.address, () => ({ type: "Charged", ...fields }));
    await until(() => shop.ends.length > 0);
    expect([shop.ends, runs]).toEqual([["a done"], ["a"]]);
  });

  test("does its job once, although the old code has come back meanwhile", async () => {
    const directory = newDirectory();
    const before = await startShop(second, { directory });
    const { address } = before.server;
    await before.add("a");
    let after: Shop | undefined;
    const runs = await startWorker(address, () => until(() => after !== undefined).then(() => ({ type: "Charged" })));
    await until(() => runs.length === 1);
    await before.server.upgrade({ version: 1 });
    await before.stop();
    after = await startShop(first, { directory, address });
    const { ends } = after;
    await until(() => ends.length > 0);
    expect([ends, runs]).toEqual([["a done"], ["a"]]);
  });

  const own = second.clientCodec(2);
  test.each([
    ["the old version cannot say its result", own, "tracked"],
    ["its codec writes only the new version", { ...own, work: { decode: own.work.decode } }, undefined],
  ])("leaves the job to another worker if %s", async (_, codec, tracking) => {
    const shop = await startShop(first);
    await shop.add("a", { kind: "Letter", timeoutMs: 500 });
    const runs = await startWorker(shop.server.address, () => ({ type: "Sent", postage: 1, tracking }), codec);
    await until(() => shop.unreadable().length + shop.ends.length > 0);
    await delay(700);
    expect([shop.ends, runs, shop.unreadable()]).toMatchObject([[], ["a"], [{ versions: [] }]]);
    const { seen } = await withClient(true)(shop, first, "Letter");
    await until(() => shop.ends.length > 0);
    expect([shop.ends, seen]).toEqual([["a done"], ["a 1"]]);
  });
});

test("a clean shutdown takes back the jobs that were on their way to a poll", async () => {
  const take = vi.spyOn(JobPolls.prototype, "take");
  onTestFinished(() => take.mockRestore());
  for (let turns = 0; turns < 6; turns++) {
    take.mockClear();
    const directory = newDirectory();
    const before = await startShop(first, { directory });
    const polls = Array.from({ length: 8 }, () => post(`${before.url}/work/Charge`).catch(() => undefined));
    const members = { a: before.server.address };
    const client = await connect({ members, codec: first.clientCodec(1) });
    await until(() => take.mock.calls.length === polls.length);
    void client.submit({ type: "Add", kind: "Charge", name: "a", count: 8 }).catch(() => {});
    for (let turn = 0; turn < turns; turn++) await nextTurn();
    await before.stop();
    await client.disconnect();
    const delivered = (await Promise.all(polls)).filter((poll) => poll?.status === 200);
    const after = await startShop(first, { directory });
    const running = after.server.serviceStatus().work.find(({ capability }) => capability === "Charge")?.running;
    expect(running ?? 0).toBe(delivered.length);
    await after.stop();
  }
});

test("a poll for JSON that names its versions gets no job that they cannot say", async () => {
  const { url, add } = await startShop(second);
  await add("x", { currency: "USD" });
  await add("a");
  const poll = (versions: string) => post(`${url}/work/Charge?waitMs=300000`, undefined, { "work-versions": versions });
  expect((await poll("1")).body).toMatchObject({ name: "a" });
  const job = await poll("1, 2");
  expect([job.body?.["currency"], job.headers.get("work-attempt")]).toEqual(["USD", "1"]);
  expect((await poll("1..2")).body).toMatchObject({ status: 400, code: "ERR_BAD_REQUEST" });
});

test("the error of a decoder, as a worker in Python reports it, costs no attempt", async () => {
  const { url, add, ends } = await startShop(second);
  await add("x", { currency: "USD" });
  const workId = workIdOf(await post(`${url}/work/Charge`));
  const problem = "WireError('ERR_WIRE_UNSUPPORTED_VERSION', 'frame.version', 0, 'is 2, expected 1')";
  expect((await post(`${url}/work/Charge/${workId}/1/failed`, { problem })).status).toBe(204);
  const job = await post(`${url}/work/Charge`, undefined, { "work-versions": "2" });
  expect([ends, job.headers.get("work-attempt")]).toEqual([[], "1"]);
});

test.each([
  "Charge.currency is no field, expected name",
  "WireError('ERR_WIRE_INVALID_VALUE', 'Charge.currency', 0, 'is no field, expected name')",
])("a worker that refuses a field of its job's JSON costs no attempt: %s", async (problem) => {
  const { url, add, ends, unreadable } = await startShop(second);
  await add("a");
  const workId = workIdOf(await post(`${url}/work/Charge`));
  await post(`${url}/work/Charge/${workId}/1/failed`, { problem });
  await until(() => unreadable().length + ends.length > 0);
  expect(ends).toEqual([]);
});

test.each([
  "frame.version is 77, expected 5",
  "Order.amuont is no field, expected amount",
  "provider said: Charge.amount is no field, expected sum",
  "Charge.name is no field, expected title",
  "Order.Charge.amuont is no field, expected amount",
  "no such user zraft-recall",
])("a handler that fails for another reason has had its attempt: %s", async (problem) => {
  const { url, add, ends } = await startShop(second);
  await add("a");
  const workId = workIdOf(await post(`${url}/work/Charge`));
  await post(`${url}/work/Charge/${workId}/1/failed`, { problem });
  expect(ends).toEqual([`a failed: ${problem}`]);
});

test.each(["Charge.amuont is no field, expected amount", "ERR_WIRE_UNSUPPORTED_VERSION", "no such user zraft-recall"])(
  "a client that names its versions has had its attempt, and gets the next job: %s",
  async (problem) => {
    const { server, add, ends } = await startShop(second);
    const handler = ({ name }: AnyMessage): AnyMessage => {
      if (name === "a") throw new Error(problem);
      return { type: "Charged" };
    };
    const members = { a: server.address };
    const worker = await connect({ members, codec: second.clientCodec(2), jobs: { Charge: handler } });
    onTestFinished(() => worker.close());
    await add("a");
    await until(() => ends.length === 1);
    await add("b");
    await until(() => ends.length === 2);
    expect(ends).toEqual([expect.stringContaining(problem), "b done"]);
  },
);

const DECODER_TEXTS = [
  "provider said: Charge.currency is no field, expected sum",
  "terminal answered: ERR_WIRE_UNSUPPORTED_VERSION",
  "frame.version is 2, expected 1",
  "frame.version is 1, expected 9",
];

describe.each(DECODER_TEXTS)("a job that fails with %j", (problem) => {
  /** Polls until the job `good` is done, and fails each run of `bad`. Returns the number of those runs. */
  async function workUntilGood({ url, add, ends }: Shop, headers: Record<string, string>) {
    let badCount = 0;
    await add("bad");
    while (!ends.includes("good done")) {
      const job = await post(`${url}/work/Charge?waitMs=100`, undefined, headers);
      const path = `${url}/work/Charge/${job.headers.get("work-id")}/1`;
      if (job.body?.["name"] === "good") await post(`${path}/done`, {});
      if (job.body?.["name"] !== "bad") continue;
      if (++badCount === 1) await add("good");
      await post(`${path}/failed`, { problem });
    }
    return badCount;
  }

  test("has had its attempt at an HTTP worker that names its versions", async () => {
    const shop = await startShop(second);
    expect(await workUntilGood(shop, { "work-versions": "1, 2" })).toBe(1);
    expect(shop.ends).toEqual([`bad failed: ${problem}`, "good done"]);
  });

  test.each(["EUR", "USD"])("holds up no other job in %s at a client that names none, and ends", async (currency) => {
    const { server, add, ends, unreadable } = await startShop(second);
    const Charge = ({ name }: AnyMessage): AnyMessage => {
      if (name === "bad") throw new Error(problem);
      return { type: "Charged" };
    };
    const own = second.clientCodec(2);
    const codec = { ...own, work: { decode: own.work.decode } };
    const worker = await connect({ members: { a: server.address }, codec, jobs: { Charge } });
    onTestFinished(() => worker.close());
    await add("bad", { currency });
    await until(() => ends.length + unreadable().length > 0);
    await add("good", { currency });
    await expect.poll(() => ends.toSorted()).toEqual([`bad failed: ${problem}`, "good done"]);
  });
});

test("one job that a poll without names keeps refusing holds up no other", async () => {
  const { url, add, unreadable } = await startShop(second);
  await add("bad", { currency: "USD" });
  const bad = workIdOf(await post(`${url}/work/Charge`));
  const refuse = () => post(`${url}/work/Charge/${bad}/1/failed`, { problem: "frame.version is 2, expected 1" });
  await refuse();
  await post(`${url}/work/Charge?waitMs=300000`);
  await add("good", { currency: "USD" });
  await refuse();
  while ((await post(`${url}/work/Charge?waitMs=300000`)).body?.["name"] === "bad") await refuse();
  for (const report of unreadable()) expect(report).toMatchObject({ workId: bad });
});

test("a job that polls without names keep refusing while they do others has had its attempt in the end", async () => {
  const { url, add, ends } = await startShop(second);
  // Idle polls make the leader offer the job again at once, so that no pause lengthens this test.
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const work = async () => {
    const { signal } = stopping;
    const job = await fetch(`${url}/work/Charge?waitMs=300000`, { method: "POST", signal });
    const path = `${url}/work/Charge/${job.headers.get("work-id")}/1`;
    if (((await job.json()) as AnyMessage)["name"] === "good") return post(`${path}/done`, {});
    const count = ends.length;
    await add("good", { currency: "USD" });
    await until(() => ends.length > count);
    return post(`${path}/failed`, { problem: "frame.version is 2, expected 1" });
  };
  const loop = async () => {
    for (;;) await work();
  };
  for (let count = 0; count < 12; count++) loop().catch(() => {});
  await add("bad", { currency: "USD" });
  await expect.poll(() => ends).toContain("bad failed: frame.version is 2, expected 1");
});

test("a job that waits for a new worker outlives its time limit and a restart", async () => {
  const directory = newDirectory();
  const before = await startShop(second, { directory });
  await before.add("x", { currency: "USD", timeoutMs: 300 });
  await overHttp(true)(before, first);
  await until(() => before.unreadable().length === 1);
  await delay(700);
  await before.stop();
  await delay(300);
  const after = await startShop(second, { directory });
  await withClient(true)(after, second);
  await expect.poll(() => [...before.ends, ...after.ends]).toEqual(["x done"]);
});

test("the key of a job differs between stores, and is the same over both transports and after a restart", async () => {
  const keyOverHttp = async ({ url }: Shop) => (await post(`${url}/work/Charge`)).headers.get("work-key");
  const directory = newDirectory();
  const [one, other] = [await startShop(first, { directory }), await startShop(first)];
  await Promise.all([one.add("a"), other.add("a")]);
  const keys: unknown[] = [];
  const Charge = (_: unknown, { workKey }: WorkAttempt) => new Promise<never>(() => keys.push(workKey));
  const worker = await connect({ members: { a: one.server.address }, jobs: { Charge } });
  await until(() => keys.length === 1);
  expect(keys[0]).toMatch(/^[\da-f-]{36}-\d+$/);
  expect(await keyOverHttp(other)).not.toBe(keys[0]);
  await worker.close();
  await one.add("b");
  await one.stop();
  const again = await startShop(first, { directory });
  expect(await keyOverHttp(again)).toBe(String(keys[0]).replace(/\d+$/, (workId) => `${Number(workId) + 1}`));
});

test("results that were ready during an outage count, and a job that was never sent keeps its attempt", async () => {
  const directory = newDirectory();
  const timeoutMs = 2_000;
  const before = await startShop(first, { directory });
  const { address } = before.server;
  let isDisconnected = false;
  const seen: unknown[] = [];
  const Charge = async ({ name }: AnyMessage) => {
    seen.push(name);
    await until(() => isDisconnected);
    return { type: "Charged" };
  };
  const codec = first.clientCodec(1);
  const worker = await connect({ members: { a: address }, codec, jobs: { Charge }, jobConcurrency: 2 });
  onTestFinished(() => worker.close());
  const poll = post(`${before.url}/work/Letter`);
  await Promise.all([before.add("letter", { kind: "Letter", timeoutMs }), before.add("a", { timeoutMs })]);
  const letter = `work/Letter/${(await poll).headers.get("work-id")}/1`;
  await until(() => seen.length === 1);
  await worker.disconnect();
  isDisconnected = true;
  await before.add("b", { timeoutMs });
  await before.stop();
  await delay(timeoutMs);
  const after = await startShop(first, { directory, address });
  await worker.connect();
  expect((await post(`${after.url}/${letter}/done`, { postage: 1 })).status).toBe(204);
  await expect.poll(() => after.ends.toSorted()).toEqual(["a done", "b done", "letter done"]);
  expect(seen).toEqual(["a", "b"]);
});
