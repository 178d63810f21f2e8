import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import {
  constants,
  createServer,
  type Http2Server,
  type Http2ServerRequest,
  Http2ServerResponse,
  type Http2Session,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { Socket } from "node:net";
import {
  busyConnections,
  connectionBytes,
  headerOverheadBytes,
  heapShareBytes,
  requestBytes,
  waitingConnections,
} from "../../../transport/network/peer-heap.ts";
import { joinWaitingChunks } from "../../../wire/stream/small-chunks.ts";
import { limits } from "../limits.ts";
import { awaitsContinue } from "./continuation.ts";

/** The stream of a response over HTTP/2; `undefined` over HTTP/1.1. */
export function http2StreamOf(response: ServerResponse): ServerHttp2Stream | undefined {
  return response instanceof Http2ServerResponse ? response.stream : undefined;
}

/**
 * The connections of a listener that have chosen HTTP/2 in their TLS handshakes. Node's server for HTTP/2 has no limits for slow
 * or idle callers, and its `close` ends no connection, so this class adds both.
 */
export class Http2Connections {
  readonly #server: Http2Server;
  readonly #connections = new Map<Http2Session, Connection>();
  /** Number of the open streams of all connections. */
  #streamCount = 0;
  /** What those streams take of the heap. */
  #streamBytes = 0;
  #isClosed = false;

  /** `answer` gets the objects of Node's compatibility API, which have only most of what their types say. */
  constructor(answer: (request: IncomingMessage, response: ServerResponse) => void) {
    this.#server = createServer({
      settings: { maxConcurrentStreams: limits.httpConnectionStreamsMax },
      maxSessionMemory: Math.ceil(limits.httpConnectionBytesMax / 1_000_000),
      // Browsers send each cookie as a header of its own.
      maxHeaderListPairs: 1_000,
    });
    // This listener is the first, so it also counts the streams that Node answers by itself.
    this.#server.on("stream", (stream: ServerHttp2Stream, headers) => this.#admit(stream, heapBytesOf(headers)));
    const serve = (request: Http2ServerRequest, response: Http2ServerResponse): void => {
      if (request.stream.closed) return;
      for (const body of [request.stream, request]) joinWaitingChunks(body);
      if (request.headers.expect !== undefined) awaitsContinue(response as unknown as ServerResponse);
      answer(request as unknown as IncomingMessage, response as unknown as ServerResponse);
    };
    this.#server.on("request", serve).on("checkContinue", serve);
  }

  add(socket: Socket): void {
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    this.#server.once("session", (session) => {
      const connection: Connection = {
        session,
        socket,
        streamCount: 0,
        streamBytes: 0,
        idle: closeWhenIdle(session, socket),
        evict: () => socket.destroy(),
      };
      waitingConnections.hold(connection, SESSION_BYTES);
      this.#connections.set(session, connection);
      // After its last frame Node would wait forever for the caller to hang up.
      socket.once("finish", () => socket.destroy());
      socket.once("close", () => {
        clearTimeout(connection.idle);
        for (const pool of [waitingConnections, busyConnections]) pool.release(connection);
        this.#connections.delete(session);
      });
    });
    this.#server.emit("connection", socket);
  }

  /** Tells the connected callers to send no more requests over their connections. */
  shed(): void {
    for (const { session } of this.#connections.values()) session.close();
  }

  /** Tells callers to send no more requests, and resolves when the open ones are answered. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const connections = [...this.#connections.values()];
    this.shed();
    await Promise.allSettled(connections.map(({ socket }) => once(socket, "close")));
  }

  destroy(): void {
    for (const { socket } of this.#connections.values()) socket.destroy();
  }

  #admit(stream: ServerHttp2Stream, bytes: number): void {
    const connection = stream.session && this.#connections.get(stream.session);
    if (connection === undefined || !this.#hasRoom(connection, bytes)) {
      stream.close(constants.NGHTTP2_REFUSED_STREAM);
      return;
    }
    this.#streamCount += 1;
    connection.streamCount += 1;
    this.#streamBytes += bytes;
    connection.streamBytes += bytes;
    // A connection's first stream is always admitted, so the pool must bound those.
    if (connection.streamCount === 1) {
      waitingConnections.release(connection);
      busyConnections.hold(connection, SESSION_BYTES + bytes);
    }
    clearTimeout(connection.idle);
    const receiving = stream.endAfterHeaders ? undefined : setTimeout(endIfSlow, limits.httpReceiveTimeoutMs, stream);
    stream.once("close", () => {
      clearTimeout(receiving);
      this.#streamCount -= 1;
      connection.streamCount -= 1;
      this.#streamBytes -= bytes;
      connection.streamBytes -= bytes;
      const { session, socket, streamCount } = connection;
      if (streamCount > 0 || session.destroyed || socket.destroyed) return;
      connection.idle = closeWhenIdle(session, socket);
      busyConnections.release(connection);
      waitingConnections.hold(connection, SESSION_BYTES);
    });
  }

  /** A connection may hold only as much as is still free, but always one stream. So a few connections cannot shut the others out. */
  #hasRoom({ streamCount, streamBytes }: Connection, bytes: number): boolean {
    if (streamCount === 0) return true;
    return (
      streamCount < limits.httpStreamsMax - this.#streamCount &&
      streamBytes + bytes <= heapShareBytes() - this.#streamBytes
    );
  }
}

interface Connection {
  readonly session: ServerHttp2Session;
  readonly socket: Socket;
  streamCount: number;
  streamBytes: number;
  idle: NodeJS.Timeout;
  evict(): void;
}

/** Compression lets a few bytes repeat a long header, so the decoded ones count. */
function heapBytesOf(headers: IncomingHttpHeaders): number {
  let bytes = requestBytes;
  for (const name in headers) bytes += name.length + `${headers[name]}`.length + headerOverheadBytes;
  return bytes;
}

/** A session's own timeout would not work: pings postpone it, and it fires during a long poll. */
function closeWhenIdle(session: ServerHttp2Session, socket: Socket): NodeJS.Timeout {
  const close = (): void => {
    session.close();
    // A caller that does not read never takes the last frame.
    const sending = setTimeout(() => socket.destroy(), limits.httpSendTimeoutMs).unref();
    socket.once("close", () => clearTimeout(sending));
  };
  return setTimeout(close, limits.httpKeepAliveMs).unref();
}

/** Ends a request whose body has not arrived in time, with the status that HTTP/1.1 gives. */
function endIfSlow(stream: ServerHttp2Stream): void {
  if (stream.closed || stream.destroyed || stream.state.remoteClose === 1) return;
  if (stream.headersSent) {
    stream.close(constants.NGHTTP2_CANCEL);
    return;
  }
  stream.respond({ ":status": 408 }, { endStream: true });
  stream.close();
}

/** A session takes about as much of the heap as its socket. */
const SESSION_BYTES = 2 * connectionBytes;
