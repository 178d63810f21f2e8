import { isForeignError } from "../../protocol/replicated/state-machine-event.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { keysLimit } from "../../protocol/shared/overload.ts";
import { loggableMessageOf } from "../../protocol/shared/own-errors.ts";
import { MORE_TIME_TO_STOP } from "../../protocol/shared/snapshot-advice.ts";
import { placeOf } from "../../shared/telemetry/error-location.ts";
import { stuckLine } from "../../shared/telemetry/log-lines.ts";
import { causesOf, classOf, loggedError, loggedFailure, messageOf } from "../../shared/telemetry/logged-errors.ts";
import { keptAdvice, loggedText, loggedTimer } from "../../shared/telemetry/logged-text.ts";
import { type Lines, Log, type LoggingOptions, safeLogger } from "../../shared/telemetry/logging.ts";

/** Logs a server's events. */
export interface ServerLog {
  (event: ServerReport): void;
  /** Logs the counts of suppressed lines. Called when the server stops. */
  flush(): void;
  /** Logs why a transport has ended a connection. Any peer can cause that, so it is neither an event nor a warning. */
  droppedConnection(reason: string): void;
  stateMoves(progress: { readonly to: string; readonly doneBytes: number }): void;
}

/**
 * Creates a function that logs a server's events. No line contains payloads or secret keys. An error's message may contain
 * them, so if the error goes to a caller, the log shows only its class and code. Errors of timers and jobs have no caller,
 * and the messages of built-in classes are logged without what looks like a secret. Events that a hostile peer can cause at will are
 * rate-limited, and a line gives the number of suppressed ones.
 */
export function serverLog(options: LoggingOptions): ServerLog {
  const { write, flush } = new Log<ServerReport | { readonly type: "connectionDropped"; readonly reason: string }>(
    options,
    {
      ...serverLines,
      connectionDropped: {
        level: "info",
        message: "the transport ended a client's connection",
        fields: ({ reason }) => ({ reason }),
        isFrequent: true,
      },
    },
  );
  const droppedConnection = (reason: string) => write({ type: "connectionDropped", reason });
  const stateMoves: ServerLog["stateMoves"] = (progress) =>
    safeLogger(options.logger).info(
      { ...options.fields, event: "stateMoves", ...progress },
      `the rows and idempotency keys move to ${progress.to}`,
    );
  return Object.assign(write, { flush, stateMoves, droppedConnection });
}

