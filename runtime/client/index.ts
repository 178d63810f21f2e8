/**
 * Entry point `hawser/client`: a session with a replicated service.
 */
export type { ProtocolVersion } from "../../generated/protocol/codec.ts";
export type { Member } from "../../generated/protocol/messages.ts";
export { type Limits, limits } from "../limits.ts";
export type { CircuitState } from "../protocol/client/circuit-breaker.ts";
export type { ClientStatus, Staleness } from "../protocol/client/client-events.ts";
export type { ClientObservation, ClientStateName, ObservedEvent } from "../protocol/client/client-observation.ts";
export type { RetryOptions, RetryPolicy } from "../protocol/client/retry-policy.ts";
export {
  InvalidArgumentError,
  isRequestError,
  isSessionError,
  type Outcome,
  RequestError,
  type RequestErrorCode,
  SessionError,
  type SessionErrorCode,
} from "../protocol/shared/errors.ts";
export type { PayloadCodec, PayloadDecoder, PayloadEncoder } from "../protocol/shared/payload-codec.ts";
export type { TraceContext } from "../protocol/shared/trace-context.ts";
export type { Logger } from "../shared/telemetry/logging.ts";
export type { AttributesOf, CollectedName, HistogramName, MetricName } from "../shared/telemetry/metrics.ts";
export type { ObservationOptions } from "../shared/telemetry/options.ts";
export type {
  Attributes,
  MetricSource,
  Observe,
  Recorder,
  Span,
  SpanOptions,
  Telemetry,
  Tracer,
} from "../shared/telemetry/telemetry.ts";
export type { TransportName } from "../transport/named.ts";
export type { ClientConnection, ConnectionHandlers, LongFrame, MemberLink, Transport } from "../transport/transport.ts";
export { type Client, connect, createClient } from "./client.ts";
export type {
  AnswerOf,
  Asking,
  BytesCodec,
  ClientCodec,
  CommandOf,
  Decoded,
  Encoded,
  FlowsOf,
  QueryOf,
  QueryResultOf,
  ResultOf,
  ServerRequestOf,
} from "./codec.ts";
export type { CallOptions, ConnectOptions, SubmitOptions, WatchOptions } from "./options.ts";
export { type LiveList, type PagesState, type RowOf, subscribePages } from "./pages.ts";
export { retryPolicy } from "./retry.ts";
export type { ReceivedServerRequest } from "./server-request.ts";
export {
  connectService,
  type ServiceClient,
  type ServiceClientOptions,
  type ServiceUrl,
  withCurrentShape,
} from "./service-client.ts";
export { type TabSession, tabSession } from "./tab-session.ts";
export type { Subscription, WatchState } from "./watches.ts";
export {
  type BytesResult,
  extendAttempt,
  type KeptLiterals,
  type Literal,
  type WorkAttempt,
  type WorkerOptions,
  type WorkHandler,
  type WorkHandlers,
} from "./worker.ts";
