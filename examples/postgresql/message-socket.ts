import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { BackendMessage } from "./generated/messages.ts";
import { backendMessageStream } from "./generated/stream.ts";

/** The connection is closed, or could not be opened. */
export class ConnectionError extends Error {
  override readonly name = "ConnectionError";
}

/** A connection to a server, whose bytes the generated reader turns into messages. */
export class MessageSocket {
  readonly #socket: Socket;
  readonly #decoder = backendMessageStream.decoder();
  #problem: Error | undefined;
  #wake: () => void = () => {};

  static async open(host: string, port: number): Promise<MessageSocket> {
    const socket = connect({ host, port, noDelay: true });
    try {
      await once(socket, "connect");
    } catch (cause) {
      throw new ConnectionError(`there is no PostgreSQL at ${host}:${port}`, { cause });
    }
    return new MessageSocket(socket);
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    // The socket is read also between queries, so that a connection which the server has ended is noticed before the next one.
    socket.on("data", (chunk: Buffer) => {
      this.#decoder.push(chunk);
      this.#wake();
    });
    socket.on("error", (cause) => {
      this.#problem = new ConnectionError("the connection has failed", { cause });
    });
    socket.on("close", () => {
      this.#problem ??= new ConnectionError("the server has closed the connection");
      this.#wake();
    });
  }

  get isOpen(): boolean {
    return this.#problem === undefined;
  }

  send(...frames: Uint8Array[]): void {
    this.#socket.write(Buffer.concat(frames));
  }

  /** The next message. Rejects if there is none and the connection is closed. */
  async next(): Promise<BackendMessage> {
    for (;;) {
      const message = this.#read();
      if (message !== undefined) return message;
      if (this.#problem !== undefined) throw this.#problem;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Sends what is left to send, and closes the connection. */
  async close(lastFrame: Uint8Array): Promise<void> {
    if (!this.isOpen) return;
    // The server may close it first, which is an error for the last frame and no problem here.
    const closed = new Promise<void>((resolve) => {
      this.#socket.once("close", () => resolve());
    });
    this.#socket.end(lastFrame);
    await closed;
  }

  #read(): BackendMessage | undefined {
    try {
      return this.#decoder.read();
    } catch (cause) {
      this.#problem = new ConnectionError("the server has sent something that is not a message", { cause });
      this.#socket.destroy();
      throw this.#problem;
    }
  }
}
