import type { Transport } from "../../transport/transport.ts";

/** A transport whose connections can be ended from outside. */
export interface DroppableTransport extends Transport {
  /**
   * Makes the client treat its connection as lost, so it reconnects and retries its calls. `disconnect()` would make the
   * calls fail instead.
   */
  drop(reason: string): void;
}

export function droppable(transport: Transport): DroppableTransport {
  const open = new Set<(reason: string) => void>();
  return {
    ...transport,
    connect(address, handlers) {
      const connection = transport.connect(address, handlers);
      open.add(handlers.lost);
      return {
        send: (frame) => connection.send(frame),
        close() {
          open.delete(handlers.lost);
          return connection.close();
        },
      };
    },
    drop(reason) {
      for (const lost of [...open]) lost(reason);
    },
  };
}
