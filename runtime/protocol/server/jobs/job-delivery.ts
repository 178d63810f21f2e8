import type { SessionId, WorkRequest } from "../../../../generated/protocol/messages.ts";
import { Deadlines } from "../../collections/deadlines.ts";
import { Fifo } from "../../collections/fifo.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import { parseCallerContext } from "../../replicated/session.ts";
import { keyBytes } from "../../shared/frame-draft.ts";
import { storeNotice } from "../../shared/job-notices.ts";
import { hasJobKeys, hasServices } from "../../shared/versions.ts";
import type { ServerEndpointLimits } from "../limits.ts";
import { nextPauseMs } from "../link-pause.ts";
import type { LiveSession } from "../live-session.ts";
import type { ConnectionId } from "../server-events.ts";
import type { ServerOutput } from "../server-output.ts";

/** The parts of the endpoint that the delivery of jobs uses. */
export interface DeliveryParts {
  readonly limits: ServerEndpointLimits;
  readonly replicated: ReplicatedState;
  readonly output: ServerOutput;
  readonly isSending: (connectionId: ConnectionId) => boolean;
}

/** A `WorkRequest` without what the delivery adds. */
export type JobContent = Omit<WorkRequest, "type" | "logIndex">;

/** Builds a request at the moment of sending; `undefined` if there is nothing to send any more. */
export type JobToSend = (now: number) => JobContent | undefined;

/**
 * Sends jobs to the connections of workers, in order. An attempt needs no acknowledgement: a connection delivers it or
 * ends.
 *
 * A worker may hold more bytes than can wait on a connection. So long jobs wait here until the frames before them
 * have left.
 */
export class JobDelivery {
  readonly #parts: DeliveryParts;
  readonly #queues = new Map<SessionId, SendQueue>();
  readonly paused: Deadlines<SessionId> = new Deadlines();
  /** The queues that have sent in the present step. */
  readonly #used = new Set<SendQueue>();

  constructor(parts: DeliveryParts) {
    this.#parts = parts;
  }

  /** Returns false if the session has no connection that takes jobs. */
  add(session: LiveSession, job: JobToSend, now: number): boolean {
    const { sessionId, connection } = session;
    if (connection === undefined || !hasServices(connection.version)) return false;
    const queue = this.#queues.get(sessionId) ?? { session, waiting: new Fifo(), pauseMs: 0, stepBytes: 0 };
    this.#queues.set(sessionId, queue);
    queue.waiting.push({ job, logIndex: this.#parts.replicated.appliedIndex });
    // If other jobs wait, the queue is paused, and its deadline sends them all in order.
    if (queue.waiting.size === 1) this.#send(queue, now);
    return true;
  }

  /** Sends a notice ahead of the jobs that wait, if the session has a connection. */
  addAtOnce({ connection }: LiveSession, notice: JobContent): void {
    const { output, replicated } = this.#parts;
    if (connection !== undefined)
      output.send(connection, { type: "WorkRequest", ...notice, logIndex: replicated.appliedIndex });
  }

  /** Stops sending to a session whose connection has ended. */
  end(sessionId: SessionId): void {
    if (this.#queues.delete(sessionId)) this.paused.delete(sessionId);
  }

  deadline(now: number): void {
    for (let id = this.paused.takeDue(now); id !== undefined; id = this.paused.takeDue(now)) {
      const queue = this.#queues.get(id);
      if (queue !== undefined) this.#send(queue, now);
    }
  }

  /** Notes that the effects of a step go to the transport. */
  stepEnded(): void {
    if (this.#used.size === 0) return;
    for (const queue of this.#used) queue.stepBytes = 0;
    this.#used.clear();
  }

  #send(queue: SendQueue, now: number): void {
    const { replicated, output, limits, isSending } = this.#parts;
    const { session, waiting } = queue;
    const { connection } = session;
    if (connection === undefined) return;
    for (let first = waiting.first; first !== undefined; waiting.shift(), first = waiting.first) {
      if (queue.stepBytes >= limits.serverRequestBytesInFlightMax || isSending(connection.connectionId)) {
        queue.pauseMs = nextPauseMs(queue.pauseMs, limits);
        this.paused.set(session.sessionId, now + queue.pauseMs);
        return;
      }
      queue.pauseMs = 0;
      const content = first.job(now);
      if (content === undefined) continue;
      const { logIndex } = first;
      const { workId, attempt, capability, payload, timeout } = content;
      const { keyPrefixes } = replicated.jobs;
      const getsKeys = hasJobKeys(connection.version);
      // An older worker derives each key from the last notice, and must get the same key as a newer one.
      const storeId = (getsKeys ? undefined : keyPrefixes.prefixOf(workId)) ?? replicated.service.identity?.storeId;
      if (storeId !== undefined && storeId !== queue.storeId) {
        queue.storeId = storeId;
        output.send(connection, { ...STORE_NOTICE, capability: storeNotice(storeId), logIndex });
      }
      const { key, parts } = getsKeys ? keyPrefixes.keysOf(workId, content) : content;
      queue.stepBytes += payload.length + keyBytes({ key, parts });
      this.#used.add(queue);
      const type = "WorkRequest";
      output.send(connection, { type, workId, attempt, capability, logIndex, payload, timeout, key, parts });
    }
  }
}

/**
 * Tells a gateway that an attempt is over. The gateway counts the jobs that it has asked for, and would otherwise wait for
 * this one for ever.
 */
export function overNotice({ workId, attempt, capability }: Omit<JobContent, "payload">): JobContent {
  return { workId, attempt, capability, payload: STORE_NOTICE.payload, timeout: 0 };
}

/**
 * Whether a changed row has just revoked the worker's access to this job type. The server ends the worker's session after
 * the current entry.
 */
export function isDismissed(replicated: ReplicatedState, { caller }: LiveSession, capability: string): boolean {
  try {
    return caller !== undefined && replicated.guard?.refusal(parseCallerContext(caller), [capability]) !== undefined;
  } catch {
    // The rule runs again for the worker's report, and the error is reported then.
    return false;
  }
}

const STORE_NOTICE = { type: "WorkRequest", workId: 0, attempt: 1, payload: new Uint8Array(0), timeout: 0 } as const;

/** The send queue of one connection. */
interface SendQueue {
  readonly session: LiveSession;
  /**
   * Each request carries the index of the entry after which it was queued, so a client can tell a duplicate from a new
   * attempt.
   */
  readonly waiting: Fifo<{ readonly job: JobToSend; readonly logIndex: number }>;
  pauseMs: number;
  /** Bytes of the jobs of the present step. The transport does not know of them yet. */
  stepBytes: number;
  /** The store that the connection was told of. */
  storeId?: string;
}
