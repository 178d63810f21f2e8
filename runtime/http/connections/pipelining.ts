import type { ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { limits } from "../limits.ts";

/**
 * Stops reading a connection of HTTP/1.1 while too many of its requests wait behind others. Node itself pauses only for
 * answers that are written already, so requests that are still in progress could fill the heap.
 */
export class Pipelining {
  readonly #queues = new WeakMap<Duplex, Queue>();

  /** Call this for a response that does not have its socket yet. */
  queued(socket: Duplex, response: ServerResponse): void {
    const queue = this.#queues.get(socket) ?? this.#newQueue(socket);
    queue.length += 1;
    queue.pauseIfFull();
    response.once("socket", () => {
      queue.length -= 1;
      if (queue.length === limits.httpPipelinedRequestsMax - 1 && this.#queues.get(socket) === queue) socket.resume();
    });
  }

  /** Call this when Node gives a connection up. Until it has a new reader, resuming it would drop its bytes. */
  release(socket: Duplex): void {
    const queue = this.#queues.get(socket);
    if (queue !== undefined) socket.off("resume", queue.pauseIfFull);
    this.#queues.delete(socket);
  }

  #newQueue(socket: Duplex): Queue {
    const queue: Queue = {
      length: 0,
      pauseIfFull() {
        if (queue.length >= limits.httpPipelinedRequestsMax) socket.pause();
      },
    };
    // Node resumes the socket after each request.
    socket.on("resume", queue.pauseIfFull);
    this.#queues.set(socket, queue);
    return queue;
  }
}

interface Queue {
  length: number;
  readonly pauseIfFull: () => void;
}