const serverLines: Lines<ServerReport> = {
  leading: { level: "info", message: "this member leads", fields: ({ term }) => ({ term }) },
  following: { level: "info", message: "this member follows", fields: ({ leader }) => ({ leader }) },
  addressTaken: {
    level: "error",
    message:
      "another server answers at this member's address in members, so clients are told no addresses: give a copy of a cluster its own",
    fields: ({ address }) => ({ address }),
  },
  ledByStranger: {
    level: "error",
    message:
      "the leader is not among the members of this server: another service uses the same prefix, or the option members lacks it",
    fields: ({ leader }) => ({ leader }),
  },
  nameTaken: {
    level: "error",
    message:
      "another process runs under the name of this member: stop one of them, or give it another name; another service also needs another prefix",
  },
  sessionCreated: { level: "debug", message: "a session was created" },
  sessionContinued: { level: "debug", message: "a session was resumed" },
  sessionDetached: { level: "debug", message: "a session lost its connection" },
  sessionEnded: {
    level: ({ reason }) => (reason === "ClientShutdown" ? "debug" : "info"),
    message: "a session has ended",
    fields: ({ reason }) => ({ reason }),
  },
  sessionRefused: {
    level: "warn",
    message: "a session was refused",
    fields: ({ reason }) => ({ reason }),
    isFrequent: true,
  },
  unauthorized: {
    level: "warn",
    message: "a client was refused its session",
    fields: ({ action }) => ({ action }),
    identity: ({ client, detail }) => ({ ...client, detail }),
    isFrequent: true,
  },
  authorizationFailed: {
    level: "error",
    message: "the server could not decide about a client",
    // The message of an `InvalidArgumentError` comes from hawser itself and describes the invalid answer.
    fields: ({ error }) => ({
      error: {
        ...classOf(error),
        ...placeOf(error),
        ...(error instanceof InvalidArgumentError ? { message: error.message } : {}),
        ...causesOf(error, "hidden"),
      },
    }),
    isFrequent: true,
  },
  notOwner: {
    level: "warn",
    message: "a client tried to continue a session of another owner",
    identity: ({ client }) => ({ ...client }),
    isFrequent: true,
  },
  rateLimited: {
    level: "warn",
    message: "a client exceeds its rate",
    fields: ({ rate, scope, requests }) => ({ rate, scope, requests }),
    identity: ({ client }) => ({ ...client }),
    isFrequent: true,
    source: ({ rate }) => rate,
  },
  insecure: {
    level: "warn",
    message: ({ address }) =>
      address.startsWith("ws:")
        ? "the server listens without TLS at an address that other machines can reach, so calls and tokens arrive in clear text"
        : "the server listens at an address that other machines can reach, and its transport admits every client",
    fields: ({ address }) => ({ address }),
  },
  connectionRefused: {
    level: "warn",
    message: "a peer connected but did not become a client",
    fields: ({ reason }) => ({ reason }),
    identity: ({ client }) => ({ ...client }),
    isFrequent: true,
  },
  requestRefused: {
    level: ({ limit }) => (limit === undefined ? "info" : "warn"),
    message: ({ limit }) => (limit === undefined ? "the state machine refused a request" : "a limit refused a command"),
    fields: ({ call, request, limit, error }) =>
      limit === undefined
        ? { call, ...(request && { request }), error: { ...classOf(error), ...(request && placeOf(error)) } }
        : { call, ...(request && { request }), limit, problem: loggedText(messageOf(error)) },
    isFrequent: true,
    source: ({ limit }) => limit,
  },
  stateMachineError: {
    level: "error",
    message: (report) =>
      report.isKept ? `a handler has thrown; ${keptAdvice(report)}` : "the state machine has a bug",
    fields: (report) => {
      const { call, event, request, index, timer, workId, capability, error } = report;
      const isHidden = hasCaller(report) || isForeignError(error);
      const message = isHidden ? loggableMessageOf(error) : loggedText(messageOf(error));
      const told = message === undefined ? {} : { message };
      return {
        call: call ?? event,
        ...(request !== undefined && { request }),
        index,
        ...(timer !== undefined && loggedTimer(timer)),
        ...(workId !== undefined && { workId, capability }),
        error: {
          ...classOf(error),
          ...told,
          ...placeOf(error),
          ...causesOf(error, isHidden ? "hidden" : "shown"),
        },
      };
    },
    isFrequent: true,
    subject: (report) => (hasCaller(report) ? undefined : report.isKept ? "kept" : "lost"),
    source: ({ request, error }) => `${request} ${placeOf(error).at}`,
  },
  diverged: {
    level: "error",
    message: "this member has diverged: its outcome of an entry differs from the one that clients got",
    fields: ({ index, handlers }) => ({ index, ...(handlers && { handlers }) }),
  },
  memberDiverged: {
    level: "error",
    message: "another member has diverged: its outcome of an entry differs from the one that clients got",
    fields: ({ memberId, index }) => ({ diverged: memberId, index }),
  },
  divergenceAccepted: {
    level: "error",
    message: "entries are decided again because of the option acceptDivergence, and all sessions end",
    fields: ({ index }) => ({ index }),
  },
  entriesUnchecked: {
    level: "warn",
    message: "the last leader ended without a check of its last entries, as is usual after a kill. No entry is lost",
    fields: ({ from, to }) => ({ from, to }),
  },
  jsonVersionGuessed: { level: "warn", message: ({ problem }) => problem },
  attemptFailed: {
    level: ({ isLast }) => (isLast ? "error" : "warn"),
    message: ({ isKept }) =>
      isKept
        ? "the last attempt at a job has failed; unless its type has the handler failed, the job is stored, and hawser jobs --failed shows it"
        : "an attempt at a job has failed",
    fields: ({ workId, capability, attempt, isLast, problem }) => {
      return { workId, capability, attempt, isLast, problem: loggedText(problem) };
    },
    isFrequent: true,
    subject: ({ isKept }) => (isKept ? "kept" : "lost"),
  },
  workUnreadable: {
    level: "warn",
    message: "a job waits for a worker that can read it",
    fields: ({ workId, capability, versions, hasOwnKey }) => ({
      workId,
      capability,
      versions: versions.join(", "),
      ...(hasOwnKey && { needs: "a worker of protocol 4, because the job has a custom key" }),
    }),
    isFrequent: true,
  },
  jobPriorityFailed: {
    level: "error",
    message: "the function priority has failed, so a job has the priority 0",
    fields: ({ workId, capability, error }) => ({
      workId,
      capability,
      error: { ...classOf(error), message: loggableMessageOf(error), ...placeOf(error) },
    }),
    isFrequent: true,
  },
  handlerSlow: {
    level: "warn",
    message: "a handler is slow, and all other calls wait for it",
    fields: ({ handler, index, tookMs, rowsRead, rowsWritten }) => ({ handler, index, tookMs, rowsRead, rowsWritten }),
    isFrequent: true,
    source: ({ handler }) => handler,
  },
  handlerStuck: stuckLine,
  callSkipped: {
    level: "warn",
    message: "a call was skipped because its handler did not end: hawser skipped shows it",
    fields: ({ handler, index }) => ({ handler, index }),
  },
  handlerLeftover: {
    level: "warn",
    message: ({ problem }) => problem,
    fields: ({ handler, at, error }) => ({ handler, at, error: loggedError(error) }),
  },
  logFormatChanged: {
    level: "info",
    message: "the log has changed its format",
    fields: ({ index, logFormat }) => ({ index, logFormat }),
  },
  logFormatHeld: {
    level: "warn",
    message: "the log stays in an older format, whose rules are less safe",
    fields: ({ logFormat, problem }) => ({ logFormat, problem: loggedText(problem) }),
  },
  stateKept: {
    level: "info",
    message: "the state is kept, before a change of the version or of the log's format",
    fields: ({ index, place }) => ({ index, place }),
  },
  stateNotKept: {
    level: "warn",
    message: "the version changes, although the state from before is not kept",
    fields: ({ version, problem }) => ({ version, problem: loggedText(problem) }),
  },
  snapshotSkipped: {
    level: ({ timeoutMs }) => (timeoutMs === undefined ? "info" : "warn"),
    message: ({ timeoutMs }) =>
      timeoutMs === undefined
        ? "the stop has stored no snapshot, so the next start applies more entries"
        : `the stop has stored no snapshot within ${timeoutMs} ms, so a new release may refuse to start: ${MORE_TIME_TO_STOP}`,
  },
  leaderUnreachable: {
    level: "error",
    message:
      "the HTTP API cannot reach the leader: check its address in members, and that all members have the same keys",
    fields: ({ leader, problem }) => ({ leader, problem }),
  },
  backupTaken: { level: "info", message: "a backup was delivered", fields: ({ index }) => ({ index }) },
  backupFailed: {
    level: "error",
    message: "the continuous backup has a problem",
    fields: ({ problem }) => ({ problem: loggedText(problem) }),
    isFrequent: true,
  },
  backupWarning: {
    level: ({ kind }) => (kind === "damaged" ? "error" : "warn"),
    message: "the continuous backup may not save the service",
    fields: ({ kind, problem }) => ({ kind, problem: loggedText(problem) }),
  },
  backupBegan: { level: "info", message: "the continuous backup has a new chain", fields: ({ chain }) => ({ chain }) },
  archiveAwaited: {
    level: "warn",
    message: "the service waits for its archive, and does not serve",
    fields: ({ problem }) => ({ problem }),
  },
  backupResumed: { level: "info", message: "the continuous backup works again" },
  retired: { level: "warn", message: "the service has moved, and this store serves no client" },
  versionChanged: {
    level: "info",
    message: "a version of the state machine is active",
    fields: ({ index, version }) => ({ index, version }),
  },
  clockDiffers: {
    level: "error",
    message:
      "the service's time does not follow this member's clock: correct the clock before a restart, or run hawser clock --set if it is right",
    fields: ({ cause, aheadMs }) => ({ cause, aheadMs }),
  },
  clockAgrees: { level: "info", message: "the service's time follows this member's clock again" },
  timeSkipped: {
    level: "warn",
    message: "the newest entry is old by this member's clock, and the service's time follows that clock",
    fields: ({ skippedMs }) => ({ skippedMs }),
  },
  timeSet: {
    level: "warn",
    message: "an operator has set the service's time to this member's clock",
    fields: ({ index, movedMs }) => ({ index, movedMs }),
  },
  versionComplete: {
    level: "info",
    message: "all rows are in the active version",
    fields: ({ version }) => ({ version }),
  },
  versionIncomplete: {
    level: "error",
    message: "some rows are not in the active version",
    fields: ({ version, problem }) => ({ version, problem }),
  },
  migrationStepIdle: {
    level: "warn",
    message: "a migration step changes no row: it must call put or, in the short form, return the row",
    fields: ({ step, rowsRead }) => ({ step, rowsRead }),
  },
  versionBuilding: {
    level: "info",
    message: "the state of another version is being built, and commands wait",
    fields: ({ version, doneRows, totalRows }) => ({ version, doneRows, totalRows }),
  },
  indexBuilding: {
    level: "info",
    message: "an index is being built, and calls that read it wait",
    fields: ({ name, doneRows, totalRows }) => ({ indexName: name, doneRows, totalRows }),
  },
  indexBuilt: { level: "info", message: "an index is complete", fields: ({ name }) => ({ indexName: name }) },
  upgradePending: {
    level: "info",
    message: "this code has a newer version than the active one; hawser upgrade activates it",
    fields: ({ version, newestVersion }) => ({ version, newestVersion }),
  },
  entryRefused: {
    level: "warn",
    message: "a log entry was refused because of the option refuseEntries",
    fields: ({ index, created, ended }) => ({ index, created: created.length, ended: ended.length }),
    identity: ({ created, ended }) => ({ createdSessionIds: created, endedSessionIds: ended }),
  },
  malformedFrame: {
    level: "warn",
    message: "a peer sent a frame that is not a message",
    fields: ({ error }) => ({ error: classOf(error) }),
    isFrequent: true,
  },
  protocolViolation: {
    level: ({ isUnsent }) => (isUnsent ? "error" : "warn"),
    message: "a message from or to a client breaks the protocol",
    fields: ({ problem }) => ({ problem }),
    isFrequent: true,
  },
  commitFailed: {
    level: "error",
    message: "commands cannot be written to the log",
    fields: ({ error }) => ({ error: loggedFailure(error) }),
  },
  failed: {
    level: "error",
    message: "the server has stopped because of an error",
    fields: ({ error }) => ({ error: loggedFailure(error) }),
  },
  snapshotFailed: {
    level: "error",
    message: "a snapshot could not be stored",
    fields: ({ index, error }) => ({ index, error: loggedFailure(error) }),
  },
  loadingStalls: {
    level: "error",
    message: "the server is still loading, and makes no progress",
    fields: ({ step, idleMs }) => ({ step, idleMs }),
  },
  heapFillsUp: {
    level: "warn",
    message: "the heap fills up: raise it on all members with node --max-old-space-size",
    fields: ({ bytes, bytesMax, heapBytes }) => ({ bytes, bytesMax, heapBytes }),
  },
  storeCreated: {
    level: "info",
    message: "there was no store, so the service starts empty",
    fields: ({ place }) => ({ place }),
  },
  storageFillsUp: {
    level: "warn",
    message: "the store fills up, and refuses all commands at its quota",
    fields: ({ storageBytes, storageQuotaBytes }) => ({ storageBytes, storageQuotaBytes }),
  },
  storageStalls: {
    level: "error",
    message: "a write to the store hangs, and commands wait for it",
    fields: ({ waitedMs }) => ({ waitedMs }),
  },
  compactionDenied: {
    level: "warn",
    message:
      "the history of the store cannot be deleted, so the store grows unless etcd has --auto-compaction-retention",
    fields: ({ message }) => ({ problem: message }),
  },
  cleanupFailed: {
    level: "warn",
    message: "data that a snapshot replaces could not be deleted",
    fields: ({ error }) => ({ error: loggedFailure(error) }),
  },
  copiesMissing: {
    level: "error",
    message: "fewer than two members store snapshots, so the log grows",
    fields: ({ storageBytes }) => ({ storageBytes }),
  },
  snapshotMissing: {
    level: "error",
    message: "this member cannot get the snapshot that it needs",
    fields: ({ problem }) => ({ problem }),
  },
  snapshotDamaged: {
    level: "error",
    message: "a snapshot on this member's disk was damaged, and is deleted",
    fields: ({ index }) => ({ index }),
  },
  engineProblem: { level: "warn", message: "the engine has a problem", fields: ({ problem }) => ({ problem }) },
  overloaded: {
    level: "warn",
    message: ({ limit }) =>
      limit === keysLimit
        ? "a caller has reached its limit of idempotency keys: keep keys for a shorter time, or raise the limit"
        : "a limit was reached",
    fields: ({ limit }) => ({ limit }),
    identity: ({ account }) => ({ account }),
    isFrequent: true,
    source: ({ limit }) => limit,
  },
};

function hasCaller({ call }: ServerReport & { readonly type: "stateMachineError" }): boolean {
  return call === "apply" || call === "query";
}
