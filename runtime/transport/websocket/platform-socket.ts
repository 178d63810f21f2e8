import type { SocketClass } from "./connection.ts";

/** The platform's own class of sockets. */
export function platformWebSocket(): SocketClass {
  return globalThis.WebSocket;
}

/** A platform's own sockets are the only ones. */
export function pausableWebSocket(): SocketClass | undefined {
  return undefined;
}
