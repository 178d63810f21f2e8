// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import { catalog } from "./catalog.ts";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

/** The types of the service's calls, tables and timers, for `ServiceContext<Types>` and similar types. */
export type Types = {
  commands: {
    Bill: { ask: messages.Bill; answer: messages.BillResult };
    Publish: { ask: messages.Publish; answer: messages.PublishResult };
    Remind: { ask: messages.Remind; answer: messages.RemindResult };
  };
  queries: {
    Invoices: { ask: messages.Invoices; answer: messages.InvoicesResult };
  };
  work: {
    Charge: { ask: messages.Charge; answer: messages.ChargeResult };
    Export: { ask: messages.Export; answer: messages.ExportResult };
  };
  tables: {
    events: {
      row: messages.EventsRow;
      key: [text: NonNullable<messages.EventsRow["text"]>];
      indexes: Record<never, never>;
    };
    invoices: {
      row: messages.Invoice;
      key: [id: NonNullable<messages.Invoice["id"]>];
      indexes: Record<never, never>;
    };
    marks: {
      row: messages.MarksRow;
      key: [id: NonNullable<messages.MarksRow["id"]>];
      indexes: Record<never, never>;
    };
  };
  timers: {
    reminder: messages.ReminderKey;
  };
  serverRequest: never;
  systemTables: true;
  caller: messages.Claims;
};

const layout = {
  name: "billing",
  versions: [1, 2],
  flows: [
    { name: "bill", kind: "command", ask: "Bill", answers: ["BillResult"], refusals: [], changedIn: [] },
    { name: "publish", kind: "command", ask: "Publish", answers: ["PublishResult"], refusals: [], changedIn: [] },
    { name: "remind", kind: "command", ask: "Remind", answers: ["RemindResult"], refusals: [], changedIn: [] },
    { name: "invoices", kind: "query", ask: "Invoices", answers: ["InvoicesResult"], refusals: [] },
    { name: "charge", kind: "work", ask: "Charge", answers: ["ChargeResult"], refusals: [], answersSince: 1 },
    { name: "export", kind: "work", ask: "Export", answers: ["ExportResult"], refusals: [], answersSince: 1 },
  ],
  tables: [
    {
      name: "events",
      tag: 2314,
      message: "RowOfEvents",
      since: 1,
      key: [{ name: "text", kind: "string" }],
      indexes: {},
    },
    {
      name: "invoices",
      tag: 11301,
      message: "RowOfInvoices",
      since: 1,
      key: [{ name: "id", kind: "number" }],
      indexes: {},
    },
    {
      name: "marks",
      tag: 12645,
      message: "RowOfMarks",
      since: 2,
      key: [{ name: "id", kind: "number" }],
      indexes: {},
    },
  ],
  timers: [
    { name: "reminder", key: { kind: "number" } },
  ],
  systemTablesSince: 1,
  callerSince: 1,
  substitutes: {
    "since": 2,
    "shapes": {
      "queryResult": {"kind":"named","name":"QueryResultMessage"},
      "QueryResultMessage": {"kind":"union","cases":{"InvoicesResult":"InvoicesResult"}},
      "InvoicesResult": {
        "kind": "record",
        "fields": [
          {"name":"rows","shape":{"kind":"list","item":{"kind":"named","name":"Invoice"}}}
        ]
      },
      "Invoice": {
        "kind": "record",
        "fields": [
          {"name":"status","shape":{"kind":"named","name":"Status"}}
        ]
      },
      "Status": {
        "kind": "enum",
        "names": ["Open","Paid","Late"],
        "numbers": [1,2,3],
        "olderAs": {"Late":{"since":2,"name":"Open"}}
      }
    }
  },
  shortForm: { isReleased: true },
  needsOwnService: true,
  layoutDigests: [3588496206, 669967536, 3936551138, 1378932782, 4217389718, 2927393214, 2970309298, 2794978162, 1999041720, 4251213546, 3639430417, 3026970100] as readonly number[],
} as const;

const codecs: {
  command: { encode: typeof codec.encodeCommandMessage; decode: typeof codec.decodeCommandMessage };
  result: { encode: typeof codec.encodeResultMessage; decode: typeof codec.decodeResultMessage };
  query: { encode: typeof codec.encodeQueryMessage; decode: typeof codec.decodeQueryMessage };
  queryResult: { encode: typeof codec.encodeQueryResultMessage; decode: typeof codec.decodeQueryResultMessage };
  work: { encode: typeof codec.encodeWorkMessage; decode: typeof codec.decodeWorkMessage };
  workResult: { encode: typeof codec.encodeWorkResultMessage; decode: typeof codec.decodeWorkResultMessage };
  row: { encode: typeof codec.encodeRowMessage; decode: typeof codec.decodeRowMessage };
  callerClaims: { encode: typeof codec.encodeCallerClaimsMessage; decode: typeof codec.decodeCallerClaimsMessage };
} = {
  command: { encode: codec.encodeCommandMessage, decode: codec.decodeCommandMessage },
  result: { encode: codec.encodeResultMessage, decode: codec.decodeResultMessage },
  query: { encode: codec.encodeQueryMessage, decode: codec.decodeQueryMessage },
  queryResult: { encode: codec.encodeQueryResultMessage, decode: codec.decodeQueryResultMessage },
  work: { encode: codec.encodeWorkMessage, decode: codec.decodeWorkMessage },
  workResult: { encode: codec.encodeWorkResultMessage, decode: codec.decodeWorkResultMessage },
  row: { encode: codec.encodeRowMessage, decode: codec.decodeRowMessage },
  callerClaims: { encode: codec.encodeCallerClaimsMessage, decode: codec.decodeCallerClaimsMessage },
};

/** Describes the service for `service(definition, handlers)` of hawser/service. */
export const definition: typeof layout & {
  readonly codecs: typeof codecs;
  readonly catalog?: typeof catalog;
  readonly types?: Types;
} = {
  ...layout,
  codecs,
  catalog,
};
