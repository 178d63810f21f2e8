import type { Query, RequestId } from "../../../generated/protocol/messages.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import type { LiveSession } from "./live-session.ts";
import type { ConnectionId } from "./server-events.ts";

/**
 * Remembers the long answers that are still on their way to a client. On a slow link the client repeats its request before
 * the answer has arrived. A second answer would only delay everything behind it, because a connection delivers the first one
 * unless it ends.
 */
export class LongAnswers {
  readonly #isSending: (connectionId: ConnectionId) => boolean;
  readonly #limits: ServerEndpointLimits;

  constructor(isSending: (connectionId: ConnectionId) => boolean, limits: ServerEndpointLimits) {
    this.#isSending = isSending;
    this.#limits = limits;
  }

  /** Notes that the answer to a command or query is sent over the session's connection. */
  sent(session: LiveSession, request: Request, byteLength: number): void {
    if (byteLength < this.#limits.longAnswerBytesMin) return;
    session.longAnswers ??= new Set();
    // Forgetting the oldest answers is safe: they arrived long ago, and each costs one repetition at worst.
    if (session.longAnswers.size >= this.#limits.longAnswersMax) {
      session.longAnswers = new Set([...session.longAnswers].slice(this.#limits.longAnswersMax / 2));
    }
    session.longAnswers.add(keyOf(request));
  }

  /** Whether the answer to this command or query was sent over the session's connection, and may not have arrived yet. */
  isInFlight({ longAnswers, connection }: LiveSession, request: Request): boolean {
    return (
      longAnswers?.has(keyOf(request)) === true && connection !== undefined && this.#isSending(connection.connectionId)
    );
  }
}

/** The id of a command, or a query. */
type Request = RequestId | Pick<Query, "correlationId" | "createdAt" | "payload">;

/** A client may use one correlation id for all of its queries, so the id alone does not show a repetition. */
function keyOf(request: Request): RequestId | string {
  if (typeof request === "number") return request;
  return `${request.createdAt} ${request.payload.length} ${request.correlationId}`;
}
