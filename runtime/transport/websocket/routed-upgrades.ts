import type { IncomingMessage } from "node:http";
import { isLoopback, isOnLoopback } from "../../access/local.ts";
import { addressInUse } from "../../network/listen-error.ts";
import type { Listener, ListenerHandlers } from "../transport.ts";
import { answer, ignoreErrors, type ListenerSettings, WebSocketListener } from "./listener.ts";
import { formatListeningAddress, parseListeningAddress } from "./listening-address.ts";

/**
 * A listener without a socket, to which the program passes requests. Its address is the program's word for where clients
 * reach it, and the server judges by it whether other machines can.
 */
export class RoutedUpgrades {
  readonly #settings: ListenerSettings;
  #listener: WebSocketListener | undefined;

  constructor(settings: ListenerSettings) {
    this.#settings = settings;
  }

  /** Whether the program has said that clients reach it by TLS. */
  get isEncrypted(): boolean {
    return this.#listener?.address.startsWith("wss:") === true;
  }

  /** Throws `InvalidArgumentError` or `ListenError`. */
  listen(address: string, handlers: ListenerHandlers): Listener {
    const given = parseListeningAddress(address, address.startsWith("wss:") ? "wss" : "ws");
    if (this.#listener !== undefined) {
      const problem = `this transport already serves "${this.#listener.address}", so call webSocketServer for each server`;
      throw addressInUse(() => `cannot listen at "${address}": ${problem}`);
    }
    this.#listener = new WebSocketListener(formatListeningAddress(given), this.#settings, handlers, () => {
      this.#listener = undefined;
    });
    return this.#listener;
  }

  upgrade(request: IncomingMessage, head: Buffer): void {
    const { socket } = request;
    const listener = this.#listener;
    ignoreErrors(socket);
    if (listener === undefined) answer(socket, 503);
    else if (this.#mayArriveAt(socket.localAddress, listener.address)) listener.upgrade(request, head);
    else {
      const problem = `the request came to ${socket.localAddress}, but the server's address ${listener.address} is for this machine only`;
      listener.refuse(request, 403, `${problem}: give it the address at which clients reach your HTTP server`);
    }
  }

  /** Frameworks listen at all addresses by default. That must not open a server to everybody without its knowledge. */
  #mayArriveAt(localAddress: string | undefined, address: string): boolean {
    if (this.isEncrypted && this.#settings.user !== undefined) return true;
    return localAddress === undefined || isLoopback(localAddress) || !isOnLoopback(address);
  }
}
