import { startAdminEndpoint } from "hawser/admin";
import { type Server, type ServerOptions, startServer } from "hawser/server";
import { type Client, connect } from "./generated/client.ts";
import { type Context, type Service, service } from "./generated/server.ts";

/** The service whose state is in the fixtures of 0.3.0. Its migration stalls while the table `events` has the row `stall`. */
export function billing(): Service {
  /** Reads the invoices too, so that the event waits while they are being migrated. */
  const note = ({ tables: { events, invoices } }: Context, text: string) => {
    invoices.get(0);
    events.put({ text, times: (events.get(text)?.times ?? 0) + 1 });
  };
  const allowed = () => true;
  return service(
    {
      tenantOf: ({ tenant }) => tenant,
      allow: { Bill: allowed, Publish: allowed, Remind: allowed, Invoices: allowed, Charge: allowed, Export: allowed },
      commands: {
        Bill({ cents }, { id, tables, jobs }) {
          tables.invoices.put({ id, cents, status: "Open" });
          jobs.add({ type: "Charge", id }, { key: `invoice-${id}`, timeoutMs: cents === 0 ? 50 : 3_600_000 });
          return { id };
        },
        Publish({ line, texts }, { jobs }) {
          for (const text of texts) jobs.inOrder(line, { type: "Export", texts: [text] }, { key: text });
        },
        Remind: ({ id }, { timers, atUnixMs }) => void timers.reminder.set(id, atUnixMs + 1),
      },
      queries: { Invoices: (request, { tables }) => tables.invoices.page(request) },
      timers: { reminder: (id, context) => note(context, `reminded ${id}`) },
      jobs: {
        Charge: {
          ...{ attemptsMax: 1, priority: 1, concurrency: 2, attemptsPerSecond: 20 },
          done: ({ id }, _, context) => note(context, `charged ${id}`),
          failed: ({ id }, _, context) => note(context, `not charged ${id}`),
        },
        Export: {
          attemptsMax: 1,
          combine: (jobs) => ({ type: "Export", texts: jobs.flatMap(({ texts }) => texts) }),
          done({ texts }, _, context) {
            for (const text of texts) note(context, `exported ${text}`);
          },
        },
      },
      sessionCreated({ capabilities: { name } }, context) {
        if (name !== undefined) note(context, `began ${name}`);
      },
      migrations: {
        addFee: {
          up(row, { tables: { marks, events }, timers, index, atUnixMs }) {
            // The dry run has all rows in one entry, so it passes.
            const isLater = (marks.range({ limit: 1 })[0]?.index ?? index) !== index;
            if (isLater && events.get("stall") !== undefined) throw new Error("the migration stalls");
            marks.put({ id: row.id, index });
            timers.reminder.set(row.id, atUnixMs + 1_000 * 86_400_000);
            return { ...row, cents: row.cents + FEE };
          },
          down(row, { tables, timers }) {
            tables.marks.delete(row.id);
            timers.reminder.cancel(row.id);
            return { ...row, cents: row.cents - FEE, status: row.status === "Late" ? "Open" : row.status };
          },
        },
      },
    },
    { upgrade: "manual" },
  );
}

export const FEE = 10;

/** What an operator sees of a store. */
export interface View {
  readonly events: readonly { readonly text: string; readonly times: number }[];
  readonly jobs: readonly { readonly workId: number; readonly state: string; readonly waitsForMigration?: boolean }[];
  readonly timers: readonly { readonly name: string; readonly kind: string; readonly state: string }[];
}

/** The content of a store when its server ended, and what its clients knew. */
export interface BillingContent extends View {
  readonly atUnixMs: number;
  /** The invoices before the migration that has stalled. */
  readonly invoices: readonly { readonly id: number; readonly cents: number }[];
  /** The invoice of each idempotency key. */
  readonly keys: Readonly<Record<string, number>>;
  /** The cursor after the first invoice. */
  readonly cursor: string;
}

/** A running server of `billing`, with what its clients and its operator can do. */
export interface Office extends AsyncDisposable {
  readonly server: Server;
  /** The tenant of all callers. */
  tenant: string;
  connect(options?: Parameters<typeof connect>[1]): Promise<Client>;
  /** Posts JSON lines to a path of the admin endpoint. */
  order(path: string, ...lines: readonly unknown[]): Promise<unknown>;
  look(): Promise<View>;
}

export async function openOffice(options: Pick<ServerOptions, "engine"> & Partial<ServerOptions>): Promise<Office> {
  const caller = { tenant: "acme" };
  const server = await startServer({
    ...{ memberId: "a", address: "tcp://127.0.0.1:0", stateMachine: billing(), onReport() {} },
    claims: () => ({ tenant: caller.tenant }),
    ...options,
  });
  const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
  async function ask<Answer>(path: string, init?: RequestInit): Promise<Answer> {
    const headers = { authorization: `Bearer ${TOKEN}` };
    const response = await fetch(`${admin.address}/api/${path}`, { ...init, headers });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as Answer;
  }
  return Object.assign(caller, {
    server,
    connect: (more?: Parameters<typeof connect>[1]) => connect(server.address, more),
    order: (path: string, ...lines: readonly unknown[]) =>
      ask(path, { method: "POST", body: lines.map((line) => JSON.stringify(line)).join("\n") }),
    look: async () => ({
      events: (await ask<{ readonly rows: View["events"] }>("rows?table=events")).rows,
      jobs: (await ask<View>("jobs")).jobs.toSorted((a, b) => a.workId - b.workId),
      timers: (await ask<View>("timers")).timers
        .map(({ name, kind, state }) => ({ name, kind, state }))
        .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    }),
    [Symbol.asyncDispose]: () => server.stop().then(() => admin.stop()),
  });
}

const TOKEN = "the-token-of-the-operator";
