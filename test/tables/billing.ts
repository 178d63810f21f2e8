import { type Client, connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type Server, type ServerOptions, type ServerReport, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type Handlers, type ServiceOptions, service } from "hawser/service";
import { onTestFinished } from "vitest";
import {
  type AnyCodec,
  type AnyMessage,
  type AnyTypes,
  type BuiltService,
  buildService,
} from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";

// Releases of a billing service. Version 2 replaces the table `subs` by `plans`, and adds fields, values and messages.

export type Types = AnyTypes<"subs" | "plans" | "invoices", never, "remind">;
type Row = Record<string, unknown>;

function schema(release: 1 | 2 | 3): string {
  const from2 = (text: string) => (release > 1 ? text : "");
  return `
protocol: billing
doc: Bills.
versions:
  1: { status: ${release === 3 ? "retired" : "frozen"}, packing: byte, doc: First. }
  ${from2("2: { status: draft, packing: byte, doc: Second. }")}
frame: { version: u8, tag: u8 }
types:
  Id: { type: u53, example: 1, doc: An id. }
  N: { type: u32, example: 1, doc: A number. }
  Name: { type: string<u8>, example: ann, doc: A name. }
  State: { doc: A state., enum: u8, values: { Open: { tag: 1, doc: Unpaid. }${from2(", Void: { tag: 2, since: 2, doc: Void. }")} } }
  Sub: { doc: A subscription., struct: { id: N, mail: Name } }
  Invoice: { doc: A bill., struct: { id: N, state: State${from2(", days: { type: N, since: 2, default: 5, ignorable: true }")} } }
tables:
  subs: { tag: 1, row: Sub, key: [id]${from2(", removed: 2")} }
  ${from2("plans: { tag: 2, row: Sub, key: [mail], since: 2 }")}
  invoices: { tag: 3, row: Invoice, key: [id] }
timers:
  remind: { key: N, doc: Reminds. }
messages:
  command:
    Subscribe: { tag: 1, doc: Subscribes., fields: { sub: Sub } }
    Bill: { tag: 2, doc: Bills., fields: { invoice: Invoice } }
    Order: { tag: 3, doc: Adds work., fields: { n: N } }
    Remind: { tag: 4, doc: Sets a timer., fields: { n: N } }
    ${from2("Cancel: { tag: 5, since: 2, doc: Adds new work., fields: { n: N } }")}
  result:
    Done: { tag: 1, doc: Done., fields: { id: Id } }
    Billed: { tag: 2, doc: Billed., fields: { id: Id } }
    ${from2("Cancelled: { tag: 3, since: 2, doc: Cancelled. }")}
  query: { Count: { tag: 1, doc: Counts. } }
  queryResult: { Counts: { tag: 1, doc: Rows., fields: { subs: N, plans: N, invoices: N } } }
  work:
    Charge: { tag: 1, doc: Charges., fields: { n: N } }
    ${from2("Refund: { tag: 2, since: 2, doc: Refunds., fields: { n: N } }")}
  workResult: { Paid: { tag: 1, doc: Paid. } }
flows:
  subscribe: { ask: Subscribe, answer: [Done] }
  bill: { ask: Bill, answer: [Billed] }
  order: { ask: Order, answer: [Done] }
  remind: { ask: Remind, answer: [Done] }
  count: { ask: Count, answer: [Counts] }
  charge: { ask: Charge, answer: [Paid] }
  ${from2("cancel: { ask: Cancel, answer: [Cancelled] }")}
  ${from2("refund: { ask: Refund, answer: [Paid] }")}
`;
}

export const first: BuiltService<Types> = await buildService<Types>(schema(1));
export const second: BuiltService<Types> = await buildService<Types>(schema(2));
/** Has retired version 1. */
export const third: BuiltService<Types> = await buildService<Types>(schema(3));

/** A release after an edit of its schema. */
export function edited(from: RegExp, to: string, of: 1 | 2 = 1): Promise<BuiltService<Types>> {
  return buildService<Types>(schema(of).replace(from, to));
}

export type Migration = NonNullable<Handlers<Types>["versionChanged"]>;

export const copyRows: Migration = (from, { tables, version }) => {
  if (from === 1) for (const row of tables.subs.range()) tables.plans.put(row);
  if (version > 1) return;
  for (const row of tables.plans.range()) {
    tables.subs.put(row);
    tables.plans.delete(row["mail"]);
  }
};

export interface Release {
  readonly built: BuiltService<Types>;
  readonly stateMachine: StateMachine;
}

