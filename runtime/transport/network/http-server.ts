import { createServer, type IncomingMessage, type Server, ServerResponse } from "node:http";
import { createServer as createTlsServer, type ServerOptions } from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { joinWaitingChunks } from "../../wire/stream/small-chunks.ts";
import type { Holder } from "./memory-pool.ts";
import { connectionBytes, waitingConnections } from "./peer-heap.ts";
import { hasBody, RequestTurns } from "./request-turns.ts";

/**
 * Creates a server of Node in which a connection holds one request at a time, and an unread body costs about its bytes. Every
 * HTTP server of hawser comes from here.
 */
export function createHttpServer(options: ServerOptions, isEncrypted: boolean): Server {
  const settings: ServerOptions = {
    ...options,
    ServerResponse: NotedResponse as typeof ServerResponse,
    // A lenient parser ends messages at other bytes than `RequestTurns` expects.
    insecureHTTPParser: false,
    shouldUpgradeCallback(request) {
      const isWanted = options.shouldUpgradeCallback?.(request) ?? server.listenerCount("upgrade") > 0;
      // A handshake of WebSocket has no body, and Node would go on parsing one beside the new protocol.
      if (!isWanted || hasBody(request)) return false;
      turnsOf.get(request.socket)?.release();
      return true;
    },
  };
  const server: Server = isEncrypted ? createTlsServer(settings) : createServer(settings);
  if (isEncrypted) server.on("connection", beginHandshake).on("secureConnection", endHandshake);
  return server.on(isEncrypted ? "secureConnection" : "connection", (socket: Duplex) => {
    turnsOf.set(socket, new RequestTurns(socket));
  });
}

/** A connection takes memory from its first byte on, long before it has a parser. */
function beginHandshake(socket: Socket): void {
  const [name, holder] = [connectionName(socket), { evict: () => void socket.destroy() }];
  handshakes.set(name, holder);
  waitingConnections.hold(holder, connectionBytes);
  socket.once("close", () => {
    waitingConnections.release(holder);
    if (handshakes.get(name) === holder) handshakes.delete(name);
  });
}

/** Call this with the socket of TLS, if a server's own listeners of `secureConnection` do not get it. */
export function endHandshake(socket: Socket): void {
  const holder = handshakes.get(connectionName(socket));
  if (holder !== undefined) waitingConnections.release(holder);
}

/** TLS has a second socket for a connection, with the same addresses. */
export function connectionName({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

/** The event `request` would miss the requests that Node answers by itself, such as those without `Host`. */
class NotedResponse extends ServerResponse {
  constructor(...parameters: [request: IncomingMessage]) {
    super(...parameters);
    joinWaitingChunks(this.req);
    turnsOf.get(this.req.socket)?.began(this);
  }
}

const handshakes = new Map<string, Holder>();
const turnsOf = new WeakMap<Duplex, RequestTurns>();
