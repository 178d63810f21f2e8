/**
 * Entry point `hawser/protocol`: the messages of the wire protocol and their codec. `hawser/client` and `hawser/server`
 * export the error classes; here `RequestError` is a message.
 */
export {
  byteLengthOfClientMessage,
  byteLengthOfServerMessage,
  type DecodedClientMessage,
  type DecodedServerMessage,
  decodeClientMessage,
  decodeServerMessage,
  encodeClientMessage,
  encodeClientMessageInto,
  encodeServerMessage,
  encodeServerMessageInto,
  type ProtocolVersion,
} from "../../generated/protocol/codec.ts";
export type * from "../../generated/protocol/messages.ts";
export { type Limits, limits } from "../limits.ts";
export { WireError, type WireErrorCode } from "../wire/index.ts";
// The signatures of other entry points mention these types.
export type { Call, CallExtras, CallId } from "./client/call.ts";
export type { ClientEffect } from "./client/client-events.ts";
export type { ClientSessionLimits } from "./client/limits.ts";
export type { SavedSession } from "./client/request-id-reserve.ts";
export type { ReplicatedLimits as SessionTableLimits } from "./replicated/limits.ts";
export type { LogFormat } from "./replicated/log-formats.ts";
export type { StateFigures as TableFigures } from "./replicated/replicated-state.ts";
export type { ServerEndpointLimits } from "./server/limits.ts";
export type { Admission, Allowances } from "./server/rates.ts";
export type { Allowance } from "./server/token-bucket.ts";
