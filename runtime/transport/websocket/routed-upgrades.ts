import type { IncomingMessage } from "node:http";
import { strayProblem } from "../../security/access/exposure.ts";
import { addressInUse } from "../network/listen-error.ts";
import type { Listener, ListenerHandlers } from "../transport.ts";
import { answer, ignoreErrors, type ListenerSettings, WebSocketListener } from "./listener.ts";
import { formatListeningAddress, parseListeningAddress } from "./listening-address.ts";

/**
 * A listener without a socket, to which the program passes requests. The program declares the address at which clients
 * reach it, and the server uses that address to judge whether other machines can connect.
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
    if (listener === undefined) {
      answer(socket, 503);
      return;
    }
    const isProtected = this.isEncrypted && this.#settings.user !== undefined;
    const problem = isProtected ? undefined : strayProblem(socket.localAddress, listener.address);
    if (problem === undefined) listener.upgrade(request, head);
    else listener.refuse(request, 403, problem);
  }
}
