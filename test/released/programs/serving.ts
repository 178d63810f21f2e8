import { type ConsensusEngine, type Server, type ServerOptions, startServer } from "hawser/server";
import { type EtcdSnapshotOptions, etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { curveOfServer } from "./key-files.ts";
import { Ledger } from "./ledger.ts";

/** The options of a server, and the place of its log. */
export interface Service
  extends Pick<
    ServerOptions,
    "logFormatMax" | "snapshotAtStop" | "members" | "protocolVersionMax" | "snapshotEntries"
  > {
  readonly memberId?: string;
  readonly address?: string;
  /** The directory for LMDB. */
  readonly directory?: string;
  /** The endpoints of etcd. Without a directory or endpoints the log is in memory. */
  readonly endpoints?: readonly string[];
  /** Where a member on etcd keeps its snapshots. */
  readonly snapshots?: EtcdSnapshotOptions;
  /** Directory of key files. */
  readonly keys?: string | undefined;
}

/** Starts a server of the ledger. At a `ws://` address it admits the token `anna`. */
export async function serve({ directory, endpoints, snapshots, keys, ...service }: Service): Promise<Server> {
  const { memberId = "a", address = "tcp://127.0.0.1:0" } = service;
  const engine: ConsensusEngine =
    directory !== undefined
      ? lmdbEngine({ directory })
      : endpoints !== undefined
        ? etcdEngine({ endpoints, memberId, ...(snapshots && { snapshots }) })
        : memoryEngine();
  const curve = curveOfServer(keys);
  const transport = address.startsWith("ws:") ? await webSocketForAnna() : undefined;
  return startServer({ ...service, memberId, address, engine, curve, transport, stateMachine: new Ledger() });
}

/** The import is late, because fcb8afe has no WebSocket. */
async function webSocketForAnna(): Promise<ServerOptions["transport"]> {
  const { webSocketServer } = await import("hawser/transport/websocket/server");
  return webSocketServer({ user: ({ token }) => (token === "anna" ? token : undefined) });
}
