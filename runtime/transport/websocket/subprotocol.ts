/**
 * Subprotocols of WebSocket (RFC 6455, section 1.9). They are the only header that a web page may choose, so the token of
 * a client travels as a second one.
 */

/** One binary message carries one frame of hawser's protocol. */
export const framesProtocol = "hawser.1";
/**
 * Like `framesProtocol`, with two additions for slow links, because a page sees only whole messages. The server divides a
 * frame into messages: each has `pieceBytes` except the last, which is shorter and may be empty. And while a long frame
 * of the client arrives, the server sends empty text messages.
 */
export const piecesProtocol = "hawser.1.pieces";
/** A piece takes less than three seconds at 50 kbit/s. */
export const pieceBytes: number = 16 * 1024;
/** The prefix of the token. The server never chooses this subprotocol. */
const tokenPrefix = "hawser.token.";
/**
 * Replaces that prefix for a token with `/` or `=`, as in Base64. A subprotocol must not contain these characters, so they
 * are percent-encoded.
 */
const escapedTokenPrefix = "hawser.escaped-token.";

/** The subprotocol that carries a token. */
export function tokenProtocol(token: string): string {
  return /[/=]/.test(token) ? escapedTokenPrefix + token.replace(/[%/=]/g, encodeURIComponent) : tokenPrefix + token;
}

/** The token among a client's subprotocols; empty if there is none. */
export function tokenAmong(protocols: readonly string[]): string {
  const after = (prefix: string) => protocols.find((name) => name.startsWith(prefix))?.slice(prefix.length);
  return after(tokenPrefix) ?? after(escapedTokenPrefix)?.replace(/%(?:25|2F|3D)/gi, decodeURIComponent) ?? "";
}

/**
 * Close codes of RFC 6455, section 7.4, and one for applications. They are used because a page can see a close code but not
 * an HTTP status.
 */
export const closeCodes = { done: 1000, unauthorized: 4401 } as const;

/** A page needs no name for these. */
export const serverCloseCodes = {
  stopping: 1001,
  notBinary: 1003,
  /** The client may connect again at once, with a new token if it needs one. */
  tryLater: 1013,
} as const;

/** The reason of a close after which a new token will help. */
export const tokenEnded = "the token has ended";
