import type { Socket } from "node:net";
import { Alarm } from "../../shared/shell/alarm.ts";
import { limits } from "../limits.ts";
import { connectionName } from "../network/http-server.ts";
import { limits as socketLimits } from "../sockets/limits.ts";

interface Handshake {
  socket: Socket;
  readonly deadline: number;
}

/** Names a connection. A Unix socket has no address. */
type Key = string | Socket;

function keyOf(socket: Socket): Key {
  return socket.remotePort === undefined ? socket : connectionName(socket);
}

/**
 * The connections of one listener whose handshake is in progress, oldest first: TCP, TLS, the HTTP request, and the
 * check of the token. Ends those that take too long, and the oldest one when there are too many.
 */
export class Handshakes {
  readonly #handshakes = new Map<Key, Handshake>();
  readonly #alarm = new Alarm((asOf) => this.#endLate(asOf));
  readonly #late: (socket: Socket) => void;

  /** `late` is called before a connection ends because it has taken too long. */
  constructor(late: (socket: Socket) => void) {
    this.#late = late;
  }

  get count(): number {
    return this.#handshakes.size;
  }

  /**
   * Adds a connection, which keeps the deadline that it already has. TLS has a socket of its own for the same connection,
   * which takes the place of the first one.
   */
  add(socket: Socket): void {
    const name = keyOf(socket);
    const known = this.#handshakes.get(name);
    if (known?.socket === socket) return;
    if (known === undefined) {
      if (this.#handshakes.size >= socketLimits.handshakesMax) this.#endOldest();
      const deadline = performance.now() + limits.handshakeTimeoutMs;
      this.#handshakes.set(name, { socket, deadline });
      this.#alarm.set(deadline);
    } else {
      known.socket = socket;
    }
    socket.once("close", () => {
      if (this.#handshakes.get(name)?.socket === socket) this.#handshakes.delete(name);
    });
  }

  /** Removes a connection whose handshake is complete. */
  completed(socket: Socket): void {
    this.#handshakes.delete(keyOf(socket));
  }

  /** Ends every connection whose handshake is in progress. */
  close(): void {
    this.#alarm.clear();
    for (const { socket } of this.#handshakes.values()) socket.destroy();
    this.#handshakes.clear();
  }

  #endOldest(): void {
    for (const [name, { socket }] of this.#handshakes) {
      this.#handshakes.delete(name);
      socket.destroy();
      return;
    }
  }

  #endLate(asOf: number): void {
    for (const { socket, deadline } of this.#handshakes.values()) {
      if (deadline > asOf) {
        this.#alarm.set(deadline);
        return;
      }
      this.#late(socket);
      this.#endOldest();
    }
  }
}
