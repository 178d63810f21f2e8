import { halfOpenIdleMs } from "./limits.ts";
import { joinWaitingChunks } from "./small-chunks.ts";
import type { StreamDecoder } from "./stream-decoder.ts";

/** The members of Node's sockets that a reader needs. This module also loads in browsers, so it imports no types of Node. */
interface NodeSocket {
  readonly writable: boolean;
  readonly writableLength: number;
  readonly timeout?: number | undefined;
  iterator(options: { readonly destroyOnReturn: boolean }): AsyncIterable<Uint8Array>;
  on(event: "error", listener: () => void): void;
  readonly setTimeout: (idleMs: number, listener: () => void) => void;
  destroy(): void;
  destroySoon(): void;
}

export function isNodeSocket(source: unknown): source is NodeSocket {
  return "iterator" in Object(source) && "destroySoon" in Object(source);
}

/**
 * The messages of a socket. Node's own iterator destroys the socket at the end of its input, which drops the answers that
 * are not sent yet. This one does so only if the loop stops early.
 */
export async function* socketMessages<Message>(
  socket: NodeSocket,
  decoder: StreamDecoder<Message>,
  keepOpen: boolean,
): AsyncGenerator<Message, void, undefined> {
  // Node's own iterator leaves such a listener too. Without it, a peer's reset after the loop would crash the program.
  socket.on("error", () => {});
  joinWaitingChunks(socket);
  let hasInputEnded = false;
  try {
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      for (const message of decoder.push(chunk)) yield message;
    }
    hasInputEnded = true;
    yield* decoder.finish();
  } finally {
    const canSend = socket.writable || socket.writableLength > 0;
    if (!hasInputEnded || !canSend) socket.destroy();
    else if (!keepOpen) {
      socket.setTimeout(socket.timeout || halfOpenIdleMs, () => socket.destroy());
      socket.destroySoon();
    }
  }
}
