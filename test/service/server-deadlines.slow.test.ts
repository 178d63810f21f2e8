import { type Client, connect } from "hawser/client";
import { type ApplyContext, type CommandContext, limits, UnavailableError } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test, vi } from "vitest";
import { changed } from "../support/admin-stage.ts";
import { newDirectory } from "../support/directories.ts";
import { Pinboard } from "../support/pinboard.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";
import { open, serve, submit } from "./scenarios/stage.ts";

/** Timers, attempts and idempotency keys on real servers. Without the leader's alarm, these tests would wait for ever. */

/** Notes when each timer was due, and when it fired. The command `many COUNT MS` sets timers with one deadline. */
class Punctual extends Pinboard {
  readonly fired: { readonly name: string; readonly index: number; readonly atUnixMs: number }[] = [];

  override apply(command: Uint8Array, context: CommandContext): Uint8Array {
    const [verb, count, delayMs] = Buffer.from(command).toString().split(" ");
    if (verb !== "many") return super.apply(command, context);
    const atUnixMs = context.atUnixMs + Number(delayMs);
    for (let number = 0; number < Number(count); number++) context.timers.set(`t${number}`, atUnixMs);
    return Buffer.from(String(atUnixMs));
  }

  override timerFired(name: string, context: ApplyContext): void {
    this.fired.push({ name, index: context.index, atUnixMs: context.atUnixMs });
    super.timerFired(name, context);
  }
}

const HOUR_MS = 3_600_000;
/** No entry comes for the end of a session while a test runs. */
const PATIENT = { sessionTimeoutMs: HOUR_MS };

/** Moves the wall clock of this process ahead, and lets servers follow so long a step. */
function skip(durationMs: number): void {
  const real = Date.now.bind(Date);
  const spy = vi.spyOn(Date, "now").mockImplementation(() => real() + durationMs);
  const { clockStepMaxMs } = limits;
  Object.assign(limits, { clockStepMaxMs: 2 * durationMs });
  onTestFinished(() => {
    spy.mockRestore();
    Object.assign(limits, { clockStepMaxMs });
  });
}

function keyed(client: Client, command: string, idempotencyKey: string): Promise<string> {
  return client.submit(Buffer.from(command), { idempotencyKey }).then((result) => Buffer.from(result).toString());
}

test("an idle server writes one entry for each deadline and one with its check, and none before it", async () => {
  const stateMachine = new Punctual();
  const server = await serve({ stateMachine, ...PATIENT });
  const client = await open(server.address);
  // The second timer is due long after the time in which an entry with a check would follow the first.
  await Promise.all([submit(client, `timer late ${HOUR_MS}`), submit(client, `timer never ${1e6 * HOUR_MS}`)]);
  const dueUnixMs = Number(await submit(client, `many 1 ${HOUR_MS - 1_500}`));
  // This entry has the check of the commands, so no other entry is owed.
  const { index: checked } = await server.upgrade();
  skip(dueUnixMs - Date.now() - 1_100);
  await until(() => stateMachine.fired.length === 2);
  const [first, second] = stateMachine.fired;
  expect(first?.atUnixMs).toBeGreaterThanOrEqual(dueUnixMs);
  expect([first?.name, second?.name]).toEqual(["t0", "late"]);
  expect(first?.index).toBe(checked + 1);
  // The second deadline's entry carries the first one's check if it follows soon.
  expect(second?.index).toBeLessThanOrEqual(checked + 3);
  await until(() => server.appliedIndex === (second?.index ?? 0) + 1);
});

test("more timers than one entry fires follow in the next entries, without a command", async () => {
  const stateMachine = new Punctual();
  const server = await serve({ stateMachine, ...PATIENT });
  await submit(await open(server.address), `many ${2.5 * limits.deadlinesPerEntryMax} 1`);
  await until(() => server.serviceStatus().timers === 0);
  expect(stateMachine.fired).toHaveLength(2.5 * limits.deadlinesPerEntryMax);
  expect(new Set(stateMachine.fired.map(({ index }) => index)).size).toBe(3);
});

