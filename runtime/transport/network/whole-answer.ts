import { type ServerResponse, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import { atEndOfTurn } from "../../shared/shell/next-turn.ts";
import { ByteQueue } from "../../wire/stream/byte-queue.ts";

/**
 * Makes sure that a caller of HTTP/1.0 can tell a complete answer from a part. Call it before anything is written.
 *
 * HTTP/1.0, which nginx speaks to a server by default, has no chunks. A body without a length ends where its connection ends, so a
 * failure or a crash would look like its end. Such an answer is therefore held back until it is complete, and then gets a
 * `Content-Length`. One that is too long for that is replaced by the status 505.
 */
export function sendWholeToHttp10(response: ServerResponse): void {
  if (response.req.httpVersion === "1.1" || response.req.method === "HEAD") return;
  const { socket } = response.req;
  const answer = new WholeAnswer(response, socket);
  // Middleware replaces the methods of a response, and relies on `headersSent`. Below the response neither is disturbed.
  socket.write = answer.write as Socket["write"];
}

type Written = (error?: Error | null) => void;

/** Takes the writes of one response. Node's first write begins with the complete head. */
class WholeAnswer {
  readonly #response: ServerResponse;
  readonly #socket: Socket;
  readonly #bytes = new ByteQueue();
  #headBytes = 0;
  #countedBytes = 0;
  #isRefused = false;

  constructor(response: ServerResponse, socket: Socket) {
    this.#response = response;
    this.#socket = socket;
  }

  readonly write = (data: string | Uint8Array, encoding?: BufferEncoding | null, written?: Written | null): boolean => {
    if (this.#isRefused) return false;
    const bytes = typeof data === "string" ? Buffer.from(data, encoding ?? undefined) : data;
    // The status 100 and Node's own refusals of a request are written past the response.
    if (!this.#response.headersSent) return this.#send(bytes, written);
    if (this.#headBytes === 0) {
      const head = headOf(bytes);
      if (SHOWS_ITS_END.test(head)) {
        Reflect.deleteProperty(this.#socket, "write");
        return this.#send(bytes, written);
      }
      if (EVENT_STREAM.test(head)) return this.#refuse(505, "a stream of events needs HTTP/1.1");
      this.#headBytes = head.length;
      this.#response.once("prefinish", () => this.#release());
      this.#socket.once("close", () => (allBytes -= this.#countedBytes));
    }
    return this.#hold(bytes, written);
  };

  #hold(bytes: Uint8Array, written: Written | null | undefined): boolean {
    if (this.#socket.destroyed) return false;
    if (this.#bytes.length + bytes.length - this.#headBytes - LINE_END.length > bodyBytesMax)
      return this.#refuse(505, `an answer of more than ${bodyBytesMax} bytes without a length needs HTTP/1.1`);
    if (allBytes + bytes.length > allBytesMax)
      return this.#refuse(503, "the answers that are held back for callers of HTTP/1.0 take too much memory");
    this.#bytes.collect(bytes);
    this.#countedBytes += bytes.length;
    allBytes += bytes.length;
    if (written) atEndOfTurn(() => this.#confirm(written));
    return true;
  }

  #confirm(written: Written): void {
    if (this.#isRefused) return;
    // The callback of the last write must wait for the bytes, because Node then counts the answer as sent.
    if (this.#response.writableEnded) this.#send(Buffer.alloc(0), written);
    else written();
  }

  #release(): void {
    if (this.#isRefused) return;
    const held = this.#bytes;
    const bodyBytes = held.length - this.#headBytes - LINE_END.length;
    this.#send(held.view(0, this.#headBytes));
    this.#send(Buffer.from(`Content-Length: ${bodyBytes}${LINE_END}`));
    this.#send(held.view(this.#headBytes));
    held.drop(held.length);
  }

  /** The program sees its caller leave, and the log gets the real status. */
  #refuse(status: number, reason: string): false {
    this.#isRefused = true;
    this.#response.statusCode = status;
    this.#bytes.drop(this.#bytes.length);
    const text = `${reason}; in nginx, set proxy_http_version 1.1\n`;
    const headers = ["Connection: close", "Content-Type: text/plain", `Content-Length: ${text.length}`];
    this.#send(Buffer.from([`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...headers, "", text].join(LINE_END)));
    this.#socket.destroySoon();
    return false;
  }

  #send(bytes: Uint8Array, written?: Written | null): boolean {
    return (Object.getPrototypeOf(this.#socket) as Socket).write.call(
      this.#socket,
      bytes,
      undefined,
      written ?? undefined,
    );
  }
}

/** The lines of the head, without the empty one that ends it. */
function headOf({ buffer, byteOffset, length }: Uint8Array): string {
  const bytes = Buffer.from(buffer, byteOffset, length);
  return bytes.toString("latin1", 0, bytes.indexOf(LINE_END + LINE_END) + LINE_END.length);
}

/** Bytes of all answers of this process that are held back, or were and are not sent yet. */
let allBytes = 0;

const LINE_END = "\r\n";
/** A status without a body, a length, or chunks, which a caller of HTTP/1.0 can ask for by the header `TE`. */
const SHOWS_ITS_END = /^HTTP\/1\.1 (1\d\d|204|304) |\r\ncontent-length:|\r\ntransfer-encoding:.*chunked/i;
/** Holding these back would only make their caller wait. */
const EVENT_STREAM = /\r\ncontent-type: *text\/event-stream/i;
/** An answer may be as long as the body of a request. */
const bodyBytesMax = 4 * 1024 * 1024;
const allBytesMax = 32 * bodyBytesMax;
