// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

const shapes: wire.JsonShapes = {
  "EventsRow": {
    "kind": "record",
    "fields": [
      {"name":"text","shape":{"kind":"text"}},
      {"name":"times","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
    ]
  },
  "Payment": {
    "kind": "record",
    "fields": [
      {
        "name": "euros",
        "shape": {"kind":"float","bits":64},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":1,"removed":2}
      },
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {
        "name": "note",
        "shape": {"kind":"text"},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":1,"removed":2,"isIgnorable":true}
      },
      {"name":"payee","shape":{"kind":"text"}},
      {"name":"token","shape":{"kind":"text"}},
      {
        "name": "cents",
        "shape": {"kind":"integer","min":-9007199254740991,"max":9007199254740991},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":2}
      }
    ]
  },
  "Note": {
    "kind": "record",
    "fields": [
      {"name":"text","shape":{"kind":"text"}}
    ]
  },
  "Pay": {
    "kind": "record",
    "fields": [
      {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}},
      {"name":"payee","shape":{"kind":"text"}}
    ]
  },
  "Scan": {
    "kind": "record",
    "fields": [
      {"name":"reads","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
    ]
  },
  "Spin": {"kind":"record","fields":[]},
  "NoteResult": {"kind":"record","fields":[]},
  "PayResult": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"token","shape":{"kind":"text"}}
    ]
  },
  "ScanResult": {"kind":"record","fields":[]},
  "SpinResult": {"kind":"record","fields":[]},
  "Payments": {"kind":"record","fields":[]},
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
      {
        "name": "euros",
        "shape": {"kind":"float","bits":64},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":1,"removed":2}
      },
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {
        "name": "cents",
        "shape": {"kind":"integer","min":-9007199254740991,"max":9007199254740991},
        "isOptional": true,
        "isNullAbsent": true,
        "versions": {"since":2}
      }
    ]
  },
  "TransferResult": {"kind":"record","fields":[]},
  "RowOfEvents": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"EventsRow"}}
    ]
  },
  "RowOfPayments": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Payment"}}
    ]
  },
  "CommandMessage": {"kind":"union","cases":{"Note":"Note","Pay":"Pay","Scan":"Scan","Spin":"Spin"},"isFamily":true},
  "ResultMessage": {
    "kind": "union",
    "cases": {"NoteResult":"NoteResult","PayResult":"PayResult","ScanResult":"ScanResult","SpinResult":"SpinResult"},
    "isFamily": true
  },
  "QueryMessage": {"kind":"union","cases":{"Payments":"Payments"},"isFamily":true},
  "QueryResultMessage": {"kind":"union","cases":{"PaymentsResult":"PaymentsResult"},"isFamily":true},
  "WorkMessage": {"kind":"union","cases":{"Transfer":"Transfer"},"isFamily":true},
  "WorkResultMessage": {"kind":"union","cases":{"TransferResult":"TransferResult"},"isFamily":true},
  "RowMessage": {"kind":"union","cases":{"RowOfEvents":"RowOfEvents","RowOfPayments":"RowOfPayments"},"isFamily":true}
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
