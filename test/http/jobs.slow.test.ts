import { expect, test } from "vitest";
import { bank } from "./bank.ts";
import { type Answer, post, startBank } from "./stage.ts";

const attemptAt = (url: string, { headers }: Answer) =>
  `${url}/work/Letter/${headers.get("work-id")}/${headers.get("work-attempt")}`;
const balanceOf = async (url: string, account: string) =>
  (await post(`${url}/queries/GetBalance`, { account })).body?.["balance"];

test("a poll waits for a job, and its report counts once", async () => {
  const { url } = await startBank();
  expect((await post(`${url}/work/Letter?waitMs=0`)).status).toBe(204);
  const poll = post(`${url}/work/Letter?waitMs=300000`);
  await post(`${url}/commands/Post`, { account: "ann" });
  const job = await poll;
  expect(job.body).toEqual({ type: "Letter", account: "ann" });
  expect(Number(job.headers.get("work-timeout-ms"))).toBeGreaterThan(3_000_000);
  expect((await post(`${attemptAt(url, job)}/done`, { postage: -1 })).body).toMatchObject({
    status: 400,
    field: "postage",
  });
  expect((await post(`${attemptAt(url, job)}/done`, { postage: 3 })).status).toBe(204);
  expect((await post(`${attemptAt(url, job)}/done`, { postage: 3 })).body).toMatchObject({
    status: 409,
    code: "ERR_ATTEMPT_OVER",
  });
  expect(await balanceOf(url, "postage")).toBe(3);
});

test("a poll that does not wait gets a job that is there", async () => {
  const { url } = await startBank();
  await post(`${url}/commands/Post`, { account: "ann" });
  expect((await post(`${url}/work/Letter?waitMs=0`)).status).toBe(200);
});

test("a job that fails comes again until its last attempt", async () => {
  const { url } = await startBank();
  await post(`${url}/commands/Post`, { account: "ann" });
  for (const attempt of ["1", "2", "3"]) {
    const job = await post(`${url}/work/Letter?waitMs=300000`);
    expect(job.headers.get("work-attempt")).toBe(attempt);
    expect((await post(`${attemptAt(url, job)}/failed`, { reason: "x" })).status).toBe(400);
    expect((await post(`${attemptAt(url, job)}/failed`, { problem: "no stamps ".repeat(999) })).status).toBe(204);
  }
  expect(await balanceOf(url, "lost")).toBe(1);
});

test("the job of a silent worker comes again after its time limit, and the late report does not count", async () => {
  const { url } = await startBank({}, { stateMachine: bank({ letterTimeoutMs: 300 }) });
  await post(`${url}/commands/Post`, { account: "ann" });
  const first = await post(`${url}/work/Letter?waitMs=300000`);
  const second = await post(`${url}/work/Letter?waitMs=300000`);
  expect(second.headers.get("work-id")).toBe(first.headers.get("work-id"));
  expect((await post(`${attemptAt(url, first)}/done`, { postage: 3 })).status).toBe(409);
});

test("a worker that has gone away costs a job no attempt", async () => {
  const { url, http, server } = await startBank();
  await post(`${url}/commands/Sign`);
  const [gone, before] = [new AbortController(), server.appliedIndex];
  const request = new Request("http://localhost/work/Letter", { method: "POST", signal: gone.signal });
  const poll = http.fetch(request, { address: "::1" });
  await expect.poll(() => server.appliedIndex).toBeGreaterThan(before);
  gone.abort();
  await poll;
  await post(`${url}/commands/Post`, { account: "ann" });
  expect((await post(`${url}/work/Letter?waitMs=300000`)).headers.get("work-attempt")).toBe("1");
});

test("a job that is cancelled before it is sent does not use up the poll that it was meant for", async () => {
  const { url, server } = await startBank();
  await post(`${url}/commands/Sign`);
  const before = server.appliedIndex;
  const poll = post(`${url}/work/Letter?waitMs=300000`);
  await expect.poll(() => server.appliedIndex).toBeGreaterThan(before);
  await post(`${url}/commands/Post`, { account: "closed" });
  await post(`${url}/commands/Post`, { account: "ann" });
  expect((await poll).body).toEqual({ type: "Letter", account: "ann" });
});

test("twenty workers do three hundred jobs, each once", async () => {
  const { url } = await startBank();
  const accounts: unknown[] = [];
  const work = async () => {
    while (accounts.length < 300) {
      const job = await post(`${url}/work/Letter?waitMs=${accounts.length % 30}`);
      if (job.status !== 200) continue;
      accounts.push(job.body?.["account"]);
      expect((await post(`${attemptAt(url, job)}/done`, { postage: 1 })).status).toBe(204);
    }
  };
  const workers = Promise.all(Array.from({ length: 20 }, work));
  for (let at = 0; at < 300; at += 1) await post(`${url}/commands/Post`, { account: `n${at}` });
  await workers;
  expect([new Set(accounts).size, await balanceOf(url, "postage")]).toEqual([300, 300]);
});
