// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
import * as wire from "hawser/wire";
import * as codec from "./codec.ts";

/** Reads the messages of the family `command` from a stream of bytes. */
export const commandMessageStream: wire.MessageStream<codec.DecodedCommandMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[10620,10620,8],[13509,13509,6],[29036,29036,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no CommandMessage"},
      {"op":"skip","bits":64},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"Publish.line"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Publish.texts"},
      {"op":"repeat","size":1,"target":15},
      {"op":"varint","size":5,"isSigned":false,"path":"Publish.texts"},
      {"op":"take","size":1},
      {"op":"next","target":12},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeCommandMessage,
);

/** Reads the messages of the family `result` from a stream of bytes. */
export const resultMessageStream: wire.MessageStream<codec.DecodedResultMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[2967,2967,8],[6294,6294,6],[13909,13909,8]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no ResultMessage"},
      {"op":"skip","bits":64},
      {"op":"end"},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeResultMessage,
);

/** Reads the messages of the family `query` from a stream of bytes. */
export const queryMessageStream: wire.MessageStream<codec.DecodedQueryMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[16230,16230,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryMessage"},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,9],[1,1,10]],"target":8},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"Invoices.cursor","problem":"is {}, a flag is 0 or 1"},
      {"op":"branch","ranges":[],"target":12},
      {"op":"varint","size":5,"isSigned":false,"path":"Invoices.cursor"},
      {"op":"take","size":1},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,15],[1,1,16]],"target":14},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"Invoices.limit","problem":"is {}, a flag is 0 or 1"},
      {"op":"branch","ranges":[],"target":17},
      {"op":"skip","bits":64},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,20],[1,1,21]],"target":19},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"Invoices.until","problem":"is {}, a flag is 0 or 1"},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"Invoices.until"},
      {"op":"take","size":1},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeQueryMessage,
);

/** Reads the messages of the family `queryResult` from a stream of bytes. */
export const queryResultMessageStream: wire.MessageStream<codec.DecodedQueryResultMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[24116,24116,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryResultMessage"},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,9],[1,1,10]],"target":8},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"InvoicesResult.next","problem":"is {}, a flag is 0 or 1"},
      {"op":"branch","ranges":[],"target":12},
      {"op":"varint","size":5,"isSigned":false,"path":"InvoicesResult.next"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"InvoicesResult.rows"},
      {"op":"take","size":18},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,17],[1,1,18]],"target":16},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"InvoicesResult.split","problem":"is {}, a flag is 0 or 1"},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"InvoicesResult.split"},
      {"op":"take","size":1},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeQueryResultMessage,
);

/** Reads the messages of the family `work` from a stream of bytes. */
export const workMessageStream: wire.MessageStream<codec.DecodedWorkMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[18422,18422,8],[25327,25327,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no WorkMessage"},
      {"op":"skip","bits":64},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"Export.texts"},
      {"op":"repeat","size":1,"target":13},
      {"op":"varint","size":5,"isSigned":false,"path":"Export.texts"},
      {"op":"take","size":1},
      {"op":"next","target":10},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeWorkMessage,
);

/** Reads the messages of the family `workResult` from a stream of bytes. */
export const workResultMessageStream: wire.MessageStream<codec.DecodedWorkResultMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[21365,21365,6],[26369,26369,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no WorkResultMessage"},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeWorkResultMessage,
);

/** Reads the messages of the family `row` from a stream of bytes. */
export const rowMessageStream: wire.MessageStream<codec.DecodedRowMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,1,3],[2,2,10]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[2314,2314,6],[11301,11301,8]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":19},
      {"op":"end"},
      {"op":"skip","bits":144},
      {"op":"end"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[2314,2314,13],[11301,11301,15],[12645,12645,17]],"target":12},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":23},
      {"op":"end"},
      {"op":"skip","bits":144},
      {"op":"end"},
      {"op":"skip","bits":128},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"EventsRow.text"},
      {"op":"take","size":1},
      {"op":"skip","bits":64},
      {"op":"return"},
      {"op":"varint","size":5,"isSigned":false,"path":"EventsRow.text"},
      {"op":"take","size":1},
      {"op":"skip","bits":64},
      {"op":"return"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeRowMessage,
);

/** Reads the messages of the family `callerClaims` from a stream of bytes. */
export const callerClaimsMessageStream: wire.MessageStream<codec.DecodedCallerClaimsMessage> = /* @__PURE__ */ wire.messageStream(
  {
    instructions: [
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,2,3]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[1,1,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no CallerClaimsMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"Claims.tenant"},
      {"op":"take","size":1},
      {"op":"end"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeCallerClaimsMessage,
);
