import { startAdminEndpoint } from "hawser/admin";
import { type Client, connect, type PayloadCodec } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { until } from "../until.ts";

/** A small service, of which 0.5.0 has left stores with a tail: entries after the last snapshot. */
export interface Program {
  options(): Pick<ServerOptions, "stateMachine" | "claims">;
  codecOf(release: number): object;
  readonly tables: readonly string[];
}

/** A command with an idempotency key, and the answer that its client got. */
export interface Call {
  readonly release: number;
  readonly key: string;
  readonly command: object;
  readonly answer: unknown;
}

/** What an operator sees of a store. */
export interface View {
  readonly version: number;
  readonly rows: Readonly<Record<string, readonly Readonly<Record<string, unknown>>[]>>;
  readonly jobs: readonly { readonly workId: number; readonly state: string }[];
}

/** The content of a store when its server was killed, and what its clients knew. */
export interface TailContent extends View {
  readonly atUnixMs: number;
  readonly calls: readonly Call[];
}

/** A running server of a program, with what its clients and its operator can do. */
export interface Running extends AsyncDisposable {
  readonly server: Server;
  submit(release: number, command: object, idempotencyKey?: string): Promise<unknown>;
  /** Posts JSON lines to a path of the admin endpoint. */
  post(path: string, ...lines: readonly unknown[]): Promise<unknown>;
  look(): Promise<View>;
}

export async function startProgram(
  program: Program,
  options: Pick<ServerOptions, "engine"> & Partial<ServerOptions>,
): Promise<Running> {
  const defaults = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };
  const server = await startServer({ ...defaults, ...program.options(), ...options });
  server.setMembers({ a: server.address });
  await until(() => server.leadership.role === "leader");
  const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
  async function ask<Answer>(path: string, init?: RequestInit): Promise<Answer> {
    const headers = { authorization: `Bearer ${TOKEN}` };
    const response = await fetch(`${admin.address}/api/${path}`, { ...init, headers });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as Answer;
  }
  async function rowsOf(table: string): Promise<View["rows"][string]> {
    return (await ask<{ readonly rows: View["rows"][string] }>(`rows?table=${table}`)).rows;
  }
  return {
    server,
    async submit(release, command, idempotencyKey) {
      await using client = await clientOf(program, release, { a: server.address });
      return await client.submit(command, idempotencyKey === undefined ? {} : { idempotencyKey });
    },
    post: (path, ...lines) => ask(path, { method: "POST", body: lines.map((line) => JSON.stringify(line)).join("\n") }),
    look: async () => ({
      version: server.status().version ?? 0,
      rows: Object.fromEntries(await Promise.all(program.tables.map(async (table) => [table, await rowsOf(table)]))),
      jobs: (await ask<View>("jobs")).jobs
        .map(({ workId, state }) => ({ workId, state }))
        .toSorted((a, b) => a.workId - b.workId),
    }),
    [Symbol.asyncDispose]: () => server.stop().then(() => admin.stop()),
  };
}

type AnyCodec = { readonly command: PayloadCodec<object>; readonly result: PayloadCodec<unknown> };

export function clientOf(
  program: Program,
  release: number,
  members: Readonly<Record<string, string>>,
): Promise<Client<AnyCodec>> {
  return connect({ members, codec: program.codecOf(release) as AnyCodec });
}

const TOKEN = "the-token-of-the-operator";
