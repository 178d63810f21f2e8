// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import type { WorkAttempt } from "hawser/client";
import { type AppOptions as AppOptionsOf, asCaller as asCallerOf, type CallerClient as CallerClientOf, type RunningService, type RunOptions, runService } from "hawser/run";
import * as hawser from "hawser/service";
import { type Client, type Codec, codec } from "./client.ts";
import { api } from "./http.ts";
import type * as release1 from "./rows-of-release-1.ts";
import { definition } from "./service.ts";
import type * as types from "./types.ts";
import type * as types1 from "./types-of-release-1.ts";
import type * as types2 from "./types-of-release-2.ts";

/** The release that this code has. `context.version` is lower until it is active. */
export const release = 2;

export type Types = {
  commands: {
    Book: { ask: types.Book; answer: types.BookResult; returned: (Omit<types.BookResult, "type"> & { readonly type?: "BookResult"; readonly then?: never }) };
  };
  queries: {
    Tickets: { ask: types.Tickets; answer: types.TicketsResult; returned: (Omit<types.TicketsResult, "type"> & { readonly type?: "TicketsResult"; readonly then?: never }) };
  };
  work: {
    Print: { ask: types.Print; answer: types.PrintResult; returned: (Omit<types.PrintResult, "type"> & { readonly type?: "PrintResult"; readonly then?: never }) };
  };
  removedCalls: never;
  tables: {
    tickets: {
      row: types.Ticket;
      key: [id: NonNullable<types.Ticket["id"]>];
      indexes: Record<never, never>;
    };
  };
  timers: {
    departure: types.DepartureKey;
  };
  migrations: Record<never, never>;
  conversions: {
    toCents: { up: (old: types1.Ticket["euros"]) => types2.Ticket["cents"]; down?: (value: types2.Ticket["cents"]) => types1.Ticket["euros"]; rounds?: boolean };
  };
  olderRows?: {
    1: {
      tickets: release1.Ticket;
    };
  };
  serverRequest: never;
  systemTables: true;
  strict: true;
  newId: true;
  codec: Codec;
};

export type Handlers = hawser.ShortHandlers<Types> & { readonly conversions: Types["conversions"] };
export type Service = hawser.ShortService<Types>;
/** What the handlers of commands, timers and jobs get. Functions that they share can take it. */
export type Context = hawser.ShortContext<Types>;
/** The tables as rules have them. Queries have `page` too. */
export type ReadTables = hawser.ReadTables<Types>;
/** The options of `run` for the workers and routes in the server's process. */
export type AppOptions = AppOptionsOf<Client, never, {
  readonly Print?: (job: types.Print, attempt: WorkAttempt & { readonly client: Client }) => Types["work"]["Print"]["returned"] | Promise<Types["work"]["Print"]["returned"]>;
}>;
/** The commands and queries with which a route calls as its caller. */
export type CallerClient = CallerClientOf<Client>;

const shortForm: hawser.ShortForm = {
  codec,
  soleAnswers: { Book: "BookResult", Tickets: "TicketsResult" },
  removedCalls: {},
  migrations: [],
  guardedSince: 2,
  isExclusive: true,
  replacedRows: [],
  conversions: {
    converted: [
      { record: "Ticket", since: 2, via: "toCents", from: ["euros"], to: ["cents"], replaced: ["euros"], keys: { euros: "euros", cents: "cents" }, skipsAbsent: false },
    ],
    removed: [],
    removedMessages: {},
    removedFields: { query: { Tickets: [[1, 2]] } },
    shapes: {
      "queryResult": {"kind":"named","name":"QueryResultMessage"},
      "row": {"kind":"named","name":"RowMessage"},
      "QueryResultMessage": {"kind":"union","cases":{"TicketsResult":"TicketsResult"}},
      "RowMessage": {"kind":"union","cases":{"RowOfTickets":"RowOfTickets"}},
      "TicketsResult": {
        "kind": "record",
        "fields": [
          {"name":"tickets","shape":{"kind":"list","item":{"kind":"named","name":"Ticket"}}}
        ]
      },
      "RowOfTickets": {
        "kind": "record",
        "fields": [
          {"name":"row","shape":{"kind":"named","name":"Ticket"}}
        ]
      },
      "Ticket": {
        "kind": "record",
        "fields": [
          {"name":"euros","shape":{"kind":"float","bits":64},"versions":{"since":1,"removed":2}},
          {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991},"versions":{"since":2}}
        ]
      }
    },
    shapesIn: {
      1: {
        "Ticket": {
          "kind": "record",
          "fields": [
            {"name":"day","shape":{"kind":"text"}},
            {"name":"euros","shape":{"kind":"float","bits":64}},
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
            {"name":"seat","shape":{"kind":"integer","min":0,"max":9007199254740991}}
          ]
        }
      },
      2: {
        "Ticket": {
          "kind": "record",
          "fields": [
            {"name":"day","shape":{"kind":"text"}},
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
            {"name":"seat","shape":{"kind":"integer","min":0,"max":9007199254740991}},
            {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
          ]
        }
      },
    },
  },
};

/** Makes the service from its handlers. Throws `InvalidArgumentError` if one is missing or unknown. */
export function service(handlers: Handlers, options?: hawser.ShortServiceOptions): Service {
  return hawser.shortService<Types>(definition, shortForm, handlers, options);
}

/**
 * Checks the sender of a route's request as the HTTP API does, and resolves with a client that calls in the sender's name. If the
 * route does not catch a refusal, the sender gets the API's status.
 */
export function asCaller(request: Request): Promise<CallerClient> {
  return asCallerOf<Client>(request);
}

/** Runs the service as the server of this process, with its HTTP API and WebSocket. `--help` lists its settings. */
export function run(stateMachine: Service, options?: Omit<RunOptions, "stateMachine" | "api"> & AppOptions): Promise<RunningService> {
  return runService({ webSocket: true, ...options, stateMachine, api });
}
