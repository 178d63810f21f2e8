import { encodeServerMessage, type ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../../generated/protocol/messages.ts";

/** Encodes a server's messages. An answer that goes to many watchers is encoded once, since transports change no frame. */
export class FrameEncoder {
  #last: { readonly message: ServerMessage; readonly version: ProtocolVersion; readonly frame: Uint8Array } | undefined;

  encode(message: ServerMessage, version: ProtocolVersion): Uint8Array {
    if (message.type !== "WatchAnswer") return encodeServerMessage(message, version);
    if (this.#last?.message !== message || this.#last.version !== version) {
      this.#last = { message, version, frame: encodeServerMessage(message, version) };
    }
    return this.#last.frame;
  }
}
