import { STATUS_CODES } from "node:http";
import { bugDetail } from "../../protocol/shared/bug-detail.ts";
import { isRequestError, isSessionError, type Outcome, type RequestError } from "../../protocol/shared/errors.ts";
import { STORAGE_FULL } from "../../protocol/shared/storage-full.ts";
import { warn } from "../../shared/shell/call-safely.ts";
import { stackWithCauses } from "../../shared/telemetry/logged-errors.ts";
import { offHeap, type Reply } from "./exchange.ts";

/** The codes of errors that only the HTTP API has, and those of clients that it passes on. */
export type ProblemCode =
  | RequestError["code"]
  | "ERR_BAD_REQUEST"
  | "ERR_INTERNAL"
  | "ERR_MEDIA_TYPE"
  | "ERR_MIGRATING"
  | "ERR_NO_LEADER"
  | "ERR_NO_ROUTE"
  | "ERR_OTHER_MEMBER"
  | "ERR_REFUSED"
  | "ERR_UNAUTHORIZED"
  | "ERR_VERSION_TOO_NEW"
  | "ERR_VERSION_TOO_OLD";

interface ProblemDetails {
  /** Default: `not-applied`. */
  readonly outcome?: Outcome;
  /** The path of the field that is wrong. */
  readonly field?: string | undefined;
  /** The limit that a full service has reached. */
  readonly limit?: string | undefined;
  /** The JSON of the message with which the service has refused. */
  readonly refusal?: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** A request that has no result. Its reply has problem details (RFC 9457). */
export class Problem extends Error {
  readonly #status: number;
  readonly #code: ProblemCode;
  readonly #details: ProblemDetails;

  constructor(status: number, code: ProblemCode, detail: string, details: ProblemDetails = {}) {
    super(detail);
    this.#status = status;
    this.#code = code;
    this.#details = details;
  }

  get status(): number {
    return this.#status;
  }

  get code(): ProblemCode {
    return this.#code;
  }

  get outcome(): Outcome {
    return this.#details.outcome ?? "not-applied";
  }

  get limit(): string | undefined {
    return this.#details.limit;
  }

  /** The time that the header `Retry-After` names. */
  get retryAfterMs(): number | undefined {
    const seconds = this.#details.headers?.["retry-after"];
    return seconds === undefined ? undefined : 1_000 * Number(seconds);
  }

