import type { ServerResponse } from "node:http";
import type { ServerHttp2Stream } from "node:http2";
import { constants } from "node:http2";
import { type Answered, isComplete, type Outlet, offHeap, pieceBytes, type Sending } from "../exchange.ts";
import { limits } from "../limits.ts";
import { http2StreamOf } from "./http2-connections.ts";
import { whenOver } from "./response-end.ts";

/** Writes a reply at the pace of its caller. A long one gives a promise, which resolves when Node has the last piece. */
export function sendToNode({ reply, sending }: Answered, response: ServerResponse): Promise<void> | void {
  const { status, body } = reply;
  // A timeout middleware has answered meanwhile.
  if (response.headersSent) return sending.end();
  // Each reply has an object of its own, from `withCommonHeaders`.
  const headers: Record<string, string> = reply.headers;
  // HTTP/2 forbids this header, and ends a connection by a frame instead.
  if ("connection" in headers && http2StreamOf(response) !== undefined) delete headers["connection"];
  const earlier = headers["vary"] && response.getHeader("vary");
  if (earlier) headers["vary"] = `${[earlier].flat().join(", ")}, ${headers["vary"]}`;
  const outlet = new NodeOutlet(response, sending);
  const byteLength = body !== undefined && isComplete(body) ? Buffer.byteLength(body) : undefined;
  if (byteLength !== undefined) headers["content-length"] = `${byteLength}`;
  response.writeHead(status, headers);
  if (!isComplete(body)) return outlet.writeAll(body);
  const isShort = (byteLength ?? 0) <= pieceBytes || response.req.method === "HEAD";
  return isShort || body === undefined ? outlet.end(body, byteLength ?? 0) : outlet.writeAll([body]);
}

/** Gives Node a long answer piece by piece, because each piece that leaves shows that the caller reads. */
class NodeOutlet implements Outlet {
  readonly #response: ServerResponse;
  readonly #stream: ServerHttp2Stream | undefined;
  readonly #sending: Sending;
  #isListening = false;
  #isOver = false;
  #resume: (() => void) | undefined;

  constructor(response: ServerResponse, sending: Sending) {
    this.#response = response;
    this.#stream = http2StreamOf(response);
    this.#sending = sending;
  }

  async writeAll(parts: AsyncIterable<string | Uint8Array> | readonly (string | Uint8Array)[]): Promise<void> {
    for await (const part of parts) if (!(await this.#write(part))) return;
    this.end(undefined, 0);
  }

  /** Resolves with false if the caller has gone or was cut off. */
  async #write(part: string | Uint8Array): Promise<boolean> {
    const response = this.#response;
    const whole = typeof part === "string" ? offHeap(part) : part;
    if (!this.#begin(whole.length)) return false;
    for (let start = 0; start < whole.length && !this.#isOver; start += pieceBytes) {
      const hasRoom = response.write(typeof whole === "string" ? whole : whole.subarray(start, start + pieceBytes));
      // The middleware `compression` would hold events back until its buffer is full.
      (response as { flush?(): void }).flush?.();
      if (!hasRoom) await new Promise<void>((resolve) => (this.#resume = resolve));
      const session = start > 0 ? this.#stream?.session : undefined;
      if (session !== undefined) longAnswerMovedAt.set(session, performance.now());
    }
    this.#sending.end();
    return !this.#isOver;
  }

  end(last: string | Uint8Array | undefined, byteLength: number): void {
    this.#response.end(last);
    // Usually the kernel takes a short answer at once.
    if (this.#stream === undefined && this.#response.writableFinished) this.#sending.end(byteLength);
    else this.#begin(byteLength);
  }

  cutOff(): void {
    if (this.#stream === undefined) this.#response.req.socket.destroy();
    else {
      this.#stream.close(constants.NGHTTP2_CANCEL);
      // `close` alone waits for the writes that the caller does not take.
      this.#stream.destroy();
    }
    this.#over();
  }

  isBehindOthers(): boolean {
    if (this.#stream === undefined) return this.#response.socket === null;
    const movedAt = this.#stream.session && longAnswerMovedAt.get(this.#stream.session);
    return movedAt !== undefined && performance.now() - movedAt < limits.httpSendTimeoutMs;
  }

  #begin(byteLength: number): boolean {
    if (this.#isOver || (this.#stream ?? this.#response.req.socket).destroyed) {
      this.#sending.end(byteLength);
      return false;
    }
    if (!this.#isListening) this.#listen();
    return this.#sending.begin(byteLength, this);
  }

  #listen(): void {
    const response = this.#response;
    this.#isListening = true;
    whenOver(response.req, response, () => this.#over());
    // A pipelined answer gets the socket after the earlier ones have left, and its time starts then.
    response.once("socket", () => this.#sending.progressed());
    response.on("drain", () => {
      this.#sending.progressed();
      this.#resume?.();
    });
  }

  #over(): void {
    this.#isOver = true;
    this.#sending.end();
    this.#resume?.();
  }
}

/**
 * Stored per HTTP/2 session, because its streams share the connection, so one stream may wait a long time while the caller
 * reads the others.
 */
const longAnswerMovedAt = new WeakMap<object, number>();
