import type { IncomingMessage } from "node:http";
import type { Incoming, Reply } from "../exchange.ts";

/** The method about which a browser's CORS preflight request asks; `undefined` for other requests. */
export function preflightMethod({ method, headers }: Pick<IncomingMessage, "method" | "headers">): string | undefined {
  return method === "OPTIONS" && headers.origin !== undefined ? headers["access-control-request-method"] : undefined;
}

/** Answers a preflight request from an admitted origin; `undefined` for other requests. */
export function preflightReply(incoming: Incoming): Reply | undefined {
  const [method, { headers }] = [preflightMethod(incoming), incoming];
  if (method === undefined) return undefined;
  const allowed = {
    "access-control-allow-methods": [...new Set(["GET", "POST", method])].join(", "),
    // Pages add headers of their own, as for traces or for the program's `user`.
    "access-control-allow-headers": headers["access-control-request-headers"] ?? "",
    "access-control-max-age": "600",
  };
  return { status: 204, headers: allowed };
}

/** Adds the headers of every reply. `origin`: that of the caller's page, if it was admitted. */
export function withCommonHeaders(reply: Reply, origin: string | undefined): Reply {
  const forPage = origin === undefined ? undefined : headersForPage(origin);
  // Spreads would give each object a shape of its own.
  return { status: reply.status, headers: Object.assign({}, COMMON, forPage, reply.headers), body: reply.body };
}

/** The headers with which a page of an admitted origin can read an answer. */
export function headersForPage(origin: string): Readonly<Record<string, string>> {
  return { "access-control-allow-origin": origin, ...FOR_PAGES };
}

/** An answer is private to one caller, and must never be rendered as a page. */
const COMMON = { "cache-control": "no-store, no-transform", "x-content-type-options": "nosniff" } as const;

const FOR_PAGES = {
  vary: "origin",
  "access-control-allow-credentials": "true",
  "access-control-expose-headers":
    "idempotent-replayed, newer-version, retry-after, work-id, work-key, work-part-keys, work-attempt, work-receipt, work-timeout-ms",
} as const;
