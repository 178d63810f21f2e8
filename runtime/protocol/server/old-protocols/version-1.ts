import type { RejectionReason, ServerMessage, SessionCloseReason } from "../../../../generated/protocol/messages.ts";

/**
 * Translates a message for a client of version 1. Returns `undefined` if that version has no such message. The client
 * then receives nothing, and sends its request again after a while.
 */
export function inVersion(version: number, message: ServerMessage): ServerMessage | undefined {
  if (version > 1) return message;
  switch (message.type) {
    case "SessionRejected":
      return { ...message, reason: REJECTIONS[message.reason] ?? message.reason };
    case "RequestError":
      return message.reason.type === "ResponseEvicted" ? message : undefined;
    case "QueryError":
    case "ClusterChanged":
      return undefined;
    default:
      return message;
  }
}

/** The reason for a connection without a session, while the session itself continues. */
export function detachedIn(version: number, reason: SessionCloseReason): SessionCloseReason {
  return version > 1 ? reason : "NotLeaderAnymore";
}

/**
 * The reasons in version 1 for refused handshakes. Some reasons make a deployed client stop for good. If the client should
 * come back instead, it receives "not leader".
 */
const REJECTIONS: Readonly<Partial<Record<RejectionReason, RejectionReason>>> = {
  UnsupportedVersion: "Other",
  Overloaded: "Other",
  ClusterUnavailable: "NotLeader",
  Unauthorized: "Other",
};
