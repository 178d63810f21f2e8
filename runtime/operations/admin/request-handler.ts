import type { IncomingMessage, ServerResponse } from "node:http";
import { messageOf } from "../../protocol/shared/errors.ts";
import { isForwarded } from "../../security/access/exposure.ts";
import { namesThisMachine } from "../../security/access/local.ts";
import type { AdminAnswers } from "./admin-answers.ts";
import { type Answer, json, POLICY, refusal, send } from "./http-answer.ts";
import { limits } from "./limits.ts";
import type { OperatorRoute } from "./operations.ts";
import type { Probes } from "./probes.ts";
import { readSessionsQuestion } from "./session-page.ts";
import type { Token } from "./token.ts";

/** Options of `RequestHandler`. */
export interface RequestHandlerOptions {
  readonly answers: AdminAnswers;
  readonly probes: Probes;
  readonly token: Token | undefined;
  readonly operatorRoutes: Readonly<Record<string, OperatorRoute>>;
  readonly operatorToken: Token | undefined;
  /** Whether only this machine can send requests. */
  readonly isLocal: boolean;
  /** Whether the service admits callers without a key or a token. */
  readonly admitsAnonymous: () => boolean;
}

/** Refuses invalid requests and answers all others. */
export class RequestHandler {
  readonly #answers: AdminAnswers;
  readonly #probes: Probes;
  readonly #token: Token | undefined;
  readonly #operatorRoutes: ReadonlyMap<string, OperatorRoute>;
  readonly #operatorToken: Token | undefined;
  readonly #isLocal: boolean;
  readonly #admitsAnonymous: () => boolean;
  /** The routes by path. */
  readonly #routes: Readonly<Record<string, Route>> = {
    "/": { isOpen: true, answer: () => page() },
    "/healthz": { isOpen: true, answer: () => this.#probes.healthz() },
    "/readyz": { isOpen: true, answer: () => this.#probes.readyz() },
    "/metrics": { isOpen: false, answer: () => this.#metrics() },
    "/api/status": { isOpen: false, answer: (parameters) => this.#status(parameters) },
    "/api/sessions": { isOpen: false, answer: (parameters, isWanted) => this.#sessions(parameters, isWanted) },
  };

  constructor({
    answers,
    probes,
    token,
    operatorRoutes,
    operatorToken,
    isLocal,
    admitsAnonymous,
  }: RequestHandlerOptions) {
    this.#answers = answers;
    this.#probes = probes;
    this.#token = token;
    this.#operatorRoutes = new Map(Object.entries(operatorRoutes));
    this.#operatorToken = operatorToken;
    this.#isLocal = isLocal;
    this.#admitsAnonymous = admitsAnonymous;
  }

  /** Answers a request, or ends it after a time limit. Never rejects. */
  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const late = setTimeout(() => response.destroy(), limits.adminAnswerTimeoutMs);
    response.once("close", () => clearTimeout(late));
    const answer = await this.#answer(request, response, () => clearTimeout(late)).catch((error: unknown) =>
      refusal(500, `the endpoint could not create the answer: ${messageOf(error)}`),
    );
    if (answer !== undefined && !response.destroyed) send(response, answer, request.method === "HEAD");
  }

  /** `takeTime` lifts the time limit. */
  async #answer(request: IncomingMessage, response: ServerResponse, takeTime: () => void): Promise<Answer | undefined> {
    const { method = "", url = "", headers } = request;
    const target = readTarget(method, url, headers.host);
    if (target === undefined) return refusal(400, "ask for a path, such as /healthz");
    if (target.path === "*") return { status: 200, contentType: "text/plain", body: "", headers: METHODS };
    const { path, parameters } = target;
    const operation = this.#operatorRoutes.get(path);
    const problem = this.#problem(request, target, operation);
    if (problem !== undefined) return problem;
    if (operation !== undefined) {
      if (this.#operatorToken === undefined) return refusal(403, CLOSED);
      if (!this.#operatorToken.isIn(headers.authorization)) return unauthorized("operator's token", request);
      takeTime();
      return operation.answer(parameters, response);
    }
    const route = Object.hasOwn(this.#routes, path) ? this.#routes[path] : undefined;
    if (route === undefined)
      return refusal(404, `there is nothing here; look at ${Object.keys(this.#routes).join(", ")}`);
    // `hawser status` works with the token that the other commands need.
    const isOperator = path === "/api/status" && this.#operatorToken?.isIn(headers.authorization) === true;
    if (!route.isOpen && !isOperator) {
      if (this.#token?.isIn(headers.authorization) === false) return unauthorized("token", request);
      const need = this.#token === undefined ? this.#needOfToken(request) : undefined;
      if (need !== undefined) return refusal(403, `${need}, and the endpoint has no token: ${SET_TOKEN}`);
    }
    return route.answer(parameters, () => !response.destroyed);
  }

  /** Why an endpoint without a token must not show its data to the sender of a request; `undefined` if it may. */
  #needOfToken({ headers, httpVersion }: IncomingMessage): string | undefined {
    if (!this.#admitsAnonymous()) return "the service has users or listed keys";
    // nginx adds no headers by default, but it forwards in HTTP/1.0.
    return isForwarded(headers) || httpVersion === "1.0" ? "the request comes through a proxy" : undefined;
  }

  /** The problem with a request for this route, or for one that only reads; `undefined` if there is none. */
  #problem(
    { method = "", headers, headersDistinct }: IncomingMessage,
    { host }: RequestTarget,
    operation: OperatorRoute | undefined,
  ): Answer | undefined {
    const methods = operation === undefined ? READING : [operation.method];
    if (!methods.includes(method)) {
      const headers = { Allow: methods.join(", ") };
      return { ...refusal(405, `${method} is not supported here, use ${methods.join(" or ")}`), headers };
    }
    const hasBody = headers["transfer-encoding"] !== undefined || (headers["content-length"] ?? "0") !== "0";
    if (hasBody && !operation?.hasBody) {
      return { ...refusal(400, "a request must not have a body"), headers: { Connection: "close" } };
    }
    if ((headersDistinct["host"]?.length ?? 0) > 1) return refusal(400, "the request has more than one header Host");
    // HAProxy's checks have no `Host`, and are let through: the rule guards against foreign pages, and browsers always send
    // `Host`.
    if (this.#isLocal && host !== undefined && !namesThisMachine(host)) {
      return refusal(421, "the header Host, or the URL, does not name this machine: ask localhost or 127.0.0.1");
    }
    return undefined;
  }

  #metrics(): Answer {
    const metrics = this.#answers.metrics();
    if (metrics === undefined) {
      const cure = "const telemetry = prometheus(), of hawser/prometheus, for startServer and startAdminEndpoint both";
      return refusal(404, `the endpoint was started without a telemetry: ${cure}`);
    }
    return { status: 200, contentType: metrics.contentType, body: metrics.text };
  }

  async #status(parameters: URLSearchParams): Promise<Answer> {
    const after = parameters.get("after") ?? "0";
    if (!/^\d{1,15}$/.test(after)) return refusal(400, "after must be the number of a sample, or 0");
    return json(200, this.#answers.status(Number(after), await this.#probes.readiness()));
  }

  async #sessions(parameters: URLSearchParams, isWanted: () => boolean): Promise<Answer | undefined> {
    const question = readSessionsQuestion(parameters);
    if (typeof question === "string") return refusal(400, question);
    const found = await this.#answers.sessions(question, isWanted);
    if (found !== "busy") return found && json(200, found);
    return { ...refusal(503, "too many searches are in progress: try again later"), headers: { "Retry-After": "2" } };
  }
}

interface Route {
  /** Whether the route needs no token, because its answer contains nothing secret. */
  readonly isOpen: boolean;
  answer(parameters: URLSearchParams, isWanted: () => boolean): Answer | undefined | Promise<Answer | undefined>;
}

/** Loaded on demand, because the page takes a third of a MiB of the heap, and most members are never asked for it. */
async function page(): Promise<Answer> {
  const { adminPage } = await import("./generated/page.ts");
  const { html, scriptHash, styleHash } = adminPage;
  const policy = [
    ...POLICY,
    `script-src '${scriptHash}'`,
    `style-src '${styleHash}'`,
    "connect-src 'self'",
    "img-src data:",
    "require-trusted-types-for 'script'",
  ];
  const headers = { "Content-Security-Policy": policy.join("; ") };
  return { status: 200, contentType: "text/html; charset=utf-8", body: html, headers };
}

function unauthorized(name: "token" | "operator's token", { headers }: IncomingMessage): Answer {
  const needed = name === "token" ? "a token is needed" : `the ${name} is needed`;
  const what = headers.authorization === undefined ? needed : `this is not the ${name}`;
  return {
    ...refusal(401, `${what}: send it in a header, Authorization: Bearer TOKEN`),
    headers: { "WWW-Authenticate": 'Bearer realm="hawser"' },
  };
}

/** The target of a request. */
interface RequestTarget {
  /** The host to which the request is addressed, with the port; `undefined` if the request does not name one. */
  readonly host: string | undefined;
  /** The requested path. `*` stands for the server as a whole. */
  readonly path: string;
  readonly parameters: URLSearchParams;
}

/**
 * Parses the target of a request. It is either a path or a whole URL, which proxies send. The URL's host then replaces
 * the header `Host` (RFC 9112, 3.2). Returns `undefined` for anything else.
 */
function readTarget(method: string, target: string, hostHeader: string | undefined): RequestTarget | undefined {
  if (target.startsWith("/")) return { host: hostHeader, ...split(target) };
  const isOptions = method === "OPTIONS";
  if (target === "*" && isOptions) return { host: hostHeader, ...split(target) };
  const [, host, rest = ""] = /^https?:\/\/([^/?#@]+)([/?].*)?$/i.exec(target) ?? [];
  if (host === undefined) return undefined;
  if (rest.startsWith("/")) return { host, ...split(rest) };
  return { host, ...split((rest === "" && isOptions ? "*" : "/") + rest) };
}

function split(target: string): Pick<RequestTarget, "path" | "parameters"> {
  const [path = "", ...rest] = target.split("?");
  return { path, parameters: new URLSearchParams(rest.join("?")) };
}

const SET_TOKEN = "set HAWSER_ADMIN_TOKEN, or the option token of startAdminEndpoint";
const CLOSED =
  "the paths for operators are disabled, because the server has no operatorToken: start it with HAWSER_OPERATOR_TOKEN";
const READING: readonly string[] = ["GET", "HEAD"];
const METHODS: Readonly<Record<string, string>> = { Allow: "GET, HEAD" };
