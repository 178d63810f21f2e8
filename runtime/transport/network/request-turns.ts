import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { ByteQueue } from "../../wire/stream/byte-queue.ts";
import { joinWaitingChunks } from "../../wire/stream/small-chunks.ts";
import type { MemoryPool } from "./memory-pool.ts";
import {
  busyConnections,
  connectionBytes,
  headerOverheadBytes,
  requestBytes,
  waitingConnections,
} from "./peer-heap.ts";

/**
 * Stands between a connection of HTTP/1.1 and Node's parser, and leaves each request as bytes until the previous one is answered.
 *
 * Node's parser makes objects of all requests in a chunk, which take forty times its bytes, and a pause works only between chunks.
 * It also drops the rest of a chunk behind a request whose offer of an upgrade was declined. So it only gets pieces that end no
 * later than their request. A body with a length is counted. A head and a body in chunks both end with an empty line.
 */
export class RequestTurns {
  readonly #socket: Duplex;
  readonly #parse: (bytes: Buffer) => void;
  /** The rest of the bytes that are being parsed. */
  #rest: Buffer = NOTHING;
  /** Bytes whose turn has not come. */
  readonly #waiting = new ByteQueue();
  #response: ServerResponse | undefined;
  /** Bytes that the current request's `Content-Length` still announces. */
  #bodyBytes = 0;
  #isFull = false;
  #isUpgraded = false;
  /** What the last complete head takes of the heap, with its request. They stay there until the next one. */
  #requestBytes = 0;
  /** The same for the head that is arriving. */
  #headBytes = 0;
  /** `undefined` once the connection is not counted any more. */
  #pool: MemoryPool | undefined = waitingConnections;

  /** Node's server must just have taken the socket. */
  constructor(socket: Duplex) {
    this.#socket = socket;
    this.#parse = socket.listeners("data").at(-1) as (bytes: Buffer) => void;
    joinWaitingChunks(socket);
    socket.off("data", this.#parse).on("data", this.#received).on("drain", this.#goOn).on("close", this.#leavePool);
    this.#countHeap();
  }

  evict(): void {
    this.#leavePool();
    this.#socket.destroy();
  }

  /** Call this when the parser has read the head of a request. */
  began(response: ServerResponse): void {
    this.#response = response;
    this.#bodyBytes = Number(response.req.headers["content-length"] ?? 0);
    this.#requestBytes = requestBytes + this.#headBytes;
    this.#headBytes = 0;
    response.on("close", this.#answered);
  }

  /** Call this when the parser has read a request for an upgrade. The bytes behind it go back into the socket. */
  release(): void {
    this.#socket.off("data", this.#received).off("drain", this.#goOn).unshift(this.#rest);
    this.#rest = NOTHING;
    this.#response = undefined;
    this.#isFull = false;
    this.#isUpgraded = true;
    this.#leavePool();
    // A WebSocket keeps its headers for the checks of its token. The limit on clients allows only for usual ones.
    if (this.#headBytes <= requestBytes) return;
    this.#pool = busyConnections;
    this.#pool.hold(this, this.#headBytes);
  }

  /** Reading goes on while a few requests wait, because a paused socket does not report that its caller has left. */
  readonly #received = (chunk: Buffer): void => {
    const waitingBytes = this.#waiting.length;
    this.#isFull = waitingBytes >= waitingBytesMax;
    // Node resumes the socket whenever a body is read, so the pause may have to be repeated.
    if (this.#isFull) this.#socket.pause().unshift(chunk);
    else if (waitingBytes > 0) this.#waiting.collect(chunk);
    else this.#feed(chunk);
  };

  readonly #answered = (): void => {
    this.#countHeap();
    // The other listeners of `close` come later, and must give back what the request held before the next one begins.
    if (this.#waiting.length > 0) process.nextTick(this.#goOn);
  };

  readonly #leavePool = (): void => {
    this.#pool?.release(this);
    this.#pool = undefined;
  };

  #countHeap(): void {
    if (this.#pool === undefined || this.#isUpgraded) return;
    const response = this.#response;
    const pool = response?.req.complete && !response.closed ? busyConnections : waitingConnections;
    if (pool !== this.#pool) this.#pool.release(this);
    this.#pool = pool;
    pool.hold(this, connectionBytes + this.#requestBytes + this.#headBytes);
  }

  readonly #goOn = (): void => {
    const { buffer, byteOffset, length } = this.#waiting.view();
    if (length === 0) return;
    this.#waiting.drop(length);
    this.#feed(Buffer.from(buffer, byteOffset, length));
    if (!this.#isFull || this.#waiting.length >= waitingBytesMax) return;
    this.#isFull = false;
    this.#socket.resume();
  };

  #feed(bytes: Buffer): void {
    this.#rest = bytes;
    while (this.#rest.length > 0 && this.#mayParse()) this.#parse(this.#takePiece());
    this.#countHeap();
    if (this.#rest.length === 0) return;
    this.#waiting.append(this.#rest);
    this.#rest = NOTHING;
  }

  #mayParse(): boolean {
    const socket = this.#socket;
    const response = this.#response;
    if (response !== undefined && !response.req.complete) return !socket.destroyed;
    // A request that begins while the socket is full makes Node refuse further bytes, by an assertion.
    return response?.closed !== false && socket.writable && !socket.writableNeedDrain;
  }

  #takePiece(): Buffer {
    const bytes = this.#rest;
    const length = this.#bodyBytes > 0 ? Math.min(this.#bodyBytes, bytes.length) : throughEmptyLine(bytes);
    this.#bodyBytes = Math.max(0, this.#bodyBytes - length);
    this.#rest = length === bytes.length ? NOTHING : bytes.subarray(length);
    const piece = length === bytes.length ? bytes : bytes.subarray(0, length);
    if (this.#response?.req.complete !== false) this.#headBytes += heapBytesOf(piece);
    return piece;
  }
}

export function hasBody({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;
}

/** What a piece of a head takes once it is parsed. */
function heapBytesOf(piece: Buffer): number {
  let bytes = piece.length;
  for (let at = piece.indexOf(LF); at !== -1; at = piece.indexOf(LF, at + 1)) bytes += headerOverheadBytes;
  return bytes;
}

/** The length up to the first place where an empty line may end. That line may have begun in the previous piece. */
function throughEmptyLine(bytes: Buffer): number {
  if (bytes[0] === LF) return 1;
  if (bytes[0] === CR && bytes[1] === LF) return 2;
  const at = bytes.indexOf(EMPTY_LINE);
  return at === -1 ? bytes.length : at + EMPTY_LINE.length;
}

const NOTHING: Buffer = Buffer.alloc(0);
const CR = 13;
const LF = 10;
const EMPTY_LINE = Buffer.of(LF, CR, LF);
/** Bytes of waiting requests at which a connection is no longer read. They hold dozens of usual requests. */
const waitingBytesMax = 16 * 1024;
