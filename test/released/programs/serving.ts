import { type Server, type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { curveOfServer } from "./key-files.ts";
import { Ledger } from "./ledger.ts";

/** The options of a server, and the place of its log. */
export interface Service extends Pick<ServerOptions, "snapshotEntries"> {
  readonly address?: string;
  /** The directory for LMDB. Without it the log is in memory. */
  readonly directory?: string;
  /** Directory of key files. */
  readonly keys?: string | undefined;
}

/** Starts a server of the ledger. At a `ws://` address it admits the token `anna`. */
export async function serve({ directory, keys, ...service }: Service): Promise<Server> {
  const { address = "tcp://127.0.0.1:0" } = service;
  const engine = directory === undefined ? memoryEngine() : lmdbEngine({ directory });
  const curve = curveOfServer(keys);
  const transport = address.startsWith("ws:") ? await webSocketForAnna() : undefined;
  return startServer({ ...service, memberId: "a", address, engine, curve, transport, stateMachine: new Ledger() });
}

/** The import is late, because fcb8afe has no WebSocket. */
async function webSocketForAnna(): Promise<ServerOptions["transport"]> {
  const { webSocketServer } = await import("hawser/transport/websocket/server");
  return webSocketServer({ user: ({ token }) => (token === "anna" ? token : undefined) });
}
