import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type ConsensusEngine, type GivenLimits, type Server, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { type Handlers, type Service, service } from "hawser/service";
import { expect, onTestFinished } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { type AnyTypes, type BuiltService, buildService } from "./build-service.ts";

type Types = AnyTypes<"users" | "people" | "counts">;

const built = await buildService<Types>(`
protocol: club
doc: A service with system tables.
versions:
  1: { status: draft, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Users have another key. }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
types:
  N: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u8>, example: a, doc: A text. }
  User: { doc: A user., struct: { id: N, mail: Text } }
tables:
  users: { tag: 1, row: User, key: [id], removed: 2 }
  counts: { tag: 2, row: User, key: [id] }
  people: { tag: 3, row: User, key: [mail], since: 2 }
messages:
  command: { Run: { tag: 1, doc: Adds a row., fields: { n: N } } }
  result: { Done: { tag: 1, doc: Added. } }
  query: { Read: { tag: 1, doc: Counts rows., fields: { table: Text } } }
  queryResult: { Seen: { tag: 1, doc: Their number., fields: { n: N } } }
  work: { Mail: { tag: 1, doc: A mail. } }
  workResult: { Sent: { tag: 1, doc: Sent. } }
flows:
  run: { ask: Run, answer: [Done] }
  read: { ask: Read, answer: [Seen] }
  mail: { ask: Mail, answer: [Sent] }
`);

export const clubApi: BuiltService<Types>["api"] = built.api;

/** `Run` adds a user, a person or from 100 on a count, and `done` adds the person `mailed`. `onRow` is called before a user becomes a person. */
export function club(
  runs: unknown[] = [],
  onRow?: (id: unknown, index: number) => void,
  hasWayBack = false,
): Service<Types> {
  const handlers: Handlers<Types> = {
    commands: {
      Run({ n }, { tables, work, version }) {
        runs.push(n);
        tables[Number(n) >= 100 ? "counts" : version === 1 ? "users" : "people"].put({ id: n, mail: `m${n}` });
        if (n === 0) work.add({ type: "Mail" });
        return { type: "Done" };
      },
    },
    queries: { Read: ({ table }, { tables }) => ({ type: "Seen", n: tables[table as "users"].size }) },
    work: { Mail: { done: (_job, _result, { tables }) => tables.people.put({ id: 9, mail: "mailed" }) } },
    migrations: {
      2: {
        ...(hasWayBack && { down: {} }),
        up: {
          users(row, { tables, index }) {
            onRow?.(row["id"], index);
            tables.people.put(row);
          },
        },
      },
    },
  };
  return service(built.definition, handlers, { oldestVersion: 1 });
}

export interface MigratingClub {
  readonly built: BuiltService<Types>;
  readonly server: Server;
  readonly url: string;
  /** The `n` of each call of the handler `Run`. */
  readonly runs: readonly unknown[];
  people(): unknown[];
  /** Begins the migration from `users` to `people` as 0.5.0 did. It stops after its first row. */
  stall(): Promise<void>;
  finish(): Promise<void>;
}

/** A server with three users and a job. */
export async function startMigratingClub(
  limits: GivenLimits = {},
  engine: ConsensusEngine = memoryEngine(),
): Promise<MigratingClub> {
  let isMended = false;
  const runs: unknown[] = [];
  const onRow = (id: unknown) => {
    if (id !== 0 && !isMended) throw new Error("a flaw");
  };
  const stateMachine = withBatchedMigrations(club(runs, onRow, true));
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine,
    limits: { rowsRewrittenPerEntryMax: 1, ...limits },
    onReport() {},
  });
  server.setMembers({ a: server.address });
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
