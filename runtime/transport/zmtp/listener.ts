import { createServer, type Server, type Socket } from "node:net";
import type { ClientKeys } from "../../security/keys/client-keys.ts";
import { inMicrotask } from "../../shared/shell/next-turn.ts";
import { loadOf } from "../listener-load.ts";
import { isPassingAcceptError, listenOn } from "../network/listen.ts";
import { clientConnectionsMax } from "../network/peer-heap.ts";
import { formatTcpAddress, type TcpAddress } from "../network/tcp-address.ts";
import { limits as socketLimits } from "../sockets/limits.ts";
import type { Listener, ListenerHandlers, ListenerLoad, RoutingId, SendQueue } from "../transport.ts";
import { socketOptions } from "./connection.ts";
import { acceptDirectly } from "./direct-io.ts";
import { type ZmtpSettings, ZmtpSocket } from "./socket.ts";

/**
 * Starts to listen. `parsed`: the parsed form of `address`. `clientKeys`: a list that reports removed keys.
 * Rejects with `ListenError`.
 */
export async function listenZmtp(
  address: string,
  parsed: TcpAddress,
  settings: ZmtpSettings,
  handlers: ListenerHandlers,
  clientKeys: ClientKeys | undefined,
): Promise<Listener> {
  const server = createServer({ ...socketOptions, pauseOnConnect: true });
  await listenOn(server, parsed, address);
  return new ZmtpListener(server, settings, handlers, clientKeys);
}

/** A SERVER with all of its clients. */
class ZmtpListener implements Listener {
  readonly address: string;
  arrivals = 0;
  readonly #server: Server;
  readonly #settings: ZmtpSettings;
  readonly #handlers: ListenerHandlers;
  /** Connections whose handshake is in progress, oldest first. */
  readonly #handshaking = new Set<ZmtpSocket>();
  readonly #clients = new Map<RoutingId, ZmtpSocket>();
  readonly #connectionsMax = clientConnectionsMax();
  #newestRoutingId: RoutingId = 0;
  /**
   * The client that received the last frame. Answers come in bursts, and looking up the client takes half as long as
   * sending.
   */
  #lastRoutingId: RoutingId | undefined;
  #lastClient: ZmtpSocket | undefined;
  /** Dropped connections whose waiting frames are still being sent. */
  readonly #finishing = new Set<Promise<void>>();
  readonly #unwatchKeys: (() => void) | undefined;
  #closed: Promise<void> | undefined;

