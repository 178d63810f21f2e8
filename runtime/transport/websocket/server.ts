/**
 * Entry point `hawser/transport/websocket/server`: the server's half of the transport over WebSocket, for browsers and
 * programs. It needs the package `ws`.
 */
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer, type ServerOptions as TlsOptions } from "node:https";
import { createRequire } from "node:module";
import { Server as TlsServer } from "node:tls";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../shell/check-options.ts";
import { optionalPackage } from "../../shell/optional-package.ts";
import type { Transport } from "../transport.ts";
import { webSocket } from "./client.ts";
import { corkedSocketOf } from "./corked-socket.ts";
import { listenWebSocket } from "./listener.ts";
import type { FindUser, Visitor, WebSocketUser } from "./visitor.ts";

export type { Visitor, WebSocketUser };

/** Options of `webSocketServer`. */
export interface WebSocketServerOptions {
  /**
   * Returns the name of the user to whom a client's token belongs. A session belongs to the user who began it. A client for
   * whom this returns `undefined` is refused, and fails at once with `ERR_UNAUTHORIZED`. Default: everybody is admitted, and
   * the server listens at addresses of its own machine only.
   */
  readonly user?: FindUser | undefined;
  /**
   * The origins whose pages may connect: `["https://example.com"]`. Default: only pages of this machine may connect, and only
   * to an address of this machine. Programs have no origin, so this does not concern them.
   */
  readonly origins?: readonly string[] | undefined;
  /** The certificate and key for a `wss://` address, as options of `https.createServer`. */
  readonly tls?: TlsOptions | undefined;
  /**
   * Your own HTTP or HTTPS server, which may serve other paths too. It listens, or begins to listen at the server's address.
   * You close it yourself. Default: the transport has a server of its own.
   */
  readonly server?: Server | undefined;
  /**
   * Number of reverse proxies before this server. The clients' addresses are then read from the header X-Forwarded-For.
   * Default: 0.
   */
  readonly proxies?: number | undefined;
}

/**
 * Creates a transport that listens at `ws://HOST:PORT/PATH`, or `wss://…` with a certificate, and connects like
 * `webSocket()`. Throws `InvalidArgumentError`.
 */
export function webSocketServer(options: WebSocketServerOptions = {}): Transport {
  checkKeys(options, ["user", "origins", "tls", "server", "proxies"], "the options of webSocketServer");
  const { user, origins = [], tls, server, proxies = 0 } = options;
  if (user !== undefined && typeof user !== "function") {
    throw new InvalidArgumentError(`user is ${describe(user)}, it must be a function`);
  }
  for (const origin of origins) checkOrigin(origin);
  if (!Number.isSafeInteger(proxies) || proxies < 0) {
    throw new InvalidArgumentError(`proxies is ${describe(proxies)}, it must be a whole number from 0`);
  }
  if (tls !== undefined && server !== undefined) {
    throw new InvalidArgumentError("tls and server are both given: give the certificate to your own server");
  }
  const load = () => createRequire(import.meta.url)("ws");
  const ws = optionalPackage<typeof import("ws")>("ws", "webSocketServer", load);
  const isEncrypted = tls !== undefined || server instanceof TlsServer;
  return {
    ...webSocket({ WebSocket: corkedSocketOf(ws) }),
    // Everybody on the way can read and use a token that is not encrypted.
    authenticatesClients: user !== undefined && isEncrypted,
    listen(address, handlers) {
      const http = server ?? (tls === undefined ? createServer(refuse) : createTlsServer(tls, refuse));
      const settings = { WebSocketServer: ws.WebSocketServer, http, isOwn: server === undefined, isEncrypted };
      return listenWebSocket(address, { ...settings, user, origins, proxies }, handlers);
    },
  };
}

function checkOrigin(origin: unknown): void {
  if (typeof origin === "string" && URL.canParse(origin) && new URL(origin).origin === origin) return;
  throw new InvalidArgumentError(`origins has ${describe(origin)}, an origin is written like https://example.com`);
}

/** Answers requests that do not ask for a WebSocket. */
const refuse: Parameters<typeof createServer>[1] = (_request, response) => {
  response.writeHead(426, { connection: "close", upgrade: "websocket" }).end();
};
