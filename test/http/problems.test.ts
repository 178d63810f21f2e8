import { expect, onTestFinished, test, vi } from "vitest";
import { RequestError, SessionError } from "../../runtime/protocol/shared/errors.ts";
import { LateCommands } from "../../runtime/service/http/calls/late-commands.ts";
import { answerQuery } from "../../runtime/service/http/calls/queries.ts";
import { problemOf } from "../../runtime/service/http/problem.ts";
import { formatOfBody } from "../../runtime/service/http/requests/headers.ts";

const failed = (code: RequestError["code"], message = "") => new RequestError(code, "not-applied", message);

test.each([
  [failed("ERR_PAYLOAD_TOO_LARGE"), 413, "ERR_PAYLOAD_TOO_LARGE"],
  [failed("ERR_OVERLOADED"), 429, "ERR_OVERLOADED"],
  [failed("ERR_TIMEOUT"), 503, "ERR_NO_LEADER"],
  [failed("ERR_TIMEOUT", "the server is overloaded"), 503, "ERR_NO_LEADER"],
  [Object.assign(failed("ERR_TIMEOUT"), { wasPostponed: true }), 429, "ERR_OVERLOADED"],
  [failed("ERR_UNSUPPORTED"), 501, "ERR_UNSUPPORTED"],
  [failed("ERR_CLOSED"), 503, "ERR_CLOSED"],
  [failed("ERR_DISCONNECTED"), 503, "ERR_NO_LEADER"],
  [new SessionError("ERR_SESSION_EXPIRED", "not-applied", ""), 503, "ERR_NO_LEADER"],
])("the error %# of a call that was not applied has its status", (error, status, code) => {
  expect(JSON.parse(problemOf(error).json)).toMatchObject({ status, code, outcome: "not-applied" });
});

test("any other error is logged, and its text is hidden from the caller", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { json } = problemOf(new TypeError("a secret"));
  expect(JSON.parse(json)).toMatchObject({ status: 500, code: "ERR_INTERNAL", outcome: "unknown" });
  expect([json.includes("a secret"), String(warn.mock.lastCall).includes("a secret")]).toEqual([false, true]);
});

test.each([
  ["Application/Octet-Stream; x=1", "bytes"],
  ["application/json; charset=UTF-8", "json"],
  ['application/json;charset="us-ascii"', "json"],
  ["APPLICATION/JSON", "json"],
])("a body of the type %s is read as %s", (type, format) => {
  expect(formatOfBody({ "content-type": type }, false)).toBe(format);
});

test("a query that a follower refuses is not sent to the leader", async () => {
  const route = { queryLocally: async () => ({ type: "InvalidRequest", detail: "sold out" }) };
  const client = { sessionId: "s1", query: vi.fn() };
  const answer = answerQuery(route as never, client as never, new Uint8Array(1), { caller: "", timeoutMs: 1 });
  await expect(answer).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST", outcome: "not-applied" });
  expect(client.query).not.toHaveBeenCalled();
});

test("after a stall of 3 s, keys that last less than 12 s are refused for a while", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const late = new LateCommands();
  onTestFinished(() => late.stop());
  vi.setSystemTime(Date.now() + 4_000);
  expect(() => late.check("hawser-ttl-11s:a")).toThrow(expect.objectContaining({ code: "ERR_NO_LEADER" }));
  for (const key of ["hawser-ttl-12s:a", "a"]) expect(() => late.check(key)).not.toThrow();
  vi.advanceTimersByTime(6_000);
  expect(() => late.check("hawser-ttl-11s:a")).not.toThrow();
});
