/** Queries and watches, by hawser's client and over HTTP at each server. They read the end of the journal, and accounts. */

import type { Feature } from "../feature.ts";
import type { Seen as Answer } from "../generated/world/messages.ts";
import { type Finding, finding, now } from "../history.ts";
import type { Server } from "../server.ts";
import { local, tokenOf } from "../testbed.ts";
import { failureOf, meansTryAgain, type World } from "../world.ts";
import { BUSY, WHOLE_SUMS } from "./accounts.ts";

interface Read {
  readonly at: number;
  readonly reader: string;
  readonly isWatch: boolean;
  /**
   * The oldest entry allowed in the answer: the newest that anybody had seen before the call, or that the watch gave.
   */
  readonly atLeast: number;
  seq: number;
  /** 0 for a query that reads no accounts. */
  sum: number;
}

interface Seen {
  readonly reads: Read[];
  readonly errors: Finding[];
  /** The newest entry that each watcher has got. */
  readonly watched: Record<string, number>;
  /** The newest entry when the last call had ended. */
  finalSeq: number;
}

export const reads: Feature<Seen> = {
  handlers: {
    queries: {
      Head: (_, { tables }) => ({ type: "Seen", seq: tables.journal.range(LAST)[0]?.seq ?? 0, sum: 0 }),
      Sum(_, { tables: { journal, accounts } }) {
        const sum = BUSY.reduce((total, id) => total + accounts.get(id)!.amount, 0);
        return { type: "Seen", seq: journal.range(LAST)[0]?.seq ?? 0, sum };
      },
    },
  },
  nothingSeen: () => ({ reads: [], errors: [], watched: {}, finalSeq: 0 }),

  async start(world, seen) {
    const client = await world.connect();
    world.caller(300, async () => {
      const got = reader(world, seen, "client", false);
      await client.query({ type: "Sum" }).then(got, failureOf);
    });
    world.background(0, async () => {
      const got = reader(world, seen, "client", true);
      for await (const answer of client.watch({ type: "Sum" })) got(answer);
    });
    for (const server of world.testbed.servers) {
      for (const type of ["Head", "Sum"]) {
        world.caller(300, async () => {
          const got = reader(world, seen, server.name, false);
          const { status, body } = await world.post<Answer>(server, "ann", `/queries/${type}`);
          if (status === 200) got(body);
          else if (!meansTryAgain(status)) seen.errors.push(finding(now(), `${type} at ${server.name}:`, body));
        });
      }
      // The stream ends whenever its server does.
      world.background(600, () => watchOverHttp(world, server, reader(world, seen, server.name, true)).catch(() => {}));
    }
  },

  async settle(world, seen) {
    await world.send({ type: "Note" });
    seen.finalSeq = world.newestSeq;
    const haveCaughtUp = () => Object.values(seen.watched).every((seq) => seq >= seen.finalSeq);
    // A timeout is ignored here, because the check reports the watchers that stay behind.
    await world.testbed.until("watchers have caught up", haveCaughtUp).catch(() => {});
  },

  summary: ({ reads }) =>
    `reads: ${reads.length}, of which ${reads.filter(({ isWatch }) => isWatch).length} by watches`,

  checks: {
    "queries are fresh": {
      find: (seen) => wrongReads(seen, ({ isWatch, seq, atLeast }) => !isWatch && seq < atLeast),
      corrupt: ({ reads }) => Object.assign(reads[0]!, { seq: 1 }),
    },
    "watches never go back": {
      find: (seen) => wrongReads(seen, ({ isWatch, seq, atLeast }) => isWatch && seq < atLeast),
      corrupt: ({ reads }) => Object.assign(reads[1]!, { seq: 1 }),
    },
    "watches catch up": {
      find: ({ watched, finalSeq }) =>
        Object.entries(watched).flatMap(([name, seq]) => (seq < finalSeq ? [finding(now(), name, seq, finalSeq)] : [])),
      corrupt: ({ watched }) => Object.assign(watched, { b: 1 }),
    },
    "nobody sees half a migration": {
      find: (seen) => wrongReads(seen, ({ sum }) => sum !== 0 && !WHOLE_SUMS.includes(sum)),
      corrupt: ({ reads }) => Object.assign(reads[0]!, { sum: 404_000 }),
    },
    "a good query is answered, or may be repeated": {
      find: ({ errors }) => errors,
      corrupt: ({ errors }) => errors.push(finding(0, "status 409")),
    },
  },

  example(_, seen) {
    for (const isWatch of [false, true])
      seen.reads.push({ at: 0, reader: "b", isWatch, atLeast: 2, seq: 2, sum: 8_000 });
    Object.assign(seen, { finalSeq: 2, watched: { b: 2 } });
  },
};

/** Returns a function that records the answers to a query or watch. Call `reader` before the request is sent. */
function reader(world: World, seen: Seen, name: string, isWatch: boolean): (answer: Answer) => void {
  let [atLeast, epoch] = [world.newestSeq, world.history.restores.length];
  if (isWatch) seen.watched[name] ??= 0;
  return ({ seq, sum }) => {
    if (epoch !== world.history.restores.length) [atLeast, epoch] = [0, world.history.restores.length];
    seen.reads.push({ at: now(), reader: name, isWatch, atLeast, seq, sum });
    if (isWatch) seen.watched[name] = seq;
    atLeast = seq;
    world.newestSeq = Math.max(world.newestSeq, seq);
  };
}

async function watchOverHttp({ signal }: World, { links }: Server, got: (answer: Answer) => void): Promise<void> {
  const headers = { authorization: `Bearer ${tokenOf("ann")}` };
  const { body } = await fetch(`${local(links.http.port)}/watch/Sum`, { headers, signal: AbortSignal.any([signal]) });
  let rest = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (/^data: .*"Seen"/.test(line)) got(JSON.parse(line.slice("data: ".length)));
  }
}

function wrongReads({ reads }: Seen, isWrong: (read: Read) => boolean): readonly Finding[] {
  return reads.filter(isWrong).map((read) => finding(read.at, "", read));
}

const LAST = { reverse: true, limit: 1 };
