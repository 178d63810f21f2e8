import { encodeServerMessage, type ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../../generated/protocol/messages.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { WireError } from "../../wire/index.ts";

/**
 * Encodes a server's messages. An answer that goes to many watchers is encoded once, since transports change no frame.
 *
 * A message that the client's version cannot carry is reported and left out. Throwing would let any old client stop the server.
 */
export class FrameEncoder {
  readonly #report: (event: ServerReport) => void;
  #last: { readonly message: ServerMessage; readonly version: ProtocolVersion; readonly frame: Uint8Array } | undefined;

  constructor(report: (event: ServerReport) => void) {
    this.#report = report;
  }

  /** Returns `undefined` if nothing of the message can be sent. */
  encode(message: ServerMessage, version: ProtocolVersion): Uint8Array | undefined {
    try {
      if (message.type !== "WatchAnswer") return encodeServerMessage(message, version);
      if (this.#last?.message !== message || this.#last.version !== version) {
        this.#last = { message, version, frame: encodeServerMessage(message, version) };
      }
      return this.#last.frame;
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return this.#encodeRest(message, version, error);
    }
  }

  /** Reports what the codec has refused, and encodes the other messages of its batch. */
  #encodeRest(message: ServerMessage, version: ProtocolVersion, error: WireError): Uint8Array | undefined {
    if (message.type === "Batch") {
      const items = message.items.filter((item) => this.encode(item, version) !== undefined);
      if (items.length === 0) return undefined;
      if (items.length < message.items.length) return this.encode({ type: "Batch", items }, version);
    }
    // The error's message may quote a value, which does not belong in a log.
    const problem = `${message.type} was not sent to a client of version ${version}: ${error.code} at ${error.path}`;
    this.#report({ type: "protocolViolation", problem, isUnsent: true });
    return undefined;
  }
}