/** A job that is done leaves an invoice with its number. `done` of a number above 1,000 adds the next job. */
export function release(
  built: BuiltService<Types>,
  options: ServiceOptions = {},
  migration: Migration = copyRows,
): Release {
  const { flows, timers } = built.definition;
  const commands: Handlers<Types>["commands"] = {
    Subscribe({ sub }, { tables, version, id }) {
      (version === 1 ? tables.subs : tables.plans).put(sub as Row);
      return { type: "Done", id };
    },
    Bill({ invoice }, { tables, id }) {
      tables.invoices.put(invoice as Row);
      return { type: "Billed", id };
    },
    Order: ({ n }, { work }) => ({ type: "Done", id: work.add({ type: "Charge", n }) }),
    Remind({ n }, { timers, atUnixMs, id }) {
      timers.remind.set(n, atUnixMs + 3_600_000);
      return { type: "Done", id };
    },
    Cancel({ n }, { work }) {
      work.add({ type: "Refund", n });
      return { type: "Cancelled" };
    },
  };
  const worked: NonNullable<Handlers<Types>["work"]>[string] = {
    attemptsMax: 1,
    done({ n }, _, { tables, work }) {
      if ((n as number) > 1_000) work.add({ type: "Charge", n: (n as number) - 1_000 });
      else tables.invoices.put({ id: n, state: "Open", ...(built.definition.versions.includes(2) && { days: 5 }) });
    },
    failed() {},
  };
  const each = <Handler>(kind: string, handlerOf: (ask: string) => Handler) =>
    Object.fromEntries(flows.filter((flow) => flow.kind === kind).map(({ ask }) => [ask, handlerOf(ask)]));
  const handlers = {
    commands: each("command", (ask) => commands[ask]),
    queries: {
      Count: (_, { tables: { subs, plans, invoices } }) => {
        return { type: "Counts", subs: subs.size, plans: plans?.size ?? 0, invoices: invoices.size };
      },
    } satisfies Handlers<Types>["queries"],
    timers: Object.fromEntries(timers.map(({ name }) => [name, () => {}])),
    work: each("work", () => worked),
    versionChanged: migration,
  };
  return { built, stateMachine: service(built.definition, handlers as unknown as Handlers<Types>, options) };
}

interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Row;
}

interface Running {
  readonly server: Server;
  readonly reports: readonly ServerReport[];
  clientOf(version: number): Promise<Client<AnyCodec>>;
  post(path: string, body?: object, key?: string): Promise<Answer>;
  submit(command: AnyMessage): Promise<Row>;
  counts(): Promise<Row>;
  /** Does the next job of a kind, and returns it. */
  work(kind: string): Promise<Row>;
  stop(): Promise<void>;
}

/** Starts a release on one data directory, with the HTTP API. */
interface Store {
  (release: Release, options?: Partial<ServerOptions>): Promise<Running>;
  readonly directory: string;
}

export function newStore(): Store {
  const directory = newDirectory();
  const start = async ({ built, stateMachine }: Release, options: Partial<ServerOptions> = {}) => {
    const reports: ServerReport[] = [];
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
    const server = await startServer({ ...place, stateMachine, onReport: (one) => reports.push(one), ...options });
    const http = httpApi({ server, api: built.api });
    const clientOf = (version: number) =>
      connect({ members: { a: server.address }, codec: built.clientCodec(version) });
    const stop = async () => {
      await http.stop();
      await server.stop();
    };
    onTestFinished(stop);
    const url = await http.listen({ address: "http://127.0.0.1:0" });
    const post = (path: string, body?: object, key?: string) => postJson(`${url}${path}`, body, key);
    const submit = async ({ type, ...fields }: AnyMessage) => {
      const { status, body } = await post(`/commands/${type}`, fields);
      if (status !== 200) throw new Error(String(body["detail"]));
      return body;
    };
    const counts = async () => (await post("/queries/Count")).body;
    const work = async (kind: string) => {
      const { body, headers } = await post(`/work/${kind}?waitMs=0`);
      const attempt = `${headers.get("work-id")}/${headers.get("work-attempt")}`;
      if (headers.has("work-id")) await post(`/work/${kind}/${attempt}/done`, {});
      return body;
    };
    return { server, reports, clientOf, post, submit, counts, work, stop };
  };
  return Object.assign(start, { directory });
}

export async function postJson(url: string, body: object = {}, key?: string): Promise<Answer> {
  const headers = { "content-type": "application/json", ...(key && { "idempotency-key": key }) };
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  const text = await response.text();
  return { status: response.status, headers: response.headers, body: JSON.parse(text || "{}") as Row };
}
