import type { SocketClass } from "./connection.ts";
import { corkedSocketOf } from "./corked-socket.ts";
import { loadWs } from "./package.ts";

/**
 * The class of the package `ws`. Node's own hides why a connection has failed, and cannot pause. It also stops reading at a ping
 * while its writes wait, so it deadlocks with a server that has paused.
 */
export function platformWebSocket(): SocketClass {
  // Bun and Deno also run bundles that were made for Node, and only imitate that package.
  if ("bun" in process.versions || "deno" in process.versions) return globalThis.WebSocket;
  socketClass ??= corkedSocketOf(loadWs());
  return socketClass;
}

let socketClass: SocketClass | undefined;
