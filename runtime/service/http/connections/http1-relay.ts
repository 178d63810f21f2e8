import { type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse, request as send } from "node:http";
import { constants, type ServerHttp2Stream } from "node:http2";
import { type Duplex, duplexPair } from "node:stream";
import type { TLSSocket } from "node:tls";
import { connectionHeaders } from "../requests/headers.ts";
import { sendHeaders } from "./early-headers.ts";
import { headersOf } from "./node-exchange.ts";

/**
 * Relays an HTTP/2 request as HTTP/1.1, and passes the answer back. `serve` gets the other end of the in-memory connection.
 *
 * Programs are promised a real `IncomingMessage` and `ServerResponse`. Those of Node's compatibility API only look
 * alike: Express replaces their prototypes and then crashes the process, `Host` is missing, and a header such as
 * `Keep-Alive` throws.
 */
export function relayAsHttp1(
  request: IncomingMessage,
  response: ServerResponse,
  stream: ServerHttp2Stream,
  serve: (socket: Duplex) => void,
): void {
  const [near, far] = duplexPair();
  // Closing one end does not close the other by itself.
  far.on("error", () => {}).once("close", () => near.push(null));
  near.once("close", () => far.destroy());
  serve(likeSocket(far, request.socket as TLSSocket, stream));
  const hasBody = !stream.endAfterHeaders;
  const { method, url: path } = request;
  const inner = send({
    createConnection: () => near,
    method,
    path,
    headers: innerHeaders(request, hasBody),
    ...ANY_SIZE,
  });
  if (hasBody) sendHeaders(inner);

  // A truncated stream ends its body just like a complete one.
  const isCutOff = (): boolean => stream.closed && (!response.writableEnded || stream.rstCode !== NGHTTP2_NO_ERROR);
  const pass = (piece: Buffer) => inner.write(piece) || request.pause();
  request.on("data", pass).once("end", () => isCutOff() || inner.end());
  // `pipe` would stall: once it has its answer, Node's client no longer reports that its connection has drained.
  for (const each of [inner, near]) each.on("drain", () => request.resume());
  stream.once("close", () => isCutOff() && far.destroy());

  // `close` would end the body before it resets the stream, so the caller could take the answer for complete.
  const fail = (): void => void stream.destroy(new Error("the answer has failed"));
  inner.once("response", (answer) => passBack(answer, response, fail));
  inner
    .on("error", () => {})
    .once("close", () => {
      if (!response.headersSent) fail();
      near.resume().end();
      // The rest of the body is read and dropped, because flow control would otherwise keep the caller waiting to send
      // it.
      request.off("data", pass).resume();
    });
}

function innerHeaders(request: IncomingMessage, hasBody: boolean): OutgoingHttpHeaders {
  // The caller has been told to continue already.
  const { expect: _, "content-length": length, ...headers } = headersOf(request);
  const chunked = hasBody ? { "transfer-encoding": "chunked" } : {};
  // The length comes last, because Node reads a `Content-Disposition` that follows it as UTF-8.
  const framing = length === undefined ? chunked : { "content-length": length };
  // With `close` the program could not read the body after it has answered.
  return { ...headers, connection: "keep-alive", ...framing };
}

function passBack(answer: IncomingMessage, response: ServerResponse, fail: () => void): void {
  answer.on("error", fail);
  try {
    response.writeHead(answer.statusCode ?? 500, forHttp2(answer.headers));
  } catch {
    // HTTP/2 refuses some answers that HTTP/1.1 carries, such as a status above 599.
    fail();
    return;
  }
  answer.once("end", () => response.addTrailers(forHttp2(answer.trailers))).pipe(response);
}

function forHttp2(headers: OutgoingHttpHeaders): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !connectionHeaders.includes(name)));
}

/**
 * Gives an in-memory connection the properties that programs read from a request's socket. Their values come from the
 * shared connection.
 */
function likeSocket(duplex: Duplex, socket: TLSSocket, stream: ServerHttp2Stream): Duplex {
  stream.on("timeout", () => duplex.emit("timeout"));
  return Object.assign(duplex, Object.fromEntries(OF_SOCKET.map((name) => [name, Reflect.get(socket, name)])), {
    setNoDelay: () => duplex,
    setKeepAlive: () => duplex,
    setTimeout(timeoutMs: number, onTimeout?: () => void) {
      stream.setTimeout(timeoutMs);
      return onTimeout === undefined ? duplex : duplex.once("timeout", onTimeout);
    },
  });
}

const { NGHTTP2_NO_ERROR } = constants;

const OF_SOCKET = [
  ...["remoteAddress", "remoteFamily", "remotePort", "localAddress", "localPort", "address"],
  ...["encrypted", "authorized", "servername", "getCipher", "getPeerCertificate", "getProtocol"],
];

/** Node limits the headers that it reads, but not those that a program writes. */
const ANY_SIZE = { maxHeaderSize: 1024 * 1024 };
