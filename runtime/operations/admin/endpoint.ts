import type { Server as HttpServer } from "node:http";
import type { ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { isLoopback } from "../../security/access/local.ts";
import { limits as transportLimits } from "../../transport/limits.ts";
import { formatHttpAddress, resolveHttpAddress } from "../../transport/network/http-address.ts";
import { createHttpServer } from "../../transport/network/http-server.ts";
import { listenOn } from "../../transport/network/listen.ts";
import { listenError } from "../../transport/network/listen-error.ts";
import { sendWholeToHttp10 } from "../../transport/network/whole-answer.ts";
import { AdminAnswers } from "./admin-answers.ts";
import { limits } from "./limits.ts";
import { operatorRoutes } from "./operations.ts";
import { type AdminOptions, type CheckedAdminOptions, checkAdminOptions, checkReach } from "./options.ts";
import { RequestHandler } from "./request-handler.ts";
import { stateRoutes } from "./state-routes.ts";

/**
 * Starts an endpoint that answers questions about a server over HTTP: `/healthz` and `/readyz` for programs that start
 * and stop the server, `/metrics` for Prometheus, and a page at `/` for people. With `operatorToken` it also
 * serves `hawser backup` and `hawser upgrade`.
 *
 *     const telemetry = prometheus();
 *     const server = createServer({ …, telemetry });
 *     const admin = await startAdminEndpoint({ server, telemetry, address: "http://127.0.0.1:7001" });
 *     await server.start();
 *
 * The endpoint is not an option of `startServer`, so that servers without one load neither an HTTP server nor the page.
 *
 * Rejects with `InvalidArgumentError` for a wrong option. An address that other machines can reach also needs a token and TLS.
 * Rejects with `ListenError` if the endpoint cannot listen at its address.
 */
export async function startAdminEndpoint(options: AdminOptions): Promise<AdminEndpoint> {
  const checked = checkAdminOptions(options);
  const tcpAddress = await resolveHttpAddress(checked.tcpAddress).catch((error: unknown) => {
    throw listenError(checked.address, error);
  });
  checkReach(checked, tcpAddress.host);
  const endpoint = new AdminEndpoint(checked, isLoopback(tcpAddress.host));
  await endpoint.start(tcpAddress.host, tcpAddress.port);
  return endpoint;
}

/** A running endpoint. It stops by itself when its server has stopped. */
export class AdminEndpoint implements AsyncDisposable {
  readonly #options: CheckedAdminOptions;
  readonly #answers: AdminAnswers;
  readonly #http: HttpServer;
  #address: string;
  #sampling: NodeJS.Timeout | undefined;
  #stopping: Promise<void> | undefined;

  /** Use `startAdminEndpoint` instead of this constructor. */
  constructor(options: CheckedAdminOptions, isLocal: boolean) {
    const { server, token, operatorToken, telemetry, probes, tls } = options;
    this.#options = options;
    this.#address = options.address;
    this.#answers = new AdminAnswers(server, telemetry);
    const handler = new RequestHandler({
      answers: this.#answers,
      probes,
      token,
      operatorRoutes: { ...operatorRoutes(server), ...stateRoutes(server) },
      operatorToken,
      isLocal,
      admitsAnonymous: () => server.admitsAnonymous,
    });
    this.#http = createHttpServer({ ...tls, ...httpOptions() }, tls !== undefined).on(
      "request",
      (request, response) => {
        sendWholeToHttp10(response);
        void handler.handle(request, response);
      },
    );
    this.#http.maxConnections = limits.adminConnectionsMax;
    // A failed accept, as for lack of file descriptors, costs one request. It must not crash the server that clients
    // use.
    this.#http.on("error", () => {});
  }

  /** The address at which the endpoint listens, with the actual port. You can open it in a browser. */
  get address(): string {
    return this.#address;
  }

  /** Only `startAdminEndpoint` may call this method. */
  async start(host: string, port: number): Promise<void> {
    await listenOn(this.#http, { host, port }, this.#options.address);
    const bound = this.#http.address() as AddressInfo;
    this.#address = formatHttpAddress({ host: bound.address, port: bound.port }, this.#options.tls !== undefined);
    this.#answers.takeSample();
    this.#sampling = setInterval(() => this.#answers.takeSample(), limits.adminSampleIntervalMs).unref();
    const stop = () => void this.stop();
    this.#options.server.stopped.then(stop, stop);
  }

  /** Accepts no more requests, finishes the answers in progress, and closes every connection. You may call it twice. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    clearInterval(this.#sampling);
    const closed = new Promise((resolve) => this.#http.close(resolve));
    this.#http.closeIdleConnections();
    const lingering = setTimeout(() => this.#http.closeAllConnections(), transportLimits.closeLingerMs);
    await closed;
    clearTimeout(lingering);
  }
}

/** These limits keep slow clients from occupying connections for long. */
function httpOptions(): ServerOptions {
  return {
    maxHeaderSize: limits.adminHeaderBytesMax,
    handshakeTimeout: limits.adminRequestTimeoutMs,
    headersTimeout: limits.adminRequestTimeoutMs,
    requestTimeout: limits.adminRequestTimeoutMs,
    keepAliveTimeout: limits.adminKeepAliveMs,
    connectionsCheckingInterval: 1_000,
  };
}
