import { wrongOption } from "../protocol/shared/option-errors.ts";
import { inNextTurn } from "../shared/shell/next-turn.ts";
import { limits } from "./limits.ts";
import { addressInUse } from "./network/listen-error.ts";
import type {
  ClientConnection,
  ClientIdentity,
  ConnectionHandlers,
  Listener,
  ListenerHandlers,
  ListenerLoad,
  RoutingId,
  Transport,
} from "./transport.ts";

/**
 * A transport within one process, for tests and examples: entry point `hawser/transport/memory`. Addresses have the
 * form `memory://NAME`; every transport object has names of its own. Frames arrive in order, in a later turn of the
 * event loop, and as copies, so that neither side sees changes that the other makes to its bytes. The limit on waiting
 * bytes applies to the frames that are sent in one turn.
 */
export function createMemoryTransport(): Transport {
  const listeners = new Map<string, MemoryListener>();
  return {
    name: "memory",
    authenticatesClients: true,
    requestBytesMax: limits.frameBytesMax,
    answerBytesMax: limits.frameBytesMax,
    checkAddress,
    connect(address, handlers) {
      checkAddress(address);
      return connect(listeners.get(address), address, handlers);
    },
    linkMembers: () => ({
      publicKey: undefined,
      connect: (address, handlers) => connect(listeners.get(address), address, handlers),
    }),
    async listen(address, handlers) {
      checkAddress(address);
      if (listeners.has(address)) {
        throw addressInUse(() => `${address} is in use, choose another name`);
      }
      const listener = new MemoryListener(address, handlers, () => listeners.delete(address));
      listeners.set(address, listener);
      return listener;
    },
  };
}

function checkAddress(address: string): void {
  if (!/^memory:\/\/.+$/.test(address)) {
    throw wrongOption("address", `"${address}" cannot be used: write it like memory://NAME`);
  }
}

function connect(
  listener: MemoryListener | undefined,
  address: string,
  handlers: ConnectionHandlers,
): ClientConnection {
  const connection = new MemoryConnection(handlers);
  if (listener === undefined) connection.lose(`no server listens at ${address}`);
  else connection.attach(listener, listener.accept(connection));
  return connection;
}

class MemoryConnection implements ClientConnection {
  readonly #handlers: ConnectionHandlers;
  readonly #lane = new Lane((frame) => this.#listener?.receive(this.#routingId, frame));
  #listener: MemoryListener | undefined;
  #routingId: RoutingId = 0;
  #isOpen = true;

  constructor(handlers: ConnectionHandlers) {
    this.#handlers = handlers;
  }

  attach(listener: MemoryListener, routingId: RoutingId): void {
    this.#listener = listener;
    this.#routingId = routingId;
  }

  send(frame: Uint8Array): void {
    if (!this.#isOpen || this.#lane.carry(frame)) return;
    later(() => this.#listener?.leave(this.#routingId));
    this.lose(tooMuch);
  }

  get waitingBytes(): number {
    return this.#lane.waitingBytes;
  }

  get wasOpen(): boolean {
    return this.#listener !== undefined;
  }

  confirmClose(): Promise<boolean> {
    return new Promise((resolve) => later(() => resolve(this.#listener?.has(this.#routingId) === true)));
  }

  /** Handles a frame from the server. */
  receive(frame: Uint8Array): void {
    if (this.#isOpen) this.#handlers.received(frame);
  }

  /** Reports that the server has ended the connection or does not exist. */
  lose(reason: string): void {
    later(() => {
      if (!this.#isOpen) return;
      this.#isOpen = false;
      this.#handlers.lost(reason);
    });
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    later(() => this.#listener?.leave(this.#routingId));
  }
}

class MemoryListener implements Listener {
  readonly address: string;
  readonly #handlers: ListenerHandlers;
  readonly #release: () => void;
  readonly #connections = new Map<RoutingId, { readonly connection: MemoryConnection; readonly lane: Lane }>();
  #lastRoutingId: RoutingId = 0;
  #isOpen = true;

  constructor(address: string, handlers: ListenerHandlers, release: () => void) {
    this.address = address;
    this.#handlers = handlers;
    this.#release = release;
  }

  accept(connection: MemoryConnection): RoutingId {
    this.#lastRoutingId += 1;
    const routingId = this.#lastRoutingId;
    this.#connections.set(routingId, { connection, lane: new Lane((frame) => connection.receive(frame)) });
    later(() => {
      if (this.#isOpen && this.#connections.has(routingId)) this.#handlers.connected(routingId, UNKNOWN);
    });
    return routingId;
  }

  has(routingId: RoutingId): boolean {
    return this.#connections.has(routingId);
  }

  /** Handles a frame from a client. */
  receive(routingId: RoutingId, frame: Uint8Array): void {
    if (this.#isOpen && this.#connections.has(routingId)) this.#handlers.received(routingId, frame);
  }

  /** Handles the end of a client's connection. */
  leave(routingId: RoutingId): void {
    if (this.#connections.delete(routingId) && this.#isOpen) this.#handlers.lost(routingId);
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    const client = this.#connections.get(routingId);
    if (!this.#isOpen || client === undefined || client.lane.carry(frame)) return;
    client.connection.lose(tooMuch);
    this.#connections.delete(routingId);
    later(() => {
      if (this.#isOpen) this.#handlers.lost(routingId);
    });
  }

  widenQueue(routingId: RoutingId, bytesMax: number): void {
    const lane = this.#connections.get(routingId)?.lane;
    if (lane !== undefined) lane.bytesMax = Math.max(lane.bytesMax, bytesMax);
  }

  drop(routingId: RoutingId): void {
    this.#connections.get(routingId)?.connection.lose("the server ended the connection");
    this.#connections.delete(routingId);
  }

  load(): ListenerLoad {
    let waitingBytes = 0;
    for (const { lane } of this.#connections.values()) waitingBytes += lane.waitingBytes;
    return { connections: this.#connections.size, handshaking: 0, waitingBytes, throttled: 0 };
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#release();
    for (const { connection } of this.#connections.values()) connection.lose("the server has stopped");
    this.#connections.clear();
  }
}

const tooMuch = `a frame had more than ${limits.frameBytesMax} bytes, or ${limits.connectionQueueBytesMax} bytes would wait`;

/** Connections within a process have no address and no key. */
const UNKNOWN: ClientIdentity = { address: undefined, publicKey: undefined };

/** One direction of a connection. */
class Lane {
  bytesMax: number = limits.connectionQueueBytesMax;
  readonly #deliver: (frame: Uint8Array) => void;
  #waitingBytes = 0;

  /** Bytes that were sent and not delivered yet. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  constructor(deliver: (frame: Uint8Array) => void) {
    this.#deliver = deliver;
  }

  /** Sends a frame. Returns false if it is too long or if too many bytes would wait. */
  carry(frame: Uint8Array): boolean {
    if (frame.byteLength > limits.frameBytesMax) return false;
    if (this.#waitingBytes + frame.byteLength > this.bytesMax) return false;
    this.#waitingBytes += frame.byteLength;
    const copy = frame.slice();
    later(() => {
      this.#waitingBytes -= copy.byteLength;
      this.#deliver(copy);
    });
    return true;
  }
}

const waiting: (() => void)[] = [];

/**
 * Runs `task` in the next turn of the event loop, after earlier tasks. In the same turn, two sides that answer each
 * other at once would keep timers from ever running.
 */
function later(task: () => void): void {
  if (waiting.push(task) > 1) return;
  inNextTurn(() => {
    for (const each of waiting.splice(0)) each();
  });
}
