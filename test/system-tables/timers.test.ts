import { describe, expect, test } from "vitest";
import { nextOfCron } from "../../runtime/service/machine/system/cron.ts";
import { ownZones } from "../../runtime/shared/shell/zone-rules.ts";
import { begin, build, count, DAY_MS, mail, type Own, START, schemaOf } from "../support/club.ts";

const built = await build(schemaOf(1));
const NAME = '["tick",1]';

/** Writes a row with the time of each call, and with the time at which it was due. It throws while the row 0 exists. */
const noting: Own = {
  timers: {
    tick(_, { tables, atUnixMs, dueAtUnixMs }) {
      tables.counts.put(count(tables.counts.size + 1, { paid: atUnixMs - START, owed: dueAtUnixMs - START }));
      if (tables.counts.has(0)) throw new Error("not now");
    },
  },
};
const calls = (rows: readonly Record<string, unknown>[]) => rows.map(({ paid, owed }) => [paid, owed]);

describe("a timer that throws", () => {
  async function failing() {
    const club = await begin(built, noting);
    await club.run(({ tables, timers }) => [tables.counts.put(count(0)), timers.tick.set(1, START + 10)]);
    await club.machine.advance(10);
    return club;
  }

  test("stays with its error, is tried after growing pauses, and learns when it was due", async () => {
    const { machine, run, rows, timers } = await failing();
    const pauses: number[] = [];
    for (let tries = 0; tries < 11; tries++) {
      pauses.push((timers()[0]?.retryAtUnixMs ?? 0) - machine.nowUnixMs);
      await machine.advance(pauses.at(-1) ?? 0);
    }
    expect(pauses.map((ms) => ms / 1000)).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
    expect(timers()).toMatchObject([
      {
        name: NAME,
        kind: "tick",
        key: 1,
        state: "failed",
        dueAtUnixMs: START + 10,
        throws: 12,
        error: "Error: not now",
      },
    ]);
    expect(await run(({ timers }) => timers.tick.get(1))).toEqual({ dueAtUnixMs: START + 10, throws: 12 });
    await run(({ tables }) => tables.counts.delete(0));
    await machine.advance(300_000);
    expect([calls(rows("counts")), timers()]).toEqual([[[machine.nowUnixMs - START, 10]], []]);
  });

  test.each(["set", "cancel"])("is no failure after %s", async (call) => {
    const { run, timers } = await failing();
    await run(({ timers }) => (call === "set" ? timers.tick.set(1, START + DAY_MS) : timers.tick.cancel(1)));
    expect(timers().map(({ state }) => state)).toEqual(call === "set" ? ["waiting"] : []);
  });

  test("fires at once when an operator retries it, and never when it is dropped", async () => {
    const { machine, operator, timers } = await failing();
    expect([await operator.retry({ name: NAME }), await operator.retry({ name: '["tick",2]' })]).toEqual([true, false]);
    await machine.advance(1);
    expect(timers()).toMatchObject([{ throws: 2 }]);
    expect(await operator.drop({ name: NAME })).toBe(true);
    expect([timers(), machine.figures.timers]).toEqual([[], 0]);
  });

  test("is kept although the tables and the timers are full", async () => {
    const { machine, run, rows, timers } = await begin(built, noting, {
      limits: { tablesBytesMax: 100, timersBytesMax: 150 },
    });
    await run(({ tables, timers }) => [tables.counts.put(count(7)), timers.tick.set(1, START + 1)]);
    await machine.advance(1);
    expect(timers()[0]?.error).toContain("the tables are full");
    await run(({ tables }) => tables.counts.delete(7));
    await machine.advance(1_000);
    expect(calls(rows("counts"))).toEqual([[1_001, 1]]);
  });
});

test("timers that find the queue of work full are slowed, not lost", async () => {
  const own: Own = { timers: { tick: (n, { work }) => work.add(mail(n)) } };
  const { machine, run, drain } = await begin(built, own, { limits: { workPendingMax: 3 } });
  await run(({ timers }) => [1, 2, 3, 4, 5].map((n) => timers.tick.set(n, 0)));
  await machine.advance(1);
  const first = await drain();
  await machine.advance(1_000);
  expect([...first, "pause", ...(await drain())]).toEqual(["1", "2", "3", "pause", "4", "5"]);
});

test("many failed timers get longer pauses, so that they are tried at 4,000 a second", async () => {
  const { machine, run, timers } = await begin(built, { timers: { tick: () => JSON.parse("{") } }, { twin: false });
  await run(({ timers }) => Array.from({ length: 6_000 }, (_, key) => timers.tick.set(key, 0)));
  await machine.advance(1);
  const pauses = timers().map(({ retryAtUnixMs = 0 }) => retryAtUnixMs - machine.nowUnixMs);
  expect([pauses.length, Math.min(...pauses), Math.max(...pauses)]).toEqual([6_000, 1_000, 1_500]);
});

