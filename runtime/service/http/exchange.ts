import type { IncomingHttpHeaders } from "node:http";

/** The other end of the connection over which a request has come. */
export interface Peer {
  /** The IP address: `192.0.2.7`. */
  readonly address: string | undefined;
  /** Whether the connection has TLS. Default: whether the request's URL begins with `https:`. */
  readonly isEncrypted?: boolean | undefined;
}

/** A request, whether it came from Node's server or as a standard `Request`. */
export interface Incoming {
  readonly method: string;
  /** The path with the query. */
  readonly target: string;
  readonly headers: IncomingHttpHeaders;
  readonly peer: Peer;
  /** Whether the caller disconnected before its address was known. */
  readonly wasReset?: boolean;
  /** Rejects with a `Problem` if the body is cut short. `arrived` gets the length of each piece, and may throw to end the reading. */
  body(arrived: (byteLength: number) => void): Promise<Uint8Array>;
  /** Calls `gone` when the caller disconnects, or at once if it already has. */
  whenGone(gone: () => void): void;
}

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** An iterator is read at the caller's pace, and ends soon after the caller has gone. */
  readonly body?: string | Uint8Array | AsyncIterableIterator<string | Uint8Array> | undefined;
}

/** A reply that still counts against its caller's quota. Its receiver must eventually call `sending.end`. */
export interface Answered {
  readonly reply: Reply;
  readonly sending: Sending;
}

/** Counts the unsent bytes of a reply, and limits their time. A reply with events uses it for one event after the other. */
export interface Sending {
  /** Returns false if the caller has too many unsent bytes, and was cut off. */
  begin(byteLength: number, outlet: Outlet): boolean;
  /** The caller has taken a piece, so the time limit starts again. */
  progressed(): void;
  /**
   * Notes that the bytes were sent, or never will be. `byteLength`: their number, if `begin` was not needed. You may
   * call it twice.
   */
  end(byteLength?: number): void;
}

/** The connection or stream of a reply. */
export interface Outlet {
  cutOff(): void;
  /** Whether the reply waits for other replies on its connection, which have time limits of their own. */
  isBehindOthers?(): boolean;
}

/** A long reply is written in pieces of this length. Each piece that leaves starts `httpSendTimeoutMs` again. */
export const pieceBytes: number = 64 * 1024;

export function isComplete(body: Reply["body"]): body is string | Uint8Array | undefined {
  return typeof body !== "object" || ArrayBuffer.isView(body);
}

/** Turns a long text into bytes. Strings count against the heap's limit, and hundreds of answers can be made in one turn. */
export function offHeap(text: string): string | Buffer {
  return text.length < OFF_HEAP_LENGTH_MIN ? text : Buffer.from(text);
}

const OFF_HEAP_LENGTH_MIN = 4_096;
