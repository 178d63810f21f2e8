import type { Incoming, Reply } from "../exchange.ts";

/** Answers a browser's CORS preflight request from an admitted origin; `undefined` for other requests. */
export function preflightReply({ method, headers }: Incoming): Reply | undefined {
  if (method !== "OPTIONS" || headers.origin === undefined || !("access-control-request-method" in headers))
    return undefined;
  const allowed = {
    "access-control-allow-methods": "GET, POST",
    // Pages add headers of their own, as for traces or for the program's `user`.
    "access-control-allow-headers": headers["access-control-request-headers"] ?? "",
    "access-control-max-age": "600",
  };
  return { status: 204, headers: allowed };
}

/** Adds the headers of every reply. `origin`: that of the caller's page, if it was admitted. */
export function withCommonHeaders(reply: Reply, origin: string | undefined): Reply {
  const forPage = origin === undefined ? undefined : { "access-control-allow-origin": origin, ...FOR_PAGES };
  // Spreads would give each object a shape of its own.
  return { status: reply.status, headers: Object.assign({}, COMMON, forPage, reply.headers), body: reply.body };
}

/** An answer is private to one caller, and must never be rendered as a page. */
const COMMON = { "cache-control": "no-store, no-transform", "x-content-type-options": "nosniff" } as const;

const FOR_PAGES = {
  vary: "origin",
  "access-control-allow-credentials": "true",
  "access-control-expose-headers":
    "idempotent-replayed, newer-version, retry-after, work-id, work-key, work-part-keys, work-attempt, work-receipt, work-timeout-ms",
} as const;
