/** What the API does when a caller, a connection or the leader fails in the middle of a request. */
import dns from "node:dns/promises";
import { once } from "node:events";
import { IncomingMessage, type RequestListener, type Server, ServerResponse } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { connect, Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { RequestError } from "../../runtime/protocol/shared/errors.ts";
import { Callers } from "../../runtime/service/http/callers/callers.ts";
import { UnsentAnswers } from "../../runtime/service/http/callers/unsent-answers.ts";
import { Commands } from "../../runtime/service/http/calls/commands.ts";
import { replyWithEvents } from "../../runtime/service/http/calls/watch-events.ts";
import { HttpListener } from "../../runtime/service/http/connections/listener.ts";
import { sendToNode } from "../../runtime/service/http/connections/node-reply.ts";
import { JobPolls } from "../../runtime/service/http/jobs/job-polls.ts";
import { WorkerRoutes } from "../../runtime/service/http/jobs/worker-routes.ts";
import { limits } from "../../runtime/service/http/limits.ts";
import { noLeader } from "../../runtime/service/http/problem.ts";
import { RequestLifetime } from "../../runtime/service/http/requests/request-lifetime.ts";
import { useLimits } from "../support/use-limits.ts";
import { api } from "./generated/http.ts";

const failed = (code: RequestError["code"]) => new RequestError(code, "not-applied", code);
const allowances = {
  requests: { take() {}, giveBack() {} },
  beginCall() {},
  endCall() {},
};

/** A link to a leader that accepts everything. */
function newLink() {
  const call = () => vi.fn(async (..._: unknown[]): Promise<unknown> => true);
  const gateway = { submit: call(), takeWork: call(), finishWork: call(), awaitsJobs: () => false };
  return { gateway, link: { connected: gateway, gateway: async () => gateway } as never };
}

describe("a listener", () => {
  /** Sends these bytes to a new listener, and returns the response to its first request. */
  async function sent(text: string, upgrade = () => {}) {
    const handler = vi.fn<RequestListener>();
    const listener = new HttpListener({ address: "http://127.0.0.1:0" }, handler);
    listener.upgradeAt("/ws", upgrade);
    await listener.listen(() => {});
    onTestFinished(() => listener.stop());
    const socket = connect(Number(new URL(listener.address).port), "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(text);
    await expect.poll(() => handler.mock.calls.length, { interval: 1 }).toBe(1);
    return { listener, response: handler.mock.lastCall?.[1] as ServerResponse };
  }
  const get = (path: string, headers = "") => `GET ${path} HTTP/1.1\r\nhost: a\r\n${headers}\r\n`;

  test("names its address if its host is unknown", async () => {
    const lookup = vi.spyOn(dns, "lookup").mockRejectedValue(Object.assign(new Error(), { code: "ENOTFOUND" }));
    syncBuiltinESMExports();
    onTestFinished(() => void [lookup.mockRestore(), syncBuiltinESMExports()]);
    const listener = new HttpListener({ address: "http://unknown.invalid:0" }, () => {});
    await expect(listener.listen(() => {})).rejects.toMatchObject({
      name: "ListenError",
      message: expect.stringContaining("unknown.invalid"),
    });
  });

  test("opens no WebSocket on a connection that was lost while an earlier request waited", async () => {
    const upgrade = vi.fn();
    const { response } = await sent(get("/") + get("/ws", "connection: upgrade\r\nupgrade: websocket\r\n"), upgrade);
    response.req.socket.destroy();
    await once(response, "close");
    expect(upgrade).not.toHaveBeenCalled();
  });

  test("does not wait at its stop for a request that Node reports after its connection has closed", async () => {
    useLimits({ httpStopTimeoutMs: 1e9 });
    const { listener, response } = await sent(get("/"));
    const { socket } = response.req;
    await once(socket.destroy(), "close");
    const late = new ServerResponse(new IncomingMessage(socket));
    const isClosed = vi.spyOn(late, "closed", "get").mockReturnValue(true);
    (Reflect.get(socket, "server") as Server).emit("request", late.req, late);
    await listener.stop();
    expect(isClosed).not.toHaveBeenCalled();
  });
});

test("no more events are made for a caller whose connection is lost", async () => {
  const made: string[] = [];
  async function* body() {
    for (const event of ["a", "b"]) yield made[made.push(event) - 1] as string;
  }
  const response = new ServerResponse(new IncomingMessage(new Socket().destroy()));
  await sendToNode({ reply: { status: 200, headers: {}, body: body() }, sending: { end() {} } as never }, response);
  expect(made).toEqual(["a"]);
});

test("the events of a watch end without a problem when its answers end", async () => {
  async function* open() {
    yield Uint8Array.of(7);
  }
  const watch = { open, lifetime: new RequestLifetime(), firstTimeoutMs: 1e9, jsonOf: String };
  const events = (await replyWithEvents(watch as never)).body as AsyncGenerator<string>;
  expect([String((await events.next()).value), (await events.next()).done]).toEqual([
    expect.stringContaining("data: 7\n"),
    true,
  ]);
});

test("a request that waits for its caller's slow requests, and for no unread answer, is not refused", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const answers = new UnsentAnswers({ report() {} });
  const reserve = () => answers.reserve("ann", limits.httpCallerAnswersBytesMax, { whenGone() {} });
  const waiting = reserve() ?? reserve();
  vi.advanceTimersByTime(3 * limits.httpCallTimeoutMs);
  answers.add("ann", -limits.httpCallerAnswersBytesMax, 0);
  await expect(waiting).resolves.toBeUndefined();
});

test("a watch that a rule ends gets 503 instead of 403 if the member cannot check that it is up to date", async () => {
  const keep = vi.fn();
  const route = { gate: { hasRules: true, addApi: () => [] }, accessReviews: { judgeAll() {}, keep, leave() {} } };
  const catchUp = { hasAdvanced: () => Promise.reject(noLeader()) };
  const lifetime = new RequestLifetime();
  const callers = new Callers({ api } as never, route as never, catchUp as never);
  callers.keep({} as never, {} as never, undefined, lifetime);
  keep.mock.lastCall?.[0].end({ type: "forbidden", reason: "banned" });
  expect(await lifetime.refusal).toMatchObject({ status: 503, code: "ERR_NO_LEADER" });
});

test("a key does not count as misused if the leader fails while another frame of its command is tried", async () => {
  const { link, gateway } = newLink();
  gateway.submit.mockRejectedValueOnce(failed("ERR_IDEMPOTENCY_KEY_REUSED"));
  gateway.submit.mockRejectedValueOnce(failed("ERR_OVERLOADED"));
  const commands = new Commands(link, allowances as never);
  onTestFinished(() => commands.stop());
  const messages = {
    frameForKey: () => Uint8Array.of(1),
    otherFramesForKey: () => [Uint8Array.of(2)],
    explained: (error: unknown) => error,
  };
  const command = { key: "k", sent: { frame: Uint8Array.of(1) }, messages };
  await expect(commands.answer(command as never, {} as never, "json")).rejects.toMatchObject({
    code: "ERR_OVERLOADED",
  });
});

test("after a request to the leader has failed, the next poll names its versions again", async () => {
  const { link, gateway } = newLink();
  const polls = new JobPolls("Letter", link, () => undefined);
  const poll = async () => {
    const lifetime = new RequestLifetime();
    void polls.take({ versions: [2], count: 1, waitMs: 1e9 }, lifetime);
    await nextTurn();
    lifetime.end();
  };
  const notices = () => gateway.takeWork.mock.calls.filter(([name]) => name !== "Letter").length;
  let fail = (_: Error) => {};
  gateway.takeWork.mockReturnValueOnce(new Promise((_, reject) => (fail = reject)));
  const handedBack = polls.handBack([]);
  await poll();
  await poll();
  expect(notices()).toBe(1);
  fail(failed("ERR_TIMEOUT"));
  await handedBack;
  await poll();
  expect(notices()).toBe(2);
});

describe("a worker", () => {
  const job = { capability: "Letter", workId: 1, attempt: 1, timeout: 1e9 };

  function newRoutes() {
    const { link, gateway } = newLink();
    const version = { run: (caller: unknown, call: (caller: unknown) => unknown) => call(caller) };
    const checks = { kinds: { check() {} }, receipts: { check() {} } };
    const parts = { definition: api.definition, link, allowances, version, ...checks };
    const routes = new WorkerRoutes(parts as never);
    const messages = {
      read: () => ({}),
      job() {
        throw new Error("undecodable");
      },
    };
    const lifetime = new RequestLifetime();
    const polling = { incoming: { target: "/work/Letter/reserve?count=2", headers: {} }, caller: {}, messages };
    function reserveJob() {
      const reply = routes.reserve("Letter", polling as never, lifetime);
      routes.arrived({ ...job, payload: new Uint8Array(1) } as never);
      return reply;
    }
    return { routes, gateway, messages, lifetime, reserveJob };
  }

  test("that leaves while its reservation is filled costs the jobs no attempt", async () => {
    const { gateway, lifetime, reserveJob } = newRoutes();
    const reply = reserveJob();
    lifetime.end();
    expect(await reply).toMatchObject({ status: 204 });
    await expect
      .poll(() => gateway.finishWork.mock.calls, { interval: 1 })
      .toMatchObject([[job, { type: "Returned" }]]);
  });

  test("gets an error, and no empty reservation, if the member can decode none of its jobs", async () => {
    await expect(newRoutes().reserveJob()).rejects.toThrow("undecodable");
  });

  test("gets 400 if the leader refuses its result, because 409 would end its attempt", async () => {
    const { routes, gateway, messages } = newRoutes();
    gateway.finishWork.mockRejectedValue(failed("ERR_INVALID_REQUEST"));
    const flow = { ask: "Letter", answers: [], refusals: [] };
    const reported = routes.report(flow as never, job, { result: {} } as never, {} as never, messages as never);
    await expect(reported).rejects.toMatchObject({ status: 400, code: "ERR_BAD_REQUEST" });
  });
});
