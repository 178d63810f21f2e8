import type { Socket } from "node:net";
import { decodeClientMessage, decodeServerMessage, type ProtocolVersion } from "hawser/protocol";
import { portIn } from "./interop.ts";
import { PassingMessages } from "./passing-messages.ts";
import { type Side, TcpProxy } from "./proxy.ts";

/** A message that passed the relay. */
export interface PassingFrame {
  readonly from: Side;
  /** Number of the connection, in the order in which connections came. */
  readonly connection: number;
  readonly version: ProtocolVersion;
  readonly type: string;
}

/**
 * A relay between clients and a ZMTP server, with its own address. It records every message, closes connections, holds
 * back all traffic as in a partition, and redirects new connections.
 */
export class ProtocolRelay {
  readonly frames: PassingFrame[] = [];
  readonly #proxy: TcpProxy;
  readonly #connections = new Map<Socket, Readonly<Record<Side, PassingMessages>>>();

  /** Starts a relay to the server at `target`. Clients connect to `relay.address`. */
  static async start(target: string): Promise<ProtocolRelay> {
    return new ProtocolRelay(await TcpProxy.start(portIn(target)));
  }

  private constructor(proxy: TcpProxy) {
    this.#proxy = proxy;
    proxy.passes = (bytes, from, { client }) => {
      this.#note(bytes, from, client);
      return bytes;
    };
  }

  get address(): string {
    return this.#proxy.address;
  }

  /** Redirects new connections to another server. */
  lead(target: string): void {
    this.#proxy.lead(portIn(target));
  }

  /** The number of connections. */
  get connections(): number {
    return this.#proxy.connections;
  }

  /** Holds back all bytes and the ends of connections. Neither side notices. */
  cut(): void {
    this.#proxy.set("blackhole");
  }

  /** Holds back only the server's bytes. */
  holdAnswers(): void {
    this.#proxy.set("hold responses");
  }

  /** Delivers the traffic that was held back. */
  heal(): void {
    this.#proxy.set("pass");
  }

  /** Closes every connection. */
  drop(): void {
    this.#proxy.cut();
  }

  close(): Promise<void> {
    return this.#proxy.close();
  }

  #note(bytes: Buffer, from: Side, client: Socket): void {
    const messages = this.#connections.get(client) ?? { client: new PassingMessages(), server: new PassingMessages() };
    this.#connections.set(client, messages);
    const connection = [...this.#connections.keys()].indexOf(client) + 1;
    for (const frame of messages[from].push(bytes)) {
      const { version, message } = from === "client" ? decodeClientMessage(frame) : decodeServerMessage(frame);
      this.frames.push({ from, connection, version, type: message.type });
    }
  }
}
