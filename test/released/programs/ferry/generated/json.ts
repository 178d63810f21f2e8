// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

const shapes: wire.JsonShapes = {
  "Ticket": {
    "kind": "record",
    "fields": [
      {"name":"day","shape":{"kind":"text"}},
      {
        "name": "euros",
        "shape": {"kind":"float","bits":64},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":1,"removed":2}
      },
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"seat","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {
        "name": "cents",
        "shape": {"kind":"integer","min":-9007199254740991,"max":9007199254740991},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":2}
      }
    ]
  },
  "Book": {
    "kind": "record",
    "fields": [
      {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}},
      {"name":"day","shape":{"kind":"text"}}
    ]
  },
  "BookResult": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"seat","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Tickets": {"kind":"record","fields":[]},
  "TicketsResult": {
    "kind": "record",
    "fields": [
      {"name":"tickets","shape":{"kind":"list","item":{"kind":"named","name":"Ticket"}}}
    ]
  },
  "Print": {
    "kind": "record",
    "fields": [
      {"name":"ticket","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "PrintResult": {
    "kind": "record",
    "fields": [
      {"name":"copies","shape":{"kind":"integer","min":1,"max":9}}
    ]
  },
  "RowOfTickets": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Ticket"}}
    ]
  },
  "CommandMessage": {"kind":"union","cases":{"Book":"Book"},"isFamily":true},
  "ResultMessage": {"kind":"union","cases":{"BookResult":"BookResult"},"isFamily":true},
  "QueryMessage": {"kind":"union","cases":{"Tickets":"Tickets"},"isFamily":true},
  "QueryResultMessage": {"kind":"union","cases":{"TicketsResult":"TicketsResult"},"isFamily":true},
  "WorkMessage": {"kind":"union","cases":{"Print":"Print"},"isFamily":true},
  "WorkResultMessage": {"kind":"union","cases":{"PrintResult":"PrintResult"},"isFamily":true},
  "RowMessage": {"kind":"union","cases":{"RowOfTickets":"RowOfTickets"},"isFamily":true}
};

/** Turns the messages of the family `command` into JSON, and JSON into such messages. */
export const commandMessageJson: wire.JsonCodec<messages.CommandMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "CommandMessage",
  () => [codec.commandMessageCodec(2), codec.commandMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `result` into JSON, and JSON into such messages. */
export const resultMessageJson: wire.JsonCodec<messages.ResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "ResultMessage",
  () => [codec.resultMessageCodec(2), codec.resultMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `query` into JSON, and JSON into such messages. */
export const queryMessageJson: wire.JsonCodec<messages.QueryMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "QueryMessage",
  () => [codec.queryMessageCodec(2), codec.queryMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `queryResult` into JSON, and JSON into such messages. */
export const queryResultMessageJson: wire.JsonCodec<messages.QueryResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "QueryResultMessage",
  () => [codec.queryResultMessageCodec(2), codec.queryResultMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `work` into JSON, and JSON into such messages. */
export const workMessageJson: wire.JsonCodec<messages.WorkMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "WorkMessage",
  () => [codec.workMessageCodec(2), codec.workMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `workResult` into JSON, and JSON into such messages. */
export const workResultMessageJson: wire.JsonCodec<messages.WorkResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "WorkResultMessage",
  () => [codec.workResultMessageCodec(2), codec.workResultMessageCodec(1)],
  [2, 1],
);

/** Turns the messages of the family `row` into JSON, and JSON into such messages. */
export const rowMessageJson: wire.JsonCodec<messages.RowMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "RowMessage",
  () => [codec.rowMessageCodec(2), codec.rowMessageCodec(1)],
  [2, 1],
);
