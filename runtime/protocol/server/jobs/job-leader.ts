import type { LogRecord } from "../../../../generated/log/messages.ts";
import type { FinishWork, SessionId, TakeWork } from "../../../../generated/protocol/messages.ts";
import type { StateEffect } from "../../replicated/state-effect.ts";
import type { LoggedCommand } from "../commands.ts";
import type { LiveSession } from "../live-session.ts";
import type { ServerEndpointOptions } from "../server-events.ts";
import type { DeliveryParts } from "./job-delivery.ts";

/** The parts of the endpoint that a job dispatcher uses. */
export interface JobParts extends DeliveryParts {
  /** @internal */
  readonly options: Pick<ServerEndpointOptions, "newSessionId" | "stateMachine">;
  readonly entryUnixMs: () => number;
  readonly sessionOf: (sessionId: SessionId) => LiveSession | undefined;
  /** Lets a worker that has returned a job get jobs again in format 2. */
  readonly heard: (session: LiveSession) => void;
}

/** The interface between the endpoint and the job dispatcher, for every log format. `now` is monotonic milliseconds. */
export interface JobLeader {
  readonly nextDeadline: number | undefined;
  /** Begins a leadership. Every running attempt may have reached its worker. */
  start(now: number): void;
  deadline(now: number): void;
  /** Notes that the effects of a step go to the transport. */
  stepEnded(now: number): void;
  /** Notes an entry, after the endpoint has acted on its effects. */
  applied(effects: readonly StateEffect[], now: number): void;
  /**
   * Notes that a record may not have reached the log. Without a record, the failure concerns an entry that the leader has
   * asked for.
   */
  commitFailed(record: LogRecord | undefined, now: number): void;
  connected(session: LiveSession, now: number): void;
  disconnected(sessionId: SessionId): void;
  sessionEnded(sessionId: SessionId, now: number): void;
  /** Notes a keep-alive, by which a gateway confirms the jobs that it has received. */
  keptAlive(session: LiveSession): void;
  /** Whether a report on a running attempt has a result that only a version after the active one can hold. */
  hasNewerResult(report: FinishWork): boolean;
  /** Returns the request to write to the log for a client's request. The leader may replace the outcome of a report. */
  requested(session: LiveSession, request: FinishWork | TakeWork, now: number): LoggedCommand;
}
