import type { SessionId, WorkRequest } from "../../../generated/protocol/messages.ts";
import { Deadlines } from "../collections/deadlines.ts";
import { Fifo } from "../collections/fifo.ts";
import type { SessionTable } from "../replicated/session-table.ts";
import type { RunningAttempt } from "../replicated/table-effect.ts";
import { hasServices } from "../shared/versions.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import { nextPauseMs } from "./link-pause.ts";
import type { LiveSession } from "./live-session.ts";
import type { ConnectionId, Recipient } from "./server-events.ts";
import type { ServerOutput } from "./server-output.ts";

/** The parts of the endpoint that the delivery of work uses. */
export interface WorkParts {
  readonly limits: ServerEndpointLimits;
  readonly table: SessionTable;
  readonly output: ServerOutput;
  readonly entryUnixMs: () => number;
  readonly isSending: (connectionId: ConnectionId) => boolean;
}

/**
 * Sends each running attempt to its worker once on every connection. An attempt needs no acknowledgement: a connection
 * delivers it or ends, and the attempt's time limit covers the rest.
 *
 * A worker may hold more bytes than can wait on a connection. So long pieces wait here until the frames before them
 * have left.
 */
export class WorkDelivery {
  readonly #parts: WorkParts;
  readonly #lines = new Map<SessionId, Line>();
  readonly #paused = new Deadlines<SessionId>();
  /** Bytes of the pieces of the present step. The transport does not know of them yet. */
  readonly #stepBytes = new Map<SessionId, number>();

  constructor(parts: WorkParts) {
    this.#parts = parts;
  }

  get nextDeadline(): number | undefined {
    return this.#paused.next;
  }

  /** Sends an attempt that has just begun. */
  assigned(session: LiveSession, attempt: RunningAttempt, now: number): void {
    const { sessionId, connection, isGateway } = session;
    if (connection === undefined || !hasServices(connection.version)) return;
    const waiting = this.#lines.get(sessionId);
    const line = waiting ?? { recipient: connection, isGateway, attempts: new Fifo(), pauseMs: 0 };
    line.attempts.push(attempt);
    if (waiting === undefined) this.#send(sessionId, line, now);
  }

  /** Sends every running attempt of a session that has a new connection. */
  redeliver(session: LiveSession, now: number): void {
    for (const attempt of this.#parts.table.attemptsOf(session.sessionId)) this.assigned(session, attempt, now);
  }

  /** Stops sending to a session whose connection has ended. */
  end(sessionId: SessionId): void {
    if (this.#lines.delete(sessionId)) this.#paused.delete(sessionId);
  }

  deadline(now: number): void {
    for (let id = this.#paused.takeDue(now); id !== undefined; id = this.#paused.takeDue(now)) {
      const line = this.#lines.get(id);
      if (line !== undefined) this.#send(id, line, now);
    }
  }

  /** Notes that the effects of a step go to the transport. */
  stepEnded(): void {
    if (this.#stepBytes.size > 0) this.#stepBytes.clear();
  }

  #send(sessionId: SessionId, line: Line, now: number): void {
    const { table, output, limits, isSending, entryUnixMs } = this.#parts;
    const { recipient, attempts } = line;
    for (let first = attempts.first; first !== undefined; attempts.shift(), first = attempts.first) {
      const { workId, attempt, payload, endsAtUnixMs } = first;
      const running = table.attempt(workId);
      if (running?.attempt !== attempt || running.endsAtUnixMs !== endsAtUnixMs) {
        // A gateway counts the pieces that it has asked for, and would wait for this one for ever.
        if (line.isGateway) output.send(recipient, requestFor(first, new Uint8Array(0), 0, table.appliedIndex));
        continue;
      }
      const stepBytes = this.#stepBytes.get(sessionId) ?? 0;
      if (stepBytes >= limits.serverRequestBytesInFlightMax || isSending(recipient.connectionId)) {
        line.pauseMs = nextPauseMs(line.pauseMs, limits);
        this.#lines.set(sessionId, line);
        this.#paused.set(sessionId, now + line.pauseMs);
        return;
      }
      line.pauseMs = 0;
      this.#stepBytes.set(sessionId, stepBytes + payload.length);
      const timeout = Math.min(Math.max(0, Math.floor(endsAtUnixMs - entryUnixMs())), TIMEOUT_MAX_MS);
      output.send(recipient, requestFor(first, payload, timeout, table.appliedIndex));
    }
    this.#lines.delete(sessionId);
  }
}

function requestFor(running: RunningAttempt, payload: Uint8Array, timeout: number, logIndex: number): WorkRequest {
  const { workId, attempt, capability } = running;
  return { type: "WorkRequest", workId, attempt, capability, logIndex, payload, timeout };
}

/** The attempts that wait for one connection. */
interface Line {
  readonly recipient: Recipient;
  readonly isGateway: boolean;
  readonly attempts: Fifo<RunningAttempt>;
  pauseMs: number;
}

/** What fits into a `WorkRequest`. An attempt has more time left only if an operator has set the time back. */
const TIMEOUT_MAX_MS = 2 ** 32 - 1;