  constructor(server: Server, settings: ZmtpSettings, handlers: ListenerHandlers, clientKeys: ClientKeys | undefined) {
    const bound = server.address();
    if (bound === null || typeof bound === "string") throw new TypeError("a listening TCP server has an address");
    this.address = formatTcpAddress({ host: bound.address, port: bound.port });
    this.#server = server;
    this.#settings = settings;
    this.#handlers = handlers;
    server.on("connection", (socket) => this.#accept(socket));
    server.on("error", (error) => this.#acceptFailed(error));
    this.#unwatchKeys = clientKeys?.watch((removed) => this.#disconnect(removed, clientKeys));
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    if (routingId !== this.#lastRoutingId) {
      this.#lastRoutingId = routingId;
      this.#lastClient = this.#clients.get(routingId);
    }
    this.#lastClient?.send(frame);
  }

  isSending(routingId: RoutingId): boolean {
    return this.#clients.get(routingId)?.isSending === true;
  }

  queueOf(routingId: RoutingId): SendQueue | undefined {
    return this.#clients.get(routingId);
  }

  setReading(routingId: RoutingId, isReading: boolean): void {
    this.#clients.get(routingId)?.setReading(isReading);
  }

  widenQueue(routingId: RoutingId, bytesMax: number): void {
    this.#clients.get(routingId)?.widenQueue(bytesMax);
  }

  drop(routingId: RoutingId): void {
    const client = this.#clients.get(routingId);
    if (client === undefined) return;
    this.#forget(routingId);
    const finished = client.finish().finally(() => this.#finishing.delete(finished));
    this.#finishing.add(finished);
  }

  load(): ListenerLoad {
    return loadOf(this.#clients, this.#handshaking.size);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  #accept(accepted: Socket): void {
    if (this.#handshaking.size + this.#clients.size + this.#finishing.size >= this.#connectionsMax) {
      accepted.destroy();
      return;
    }
    const tcp = acceptDirectly(accepted);
    this.#freeCapacity();
    const routingId = this.#newRoutingId();
    // The socket no longer knows the address after the connection has ended.
    const address = tcp.remoteAddress;
    const arrived = () => {
      this.arrivals += 1;
    };
    arrived();
    tcp.on("data", arrived);
    let mayProbe = this.#handlers.ignoresProbes === true;
    const socket: ZmtpSocket = new ZmtpSocket(tcp, this.#settings, {
      ready: () => {
        tcp.off("data", arrived);
        this.#handshaking.delete(socket);
        this.#clients.set(routingId, socket);
        this.#lastRoutingId = undefined;
        this.#handlers.connected(routingId, { address, publicKey: socket.peerPublicKey });
      },
      received: (frame) => {
        const isProbe = mayProbe && frame.length === 0;
        mayProbe = false;
        if (!isProbe) this.#handlers.received(routingId, frame);
      },
      progressed: () => {
        if (this.#clients.has(routingId)) this.#handlers.progressed?.(routingId);
      },
      tooLong: this.#handlers.tooLong?.bind(this.#handlers, routingId),
      askedForReceipt: this.#handlers.askedForReceipt?.bind(this.#handlers, routingId),
      overflowed: () => this.#handlers.overflowed?.(routingId),
      broke: (reason) => {
        if (this.#clients.has(routingId)) this.#handlers.broke?.(routingId, reason);
      },
      lost: (reason) => {
        const wasGuest = this.#handshaking.delete(socket);
        if (this.#forget(routingId)) this.#handlers.lost(routingId);
        else if (wasGuest && !hasLeftSilently(tcp))
          this.#handlers.refused?.({ address, publicKey: socket.peerPublicKey }, reason);
      },
    });
    this.#handshaking.add(socket);
    tcp.resume();
  }

  #freeCapacity(): void {
    if (this.#handshaking.size < socketLimits.handshakesMax) return;
    for (const oldest of this.#handshaking) {
      oldest.destroy();
      this.#handshaking.delete(oldest);
      return;
    }
  }

  /** Ends all connections that have proven a removed key, at once. */
  #disconnect(removed: ReadonlySet<string>, clientKeys: ClientKeys): void {
    for (const [routingId, client] of this.#clients) {
      const key = client.peerPublicKey;
      if (key === undefined || !removed.has(key)) continue;
      client.destroy();
      // The owner is told later, because it may be in the middle of another call.
      inMicrotask(() => {
        if (!this.#forget(routingId) || this.#closed !== undefined) return;
        // The list is checked again, because a program may clear it and refill it.
        if (!clientKeys.has(key)) this.#handlers.dismissed?.(routingId);
        this.#handlers.lost(routingId);
      });
    }
  }

  /** Removes a client. Returns false if there is no such client. */
  #forget(routingId: RoutingId): boolean {
    this.#lastRoutingId = undefined;
    this.#lastClient = undefined;
    return this.#clients.delete(routingId);
  }

  #newRoutingId(): RoutingId {
    for (;;) {
      this.#newestRoutingId = (this.#newestRoutingId % routingIdsMax) + 1;
      if (!this.#clients.has(this.#newestRoutingId)) return this.#newestRoutingId;
    }
  }

  #acceptFailed(error: Error): void {
    if (isPassingAcceptError(error) || this.#closed !== undefined) return;
    this.#handlers.failed(error);
    void this.close();
  }

  async #close(): Promise<void> {
    this.#unwatchKeys?.();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const guest of this.#handshaking) guest.destroy();
    for (const routingId of [...this.#clients.keys()]) this.drop(routingId);
    await Promise.all([...this.#finishing, closed]);
  }
}

/** Whether the peer closed its connection before its first byte, as a probe does, or a client that has found another member. */
function hasLeftSilently(tcp: Socket): boolean {
  return tcp.bytesRead === 0 && (tcp.readableEnded || tcp.errored !== null);
}

/** The greatest integer that V8 always stores without a separate object. Maps find such keys faster. */
const routingIdsMax = 2 ** 30 - 1;
