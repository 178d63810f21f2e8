import { type IncomingMessage, type ServerResponse, STATUS_CODES } from "node:http";
import type { ClientCodec } from "../../client/codec.ts";
import type { ServiceCalls } from "../../client/service-client.ts";
import { accountKey } from "../../protocol/server/client-accounts.ts";
import { InvalidArgumentError, isRequestError, isSessionError } from "../../protocol/shared/errors.ts";
import { addressOf } from "../../security/access/visitor.ts";
import type { Server } from "../../server/server.ts";
import { inNextTurn } from "../../shared/shell/next-turn.ts";
import { abortControllerIn, inOrigin } from "../../shared/shell/origins.ts";
import { loggedError } from "../../shared/telemetry/logged-errors.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import { heapShareBytes } from "../../transport/network/peer-heap.ts";
import type { AdmittedSender } from "../http/calls/route-calls.ts";
import { incomingOfNode } from "../http/connections/node-exchange.ts";
import type { Incoming } from "../http/exchange.ts";
import type { HttpApi } from "../http/http-api.ts";
import { limits } from "../http/limits.ts";
import {
  callerLeft,
  migrating,
  overloaded,
  Problem,
  problemOf,
  stopping,
  storageFull,
  wasPostponed,
} from "../http/problem.ts";
import { headersForPage } from "../http/requests/cross-origin.ts";
import { RequestLifetime } from "../http/requests/request-lifetime.ts";
import type { ObservedRequest, RequestObserver } from "../http/requests/request-observer.ts";
import { senderCalls } from "./api-sender.ts";
import type { AppClients } from "./app-clients.ts";
import { offerCaller } from "./as-caller.ts";
import { problemOfCallerError } from "./caller-errors.ts";
import { makeForwardable, requestOf, sendResponse } from "./node-messages.ts";
import type { Route } from "./route-table.ts";

interface Parts {
  readonly calls: ServiceCalls<ClientCodec>;
  readonly clients: AppClients;
  readonly server: Server;
  readonly logger: Logger;
  readonly observer: RequestObserver;
}

/** The address at which a request has arrived. */
interface Front {
  /** The number of reverse proxies before this server. */
  readonly proxies: number;
  readonly api: HttpApi | undefined;
}

