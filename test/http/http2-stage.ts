import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from "node:http2";
import { onTestFinished } from "vitest";
import { Certificates, pemOf } from "../support/certificates.ts";

/** A certificate for loopback, and its authority. */
export interface Tls {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: string;
}

export function newTls(): Tls {
  const certificates = new Certificates();
  const { certFile, keyFile } = certificates.sign("server");
  return { cert: readFileSync(certFile), key: readFileSync(keyFile), ca: pemOf(certificates.ca.certFile) };
}

/** One request over HTTP/2. */
export interface Exchange {
  readonly stream: ClientHttp2Stream;
  /** The body as far as it has come. */
  text(): string;
  /** Resolves when the stream is closed. `reset`: the code with which that happened. */
  readonly closed: Promise<{ status?: number; headers: OutgoingHttpHeaders; text: string; reset: number | undefined }>;
}

/** A connection of HTTP/2 until the end of the test. */
export class Http2Caller {
  readonly session: ClientHttp2Session;

  constructor(url: string, ca: string) {
    this.session = connect(url, { ca }).on("error", () => {});
    onTestFinished(() => this.session.destroy());
  }

  /** Begins a request such as `GET /path`. The body of a `POST` stays open. */
  open(line: string, given: OutgoingHttpHeaders = {}, signal?: AbortSignal): Exchange {
    const [method, path] = line.split(" ");
    const stream = this.session.request({ ":method": method, ":path": path, ...given }, signal && { signal });
    let [text, headers] = ["", {} as OutgoingHttpHeaders];
    stream.on("response", (received) => (headers = received)).on("error", () => {});
    stream.setEncoding("utf8").on("data", (piece) => (text += piece));
    const closed: Exchange["closed"] = new Promise((resolve) => {
      stream.on("close", () => resolve({ status: Number(headers[":status"]), headers, text, reset: stream.rstCode }));
    });
    return { stream, text: () => text, closed };
  }

  post(path: string, body = "{}", headers: OutgoingHttpHeaders = {}): Exchange["closed"] {
    const { stream, closed } = this.open(`POST ${path}`, { "content-type": "application/json", ...headers });
    stream.end(body);
    return closed;
  }

  /** Resolves when the server has read all that was sent before. */
  async flush(): Promise<void> {
    if (this.session.connecting) await once(this.session, "connect");
    for (const _ of [1, 2]) await new Promise((resolve) => this.session.ping(resolve));
  }
}
