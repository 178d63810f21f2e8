import type { Socket } from "node:net";
import { Alarm } from "../../shell/alarm.ts";
import { limits } from "../limits.ts";

interface Guest {
  socket: Socket;
  readonly deadline: number;
}

/**
 * The connections of one listener whose handshake is under way, oldest first: TCP, TLS, the HTTP request, and the check of
 * the token. Ends those that take too long, and the oldest one when there are too many.
 */
export class Handshakes {
  readonly #guests = new Map<string, Guest>();
  readonly #alarm = new Alarm((asOf) => this.#endLate(asOf));

  get count(): number {
    return this.#guests.size;
  }

  /**
   * Adds a connection, which keeps the deadline that it already has. TLS has a socket of its own for the same connection,
   * which takes the place of the first one.
   */
  add(socket: Socket): void {
    const name = `${socket.remoteAddress} ${socket.remotePort}`;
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
    this.#guests.delete(`${socket.remoteAddress} ${socket.remotePort}`);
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
    for (const { deadline } of this.#guests.values()) {
      if (deadline > asOf) {
        this.#alarm.set(deadline);
        return;
      }
      this.#endOldest();
    }
  }
}
