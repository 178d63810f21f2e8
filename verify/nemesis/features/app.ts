/** Workers and routes within the servers: a route adds a job, which sends a command. Both use the app's client and keys. */
import { setTimeout as delay } from "node:timers/promises";
import { type Feature, record } from "../feature.ts";
import type { AppOptions } from "../generated/world/server.ts";
import { entriesOf, finding, groupBy } from "../history.ts";

export const appOptions: AppOptions = {
  runAs: { role: "app" },
  routes: {
    async "public POST /hooks/event"(request, { client }) {
      const { op } = (await request.json()) as { op: number };
      return Response.json(await client.hook({ op }, { idempotencyKey: `hook-${op}` }));
    },
  },
  jobs: {
    async Relay({ hook }, { client, workKey, signal }) {
      await client.relayed({ hook }, { idempotencyKey: workKey, signal });
      // Stops and kills must find jobs that have had their effect, and are not reported yet.
      await delay(300, undefined, { signal });
    },
  },
};

export const app: Feature = {
  handlers: {
    commands: {
      Hook({ op }, context) {
        context.jobs.add({ type: "Relay", hook: context.id });
        return record(context, "Hook", op);
      },
      Relayed: ({ hook }, context) => record(context, "Relayed", 0, hook),
    },
    jobs: {
      Relay: {
        attemptsMax: 1_000,
        timeoutMs: 5_000,
        retryAfterMs: 100,
        retryAfterMaxMs: 500,
        done: ({ hook }, _, context) => record(context, "RelayDone", 0, hook),
      },
    },
  },
  nothingSeen: () => undefined,

  // The checks of commands.ts and access.ts judge these calls too.
  async start(world) {
    world.caller(800, async () => {
      const call = Object.assign(world.newCall(undefined, { type: "Hook" }), { by: APP });
      for (let delivery = 0; delivery < 2; delivery++)
        world.replied(call, await world.post(world.anyServer(), "ann", "/hooks/event", call.command));
    });
  },

  summary: (_, history) =>
    `app: ${entriesOf(history, "Hook").length} webhooks, ${entriesOf(history, "RelayDone").length} jobs`,

  checks: {
    "a webhook's job has one effect, and ends once": {
      *find(_, history) {
        const byHook = groupBy(entriesOf(history, "Relayed", "RelayDone"), ({ n }) => n);
        for (const hook of entriesOf(history, "Hook")) {
          const entries = byHook.get(hook.id) ?? [];
          if (entries.map(({ kind }) => kind).join() !== "Relayed,RelayDone")
            yield finding(hook.readAt, "", hook, entries);
        }
      },
      corrupt: (_, { journal }) => journal.pop(),
    },
    "the app's jobs have its claims": {
      find: (_, history) =>
        entriesOf(history, "Relayed", "RelayDone")
          .filter(({ by }) => by !== APP)
          .map((entry) => finding(entry.readAt, "", entry)),
      corrupt: (_, { journal }) => Object.assign(journal[1]!, { by: "/native" }),
    },
  },

  example(example) {
    const { id } = example.command({ type: "Hook" });
    for (const kind of ["Relayed", "RelayDone"]) example.entry(kind, 0, id).by = APP;
  },
};

/** The app in the journal: it has a role, and no user. */
const APP = "/app";
