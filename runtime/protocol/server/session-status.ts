import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { Capabilities, SessionId } from "../../../generated/protocol/messages.ts";
import { UNKNOWN_VERSION } from "../replicated/migrator.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { ClientAccounts } from "./client-accounts.ts";
import type { LiveSessions } from "./live-sessions.ts";

/** One session as a member sees it at one moment, for operators. */
export interface SessionStatus {
  readonly sessionId: SessionId;
  /** The capabilities that the client stated. Names that begin with `zraft-` belong to the protocol. */
  readonly capabilities: Capabilities;
  /** When the session was created, in milliseconds since the Unix epoch, by the clock of the leader at that time. */
  readonly createdAtUnixMs: number;
  /**
   * The session's creator: a public key in Z85, or `user NAME` for a user of a WebSocket server. Only this client may
   * continue the session. `undefined` if the client proved neither.
   */
  readonly owner: string | undefined;
  /** Whether the client is connected to this member. Always false on a follower. */
  readonly connected: boolean;
  /** The address of the client; `undefined` without a connection, or if the transport does not know it. */
  readonly address: string | undefined;
  /** The protocol version of the connection; `undefined` without a connection. */
  readonly protocolVersion: ProtocolVersion | undefined;
  /**
   * The release of the service, or the version of its schema, in which the client made its first call over its latest
   * connection. It is absent before that call, on a follower, and for an HTTP API, whose callers have many.
   * @internal Only the admin page shows it.
   */
  readonly callVersion?: number;
  /** How long the session survives after its client's last contact, in milliseconds; `undefined` on a follower. */
  readonly sessionTimeoutMs: number | undefined;
  /**
   * Time in milliseconds until the session expires without further contact. `undefined` on a follower, and while the
   * end of the session is on its way into the log.
   */
  readonly leaseLeftMs: number | undefined;
  /** Number of the client's commands and queries without an answer. 0 on a follower. */
  readonly requestsPending: number;
  /** Number of server requests that the client has not acknowledged. */
  readonly serverRequestsPending: number;
  /** Number of unfinished jobs that the session holds. */
  readonly workHeld: number;
}

/**
 * Yields every session, oldest first, in the state that it has when it is taken. If you take them over several turns of
 * the event loop, sessions may begin or end in between. `now`: monotonic milliseconds.
 */
export function* sessionStatuses(
  replicated: ReplicatedState,
  live: LiveSessions,
  accounts: ClientAccounts,
  queriesPending: ReadonlyMap<SessionId, number>,
  now: number,
): Generator<SessionStatus, void, undefined> {
  for (const session of replicated.sessions.values()) {
    const { sessionId, capabilities, createdAtUnixMs, owner } = session;
    const served = live.all.get(sessionId);
    const connection = served?.connection;
    const callVersion = served?.callVersion ?? UNKNOWN_VERSION;
    const leaseEndsAt = served?.leaseEndsAt ?? Number.POSITIVE_INFINITY;
    yield {
      sessionId,
      capabilities,
      createdAtUnixMs,
      owner,
      connected: connection !== undefined,
      address: connection === undefined ? undefined : accounts.clientOf(connection.connectionId).address,
      protocolVersion: connection?.version,
      ...(callVersion !== UNKNOWN_VERSION && { callVersion }),
      sessionTimeoutMs: served?.timeoutMs,
      leaseLeftMs: Number.isFinite(leaseEndsAt) ? Math.max(0, leaseEndsAt - now) : undefined,
      requestsPending: (served?.proposalCount ?? 0) + (queriesPending.get(sessionId) ?? 0),
      serverRequestsPending: session.outbox.length,
      workHeld: replicated.jobsHeldBy(session),
    };
  }
}
