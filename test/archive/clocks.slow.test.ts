import { readdirSync } from "node:fs";
import { limits } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { expiredChains, unneeded } from "../../runtime/operations/archive/history/retention.ts";
import type { HistoryTree } from "../../runtime/operations/archive/history/tree.ts";
import { chainOf } from "../../runtime/operations/archive/names.ts";
import { cleanup, serve } from "../support/admin-stage.ts";
import { desk } from "../support/desk.ts";
import { until } from "../support/until.ts";
import { at, chainNames, freshStage, restore, restored, saying, shiftClock, start, takeOver } from "./stage.ts";

const [HOUR, DAY] = [3_600_000, 86_400_000];
const iso = (unixMs: number) => new Date(unixMs).toJSON();
const chainCount = () => chainNames().length;

beforeEach(freshStage);

async function runs(...commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const { ship, stop } = await start("data");
    await ship(command);
    await stop();
  }
}

/** Waits until the leader has had some occasions to remove chains. */
async function someLooks(): Promise<void> {
  const looks = vi.spyOn(Archive.prototype, "pathsOf");
  cleanup(() => looks.mockRestore());
  await until(() => looks.mock.calls.length > 2);
  looks.mockClear();
}

/** A time after the last entry and before the next one. */
async function moment(): Promise<number> {
  const time = Date.now() + 1;
  await until(() => Date.now() > time);
  return time;
}

test("a clock that steps a month ahead removes no chain, and names none", async () => {
  Object.assign(limits, { archiveLookMs: 5, archiveClockDoubtMs: 1 });
  await runs("a", "b", "c");
  const { server, ship, stop } = await start("data");
  await ship("d");
  const move = shiftClock(30 * DAY);
  await until(() => server.status().timeAheadMs !== undefined);
  await someLooks();
  Object.assign(limits, { archiveChainMs: 20 });
  await until(() => chainCount() > 4);
  await stop();
  move(0);
  const chains = await new Archive(at("archive"), undefined).chains();
  expect(chains.at(-1)?.number).toBe(1);
  expect(chains.filter(({ beganAtUnixMs }) => beganAtUnixMs > Date.now() + HOUR)).toEqual([]);
});

test("starts with a clock that is a month ahead remove no chain, until that time has stood for a day", async () => {
  Object.assign(limits, { archiveLookMs: 5 });
  await runs("a", "b", "c");
  const move = shiftClock(30 * DAY);
  for (const [shiftMs, count] of [
    [30 * DAY, 4],
    [30 * DAY + HOUR, 5],
    [32 * DAY, 4],
  ] as const) {
    move(shiftMs);
    const { ship, stop } = await start("data");
    await ship("d");
    await someLooks();
    await stop();
    expect(chainCount()).toBe(count);
  }
});

describe("the chains that expire", () => {
  const expired = async (days: readonly number[], today: number, isSteady: boolean) => {
    const chains = days.map((day, at) => chainOf(at + 1, (20_000 + day) * DAY, "store", "writer")).reverse();
    const time = { unixMs: (20_000 + today) * DAY, isSteady };
    const found = await expiredChains(chains, time, { keepMs: 7 * DAY, doubtMs: DAY }, async () => true);
    return found.map(({ number }) => days[number - 1]);
  };
  const daily = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

  test.each([
    ["a steady leader", daily, 10.5, true, [1, 2]],
    ["a new leader", daily, 10.5, false, [1]],
    ["a start a month ahead", [...daily, 40], 40.5, false, [1, 2]],
    ["a chain of 1970", [1, 2, 3, 4, -20_000, 5, 6, 7, 8, 9, 10], 10.5, true, [1, 2]],
    ["a chain of next year", [1, 400, 2, 3, 4, 5, 6, 7, 8, 9, 10], 10.5, true, [1, 400, 2]],
  ])("with %s", async (_, days, today, isSteady, wanted) => {
    expect(await expired(days, today, isSteady)).toEqual(wanted);
  });
});

