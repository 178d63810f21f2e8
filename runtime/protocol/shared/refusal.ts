import type { QueryFailure, RequestFailure } from "../../../generated/protocol/messages.ts";
import { limits } from "./limits.ts";

/**
 * The text that a client receives when the state machine refuses its command or query: the error's message, with at
 * most `limits.refusalBytesMax` bytes of UTF-8 and never cut within a character. Pass `error` through `readableError` first.
 */
export function refusalOf(error: unknown): string {
  const message: unknown = error instanceof Error ? error.message : error;
  const bytes = Buffer.from(typeof message === "string" ? message : "no reason was given");
  if (bytes.length <= limits.refusalBytesMax) return bytes.toString();
  let end = limits.refusalBytesMax;
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return bytes.toString("utf8", 0, end);
}

/**
 * Returns an error that the state machine threw, or a `TypeError` in its place if reading the error throws. Such an
 * error must not crash the server, because the server would meet the same command again after a restart.
 */
export function readableError(error: unknown): unknown {
  try {
    if (error instanceof Error) void [error.name, error.message, error.constructor];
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
