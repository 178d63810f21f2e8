/**
 * The messages whose senders are known to check the peer's version, or to need no check. A new message of the schema is in
 * neither type, so `send` does not compile with it, and `sendSince` makes its sender name a version. Do not extend the lists.
 */
import type { ClientMessage, ServerMessage } from "../../../generated/protocol/messages.ts";

export type KnownClientMessage = Extract<
  ClientMessage,
  {
    readonly type:
      | "CreateSession"
      | "ContinueSession"
      | "KeepAlive"
      | "ClientRequest"
      | "ServerRequestAck"
      | "CloseSession"
      | "Query"
      | "RequestTrace"
      | "Watch"
      | "WatchCredit"
      | "Unwatch"
      | "FinishWork"
      | "TakeWork"
      | "GroupWatches";
  }
>;

export type KnownServerMessage = Extract<
  ServerMessage,
  {
    readonly type:
      | "SessionCreated"
      | "SessionContinued"
      | "SessionRejected"
      | "SessionClosed"
      | "KeepAliveResponse"
      | "ClientResponse"
      | "ServerRequest"
      | "RequestError"
      | "QueryResponse"
      | "QueryError"
      | "ClusterChanged"
      | "EpochBegan"
      | "WatchAnswer"
      | "WatchError"
      | "WorkRequest"
      | "WatchesCurrent"
      | "WatchRefused";
  }
>;
