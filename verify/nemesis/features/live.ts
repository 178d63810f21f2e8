/**
 * A client with `consistentWatches` sends commands, and after each one reads its watches and a live list of the
 * journal.
 */
import * as hawser from "hawser/client";

import type { Feature } from "../feature.ts";

import { finding, now } from "../history.ts";
import { failureOf } from "../world.ts";

/** What the client showed when a command resolved. Watches that were stale or had no answer are left out. */
interface Observation {
  readonly at: number;
  /** The command's entry of the journal. */
  readonly own: number;
  /** The newest entry in each watch. */
  readonly newest: number[];
  /** The entries in the list, newest first. */
  readonly listed: number[];
}

export const live: Feature<{ readonly observations: Observation[] }> = {
  handlers: {
    queries: {
      Latest: (request, { tables }) => tables.journal.page(request, { reverse: true }),
    },
  },
  nothingSeen: () => ({ observations: [] }),

  async start(world, { observations }) {
    const client = await world.connect({ consistentWatches: true });
    const watches = (["Head", "Sum"] as const).map((type) => client.subscribe({ type }, () => {}));
    const list = hawser.subscribePages(client, { type: "Latest", limit: 10 }, () => {});
    world.caller(400, async () => {
      const [call, restores] = [world.newCall(undefined, { type: "Note" }), world.history.restores.length];
      const answer = await client.submit(call.command).catch((error) => void call.failures.push(failureOf(error)));
      if (answer === undefined) return;
      world.answered(call, answer);
      if (answer.type !== "Done" || restores !== world.history.restores.length) return;
      const listed = list.state.isStale ? [] : list.state.rows.map(({ seq }) => seq);
      const newest = watches.flatMap(({ state }) => (state.isStale ? [] : (state.data?.seq ?? [])));
      observations.push({ at: now(), own: answer.seq, newest: [...newest, ...listed.slice(0, 1)], listed });
      if (listed.length < 40) list.more();
    });
  },

  summary: ({ observations }) =>
    `live: ${observations.length} commands, ${observations.filter(({ newest }) => newest.length === 3).length} with all watches, up to ${Math.max(0, ...observations.map(({ listed }) => listed.length))} rows`,

  checks: {
    "own writes are shown": {
      find: ({ observations }) =>
        wrong(observations, ({ own, newest }) => newest.some((seq) => seq < own || seq !== newest[0])),
      corrupt: ({ observations }) => observations[0]!.newest.push(3),
    },
    "a live list has no gap or repetition": {
      find: ({ observations }) =>
        wrong(observations, ({ listed }) => listed.some((seq, at) => seq !== listed[0]! - at)),
      corrupt: ({ observations }) => observations[0]!.listed.push(1),
    },
  },

  example: (_, { observations }) => void observations.push({ at: 0, own: 1, newest: [2, 2], listed: [2, 1] }),
};

function wrong(observations: readonly Observation[], isWrong: (observation: Observation) => boolean) {
  return observations.filter(isWrong).map((observation) => finding(observation.at, "", observation));
}
