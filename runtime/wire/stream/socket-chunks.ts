import { halfOpenIdleMs } from "./limits.ts";

/** The members of Node's sockets that a reader needs. This module also loads in browsers, so it imports no types of Node. */
interface NodeSocket {
  readonly writable: boolean;
  readonly writableLength: number;
  readonly timeout?: number | undefined;
  iterator(options: { readonly destroyOnReturn: boolean }): AsyncIterable<Uint8Array>;
  on(event: "error", listener: () => void): void;
  readonly setTimeout: (idleMs: number, listener: () => void) => void;
  destroy(): void;
}

export function isNodeSocket(source: object): source is NodeSocket {
  return "iterator" in source && "writable" in source && "setTimeout" in source;
}

/**
 * The chunks of a socket. Node's own iterator destroys the socket at the end of its input, which drops the answers that
 * are not sent yet. This one leaves the writing side open, and destroys the socket only if the loop stops early.
 */
export async function* socketChunks(socket: NodeSocket): AsyncGenerator<Uint8Array> {
  // Node's own iterator leaves such a listener too. Without it, a peer's reset after the loop would crash the program.
  socket.on("error", () => {});
  let staysOpen = false;
  try {
    yield* socket.iterator({ destroyOnReturn: false });
    staysOpen = socket.writable || socket.writableLength > 0;
  } finally {
    if (staysOpen) socket.setTimeout(socket.timeout || halfOpenIdleMs, () => socket.destroy());
    else socket.destroy();
  }
}
