/**
 * Entry point `hawser/protocol`: the messages of the wire protocol, their codec, and the behaviour of both sides
 * without any I/O. `hawser/client` and `hawser/server` export the error classes; here `RequestError` is a message.
 */

/** The records of the log and of snapshots, which `SessionTable` applies and restores. */
export type * as Log from "../../generated/log/messages.ts";
export type { EndReason, LogRecord, SnapshotRecord } from "../../generated/log/messages.ts";
/** The first bytes of a frame that is too long, which identify the request or answer in it. */
export type * as Head from "../../generated/message-head/messages.ts";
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
export { Call, type CallExtras, type CallId } from "./client/call.ts";
export type * from "./client/client-events.ts";
export { ClientSession } from "./client/client-session.ts";
export type { ClientFigures, ClientTally } from "./client/client-tally.ts";
export type { ClientSessionLimits } from "./client/limits.ts";
export type { SavedSession } from "./client/request-id-reserve.ts";
export type { EntryChanges } from "./replicated/entry-changes.ts";
export type { WorkCounts } from "./replicated/jobs/job-queue.ts";
export type { ReplicatedLimits as SessionTableLimits } from "./replicated/limits.ts";
export type { LogFormat } from "./replicated/log-formats.ts";
export type { OutcomeChecks } from "./replicated/outcome-checks.ts";
export type { Crc32 } from "./replicated/outcome-digest.ts";
export {
  type AppliedEntry,
  ReplicatedState as SessionTable,
  type StateEffect as TableEffect,
  type StateFigures as TableFigures,
} from "./replicated/replicated-state.ts";
export type { CachedResponse, KeptResponses } from "./replicated/response-cache.ts";
export type { ServiceState } from "./replicated/service-state.ts";
export type { CommandState, PendingServerRequest, Session, SessionOrigin } from "./replicated/session.ts";
export type { AttemptEnded, RunningAttempt } from "./replicated/state-effect.ts";
export type {
  ApplyContext,
  CommandContext,
  KeyRange,
  QueryContext,
  SessionEndReason,
  SessionInfo,
  SnapshotContext,
  StateMachine,
  Timers,
  Work,
  WorkContext,
  WorkDoneContext,
  WorkId,
  WorkOptions,
} from "./replicated/state-machine.ts";
export type { StateMachineReport } from "./replicated/state-machine-report.ts";
export type { StateView as TableView } from "./replicated/state-view.ts";
export type * from "./server/authorization.ts";
export type { ClientIdentity } from "./server/client-identity.ts";
export type { ServerEndpointLimits } from "./server/limits.ts";
export type * from "./server/rates.ts";
export { ServerEndpoint } from "./server/server-endpoint.ts";
export type * from "./server/server-events.ts";
export type { ServerLoad, WatchLoad } from "./server/server-load.ts";
export type { QueryOutcome, RequestOutcome, ServerTally } from "./server/server-tally.ts";
export type { SessionStatus } from "./server/session-status.ts";
export type { Allowance } from "./server/token-bucket.ts";
export type { AnswerHead, FrameLengths, RequestHead } from "./shared/message-head.ts";
export type { TraceContext } from "./shared/trace-context.ts";
