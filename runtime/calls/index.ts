/**
 * Entry point `hawser/calls`: clients and servers for the `flows` of your own protocol, with the `calls.ts` that
 * `--emit calls` generates. These calls have no sessions and no retries.
 */
export { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
export type { CallClient, CallClientOptions, CallConnection, FlowCallOptions, NewConnection } from "./client.ts";
export type {
  Calls,
  CallTypes,
  Cancelling,
  Counter,
  FamilyCodec,
  Flow,
  IdRange,
  Mark,
  MoreRequests,
  Negotiation,
  TypedMessage,
  VersionedMessage,
} from "./core/flows.ts";
export { PeerError, type PeerErrorCode } from "./core/peer-error.ts";
export type { CallPeer, CallServer, CallServerOptions, FlowContext, RefusalOptions } from "./server-types.ts";
export { type ByteStream, connectStream, serveStream } from "./stream.ts";
export { connectTransport, type ListeningCallServer, serveTransport } from "./transport.ts";
export { connectZeromq, type DealerOptions, type DealerSocket, type RouterSocket, serveZeromq } from "./zeromq.ts";
