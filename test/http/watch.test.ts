import { describe, expect, test } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { as, eventsOf, post, startBank, user, watch } from "./stage.ts";

const funds = (balance: number) => ({ type: "Funds", balance });

test("a watch gives the present answer, and one after each change", async () => {
  const { url } = await startBank();
  const { response, next } = await watch(`${url}/watch/GetBalance?account=007+%26+%C3%A9`);
  expect(response.headers.get("content-type")).toBe("text/event-stream");
  expect(await next()).toEqual({ type: "Unknown" });
  await post(`${url}/commands/Deposit`, { account: "another", amount: 1 });
  await post(`${url}/commands/Deposit`, { account: "007 & é", amount: 5 });
  expect(await next()).toEqual(funds(5));
});

test("parameters are texts as they are, and JSON for other fields", async () => {
  const { url } = await startBank();
  const strange = "line\n\ndata: x";
  for (const account of ["12", "b", strange]) await post(`${url}/commands/Deposit`, { account, amount: 1 });
  expect(await (await watch(`${url}/watch/GetBalance?account=12`)).next()).toEqual(funds(1));
  const { next } = await watch(`${url}/watch/List?order=Down&limit=2&without=["b"]`);
  expect(await next()).toMatchObject({ accounts: [{ name: strange }, { name: "12" }] });
});

test.each([
  ["List?order=Up&limit=many", "limit"],
  ["List?order=Up", "limit"],
  ["GetBalance?account=a&account=b", "account"],
  ["GetMine?__proto__=1", "__proto__"],
  ["GetBalance?account=%E9", undefined],
])("%s is refused before any event", async (path, field) => {
  const { url } = await startBank();
  const response = await fetch(`${url}/watch/${path}`);
  expect([response.status, ((await response.json()) as { field?: string }).field]).toEqual([400, field]);
});

test("each user gets their own answers to the same query", async () => {
  const { url } = await startBank({ user });
  const [ann, bob] = [await watch(`${url}/watch/GetMine`, as("ann")), await watch(`${url}/watch/GetMine`, as("bob"))];
  expect([await ann.next(), await bob.next()]).toEqual([funds(0), funds(0)]);
  await post(`${url}/commands/Deposit`, { account: "ann", amount: 5 }, as("ann"));
  await post(`${url}/commands/Deposit`, { account: "bob", amount: 7 }, as("bob"));
  expect([await ann.next(), await bob.next()]).toEqual([funds(5), funds(7)]);
});

test("a silent watch sends comments, and ends when its token is taken away", async () => {
  useLimits({ httpHeartbeatMs: 10 });
  let isValid = true;
  const { url } = await startBank({ user: () => (isValid ? "ann" : undefined) });
  let text = "";
  for await (const piece of (await fetch(`${url}/watch/GetMine`)).body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece;
    if (text.includes("\n:\n\n")) isValid = false;
  }
  expect(text).toMatch(/\n:\n\nevent: problem\ndata: .*"status":401.*\n\n$/);
});

test("a watch ends with its token", async () => {
  useLimits({ httpHeartbeatMs: 3_600_000 });
  let until: Date | undefined;
  const { url } = await startBank({
    user: () => {
      until ??= new Date(Date.now() + 2_000);
      return { name: "ann", until };
    },
  });
  const events = [];
  for await (const { event } of eventsOf(await fetch(`${url}/watch/GetMine`))) events.push(event);
  expect(events).toEqual(["message", "problem"]);
});

test("a watch whose token ends before the first answer gets none", async () => {
  useLimits({ httpHeartbeatMs: 3_600_000 });
  const until = new Date(Date.now() + 3_600_000);
  const authorize = () => until.setTime(0) === 0;
  const { url } = await startBank({ user: () => ({ name: "ann", until }) }, { authorize });
  expect(await (await fetch(`${url}/watch/GetMine`)).json()).toMatchObject({ status: 401 });
});

test("a watch whose next answer is always ready ends with its token, too", async () => {
  useLimits({ httpHeartbeatMs: 3_600_000 });
  const until = new Date(Date.now() + 500);
  const { url, http } = await startBank({
    user: ({ token }) => (token === "short" ? { name: "ann", until } : "bob"),
  });
  const request = new Request("http://localhost/watch/GetMine", { headers: { authorization: "Bearer short" } });
  // This body is read only on demand, so the change before each read leaves the stream no idle moment.
  const { body } = await http.fetch(request, { address: "::1" });
  let [last, lateCount] = ["", 0];
  for await (const event of body ?? []) {
    last = Buffer.from(event).toString();
    if (Date.now() > until.getTime() && ++lateCount === 50) break;
    await post(`${url}/commands/Deposit`, { account: "ann", amount: 1 });
  }
  expect(last).toMatch(/^event: problem\ndata: .*"status":401/);
});