  /** A copy in which these details replace its own. */
  with(details: ProblemDetails): Problem {
    return new Problem(this.#status, this.#code, this.message, { ...this.#details, ...details });
  }

  get json(): string {
    const { field, limit, refusal } = this.#details;
    const { status, code, outcome } = this;
    const detail = this.message.toWellFormed();
    const text = JSON.stringify({ title: STATUS_CODES[status], status, detail, code, outcome, field, limit });
    // The codec's own text is kept, because `JSON.stringify` would lose the sign of -0.
    return refusal === undefined ? text : `${text.slice(0, -1)},"refusal":${refusal}}`;
  }

  get reply(): Reply {
    const headers = { "content-type": "application/problem+json", ...this.#details.headers };
    return { status: this.#status, headers, body: offHeap(this.json) };
  }
}

export function overloaded(detail: string, waitMs = 0, code: ProblemCode = "ERR_OVERLOADED"): Problem {
  return new Problem(429, code, detail, { headers: retryAfter(waitMs) });
}

export function callerLeft(): Problem {
  return new Problem(400, "ERR_BAD_REQUEST", "the caller has left");
}

export function missingToken(): Problem {
  const headers = { "www-authenticate": "Bearer" };
  return new Problem(401, "ERR_UNAUTHORIZED", "the request needs the header Authorization: Bearer TOKEN", { headers });
}

export function invalidToken(detail = "the token has expired or changed"): Problem {
  const headers = { "www-authenticate": 'Bearer error="invalid_token"' };
  return new Problem(401, "ERR_UNAUTHORIZED", detail, { headers });
}

export function noLeader(detail = "this member reaches no leader; try again, or ask another member"): Problem {
  return new Problem(503, "ERR_NO_LEADER", detail, { headers: retryAfter(0) });
}

/** Gives the real cause of a wait that a full store has made fail. The status and the code stay, because callers retry by them. */
export function storageFull({ status, code }: Problem): Problem {
  const detail = `${STORAGE_FULL}; try again later`;
  return new Problem(status, code, detail, { limit: "storage", headers: retryAfter(0) });
}

export function unknownVersion(): Problem {
  return noLeader("this member does not know yet which version is active; try again, or ask another member");
}

export function tooOld(detail: string): Problem {
  return new Problem(410, "ERR_VERSION_TOO_OLD", detail);
}

export function tooNew(detail: string, field?: string): Problem {
  return new Problem(400, "ERR_VERSION_TOO_NEW", detail, { field });
}

export function versionChanged(): Problem {
  return migrating("the service has changed its version meanwhile; try again");
}

export function migrating(detail = "the service's tables are being migrated: try again later"): Problem {
  return new Problem(503, "ERR_MIGRATING", detail, { headers: retryAfter(0) });
}

/** Whether a call has timed out because the leader kept telling the client to wait. */
export function wasPostponed(error: unknown): boolean {
  return isRequestError(error) && error.wasPostponed === true;
}

export function stopping(): Problem {
  const headers = { ...retryAfter(0), connection: "close" };
  return new Problem(503, "ERR_CLOSED", "this member is stopping; try again, or ask another member", { headers });
}

/** Translates any failure into a `Problem`, and logs unexpected ones. */
export function problemOf(error: unknown): Problem {
  const problem = problemOfCall(error);
  if (problem !== undefined) return problem;
  warn(`the HTTP API has failed: ${stackWithCauses(error)}`);
  return new Problem(500, "ERR_INTERNAL", "the server has failed; its log says why", { outcome: "unknown" });
}

/** Translates the failure of a call to the cluster. Returns `undefined` for any other error. */
function problemOfCall(error: unknown): Problem | undefined {
  if (error instanceof Problem) return error;
  if (!isRequestError(error) && !isSessionError(error)) return undefined;
  const { code, outcome, message } = error;
  // Whatever the cause was, the caller must above all learn that the command may have been applied.
  if (outcome === "unknown") {
    const detail =
      "the cluster has not answered in time, and may yet apply this; repeat it with the same idempotency key";
    return new Problem(504, "ERR_TIMEOUT", detail, { outcome, headers: retryAfter(0) });
  }
  if (code === "ERR_ABORTED" && error.cause instanceof Problem) return error.cause;
  // Workers of every release continue after ERR_ATTEMPT_OVER, and may exit at any other code.
  if (error.cause === "Mistake" && code === "ERR_ATTEMPT_OVER") return new Problem(500, code, message, { outcome });
  if (isRequestError(error) && error.refusal?.kind === "HandlerFault") return new Problem(500, "ERR_INTERNAL", message);
  if (error.cause === "Mistake") return new Problem(500, "ERR_INTERNAL", bugDetail, { outcome });
  if (outcome === "applied") return new Problem(500, "ERR_INVALID_RESULT", message, { outcome });
  if (error.cause === "Migrating") return migrating(message);
  const waitMs = isRequestError(error) ? error.retryAfterMs : undefined;
  switch (code) {
    case "ERR_ATTEMPT_OVER":
    case "ERR_INVALID_REQUEST":
      return new Problem(409, code, message, { limit: isRequestError(error) ? error.limit : undefined });
    case "ERR_FORBIDDEN":
      return new Problem(403, code, message);
    case "ERR_PAYLOAD_TOO_LARGE":
      return new Problem(413, code, message);
    case "ERR_IDEMPOTENCY_KEY_REUSED":
      return new Problem(
        422,
        code,
        "a command with this Idempotency-Key was applied, and it had other values, or its caller had other claims",
      );
    case "ERR_IDEMPOTENCY_KEYS_FULL":
      return overloaded(message, waitMs, code);
    case "ERR_OVERLOADED":
      return waitMs === undefined
        ? overloaded("this member has too many calls that wait for the cluster")
        : overloaded(message, waitMs);
    case "ERR_TIMEOUT":
      return wasPostponed(error) ? overloaded("the leader is overloaded, and its log says why") : noLeader();
    case "ERR_UNSUPPORTED":
      return new Problem(501, code, message);
    case "ERR_CLOSED":
      return stopping();
    default:
      return noLeader();
  }
}

function retryAfter(waitMs: number): Readonly<Record<string, string>> {
  return { "retry-after": String(Math.max(1, Math.ceil(waitMs / 1_000))) };
}
