// Generated from stock.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import * as codec from "./codec.ts";
import type * as messages from "./messages.ts";

const shapes: wire.JsonShapes = {
  "Item": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"count","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"note","shape":{"kind":"text"},"isOptional":true}
    ]
  },
  "Label": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"text","shape":{"kind":"text"}}
    ]
  },
  "Event": {
    "kind": "record",
    "fields": [
      {"name":"id","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"text","shape":{"kind":"text"}}
    ]
  },
  "Add": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"amount","shape":{"kind":"integer","min":-2147483648,"max":2147483647}}
    ]
  },
  "Mark": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"text","shape":{"kind":"text"}}
    ]
  },
  "Remind": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"afterMs","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Forget": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}}
    ]
  },
  "Order": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}},
      {"name":"delayMs","shape":{"kind":"integer","min":0,"max":9007199254740991}},
      {"name":"timeoutMs","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Cancel": {
    "kind": "record",
    "fields": [
      {"name":"workId","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Break": {"kind":"record","fields":[]},
  "Number": {
    "kind": "record",
    "fields": [
      {"name":"value","shape":{"kind":"integer","min":0,"max":9007199254740991}}
    ]
  },
  "Short": {"kind":"record","fields":[]},
  "Look": {"kind":"record","fields":[]},
  "Rows": {
    "kind": "record",
    "fields": [
      {"name":"items","shape":{"kind":"list","item":{"kind":"named","name":"Item"}}},
      {"name":"labels","shape":{"kind":"list","item":{"kind":"named","name":"Label"}}},
      {"name":"events","shape":{"kind":"list","item":{"kind":"text"}}}
    ]
  },
  "Ship": {
    "kind": "record",
    "fields": [
      {"name":"name","shape":{"kind":"text"}}
    ]
  },
  "Shipped": {"kind":"record","fields":[]},
  "RowOfItems": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Item"}}
    ]
  },
  "RowOfOldLabels": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Label"}}
    ]
  },
  "RowOfLabels": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Label"}}
    ]
  },
  "RowOfEvents": {
    "kind": "record",
    "fields": [
      {"name":"row","shape":{"kind":"named","name":"Event"}}
    ]
  },
  "CommandMessage": {
    "kind": "union",
    "cases": {
      "Add": "Add",
      "Mark": "Mark",
      "Remind": "Remind",
      "Forget": "Forget",
      "Order": "Order",
      "Cancel": "Cancel",
      "Break": "Break"
    },
    "isFamily": true
  },
  "ResultMessage": {"kind":"union","cases":{"Number":"Number","Short":"Short"},"isFamily":true},
  "QueryMessage": {"kind":"union","cases":{"Look":"Look"},"isFamily":true},
  "QueryResultMessage": {"kind":"union","cases":{"Rows":"Rows"},"isFamily":true},
  "WorkMessage": {"kind":"union","cases":{"Ship":"Ship"},"isFamily":true},
  "WorkResultMessage": {"kind":"union","cases":{"Shipped":"Shipped"},"isFamily":true},
  "RowMessage": {
    "kind": "union",
    "cases": {
      "RowOfItems": "RowOfItems",
      "RowOfOldLabels": "RowOfOldLabels",
      "RowOfLabels": "RowOfLabels",
      "RowOfEvents": "RowOfEvents"
    },
    "isFamily": true
  }
};

/** Turns the messages of the family `command` into JSON, and JSON into such messages. */
export const commandMessageJson: wire.JsonCodec<messages.CommandMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "CommandMessage",
  () => [codec.commandMessageCodec(2), codec.commandMessageCodec(1)],
);

/** Turns the messages of the family `result` into JSON, and JSON into such messages. */
export const resultMessageJson: wire.JsonCodec<messages.ResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "ResultMessage",
  () => [codec.resultMessageCodec(2), codec.resultMessageCodec(1)],
);

/** Turns the messages of the family `query` into JSON, and JSON into such messages. */
export const queryMessageJson: wire.JsonCodec<messages.QueryMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "QueryMessage",
  () => [codec.queryMessageCodec(2), codec.queryMessageCodec(1)],
);

/** Turns the messages of the family `queryResult` into JSON, and JSON into such messages. */
export const queryResultMessageJson: wire.JsonCodec<messages.QueryResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "QueryResultMessage",
  () => [codec.queryResultMessageCodec(2), codec.queryResultMessageCodec(1)],
);

/** Turns the messages of the family `work` into JSON, and JSON into such messages. */
export const workMessageJson: wire.JsonCodec<messages.WorkMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "WorkMessage",
  () => [codec.workMessageCodec(2), codec.workMessageCodec(1)],
);

/** Turns the messages of the family `workResult` into JSON, and JSON into such messages. */
export const workResultMessageJson: wire.JsonCodec<messages.WorkResultMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "WorkResultMessage",
  () => [codec.workResultMessageCodec(2), codec.workResultMessageCodec(1)],
);

/** Turns the messages of the family `row` into JSON, and JSON into such messages. */
export const rowMessageJson: wire.JsonCodec<messages.RowMessage> = /* @__PURE__ */ wire.jsonCodec(
  shapes,
  "RowMessage",
  () => [codec.rowMessageCodec(2), codec.rowMessageCodec(1)],
);
