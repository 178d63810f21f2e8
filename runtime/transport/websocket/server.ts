/**
 * Entry point `hawser/transport/websocket/server`: the server's half of the transport over WebSocket, for browsers and
 * programs.
 */

import type { IncomingMessage, Server } from "node:http";
import type { ServerOptions as TlsOptions } from "node:https";
import type { Duplex } from "node:stream";
import { Server as TlsServer } from "node:tls";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkAdmissionRules } from "../../security/access/admission.ts";
import type { NameOption } from "../../security/access/exposure.ts";
import type { FindUser, Visitor, WebSocketUser } from "../../security/access/visitor.ts";
import { checkKeyFits } from "../../security/keys/tls-pair.ts";
import { checkKeys, describe } from "../../shared/shell/check-options.ts";
import { limits } from "../limits.ts";
import { createHttpServer } from "../network/http-server.ts";
import type { Transport } from "../transport.ts";
import { webSocket } from "./client.ts";
import { corkedSocketOf } from "./corked-socket.ts";
import { listenOnHttp } from "./http-server.ts";
import { loadWs } from "./package.ts";
import { RoutedUpgrades } from "./routed-upgrades.ts";

export type { FindUser, Visitor, WebSocketUser };

/** Options of `webSocketServer`. */
export interface WebSocketServerOptions {
  /**
   * Returns the name of the user to whom a client's token belongs. A session belongs to the user who began it. A client for
   * whom this returns `undefined` is refused, and fails at once with `ERR_UNAUTHORIZED`. Default: everybody is admitted, and
   * the server listens at addresses of its own machine only.
   */
  readonly user?: FindUser | undefined;
  /**
   * The only origins whose pages may connect: `["https://example.com"]`. Default: pages of this machine may connect to an
   * address of this machine, unless there are `proxies`. Programs have no origin, so this does not concern them.
   */
  readonly origins?: readonly string[] | undefined;
  /** The certificate and key for a `wss://` address, as options of `https.createServer`. */
  readonly tls?: TlsOptions | undefined;
  /**
   * Your own HTTP or HTTPS server, which may serve other paths too. If it does not listen yet, `startServer` lets it listen at
   * the server's address. You close it yourself. Default: the transport has a server of its own.
   */
  readonly server?: Server | undefined;
  /**
   * Whether you pass the requests to `handleUpgrade` yourself, because your HTTP server has other WebSockets or listens later.
   * The transport then listens nowhere, and the server's address says where clients reach your HTTP server. Default: false.
   */
  readonly noServer?: boolean | undefined;
  /**
   * Number of reverse proxies before this server. The clients' addresses are then read from the header X-Forwarded-For.
   * Default: 0.
   */
  readonly proxies?: number | undefined;
  /** @internal What the report of a refusal calls the options `user`, `tls` and `proxies`. */
  readonly nameOption?: NameOption | undefined;
}

/** The transport of `webSocketServer`. */
export interface WebSocketServerTransport extends Transport {
  /**
   * Takes the arguments of an HTTP server's event `upgrade`, whatever the request's path. While no server runs, the answer is
   * the status 503. Throws `InvalidArgumentError` without the option `noServer`.
   */
  readonly handleUpgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

/**
 * Creates a transport that listens at `ws://HOST:PORT/PATH`, or `wss://…` with a certificate, and connects like
 * `webSocket()`. Throws `InvalidArgumentError`.
 */
export function webSocketServer(options: WebSocketServerOptions = {}): WebSocketServerTransport {
  checkOptions(options);
  const { user, origins, proxies } = checkAdmissionRules(options);
  const { tls, server, noServer = false, nameOption } = options;
  const ws = loadWs();
  const settings = { WebSocketServer: ws.WebSocketServer, user, origins, proxies, nameOption };
  const routed = noServer ? new RoutedUpgrades(settings) : undefined;
  checkKeyFits(tls);
  const isEncrypted = tls !== undefined || server instanceof TlsServer;
  return {
    ...webSocket({ WebSocket: corkedSocketOf(ws) }),
    answerBytesMax: limits.frameBytesMax,
    knowsCallers: user !== undefined,
    // Needs TLS, because anyone on the network path can read and use an unencrypted token.
    get authenticatesClients() {
      return user !== undefined && (routed?.isEncrypted ?? isEncrypted);
    },
    async listen(address, handlers) {
      if (routed !== undefined) return routed.listen(address, handlers);
      const http = server ?? createHttpServer(tls ?? {}, tls !== undefined);
      return listenOnHttp(address, { http, isOwn: server === undefined, isEncrypted }, settings, handlers);
    },
    handleUpgrade(request, _socket, head) {
      if (routed === undefined) throw new InvalidArgumentError("handleUpgrade needs the option noServer: true");
      routed.upgrade(request, head);
    },
  };
}

function checkOptions(options: WebSocketServerOptions): void {
  checkKeys(
    options,
    ["user", "origins", "tls", "server", "noServer", "proxies", "nameOption"],
    "the options of webSocketServer",
  );
  const { tls, server, noServer = false } = options;
  if (typeof noServer !== "boolean") {
    throw wrongOption("noServer", `is ${describe(noServer)}, it must be true or false`);
  }
  if (tls !== undefined && (server !== undefined || noServer)) {
    const other = noServer ? "noServer" : "server";
    throw new InvalidArgumentError(`tls and ${other} are both given: give the certificate to your own server`);
  }
  if (server === undefined) return;
  if (noServer) throw new InvalidArgumentError("server and noServer are both given: leave one of them out");
  // An application of Express has `listen` and `on` too, but never gets the event `upgrade`.
  if (typeof server?.address !== "function") {
    const solution = "give createServer(app) for Express, or app.server for Fastify";
    throw wrongOption("server", `is ${describe(server)}, it must be an HTTP server: ${solution}`);
  }
}
