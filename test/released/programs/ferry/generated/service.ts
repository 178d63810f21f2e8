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
    Book: { ask: messages.Book; answer: messages.BookResult };
  };
  queries: {
    Tickets: { ask: messages.Tickets; answer: messages.TicketsResult };
  };
  work: {
    Print: { ask: messages.Print; answer: messages.PrintResult };
  };
  tables: {
    tickets: {
      row: messages.Ticket;
      key: [id: NonNullable<messages.Ticket["id"]>];
      indexes: Record<never, never>;
    };
  };
  timers: {
    departure: messages.DepartureKey;
  };
  serverRequest: never;
  systemTables: true;
  strict: true;
  newId: true;
};

const layout = {
  name: "ferry",
  versions: [1, 2],
  flows: [
    { name: "book", kind: "command", ask: "Book", answers: ["BookResult"], refusals: [], changedIn: [] },
    { name: "tickets", kind: "query", ask: "Tickets", answers: ["TicketsResult"], refusals: [] },
    { name: "print", kind: "work", ask: "Print", answers: ["PrintResult"], refusals: [], answersSince: 1 },
  ],
  tables: [
    {
      name: "tickets",
      tag: 22067,
      message: "RowOfTickets",
      since: 1,
      changedIn: [2],
      extendedIn: [],
      key: [{ name: "id", kind: "number" }],
      indexes: {},
    },
  ],
  timers: [
    { name: "departure", key: { kind: "string" } },
  ],
  systemTablesSince: 1,
  strictSince: 1,
  editionsSince: { 2: 1 },
  removedFields: {"row":{"RowOfTickets":[[1,2]]},"query":{"Tickets":[[1,2]]}} as const,
  convertedIn: {"row":{"RowOfTickets":[2]}} as const,
  shortForm: { isReleased: true },
  needsOwnService: true,
  layoutDigests: [3161664363, 445497571, 4037915259, 803999985, 1226288623, 763493401] as readonly number[],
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
