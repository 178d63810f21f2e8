// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

const shapes: wire.JsonShapes = {
  "Status": {"kind":"enum","names":["Open","Paid","Late"],"numbers":[1,2,3]},
  "Claims": {
    "kind": "record",
    "fields": [
      {"name":"tenant","shape":{"kind":"text"}}
    ]
  },
  "EventsRow": {
    "kind": "record",
    "fields": [
      {"name":"text","shape":{"kind":"text"}},
      {"name":"times","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
    ]
  },
  "Invoice": {
    "kind": "record",
    "fields": [
      {
        "name": "cents",
        "shape": {"kind":"integer","min":-9007199254740991,"max":9007199254740991},
        "versions": {
          "since": 1,
          "formerNames": [
            {"before":2,"name":"amount"}
          ]
        }
      },
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"status","shape":{"kind":"named","name":"Status"}}
    ]
  },
  "MarksRow": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"index","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
    ]
  },
  "Bill": {
    "kind": "record",
    "fields": [
      {"name":"cents","shape":{"kind":"integer","min":-9007199254740991,"max":9007199254740991}}
    ]
  },
  "Publish": {
    "kind": "record",
    "fields": [
      {"name":"line","shape":{"kind":"text"}},
      {"name":"texts","shape":{"kind":"list","item":{"kind":"text"}}}
    ]
  },
  "Remind": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "BillResult": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "PublishResult": {"kind":"record","fields":[]},
  "RemindResult": {"kind":"record","fields":[]},
  "Invoices": {
    "kind": "record",
    "fields": [
      {"name":"cursor","shape":{"kind":"text"},"isOptional":true,"isNullAbsent":true},
      {"name":"limit","shape":{"kind":"integer","min":1,"max":9007199254740991},"isOptional":true,"isNullAbsent":true},
      {"name":"until","shape":{"kind":"text"},"isOptional":true,"isNullAbsent":true}
    ]
  },
  "InvoicesResult": {
    "kind": "record",
    "fields": [
      {"name":"next","shape":{"kind":"text"},"isOptional":true,"isNullAbsent":true},
      {"name":"rows","shape":{"kind":"list","item":{"kind":"named","name":"Invoice"}}},
      {"name":"split","shape":{"kind":"text"},"isOptional":true,"isNullAbsent":true}
    ]
  },
  "Charge": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Export": {
    "kind": "record",
    "fields": [
      {"name":"texts","shape":{"kind":"list","item":{"kind":"text"}}}
    ]
  },
  "ChargeResult": {"kind":"record","fields":[]},
  "ExportResult": {"kind":"record","fields":[]},
  "RowOfEvents": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"EventsRow"}}
    ]
  },
  "RowOfInvoices": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Invoice"}}
    ]
  },
  "RowOfMarks": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"MarksRow"}}
    ]
  },
  "ClaimsOfCaller": {
    "kind": "record",
    "fields": [
      {"name":"claims","shape":{"kind":"named","name":"Claims"}}
    ]
  },
  "CommandMessage": {"kind":"union","cases":{"Bill":"Bill","Publish":"Publish","Remind":"Remind"},"isFamily":true},
  "ResultMessage": {
    "kind": "union",
    "cases": {"BillResult":"BillResult","PublishResult":"PublishResult","RemindResult":"RemindResult"},
    "isFamily": true
  },
  "QueryMessage": {"kind":"union","cases":{"Invoices":"Invoices"},"isFamily":true},
  "QueryResultMessage": {"kind":"union","cases":{"InvoicesResult":"InvoicesResult"},"isFamily":true},
  "WorkMessage": {"kind":"union","cases":{"Charge":"Charge","Export":"Export"},"isFamily":true},
  "WorkResultMessage": {
    "kind": "union",
    "cases": {"ChargeResult":"ChargeResult","ExportResult":"ExportResult"},
    "isFamily": true
  },
  "RowMessage": {
    "kind": "union",
    "cases": {"RowOfEvents":"RowOfEvents","RowOfInvoices":"RowOfInvoices","RowOfMarks":"RowOfMarks"},
    "isFamily": true
  },
  "CallerClaimsMessage": {"kind":"union","cases":{"ClaimsOfCaller":"ClaimsOfCaller"},"isFamily":true}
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

/** Turns the messages of the family `callerClaims` into JSON, and JSON into such messages. */
export const callerClaimsMessageJson: wire.JsonCodec<messages.CallerClaimsMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "CallerClaimsMessage",
  () => [codec.callerClaimsMessageCodec(2), codec.callerClaimsMessageCodec(1)],
  [2, 1],
);