test("a watch that the leader has no more room for ends with that cause", async () => {
  useLimits({ httpLeaderWaitMs: 50, httpCallTimeoutMs: 300, httpHeartbeatMs: 3_600_000 });
  const { url } = await startBank({}, { limits: { watchBytesMax: 6_000 } });
  const path = `${url}/watch/List?order=Up&limit=200`;
  const events = eventsOf(await fetch(path));
  await events.next();
  const names = Array.from({ length: 200 }, (_, at) => `${at}`.padEnd(40, "x"));
  await Promise.all(names.map((account) => post(`${url}/commands/Deposit`, { account, amount: 1 })));
  let last: unknown;
  for await (const event of events) last = event;
  expect(last).toMatchObject({ event: "problem", data: { status: 429, code: "ERR_OVERLOADED" } });
  expect((await fetch(path)).status).toBe(429);
});

describe("a failure before the first answer", () => {
  const eventSource = { accept: "text/event-stream", "sec-fetch-dest": "empty", "cache-control": "no-cache" };

  test("that may pass is an event for a browser's EventSource, and a status for all others", async () => {
    useLimits({ httpCallerWatchesMax: 0 });
    const { url } = await startBank();
    const { response, next } = await watch(`${url}/watch/GetMine`, eventSource);
    expect([response.status, response.headers.get("content-type")]).toEqual([200, "text/event-stream"]);
    expect([await next(), await next()]).toEqual([expect.objectContaining({ status: 429 }), undefined]);
    for (const name of Object.keys(eventSource)) {
      expect((await fetch(`${url}/watch/GetMine`, { headers: { ...eventSource, [name]: "*/*" } })).status).toBe(429);
    }
  });

  test("tells EventSource how long to wait", async () => {
    const { url } = await startBank({ requestsPerSecond: 0.1 });
    while ((await post(`${url}/commands/Sign`)).status === 200);
    const response = await fetch(`${url}/watch/GetMine`, { headers: eventSource });
    expect(await response.text()).toMatch(/^retry: ([2-9]|\d\d)000\nevent: problem\n/);
  });

  test("that lasts ends EventSource by its status", async () => {
    const { url } = await startBank({ user });
    const statusOf = async (path: string, more = {}) =>
      (await fetch(`${url}/watch/${path}`, { headers: { ...eventSource, ...more } })).status;
    expect([await statusOf("GetMine"), await statusOf("List", as("ann"))]).toEqual([401, 400]);
  });
});

test("a reader of a standard Response that waits skips answers, and one that cancels frees its watch", async () => {
  useLimits({ httpCallerWatchesMax: 1 });
  const { url, http } = await startBank();
  const open = () => http.fetch(new Request("http://localhost/watch/GetMine"), { address: "::1" });
  const reader = (await open()).body?.getReader();
  for (let count = 0; count < 50; count += 1) await post(`${url}/commands/Deposit`, { account: "nobody", amount: 1 });
  let count = 1;
  while (!Buffer.from((await reader?.read())?.value).includes('"balance":50')) count += 1;
  expect(count).toBeLessThan(15);
  await reader?.cancel();
  expect((await open()).status).toBe(200);
});

test("a stop ends watches and polls, and later requests are sent elsewhere", async () => {
  useLimits({ httpStopTimeoutMs: 3_600_000, httpPollMs: 300_000 });
  const { url, http, server } = await startBank();
  const { next } = await watch(`${url}/watch/GetMine`);
  await next();
  const before = server.appliedIndex;
  const poll = post(`${url}/work/Letter`);
  await expect.poll(() => server.appliedIndex).toBeGreaterThan(before);
  await http.stop();
  expect([await next(), (await poll).status, server.sessionCount]).toEqual([undefined, 204, 0]);
  const late = await http.fetch(new Request("http://localhost/commands/Sign", { method: "POST" }), { address: "::1" });
  expect(await late.json()).toMatchObject({ status: 503, outcome: "not-applied" });
});
