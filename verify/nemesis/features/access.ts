/** Claims, and a rule that reads rows: a user is banned and admitted in turn, and calls every server after each change. */
import { type Feature, record } from "../feature.ts";
import { definition } from "../generated/world/service.ts";
import { callOf, finding, now } from "../history.ts";

interface Seen {
  readonly attempts: { readonly at: number; readonly server: string; readonly isBanned: boolean; status: number }[];
}

export const access: Feature<Seen> = {
  handlers: {
    caller: (proven, { user = "", tables }) => (tables.bans.has(user) ? undefined : (proven ?? { role: "native" })),
    allow: Object.fromEntries(
      definition.flows.map(({ ask, kind }) => {
        const forbidden = kind === "work" ? "user" : "worker";
        return [ask, ({ role }: { readonly role: string }) => role !== forbidden];
      }),
    ),
    commands: {
      Ban({ op, user, isOn }, context) {
        if (isOn) context.tables.bans.put({ name: user, n: op });
        else context.tables.bans.delete(user);
        return record(context, "Ban", op);
      },
    },
  },
  nothingSeen: () => ({ attempts: [] }),

  async start(world, { attempts }) {
    let isOn = false;
    world.caller(600, async () => {
      isOn = !isOn;
      const epoch = world.history.restores.length;
      await world.send({ type: "Ban", user: "eve", isOn });
      const asked = world.testbed.servers.map(async (server) => {
        const { status } = await world.post(server, "eve", "/queries/Head", {}, { timeoutMs: 3_000 });
        if (epoch === world.history.restores.length)
          attempts.push({ at: now(), server: server.name, isBanned: isOn, status });
      });
      await Promise.all(asked);
    });
  },

  summary: ({ attempts }) => `access: ${attempts.length} calls after a ban or its end`,

  checks: {
    "handlers see their caller": {
      *find(_, history) {
        for (const entry of history.journal) {
          const call = callOf(history, entry);
          if (call !== undefined && call.by !== entry.by) yield finding(call.sentAt, "", call, entry);
        }
      },
      corrupt: (_, { journal }) => Object.assign(journal[0]!, { by: "bob/user" }),
    },
    "a ban holds at every server": {
      find: ({ attempts }) =>
        attempts.filter(({ isBanned, status }) => isBanned && status === 200).map((one) => finding(one.at, "", one)),
      corrupt: ({ attempts }) => Object.assign(attempts[0]!, { status: 200 }),
    },
    "no server refuses a caller by an old state": {
      find: ({ attempts }) =>
        attempts.filter(({ isBanned, status }) => !isBanned && status === 403).map((one) => finding(one.at, "", one)),
      corrupt: ({ attempts }) => Object.assign(attempts[1]!, { status: 403 }),
    },
  },

  example(example, { attempts }) {
    for (const isOn of [true, false]) {
      example.command({ type: "Ban", user: "eve", isOn });
      attempts.push({ at: example.now, server: "b", isBanned: isOn, status: isOn ? 403 : 200 });
    }
  },
};
