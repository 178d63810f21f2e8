import { limits } from "../limits.ts";
import { closeCodes, tokenEnded } from "./subprotocol.ts";

type TokenSource = string | (() => string | Promise<string>) | undefined;

/**
 * A client's source of tokens, and what servers have said about them. A function often keeps its token until it expires
 * by the client's clock, which may be behind the server's. So the refusal of such a token is not final until the
 * function has had time to renew it.
 */
export class Tokens {
  readonly source: TokenSource;
  #admitted: string | undefined;
  #ended: string | undefined;
  /** When the current series of refusals began, in monotonic milliseconds. */
  #refusedAt: number | undefined;

  constructor(source: TokenSource) {
    this.source = source;
  }

  /** Notes that a server serves the connection with this token. */
  admitted(token: string | undefined): void {
    this.#admitted = token;
    this.#refusedAt = undefined;
  }

  /** Notes that the connection with this token was closed. Returns whether the client is refused permanently. */
  closed(token: string | undefined, code: number, reason: string): boolean {
    if (reason === tokenEnded) this.#ended = token;
    if (code !== closeCodes.unauthorized) return false;
    const hasEnded = token === this.#ended;
    if (typeof this.source !== "function" || !token || !(hasEnded || token === this.#admitted)) return true;
    const now = performance.now();
    this.#refusedAt ??= now;
    if (now - this.#refusedAt < (hasEnded && this.#admitted ? limits.tokenRenewalMs : limits.tokenRetryMs))
      return false;
    this.#refusedAt = undefined;
    return true;
  }
}

/** Why a token cannot be sent; `undefined` if it can. The characters are those of RFC 9110, section 5.6.2, and Base64. */
export function tokenProblem(token = ""): string | undefined {
  return /[^\w!#$%&'*+.^`|~/=-]/.test(token)
    ? "the token has characters that a header cannot carry, such as a space or a comma"
    : undefined;
}
