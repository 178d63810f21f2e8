import { startAdminEndpoint } from "hawser/admin";
import { type Client, type ConnectOptions, connect, type WorkerOptions } from "hawser/client";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { clientCodec } from "./generated/codec.ts";

/** The content of a store of `courier` when its server ended, as an operator saw it. */
export interface CourierContent extends Moment {
  readonly jobs: readonly Job[];
  readonly timers: readonly Timer[];
  /** Two earlier moments, for the restores of an archive. The next command follows each of them. */
  readonly earlier: readonly Moment[];
}

export interface Moment {
  readonly index: number;
  readonly atUnixMs: number;
  readonly customers: readonly object[];
  readonly events: readonly { readonly text: string; readonly times: number }[];
}

interface Job {
  readonly workId: number;
  readonly state: string;
  readonly throws?: number;
}

interface Timer {
  readonly name: string;
  readonly kind: string;
  readonly key: unknown;
  readonly state: string;
  readonly dueAtUnixMs?: number;
  readonly throws?: number;
}

type Codec = ReturnType<typeof clientCodec>;

/** A running server of `courier`, with what its clients and its operator can do. */
export interface Depot extends AsyncDisposable {
  readonly server: Server;
  connect(options?: Partial<ConnectOptions<Codec>> & WorkerOptions<Codec>): Promise<Client<Codec>>;
  /** Posts JSON lines to a path of the admin endpoint, and returns how many items have changed. */
  order(path: string, ...lines: readonly unknown[]): Promise<number>;
  look(): Promise<Omit<CourierContent, "earlier">>;
}

/** The key of the encrypted archive. It protects nothing else. */
export const ARCHIVE_KEY = "the key of the archive in the fixtures of 0.2.0";

export async function openDepot(options: Omit<ServerOptions, "memberId" | "address">): Promise<Depot> {
  const place = { memberId: "a", address: "tcp://127.0.0.1:0" };
  const server = await startServer({ ...place, claims: () => ({ depot: "north" }), onReport() {}, ...options });
  const members = { a: server.address };
  server.setMembers(members);
  const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
  async function ask<Answer>(path: string, init?: RequestInit): Promise<Answer> {
    const headers = { authorization: `Bearer ${TOKEN}` };
    const response = await fetch(`${admin.address}/api/${path}`, { ...init, headers });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as Answer;
  }
  const rowsOf = async <Row>(table: string) => (await ask<{ readonly rows: Row[] }>(`rows?table=${table}`)).rows;
  return {
    server,
    connect: (more) => connect({ members, ...more, codec: clientCodec(1) }),
    async order(path, ...lines) {
      const body = lines.map((line) => JSON.stringify(line)).join("\n");
      return (await ask<{ readonly changed: number }>(path, { method: "POST", body })).changed;
    },
    look: async () => ({
      customers: await rowsOf("customers"),
      events: await rowsOf("events"),
      jobs: (await ask<CourierContent>("jobs")).jobs.toSorted((a, b) => a.workId - b.workId),
      timers: (await ask<CourierContent>("timers")).timers.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
      index: server.appliedIndex,
      atUnixMs: Date.now(),
    }),
    [Symbol.asyncDispose]: () => server.stop().then(() => admin.stop()),
  };
}

const TOKEN = "the-token-of-the-operator";
