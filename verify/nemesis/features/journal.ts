/** Copies the service's journal into the history while the run goes on, and deletes it there, so that the state stays small. */
import type { Feature } from "../feature.ts";
import { type Finding, finding, now, pairs } from "../history.ts";
import { failureOf, type World, type WorldClient } from "../world.ts";

interface Seen {
  /** Entries that were different, or gone, when they were read again. */
  readonly rewritten: Finding[];
  /** The time of the last query that reached the end of the journal. */
  readToTheEndAt: number;
}

export const journal: Feature<Seen> = {
  handlers: {
    commands: {
      Trim({ seq, id }, { tables: { journal } }) {
        // After a restore this position may hold another entry, and the nemesis has not read the entries before that.
        const isDone = journal.get(seq)?.id === id;
        if (isDone) for (const entry of journal.range({ before: [seq] })) journal.delete(entry.seq);
        return { type: "Written", isDone };
      },
    },
    queries: {
      Journal: ({ seq }, { tables }) => ({ type: "Page", entries: tables.journal.range({ from: [seq], limit: PAGE }) }),
    },
  },
  nothingSeen: () => ({ rewritten: [], readToTheEndAt: 0 }),

  async start(world, seen) {
    const client = await world.connect();
    world.background(600, () => readPage(world, client, seen).catch(failureOf));
  },

  async settle({ testbed }, seen) {
    const from = now();
    await testbed.until("the journal is read", () => seen.readToTheEndAt > from);
  },

  summary: (_, { journal }) => `journal: ${journal.length} calls of handlers`,

  checks: {
    "what was read stays": {
      find: ({ rewritten }) => rewritten,
      corrupt: ({ rewritten }) => rewritten.push(finding(0, "another entry")),
    },
    "ids grow": {
      *find(_, { journal }) {
        for (const [before, entry] of pairs(journal)) {
          if (entry.seq !== before.seq + 1 || entry.id <= before.id || entry.index < before.index)
            yield finding(entry.readAt, "", before, entry);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[1]!, { id: 1 }),
    },
    "time never goes back": {
      *find(_, { journal, events }) {
        // A move restores a backup file. That resets the service's time if it was ahead of the clock.
        const moves = events.filter(({ name }) => name === "move-store");
        for (const [before, entry] of pairs(journal)) {
          const isMoved = moves.some(({ from, to }) => from < entry.readAt && before.atUnixMs < to + STEP_MS_MAX);
          if (entry.atUnixMs < before.atUnixMs && !isMoved) yield finding(entry.readAt, "", before, entry);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[1]!, { atUnixMs: 1 }),
    },
    "time follows no large step": {
      find: (_, { journal }) =>
        journal.flatMap((entry) => (entry.atUnixMs > entry.readAt + 600_000 ? [finding(entry.readAt, "", entry)] : [])),
      corrupt: (_, { journal }) => Object.assign(journal[1]!, { atUnixMs: 3_600_000 }),
    },
  },

  example(example) {
    example.command({ type: "Note" });
    example.command({ type: "Note" });
  },
};

/** Reads the next page of the journal. It starts at the last known entry, to detect whether the past has changed. */
async function readPage({ history, random }: World, client: WorldClient, seen: Seen): Promise<void> {
  const [last, epoch, askedAt] = [history.journal.at(-1), history.restores.length, now()];
  const { entries } = await client.query({ type: "Journal", seq: last?.seq ?? 0 });
  if (epoch !== history.restores.length) return;
  if (last !== undefined && entries[0]?.id !== last.id) seen.rewritten.push(finding(now(), "", last, entries[0]));
  for (const entry of entries.slice(last === undefined ? 0 : 1)) history.journal.push({ ...entry, readAt: now() });
  if (entries.length < PAGE) seen.readToTheEndAt = askedAt;
  // Trims only while there are new entries, because an idle service must stay idle.
  if (last !== undefined && entries.length > 5 && random.oneIn(5))
    await client.submit({ type: "Trim", seq: last.seq, id: last.id });
}

const PAGE = 2_000;
const STEP_MS_MAX = 10_000;