test("a timer that came due while the server was down fires after the start, without any client", async () => {
  const directory = newDirectory();
  const first = await serve({ stateMachine: new Punctual(), engine: lmdbEngine({ directory }) });
  const client = await open(first.address);
  await submit(client, `timer a ${HOUR_MS}`);
  await client.close();
  await first.stop();
  skip(2 * HOUR_MS);
  const stateMachine = new Punctual();
  await serve({ stateMachine, engine: lmdbEngine({ directory }) });
  await until(() => stateMachine.fired.length > 0);
  expect(stateMachine.fired).toMatchObject([{ name: "a" }]);
});

test("a new leader fires the timer, and every member does so at the same entry", async () => {
  const log = new SharedLog("a");
  const machines = [new Punctual(), new Punctual()] as const;
  const a = await serve({ snapshotAtStop: false, stateMachine: machines[0], engine: log.member("a"), ...PATIENT });
  await serve({ memberId: "b", snapshotAtStop: false, stateMachine: machines[1], engine: log.member("b"), ...PATIENT });
  const client = await open(a.address);
  await submit(client, `timer a ${HOUR_MS}`);
  await client.close();
  await log.lead("b");
  skip(HOUR_MS);
  await until(() => machines.every(({ fired }) => fired.length > 0));
  expect(machines[0].fired).toHaveLength(1);
  expect(machines[0].fired).toEqual(machines[1].fired);
});

test("a timer fires once the store takes entries again", async () => {
  const engine = memoryEngine();
  let isFull = false;
  const reports: string[] = [];
  const full = () => Promise.reject(new UnavailableError("the disk is full"));
  const stateMachine = new Punctual();
  const server = await serve({
    stateMachine,
    engine: changed(engine, "propose", () => (isFull ? full : engine.propose.bind(engine))),
    onReport: ({ type }) => reports.push(type),
    ...PATIENT,
  });
  await submit(await open(server.address), `timer a ${HOUR_MS}`);
  await server.upgrade();
  isFull = true;
  skip(HOUR_MS);
  await until(() => reports.includes("commitFailed"));
  isFull = false;
  await until(() => stateMachine.fired.length === 1);
});

test("a worker gets more bytes of work at once than can wait on a connection", async () => {
  const server = await serve({ stateMachine: new Pinboard(), ...PATIENT });
  const client = await open(server.address);
  const count = (2 * limits.connectionQueueBytesMax) / 2 ** 20;
  for (let number = 0; number < count; number++) await submit(client, `job j${number} ${2 ** 20}`);
  let begun = 0;
  const job = async () => {
    begun += 1;
    await until(() => begun >= count);
    return new Uint8Array();
  };
  const worker = await connect({ members: { a: server.address }, jobs: { job }, jobConcurrency: count });
  onTestFinished(() => worker.close());
  await until(() => begun >= count && server.serviceStatus().work.length === 0);
  expect(server.serviceStatus().workFailed).toBe(0);
});

test("a key gives its first answer in other sessions, for as long as the server's option says", async () => {
  const server = await serve({ stateMachine: new Pinboard(), idempotencyKeptMs: 60 * 24 * HOUR_MS, ...PATIENT });
  const [one, other] = [await open(server.address), await open(server.address)];
  expect(await Promise.all([keyed(one, "set a 1", "k"), keyed(other, "set a 1", "k")])).toEqual(["1", "1"]);
  skip(59 * 24 * HOUR_MS);
  await expect(keyed(other, "set a 2", "k")).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
  vi.restoreAllMocks();
  skip(61 * 24 * HOUR_MS);
  expect(await keyed(other, "set a 2", "k")).toBe("2");
});

test.each([0, -1, 1.5, "1d"])("idempotencyKeptMs: %s is refused", async (value) => {
  await expect(serve({ idempotencyKeptMs: value as number })).rejects.toThrow(/^idempotencyKeptMs is /);
});
