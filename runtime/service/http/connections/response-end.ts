import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";

/**
 * Calls `over` when a response has been sent, or its connection has ended. A caller may send several requests without
 * waiting for the answers, and Node notifies only the first response when the connection closes.
 */
export function whenOver({ socket }: IncomingMessage, response: ServerResponse, over: () => void): void {
  const queued = response.socket === null ? queuedOn(socket) : undefined;
  queued?.add(over);
  response.once("close", () => {
    if (queued === undefined || queued.delete(over)) over();
  });
}

/** One listener serves all responses of a connection, because Node warns of more than ten. */
function queuedOn(socket: Socket): Set<() => void> {
  const known = queues.get(socket);
  if (known !== undefined) return known;
  const queued = new Set<() => void>();
  queues.set(socket, queued);
  socket.once("close", () => {
    for (const over of queued) if (queued.delete(over)) over();
  });
  return queued;
}

const queues = new WeakMap<Socket, Set<() => void>>();
