import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { connect } from "hawser/client";
import type { Visitor } from "hawser/http";
import type { ServerOptions } from "hawser/server";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { clientCodec } from "./generated/codec.ts";
import { as, post, startBank, user } from "./stage.ts";

const DEPOSIT = { account: "eve", amount: 1 };

/** The user eve has a token of an hour, which can be revoked. */
async function start(own: Partial<ServerOptions> = {}, recheck?: boolean) {
  useLimits({ httpRecheckMs: 600_000, callerReviewMs: 600_000 });
  const eve = { until: new Date(Date.now() + 3_600_000), isRevoked: false, askedCount: 0, lifeMs: 0 };
  function findUser(visitor: Visitor) {
    const name = user(visitor);
    if (name !== "eve") return name;
    eve.askedCount += 1;
    if (eve.lifeMs > 0) eve.until = new Date(Date.now() + eve.lifeMs);
    return eve.isRevoked ? undefined : { name, until: eve.until, recheck };
  }
  const alsoAt = [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user: findUser }) }];
  const stage = await startBank({ user: findUser, workers: ["eve", "ann"] }, { alsoAt, ...own });
  const ann = (route: string, body?: object) => post(`${stage.url}/${route}`, body, as("ann"));
  async function revoke(): Promise<void> {
    eve.isRevoked = true;
    await stage.server.reviewCallers();
  }
  /** Sends the headers of a request. The result sends its body, and gives the answer. */
  async function begin(route: string): Promise<(body: object) => Promise<unknown>> {
    const headers = { ...as("eve"), "content-type": "application/json" };
    const sent = request(`${stage.url}/${route}`, { method: "POST", headers });
    const answered = once(sent, "response");
    const before = eve.askedCount;
    sent.flushHeaders();
    await until(() => eve.askedCount > before);
    return async (body) => {
      sent.end(JSON.stringify(body));
      return JSON.parse((await text((await answered)[0] as IncomingMessage)) || "{}");
    };
  }
  return { ...stage, eve, ann, revoke, begin };
}

/** Moves the wall clock past the end of the token. No timer notices it. */
function passAnHour(): void {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3_600_001 });
  onTestFinished(() => void vi.useRealTimers());
}

const REFUSED = { status: 401, outcome: "not-applied" };

describe("a body that comes after the token was revoked", () => {
  test.each([
    ["commands/Deposit", DEPOSIT],
    ["commands/batch", { commands: [{ command: { type: "Deposit", ...DEPOSIT } }] }],
    ["queries/GetMine", {}],
    ["work/Letter", {}],
    ["work/Letter/reserve?count=1", {}],
    ["work/Letter/begin", { reservation: "any", workIds: ["WAITING"] }],
    ["work/Letter/RUNNING/1/done", { postage: 1 }],
    ["work/Letter/RUNNING/1/failed", { problem: "none" }],
    ["work/Letter/RUNNING/1/extend?timeoutMs=1000", {}],
    ["work/Letter/report", { reports: [{ workId: "RUNNING", attempt: 1, result: { postage: 1 } }] }],
  ])("has no effect at %s", async (route, body) => {
    const { ann, revoke, begin } = await start();
    for (const _ of [1, 2]) await ann("commands/Post", { account: "ann" });
    const running = Number((await ann("work/Letter")).headers.get("work-id"));
    const finish = await begin(route.replace("RUNNING", `${running}`));
    await revoke();
    const json = JSON.stringify(body)
      .replace('"RUNNING"', `${running}`)
      .replace('"WAITING"', `${running + 1}`);
    expect(await finish(JSON.parse(json))).toMatchObject(REFUSED);
    expect((await ann("queries/List", { order: "Up", limit: 9 })).body?.["accounts"]).toEqual([]);
  });

  test("is refused without a review too, once the first check is old", async () => {
    const { eve, begin } = await start();
    const finish = await begin("commands/Deposit");
    eve.isRevoked = true;
    useLimits({ httpRecheckMs: 0 });
    expect(await finish(DEPOSIT)).toMatchObject(REFUSED);
  });
});

test.each([true, false])(
  "a body that comes after the end of the token is refused, with recheck: %s",
  async (recheck) => {
    const finish = await (await start({}, recheck)).begin("commands/Deposit");
    passAnHour();
    expect(await finish(DEPOSIT)).toMatchObject(REFUSED);
  },
);

test("a prompt request, and a token for one use, are checked once", async () => {
  const { url, eve, revoke, begin } = await start({}, false);
  await post(`${url}/commands/Deposit`, DEPOSIT, as("eve"));
  const finish = await begin("commands/Deposit");
  await revoke();
  expect([await finish(DEPOSIT), eve.askedCount]).toEqual([{ type: "Balance", balance: 2 }, 2]);
});

test.each([
  ["commands/Deposit", DEPOSIT],
  ["queries/GetMine", {}],
  ["watch/GetMine", undefined],
])("%s that waits for a leader needs its token still", async (route, body) => {
  useLimits({ httpCallTimeoutMs: 600_000, httpLeaderWaitMs: 600_000 });
  const log = new SharedLog("nobody");
  const { url, eve, ann, revoke } = await start({ engine: log.member("a") });
  const headers = { ...as("eve"), "content-type": "application/json" };
  const waiting = fetch(`${url}/${route}`, { headers, ...(body && { method: "POST", body: JSON.stringify(body) }) });
  await until(() => eve.askedCount > 0);
  await ann("none");
  await revoke();
  await log.lead("a");
  expect((await waiting).status).toBe(401);
  expect((await ann("queries/GetBalance", { account: "eve" })).status).toBe(409);
});

describe("a worker whose token has ended", () => {
  test("gets no job for its open poll, and the job loses no attempt", async () => {
    const { url, eve, ann } = await start();
    const poll = post(`${url}/work/Letter?waitMs=300000`, undefined, as("eve"));
    await until(() => eve.askedCount > 0);
    await ann("queries/GetMine");
    passAnHour();
    await ann("commands/Post", { account: "ann" });
    expect((await poll).body).toMatchObject(REFUSED);
    expect((await ann("work/Letter?waitMs=300000")).headers.get("work-attempt")).toBe("1");
  });

  test("gets no job over WebSocket until it has a new token", async () => {
    const { server, reports, eve, ann } = await start();
    const taken: boolean[] = [];
    const Letter = () => {
      taken.push(eve.until.getTime() > Date.now());
      return { type: "Sent", postage: 1 } as const;
    };
    // Each check renews the short token until the worker has its session.
    eve.lifeMs = 300;
    const transport = webSocket({ token: () => "token-of-eve" });
    const members = { a: server.addresses[1] ?? "" };
    const worker = await connect({ members, transport, codec: clientCodec(2), jobs: { Letter } });
    onTestFinished(() => worker.close());
    eve.lifeMs = 0;
    const refusedCount = () => reports.filter(({ type }) => type === "connectionRefused").length;
    await until(() => refusedCount() > 0);
    await ann("commands/Post", { account: "ann" });
    const before = refusedCount();
    await until(() => refusedCount() > before);
    eve.until = new Date(Date.now() + 3_600_000);
    await expect.poll(() => taken).toEqual([true]);
  });
});
