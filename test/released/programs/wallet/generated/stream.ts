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
      {"op":"branch","ranges":[[4302,4302,13],[7770,7770,9],[12214,12214,15],[16842,16842,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no CommandMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"Note.text"},
      {"op":"take","size":1},
      {"op":"end"},
      {"op":"skip","bits":64},
      {"op":"varint","size":5,"isSigned":false,"path":"Pay.payee"},
      {"op":"take","size":1},
      {"op":"end"},
      {"op":"skip","bits":64},
      {"op":"end"},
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
      {"op":"branch","ranges":[[820,820,6],[12265,12265,6],[22589,22589,6],[24446,24446,7]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no ResultMessage"},
      {"op":"end"},
      {"op":"skip","bits":64},
      {"op":"varint","size":5,"isSigned":false,"path":"PayResult.token"},
      {"op":"take","size":1},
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
      {"op":"branch","ranges":[[16297,16297,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryMessage"},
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
      {"op":"branch","ranges":[[1,1,3],[2,2,15]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[260,260,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryResultMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"PaymentsResult.byId"},
      {"op":"repeat","size":19,"target":10},
      {"op":"call","target":27},
      {"op":"next","target":8},
      {"op":"varint","size":5,"isSigned":false,"path":"PaymentsResult.byPayee"},
      {"op":"repeat","size":19,"target":14},
      {"op":"call","target":27},
      {"op":"next","target":12},
      {"op":"end"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[260,260,18]],"target":17},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryResultMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"PaymentsResult.byId"},
      {"op":"repeat","size":18,"target":22},
      {"op":"call","target":39},
      {"op":"next","target":20},
      {"op":"varint","size":5,"isSigned":false,"path":"PaymentsResult.byPayee"},
      {"op":"repeat","size":18,"target":26},
      {"op":"call","target":39},
      {"op":"next","target":24},
      {"op":"end"},
      {"op":"skip","bits":128},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,31],[1,1,32]],"target":30},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"Payment.note","problem":"is {}, a flag is 0 or 1"},
      {"op":"branch","ranges":[],"target":34},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.note"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.payee"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.token"},
      {"op":"take","size":1},
      {"op":"return"},
      {"op":"skip","bits":64},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.payee"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.token"},
      {"op":"take","size":1},
      {"op":"skip","bits":64},
      {"op":"return"},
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
      {"op":"branch","ranges":[[17976,17976,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no WorkMessage"},
      {"op":"skip","bits":128},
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
      {"op":"branch","ranges":[[13963,13963,6]],"target":5},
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
      {"op":"branch","ranges":[[2314,2314,6],[18362,18362,8]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":17},
      {"op":"end"},
      {"op":"call","target":21},
      {"op":"end"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[2314,2314,13],[18362,18362,15]],"target":12},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":33},
      {"op":"end"},
      {"op":"call","target":37},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"EventsRow.text"},
      {"op":"take","size":1},
      {"op":"skip","bits":64},
      {"op":"return"},
      {"op":"skip","bits":128},
      {"op":"read","bits":8,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[0,0,25],[1,1,26]],"target":24},
      {"op":"refuse","code":"ERR_WIRE_OUT_OF_RANGE","path":"Payment.note","problem":"is {}, a flag is 0 or 1"},
      {"op":"branch","ranges":[],"target":28},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.note"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.payee"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.token"},
      {"op":"take","size":1},
      {"op":"return"},
      {"op":"varint","size":5,"isSigned":false,"path":"EventsRow.text"},
      {"op":"take","size":1},
      {"op":"skip","bits":64},
      {"op":"return"},
      {"op":"skip","bits":64},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.payee"},
      {"op":"take","size":1},
      {"op":"varint","size":5,"isSigned":false,"path":"Payment.token"},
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