test("a chain that stays because its clock was ahead keeps the chains that it builds on", () => {
  const chains = [5, 4, 3, 2, 1].map((number) => chainOf(number, 0, "store", "writer"));
  const nodes = chains.map((chain) => ({ chain, origin: { base: chain.number === 4 ? chains[3]?.name : undefined } }));
  expect(unneeded({ nodes } as unknown as HistoryTree, chains.slice(2))).toEqual(chains.slice(4));
});

test("after a restore to the state before a wrong clock, times give the restored history", async () => {
  const first = await start("data");
  const { index } = await first.ship("a");
  await first.stop();
  const move = shiftClock(3 * DAY);
  await runs("wrong");
  move(0);
  await restore(at("archive"), "--data", at("new"), "--at", `${index}`);
  const { ship, stop } = await takeOver("new");
  await ship("b");
  const time = await moment();
  await stop();
  expect(await restored("--at", iso(time))).toBe("a,b");
});

test("after a start with a clock that was ahead, each time gives what the service had", async () => {
  await runs("a");
  const whileWrong = await moment();
  const move = shiftClock(2 * HOUR);
  const wrong = await start("data");
  const { index } = await wrong.ship("b");
  move(0);
  await wrong.server.setTime({ force: true });
  await wrong.ship("c");
  const afterRepair = await moment();
  await wrong.stop();
  const right = await start("data");
  await right.ship("d");
  const afterRestart = await moment();
  await right.ship("e");
  await right.stop();
  const amongWrong = await restore(at("archive"), "--check", "--at", iso(whileWrong + HOUR));
  expect(amongWrong).toEqual(saying(2, "whose clock was ahead, is of a later time"));
  // The times of the wrong entries come round again.
  move(3 * HOUR);
  const later = await moment();
  await runs("f");
  expect(await restored("--at", iso(afterRepair))).toBe("a,b,c");
  // Only the snapshot of that start is sure to fit its code.
  expect(await restore(at("archive"), "--check", "--at", iso(afterRepair))).toEqual(saying(0, " in 000002-"));
  expect(await restored("--at", iso(afterRestart))).toBe("a,b,c,d");
  expect(await restored("--at", iso(later))).toBe("a,b,c,d,e");
  expect(await restore(at("archive"), "--check", "--at", iso(whileWrong))).toEqual(saying(2, "whose clock was ahead"));
  expect(await restored("--at", String(index))).toBe("a,b");
  expect(await restore(at("archive"), "--verify")).toEqual(saying(0, "whose clock was ahead"));
});

test("a time after the end of the archive is refused, and the clock of the restoring machine does not count", async () => {
  await runs("a");
  const between = await moment();
  await runs("b");
  const blind = await start("data", { continuousBackup: undefined });
  await blind.stop();
  expect(await restore(at("archive"), "--data", at("new"), "--at", iso(await moment()))).toEqual(
    saying(2, "so it may lack changes before that time"),
  );
  expect(readdirSync(at(""))).not.toContain("new");
  shiftClock(-DAY);
  expect(await restored("--at", iso(between))).toBe("a");
});

test("the next chain of an idle service shows that nothing has happened", async () => {
  await runs("a");
  const idle = await moment();
  shiftClock(5_000);
  const options = { engine: lmdbEngine({ directory: at("data") }), continuousBackup: { to: at("archive") } };
  const { server } = await serve({}, { ...options, stateMachine: desk({ version: 1 }), onReport() {} });
  await until(() => server.status().continuousBackup?.ageMs === 0);
  await server.stop();
  expect(await restored("--at", iso(idle))).toBe("a");
});

test("a restore keeps the distance to a clock that the log has noted as ahead", async () => {
  const running = await start("data");
  await running.ship("a");
  shiftClock(30 * DAY);
  await until(() => running.server.status().timeAheadMs !== undefined);
  await running.ship("b");
  await running.stop();
  await restore(at("archive"), "--data", at("new"));
  const { server, stop } = await takeOver("new");
  expect(server.status().timeAheadMs).toBeLessThan(-29 * DAY);
  await stop();
});
