// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import { installStrictDate } from "hawser/service";
import { catalog } from "./catalog.ts";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

// This runs before the modules with the handlers, which may store Date.
installStrictDate();

/** The types of the service's calls, tables and timers, for `ServiceContext<Types>` and similar types. */
export type Types = {
  commands: {
    Note: { ask: messages.Note; answer: messages.NoteResult };
    Pay: { ask: messages.Pay; answer: messages.PayResult };
    Scan: { ask: messages.Scan; answer: messages.ScanResult };
    Spin: { ask: messages.Spin; answer: messages.SpinResult };
  };
  queries: {
    Payments: { ask: messages.Payments; answer: messages.PaymentsResult };
  };
  work: {
    Transfer: { ask: messages.Transfer; answer: messages.TransferResult };
  };
  tables: {
    events: {
      row: messages.EventsRow;
      key: [text: NonNullable<messages.EventsRow["text"]>];
      indexes: Record<never, never>;
    };
    payments: {
      row: messages.Payment;
      key: [id: NonNullable<messages.Payment["id"]>];
      indexes: {
        byPayee: [payee: NonNullable<messages.Payment["payee"]>, id: NonNullable<messages.Payment["id"]>];
      };
    };
  };
  timers: Record<never, never>;
  serverRequest: never;
  systemTables: true;
  strict: true;
};

const layout = {
  name: "wallet",
  versions: [1, 2],
  flows: [
    { name: "note", kind: "command", ask: "Note", answers: ["NoteResult"], refusals: [], changedIn: [] },
    { name: "pay", kind: "command", ask: "Pay", answers: ["PayResult"], refusals: [], changedIn: [] },
    { name: "scan", kind: "command", ask: "Scan", answers: ["ScanResult"], refusals: [], changedIn: [] },
    { name: "spin", kind: "command", ask: "Spin", answers: ["SpinResult"], refusals: [], changedIn: [] },
    { name: "payments", kind: "query", ask: "Payments", answers: ["PaymentsResult"], refusals: [] },
    { name: "transfer", kind: "work", ask: "Transfer", answers: ["TransferResult"], refusals: [], answersSince: 1 },
  ],
  tables: [
    {
      name: "events",
      tag: 2314,
      message: "RowOfEvents",
      since: 1,
      changedIn: [],
      key: [{ name: "text", kind: "string" }],
      indexes: {},
    },
    {
      name: "payments",
      tag: 18362,
      message: "RowOfPayments",
      since: 1,
      changedIn: [2],
      extendedIn: [],
      key: [{ name: "id", kind: "number" }],
      indexes: {
        byPayee: [{ name: "payee", kind: "string" }],
      },
    },
  ],
  timers: [],
  systemTablesSince: 1,
  strictSince: 1,
  removedFields: {"row":{"RowOfPayments":[[1,2]]},"query":{"Payments":[[1,2]]}} as const,
  convertedIn: {"row":{"RowOfPayments":[2]}} as const,
  shortForm: { isReleased: true },
  needsOwnService: true,
  layoutDigests: [1660812780, 1508886812, 3491079939, 2878141487, 4130748300, 2068014974, 2953014256, 2921094907, 2771867040, 4154979865, 3340637879, 2840213405] as readonly number[],
} as const;

const codecs: {
  command: { encode: typeof codec.encodeCommandMessage; decode: typeof codec.decodeCommandMessage };
  result: { encode: typeof codec.encodeResultMessage; decode: typeof codec.decodeResultMessage };
  query: { encode: typeof codec.encodeQueryMessage; decode: typeof codec.decodeQueryMessage };
  queryResult: { encode: typeof codec.encodeQueryResultMessage; decode: typeof codec.decodeQueryResultMessage };
  work: { encode: typeof codec.encodeWorkMessage; decode: typeof codec.decodeWorkMessage };
  workResult: { encode: typeof codec.encodeWorkResultMessage; decode: typeof codec.decodeWorkResultMessage };
  row: { encode: typeof codec.encodeRowMessage; decode: typeof codec.decodeRowMessage };
} = {
  command: { encode: codec.encodeCommandMessage, decode: codec.decodeCommandMessage },
  result: { encode: codec.encodeResultMessage, decode: codec.decodeResultMessage },
  query: { encode: codec.encodeQueryMessage, decode: codec.decodeQueryMessage },
  queryResult: { encode: codec.encodeQueryResultMessage, decode: codec.decodeQueryResultMessage },
  work: { encode: codec.encodeWorkMessage, decode: codec.decodeWorkMessage },
  workResult: { encode: codec.encodeWorkResultMessage, decode: codec.decodeWorkResultMessage },
  row: { encode: codec.encodeRowMessage, decode: codec.decodeRowMessage },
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
