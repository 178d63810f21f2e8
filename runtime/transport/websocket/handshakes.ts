import type { Socket } from "node:net";
import { Alarm } from "../../shell/alarm.ts";
import { limits } from "../limits.ts";

interface Guest {
  socket: Socket;
  readonly deadline: number;
}

/** Names a connection. TLS has a second socket for the same one, with the same addresses. A Unix socket has no address. */
type Key = string | Socket;

function keyOf(socket: Socket): Key {
  const { remoteAddress, remotePort, localAddress, localPort } = socket;
  return remotePort === undefined ? socket : `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

/**
 * The connections of one listener whose handshake is under way, oldest first: TCP, TLS, the HTTP request, and the check of
 * the token. Ends those that take too long, and the oldest one when there are too many.
 */
export class Handshakes {
  readonly #guests = new Map<Key, Guest>();
  readonly #alarm = new Alarm((asOf) => this.#endLate(asOf));
  readonly #late: (socket: Socket) => void;

  /** `late` is called before a connection ends because it has taken too long. */
  constructor(late: (socket: Socket) => void) {
    this.#late = late;
  }

  get count(): number {
    return this.#guests.size;
  }

  /**
   * Adds a connection, which keeps the deadline that it already has. TLS has a socket of its own for the same connection,
   * which takes the place of the first one.
   */
  add(socket: Socket): void {
    const name = keyOf(socket);
    const known = this.#guests.get(name);
    if (known?.socket === socket) return;
    if (known === undefined) {
      if (this.#guests.size >= limits.handshakesMax) this.#endOldest();
      const deadline = performance.now() + limits.handshakeTimeoutMs;
      this.#guests.set(name, { socket, deadline });
      this.#alarm.set(deadline);
    } else {
      known.socket = socket;
    }
    socket.once("close", () => {
      if (this.#guests.get(name)?.socket === socket) this.#guests.delete(name);
    });
  }

  /** Removes a connection whose handshake is complete. */
  completed(socket: Socket): void {
    this.#guests.delete(keyOf(socket));
  }

  /** Ends every connection whose handshake is under way. */
  close(): void {
    this.#alarm.clear();
    for (const { socket } of this.#guests.values()) socket.destroy();
    this.#guests.clear();
  }

  #endOldest(): void {
    for (const [name, { socket }] of this.#guests) {
      this.#guests.delete(name);
      socket.destroy();
      return;
    }
  }

  #endLate(asOf: number): void {
    for (const { socket, deadline } of this.#guests.values()) {
      if (deadline > asOf) {
        this.#alarm.set(deadline);
        return;
      }
      this.#late(socket);
      this.#endOldest();
    }
  }
}
