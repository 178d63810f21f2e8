/** Timers that fire once or are cancelled, half of which read a table that migrates, and timers that repeat. */
import { swapEntries } from "../example.ts";
import { type Feature, record } from "../feature.ts";
import { applied, entriesOf, finding, groupBy, type History, type JournalEntry, mustWait, pairs } from "../history.ts";

const TICKS = { Tick: { everyMs: 700 }, CronTick: { cron: "*/2 * * * * *", zone: "Europe/Berlin" } } as const;

export const timers: Feature = {
  handlers: {
    commands: {
      Arm({ op, afterMs, readsAccounts }, context) {
        context.timers[readsAccounts ? "reading" : "plain"].set(op, context.atUnixMs + afterMs);
        return record(context, "Arm", op, context.atUnixMs + afterMs);
      },
      Disarm: ({ op, armed, readsAccounts }, context) =>
        record(context, "Disarm", op, Number(context.timers[readsAccounts ? "reading" : "plain"].cancel(armed))),
      Repeat({ op, isOn }, context) {
        for (const [name, rule] of Object.entries(TICKS)) {
          if (isOn) context.timers.tick.repeat(name, rule);
          else context.timers.tick.cancel(name);
        }
        return record(context, "Repeat", op);
      },
    },
    timers: {
      plain: (op, context) => record(context, "Fired", op, context.dueAtUnixMs),
      reading(op, context) {
        // Writes the journal first, so that there is something to undo if the table is closed.
        record(context, "Fired", op, context.dueAtUnixMs);
        context.tables.accounts.get(0);
      },
      tick: (name, context) => record(context, name, 0, context.dueAtUnixMs),
    },
  },
  nothingSeen: () => undefined,

  async start(world) {
    const { random, history } = world;
    await world.send({ type: "Repeat", isOn: true });
    const arm = () =>
      ({ type: "Arm", afterMs: random.wholeBetween(1, 3_000), readsAccounts: random.oneIn(2) }) as const;
    world.workload.push(arm, arm, () => {
      const command = random.pickIfAny(
        history.calls.slice(-60).filter((call) => call?.command.type === "Arm"),
      )?.command;
      return command?.type === "Arm"
        ? { type: "Disarm", armed: command.op, readsAccounts: command.readsAccounts }
        : arm();
    });
  },

  /** The last timer must fire in an idle service, after a kill of the leader. */
  async settle(world) {
    const { testbed } = world;
    await world.send({ type: "Repeat", isOn: false });
    await world.send({ type: "Arm", afterMs: 4_000, readsAccounts: false });
    await (await testbed.leader()).end("SIGKILL");
    await testbed.recover();
    await testbed.until("all timers have fired", async () => (await testbed.list("/api/timers.jsonl")).length === 0);
  },

  summary: (_, history) =>
    `timers: ${entriesOf(history, "Fired").length} have fired, and ${entriesOf(history, ...Object.keys(TICKS)).length} ticks`,

  checks: {
    "a timer fires once": {
      find: (_, history) =>
        armed(history).flatMap(({ arm, ends }) => (ends.length === 1 ? [] : [finding(arm.n, "", arm, ends)])),
      corrupt: (_, { journal }) => journal.push({ ...journal[4]!, seq: 9 }),
    },
    "a timer never fires early": {
      *find(_, history) {
        for (const { arm, ends } of armed(history)) {
          for (const end of ends)
            if (end.kind === "Fired" && (end.atUnixMs < arm.n || end.n !== arm.n)) yield finding(arm.n, "", arm, end);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[3]!, { atUnixMs: 1_034 }),
    },
    "no command overtakes a timer that is due": {
      *find(_, history) {
        for (const { arm, ends, readsAccounts } of armed(history)) {
          const [end] = ends;
          // The timer's end may also be a cancel.
          const overtaker = history.journal
            .slice(arm.seq, end?.seq ?? 0)
            .find(
              (entry) =>
                entry.atUnixMs > arm.n &&
                (entry === end ? end.kind === "Disarm" : mustWait(history, entry, readsAccounts)),
            );
          if (overtaker !== undefined) yield finding(arm.n, "", arm, overtaker, end);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[2]!, { atUnixMs: 1_039 }),
    },
    "timers fire in their order": {
      *find(_, history) {
        const fired = armed(history).flatMap(({ ends: [end], ...timer }) =>
          end?.kind === "Fired" ? [{ ...timer, end }] : [],
        );
        // The check compares timers within each group, because a timer that reads no closed table may overtake one that waits.
        for (const group of groupBy(fired, ({ readsAccounts }) => readsAccounts).values()) {
          for (const [first, second] of pairs(group.toSorted((one, other) => one.end.seq - other.end.seq)))
            if (first.arm.n > second.arm.n && second.arm.seq < first.end.seq)
              yield finding(second.arm.n, "", first, second);
        }
      },
      corrupt: (_, history) => swapEntries(history, 4, 5),
    },
    "a repeating timer keeps its times, and never stops": {
      *find(_, history) {
        const stop = applied(history, "Repeat").find(({ command }) => !command.isOn)?.entry;
        for (const [kind, stepMs] of Object.entries({ Tick: TICKS.Tick.everyMs, CronTick: 2_000 })) {
          const ticks = entriesOf(history, kind);
          // Missed times count as one, so each tick is due at the first scheduled time after the previous tick fired.
          for (const [before, tick] of pairs(ticks)) {
            const isNext = tick.n > before.atUnixMs && tick.n <= before.atUnixMs + stepMs;
            if (!isNext || tick.atUnixMs < tick.n || (tick.n - before.n) % stepMs !== 0)
              yield finding(tick.n, "", before, tick);
          }
          if (stop !== undefined && (ticks.at(-1)?.atUnixMs ?? 0) + stepMs < stop.atUnixMs)
            yield finding(stop.readAt, `${kind} has stopped`, ticks.at(-1));
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[6]!, { n: 1_500 }),
    },
  },

  example(example) {
    example.command({ type: "Arm", afterMs: 25, readsAccounts: true }, 1_035);
    example.command({ type: "Arm", afterMs: 18, readsAccounts: true }, 1_038);
    example.command({ type: "Transfer", payer: 0, payee: 1, units: 1 });
    example.entry("Fired", 1, 1_035);
    example.entry("Fired", 2, 1_038);
    example.entry("Tick", 0, 1_060);
    example.now += 700;
    example.entry("Tick", 0, 1_760);
  },
};

/** Each timer that was set, with the entries that ended it. `arm.n` is the time at which it is due. */
function armed(history: History): readonly { arm: JournalEntry; ends: JournalEntry[]; readsAccounts: boolean }[] {
  const cancels = applied(history, "Disarm").filter(({ entry }) => entry.n === 1);
  const cancelled = groupBy(cancels, ({ command }) => command.armed);
  const fired = groupBy(entriesOf(history, "Fired"), ({ op }) => op);
  return applied(history, "Arm").map(({ entry: arm, command: { op, readsAccounts } }) => {
    const ends = [...(fired.get(op) ?? []), ...(cancelled.get(op) ?? []).map(({ entry }) => entry)];
    return { arm, ends, readsAccounts };
  });
}
