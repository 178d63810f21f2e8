import { once } from "node:events";
import type { Server } from "node:net";
import { limits } from "../limits.ts";
import { listenError } from "./listen-error.ts";
import { resolveHost, type TcpAddress } from "./tcp-address.ts";

/** Starts listening. `address`: as the user wrote it. Rejects with `ListenError`. */
export async function listenOn(server: Server, { host, port }: TcpAddress, address: string): Promise<void> {
  try {
    // Without `exclusive` the workers of node:cluster share the port, and each would serve some of the clients.
    server.listen({ host: await resolveHost(host), port, backlog: limits.listenBacklog, exclusive: true });
    await once(server, "listening");
  } catch (error) {
    throw listenError(address, error);
  }
}

/**
 * Whether a listener continues after an error: a connection that ended before it was accepted, or a temporary shortage of
 * resources.
 */
export function isPassingAcceptError(error: Error): boolean {
  return "code" in error && passingCodes.has(String(error.code));
}

const passingCodes: ReadonlySet<string> = new Set([
  "ECONNABORTED",
  "ECONNRESET",
  "EMFILE",
  "ENFILE",
  "ENOBUFS",
  "ENOMEM",
]);
