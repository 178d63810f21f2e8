import { startAdminEndpoint } from "hawser/admin";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { type Client, connect } from "./generated/client.ts";
import { type Context, type Service, service } from "./generated/server.ts";
import type { Payment } from "./generated/types.ts";

/** The service whose state is in the fixtures of 0.4.0. `spin` is the body of the command that was skipped. */
export function wallet(spin: () => void = () => {}): Service {
  const note = ({ tables: { events } }: Context, text: string) =>
    events.put({ text, times: (events.get(text)?.times ?? 0) + 1 });
  return service(
    {
      budgets: { "commands.Scan": { rowsRead: 10 } },
      conversions: { toCents: { up: (euros) => Math.round(euros * 100), down: (cents) => cents / 100 } },
      commands: {
        Pay({ payee, cents }, { id, tables, jobs, random }) {
          const token = [random.uuid(), random.integer(0, 1_000), random.number(), random.bytes(3), Date.now()].join();
          tables.payments.insert({ id, payee, cents, token });
          jobs.add({ type: "Transfer", id, cents });
          return { id, token };
        },
        Note: ({ text }, context) => note(context, text),
        Scan({ reads }, context) {
          for (let read = 0; read < reads; read++) context.tables.payments.get(read);
          note(context, `scanned ${reads}`);
        },
        Spin(_, context) {
          spin();
          note(context, "spun");
        },
      },
      queries: {
        Payments: (_, { tables: { payments } }) => ({ byId: payments.range({}), byPayee: payments.byPayee.range({}) }),
      },
      jobs: { Transfer: { done: ({ id, cents }, _, context) => note(context, `transferred ${id}: ${cents}`) } },
    },
    { upgrade: "manual" },
  );
}

/** What an operator sees of a store. */
export interface View {
  readonly events: readonly { readonly text: string; readonly times: number }[];
  readonly skipped: readonly { readonly index: number; readonly idempotencyKey: string }[];
}

/** The content of a store when its server ended, and what its clients knew. */
export interface WalletContent extends View {
  readonly atUnixMs: number;
  /** The payment of each idempotency key, oldest first. */
  readonly keys: Readonly<Record<string, Payment>>;
}

/** A running server of `wallet`, with what its clients and its operator can do. */
export interface Bank extends AsyncDisposable {
  readonly server: Server;
  connect(options?: Parameters<typeof connect>[1]): Promise<Client>;
  /** Posts a JSON value to a path of the admin endpoint. */
  order(path: string, body?: unknown): Promise<unknown>;
  look(): Promise<View>;
}

export async function openBank(options: Pick<ServerOptions, "engine"> & Partial<ServerOptions>): Promise<Bank> {
  const defaults = { memberId: "a", address: "tcp://127.0.0.1:0", stateMachine: wallet(), onReport() {} };
  const server = await startServer({ ...defaults, ...options });
  const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
  async function ask<Answer>(path: string, init?: RequestInit): Promise<Answer> {
    const headers = { authorization: `Bearer ${TOKEN}` };
    const response = await fetch(`${admin.address}/api/${path}`, { ...init, headers });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as Answer;
  }
  return {
    server,
    connect: (more) => connect(server.address, more),
    order: (path, body) => ask(path, { method: "POST", body: JSON.stringify(body) }),
    look: async () => ({
      events: (await ask<{ readonly rows: View["events"] }>("rows?table=events")).rows,
      skipped: (await ask<{ readonly calls: View["skipped"] }>("skipped")).calls.map(({ index, idempotencyKey }) => ({
        index,
        idempotencyKey,
      })),
    }),
    [Symbol.asyncDispose]: () => server.stop().then(() => admin.stop()),
  };
}

const TOKEN = "the-token-of-the-operator";
