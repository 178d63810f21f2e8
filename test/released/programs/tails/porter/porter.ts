import { connect } from "hawser/client";
import type { Server } from "hawser/server";
import { type ServiceContext, service } from "hawser/service";
import { until } from "../../until.ts";
import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { definition, type Types } from "./generated/service.ts";

/** The handlers of its timer and of its failed job throw for the name `broken`. */
export const porter: Program = {
  options: () => ({
    stateMachine: service(definition, {
      commands: {
        Accept({ name }, { timers, work, atUnixMs }) {
          timers.reminder.set(name, atUnixMs);
          work.add({ type: "Carry", name });
          return { type: "Accepted" };
        },
      },
      timers: { reminder: (name, context) => note(context, "reminded", name) },
      work: { Carry: { attemptsMax: 1, done() {}, failed: ({ name }, _, context) => note(context, "failed", name) } },
    }),
  }),
  codecOf: () => clientCodec(1),
  tables: ["events"],
};

/** Runs a worker that fails each job, until none is left to run. */
export async function failJobs(server: Server): Promise<void> {
  const jobs = { Carry: () => Promise.reject(new Error("too heavy")) };
  await using _worker = await connect({ members: { a: server.address }, codec: clientCodec(1), jobs });
  await until(() => server.serviceStatus().work.length === 0);
}

function note({ tables }: ServiceContext<Types>, what: string, name: string): void {
  if (name === "broken") throw new Error("broken on purpose");
  tables.events.put({ text: `${what} ${name}` });
}
