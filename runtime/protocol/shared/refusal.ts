import type { QueryFailure, Refusal, RequestFailure } from "../../../generated/protocol/messages.ts";
import { limits } from "./limits.ts";

/** The fields of a refusal. The default of `detail` is the error's message. */
type RefusalFields = Pick<Refusal, "kind"> & Partial<Refusal>;

/**
 * Says which refusal one of hawser's own errors stands for. The error keeps its class and message, because replicated
 * outcomes may depend on both.
 */
export function withRefusal<Thrown extends Error>(error: Thrown, fields: RefusalFields): Thrown {
  return Object.defineProperty(error, REFUSAL, { value: fields, configurable: true });
}

/** The refusal that `withRefusal` has given to an error. Pass `error` through `readableError` first. */
export function attachedRefusal(error: unknown): Refusal | undefined {
  const fields = error instanceof Error ? fieldsOf(error) : undefined;
  return fields && { ...fields, detail: refusalOf(fields.detail ?? error) };
}

function fieldsOf(error: Error): RefusalFields | undefined {
  return Object.getOwnPropertyDescriptor(error, REFUSAL)?.value;
}

/**
 * The text that a client receives when the state machine refuses its command or query: the error's message, with at
 * most `limits.refusalBytesMax` bytes of UTF-8 and never cut within a character. Pass `error` through `readableError` first.
 */
export function refusalOf(error: unknown): string {
  const message: unknown = error instanceof Error ? error.message : error;
  return cutToBytes(typeof message === "string" ? message : "no reason was given", limits.refusalBytesMax);
}

/** Shortens a text to at most this many bytes of UTF-8, and never cuts within a character. */
export function cutToBytes(text: string, bytesMax: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= bytesMax) return bytes.toString();
  let end = bytesMax;
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return bytes.toString("utf8", 0, end);
}

/**
 * Returns an error that the state machine threw, or a `TypeError` in its place if reading the error throws. Such an
 * error must not crash the server, because the server would meet the same command again after a restart.
 */
export function readableError(error: unknown): unknown {
  try {
    if (error instanceof Error) void [error.name, error.message, error.constructor, fieldsOf(error)];
    return error;
  } catch {
    return new TypeError("the error that the state machine threw cannot be read, because reading it throws");
  }
}

/**
 * Thrown in `apply` after the command has changed the state, if its result cannot be encoded. The command counts as
 * applied, but no client can receive its result.
 */
export class UnusableResult extends Error {
  override readonly name = "UnusableResult";

  constructor(cause: unknown) {
    super("the result of the command cannot be encoded", { cause });
  }
}

export function hasDetail<Reason extends RequestFailure | QueryFailure>(
  reason: Reason,
): reason is Reason & { readonly type: "InvalidRequest" | "Unsupported" } {
  return reason.type === "InvalidRequest" || reason.type === "Unsupported";
}

/**
 * A registered symbol, because a service and its server may come from two copies of the package, and because a caller's
 * data that a handler copies to an error cannot contain a symbol.
 */
const REFUSAL = /* @__PURE__ */ Symbol.for("hawser.refusal");
