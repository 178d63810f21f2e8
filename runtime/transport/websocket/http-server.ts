import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { inMicrotask, nextTurn } from "../../shared/shell/next-turn.ts";
import { limits } from "../limits.ts";
import { isPassingAcceptError, listenOn } from "../network/listen.ts";
import { addressInUse } from "../network/listen-error.ts";
import { requestPath } from "../network/request-path.ts";
import type { Listener, ListenerHandlers } from "../transport.ts";
import { answer, ignoreErrors, type ListenerSettings, takenByAnother, WebSocketListener } from "./listener.ts";
import { formatListeningAddress, parseListeningAddress } from "./listening-address.ts";

/** The HTTP server whose requests a listener takes. */
export interface HttpServer {
  readonly http: Server;
  /** Whether the HTTP server belongs to the transport, and not to the program. */
  readonly isOwn: boolean;
  readonly isEncrypted: boolean;
}

/** Starts to listen, unless the HTTP server already does. Rejects with `InvalidArgumentError` or `ListenError`. */
export async function listenOnHttp(
  address: string,
  { http, isOwn, isEncrypted }: HttpServer,
  settings: ListenerSettings,
  handlers: ListenerHandlers,
): Promise<Listener> {
  const given = parseListeningAddress(address, isEncrypted ? "wss" : "ws");
  // The program may just have called `listen`, which takes effect a moment later.
  if (!isOwn) await nextTurn();
  if (!http.listening) await listenOn(http, given, address);
  const paths = servedPaths.get(http) ?? new Set();
  if (paths.has(given.path)) {
    throw addressInUse((name) => `${name} "${address}" is in use: another server has this path`);
  }
  servedPaths.set(http, paths.add(given.path));
  const bound = http.address();
  // A Unix socket has neither host nor port, so the given address names the proxy in front of it.
  const actual =
    bound === null || typeof bound === "string" ? given : { ...given, host: bound.address, port: bound.port };
  const listener = new WebSocketListener(formatListeningAddress(actual), settings, handlers, async () => {
    paths.delete(given.path);
    if (isOwn) await new Promise((resolve) => http.close(resolve));
    else detach();
  });
  const detach = attach(listener, http, given.path, paths);
  if (isOwn) guard(listener, http);
  return listener;
}

/** The paths of all listeners of each HTTP server. */
const servedPaths = new WeakMap<Server, Set<string>>();

/** Gives a listener the requests for its path. Returns a function that ends this. */
function attach(listener: WebSocketListener, http: Server, path: string, paths: ReadonlySet<string>): () => void {
  const upgrade = (request: IncomingMessage, socket: Socket, head: Buffer): void => {
    ignoreErrors(socket);
    if (pathOf(request) === path) {
      // The program's other listeners come first, because the package `ws` throws in the second listener that takes a
      // socket.
      const writtenBefore = socket.bytesWritten;
      inMicrotask(() => {
        const isTaken = socket.writableEnded || socket.bytesWritten > writtenBefore || socket.listenerCount("data") > 0;
        if (isTaken) listener.report(request, takenByAnother);
        else listener.upgrade(request, head);
      });
    } else if (!paths.has(pathOf(request)) && http.listenerCount("upgrade") <= paths.size && socket.writable) {
      // The program has no listener of its own, so nobody else would ever answer.
      const asked = JSON.stringify(pathOf(request).slice(0, shownPathLengthMax));
      listener.refuse(request, 404, `the client asked for the path ${asked}, the server is at "${path}"`);
    }
  };
  const request = (request: IncomingMessage): void => {
    if (request.headers["sec-websocket-key"] === undefined || pathOf(request) !== path) return;
    listener.report(
      request,
      "the request for a WebSocket lacks the header Upgrade or Connection: a proxy must set both",
    );
  };
  const failed = (error: Error): void => {
    if (!isPassingAcceptError(error)) listener.fail(error);
  };
  http.on("upgrade", upgrade).on("request", request).on("error", failed);
  return () => void http.off("upgrade", upgrade).off("request", request).off("error", failed);
}

/** Configures the transport's own HTTP server as a program would: it sets limits, and answers other requests. */
function guard(listener: WebSocketListener, http: Server): void {
  http.maxConnections = limits.connectionsMax;
  http.on("connection", (socket) => listener.arrived(socket));
  http.on("secureConnection", (socket) => listener.arrived(socket));
  http.on("request", (_request, response) =>
    response.writeHead(426, { connection: "close", upgrade: "websocket" }).end(),
  );
  const failed = new WeakSet<object>();
  // Errors of TLS come here too.
  http.on("clientError", (error: NodeJS.ErrnoException & { readonly reason?: string }, socket) => {
    // The parser reports its error again for each further piece of the request.
    if (failed.has(socket)) return;
    failed.add(socket);
    ignoreErrors(socket);
    const isTooLong = error.code === "HPE_HEADER_OVERFLOW";
    const why = isTooLong ? "the headers, which include the token, are too long" : (error.reason ?? error.message);
    // Probes of load balancers reset their connections before the first byte. With TLS the byte count does not include the
    // handshake.
    const isProbe = error.code === "ECONNRESET" && !("encrypted" in socket) && (socket as Socket).bytesRead === 0;
    if (!isProbe) listener.report(socket as Socket, `the handshake failed: ${why} (${error.code})`);
    if (error.code?.startsWith("HPE_") === true) answer(socket, isTooLong ? 431 : 400);
    else socket.destroy();
  });
}

function pathOf({ url = "" }: IncomingMessage): string {
  return requestPath(url);
}

/** Enough to recognize a mistake. Anybody can choose the path, and it ends up in a log. */
const shownPathLengthMax = 100;
