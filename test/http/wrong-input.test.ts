import { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import { httpApi } from "hawser/http";
import { expect, test, vi } from "vitest";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { incomingOfNode } from "../../runtime/service/http/connections/node-exchange.ts";
import { WaitingReports } from "../../runtime/service/http/jobs/waiting-reports.ts";
import { FrameVersions } from "../../runtime/service/http/messages/frame-versions.ts";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";
import { as, outcomes, post, startBank, user, workIdOf } from "./stage.ts";

const naming = (option: string) =>
  expect.objectContaining({ name: InvalidArgumentError.name, message: expect.stringContaining(option) });

test("httpApi and listen refuse wrong options, and name them", async () => {
  const { server, http } = await startBank();
  for (const options of [
    { api: api.definition },
    { api: undefined },
    { basePath: "api" },
    { basePath: "/a b" },
    { requestsPerSecond: 0 },
    { requestsPerSecond: "1" },
    { jsonVersion: 99 },
  ]) {
    expect(() => httpApi({ server, api, ...options } as never)).toThrow(naming(Object.keys(options)[0] ?? ""));
  }
  await expect(http.listen({ address: "http://127.0.0.1:port" })).rejects.toEqual(naming("address"));
  await expect(http.listen({ address: "https://127.0.0.1:0", tls: { cert: "none" } })).rejects.toEqual(naming("tls"));
});

test("a report whose problem is no text is refused, and the attempt goes on", async () => {
  const { url } = await startBank();
  await post(`${url}/commands/Post`, { account: "ann" });
  const workId = workIdOf(await post(`${url}/work/Letter`));
  const reports = [{ workId, attempt: 1, problem: 7 }];
  expect(await outcomes(`${url}/work/Letter/report`, { reports })).toMatchObject([
    { status: 400, problem: { field: "problem" } },
  ]);
  expect((await post(`${url}/work/Letter/${workId}/1/done`, { postage: 1 })).status).toBe(204);
});

test("a command is refused if its token names another user when it is checked again", async () => {
  useLimits({ httpRecheckMs: 0 });
  const names = ["ann"];
  const { url } = await startBank({ user: () => names.shift() ?? "bob" });
  expect(await post(`${url}/commands/Sign`, {}, as("ann"))).toMatchObject({ status: 401 });
  expect(await post(`${url}/commands/Sign`, {}, as("bob"))).toMatchObject({ body: { user: "bob" } });
});

test.each([() => "yes", () => Promise.reject(new Error("the directory is down"))])(
  "a request is not applied if authorize gives no decision: %s",
  async (undecided) => {
    const authorize = (request: { user?: string }) => (request.user === "ann" ? undecided() : true);
    const { url, reports } = await startBank({ user }, { authorize: authorize as never });
    const { status, body } = await post(`${url}/commands/Deposit`, { account: "bob", amount: 1 }, as("ann"));
    expect([status, body?.["outcome"]]).toEqual([503, "not-applied"]);
    expect(reports).toContainEqual(expect.objectContaining({ type: "authorizationFailed" }));
    expect((await post(`${url}/queries/GetMine`, {}, as("bob"))).body).toMatchObject({ balance: 0 });
  },
);

test("with authorize, a report on an unknown job is refused, and a watch ends when the hook refuses its caller", async () => {
  let isAllowed = true;
  const authorize = (request: { user?: string | undefined }) => isAllowed || request.user !== "ann";
  const { url, server } = await startBank({ user, workers: ["ann"] }, { authorize });
  const report = await post(`${url}/work/Letter/9/1/done`, { postage: 1 }, as("ann"));
  expect(report).toMatchObject({ status: 409, body: { code: "ERR_ATTEMPT_OVER" } });
  const watch = await fetch(`${url}/watch/GetMine`, { headers: as("ann") });
  isAllowed = false;
  await server.reviewCallers();
  expect(await watch.text()).toMatch(/event: problem\n.*"status":403/);
});

test("a poll whose caller has already left takes no job", async () => {
  const { url, http } = await startBank(
    { requestsPerSecond: Number.POSITIVE_INFINITY },
    { stateMachine: bank({ letterAttemptsMax: 1 }) },
  );
  await post(`${url}/commands/Post`, { account: "ann" });
  const request = new Request("http://localhost/work/Letter", { method: "POST", signal: AbortSignal.abort() });
  expect((await http.fetch(request, { address: "127.0.0.1" })).status).not.toBe(200);
  expect((await post(`${url}/work/Letter`)).headers.get("work-attempt")).toBe("1");
});

test("a report that waits for a migration extends its job once, and no job of another type", async () => {
  const extendJob = vi.fn();
  const gateway = { kindOf: () => "Letter", isAttemptOver: () => false };
  const reports = new WaitingReports(gateway as never, { gateway: async () => ({ extendJob }) } as never, {} as never);
  for (const [workId, ask] of [
    [1, "Call"],
    [2, "Letter"],
    [2, "Letter"],
  ])
    await reports.refused({ attempt: { workId, attempt: 1 }, flow: { ask } } as never, {} as never);
  expect(extendJob.mock.calls.map(([{ workId }]) => workId)).toEqual([2]);
});

test("a request that was destroyed before the API reads it is a bad request", async () => {
  const request = new IncomingMessage(new Socket());
  const incoming = incomingOfNode(request, new ServerResponse(request));
  request.destroy();
  await expect(incoming.body(() => {})).rejects.toMatchObject({ status: 400, code: "ERR_BAD_REQUEST" });
});

test("JSON is refused if no version has all of its fields, or the member knows no version yet", () => {
  const versions = new FrameVersions(api.definition as never, "command", false);
  const message = { type: "Sign" };
  const versioned = [
    { path: "Sign.old", since: 1, removed: 2 },
    { path: "Sign.new", since: 2 },
  ];
  expect(() => versions.guessed(message, versioned as never, 2)).toThrow(
    expect.objectContaining({ status: 400, json: expect.stringContaining('"field":"old"') }),
  );
  expect(() => versions.upTo({ version: 2, message }, 0)).toThrow(expect.objectContaining({ code: "ERR_NO_LEADER" }));
});
