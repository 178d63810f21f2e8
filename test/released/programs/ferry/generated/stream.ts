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
      {"op":"branch","ranges":[[29842,29842,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no CommandMessage"},
      {"op":"skip","bits":64},
      {"op":"varint","size":5,"isSigned":false,"path":"Book.day"},
      {"op":"take","size":1},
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
      {"op":"branch","ranges":[[10849,10849,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no ResultMessage"},
      {"op":"skip","bits":128},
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
      {"op":"branch","ranges":[[10329,10329,6]],"target":5},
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
      {"op":"branch","ranges":[[1,1,3],[2,2,11]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[26128,26128,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryResultMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"TicketsResult.tickets"},
      {"op":"repeat","size":25,"target":10},
      {"op":"call","target":19},
      {"op":"next","target":8},
      {"op":"end"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[26128,26128,14]],"target":13},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no QueryResultMessage"},
      {"op":"varint","size":5,"isSigned":false,"path":"TicketsResult.tickets"},
      {"op":"repeat","size":25,"target":18},
      {"op":"call","target":23},
      {"op":"next","target":16},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"Ticket.day"},
      {"op":"take","size":1},
      {"op":"skip","bits":192},
      {"op":"return"},
      {"op":"varint","size":5,"isSigned":false,"path":"Ticket.day"},
      {"op":"take","size":1},
      {"op":"skip","bits":192},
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
      {"op":"branch","ranges":[[11497,11497,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no WorkMessage"},
      {"op":"skip","bits":64},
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
      {"op":"branch","ranges":[[7732,7732,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no WorkResultMessage"},
      {"op":"skip","bits":64},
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
      {"op":"branch","ranges":[[1,1,3],[2,2,8]],"target":2},
      {"op":"refuse","code":"ERR_WIRE_UNSUPPORTED_VERSION","path":"frame.version","problem":"is {}, expected 1, 2"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[22067,22067,6]],"target":5},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":13},
      {"op":"end"},
      {"op":"read","bits":16,"isSigned":false,"order":"big"},
      {"op":"branch","ranges":[[22067,22067,11]],"target":10},
      {"op":"refuse","code":"ERR_WIRE_UNKNOWN_DISCRIMINATOR","path":"frame.tag","problem":"is {}, which is no RowMessage"},
      {"op":"call","target":17},
      {"op":"end"},
      {"op":"varint","size":5,"isSigned":false,"path":"Ticket.day"},
      {"op":"take","size":1},
      {"op":"skip","bits":192},
      {"op":"return"},
      {"op":"varint","size":5,"isSigned":false,"path":"Ticket.day"},
      {"op":"take","size":1},
      {"op":"skip","bits":192},
      {"op":"return"},
    ],
    search: {
      checkedBits: 0,
    },
  },
  codec.decodeRowMessage,
);
