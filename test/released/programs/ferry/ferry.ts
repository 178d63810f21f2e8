import { startAdminEndpoint } from "hawser/admin";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { type Client, connect } from "./generated/client.ts";
import { type Service, service } from "./generated/server.ts";
import type { Ticket } from "./generated/types.ts";

/** The service whose state is in the fixtures of 0.5.0. */
export function ferry(): Service {
  return service(
    {
      conversions: { toCents: { up: (euros) => Math.round(euros * 100), down: (cents) => cents / 100 } },
      commands: {
        Book({ day, cents }, { id, newId, tables, jobs, timers }) {
          const seat = newId();
          tables.tickets.insert({ id, seat, day, cents });
          jobs.add({ type: "Print", ticket: id });
          timers.departure.repeat(day, { cron: "30 7 29 2 *", zone: "Atlantic/Faroe" });
          return { id, seat };
        },
      },
      queries: { Tickets: (_, { tables }) => ({ tickets: tables.tickets.range({}) }) },
      timers: { departure() {} },
      jobs: { Print: {} },
    },
    { upgrade: "manual" },
  );
}

/** What an operator sees of a store. */
export interface View {
  readonly jobs: readonly { readonly workId: number; readonly state: string; readonly attempts: number }[];
  readonly timers: readonly { readonly name: string; readonly dueAtUnixMs: number | undefined }[];
}

/** The content of a store when its server ended, and what its clients knew. */
export interface FerryContent extends View {
  readonly atUnixMs: number;
  readonly tickets: readonly Ticket[];
  /** By ticket, the keys of the jobs that will run again. */
  readonly workKeys: Readonly<Record<number, string | undefined>>;
}

/** A running server of `ferry`, with what its clients and its operator can do. */
export interface Pier extends AsyncDisposable {
  readonly server: Server;
  connect(options?: Parameters<typeof connect>[1]): Promise<Client>;
  look(): Promise<View>;
}

export async function openPier(options: Pick<ServerOptions, "engine"> & Partial<ServerOptions>): Promise<Pier> {
  const defaults = { memberId: "a", address: "tcp://127.0.0.1:0", stateMachine: ferry(), onReport() {} };
  const server = await startServer({ ...defaults, ...options });
  const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
  async function ask(path: string): Promise<View> {
    const response = await fetch(`${admin.address}/api/${path}`, { headers: { authorization: `Bearer ${TOKEN}` } });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as View;
  }
  return {
    server,
    connect: (more) => connect(server.address, more),
    look: async () => ({
      jobs: (await ask("jobs")).jobs
        .map(({ workId, state, attempts }) => ({ workId, state, attempts }))
        .toSorted((a, b) => a.workId - b.workId),
      timers: (await ask("timers")).timers
        .map(({ name, dueAtUnixMs }) => ({ name, dueAtUnixMs }))
        .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    }),
    [Symbol.asyncDispose]: () => server.stop().then(() => admin.stop()),
  };
}

/** The deployment that owns the archive. */
export const OWNER = "ferry/production";
const TOKEN = "the-token-of-the-operator";
