import { connect } from "hawser/client";
import type { Server } from "hawser/server";
import { service } from "hawser/service";
import { until } from "../../until.ts";
import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { definition } from "./generated/service.ts";

/** Its clients send the key `an2` as `ann`, as an encoder does that lets a key repeat. */
export const vault: Program = {
  options: () => ({
    stateMachine: service(definition, {
      commands: {
        Share({ name, grants }, { tables }) {
          tables.safes.put({ name, grants });
          if ("toString" in grants) tables.events.put({ text: `${name} has inherited` });
          return { type: "Done" };
        },
        Open({ name, user }, { tables }) {
          if (tables.safes.get(name)?.grants[user] === undefined) return { type: "Denied" };
          tables.events.put({ text: `${user} has opened ${name}` });
          return { type: "Done" };
        },
        Audit(_, { work }) {
          work.add({ type: "Review" });
          return { type: "Done" };
        },
      },
      work: {
        Review: {
          done(_, { grants }, { tables }) {
            if (tables.safes.get("archive") === undefined) throw new Error("the archive is missing");
            tables.safes.put({ name: "reviewed", grants });
          },
        },
      },
    }),
  }),
  codecOf: repeatingCodec,
  tables: ["safes", "events"],
};

/** Answers the job with a repeated key, and returns when the service has stored the failure of `done`. */
export async function review(server: Server): Promise<void> {
  const jobs = { Review: () => ({ type: "Reviewed", grants: { ann: 1, an2: 2 } }) as const };
  await using _worker = await connect({ members: { a: server.address }, codec: repeatingCodec(), jobs });
  await until(() => server.serviceStatus().systemTables?.failedJobs === 1);
}

function repeatingCodec(): ReturnType<typeof clientCodec> {
  const codec = clientCodec(1);
  const repeated = (frame: Uint8Array) =>
    Buffer.from(Buffer.from(frame).toString("latin1").replace("an2", "ann"), "latin1");
  return {
    ...codec,
    command: { ...codec.command, encode: (command) => repeated(codec.command.encode(command)) },
    workResult: { ...codec.workResult, encode: (result) => repeated(codec.workResult.encode(result)) },
  };
}
