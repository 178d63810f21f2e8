import { flag } from "./framing.ts";
import { ZmtpError } from "./zmtp-error.ts";

/**
 * The envelope of a DEALER's messages. Many programs put an empty part before each message, as a REQ socket does, and
 * expect it before each answer. The first message decides for the connection, because a transport does not know which
 * message a frame answers.
 */
export class DealerEnvelope {
  /** `undefined` before the first message that is not empty. */
  hasDelimiter: boolean | undefined;
  #isAfterDelimiter = false;

  /** Notes a part of a message, and returns whether it is the delimiter. Throws `ZmtpError`. */
  isDelimiter(flags: number, body: Uint8Array): boolean {
    if (this.#isAfterDelimiter) {
      this.#isAfterDelimiter = false;
      return false;
    }
    // With `ZMQ_PROBE_ROUTER`, libzmq begins each connection with an empty message that has no envelope.
    if (this.hasDelimiter === undefined && flags === 0 && body.byteLength === 0) return false;
    const isDelimiter = flags === flag.more && body.byteLength === 0;
    this.hasDelimiter ??= isDelimiter;
    if (this.hasDelimiter !== isDelimiter) {
      throw new ZmtpError("the peer sent messages with and without an empty first part");
    }
    this.#isAfterDelimiter = isDelimiter;
    return isDelimiter;
  }
}
