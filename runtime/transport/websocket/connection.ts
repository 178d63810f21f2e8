import { limits } from "../limits.ts";
import type { ClientConnection, ConnectionHandlers } from "../transport.ts";
import { closeCodes, framesProtocol, tokenPrefix } from "./subprotocol.ts";

/** What a connection uses of the standard's `WebSocket`. */
export interface Socket {
  binaryType: string;
  readonly bufferedAmount?: number;
  readonly readyState: number;
  onopen: unknown;
  onmessage: unknown;
  onerror: unknown;
  onclose: unknown;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number): void;
  /** Only sockets of the package `ws` can end without the peer's consent. */
  terminate?(): void;
}

export type SocketClass = new (url: string | URL, protocols: string[]) => Socket;

type Token = string | (() => string | Promise<string>) | undefined;

/** A client's connection over one WebSocket. Frames that are sent before it is open wait here. */
export class WebSocketConnection implements ClientConnection {
  readonly #handlers: ConnectionHandlers;
  readonly #ended: Promise<void>;
  #end: () => void = () => {};
  #socket: Socket | undefined;
  #early: Uint8Array[] = [];
  #earlyBytes = 0;
  #phase: "open" | "closing" | "over" = "open";

  constructor(url: URL, SocketOf: SocketClass, token: Token, handlers: ConnectionHandlers) {
    this.#handlers = handlers;
    this.#ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    if (typeof token === "function") {
      new Promise<string>((resolve) => resolve(token())).then(
        (given) => this.#dial(url, SocketOf, given),
        (error) => this.#lose(`there is no token: ${error}`),
      );
    } else {
      this.#dial(url, SocketOf, token);
    }
  }

  get waitingBytes(): number {
    return this.#earlyBytes + (this.#socket?.bufferedAmount ?? 0);
  }

  send(frame: Uint8Array): void {
    if (this.#phase !== "open") return;
    if (this.waitingBytes + frame.byteLength > limits.connectionQueueBytesMax) {
      this.#loseSoon(`more than ${limits.connectionQueueBytesMax} bytes wait for the server, which does not read`);
    } else if (this.#socket?.readyState === OPEN) {
      this.#socket.send(frame as Uint8Array<ArrayBuffer>);
    } else {
      this.#early.push(frame);
      this.#earlyBytes += frame.byteLength + limits.waitingFrameOverheadBytes;
    }
  }

  close(): Promise<void> {
    if (this.#phase === "open") {
      this.#phase = "closing";
      // A socket that is closed before it is open would never send the waiting frames.
      if (this.#early.length === 0) this.#socket?.close(closeCodes.done);
      const timer = setTimeout(() => this.#lose("closed"), limits.closeLingerMs);
      void this.#ended.then(() => clearTimeout(timer));
    }
    return this.#ended;
  }

  #dial(url: URL, SocketOf: SocketClass, token: string | undefined): void {
    if (this.#phase === "over") return;
    const protocols = token === undefined ? [framesProtocol] : [framesProtocol, tokenPrefix + token];
    let socket: Socket;
    try {
      socket = new SocketOf(url, protocols);
    } catch (error) {
      // The error may contain the token, so it is not shown.
      const isSyntax = error instanceof Error && error.name === "SyntaxError" && token !== undefined;
      this.#loseSoon(isSyntax ? "the token has characters that a header cannot carry" : String(error));
      return;
    }
    this.#socket = socket;
    socket.binaryType = "arraybuffer";
    socket.onopen = () => this.#opened(socket);
    socket.onmessage = ({ data }: { readonly data: unknown }) => {
      if (this.#phase !== "open") return;
      if (data instanceof ArrayBuffer) this.#handlers.received(new Uint8Array(data));
      else this.#lose("the server sent a text, hawser's frames are binary");
    };
    // The event `close` follows. A page never learns the cause of an error.
    socket.onerror = () => {};
    socket.onclose = ({ code, reason }: { readonly code: number; readonly reason: string }) => {
      const isRefusal = code === closeCodes.unauthorized && this.#handlers.refused !== undefined;
      this.#lose(reason || `the connection was closed with code ${code}`, isRefusal);
    };
  }

  #opened(socket: Socket): void {
    for (const frame of this.#early) socket.send(frame as Uint8Array<ArrayBuffer>);
    this.#early = [];
    this.#earlyBytes = 0;
    if (this.#phase === "closing") socket.close(closeCodes.done);
  }

  /** Ends the connection in a later turn, because the owner is in the middle of a call. */
  #loseSoon(reason: string): void {
    queueMicrotask(() => this.#lose(reason));
  }

  #lose(reason: string, isRefusal = false): void {
    const before = this.#phase;
    this.#phase = "over";
    this.#early = [];
    this.#earlyBytes = 0;
    this.#end();
    if (before === "over") return;
    if (this.#socket?.terminate === undefined) this.#socket?.close();
    else this.#socket.terminate();
    if (before !== "open") return;
    if (isRefusal) this.#handlers.refused?.(reason);
    else this.#handlers.lost(reason);
  }
}

/** The value of `WebSocket.OPEN`. */
const OPEN = 1;
