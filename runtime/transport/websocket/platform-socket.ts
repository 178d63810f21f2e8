import type { SocketClass } from "./connection.ts";

/** The platform's own class of sockets. */
export function platformWebSocket(): SocketClass {
  return globalThis.WebSocket;
}
