import { httpApi } from "hawser/http";
import { describe, expect, onTestFinished, test } from "vitest";
import { Reservations } from "../../runtime/service/http/jobs/reservations.ts";
import { TcpProxy } from "../support/proxy.ts";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";
import { outcomes, post, startBank } from "./stage.ts";

interface Job {
  readonly workId: number;
  readonly attempt: number;
}

interface Taken {
  readonly reservation: string;
  readonly jobs: readonly Job[];
}

const LONG_MS = 1_000_000;
const receipt = expect.stringMatching(/^\d+-\d+$/);

/** A bank with jobs that have one attempt each. No reservation ends by itself, unless a test shortens them. */
async function startWithJobs(count: number) {
  useLimits({ httpReservationMs: LONG_MS });
  const stage = await startBank({}, { stateMachine: bank({ letterAttemptsMax: 1 }) });
  const commands = Array(count).fill({ command: { type: "Post", account: "ann" } });
  if (count > 0) await outcomes(`${stage.url}/commands/batch`, { commands });
  return stage;
}

const reserve = async (url: string, count: number, waitMs = 300_000) =>
  (await post(`${url}/work/Letter/reserve?count=${count}&waitMs=${waitMs}`)).body as unknown as Taken;

async function begin(url: string, { reservation, jobs }: Taken): Promise<readonly number[]> {
  const all = await outcomes(`${url}/work/Letter/begin`, { reservation, workIds: jobs.map(({ workId }) => workId) });
  return all.map(({ status }) => status);
}

async function finish(url: string, jobs: readonly Job[]): Promise<readonly number[]> {
  const reports = jobs.map(({ workId, attempt }) => ({ workId, attempt, result: { postage: 1 } }));
  return (await outcomes(`${url}/work/Letter/report`, { reports })).map(({ status }) => status);
}

const balanceOf = async (url: string, account: string) =>
  (await post(`${url}/queries/GetBalance`, { account })).body?.["balance"];

/** Does so many jobs, and expects that each is in its first attempt. Resolves with their ids. */
async function doJobs(url: string, count: number): Promise<readonly number[]> {
  useLimits({ httpReservationMs: LONG_MS });
  const workIds: number[] = [];
  while (workIds.length < count) {
    const taken = await reserve(url, 64);
    const { jobs } = taken;
    expect([jobs.map(({ attempt }) => attempt), await begin(url, taken), await finish(url, jobs)]).toEqual(
      [1, 200, 204].map((same) => jobs.map(() => same)),
    );
    workIds.push(...jobs.map(({ workId }) => workId));
  }
  expect(await balanceOf(url, "lost")).toBeUndefined();
  return workIds.sort((a, b) => a - b);
}

const idsOf = ({ jobs }: Taken) => jobs.map(({ workId }) => workId);

const idsFrom = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, at) => first + at);

test("a worker reserves, begins and ends several jobs, each with its own outcome", async () => {
  const { url } = await startWithJobs(5);
  const { reservation, jobs } = await reserve(url, 4);
  const job = { type: "Letter", account: "ann" };
  const first = jobs[0]?.workId ?? 0;
  expect(jobs).toEqual(
    idsFrom(first, first + 3).map((workId) => ({ workId, attempt: 1, workKey: expect.any(String), receipt, job })),
  );
  const workIds = [first, first + 1, first + 2, first + 4, `${first + 3}`];
  const begun = await outcomes(`${url}/work/Letter/begin`, { reservation, workIds });
  expect(begun.map(({ status }) => status)).toEqual([200, 200, 200, 409, 400]);
  expect(begun[0]?.["timeoutMs"]).toBeGreaterThan(3_000_000);
  const reports = [
    { workId: first, attempt: 1, result: { postage: 3 } },
    { workId: first, attempt: 1, result: { postage: 3 } },
    { workId: first + 1, attempt: 1, problem: "no stamps" },
    { workId: first + 2, attempt: 1, result: { postage: -1 } },
    { workId: first + 2, attempt: 0, result: { postage: 1 } },
  ];
  expect(await outcomes(`${url}/work/Letter/report`, { reports })).toMatchObject([
    { status: 204 },
    { status: 409, problem: { code: "ERR_ATTEMPT_OVER" } },
    { status: 204 },
    { status: 400, problem: { field: "postage" } },
    { status: 400, problem: { field: "attempt" } },
  ]);
  expect([await balanceOf(url, "postage"), await balanceOf(url, "lost")]).toEqual([3, 1]);
});

