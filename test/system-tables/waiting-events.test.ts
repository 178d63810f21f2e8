import type { Passes } from "hawser/service";
import { describe, expect, test } from "vitest";
import { begin, build, type Context, count, mail, type Own, START, schemaOf, type Types } from "../support/club.ts";
import { beginUpgrade } from "../support/older-versions.ts";
import { jobId } from "./job-ids.ts";

type Step = NonNullable<Passes<Types>["users"]>;

const built = await build(schemaOf(2));
const MIGRATING = "is being migrated: try again later";

/**
 * Five users become people, two in each entry. The migration stalls in its second batch until `finish` is called. Handlers `note`
 * their calls in the closed table, so the notes are those of calls that have taken effect.
 */
async function stalled(own: Own = {}, prepare: (context: Context) => unknown = () => {}) {
  let fixedAt = Number.POSITIVE_INFINITY;
  const users: Step = (row, { tables, atUnixMs }) => {
    if (atUnixMs > START && atUnixMs < fixedAt) throw new Error("not now");
    tables.people.put(row);
  };
  const handlers: Own = {
    migrations: { 2: { up: { users } } },
    timers: { tick: (key, context) => note(context, `tick ${key} ${context.dueAtUnixMs - START}`) },
    work: {
      Mail: {
        attemptsMax: 1,
        done: ({ to }, _, context) => note(context, `done ${to}`),
        failed: ({ to }, _, context) => note(context, `failed ${to}`),
      },
    },
    ...own,
  };
  const club = await begin(built, handlers, { hasBatches: true, limits: { rowsRewrittenPerEntryMax: 2 } });
  const { machine, operator, run, rows } = club;
  await run((context) => [
    [0, 1, 2, 3, 4].map((id) => context.tables.users.put({ id, mail: `${id}` })),
    prepare(context),
  ]);
  await beginUpgrade(machine, 2);
  await machine.advance(1);
  const notes = () =>
    rows("people")
      .filter(({ id }) => Number(id) >= 5)
      .toSorted((a, b) => Number(a["id"]) - Number(b["id"]))
      .map((row) => String(row["mail"]).replace(/^\d+ /, ""));
  /** Lets the migration go on, and sends a command after each of its entries until one is applied. */
  async function finish(): Promise<string[]> {
    fixedAt = machine.nowUnixMs + 1;
    await operator.retry({ name: "rewrite rows" });
    for (;;) {
      await machine.advance(1);
      try {
        await run((context) => note(context, "command"));
        return notes();
      } catch (error) {
        expect(String(error)).toContain(MIGRATING);
      }
    }
  }
  return { ...club, finish };
}

function note({ tables }: Pick<Context, "tables">, text: string): void {
  const id = tables.people.size;
  tables.people.put({ id, mail: `${id} ${text}` });
}

test("timers and job results that meet a closed table run in their order, before any command uses it", async () => {
  const { machine, take, finish } = await stalled({}, ({ timers, work }) => {
    for (const [key, ms] of [30, 10, 20].entries()) timers.tick.set(key, START + 1_000 * ms);
    for (let job = 1; job <= 11; job++) work.add(mail(job), { timeoutMs: 60_000 });
  });
  const attempts = [];
  for (let job = 1; job <= 11; job++) attempts.push(await take());
  await machine.advance(15_000);
  for (const job of [9, 11, 10]) await attempts[job - 1]?.done({ type: "Sent" });
  await machine.advance(10_000);
  await attempts[0]?.fail("declined");
  await machine.advance(10_000);
  expect(await finish()).toEqual([
    "tick 1 10000",
    "done 9",
    "done 11",
    "done 10",
    "tick 2 20000",
    "failed 1",
    "tick 0 30000",
    "command",
  ]);
});

describe("what waits", () => {
  async function waiting() {
    const club = await stalled({}, ({ timers, work }) => [timers.tick.set(1, START + 5), work.add(mail("ann"))]);
    await club.machine.advance(10);
    await (await club.take())?.done({ type: "Sent" });
    return club;
  }

  test("is not listed as failed, and cannot be dropped", async () => {
    const { operator, jobs, timers, finish } = await waiting();
    expect(jobs()).toMatchObject([
      { workId: jobId(1), state: "running", waitsForMigration: true, result: { type: "Sent" } },
    ]);
    expect(timers()).toMatchObject([
      { kind: "migration", state: "failed" },
      { key: 1, state: "waiting", waitsForMigration: true, dueAtUnixMs: START + 5 },
    ]);
    for (const action of ["drop", "retry"] as const)
      for (const one of [{ workId: jobId(1) }, { name: '["tick",1]' }]) expect(await operator[action](one)).toBe(false);
    expect(await finish()).toEqual(["tick 1 5", "done ann", "command"]);
  });

  test("ends if an operator cancels it by its name", async () => {
    const { operator, finish } = await waiting();
    for (const one of [{ workId: jobId(1) }, { name: '["tick",1]' }]) expect(await operator.cancel(one)).toBe(true);
    expect(await finish()).toEqual(["command"]);
  });

  test("is closed to commands, while other timers, jobs and tables are open", async () => {
    const { run, finish } = await waiting();
    const uses: ((context: Context) => unknown)[] = [
      ({ work }) => work.cancel(jobId(1)),
      ({ work }) => work.retry(jobId(1)),
      ({ timers }) => timers.tick.get(1),
      ({ timers }) => timers.tick.cancel(1),
      ({ timers }) => timers.tick.set(1, START + 9_000),
      ({ timers }) => timers.tick.repeat(1, { everyMs: 9_000 }),
    ];
    for (const use of uses) await expect(run(use)).rejects.toThrow(MIGRATING);
    await run(({ timers, work, tables }) => [
      timers.tick.set(2, START + 9_000),
      work.cancel(work.add(mail("bob"))),
      tables.counts.put(count(1)),
    ]);
    expect(await finish()).toEqual(["tick 1 5", "done ann", "command"]);
  });
});

