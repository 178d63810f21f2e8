import type { IncomingMessage, ServerResponse } from "node:http";
import { namesThisMachine } from "./address.ts";
import type { AdminAnswers } from "./admin-answers.ts";
import type { ErrorAnswer } from "./answers.ts";
import { adminPage } from "./generated/page.ts";
import { limits } from "./limits.ts";
import { type RequestTarget, readTarget } from "./request-target.ts";
import { readSessionsQuestion } from "./session-page.ts";
import type { Token } from "./token.ts";

/** Options of `RequestHandler`. */
export interface RequestHandlerOptions {
  readonly answers: AdminAnswers;
  readonly token: Token | undefined;
  /** Whether only this machine can send requests. */
  readonly isLocal: boolean;
}

/** Refuses invalid requests and answers all others. */
export class RequestHandler {
  readonly #answers: AdminAnswers;
  readonly #token: Token | undefined;
  readonly #isLocal: boolean;
  /** The routes by path. */
  readonly #routes: Readonly<Record<string, Route>> = {
    "/": { isOpen: true, answer: () => page() },
    "/healthz": { isOpen: true, answer: () => this.#healthz() },
    "/readyz": { isOpen: true, answer: () => this.#readyz() },
    "/metrics": { isOpen: false, answer: () => this.#metrics() },
    "/api/status": { isOpen: false, answer: (parameters) => this.#status(parameters) },
    "/api/sessions": { isOpen: false, answer: (parameters, isWanted) => this.#sessions(parameters, isWanted) },
  };

  constructor({ answers, token, isLocal }: RequestHandlerOptions) {
    this.#answers = answers;
    this.#token = token;
    this.#isLocal = isLocal;
  }

  /** Answers a request, or ends it after a time limit. Never rejects. */
  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const late = setTimeout(() => response.destroy(), limits.adminAnswerTimeoutMs);
    response.once("close", () => clearTimeout(late));
    const isWanted = () => !response.destroyed;
    const answer = await this.#answer(request, isWanted).catch((error: unknown) =>
      refusal(500, `the endpoint could not create the answer: ${messageOf(error)}`),
    );
    if (answer !== undefined && isWanted()) send(response, answer, request.method === "HEAD");
  }

  async #answer(request: IncomingMessage, isWanted: () => boolean): Promise<Answer | undefined> {
    const { method = "", url = "", headers } = request;
    const target = readTarget(method, url, headers.host);
    if (target === undefined) return refusal(400, "ask for a path, such as /healthz");
    if (target.path === "*") return { status: 200, contentType: "text/plain", body: "", headers: METHODS };
    const problem = this.#problem(request, target);
    if (problem !== undefined) return problem;
    const { path, parameters } = target;
    const route = Object.hasOwn(this.#routes, path) ? this.#routes[path] : undefined;
    if (route === undefined)
      return refusal(404, `there is nothing here; look at ${Object.keys(this.#routes).join(", ")}`);
    if (!route.isOpen && this.#token?.isIn(headers.authorization) === false) {
      const what = headers.authorization === undefined ? "a token is needed" : "this is not the token";
      return {
        ...refusal(401, `${what}: send it in a header, Authorization: Bearer TOKEN`),
        headers: { "WWW-Authenticate": 'Bearer realm="hawser"' },
      };
    }
    return route.answer(parameters, isWanted);
  }

  /** The problem with a request, independent of its path; `undefined` if there is none. */
  #problem({ method, headers, headersDistinct }: IncomingMessage, { host }: RequestTarget): Answer | undefined {
    if (method !== "GET" && method !== "HEAD") {
      return { ...refusal(405, `${method} is not supported here, use GET or HEAD`), headers: METHODS };
    }
    if (headers["transfer-encoding"] !== undefined || (headers["content-length"] ?? "0") !== "0") {
      return { ...refusal(400, "a request must not have a body"), headers: { Connection: "close" } };
    }
    if ((headersDistinct["host"]?.length ?? 0) > 1) return refusal(400, "the request has more than one header Host");
    if (this.#isLocal && !namesThisMachine(host)) {
      return refusal(421, "the header Host, or the URL, does not name this machine: ask localhost or 127.0.0.1");
    }
    return undefined;
  }

  /**
   * A start that hangs is unhealthy, because a restart may help. A member that has started is not: without a snapshot from
   * the others it could not start again.
   */
  #healthz(): Answer {
    const health = this.#answers.health();
    return json(health.phase === "starting" && health.loading?.isStalled === true ? 503 : 200, health);
  }

  #readyz(): Answer {
    const readiness = this.#answers.readiness();
    return json(readiness.ready ? 200 : 503, readiness);
  }

  #metrics(): Answer {
    const metrics = this.#answers.metrics();
    if (metrics === undefined) {
      const cure = "const telemetry = prometheus(), of hawser/prometheus, for startServer and startAdminEndpoint both";
      return refusal(404, `the endpoint was started without a telemetry: ${cure}`);
    }
    return { status: 200, contentType: metrics.contentType, body: metrics.text };
  }

  #status(parameters: URLSearchParams): Answer {
    const after = parameters.get("after") ?? "0";
    if (!/^\d{1,15}$/.test(after)) return refusal(400, "after must be the number of a sample, or 0");
    return json(200, this.#answers.status(Number(after)));
  }

  async #sessions(parameters: URLSearchParams, isWanted: () => boolean): Promise<Answer | undefined> {
    const question = readSessionsQuestion(parameters);
    if (typeof question === "string") return refusal(400, question);
    const found = await this.#answers.sessions(question, isWanted);
    if (found !== "busy") return found && json(200, found);
    return { ...refusal(503, "too many searches are under way: try again later"), headers: { "Retry-After": "2" } };
  }
}

interface Route {
  /** Whether the route needs no token, because its answer contains nothing secret. */
  readonly isOpen: boolean;
  answer(parameters: URLSearchParams, isWanted: () => boolean): Answer | undefined | Promise<Answer | undefined>;
}

interface Answer {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

function send(response: ServerResponse, { status, contentType, body, headers }: Answer, isHead: boolean): void {
  const bytes = Buffer.from(body);
  response.writeHead(status, {
    ...HEADERS,
    "Content-Type": contentType,
    "Content-Length": bytes.length,
    ...headers,
  });
  response.end(isHead ? undefined : bytes);
}

function page(): Answer {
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

function json(status: number, value: unknown): Answer {
  return { status, contentType: "application/json; charset=utf-8", body: `${JSON.stringify(value)}\n` };
}

function refusal(status: number, error: string): Answer {
  return json(status, { error } satisfies ErrorAnswer);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

const METHODS: Readonly<Record<string, string>> = { Allow: "GET, HEAD" };

/**
 * The page may not load anything from other servers, may not be shown in a frame, and may not contain a base or form
 * that leads to another server.
 */
const POLICY: readonly string[] = [
  "default-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
];

/**
 * The headers of every answer. They prevent browsers from storing it, from guessing its type, and from using it in a
 * page of another origin.
 */
const HEADERS: Readonly<Record<string, string>> = {
  "Cache-Control": "no-store",
  "Content-Security-Policy": POLICY.join("; "),
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
};
