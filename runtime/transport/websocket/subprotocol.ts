/**
 * Subprotocols of WebSocket (RFC 6455, section 1.9). They are the only header that a web page may choose, so the token of
 * a client travels as a second one.
 */

/** One binary message carries one frame of hawser's protocol. */
export const framesProtocol = "hawser.1";
/** Stands before the token. The server never chooses this subprotocol. */
export const tokenPrefix = "hawser.token.";

/** Close codes of RFC 6455, section 7.4, and one for applications. A page sees them, but no status of HTTP. */
export const closeCodes = {
  done: 1000,
  stopping: 1001,
  notBinary: 1003,
  /** The client may connect again at once, with a new token if it needs one. */
  tryLater: 1013,
  unauthorized: 4401,
} as const;
