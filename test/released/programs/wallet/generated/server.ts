// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import type { WorkAttempt } from "hawser/client";
import { type AppOptions as AppOptionsOf, type RunningService, type RunOptions, runService } from "hawser/run";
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
    Note: { ask: types.Note; answer: types.NoteResult; returned: (Omit<types.NoteResult, "type"> & object & { readonly type?: "NoteResult"; readonly then?: never }) | void };
    Pay: { ask: types.Pay; answer: types.PayResult; returned: (Omit<types.PayResult, "type"> & object & { readonly type?: "PayResult"; readonly then?: never }) };
    Scan: { ask: types.Scan; answer: types.ScanResult; returned: (Omit<types.ScanResult, "type"> & object & { readonly type?: "ScanResult"; readonly then?: never }) | void };
    Spin: { ask: types.Spin; answer: types.SpinResult; returned: (Omit<types.SpinResult, "type"> & object & { readonly type?: "SpinResult"; readonly then?: never }) | void };
  };
  queries: {
    Payments: { ask: types.Payments; answer: types.PaymentsResult; returned: (Omit<types.PaymentsResult, "type"> & object & { readonly type?: "PaymentsResult"; readonly then?: never }) };
  };
  work: {
    Transfer: { ask: types.Transfer; answer: types.TransferResult; returned: (Omit<types.TransferResult, "type"> & object & { readonly type?: "TransferResult"; readonly then?: never }) | void };
  };
  removedCalls: never;
  tables: {
    events: {
      row: types.EventsRow;
      key: [text: NonNullable<types.EventsRow["text"]>];
      indexes: Record<never, never>;
    };
    payments: {
      row: types.Payment;
      key: [id: NonNullable<types.Payment["id"]>];
      indexes: {
        byPayee: [payee: NonNullable<types.Payment["payee"]>, id: NonNullable<types.Payment["id"]>];
      };
    };
  };
  timers: Record<never, never>;
  migrations: Record<never, never>;
  conversions: {
    toCents: { up: (old: types1.Payment["euros"]) => types2.Payment["cents"]; down?: (value: types2.Payment["cents"]) => types1.Payment["euros"]; rounds?: boolean }
      & { up: (old: types1.Transfer["euros"]) => types2.Transfer["cents"]; down?: (value: types2.Transfer["cents"]) => types1.Transfer["euros"]; rounds?: boolean };
  };
  olderRows?: {
    1: {
      events: release1.EventsRow;
      payments: release1.Payment;
    };
  };
  serverRequest: never;
  systemTables: true;
  strict: true;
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
  readonly Transfer?: (job: types.Transfer, attempt: WorkAttempt & { readonly client: Client }) => Types["work"]["Transfer"]["returned"] | Promise<Types["work"]["Transfer"]["returned"]>;
}>;

const shortForm: hawser.ShortForm = {
  codec,
  soleAnswers: { Note: "NoteResult", Pay: "PayResult", Scan: "ScanResult", Spin: "SpinResult", Payments: "PaymentsResult" },
  removedCalls: {},
  migrations: [],
  isExclusive: true,
  replacedRows: [],
  conversions: {
    converted: [
      { record: "Payment", since: 2, via: "toCents", from: ["euros"], to: ["cents"], replaced: ["euros"], keys: { euros: "euros", cents: "cents" }, skipsAbsent: false },
      { record: "Transfer", since: 2, via: "toCents", from: ["euros"], to: ["cents"], replaced: ["euros"], keys: { euros: "euros", cents: "cents" }, skipsAbsent: false },
    ],
    removed: [
      { record: "Payment", since: 2, field: "note", isOptional: true, dropped: { value: undefined } },
    ],
    removedMessages: {},
    removedFields: { row: { RowOfPayments: [[1, 2]] }, query: { Payments: [[1, 2]] } },
    shapes: {
      "queryResult": {"kind":"named","name":"QueryResultMessage"},
      "work": {"kind":"named","name":"WorkMessage"},
      "row": {"kind":"named","name":"RowMessage"},
      "QueryResultMessage": {"kind":"union","cases":{"PaymentsResult":"PaymentsResult"}},
      "WorkMessage": {"kind":"union","cases":{"Transfer":"Transfer"}},
      "RowMessage": {"kind":"union","cases":{"RowOfPayments":"RowOfPayments"}},
      "PaymentsResult": {
        "kind": "record",
        "fields": [
          {"name":"byId","shape":{"kind":"list","item":{"kind":"named","name":"Payment"}}},
          {"name":"byPayee","shape":{"kind":"list","item":{"kind":"named","name":"Payment"}}}
        ]
      },
      "Transfer": {
        "kind": "record",
        "fields": [
          {"name":"euros","shape":{"kind":"float","bits":64},"versions":{"since":1,"removed":2}},
          {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991},"versions":{"since":2}}
        ]
      },
      "RowOfPayments": {
        "kind": "record",
        "fields": [
          {"name":"row","shape":{"kind":"named","name":"Payment"}}
        ]
      },
      "Payment": {
        "kind": "record",
        "fields": [
          {"name":"euros","shape":{"kind":"float","bits":64},"versions":{"since":1,"removed":2}},
          {"name":"note","shape":{"kind":"text"},"versions":{"since":1,"removed":2,"isIgnorable":true}},
          {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991},"versions":{"since":2}}
        ]
      }
    },
    shapesIn: {
      1: {
        "Payment": {
          "kind": "record",
          "fields": [
            {"name":"euros","shape":{"kind":"float","bits":64}},
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
            {"name":"note","shape":{"kind":"text"},"isOptional":true,"isNullAbsent":true},
            {"name":"payee","shape":{"kind":"text"}},
            {"name":"token","shape":{"kind":"text"}}
          ]
        },
        "Transfer": {
          "kind": "record",
          "fields": [
            {"name":"euros","shape":{"kind":"float","bits":64}},
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}}
          ]
        }
      },
      2: {
        "Payment": {
          "kind": "record",
          "fields": [
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
            {"name":"payee","shape":{"kind":"text"}},
            {"name":"token","shape":{"kind":"text"}},
            {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
          ]
        },
        "Transfer": {
          "kind": "record",
          "fields": [
            {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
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

/** Runs the service as the server of this process, with its HTTP API and WebSocket. `--help` lists its settings. */
export function run(stateMachine: Service, options?: Omit<RunOptions, "stateMachine" | "api"> & AppOptions): Promise<RunningService> {
  return runService({ webSocket: true, ...options, stateMachine, api });
}