test("a job that the member cannot decode holds up no other job of its reservation", async () => {
  useLimits({ httpReservationMs: LONG_MS });
  const { codecs } = api.definition;
  const decode = (frame: Uint8Array) => codecs.work.decode(Buffer.from(frame).includes("bad") ? frame.slice(1) : frame);
  const definition = { ...api.definition, codecs: { ...codecs, work: { ...codecs.work, decode } } };
  const { url } = await startBank({ api: { ...api, definition } });
  const commands = ["ann", "bad", "bob"].map((account) => ({ command: { type: "Post", account } }));
  await outcomes(`${url}/commands/batch`, { commands });
  const taken = await reserve(url, 3);
  expect(taken.jobs).toMatchObject([{ job: { account: "ann" } }, { job: { account: "bob" } }]);
  expect(await begin(url, taken)).toEqual([200, 200]);
});

test("a poll for many jobs does not wait for more than the first, and leaves the later ones to others", async () => {
  const { url } = await startWithJobs(0);
  expect(await reserve(url, 64, 0)).toBeUndefined();
  const taken = reserve(url, 64);
  await post(`${url}/commands/Post`, { account: "ann" });
  expect((await taken).jobs).toHaveLength(1);
  await post(`${url}/commands/Post`, { account: "bob" });
  const { body, headers } = await post(`${url}/work/Letter?waitMs=300000`);
  expect([body?.["account"], headers.get("work-attempt")]).toEqual(["bob", "1"]);
});

test("wrong parameters are refused", async () => {
  const { url } = await startWithJobs(0);
  const wrong = {
    "": "count",
    "count=0": "count",
    "count=257": "count",
    "count=1&frames=1": "frames",
    "count=1&n=1": "n",
  };
  for (const [query, field] of Object.entries(wrong))
    expect((await post(`${url}/work/Letter/reserve?${query}`)).body).toMatchObject({ status: 400, field });
});

test("any unknown name counts as that of another member, and one name does not give the next away", async () => {
  const { url } = await startWithJobs(3);
  for (const reservation of ["", "nonsense"]) {
    const { body } = await post(`${url}/work/Letter/begin`, { reservation, workIds: [1] });
    expect(body).toMatchObject({ status: 421, code: "ERR_OTHER_MEMBER" });
  }
  const [first, second] = [(await reserve(url, 1)).reservation, (await reserve(url, 1)).reservation];
  expect([...first].filter((character, at) => character !== second[at]).length).toBeGreaterThan(16);
});

describe("a job that was never begun keeps its only attempt", () => {
  /** A way to the API that is cut when an answer comes. Resolves with the text of that answer. */
  async function postAndCut(url: string, path: string, body?: object): Promise<string> {
    await using proxy = await TcpProxy.start(Number(new URL(url).port));
    let lost = "";
    proxy.passes = (bytes, from) => {
      if (from === "client") return bytes;
      lost += bytes;
      if (lost.endsWith("]}")) proxy.cut();
      return Buffer.alloc(0);
    };
    await expect(post(`http://127.0.0.1:${proxy.port}${path}`, body)).rejects.toThrow("fetch failed");
    return lost;
  }

  test("if the answer with the jobs is lost", async () => {
    const { url } = await startWithJobs(64);
    useLimits({ httpReservationMs: 20 });
    const lost = await postAndCut(url, "/work/Letter/reserve?count=64&waitMs=300000");
    expect(await doJobs(url, 64)).toEqual(lost.match(/(?<="workId":)\d+/g)?.map(Number));
  });

  test("if the answer that lets it begin is lost, and the worker asks again", async () => {
    const { url } = await startWithJobs(2);
    const taken = await reserve(url, 2);
    const body = { reservation: taken.reservation, workIds: idsOf(taken) };
    expect(await postAndCut(url, "/work/Letter/begin", body)).toContain('"status":200');
    expect([await begin(url, taken), await finish(url, taken.jobs)]).toEqual([
      [200, 200],
      [204, 204],
    ]);
  });

  test("if the worker dies after it has begun others, which do not come again", async () => {
    const { url } = await startWithJobs(64);
    let others: readonly number[] = [];
    // A busy machine may need a longer reservation for the worker to be in time.
    for (let reservationMs = 100; ; reservationMs *= 2) {
      useLimits({ httpReservationMs: reservationMs });
      const { reservation, jobs } = await reserve(url, 64);
      others = idsOf({ reservation, jobs: jobs.slice(10) });
      if ((await begin(url, { reservation, jobs: jobs.slice(0, 10) })).every((status) => status === 200)) break;
    }
    expect(await doJobs(url, 54)).toEqual(others);
    expect(await reserve(url, 64, 0)).toBeUndefined();
  });

  test("if the worker is late, which must then not begin it", async () => {
    const { url } = await startWithJobs(1);
    useLimits({ httpReservationMs: 1 });
    const late = await reserve(url, 1);
    useLimits({ httpReservationMs: LONG_MS });
    const next = await reserve(url, 1);
    expect(next.jobs).toEqual(late.jobs.map((job) => ({ ...job, receipt })));
    expect([await begin(url, late), await begin(url, next), await begin(url, late)]).toEqual([[409], [200], [409]]);
  });

  test("if the member stops, whose reservations no other member knows", async () => {
    const { url, http, server } = await startWithJobs(3);
    const other = httpApi({ server, api });
    onTestFinished(() => other.stop());
    const otherUrl = await other.listen({ address: "http://127.0.0.1:0" });
    const taken = await reserve(url, 3);
    const { body } = await post(`${otherUrl}/work/Letter/begin`, {
      reservation: taken.reservation,
      workIds: idsOf(taken),
    });
    expect(body).toMatchObject({ status: 421, code: "ERR_OTHER_MEMBER" });
    await http.stop();
    expect(await doJobs(otherUrl, 3)).toEqual(idsOf(taken));
  });
});

