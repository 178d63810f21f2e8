import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { limits } from "../limits.ts";

/**
 * Closes a connection of a program's own server on which too many requests wait behind others. There Node parses all requests that
 * arrive, and only the end of the connection stops it. In hawser's own servers no request waits behind another.
 */
export function limitPipelining({ socket }: IncomingMessage, response: ServerResponse): void {
  if (response.socket !== null) return;
  const count = (change: number) => waitingCounts.set(socket, (waitingCounts.get(socket) ?? 0) + change);
  count(1);
  response.once("socket", () => count(-1));
  if ((waitingCounts.get(socket) ?? 0) > limits.httpPipelinedRequestsMax) socket.destroy();
}

const waitingCounts = new WeakMap<Socket, number>();
