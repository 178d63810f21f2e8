import type { IncomingMessage, ServerResponse } from "node:http";
import { assertProtected } from "../../security/access/exposure.ts";
import { checkKeys, text } from "../../shared/shell/check-options.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import type { AdmittedSender } from "./calls/route-calls.ts";
import { exchangeByFetch } from "./connections/fetch-exchange.ts";
import { HttpListener, type ListenOptions } from "./connections/listener.ts";
import { incomingOfNode } from "./connections/node-exchange.ts";
import { sendToNode } from "./connections/node-reply.ts";
import type { Incoming, Peer } from "./exchange.ts";
import { limits } from "./limits.ts";
import { type CheckedHttpApiOptions, checkHttpApiOptions, type HttpApiOptions } from "./options.ts";
import type { ObservedRequest } from "./requests/request-observer.ts";
import { Responder } from "./responder.ts";

/**
 * Serves a service as an HTTP API, from its schema alone. `runService` does this by its option `api`; call this
 * function to mount the API in your own server.
 *
 * On a cluster every member needs it, and passes commands on to the leader. Throws `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * const http = httpApi({ server, api });
 * await http.listen({ address: "http://127.0.0.1:8080" });
 * ```
 */
export function httpApi(options: HttpApiOptions): HttpApi {
  return new HttpApi(checkHttpApiOptions(options));
}

/** The HTTP API of one member. It stops by itself when its server has stopped. */
export class HttpApi implements AsyncDisposable {
  readonly #options: CheckedHttpApiOptions;
  readonly #responder: Responder;
  readonly #listeners: HttpListener[] = [];
  #stopping: Promise<void> | undefined;

  /** Use `httpApi` instead of this constructor. */
  constructor(options: CheckedHttpApiOptions) {
    this.#options = options;
    this.#responder = new Responder(options, options.server.openGateway(options.user !== undefined));
    const stop = () => void this.stop();
    options.server.stopped.then(stop, stop);
  }

  /**
   * Answers a standard `Request`, and never rejects. `peer` is the other end of the connection. Without it an API that has no
   * users refuses every request, because it cannot tell whether the caller is on this machine.
   */
  readonly fetch = (request: Request, peer?: Peer): Promise<Response> =>
    exchangeByFetch(request, peer, (incoming) => this.#responder.answer(incoming));

  /**
   * Answers a request of Node's server, and never rejects. It is a middleware of Express too: if `next` is given, requests
   * for other paths are passed to `next`. No earlier middleware may read the body.
   */
  readonly handle = async (request: IncomingMessage, response: ServerResponse, next?: () => unknown): Promise<void> => {
    if (next !== undefined && !this.#responder.routes.owns(request.url ?? "")) await next();
    else return sendToNode(await this.#responder.answer(incomingOfNode(request, response)), response);
  };

  /** @internal Whether a path belongs to the API. */
  readonly owns = (path: string): boolean => this.#responder.routes.owns(path);

  /** @internal Checks the sender of a request for one of the program's routes. Rejects with a `Problem`. */
  admitSender(incoming: Incoming, request: ObservedRequest): Promise<AdmittedSender> {
    return this.#responder.admitSender(incoming, request);
  }

  /** @internal Whether the API has a session with the leader, or gets one within the time of a probe. */
  readonly isLinked = (): Promise<boolean> => this.#responder.isLinked();

  /**
   * Starts an HTTP server for the API. Resolves with the address, which has the actual port. Rejects with
   * `ListenError`, or with `InvalidArgumentError` if an option is wrong or other machines could call without users or
   * without TLS.
   */
  async listen(options: ListenOptions): Promise<string> {
    checkKeys(options, ["address", "tls"], "the options of listen");
    const listener = new HttpListener({ ...options, address: text("address", options.address) }, this.handle);
    await listener.listen((reach) => assertProtected(reach, this.#options));
    this.#listeners.push(listener);
    // A stop that began while this listener was starting may have missed it.
    if (this.#stopping !== undefined) await listener.stop();
    return listener.address;
  }

  /**
   * Ends watches and polls, lets the other requests finish, and answers later ones with the status 503. Call it before the
   * server's `stop`, so that no command is cut off. You may call it twice.
   */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    await withTimeout(this.#responder.drain(), limits.httpStopTimeoutMs);
    await this.#responder.close();
    await Promise.all(this.#listeners.map((listener) => listener.stop()));
  }
}
