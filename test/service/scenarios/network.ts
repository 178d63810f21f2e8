import type { ClientConnection, ConnectionHandlers, Transport } from "hawser/client";
import type { Listener, ListenerHandlers, RoutingId } from "../../../runtime/transport/transport.ts";

/** The network between the clients and the members of a scenario. It can be cut, and knows the members' connections. */
export class Network {
  /** The open connections of all members, each as its member's address and its routing id. */
  readonly routingIds: Set<string> = new Set();
  /** The transport for both clients and members. */
  readonly transport: Transport;
  readonly #breakers = new Set<() => void>();
  /** What waits for the end of a partition; `undefined` if there is none. */
  #held: (() => void)[] | undefined;

  constructor(inner: Transport) {
    this.transport = {
      ...inner,
      connect: (address, handlers) => this.#connect(inner, address, handlers),
      listen: (address, handlers) => this.#listen(inner, address, handlers),
    };
  }

  /** Holds back all frames and the ends of connections. Neither side notices. */
  cut(): void {
    this.#held ??= [];
  }

  /** Tells the clients that their connections are lost. */
  breakConnections(): void {
    for (const breakConnection of [...this.#breakers]) breakConnection();
  }

  /** Delivers what was held back. */
  heal(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const action of held) action();
  }

  #connect(inner: Transport, address: string, handlers: ConnectionHandlers): ClientConnection {
    const lose = (reason = "the network has failed") => handlers.lost(reason);
    this.#breakers.add(lose);
    // A transport reports nothing of a connection that its client has closed.
    const arrive = (action: () => void) => this.#pass(() => this.#breakers.has(lose) && action());
    const connection = inner.connect(address, {
      received: (frame) => arrive(() => handlers.received(frame)),
      lost: (reason) => arrive(() => lose(reason)),
    });
    return {
      send: (frame) => this.#pass(() => connection.send(frame)),
      close: async () => {
        this.#breakers.delete(lose);
        this.#pass(() => void connection.close());
      },
    };
  }

  async #listen(inner: Transport, address: string, handlers: ListenerHandlers): Promise<Listener> {
    const keyOf = (routingId: RoutingId) => `${listener.address} ${routingId}`;
    const listener = await inner.listen(address, {
      ...handlers,
      connected: (routingId, client) => {
        this.routingIds.add(keyOf(routingId));
        handlers.connected(routingId, client);
      },
      lost: (routingId) => {
        this.routingIds.delete(keyOf(routingId));
        handlers.lost(routingId);
      },
    });
    return {
      address: listener.address,
      send: (routingId, frame) => listener.send(routingId, frame),
      drop: (routingId) => {
        this.routingIds.delete(keyOf(routingId));
        listener.drop(routingId);
      },
      close: async () => {
        await listener.close();
        for (const key of this.routingIds) if (key.startsWith(`${listener.address} `)) this.routingIds.delete(key);
      },
    };
  }

  #pass(action: () => void): void {
    if (this.#held === undefined) action();
    else this.#held.push(action);
  }
}
