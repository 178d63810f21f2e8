/**
 * Entry point `hawser/server`: one member of a replicated service. Engines have entry points of their own, so that you
 * only load the store that you use: `hawser/server/lmdb`, `hawser/server/etcd`, `hawser/server/memory`.
 */
export type { ProtocolVersion } from "../../generated/protocol/codec.ts";
export type { Member } from "../../generated/protocol/messages.ts";
export { type Limits, limits } from "../limits.ts";
export { type BackupBytes, type BackupInfo, verifyBackup } from "../operations/backup/backup-file.ts";
export { type RestoreOptions, restoreBackup } from "../operations/backup/restore.ts";
export type { Loading, ServedSession, ServerStatus } from "../operations/monitoring/server-status.ts";
export type { FailedAttempt, ServiceStatus, UnfinishedWork } from "../operations/monitoring/service-status.ts";
export type { WorkCounts } from "../protocol/replicated/jobs/job-queue.ts";
export { type Jobs, jobsOf } from "../protocol/replicated/jobs/jobs-of.ts";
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
} from "../protocol/replicated/state-machine.ts";
export type { StateMachineReport } from "../protocol/replicated/state-machine-event.ts";
export type { MigrationStep } from "../protocol/replicated/system-port.ts";
export type { AuthorizationRequest, Decision } from "../protocol/server/authorization.ts";
export type { EngineReport } from "../protocol/server/engine-event.ts";
export type { ClockCause, ClockReport } from "../protocol/server/entry-clock.ts";
export type { RateName, Rates } from "../protocol/server/rates.ts";
export type { ServerReport } from "../protocol/server/server-events.ts";
export type { WatchLoad } from "../protocol/server/server-load.ts";
export type { SessionStatus } from "../protocol/server/session-status.ts";
export { InvalidArgumentError, ListenError, type ListenErrorCode } from "../protocol/shared/errors.ts";
export type {
  Decoded,
  Encoded,
  PayloadCodec,
  PayloadDecoder,
  PayloadEncoder,
} from "../protocol/shared/payload-codec.ts";
export type { TraceContext } from "../protocol/shared/trace-context.ts";
export type { Logger } from "../shared/telemetry/logging.ts";
export type {
  AttributesOf,
  Catalogue,
  CollectedName,
  HistogramName,
  MetricKind,
  MetricName,
  NameOfKind,
} from "../shared/telemetry/metrics.ts";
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
export {
  AmbiguousCommitError,
  type Application,
  type ConsensusEngine,
  EngineError,
  type EngineErrorCode,
  type EngineFigures,
  type Entry,
  type KeptState,
  type KeptStates,
  type Leadership,
  type LoadProgress,
  type LogPosition,
  type MemberNotes,
  NotLeaderError,
  type SnapshotRef,
  UnavailableError,
} from "../storage/engine/consensus.ts";
export type { TransportName } from "../transport/named.ts";
export type {
  ClientConnection,
  ClientIdentity,
  ConnectionHandlers,
  Listener,
  ListenerHandlers,
  ListenerLoad,
  LongFrame,
  MemberLink,
  RoutingId,
  Transport,
} from "../transport/transport.ts";
export type { AdmissionOptions, Authorize } from "./access.ts";
export type { GivenLimits } from "./limit-option.ts";
export type { GatewayRoute } from "./member/gateway-listener.ts";
export type { ListeningPlace } from "./member/listening.ts";
export type { MoveLeadershipOptions, Upgrade, UpgradeOptions } from "./operations.ts";
export type { ServerOptions } from "./options.ts";
export { createServer, type Server, startServer } from "./server.ts";
export { checkSnapshotView, type SnapshotSource } from "./state-machine/check-snapshot-view.ts";
export {
  type ChunkOf,
  type SnapshotOf,
  type StateMachineCodec,
  type TypedApplyContext,
  type TypedCommandContext,
  type TypedStateMachine,
  type TypedWork,
  typed,
  type WithSnapshot,
} from "./state-machine/typed-state-machine.ts";
