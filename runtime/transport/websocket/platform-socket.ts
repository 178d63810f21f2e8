import type { SocketClass } from "./connection.ts";

/** The platform's own class of sockets. Bun and Deno get it too, because they only imitate the package `ws`. */
export function platformWebSocket(): SocketClass {
  return globalThis.WebSocket;
}
