import { inMicrotask } from "../../shared/shell/next-turn.ts";
import { limits } from "../limits.ts";
import type { ClientConnection, ConnectionHandlers } from "../transport.ts";
import { closeCodes, framesProtocol, pieceBytes, piecesProtocol, tokenProtocol } from "./subprotocol.ts";
import { type Tokens, tokenProblem } from "./tokens.ts";

/** The part of the standard `WebSocket` that a connection uses. */
export interface Socket {
  binaryType: string;
  readonly bufferedAmount?: number;
  readonly protocol?: string;
  readonly readyState: number;
  onopen: unknown;
  onmessage: unknown;
  onerror: unknown;
  onclose: unknown;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number): void;
  /** Only sockets of the package `ws` can be closed without a closing handshake. */
  terminate?(): void;
}

export type SocketClass = new (url: string | URL, protocols: string[]) => Socket;

/** Browsers tell a page nothing about an error. Sockets of other platforms have these properties. */
interface SocketError {
  readonly message?: string;
  readonly error?: { readonly code?: string };
}

/** A client's connection over one WebSocket. Frames that are sent before it is open wait here. */
export class WebSocketConnection implements ClientConnection {
  /** @internal */
  dialedWebSocket: Socket | undefined;
  /** @internal */
  wasOpen = false;
  readonly #handlers: ConnectionHandlers;
  readonly #tokens: Tokens;
  readonly #ended: Promise<void>;
  #end: () => void = () => {};
  #early: Uint8Array[] = [];
  #earlyBytes = 0;
  /** The first pieces of the frame that is arriving. */
  #pieces: Uint8Array[] = [];
  #phase: "open" | "closing" | "over" = "open";

  constructor(url: URL, SocketOf: SocketClass, tokens: Tokens, handlers: ConnectionHandlers) {
    const token = tokens.source;
    this.#tokens = tokens;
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
    return this.#earlyBytes + (this.dialedWebSocket?.bufferedAmount ?? 0);
  }

  send(frame: Uint8Array): void {
    if (this.#phase !== "open") return;
    if (this.waitingBytes + frame.byteLength > limits.connectionQueueBytesMax) {
      this.#loseSoon(`more than ${limits.connectionQueueBytesMax} bytes wait for the server, which does not read`);
    } else if (this.dialedWebSocket?.readyState === OPEN) {
      this.dialedWebSocket.send(frame as Uint8Array<ArrayBuffer>);
    } else {
      this.#early.push(frame);
      this.#earlyBytes += frame.byteLength + limits.waitingFrameOverheadBytes;
    }
  }

  close(): Promise<void> {
    if (this.#phase === "open") {
      this.#phase = "closing";
      // A socket that is closed before it is open would never send the waiting frames.
      if (this.#early.length === 0) this.dialedWebSocket?.close(closeCodes.done);
      const timer = setTimeout(() => this.#lose("closed"), limits.closeLingerMs);
      void this.#ended.then(() => clearTimeout(timer));
    }
    return this.#ended;
  }

  #dial(url: URL, SocketOf: SocketClass, token: string | undefined): void {
    if (this.#phase === "over") return;
    const protocols = [framesProtocol, ...(token === undefined ? [] : [tokenProtocol(token)]), piecesProtocol];
    let socket: Socket;
    try {
      // The socket's own error would show the token.
      const problem = tokenProblem(token);
      if (problem !== undefined) throw new Error(problem);
      socket = new SocketOf(url, protocols);
    } catch (error) {
      this.#loseSoon((error as Error).message);
      return;
    }
    this.dialedWebSocket = socket;
    socket.binaryType = "arraybuffer";
    let failure: string | undefined;
    socket.onopen = () => {
      this.wasOpen = true;
      this.#opened(socket);
    };
    socket.onmessage = ({ data }: { readonly data: ArrayBuffer | string }) => {
      this.#tokens.admitted(token);
      if (this.#phase === "open") this.#received(data, socket.protocol === piecesProtocol);
    };
    socket.onerror = ({ message, error }: SocketError) => {
      failure = message?.trim() || error?.code;
      // The event `close` that follows does not have the cause.
      if (!this.wasOpen) this.#loseSoon(failure || "the WebSocket did not open; a browser's console says why");
    };
    socket.onclose = ({ code, reason }: { readonly code: number; readonly reason: string }) => {
      const isRefusal = this.#tokens.closed(token, code, reason) && this.#handlers.refused !== undefined;
      const why = reason || failure || `the connection was closed with code ${code}`;
      // This comes after the loss that the event `error` has reported.
      inMicrotask(() => this.#lose(why, isRefusal));
    };
  }

  #received(data: ArrayBuffer | string, isInPieces: boolean): void {
    if (typeof data === "string") {
      if (isInPieces && data === "") this.#handlers.progressed?.();
      else this.#lose("the server sent a text, hawser's frames are binary");
      return;
    }
    const bytes = new Uint8Array(data);
    if (!isInPieces || bytes.length !== pieceBytes) this.#handlers.received(this.#joined(bytes));
    else if (this.#pieces.push(bytes) * pieceBytes <= limits.answerFrameBytesMax) this.#handlers.progressed?.();
    else this.#lose(`the server sent a frame of more than ${limits.answerFrameBytesMax} bytes`);
  }

  /** The frame that ends with this piece. */
  #joined(last: Uint8Array): Uint8Array {
    if (this.#pieces.length === 0) return last;
    const frame = new Uint8Array(this.#pieces.length * pieceBytes + last.length);
    for (const [index, piece] of [...this.#pieces, last].entries()) frame.set(piece, index * pieceBytes);
    this.#pieces = [];
    return frame;
  }

  #opened(socket: Socket): void {
    for (const frame of this.#early) socket.send(frame as Uint8Array<ArrayBuffer>);
    this.#early = [];
    this.#earlyBytes = 0;
    if (this.#phase === "closing") socket.close(closeCodes.done);
  }

  /** Ends the connection in a later turn, because the owner is in the middle of a call. */
  #loseSoon(reason: string): void {
    inMicrotask(() => this.#lose(reason));
  }

  #lose(reason: string, isRefusal = false): void {
    const before = this.#phase;
    this.#phase = "over";
    this.#early = [];
    this.#earlyBytes = 0;
    this.#end();
    if (before === "over") return;
    if (this.dialedWebSocket?.terminate === undefined) this.dialedWebSocket?.close();
    else this.dialedWebSocket.terminate();
    if (before !== "open") return;
    if (isRefusal) this.#handlers.refused?.(reason);
    else this.#handlers.lost(reason);
  }
}

/** The value of `WebSocket.OPEN`. */
const OPEN = 1;
