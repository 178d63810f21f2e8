import type { Socket } from "node:net";
import { atEndOfTurn } from "../../shared/shell/next-turn.ts";
import type { SocketClass } from "./connection.ts";

/**
 * The socket class of the package `ws` for clients. All frames of one turn of the event loop leave in one write, which
 * saves most of the work for small frames.
 */
export function corkedSocketOf({ WebSocket }: typeof import("ws")): SocketClass {
  return class CorkedSocket extends WebSocket {
    #tcp: Socket | undefined;
    #isCorked = false;

    constructor(address: string | URL, protocols: string[]) {
      super(address, protocols, { perMessageDeflate: false, skipUTF8Validation: true });
      this.once("upgrade", ({ socket }) => {
        this.#tcp = socket;
      });
    }

    override send(frame: Uint8Array): void {
      if (!this.#isCorked && this.#tcp !== undefined) {
        this.#isCorked = true;
        this.#tcp.cork();
        atEndOfTurn(this.#uncork);
      }
      super.send(frame, { binary: true, compress: false });
    }

    readonly #uncork = (): void => {
      this.#isCorked = false;
      this.#tcp?.uncork();
    };
  };
}
