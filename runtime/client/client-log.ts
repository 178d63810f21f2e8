import type { ClientStatus } from "../protocol/client/client-events.ts";
import { retryReasons } from "../protocol/client/client-state.ts";
import { codeOf } from "../shared/telemetry/logged-errors.ts";
import { type Lines, Log, type LoggingOptions } from "../shared/telemetry/logging.ts";

/** Creates a function that logs a client's statuses. No line contains payloads or secret keys. */
export function clientLog(options: LoggingOptions): (status: ClientStatus) => void {
  return new Log<ClientStatus>(options, clientLines).write;
}

const clientLines: Lines<ClientStatus> = {
  connecting: {
    level: "debug",
    message: "the client asks a member for a session",
    fields: ({ memberId, address }) => ({ memberId, address }),
  },
  connected: {
    level: "info",
    message: "the client has its session",
    fields: ({ memberId, continued, protocolVersion, sessionTimeoutMs }) => {
      return { memberId, continued, protocolVersion, sessionTimeoutMs };
    },
  },
  members: { level: "info", message: "the cluster reported its members", fields: ({ members }) => ({ members }) },
  disconnected: {
    // If the server stays away after a clean shutdown, the next attempt warns.
    level: ({ reason, retryInMs }) => (retryInMs === undefined || reason === retryReasons.Shutdown ? "info" : "warn"),
    message: "the client has no connection",
    fields: ({ reason, retryInMs }) => ({ reason, retryInMs }),
  },
  circuit: {
    level: "info",
    message: "a member's circuit breaker has changed",
    fields: ({ memberId, address, state }) => ({ memberId, address, state }),
  },
  leaderChanged: { level: "info", message: "the cluster reported its leader", fields: ({ leader }) => ({ leader }) },
  serverRequestsHeldUp: {
    level: "warn",
    message: "a server request is not acknowledged and blocks the later ones",
    fields: ({ requestId, laterCount }) => ({ requestId, laterCount }),
  },
  watchesPostponed: { level: "warn", message: "the leader has postponed watches, whose answers may be out of date" },
  watchesResumed: { level: "info", message: "no watch is postponed any more" },
  sessionSaved: { level: "debug", message: "the session is stored" },
  sessionNotSaved: {
    level: "warn",
    message: "the session could not be stored",
    identity: ({ reason }) => ({ reason }),
  },
  sessionRenewing: { level: "warn", message: "the cluster ended the session, and the client starts a new one" },
  sessionExpired: { level: "error", message: "the cluster ended the session", fields: ({ error }) => codeOf(error) },
  sessionRejected: {
    level: "error",
    message: "the cluster refused the session",
    fields: ({ error }) => codeOf(error),
    identity: ({ error }) => ({ reason: error.message }),
  },
  closed: { level: "info", message: "the application closed the client" },
};
