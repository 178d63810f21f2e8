import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type Server, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished } from "vitest";
import type { BuiltService } from "../support/build-service.ts";
import { build, clubOf, mail, type Own, schemaOf, type Types } from "./club.ts";

const built = await build(schemaOf(2));

export interface MigratingClub {
  readonly built: BuiltService<Types>;
  readonly server: Server;
  readonly url: string;
  /** The `n` of each call of the handler `Run`. */
  readonly runs: readonly unknown[];
  people(): unknown[];
  /** Begins the migration from `users` to `people`, which stops after its first row. */
  stall(): Promise<void>;
  finish(): Promise<void>;
}

/** A server with three users and a job. `Run` adds a user or a person, and `done` adds the person `mailed`. */
export async function startMigratingClub(): Promise<MigratingClub> {
  let [isMended, firstIndex] = [false, 0];
  const runs: unknown[] = [];
  const own: Own = {
    commands: {
      Run({ n }, { tables, work, version }) {
        runs.push(n);
        tables[version === 1 ? "users" : "people"].put({ id: n, mail: `m${n}` });
        if (n === 0) work.add(mail("ann"));
        return { type: "Done" };
      },
    },
    work: { Mail: { done: (_piece, _result, { tables }) => tables.people.put({ id: 9, mail: "mailed" }) } },
    migrations: {
      2: {
        up: {
          users(row, { tables, index }) {
            if (row["id"] === 0) firstIndex = index;
            // The trial has all rows in one entry, so it passes.
            if (index > firstIndex && !isMended) throw new Error("a flaw");
            tables.people.put(row);
          },
        },
      },
    },
  };
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: clubOf(built, own, { oldestVersion: 1 }),
    limits: { rowsRewrittenPerEntryMax: 1 },
    onReport() {},
  });
  const http = httpApi({ server, api: built.api });
  onTestFinished(() => http.stop().then(() => server.stop()));
  await server.upgrade({ version: 1 });
  await using client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  for (const n of [0, 1, 2]) await client.submit({ type: "Run", n });
  return {
    built,
    server,
    runs,
    url: await http.listen({ address: "http://127.0.0.1:0" }),
    people: () => Array.from(server.inspect()?.rows("people") ?? [], (row) => row["mail"]),
    stall: () => expect(server.upgrade()).rejects.toThrow("a flaw"),
    async finish() {
      isMended = true;
      const names = Array.from(server.inspect()?.timers() ?? [], ({ name }) => name);
      await server.order({ type: "ChangeTimers", action: "Retry", names }, "ann");
      await expect.poll(() => server.status().isRewriting).toBeFalsy();
    },
  };
}
