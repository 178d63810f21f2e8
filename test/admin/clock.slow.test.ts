import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { type Client, connect } from "hawser/client";
import type { CommandContext, ServerOptions, ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { afterEach, expect, test, vi } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { ask, open, serve } from "../support/admin-stage.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { Pinboard } from "../support/pinboard.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";

/** Wrong wall clocks on real servers, and their repair by the commands that an operator uses. */

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const YEAR_MS = 365 * DAY_MS;
const rightNow = Date.now;
const saying = (code: number, part: string) => ({ code, printed: expect.stringContaining(part) });

/** Answers `time` with the time that it sees. */
class Timely extends Pinboard {
  override apply(command: Uint8Array, context: CommandContext): Uint8Array {
    return Buffer.from(command).toString() === "time"
      ? Buffer.from(`${context.atUnixMs}`)
      : super.apply(command, context);
  }
}

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function setClock(errorMs: number): void {
  vi.spyOn(Date, "now").mockImplementation(() => rightNow() + errorMs);
}

async function start(more: Partial<ServerOptions> = {}) {
  const reports: ServerReport[] = [];
  const machine = new Timely();
  const options = { stateMachine: machine, onReport: (report: ServerReport) => reports.push(report), ...more };
  return { ...(await serve({ operatorToken }, options)), reports, machine };
}

async function submit(client: Client, command: string, idempotencyKey?: string): Promise<number> {
  return Number(Buffer.from(await client.submit(Buffer.from(command), { idempotencyKey })).toString());
}

/** The error of the service's time, in whole hours. */
async function hoursOff(client: Client): Promise<number> {
  return Math.round(((await submit(client, "time")) - rightNow()) / HOUR_MS) + 0;
}

/** Leaves a store whose time is a year ahead, with a session, a key and a timer from that time. */
async function storeAhead(directory: string): Promise<void> {
  setClock(YEAR_MS);
  const served = await start({ engine: lmdbEngine({ directory }) });
  const client = await open(served);
  await submit(client, `timer a ${HOUR_MS}`, "key");
  await client.disconnect();
  await served.server.stop();
  setClock(0);
}

test.each([25 * HOUR_MS, -YEAR_MS])(
  "a step of %i ms expires no key, fires no timer, and shows everywhere",
  async (stepMs) => {
    const served = await start();
    const { server, admin, reports, machine } = served;
    const client = await open(served);
    const first = await submit(client, `timer a ${HOUR_MS}`, "key");
    setClock(stepMs);
    expect(await submit(client, `timer a ${HOUR_MS}`, "key")).toBe(first);
    expect([await hoursOff(client), machine.values.size]).toEqual([0, 0]);
    const aheadMs = expect.closeTo(-stepMs, -4);
    expect(reports).toContainEqual({ type: "clockDiffers", cause: "step", aheadMs });
    expect(server.status().timeAheadMs).toEqual(aheadMs);
    const { body } = await ask(admin, "/metrics");
    expect(1e3 * Number(/^hawser_server_time_ahead_seconds\S* (.+)/m.exec(body)?.[1])).toEqual(aheadMs);
    expect(body).toMatch(/^hawser_server_deadlines_overdue_seconds\S* 0$/m);
    expect(await ask(admin, "/readyz")).toMatchObject({ status: 200, body: expect.stringContaining("hawser clock") });
    setClock(0);
    expect([await hoursOff(client), server.status().timeAheadMs]).toEqual([0, undefined]);
    expect(reports).toContainEqual({ type: "clockAgrees" });
  },
);

test.each([true, false])("a start goes on ignoring a step, until it is gone (snapshot: %s)", async (snapshotAtStop) => {
  const directory = operator().at("data");
  const restart = () => start({ engine: lmdbEngine({ directory }), snapshotAtStop });
  /** Changes the clock of an idle server, and stops it after its next entry. */
  async function stopAfterStep({ server }: Awaited<ReturnType<typeof start>>, errorMs: number): Promise<void> {
    // The entry with the last check must not be taken for the note.
    await delay(3 * limits.lastCheckAfterMs);
    const index = server.appliedIndex;
    setClock(errorMs);
    await until(() => server.appliedIndex > index);
    await server.stop();
  }
  const first = await restart();
  const before = await open(first);
  const answer = await submit(before, `timer a ${HOUR_MS}`, "key");
  await before.close();
  await stopAfterStep(first, 3 * DAY_MS);

  const second = await restart();
  const client = await open(second);
  expect([await submit(client, `timer a ${HOUR_MS}`, "key"), await hoursOff(client)]).toEqual([answer, 0]);
  expect([second.machine.values.size, second.server.status().timeAheadMs]).toEqual([
    0,
    expect.closeTo(-3 * DAY_MS, -5),
  ]);
  await client.close();
  await stopAfterStep(second, 0);

  setClock(4 * DAY_MS);
  expect(await hoursOff(await open(await restart()))).toBe(96);
});

test("an idle follower reports a step, and keeps it out of the log when it leads", async () => {
  const log = new SharedLog("a");
  const a = await start({ snapshotAtStop: false, engine: log.member("a") });
  const b = await start({ snapshotAtStop: false, engine: log.member("b"), memberId: "b" });
  const before = await open(a);
  const first = await submit(before, "set a 1", "key");
  await before.close();
  setClock(YEAR_MS);
  await until(() => b.reports.some(({ type }) => type === "clockDiffers"));
  await expect(b.server.setTime()).rejects.toThrow("does not lead");
  await log.lead("b");
  const client = await open(b);
  expect([await submit(client, "set a 1", "key"), await hoursOff(client)]).toEqual([first, 0]);
});

test("the time follows a machine that was suspended", async () => {
  const served = await start();
  const client = await open(served, { sessionTimeoutMs: HOUR_MS });
  await submit(client, `timer a ${HOUR_MS}`);
  const { uptime } = os;
  vi.spyOn(os, "uptime").mockImplementation(() => uptime() + DAY_MS / 1e3);
  syncBuiltinESMExports();
  setClock(DAY_MS);
  expect([await hoursOff(client), served.machine.values.get("a")]).toEqual([24, "fired"]);
  expect(served.reports.filter(({ type }) => type === "clockDiffers")).toEqual([]);
});

test("hawser clock makes the time follow a lasting step, once the operator has read what that ends", async () => {
  const { clock } = operator();
  const served = await start();
  const { address } = served.admin;
  const client = await open(served);
  await submit(client, `timer a ${HOUR_MS}`);
  expect(await clock(address)).toEqual(saying(0, "the time follows that clock"));
  setClock(DAY_MS);
  expect(await clock(address)).toEqual(saying(1, "the time is 24 h behind that clock"));
  expect(await clock(address, "--force")).toEqual(saying(2, "--force needs --set"));
  expect(await clock(address, "--set")).toEqual(saying(2, "would pass at once (timers: 1,"));
  const headers = { authorization: `Bearer ${operatorToken}` };
  expect((await ask(served.admin, "/api/set-time?force=false", { method: "POST", headers })).status).toBe(400);
  expect(await hoursOff(client)).toBe(0);
  expect(await clock(address, "--set", "--force")).toEqual(saying(0, "the time went forward by 24 h"));
  await until(() => served.machine.values.has("a"));
  expect(await hoursOff(client)).toBe(24);
  expect(served.reports).toContainEqual(expect.objectContaining({ type: "timeSet" }));
});

test.each([true, false])("a time that is set back stays so after a start (snapshot: %s)", async (snapshotAtStop) => {
  const { at, clock } = operator();
  const directory = at("data");
  await storeAhead(directory);
  const first = await start({ engine: lmdbEngine({ directory }), snapshotAtStop });
  expect(first.reports).toContainEqual({ type: "clockDiffers", cause: "start", aheadMs: expect.closeTo(YEAR_MS, -6) });
  expect(await clock(first.admin.address, "--set")).toEqual(saying(2, "come that much later"));
  expect(await clock(first.admin.address, "--set", "--force")).toEqual(saying(0, "the time went back by 365 days"));
  await first.server.stop();
  const second = await start({ engine: lmdbEngine({ directory }) });
  const client = await open(second);
  expect([await hoursOff(client), await submit(client, `timer a ${HOUR_MS}`, "key")]).toEqual([0, 1]);
  await submit(client, "timer b 1");
  await until(() => second.machine.values.has("b"));
});

test("a worker that returns after the time was set back gets its running attempt", async () => {
  setClock(YEAR_MS);
  const served = await start();
  let finish: ((result: Uint8Array) => void) | undefined;
  const job = () => new Promise<Uint8Array>((resolve) => (finish = resolve));
  await using worker = await connect({ members: { a: served.server.address }, jobs: { job } });
  await submit(worker, "job a");
  await until(() => finish !== undefined);
  setClock(0);
  await served.server.setTime({ force: true });
  await worker.disconnect();
  await worker.connect();
  finish?.(Buffer.from("done"));
  await until(() => served.machine.values.get("a") === "done");
});

test.each([
  { errorMs: 0, kept: "their remaining time", dueInMs: HOUR_MS },
  { errorMs: YEAR_MS, kept: "their dates", dueInMs: YEAR_MS + HOUR_MS },
])("a restore sets the time back, and deadlines keep $kept", async ({ errorMs, kept, dueInMs }) => {
  const { at, backup, restore } = operator();
  await storeAhead(at("old"));
  setClock(errorMs);
  const old = await start({ engine: lmdbEngine({ directory: at("old") }) });
  expect((await backup(old.admin.address, "--out", at("file"))).code).toBe(0);
  setClock(0);
  expect(await restore(at("file"), "--data", at("new"))).toEqual(saying(0, `keys keep ${kept}`));
  const served = await start({ engine: lmdbEngine({ directory: at("new") }) });
  const client = await open(served);
  expect([await hoursOff(client), await submit(client, `timer a ${HOUR_MS}`, "key")]).toEqual([0, 1]);
  expect(served.server.serviceStatus().nextDeadlineUnixMs).toBeCloseTo(rightNow() + dueInMs, -6);
});