/** Runs the routes for the requests of Node's server, within the limits for bodies and time. */
export class RouteServer {
  readonly #parts: Parts;
  /** The requests whose route has not returned yet. */
  readonly #running = new Map<AbortController, Promise<unknown>>();
  /** The bytes of the bodies of open requests, by sender. */
  readonly #senderBytes = new Map<string, number>();
  #totalBytes = 0;
  #isDraining = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Answers a request of HTTP/1.1. */
  async serve(
    route: Route,
    message: IncomingMessage,
    response: ServerResponse,
    { proxies, api }: Front,
  ): Promise<void> {
    const { calls, clients, server, observer } = this.#parts;
    const incoming = incomingOfNode(message, response);
    const address = addressOf(incoming.headers, incoming.peer?.address, proxies);
    const sender = accountKey({ address, publicKey: undefined });
    const routeOrigin = { failed: (error: unknown) => this.#logFailure(route, error, LEFT_BEHIND) };
    const abort = abortControllerIn(routeOrigin);
    const { signal } = abort;
    incoming.whenGone(() => response.writableEnded || abort.abort());
    const observed = observer.begin(incoming, route.pattern, route.isPrefix ? `${route.path}*` : route.path);
    observed.address = address;
    let failure: Problem | undefined;
    let heldBytes = 0;
    const sending = new RequestLifetime();
    const admit = () => admitSender(api, route, incoming, observed);
    try {
      // The check comes first, so that the server holds no body of a sender whom it refuses.
      const admitted = route.access === "public" ? undefined : await admit();
      const body = await bodyOf(incoming, (byteLength) => {
        this.#reserve(sender, byteLength);
        heldBytes += byteLength;
      });
      await admitted?.confirm(body.length);
      if (this.#isDraining) throw stopping();
      // A route may run on after its caller has left, so its connection does not bound it.
      if (this.#running.size >= heapShareBytes() / RUNNING_ROUTE_BYTES) throw overloaded("too many routes are running");
      const { origin } = incoming.headers;
      if (admitted !== undefined && origin !== undefined) response.setHeaders(new Headers(headersForPage(origin)));
      const request = requestOf(incoming, body, proxies, signal);
      makeForwardable(request, incoming, body);
      requests.set(response, request);
      offerCaller(request, calls, () => senderCalls(admitted ? Promise.resolve(admitted) : admit(), calls.codec));
      const run = () => inOrigin(routeOrigin, () => route.answer(request, clients.addClient({ address })));
      const running = observed.span?.activate?.(run) ?? run();
      const answer = await this.#inTime(route, running, abort);
      // A download ends by itself, and must not fail because a token of a few minutes expires in its middle.
      if (admitted && !answer.headers.has("content-length")) abortAtLostAccess(admitted, sending, abort);
      // Reading the body runs more of the route's code.
      await inOrigin(routeOrigin, () => sendResponse(answer, response, signal));
      // Nobody reads the body of an answer to HEAD. A router such as Hono drops it, and its source would run for ever.
      if (incoming.method === "HEAD") abort.abort();
    } catch (error) {
      const isAbort = signal.aborted && (error === signal.reason || Object(error).cause === signal.reason);
      // The API has counted and logged its refusal, which the caller gets unless a part of the answer is on its way.
      const refusal = response.headersSent ? undefined : problemOfCallerError(error);
      if (!isAbort && refusal === undefined && !(error instanceof Problem)) this.#logFailure(route, error);
      abort.abort();
      // The status is sent already, so only a broken connection can tell the caller that the answer is incomplete.
      if (response.headersSent) response.destroy();
      else {
        failure = isAbort && !(error instanceof Problem) ? callerLeft() : (refusal ?? problemFor(error, server));
        sendProblem(failure, response);
      }
    } finally {
      sending.end();
      observer.end(observed, failure?.reply ?? { status: response.statusCode, headers: {} });
      this.#count(sender, -heldBytes);
    }
  }

  /** Refuses new requests, and resolves when all routes have returned. The listener waits for the bodies of their answers. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    await Promise.allSettled(this.#running.values());
  }

  /** Fires the signals of the routes that still run, and answers their requests. */
  abort(): void {
    this.#isDraining = true;
    const problem = new Problem(503, "ERR_CLOSED", "the server has stopped before the route answered", UNKNOWN);
    for (const abort of this.#running.keys()) abort.abort(problem);
  }

  /** Rejects with a `Problem` at the time limit, and at `abort`. A route whose caller has left still counts as running. */
  async #inTime(route: Route, answer: Promise<Response>, abort: AbortController): Promise<Response> {
    const deadline = new AbortController();
    const timer = setTimeout(() => {
      const detail = `the route has not answered within ${limits.httpRouteTimeoutMs} ms`;
      deadline.abort(new Problem(504, "ERR_TIMEOUT", detail, UNKNOWN));
    }, limits.httpRouteTimeoutMs);
    const outcome = new Promise<Response>((resolve, reject) => {
      answer.then(resolve, reject);
      deadline.signal.addEventListener("abort", () => {
        const { reason } = deadline.signal;
        this.#logFailure(route, reason);
        reject(reason);
        abort.abort(reason);
        // Nobody will read an answer that comes after the deadline, so its source must be stopped.
        answer.then((late) => late.body?.cancel()).catch(() => {});
      });
    });
    this.#running.set(deadline, outcome);
    try {
      return await outcome;
    } finally {
      clearTimeout(timer);
      this.#running.delete(deadline);
    }
  }

  #reserve(sender: string, byteLength: number): void {
    const senderBytes = (this.#senderBytes.get(sender) ?? 0) + byteLength;
    if (senderBytes > limits.httpCallerBodiesBytesMax || this.#totalBytes + byteLength > limits.httpBodiesBytesMax)
      throw overloaded("the bodies of the requests in progress take too much memory");
    this.#count(sender, byteLength);
  }

  #count(sender: string, byteLength: number): void {
    const senderBytes = (this.#senderBytes.get(sender) ?? 0) + byteLength;
    this.#totalBytes += byteLength;
    if (senderBytes === 0) this.#senderBytes.delete(sender);
    else this.#senderBytes.set(sender, senderBytes);
  }

  #logFailure({ pattern }: Route, error: unknown, message = "a route has failed"): void {
    this.#parts.logger.error({ event: "requestFailed", route: pattern, error: loggedError(error) }, message);
  }
}

/** Rejects with a `Problem` if the HTTP API would refuse the sender. */
function admitSender(
  api: HttpApi | undefined,
  { access }: Route,
  incoming: Incoming,
  observed: ObservedRequest,
): Promise<AdmittedSender> {
  if (api === undefined) throw new InvalidArgumentError("asCaller needs the HTTP API, so give the option api");
  if (access !== "public") return api.admitSender(incoming, observed);
  // Any site can make a browser send its cookies to a public route.
  const { cookie, ...headers } = incoming.headers;
  return api.admitSender({ ...incoming, headers }, observed);
}

/**
 * A streamed answer can last for ever, so it must end like a watch. The checks begin in the next turn, when an answer from
 * memory has been sent. Otherwise a route that logs its own caller out could not say so.
 */
function abortAtLostAccess(sender: AdmittedSender, sending: RequestLifetime, abort: AbortController): void {
  sending.whenOver(() => sending.refusal === undefined || abort.abort());
  inNextTurn(() => sender.keep(sending));
}

/** The body is read before its route runs, so that no route acts on a request that is too long or cut short. */
function bodyOf(incoming: Incoming, arrived: (byteLength: number) => void): Promise<Uint8Array> {
  checkLength(Number(incoming.headers["content-length"] ?? 0));
  let length = 0;
  return incoming.body((byteLength) => {
    length += byteLength;
    checkLength(length);
    arrived(byteLength);
  });
}

function checkLength(byteLength: number): void {
  if (byteLength > limits.httpBodyBytesMax)
    throw new Problem(413, "ERR_PAYLOAD_TOO_LARGE", `the body is longer than ${limits.httpBodyBytesMax} bytes`);
}

function sendProblem({ reply, json }: Problem, response: ServerResponse): void {
  // A failed attempt to send the route's own answer has left its status text.
  response.writeHead(reply.status, STATUS_CODES[reply.status], reply.headers).end(json);
}

/** The caller is unknown, so it learns only whether another attempt may help. The route may have made other calls before it failed. */
function problemFor(error: unknown, server: Server): Problem {
  if (error instanceof Problem) return error;
  // Rows or an upgrade can change the verdict on the app's claims.
  if (isSessionError(error) && error.code === "ERR_UNAUTHORIZED") {
    const detail = "the service refuses this route's calls; the server's log says why";
    return new Problem(503, "ERR_INTERNAL", detail, { ...UNKNOWN, headers: { "retry-after": "1" } });
  }
  const cause = isRequestError(error) || isSessionError(error) ? problemOfCall(error, server) : undefined;
  const isTemporary = cause !== undefined && (TEMPORARY_STATUSES.includes(cause.status) || cause.limit !== undefined);
  if (!isTemporary) return new Problem(500, "ERR_INTERNAL", "the route has failed; the server's log says why", UNKNOWN);
  const headers = { "retry-after": "1", ...cause.reply.headers };
  return new Problem(503, cause.code, "the service is not available; try again", {
    ...UNKNOWN,
    limit: cause.limit,
    headers,
  });
}

/** The leader postpones a call for several reasons, which only the member's own state tells apart. */
function problemOfCall(error: Error, server: Server): Problem {
  const problem = problemOf(error);
  if (!wasPostponed(error) || problem.outcome !== "not-applied") return problem;
  if (server.status().commitProblem === "storageFull") return storageFull(problem);
  return server.mayLockTables ? migrating() : problem;
}

/** What a running route takes of the heap, with its `Request`. */
const RUNNING_ROUTE_BYTES = 16 * 1024;
const LEFT_BEHIND = "a route has left work behind, such as a call that it has not awaited, which has failed";
const UNKNOWN = { outcome: "unknown" } as const;
const TEMPORARY_STATUSES = [429, 503, 504];
/** Keeps each `Request` as long as its response, because Node stops firing the signal of a request that it has collected. */
const requests = new WeakMap<ServerResponse, Request>();
