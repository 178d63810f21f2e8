import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { Send, Stack } from "./stack.ts";

/**
 * The reference: a good use of `node:net`. A message is a 32-bit length and its bytes. All messages of one event-loop
 * turn are sent in one write. Short messages are copied into one buffer, because a copy is cheaper than another entry
 * of a vector. Long messages are passed on without a copy.
 */
export const tcp: Stack = {
  async serve() {
    const server = createServer({ noDelay: true }, (socket) => {
      socket.on("error", () => socket.destroy());
      readMessages(socket, sender(socket));
    });
    server.listen({ host: "127.0.0.1", port: 0, backlog: BACKLOG });
    await once(server, "listening");
    return (server.address() as AddressInfo).port;
  },
  async connect(port, received) {
    const socket = connect({ host: "127.0.0.1", port, noDelay: true });
    await once(socket, "connect");
    readMessages(socket, received);
    return sender(socket);
  },
};

export function sender(socket: Socket): Send {
  const writer = new TurnWriter(socket);
  return (message) => writer.send(message);
}

class TurnWriter {
  readonly #socket: Socket;
  #waiting: Uint8Array[] = [];

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  send(message: Uint8Array): void {
    // The flush runs after the current callback of the event loop, before the next one.
    if (this.#waiting.push(message) === 1) process.nextTick(() => this.#flush());
  }

  #flush(): void {
    const pieces: Uint8Array[] = [];
    let from = 0;
    let end = 0;
    for (const message of this.#waiting) {
      const isCopied = message.length <= COPIED_BYTES_MAX;
      if (end + HEADER_BYTES + COPIED_BYTES_MAX > slab.length) {
        if (from < end) pieces.push(slab.subarray(from, end));
        slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
        from = 0;
        end = 0;
      }
      end = slab.writeUInt32BE(message.length, end);
      if (isCopied) {
        slab.set(message, end);
        end += message.length;
      } else {
        pieces.push(slab.subarray(from, end), message);
        from = end;
      }
    }
    if (from < end) pieces.push(slab.subarray(from, end));
    this.#waiting = [];
    this.#write(pieces);
  }

  #write(pieces: readonly Uint8Array[]): void {
    if (pieces.length > 1) this.#socket.cork();
    for (const piece of pieces) this.#socket.write(piece);
    if (pieces.length > 1) this.#socket.uncork();
    // The kernel has usually accepted everything at once, and the slab can be reused.
    if (this.#socket.writableLength > 0) slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
  }
}

/** Cuts a connection's bytes into messages. Complete messages are views, and others are copied once. */
export function readMessages(socket: Socket, received: (message: Buffer) => void): void {
  let rest: Buffer | undefined;
  let partial: Buffer | undefined;
  let partialBytes = 0;
  socket.on("data", (arrived: Buffer) => {
    let chunk = arrived;
    let at = 0;
    if (partial !== undefined) {
      at = chunk.copy(partial, partialBytes);
      partialBytes += at;
      if (partialBytes < partial.length) return;
      received(partial);
      partial = undefined;
    } else if (rest !== undefined) {
      chunk = Buffer.concat([rest, chunk]);
      rest = undefined;
    }
    while (chunk.length - at >= HEADER_BYTES) {
      const from = at + HEADER_BYTES;
      const length = chunk.readUInt32BE(at);
      if (from + length > chunk.length) {
        partial = Buffer.allocUnsafe(length);
        partialBytes = chunk.copy(partial, 0, from);
        return;
      }
      at = from + length;
      received(chunk.subarray(from, at));
    }
    if (at < chunk.length) rest = chunk.subarray(at);
  });
}

const HEADER_BYTES = 4;
const COPIED_BYTES_MAX = 8 * 1_024;
const SLAB_BYTES = 256 * 1_024;
const BACKLOG = 4_096;

/** All connections of the process share it. It is unused between two flushes. */
let slab: Buffer = Buffer.allocUnsafeSlow(SLAB_BYTES);