test("a waiting handler can cancel a later timer, but not a job whose result was accepted", async () => {
  const tick: NonNullable<Own["timers"]>["tick"] = (key, context) =>
    note(context, `tick ${key} ${context.timers.tick.cancel(2)} ${context.work.cancel(jobId(1))}`);
  const { machine, take, finish } = await stalled(
    { timers: { tick: (key, context) => [context.tables.people.size, tick(key, context)] } },
    ({ timers, work }) => [timers.tick.set(1, START + 5), timers.tick.set(2, START + 6), work.add(mail("ann"))],
  );
  await machine.advance(10);
  await (await take())?.done({ type: "Sent" });
  expect(await finish()).toEqual(["tick 1 true false", "done ann", "command"]);
});

test("a waiting handler that throws is a failure of its own, and the others keep their jobs", async () => {
  const tick: NonNullable<Own["timers"]>["tick"] = (key, context) => {
    note(context, `tick ${key}`);
    context.work.add(mail(key));
    if (key === 2) throw new Error("a bug");
  };
  const { machine, jobs, timers, finish } = await stalled({ timers: { tick } }, ({ timers }) =>
    [1, 2, 3].map((key) => timers.tick.set(key, START + 5)),
  );
  await machine.advance(10);
  expect(await finish()).toEqual(["tick 1", "tick 3", "command"]);
  expect(jobs().map(({ piece }) => piece)).toMatchObject([{ to: "1" }, { to: "3" }]);
  expect(timers()).toMatchObject([{ key: 2, state: "failed", throws: 1, dueAtUnixMs: START + 5 }]);
});

test("a failed handler whose retry waits runs once, even if an operator retries it too", async () => {
  const own: Own = {
    work: {
      Mail: {
        done({ to }, _, context) {
          if (context.atUnixMs < START + 500) throw new Error("not yet");
          note(context, `done ${to}`);
        },
      },
    },
  };
  const { machine, operator, take, finish } = await stalled(own, ({ work }) => work.add(mail("ann")));
  await (await take())?.done({ type: "Sent" });
  await machine.advance(2_000);
  expect(await operator.retry({ workId: jobId(1) })).toBe(true);
  expect(await finish()).toEqual(["done ann", "command"]);
});

test("a repeating timer waits once, and keeps its grid", async () => {
  const { machine, timers, finish } = await stalled({}, ({ timers }) => timers.tick.repeat(1, { everyMs: 1_000 }));
  await machine.advance(4_500);
  expect(await finish()).toEqual(["tick 1 1000", "command"]);
  expect(timers()).toMatchObject([{ key: 1, dueAtUnixMs: START + 5_000 }]);
});

test("the end of a session waits behind its beginning", async () => {
  const own: Own = {
    sessionCreated: ({ user }, context) => user === "bob" && note(context, "created"),
    sessionEnded: (_, __, { tables }) => tables.counts.put(count(tables.counts.size)),
  };
  const { machine, rows, finish } = await stalled(own);
  await (await machine.session({ user: "bob" })).close();
  expect(rows("counts")).toEqual([]);
  expect([await finish(), rows("counts").length]).toEqual([["created", "command"], 1]);
});

test("a handler that catches the error of a closed table gives no answer from it", async () => {
  const caught = (context: Pick<Context, "tables">, text: string) => {
    try {
      note(context, text);
    } catch {
      context.tables.counts.put(count(1));
    }
  };
  const { machine, run, rows, finish } = await stalled(
    { timers: { tick: (_, context) => caught(context, "tick") } },
    ({ timers }) => timers.tick.set(1, START + 5),
  );
  await machine.advance(10);
  await expect(run((context) => caught(context, "early"))).rejects.toThrow(MIGRATING);
  expect([await finish(), rows("counts")]).toEqual([["tick", "command"], []]);
});
