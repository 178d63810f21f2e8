import { textOfThrown } from "../../protocol/shared/thrown-text.ts";

/** Codes of `PeerError`. */
export type PeerErrorCode =
  | "ERR_PEER_BLOCKED"
  | "ERR_PEER_DROPPED"
  | "ERR_PEER_FRAME"
  | "ERR_PEER_HANDLER"
  | "ERR_PEER_LOST"
  | "ERR_PEER_MESSAGE"
  | "ERR_PEER_OVERFLOW"
  | "ERR_PEER_REFUSED"
  | "ERR_PEER_STALLED";

/** A problem with one connection of typed calls. It is passed to `onError`, and other connections continue. */
export class PeerError extends Error {
  override readonly name = "PeerError";
  readonly code: PeerErrorCode;

  constructor(code: PeerErrorCode, message: string, options?: ErrorOptions) {
    super(options === undefined ? message : `${message}: ${textOfThrown(options.cause)}`, options);
    this.code = code;
  }
}
