import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import type { ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { wasReset } from "../../../security/access/exposure.ts";
import { ByteQueue } from "../../../wire/stream/byte-queue.ts";
import { joinWaitingChunks } from "../../../wire/stream/small-chunks.ts";
import type { Incoming } from "../exchange.ts";
import { limits } from "../limits.ts";
import { Problem } from "../problem.ts";
import { wholeUrl } from "../requests/routes.ts";
import { askForBody } from "./continuation.ts";
import { http2StreamOf } from "./http2-connections.ts";
import { whenOver } from "./response-end.ts";

/** A request of Node's server. It does not become a standard `Request` first, which would cost more than the command. */
export function incomingOfNode(request: IncomingMessage, response: ServerResponse): Incoming {
  const { method = "", url = "", socket } = request;
  const stream = http2StreamOf(response);
  limitPipelining(request, response);
  // The body waits until its caller is admitted, and that of a watch is never read.
  joinWaitingChunks(stream ?? request);
  const headers = headersOf(request);
  // The host of a whole URL wins (RFC 9112, section 3.2.2).
  const host = wholeUrl.exec(url)?.[1] ?? headers.host ?? "";
  return {
    method,
    target: url,
    headers: host === headers.host ? headers : { ...headers, host },
    peer: { address: socket.remoteAddress, isEncrypted: (socket as TLSSocket).encrypted === true },
    wasReset: wasReset(socket),
    body(arrived) {
      askForBody(response);
      return bodyOf(request, stream, arrived);
    },
    whenGone: (gone) => (socket.destroyed || response.headersSent ? gone() : whenOver(request, response, gone)),
  };
}

/** The headers as HTTP/1.1 has them: without the pseudo-headers of HTTP/2, of which `:authority` replaces `Host`. */
export function headersOf({ headers, httpVersionMajor }: IncomingMessage): IncomingHttpHeaders {
  if (httpVersionMajor !== 2) return headers;
  const plain = Object.entries(headers).filter(([name]) => !name.startsWith(":"));
  return { ...Object.fromEntries(plain), host: `${headers[":authority"] ?? headers.host ?? ""}` };
}

function bodyOf(
  request: IncomingMessage,
  stream: ServerHttp2Stream | undefined,
  arrived: (byteLength: number) => void,
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const cutShort = () => reject(new Problem(400, "ERR_BAD_REQUEST", "the body was cut short"));
    // Over HTTP/2 a truncated body ends like a complete one, but its stream is closed before the answer.
    if (stream?.closed) return cutShort();
    if (request.readableEnded) {
      const detail = "another handler has read the body; the program must put the API before its parsers of bodies";
      return reject(new Problem(500, "ERR_INTERNAL", detail));
    }
    if (request.destroyed) return cutShort();
    const body = new ByteQueue();
    const take = (piece: Buffer): void => {
      try {
        arrived(piece.length);
        // Node's parser of HTTP/1.1 gives each piece memory of its own, so a first piece needs no copy.
        if (stream === undefined) body.append(new Uint8Array(piece.buffer, piece.byteOffset, piece.length));
        else body.collect(piece);
      } catch (error) {
        // The stream stays open and discards the rest, so that the caller can read the answer.
        request.off("data", take);
        body.drop(body.length);
        reject(error);
      }
    };
    request.on("data", take).on("end", () => {
      if (stream?.closed) cutShort();
      else resolve(body.view());
    });
    request.on("close", () => request.readableEnded || cutShort());
  });
}

/**
 * Closes a connection of a program's own server on which too many requests wait behind others. There Node parses all requests that
 * arrive, and only the end of the connection stops it. In hawser's own servers no request waits behind another.
 */
function limitPipelining({ socket }: IncomingMessage, response: ServerResponse): void {
  if (response.socket !== null) return;
  const count = (change: number) => waitingCounts.set(socket, (waitingCounts.get(socket) ?? 0) + change);
  count(1);
  response.once("socket", () => count(-1));
  if ((waitingCounts.get(socket) ?? 0) > limits.httpPipelinedRequestsMax) socket.destroy();
}

const waitingCounts = new WeakMap<Socket, number>();
