import { createServer, type IncomingMessage, type Server, ServerResponse } from "node:http";
import { createServer as createTlsServer, type ServerOptions } from "node:https";
import type { Duplex } from "node:stream";
import { joinWaitingChunks } from "../wire/stream/small-chunks.ts";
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
  return server.on(isEncrypted ? "secureConnection" : "connection", (socket: Duplex) => {
    turnsOf.set(socket, new RequestTurns(socket));
  });
}

/** The event `request` would miss the requests that Node answers by itself, such as those without `Host`. */
class NotedResponse extends ServerResponse {
  constructor(...parameters: [request: IncomingMessage]) {
    super(...parameters);
    joinWaitingChunks(this.req);
    turnsOf.get(this.req.socket)?.began(this);
  }
}

const turnsOf = new WeakMap<Duplex, RequestTurns>();