test("reserved jobs count as requests that wait, until they are begun", async () => {
  useLimits({ httpCallerRequestsMax: 5 });
  const { url } = await startWithJobs(5);
  const taken = await reserve(url, 4);
  expect(await reserve(url, 1)).toMatchObject({ status: 429 });
  for (const job of taken.jobs) expect(await begin(url, { ...taken, jobs: [job] })).toEqual([200]);
  expect((await reserve(url, 4)).jobs).toHaveLength(1);
});

test("each job that is begun counts against the rate", async () => {
  useLimits({ httpReservationMs: LONG_MS });
  const limits = { requestsPerSecond: 1e-4, burstSeconds: 65_000 };
  const { url } = await startBank({}, { authorize: () => ({ allow: true, limits }) });
  await outcomes(`${url}/commands/batch`, { commands: Array(4).fill({ command: { type: "Post", account: "ann" } }) });
  expect(await begin(url, await reserve(url, 4))).toEqual([200, 200, 429, 429]);
});

test("workers that ask for different numbers do each job once", async () => {
  const { url } = await startWithJobs(0);
  const workIds: number[] = [];
  const work = async (count: number) => {
    while (workIds.length < 300) {
      const taken = await reserve(url, count, 0);
      if (taken === undefined) continue;
      workIds.push(...taken.jobs.map(({ workId }) => workId));
      await begin(url, taken);
      await finish(url, taken.jobs);
    }
  };
  const workers = Promise.all([1, 7, 64].map(work));
  for (const count of idsFrom(0, 24).slice(1))
    await outcomes(`${url}/commands/batch`, {
      commands: Array(count).fill({ command: { type: "Post", account: "a" } }),
    });
  await workers;
  expect([workIds.length, new Set(workIds).size, await balanceOf(url, "postage")]).toEqual([300, 300, 300]);
});

describe("by the clock", () => {
  /** Reserves jobs 1, 2, … with these time limits, at the instant 0. */
  function reserved(...timeouts: number[]) {
    const returned: number[] = [];
    const handBack = (jobs: readonly Job[]) => void returned.push(...jobs.map(({ workId }) => workId));
    const reservations = new Reservations({ handBack, released() {} });
    const job = { attempt: 1, capability: "Letter", payload: new Uint8Array(), workKey: undefined };
    const jobs = timeouts.map((timeout, at) => ({ ...job, workId: at + 1, timeout }));
    reservations.add("r", "ann", jobs, 0);
    const beginAt = (now: number, workId: number) => {
      reservations.expire(now);
      return reservations.begin("r", workId, now);
    };
    return { reservations, returned, beginAt };
  }

  test("a reservation takes at most half of a job's time, and a begun job has the rest", () => {
    const { returned, beginAt } = reserved(1_000, 1_000);
    expect([beginAt(499, 1), returned]).toEqual([501, []]);
    expect([beginAt(500, 1), beginAt(500, 2), returned]).toEqual([500, undefined, [2]]);
    expect(beginAt(1_000, 1)).toBeUndefined();
  });

  test("a job with a short limit takes no other back with it", () => {
    const { reservations, returned, beginAt } = reserved(200, 600, 300_000, 300_000);
    expect(reservations.nextDeadline).toBe(100);
    expect([beginAt(120, 1), beginAt(120, 3), returned]).toEqual([undefined, 299_880, [1]]);
    reservations.expire(4_999);
    expect([returned, reservations.nextDeadline]).toEqual([[1, 2], 5_000]);
    reservations.expire(5_000);
    expect([returned, reservations.nextDeadline]).toEqual([[1, 2, 4], undefined]);
  });

  test("only the newest begun jobs are remembered", () => {
    useLimits({ httpBegunJobsMax: 4 });
    const { beginAt } = reserved(...Array(5).fill(1_000));
    for (const workId of idsFrom(1, 5)) beginAt(0, workId);
    expect(idsFrom(1, 5).map((workId) => beginAt(0, workId))).toEqual([undefined, undefined, 1_000, 1_000, 1_000]);
  });

  test("a job whose time limit has passed during a stall is not begun, and goes back to the cluster", () => {
    const { reservations, returned } = reserved(1_000);
    expect(reservations.begin("r", 1, 1_000)).toBeUndefined();
    reservations.expire(1_000);
    expect(returned).toEqual([1]);
  });
});
