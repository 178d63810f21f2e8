import { METHODS } from "node:http";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { describe } from "../../shared/shell/check-options.ts";
import { requestPath } from "../../transport/network/request-path.ts";

/** One entry of the option `routes`. */
export interface Route {
  /** The key in the option, without the word for `access`. */
  readonly pattern: string;
  /** The word before the pattern. The server checks a route without one like a `users` route, and refuses it if the service has users. */
  readonly access: "public" | "users" | undefined;
  /** `undefined` if the route takes every method. */
  readonly method: string | undefined;
  /** The path without a final `*`. */
  readonly path: string;
  readonly isPrefix: boolean;
  /** Rejects unless the program's function returns a `Response`. */
  answer(request: Request, context: object): Promise<Response>;
}

/** Finds the most specific route of a request, so that the order of the routes does not matter. */
export class RouteTable {
  /** Exact paths come first, then longer prefixes. For one path, routes with a method come first. */
  readonly all: readonly Route[];

  /** Throws `InvalidArgumentError`. */
  constructor(routes: unknown) {
    const isTable =
      typeof routes === "object" && routes !== null && !(Symbol.iterator in routes) && !("fetch" in routes);
    if (!isTable)
      throw wrongOption("routes", `is ${describe(routes)}, it must have functions by path: { "public /*": app.fetch }`);
    this.all = Object.entries(routes)
      .map(([key, handler]) => routeOf(key, handler))
      .sort(
        (a, b) => Number(a.isPrefix) - Number(b.isPrefix) || b.path.length - a.path.length || breadth(a) - breadth(b),
      );
    const repeated = this.all.find(({ pattern }, at) => this.all.findIndex((other) => other.pattern === pattern) < at);
    if (repeated !== undefined) throw wrongOption("routes", `has "${repeated.pattern}" twice: keep one of them`);
  }

  /** Throws `InvalidArgumentError` unless each route says who may call it. A default could open a route, or silence a webhook. */
  requireAccess(): void {
    const pattern = this.all.find(({ access }) => access === undefined)?.pattern;
    if (pattern === undefined) return;
    const forms = `"users ${pattern}" if the HTTP API must admit the caller, or "public ${pattern}" for everybody, such as a webhook's sender`;
    throw wrongOption("routes", `has "${pattern}", which does not say who may call it: write ${forms}`);
  }

  find(method: string, target: string): Route | undefined {
    return this.#at(target).find((route) => methodsOf(route).includes(method));
  }

  /** The answer to a request for which `find` has no route. */
  miss(target: string): Response {
    const allow = [...new Set(this.#at(target).flatMap(methodsOf))].join(", ");
    return new Response(null, allow === "" ? { status: 404 } : { status: 405, headers: { allow } });
  }

  #at(target: string): readonly Route[] {
    if (!target.startsWith("/")) return [];
    const path = normalPath(target);
    return this.all.filter((route) => (route.isPrefix ? `${path}/`.startsWith(route.path) : path === route.path));
  }
}

function routeOf(key: string, handler: unknown): Route {
  const access = (["public", "users"] as const).find((word) => key.startsWith(`${word} `));
  const pattern = access === undefined ? key : key.slice(access.length + 1);
  const [, method, path, star] = /^(?:(\S+) )?(\/[^\s*?#{}]*)((?<=\/)\*)?$/.exec(pattern) ?? [];
  if (path === undefined || path.includes("/:") || (method !== undefined && !REQUEST_METHODS.includes(method))) {
    const forms =
      '"public /path", "users POST /path" or "users /prefix/*". For parameters, give a prefix to a router such as Hono';
    throw wrongOption("routes", `has ${describe(key)}, a route is written like ${forms}`);
  }
  if (path !== normalPath(path))
    throw wrongOption("routes", `has ${describe(pattern)}, write its path as URLs do: ${normalPath(path)}`);
  if (typeof handler !== "function")
    throw wrongOption("routes", `has ${describe(handler)} for ${describe(pattern)}, it must be a function`);
  const answer: Route["answer"] = async (request, context) => {
    const response = await handler(request, context);
    // The package undici has a class `Response` of its own.
    if (response?.[Symbol.toStringTag] === "Response") return response;
    throw new TypeError(`the route ${pattern} has returned a value of type ${typeof response}, not a Response`);
  };
  return { pattern, access, method, path, isPrefix: star !== undefined, answer };
}

/** Resolves `..` as the URL of a `Request` does, so that a route never sees a path outside its pattern. */
function normalPath(target: string): string {
  const path = requestPath(new URL(`http://host${target}`).pathname);
  return path.replace(/%[\da-f]{2}/gi, (escaped) => escaped.toUpperCase());
}

function methodsOf({ method }: Route): readonly string[] {
  if (method === undefined) return REQUEST_METHODS;
  return method === "GET" ? ["GET", "HEAD"] : [method];
}

function breadth(route: Route): number {
  return methodsOf(route).length;
}

/** The Fetch standard forbids the other methods in a `Request`. */
const REQUEST_METHODS = METHODS.filter((method) => method !== "CONNECT" && method !== "TRACE");
