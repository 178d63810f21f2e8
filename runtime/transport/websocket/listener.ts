import { once } from "node:events";
import { type IncomingMessage, type Server, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { WebSocket, WebSocketServer } from "ws";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { Alarm } from "../../shell/alarm.ts";
import { formatTcpAddress, parseTcpAddress, resolveHost } from "../address.ts";
import { limits } from "../limits.ts";
import { listenError } from "../listen-error.ts";
import { loadOf } from "../listener-load.ts";
import type { ClientIdentity, Listener, ListenerHandlers, ListenerLoad, RoutingId } from "../transport.ts";
import { Handshakes } from "./handshakes.ts";
import { Peer } from "./peer.ts";
import { closeCodes, framesProtocol } from "./subprotocol.ts";
import {
  type FindUser,
  isOriginAdmitted,
  speaksFrames,
  userNameBytesMax,
  type Visitor,
  visitorOf,
  type WebSocketUser,
} from "./visitor.ts";

export interface ListenerSettings {
  readonly WebSocketServer: typeof WebSocketServer;
  readonly http: Server;
  /** Whether the HTTP server belongs to the transport, and not to the program. */
  readonly isOwn: boolean;
  readonly isEncrypted: boolean;
  readonly user: FindUser | undefined;
  readonly origins: readonly string[];
  readonly proxies: number;
}

/** Starts to listen. Rejects with `InvalidArgumentError` or `ListenError`. */
export async function listenWebSocket(
  address: string,
  settings: ListenerSettings,
  handlers: ListenerHandlers,
): Promise<Listener> {
  const { http, isEncrypted } = settings;
  const scheme = isEncrypted ? "wss" : "ws";
  const [, host = "", path = "/"] = new RegExp(`^${scheme}://([^/\\s]+)(/[^\\s?#]*)?$`).exec(address) ?? [];
  if (host === "") throw malformed(address, scheme);
  const { host: name, port } = parsedHost(host, address, scheme);
  if (!http.listening) {
    try {
      http.listen({ host: await resolveHost(name), port, backlog: limits.listenBacklog });
      await once(http, "listening");
    } catch (error) {
      throw listenError(address, error);
    }
  }
  return new WebSocketListener(scheme, path, settings, handlers);
}

function parsedHost(host: string, address: string, scheme: string): ReturnType<typeof parseTcpAddress> {
  try {
    return parseTcpAddress(`tcp://${host}`, "listen");
  } catch {
    throw malformed(address, scheme);
  }
}

function malformed(address: string, scheme: string): InvalidArgumentError {
  const hint = scheme === "ws" && address.startsWith("wss:") ? "; a wss:// address needs the option tls" : "";
  const form = `write it like ${scheme}://127.0.0.1:7000/hawser${hint}`;
  return new InvalidArgumentError(`address "${address}" cannot be used to listen: ${form}`);
}

/** A server with all of its clients. */
class WebSocketListener implements Listener {
  readonly address: string;
  arrivals = 0;
  readonly #path: string;
  readonly #settings: ListenerSettings;
  readonly #handlers: ListenerHandlers;
  readonly #upgrades: WebSocketServer;
  readonly #handshakes = new Handshakes();
  readonly #clients = new Map<RoutingId, Peer>();
  #newestRoutingId: RoutingId = 0;
  /** Dropped connections whose waiting frames are still being sent. */
  readonly #finishing = new Set<Promise<void>>();
  readonly #heartbeat: Alarm = new Alarm((asOf) => this.#beat(asOf));
  /** The clients that still have their turn in this round of heartbeats. */
  #round: Iterator<Peer> = [].values();
  #closed: Promise<void> | undefined;

  constructor(scheme: string, path: string, settings: ListenerSettings, handlers: ListenerHandlers) {
    const { http, isOwn } = settings;
    const bound = http.address();
    if (bound === null || typeof bound === "string") throw new TypeError("a listening HTTP server has an address");
    const host = formatTcpAddress({ host: bound.address, port: bound.port }).slice("tcp://".length);
    this.address = `${scheme}://${host}${path === "/" ? "" : path}`;
    this.#path = path;
    this.#settings = settings;
    this.#handlers = handlers;
    const options = {
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      skipUTF8Validation: true,
      autoPong: false,
      closeTimeout: limits.closeLingerMs,
      maxPayload: limits.frameBytesMax,
      handleProtocols: () => framesProtocol,
    };
    this.#upgrades = new settings.WebSocketServer(options);
    if (isOwn) {
      http.maxConnections = limits.connectionsMax;
      http.on("connection", this.#arrived);
      http.on("secureConnection", this.#arrived);
    }
    http.on("upgrade", this.#upgrade);
    http.on("error", this.#acceptFailed);
    this.#heartbeat.set(performance.now() + heartbeatPauseMs);
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    this.#clients.get(routingId)?.send(frame);
  }

  drop(routingId: RoutingId): void {
    this.#finish(routingId, closeCodes.done);
  }

  load(): ListenerLoad {
    return loadOf(this.#clients, this.#handshakes.count);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  // ---------------------------------------------------------------- handshakes

  readonly #arrived = (socket: Socket): void => {
    this.arrivals += 1;
    this.#handshakes.add(socket);
  };

  readonly #upgrade = (request: IncomingMessage, _socket: unknown, head: Buffer): void => {
    const { http, isOwn, proxies } = this.#settings;
    const { socket } = request;
    if (request.url?.split("?", 1)[0] !== this.#path) {
      // Another listener of the program's own server may want the request. Without one, nobody would ever answer.
      if (isOwn || http.listenerCount("upgrade") === 1) refuse(socket, 404);
      return;
    }
    this.#arrived(socket);
    socket.on("error", () => socket.destroy());
    const visitor = visitorOf(request, proxies);
    if (!speaksFrames(request.headers)) {
      this.#report(visitor, `the client does not speak the subprotocol ${framesProtocol}`);
      refuse(socket, 400);
    } else if (this.#clients.size >= limits.connectionsMax) {
      refuse(socket, 503);
    } else {
      void this.#identify(visitor).then((user) => this.#complete(request, head, visitor, user));
    }
  };

  /** Finds out who the visitor is. Resolves with `undefined` if the server identifies nobody. */
  async #identify(visitor: Visitor): Promise<WebSocketUser | Refusal | undefined> {
    const { user, origins } = this.#settings;
    if (!isOriginAdmitted(visitor, origins)) {
      return { code: closeCodes.unauthorized, reason: "the server does not admit pages of this origin" };
    }
    if (user === undefined) return undefined;
    try {
      const found = await user(visitor);
      if (found === undefined) return { code: closeCodes.unauthorized, reason: "the token is not valid" };
      const checked = checkedUser(found);
      const hasEnded = checked.until !== undefined && checked.until.getTime() <= Date.now();
      return hasEnded ? { code: closeCodes.unauthorized, reason: "the token has ended" } : checked;
    } catch (error) {
      return { code: closeCodes.tryLater, reason: "the token could not be checked", error };
    }
  }

  /**
   * Completes the handshake, also for a client that is refused: a web page learns the code of a close, but not the status of
   * an HTTP answer.
   */
  #complete(request: IncomingMessage, head: Buffer, visitor: Visitor, user: WebSocketUser | Refusal | undefined): void {
    const { socket } = request;
    if (this.#closed !== undefined || socket.destroyed) return;
    this.#upgrades.handleUpgrade(request, socket, head, (webSocket) => {
      this.#handshakes.completed(socket);
      if (user === undefined || "name" in user) {
        const { address, origin } = visitor;
        this.#accept(webSocket, socket, { address, publicKey: undefined, user: user?.name, origin }, user?.until);
      } else {
        this.#report(visitor, user.error === undefined ? user.reason : `${user.reason}: ${user.error}`);
        webSocket.on("error", () => {});
        webSocket.close(user.code, user.reason);
      }
    });
  }

  #accept(webSocket: WebSocket, socket: Socket, identity: ClientIdentity, until: Date | undefined): void {
    this.#newestRoutingId += 1;
    const routingId = this.#newestRoutingId;
    const peer = new Peer(webSocket, socket, {
      received: (frame) => this.#handlers.received(routingId, frame),
      lost: () => {
        if (this.#clients.delete(routingId)) this.#handlers.lost(routingId);
      },
    });
    this.#clients.set(routingId, peer);
    this.#handlers.connected(routingId, identity);
    if (until !== undefined) webSocket.once("close", this.#endAt(until, routingId));
  }

  /** Ends a connection when the user's token ends. Returns a function that stops the wait. */
  #endAt(until: Date, routingId: RoutingId): () => void {
    // The alarm may ring early: a timer has a longest delay, and the machine's clock can be set.
    const alarm = new Alarm((asOf) => {
      const leftMs = until.getTime() - Date.now();
      if (leftMs > 0) alarm.set(asOf + leftMs);
      else if (this.#finish(routingId, closeCodes.tryLater, "the token has ended")) this.#handlers.lost(routingId);
    });
    alarm.set(performance.now() + until.getTime() - Date.now());
    return () => alarm.clear();
  }

  #report({ address, origin }: Visitor, reason: string): void {
    if (this.#closed === undefined) this.#handlers.refused?.({ address, publicKey: undefined, origin }, reason);
  }

  // ---------------------------------------------------------------- life and end

  /** Each client has its turn once in `limits.heartbeatIntervalMs`. All at once would stop the server for a while. */
  #beat(asOf: number): void {
    const count = Math.ceil((this.#clients.size * heartbeatPauseMs) / limits.heartbeatIntervalMs);
    for (let index = 0; index < count; index++) {
      const next = this.#round.next();
      if (next.done !== true) {
        next.value.beat();
      } else {
        this.#round = this.#clients.values();
        break;
      }
    }
    this.#heartbeat.set(asOf + heartbeatPauseMs);
  }

  /** Returns false if there is no such client. */
  #finish(routingId: RoutingId, code: number, reason?: string): boolean {
    const client = this.#clients.get(routingId);
    if (client === undefined) return false;
    this.#clients.delete(routingId);
    const finished = client.finish(code, reason).finally(() => this.#finishing.delete(finished));
    this.#finishing.add(finished);
    return true;
  }

  readonly #acceptFailed = (error: Error): void => {
    if (this.#closed !== undefined) return;
    this.#handlers.failed(error);
    void this.close();
  };

  async #close(): Promise<void> {
    const { http, isOwn } = this.#settings;
    this.#heartbeat.clear();
    this.#handshakes.close();
    http.off("upgrade", this.#upgrade);
    // From now on the errors of the program's own server are the program's.
    if (!isOwn) http.off("error", this.#acceptFailed);
    const closed = isOwn && new Promise((resolve) => http.close(resolve));
    for (const routingId of [...this.#clients.keys()]) this.#finish(routingId, closeCodes.stopping);
    await Promise.all([...this.#finishing, closed]);
  }
}

interface Refusal {
  readonly code: number;
  readonly reason: string;
  readonly error?: unknown;
}

function checkedUser(found: string | WebSocketUser): WebSocketUser {
  const { name, until } = typeof found === "string" ? { name: found, until: undefined } : found;
  if (typeof name !== "string" || name === "" || Buffer.byteLength(name) > userNameBytesMax) {
    throw new TypeError(`the option user must return a name of 1 to ${userNameBytesMax} bytes`);
  }
  if (until === undefined || (until instanceof Date && !Number.isNaN(until.getTime()))) return { name, until };
  throw new TypeError("the option user must return a Date as until");
}

function refuse(socket: Socket, status: number): void {
  socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
  socket.destroySoon();
}

/** Time between two groups of clients that are asked for a sign of life. */
const heartbeatPauseMs = 1_000;
