/**
 * The part of the entry point `hawser` that runs in a page. Bundlers choose this module by the condition `browser`, so they
 * never meet the server's imports of Node's modules.
 */
export {
  type AnswerOf,
  type CallOptions,
  type Client,
  type ClientCodec,
  type ClientStatus,
  type CommandOf,
  type ConnectOptions,
  connect,
  createClient,
  extendAttempt,
  InvalidArgumentError,
  isRequestError,
  isSessionError,
  type Outcome,
  type QueryOf,
  type QueryResultOf,
  RequestError,
  type RequestErrorCode,
  type ResultOf,
  retryPolicy,
  SessionError,
  type SessionErrorCode,
  type SubmitOptions,
  type TabSession,
  tabSession,
  type WatchOptions,
  type WorkAttempt,
} from "./client/index.ts";
export { type WebSocketOptions, webSocket } from "./transport/websocket/client.ts";
