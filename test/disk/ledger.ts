import { readdirSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import type { ApiDefinition } from "hawser/http";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type ReadTables, type Service, service } from "hawser/service";
import { onTestFinished } from "vitest";
import { type AnyMessage, type AnyTypes, buildService } from "../support/build-service.ts";

type Types = AnyTypes<"entries", "byAccount">;

const { definition, api } = await buildService<Types>(`
protocol: ledger
doc: Entries with an index.
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
types:
  Id: { type: u53, example: 1, doc: A number. }
  Text: { type: string<u32>, example: a, doc: A text. }
  Entry: { doc: A row., struct: { id: Id, account: Id, memo: Text } }
tables:
  entries: { tag: 1, row: Entry, key: [id], indexes: { byAccount: [account] } }
messages:
  command:
    Add: { tag: 1, doc: Appends entries., fields: { count: Id, memo: Text } }
    Delete: { tag: 2, doc: Deletes the oldest entries., fields: { count: Id } }
    Audit: { tag: 3, doc: Counts the entries; 0 after any error. }
  result: { Size: { tag: 1, doc: The number of entries., fields: { count: Id } } }
  query: { Count: { tag: 1, doc: Counts the entries by the index; 0 after any error. } }
  queryResult: { Counted: { tag: 1, doc: The number of entries., fields: { count: Id } } }
flows:
  add: { ask: Add, answer: [Size] }
  delete: { ask: Delete, answer: [Size] }
  audit: { ask: Audit, answer: [Size] }
  count: { ask: Count, answer: [Counted] }
`);

export const ledgerApi: ApiDefinition = api;

function countOrZero({ entries }: ReadTables<Types>): number {
  try {
    return Math.min(entries.range().length, entries.byAccount.range().length);
  } catch {
    return 0;
  }
}

export function ledger(): Service<Types> {
  const bulk = { rowsRead: 2 ** 30, bytesRead: 2 ** 40, rowsWritten: 2 ** 30, bytesWritten: 2 ** 40 };
  return service(definition, {
    budgets: {
      "commands.Add": bulk,
      "commands.Delete": bulk,
      "queries.Count": { rowsRead: 2 ** 30, bytesRead: 2 ** 40 },
    },
    commands: {
      Add({ count, memo }, { tables: { entries } }) {
        const last = Number(entries.range({ reverse: true, limit: 1 })[0]?.["id"] ?? 0);
        for (let id = last + 1; id <= last + Number(count); id++) entries.put({ id, account: id % 97, memo });
        return { type: "Size", count: entries.size };
      },
      Delete({ count }, { tables: { entries } }) {
        for (const { id } of entries.range({ limit: Number(count) })) entries.delete(id);
        return { type: "Size", count: entries.size };
      },
      Audit: (_, { tables }) => ({ type: "Size", count: countOrZero(tables) }),
    },
    jobs: {},
    queries: { Count: (_, { tables }) => ({ type: "Counted", count: countOrZero(tables) }) },
  });
}

export function checkpointsIn(directory: string): string[] {
  const names = readdirSync(join(directory, "state")).filter((name) => name.startsWith("checkpoint-"));
  return names.map((name) => join(directory, "state", name));
}

export interface RunningLedger {
  readonly server: Server;
  readonly reports: readonly ServerReport[];
  stop(): Promise<void>;
  submit(message: AnyMessage, key?: string): Promise<number>;
  add(count: number, key?: string, memo?: string): Promise<number>;
  count(): Promise<number>;
}

/** A server with its state on disk, unless the options say otherwise, and a client. Each call returns a number of entries. */
export async function startLedger(directory: string, options: Partial<ServerOptions> = {}): Promise<RunningLedger> {
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:*",
    engine: lmdbEngine({ directory }),
    stateMachine: ledger(),
    stateStorage: "disk",
    onReport: (report) => reports.push(report),
    ...options,
  });
  const client = await connect({ members: { a: server.address }, capabilities: { role: "test" } });
  const stop = async () => {
    await client.close();
    await server.stop();
  };
  onTestFinished(stop);
  const { command, result, query, queryResult } = definition.codecs as Required<typeof definition.codecs>;
  const countIn = ({ message }: { message: object }) => (message as { count: number }).count;
  const submit = async (message: AnyMessage, idempotencyKey?: string) =>
    countIn(result.decode(await client.submit(command.encode(message, 1), { idempotencyKey })));
  return {
    server,
    reports,
    stop,
    submit,
    add: (count: number, key?: string, memo = "rent") => submit({ type: "Add", count, memo }, key),
    count: async () => countIn(queryResult.decode(await client.query(query.encode({ type: "Count" }, 1)))),
  };
}
