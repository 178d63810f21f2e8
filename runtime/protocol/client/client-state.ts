import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { Member, RejectionReason, SessionCloseReason, SessionId } from "../../../generated/protocol/messages.ts";
import { SessionError } from "../shared/errors.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { visibleText } from "../shared/visible-text.ts";
import type { ClientSessionOptions } from "./client-events.ts";
import { KeepAlives } from "./keep-alives.ts";

/** The state of a client. Instants are monotonic milliseconds. */
export type ClientState =
  /** The client is not connected, and waits for the application to call `connect`. */
  | { readonly name: "idle" }
  /** The client waits between two attempts. The next attempt begins at `at`; a new call moves it to `soonestAt`. */
  | { readonly name: "waiting"; readonly at: number; readonly soonestAt: number }
  | Connecting
  | Connected
  /**
   * The client waits, until `at`, for the server to confirm that the session is closed. While `isReporting`, it has not
   * asked for that yet, because a worker's last reports have no answer.
   */
  | { readonly name: "closing"; readonly at: number; readonly isReporting: boolean }
  /** The client has ended for good: it was closed, its session expired, or its session was refused. */
  | { readonly name: "over" };

/** The client has sent a handshake and waits for the answer. */
export interface Connecting {
  readonly name: "connecting";
  readonly member: Member;
  /** The nonce of the handshake, by which the client recognises the answer to this attempt. */
  readonly nonce: bigint;
  /** When the attempt fails without an answer. */
  readonly at: number;
}

/** The session is attached to a connection. */
export interface Connected {
  readonly name: "connected";
  /** The version in which the server answered the handshake. Every frame of the connection uses it. */
  readonly version: ProtocolVersion;
  readonly keepAlives: KeepAlives;
}

/** When the current state times out or needs an action. */
export function stateDeadline(state: ClientState): number | undefined {
  switch (state.name) {
    case "idle":
    case "over":
      return undefined;
    case "waiting":
    case "connecting":
    case "closing":
      return state.at;
    case "connected":
      return state.keepAlives.nextDeadline;
  }
}

/**
 * The earliest of up to three instants; `undefined` if there is none. The parameters are fixed in number because every
 * step calls this function.
 */
export function earliest(one: number | undefined, two: number | undefined, three?: number): number | undefined {
  let first = one;
  if (first === undefined || (two !== undefined && two < first)) first = two;
  if (first === undefined || (three !== undefined && three < first)) first = three;
  return first;
}

/** Why a new client has no connection. */
export const notConnectedYet = "the client has not connected yet";

/** Why the client connects again after a server has ended the connection's session. */
export const retryReasons: Readonly<
  Record<Exclude<SessionCloseReason, "NotLeaderAnymore" | "SessionExpired">, string>
> = {
  Shutdown: "the server is going down",
  // The server has no session for this connection, perhaps because it restarted. The attempt to continue shows
  // whether the session still exists.
  SessionError: "the server does not know this connection's session",
  ConnectionClosed: "the connection was closed",
};

/** Creates the state of a new connection, with its own keep-alives. */
export function connected(
  version: ProtocolVersion,
  options: Pick<ClientSessionOptions, "keepAliveIntervalMs" | "connectionTimeoutMs" | "epochOffsetMs">,
  sessionTimeoutMs: number,
  now: number,
): Connected {
  const { connectionTimeoutMs: timeoutMs, epochOffsetMs } = options;
  const intervalMs = options.keepAliveIntervalMs ?? signOfLifeMs(sessionTimeoutMs);
  return { name: "connected", version, keepAlives: new KeepAlives({ intervalMs, timeoutMs, epochOffsetMs }, now) };
}

/** The error for a session that is refused for good, because another attempt would be refused as well. */
export function rejection(
  reason: RejectionReason,
  sessionId: SessionId | undefined,
  detail: string | undefined,
): SessionError {
  // If the session exists, its commands may still be applied.
  const outcome = sessionId === undefined ? "not-applied" : "unknown";
  if (reason !== "Unauthorized") {
    const why = detail === undefined ? reason : `${reason}, ${visibleText(detail)}`;
    return new SessionError("ERR_SESSION_REJECTED", outcome, `the cluster refused the session: ${why}`);
  }
  const what = sessionId === undefined ? "a session" : `session ${sessionId}`;
  return new SessionError(
    "ERR_UNAUTHORIZED",
    outcome,
    `the cluster does not let this client have ${what}: ${visibleText(detail ?? "no reason was given")}`,
  );
}

/**
 * The longest time between two keep-alives: a third of the session timeout, so that two of them may get lost. A timeout
 * of 0 means that it is unknown.
 */
export function signOfLifeMs(sessionTimeoutMs: number): number {
  if (sessionTimeoutMs === 0) return sharedLimits.keepAliveIntervalMs;
  return Math.max(1, Math.min(sharedLimits.keepAliveIntervalMs, sessionTimeoutMs / 3));
}