test("the events of a session are kept, and keep their order", async () => {
  const note =
    (id: number): NonNullable<Own["sessionCreated"]> =>
    (session, { tables }) => {
      if (session.user !== "bob") return;
      if (id === 1 && tables.counts.has(0)) throw new Error("not now");
      tables.counts.put(count(id, { paid: tables.counts.size }));
    };
  const own: Own = { sessionCreated: note(1), sessionEnded: (session, _, context) => note(2)(session, context) };
  const { machine, run, rows, timers } = await begin(built, own);
  await run(({ tables }) => tables.counts.put(count(0)));
  await (await machine.session({ user: "bob" })).close();
  expect([timers().map(({ kind }) => kind), rows("counts").length]).toEqual([["sessionCreated"], 1]);
  await run(({ tables }) => tables.counts.delete(0));
  await machine.advance(1_000);
  expect([timers(), rows("counts")]).toMatchObject([[], [count(1), count(2, { paid: 1 })]]);
});

describe("a timer that repeats", () => {
  test("keeps its distances when it fires late, and missed times count as one", async () => {
    const { machine, run, rows } = await begin(built, noting);
    await run(({ timers, tables }) => [timers.tick.repeat(1, { everyMs: 400 }), tables.counts.put(count(0))]);
    await machine.advance(500);
    await run(({ timers, tables }) => [timers.tick.repeat(1, { everyMs: 400 }), tables.counts.delete(0)]);
    await machine.advance(1_500);
    expect(calls(rows("counts")).join(" ")).toBe("1400,400 1600,1600 2000,2000");
  });

  test("ends by its own handler, and goes on after a drop", async () => {
    const own: Own = {
      timers: {
        tick(_, { timers, dueAtUnixMs }) {
          if (dueAtUnixMs === START + 5) throw new Error("once");
          timers.tick.cancel(1);
        },
      },
    };
    const { machine, run, operator, timers } = await begin(built, own);
    await run(({ timers }) => timers.tick.repeat(1, { everyMs: 100, firstAtUnixMs: START + 5 }));
    await machine.advance(5);
    await operator.drop({ name: NAME });
    expect(timers()).toMatchObject([{ state: "waiting", dueAtUnixMs: START + 105, repeats: { everyMs: 100 } }]);
    await machine.advance(100);
    expect(timers()).toEqual([]);
  });

  test("follows the clock of its zone, whose rules come through the log", async () => {
    const { machine, run, rows } = await begin(built, noting, { nowUnixMs: Date.UTC(2030, 2, 29, 12) });
    await run(({ timers }) => timers.tick.repeat(1, { cron: "30 2 * * *", zone: "Europe/Berlin" }));
    await machine.advance(3 * DAY_MS);
    const times = rows("counts").map(({ paid }) => new Date(START + Number(paid)).toISOString().slice(5, 16));
    expect(times).toEqual(["03-30T01:30", "03-31T01:00", "04-01T00:30"]);
  });

  test("is listed as failed while nobody knows its zone", async () => {
    const { machine, run, timers } = await begin(built, noting);
    await run(({ timers }) => timers.tick.repeat(1, { cron: "@daily", zone: "Europe/Berln" }));
    await machine.advance(4_000);
    expect(timers()).toMatchObject([
      { throws: 3, error: "Error: the leader does not know the time zone europe/berln" },
    ]);
  });

  test.each([
    [{ cron: "61 * * * *" }, "is no cron expression"],
    [{ cron: "2031-01-01T00:00:00" }, "is no cron expression"],
    [{ cron: "0 0 30 2 *" }, "never fires"],
    [{ cron: "@daily", zone: "../etc" }, "must be the name of a time zone"],
    [{ cron: "@daily", everyMs: 5 }, 'there is no option "everyMs"'],
    [{ everyMs: 0 }, "everyMs is 0"],
  ])("refuses %j", async (repetition, text) => {
    const { run, timers } = await begin(built, {}, { twin: false });
    await expect(run(({ timers }) => timers.tick.repeat(1, repetition))).rejects.toThrow(text);
    expect(timers()).toEqual([]);
  });
});

test.each([
  ["30 2 * * *", "Europe/Berlin", "2027-10-30T12:00", "10-31T00:30 11-01T01:30 11-02T01:30"],
  ["*/30 * * * *", "Europe/Berlin", "2027-10-31T00:10", "10-31T00:30 10-31T01:00 10-31T01:30"],
  ["*/30 * * * *", "Europe/Berlin", "2027-03-28T00:10", "03-28T00:30 03-28T01:00 03-28T01:30"],
  ["15,45 2 * * *", "Europe/Berlin", "2027-03-27T12:00", "03-28T01:00 03-29T00:15 03-29T00:45"],
  ["0 0 * * *", "America/Santiago", "2027-09-04T12:00", "09-05T04:00 09-06T03:00 09-07T03:00"],
  ["0 9 L * *", "Asia/Kathmandu", "2028-01-01T00:00", "01-31T03:15 02-29T03:15 03-31T03:15"],
])("%s in %s after %s", (cron, zone, after, expected) => {
  let at = Date.parse(`${after}Z`);
  const periods = ownZones.rulesOf(zone, at)?.periods;
  const times = [1, 2, 3].map(() => {
    at = nextOfCron(cron, periods, at) as number;
    return new Date(at).toISOString().slice(5, 16);
  });
  expect(times.join(" ")).toBe(expected);
});
