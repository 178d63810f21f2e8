import { createRequire } from "node:module";
import { optionalPackage } from "../../shell/optional-package.ts";
import type { SocketClass } from "./connection.ts";
import { corkedSocketOf } from "./corked-socket.ts";

/** The platform's own class of sockets. Node 20 has none, and gets that of the package `ws`. */
export function platformWebSocket(): SocketClass {
  return globalThis.WebSocket ?? socketOfPackage();
}

function socketOfPackage(): SocketClass {
  const load = () => createRequire(import.meta.url)("ws");
  return corkedSocketOf(optionalPackage<typeof import("ws")>("ws", "WebSocket in Node 20", load));
}
