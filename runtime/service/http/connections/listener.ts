import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { Server as TlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { SecureContextOptions, TLSSocket } from "node:tls";
import { wrongOption } from "../../../protocol/shared/option-errors.ts";
import type { Reach } from "../../../security/access/exposure.ts";
import { isLoopback } from "../../../security/access/local.ts";
import { checkKeyFits } from "../../../security/keys/tls-pair.ts";
import { warn } from "../../../shared/shell/call-safely.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { stackWithCauses } from "../../../shared/telemetry/logged-errors.ts";
import { limits as transportLimits } from "../../../transport/limits.ts";
import { formatHttpAddress, parseHttpAddress, resolveHttpAddress } from "../../../transport/network/http-address.ts";
import { createHttpServer, endHandshake } from "../../../transport/network/http-server.ts";
import { listenOn } from "../../../transport/network/listen.ts";
import { listenError } from "../../../transport/network/listen-error.ts";
import { requestPath } from "../../../transport/network/request-path.ts";
import type { TcpAddress } from "../../../transport/network/tcp-address.ts";
import { sendWholeToHttp10 } from "../../../transport/network/whole-answer.ts";
import { limits } from "../limits.ts";
import { askForBody, awaitsContinue } from "./continuation.ts";
import { relayAsHttp1 } from "./http1-relay.ts";
import { Http2Connections, http2StreamOf } from "./http2-connections.ts";
import { whenOver } from "./response-end.ts";

/** Where an HTTP server listens. */
export interface ListenOptions {
  /** `http://127.0.0.1:8080`, or `https://…` with `tls`. Port 0 selects a free port. */
  readonly address: string;
  /** The certificate and key for `https://`. */
  readonly tls?: SecureContextOptions | undefined;
}

type Answer = (request: IncomingMessage, response: ServerResponse) => unknown;

/**
 * An HTTP or HTTPS server with limits for slow and idle callers, and a stop that lets answers finish. With TLS it speaks HTTP/2
 * too, because a browser has only six connections of HTTP/1.1 to a server, and each watch takes one.
 */
export class HttpListener {
  readonly #http: Server;
  readonly #http2: Http2Connections | undefined;
  readonly #place: TcpAddress;
  /**
   * The answer to the last request of each connection of HTTP/1.1. A set of all open answers would be rebuilt again and again,
   * and its old tables would keep every request until a full garbage collection.
   */
  readonly #newest = new Map<Duplex, ServerResponse>();
  #address: string;
  #webSocketPath: string | undefined;
  #isShedding = false;

  /** Throws `InvalidArgumentError`. `failed` receives what `answer` throws. */
  constructor({ address, tls }: ListenOptions, answer: Answer, failed: (error: unknown) => void = warnOfThrown) {
    this.#address = address;
    this.#place = parseHttpAddress(address, tls !== undefined);
    checkKeyFits(tls);
    const settings = {
      headersTimeout: limits.httpReceiveTimeoutMs,
      requestTimeout: limits.httpReceiveTimeoutMs,
      keepAliveTimeout: limits.httpKeepAliveMs,
      connectionsCheckingInterval: 1_000,
      // Java's client and `curl --http2` offer an upgrade with ordinary requests.
      shouldUpgradeCallback: ({ url = "" }: IncomingMessage) => requestPath(url) === this.#webSocketPath,
    };
    const handshakeTimeout = limits.httpReceiveTimeoutMs;
    this.#http = tls
      ? usable(() =>
          createHttpServer({ ALPNProtocols: ["h2", "http/1.1"], ...tls, ...settings, handshakeTimeout }, true),
        )
      : createHttpServer(settings, false);
    this.#http.maxConnections = transportLimits.connectionsMax;
    this.#http.on("request", (request, response) => {
      this.#note(request, response);
      void serve(answer, request, response, failed);
    });
    this.#http.on("checkContinue", (request, response) => {
      awaitsContinue(response);
      this.#http.emit("request", request, response);
    });
    if (tls === undefined) return;
    this.#http2 = besideHttp1(this.#http, (request, response) => {
      if (this.#isShedding) http2StreamOf(response)?.session?.close();
      return serve(answer, request, response, failed);
    });
  }

  /** The address, with the actual port once the server listens. */
  get address(): string {
    return this.#address;
  }

  get isEncrypted(): boolean {
    return this.#http instanceof TlsServer;
  }

  /** Starts listening. `check` may throw to prevent that. Rejects with `ListenError`. */
  async listen(check: (reach: Reach) => void): Promise<void> {
    const place = await resolveHttpAddress(this.#place).catch((error: unknown) => {
      throw listenError(this.#address, error);
    });
    check({ isLocal: isLoopback(place.host), isEncrypted: this.isEncrypted });
    await listenOn(this.#http, place, this.#address);
    // A failed accept, as for lack of file descriptors, costs one request. It must not crash the server.
    this.#http.on("error", () => {});
    const { address: host, port } = this.#http.address() as AddressInfo;
    this.#address = formatHttpAddress({ host, port }, this.isEncrypted);
  }

  /** Passes requests for a WebSocket at this path on. */
  upgradeAt(path: string, upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void): void {
    this.#webSocketPath = path;
    this.#http.on("upgrade", upgrade);
  }

  /**
   * Lets a handler of the program answer a request, which must then be one of HTTP/1.1. A request of HTTP/2 comes to this
   * listener's `answer` once more, in that form.
   */
  overHttp1(handler: Answer, request: IncomingMessage, response: ServerResponse): unknown {
    const stream = http2StreamOf(response);
    askForBody(response);
    if (stream !== undefined)
      return relayAsHttp1(request, response, stream, (socket) => this.#http.emit("secureConnection", socket));
    // The API needs none of this: its answers have a length, apart from watches, which are never complete.
    sendWholeToHttp10(response);
    return handler(request, response);
  }

  /** New connections get this certificate. Throws `InvalidArgumentError`, and then changes nothing. */
  replaceCertificate(tls: SecureContextOptions): void {
    const http = this.#http;
    if (http instanceof TlsServer) usable(() => http.setSecureContext(tls));
  }

  /** From now on each connection ends after its next answer. A connection that is closed while idle can cut a request off. */
  shedConnections(): void {
    this.#isShedding = true;
    this.#http2?.shed();
    for (const response of this.#newest.values()) response.shouldKeepAlive = false;
  }

  /** Accepts no more connections, and waits at most `limits.httpStopTimeoutMs` for the answers in progress. */
  async stop(): Promise<void> {
    this.#http.close();
    this.shedConnections();
    await withTimeout(Promise.all([this.#answered(), this.#http2?.close()]), limits.httpStopTimeoutMs);
    this.#http.closeAllConnections();
    this.#http2?.destroy();
  }

  /** Resolves when no answer over HTTP/1.1 is open. More requests may come meanwhile. */
  async #answered(): Promise<void> {
    await delay(0);
    for (;;) {
      const open = [...this.#newest.values()].filter(({ closed }) => !closed);
      if (open.length === 0) return;
      await Promise.all(open.map((response) => new Promise<void>((over) => whenOver(response.req, response, over))));
    }
  }

  #note({ socket }: IncomingMessage, response: ServerResponse): void {
    if (this.#isShedding) response.shouldKeepAlive = false;
    if (socket.destroyed) return;
    if (!this.#newest.has(socket)) socket.once("close", () => this.#newest.delete(socket));
    this.#newest.set(socket, response);
  }
}

function warnOfThrown(error: unknown): void {
  warn(`a handler of HTTP requests threw: ${stackWithCauses(error)}`);
}

async function serve(
  answer: Answer,
  request: IncomingMessage,
  response: ServerResponse,
  failed: (error: unknown) => void,
): Promise<void> {
  try {
    await answer(request, response);
  } catch (error) {
    failed(error);
    if (response.headersSent) response.destroy();
    else response.writeHead(500).end();
  }
}

/**
 * Takes the connections that have chosen HTTP/2 from an HTTPS server. Node's own `allowHTTP1` would change the others: it ignores
 * the options for their time limits, lacks `closeAllConnections`, and has broken upgrades (nodejs/node#59783, #59924).
 */
function besideHttp1(https: Server, answer: Answer): Http2Connections {
  const http2 = new Http2Connections((request, response) => void answer(request, response));
  const ofHttp1 = https.listeners("secureConnection");
  https.removeAllListeners("secureConnection").on("secureConnection", (socket: TLSSocket) => {
    endHandshake(socket);
    if (socket.alpnProtocol === "h2") http2.add(socket);
    else for (const listener of ofHttp1) listener.call(https, socket);
  });
  return http2;
}

function usable<Result>(use: () => Result): Result {
  try {
    return use();
  } catch (cause) {
    const problem = `cannot be used: ${(cause as Error).message}`;
    throw wrongOption("tls", (_, the) => `the certificate and key of ${the("tls")} ${problem}`, { cause });
  }
}
