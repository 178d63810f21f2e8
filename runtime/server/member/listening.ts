import type {
  Listener,
  ListenerHandlers,
  ListenerLoad,
  RoutingId,
  SendQueue,
  Transport,
} from "../../transport/transport.ts";

/** An address at which a server listens, and the transport of its clients. */
export interface ListeningPlace {
  readonly address: string;
  readonly transport: Transport;
}

/** Listens at every address, in order. Rejects as `Transport.listen` does, and then listens nowhere. */
export async function listenAt(
  places: readonly ListeningPlace[],
  handlers: ListenerHandlers,
): Promise<{ readonly listener: Listener; readonly addresses: readonly string[] }> {
  const listeners: Listener[] = [];
  try {
    for (const [place, { transport, address }] of places.entries()) {
      const own = places.length === 1 ? handlers : numbered(handlers, place, places.length);
      listeners.push(await transport.listen(address, own));
    }
  } catch (error) {
    await Promise.all(listeners.map((listener) => listener.close()));
    throw error;
  }
  const [first, ...others] = listeners;
  if (first === undefined) throw new TypeError("a server needs a place to listen");
  return {
    listener: others.length === 0 ? first : new JointListener(listeners),
    addresses: listeners.map(({ address }) => address),
  };
}

/** The position of the address at which a connection has arrived. */
export function placeOf(routingId: RoutingId, placeCount: number): number {
  return routingId % placeCount;
}

/**
 * Several listeners that look like one. The connections of each have routing ids of their own: with two listeners, the
 * even ids belong to the first.
 */
class JointListener implements Listener {
  readonly #listeners: readonly Listener[];

  constructor(listeners: readonly Listener[]) {
    this.#listeners = listeners;
  }

  get address(): string {
    return this.#listeners[0]?.address ?? "";
  }

  get arrivals(): number {
    return this.#listeners.reduce((sum, { arrivals = 0 }) => sum + arrivals, 0);
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    const count = this.#listeners.length;
    this.#listeners[routingId % count]?.send(Math.floor(routingId / count), frame);
  }

  drop(routingId: RoutingId): void {
    const count = this.#listeners.length;
    this.#listeners[routingId % count]?.drop(Math.floor(routingId / count));
  }

  isSending(routingId: RoutingId): boolean {
    const count = this.#listeners.length;
    return this.#listeners[routingId % count]?.isSending?.(Math.floor(routingId / count)) ?? false;
  }

  queueOf(routingId: RoutingId): SendQueue | undefined {
    const count = this.#listeners.length;
    return this.#listeners[routingId % count]?.queueOf?.(Math.floor(routingId / count));
  }

  widenQueue(routingId: RoutingId, bytesMax: number): void {
    const count = this.#listeners.length;
    this.#listeners[routingId % count]?.widenQueue?.(Math.floor(routingId / count), bytesMax);
  }

  load(): ListenerLoad {
    const sum = { connections: 0, handshaking: 0, waitingBytes: 0, throttled: 0 };
    for (const load of this.#listeners.map((listener) => listener.load?.())) {
      if (load === undefined) continue;
      sum.connections += load.connections;
      sum.handshaking += load.handshaking;
      sum.waitingBytes += load.waitingBytes;
      sum.throttled += load.throttled;
    }
    return sum;
  }

  async close(): Promise<void> {
    await Promise.all(this.#listeners.map((listener) => listener.close()));
  }
}

/** Passes on what happens at one address, with routing ids that no other address has. */
function numbered(handlers: ListenerHandlers, place: number, count: number): ListenerHandlers {
  const idOf = (routingId: RoutingId): RoutingId => routingId * count + place;
  const { tooLong, refused } = handlers;
  return {
    refusesExposed: handlers.refusesExposed === true,
    connected: (routingId, client) => handlers.connected(idOf(routingId), client),
    received: (routingId, frame) => handlers.received(idOf(routingId), frame),
    progressed: (routingId) => handlers.progressed?.(idOf(routingId)),
    lost: (routingId) => handlers.lost(idOf(routingId)),
    overflowed: (routingId) => handlers.overflowed?.(idOf(routingId)),
    broke: (routingId, reason) => handlers.broke?.(idOf(routingId), reason),
    dismissed: (routingId) => handlers.dismissed?.(idOf(routingId)),
    failed: (error) => handlers.failed(error),
    ...(tooLong && { tooLong: (routingId, frame) => tooLong.call(handlers, idOf(routingId), frame) }),
    ...(refused && { refused: refused.bind(handlers) }),
  };
}
