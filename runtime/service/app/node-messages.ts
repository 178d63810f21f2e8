/** Converts between the messages of Node's server and the standard `Request` and `Response`. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { Readable } from "node:stream";
import type { ReadableStream } from "node:stream/web";
import { sendHeaders } from "../http/connections/early-headers.ts";
import type { Incoming } from "../http/exchange.ts";
import { Problem } from "../http/problem.ts";
import { checkTransferCoding, connectionHeaders } from "../http/requests/headers.ts";
import { wholeUrl } from "../http/requests/routes.ts";

/** The path and the query of a request's target, which may be a whole URL. */
export function localTarget(target = ""): string {
  return wholeUrl.test(target) ? target.replace(wholeUrl, "").replace(/^\/?/, "/") : target;
}

/** Throws a `Problem` if the request names no valid host. */
export function requestOf(incoming: Incoming, body: Uint8Array, proxies: number, signal: AbortSignal): Request {
  const { method, target, headers, peer } = incoming;
  const isForwardedTls = proxies > 0 && /^https\s*(,|$)/i.test(`${headers["x-forwarded-proto"]}`);
  // A request of HTTP/1.0 need not name a host.
  const host = headers.host || "localhost";
  const origin = `${peer?.isEncrypted || isForwardedTls ? "https" : "http"}://${host}`;
  // With one of these characters the header could change the path or the host of the URL that the route sees.
  if (/[/\\?#@]/.test(host) || !URL.canParse(origin))
    throw new Problem(400, "ERR_BAD_REQUEST", "the header Host is not valid");
  const allHeaders = new Headers();
  for (const [name, values = []] of Object.entries(headers))
    for (const value of [values].flat()) allHeaders.append(name, value);
  // The constructor of `Request` throws if GET or HEAD has a body.
  const hasBody = body.length > 0 && method !== "GET" && method !== "HEAD";
  return new Request(origin + localTarget(target), {
    method,
    headers: allHeaders,
    body: hasBody ? body : null,
    signal,
  });
}

/**
 * Makes the headers describe the body as the route gets it, so that the route can pass the request on to `fetch`. Throws a
 * `Problem` for an unknown transfer coding, of which the route would no longer learn.
 */
export function makeForwardable(request: Request, incoming: Incoming, body: Uint8Array): void {
  checkTransferCoding(incoming.headers);
  for (const name of [...connectionHeaders, "expect"]) request.headers.delete(name);
  if (request.body !== null) request.headers.set("content-length", `${body.length}`);
  else if (body.length > 0) request.headers.delete("content-length");
}

/**
 * Sends the body as fast as the caller reads it. When the request's signal fires, this cancels the body and rejects. The
 * body is never cancelled in another way, because a route may stop its source only at that signal.
 */
export async function sendResponse(answer: Response, response: ServerResponse, signal: AbortSignal): Promise<void> {
  if (answer.bodyUsed) throw new TypeError("the body of the Response was read before: make a new one for each request");
  const body = answer.body && Readable.fromWeb(answer.body as ReadableStream, { signal }).on("error", () => {});
  // A wrong length would make the caller wait, or corrupt the next answer of its connection.
  response.strictContentLength = true;
  const headers = headersOf(answer, response.req.method);
  response.writeHead(answer.status, answer.statusText || undefined, [...headers].flat());
  if (body === null || response.req.method === "HEAD") return void response.end();
  let missingBytes = Number(headers.get("content-length") ?? Number.POSITIVE_INFINITY);
  // With its last byte an answer of a stated length is complete for the caller, so that piece waits for the end of the stream.
  let lastPiece: Buffer | undefined;
  if (missingBytes > 0) sendHeaders(response);
  for await (const piece of body) {
    missingBytes -= piece.length;
    if (missingBytes < 0) throw new RangeError("the body of the Response is longer than its Content-Length");
    if (missingBytes === 0) lastPiece = piece;
    else if (!response.write(piece)) await once(response, "drain", { signal });
  }
  response.end(lastPiece);
}

function headersOf(answer: Response, method: string | undefined): Headers {
  const headers = new Headers([...answer.headers]);
  // Node chooses the framing that the caller's version of HTTP has. With another one a broken answer could look complete.
  headers.delete("transfer-encoding");
  if (answer.type === "default") return headers;
  // A response from `fetch` has a decompressed body, but still the headers with which it has arrived.
  for (const name of connectionHeaders) headers.delete(name);
  const codings = headers.get("content-encoding")?.split(",");
  const isDecoded = codings?.every((coding) => DECODED.includes(coding.trim().toLowerCase())) === true;
  if (isDecoded) for (const name of ["content-encoding", "content-length"]) headers.delete(name);
  // A route may have fetched only the head, whose length is that of a body which this answer lacks.
  if (answer.body === null && method !== "HEAD") headers.delete("content-length");
  return headers;
}

/** `fetch` leaves a body as it is, unless it knows all of its codings. */
const DECODED = ["gzip", "x-gzip", "deflate", "br", "zstd"];
