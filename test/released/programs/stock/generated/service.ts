// Generated from stock.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

/** The types of the service's calls, tables and timers, for `ServiceContext<Types>` and its like. */
export type Types = {
  commands: {
    Add: { ask: messages.Add; answer: messages.Number | messages.Short };
    Mark: { ask: messages.Mark; answer: messages.Number };
    Remind: { ask: messages.Remind; answer: messages.Number };
    Forget: { ask: messages.Forget; answer: messages.Number };
    Order: { ask: messages.Order; answer: messages.Number };
    Cancel: { ask: messages.Cancel; answer: messages.Number };
    Break: { ask: messages.Break; answer: messages.Number };
  };
  queries: {
    Look: { ask: messages.Look; answer: messages.Rows };
  };
  work: {
    Ship: { ask: messages.Ship; answer: messages.Shipped };
  };
  tables: {
    items: {
      row: messages.Item;
      key: [name: NonNullable<messages.Item["name"]>];
      indexes: {
        byCount: [count: NonNullable<messages.Item["count"]>, name: NonNullable<messages.Item["name"]>];
      };
    };
    oldLabels: {
      row: messages.Label;
      key: [name: NonNullable<messages.Label["name"]>];
      indexes: Record<never, never>;
    };
    labels: {
      row: messages.Label;
      key: [text: NonNullable<messages.Label["text"]>, name: NonNullable<messages.Label["name"]>];
      indexes: Record<never, never>;
    };
    events: {
      row: messages.Event;
      key: [id: NonNullable<messages.Event["id"]>];
      indexes: Record<never, never>;
    };
  };
  timers: {
    reminder: messages.Name;
  };
  serverRequest: never;
};

const layout = {
  name: "stock",
  versions: [1, 2],
  flows: [
    { name: "add", kind: "command", ask: "Add", answers: ["Number"], refusals: ["Short"] },
    { name: "mark", kind: "command", ask: "Mark", answers: ["Number"], refusals: [] },
    { name: "remind", kind: "command", ask: "Remind", answers: ["Number"], refusals: [] },
    { name: "forget", kind: "command", ask: "Forget", answers: ["Number"], refusals: [] },
    { name: "order", kind: "command", ask: "Order", answers: ["Number"], refusals: [] },
    { name: "cancel", kind: "command", ask: "Cancel", answers: ["Number"], refusals: [] },
    { name: "break", kind: "command", ask: "Break", answers: ["Number"], refusals: [] },
    { name: "look", kind: "query", ask: "Look", answers: ["Rows"], refusals: [] },
    { name: "ship", kind: "work", ask: "Ship", answers: ["Shipped"], refusals: [] },
  ],
  tables: [
    {
      name: "items",
      tag: 1,
      message: "RowOfItems",
      since: 1,
      key: [{ name: "name", kind: "string" }],
      indexes: {
        byCount: [{ name: "count", kind: "number" }],
      },
    },
    {
      name: "oldLabels",
      tag: 2,
      message: "RowOfOldLabels",
      since: 1,
      removed: 2,
      key: [{ name: "name", kind: "string" }],
      indexes: {},
    },
    {
      name: "labels",
      tag: 3,
      message: "RowOfLabels",
      since: 2,
      key: [{ name: "text", kind: "string" }, { name: "name", kind: "string" }],
      indexes: {},
    },
    {
      name: "events",
      tag: 4,
      message: "RowOfEvents",
      since: 1,
      key: [{ name: "id", kind: "number" }],
      indexes: {},
    },
  ],
  timers: [
    { name: "reminder", key: { kind: "string" } },
  ],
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
export const definition: typeof layout & { readonly codecs: typeof codecs; readonly types?: Types } = {
  ...layout,
  codecs,
};
