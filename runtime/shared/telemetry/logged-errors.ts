/** Describes errors and their causes for the log. Only the fields that are named here are read, because others may hold anything. */
import { loggableMessageOf } from "../../protocol/shared/own-errors.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { framesOf, placeOf } from "./error-location.ts";
import { limits } from "./limits.ts";
import { loggedText } from "./logged-text.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Describes an error of the program, with its stack and its causes. */
export function loggedError(error: unknown): Fields {
  const stack = error instanceof Error ? { stack: framesOf(error) } : {};
  return {
    ...classOf(error),
    message: loggedText(messageOf(error)),
    ...placeOf(error),
    ...stack,
    ...causesOf(error, "shown"),
  };
}

/** Describes a failure of the server. Its causes have no messages, because one may be a handler's error with a caller's data. */
export function loggedFailure(error: unknown): Fields {
  return { ...classOf(error), message: messageOf(error), ...causesOf(error, "hidden") };
}

/** Describes an error of the program as a text, for a warning where there is no logger. */
export function stackWithCauses(error: unknown): string {
  if (!(error instanceof Error)) return textOfThrown(error);
  const causes = causesOf(error, "shown");
  return Object.keys(causes).length === 0 ? `${error.stack}` : `${error.stack}\n${JSON.stringify(causes)}`;
}

/**
 * The fields `cause` and, for an `AggregateError`, `errors`. `messages` must be `hidden` wherever the error's own message is,
 * and hawser's own messages are shown even then.
 */
export function causesOf(error: unknown, messages: "shown" | "hidden"): Fields {
  let leftCount = limits.logCausesMax;

  /** `outer`: the errors of which `inner` is a cause. */
  function below(inner: unknown, outer: readonly unknown[]): Fields {
    if (!(inner instanceof Error)) return {};
    const chain = [...outer, inner];
    const cause = inner.cause === undefined ? {} : { cause: described(inner.cause, chain) };
    if (!(inner instanceof AggregateError) || !Array.isArray(inner.errors)) return cause;
    const errors: unknown[] = [];
    for (const each of inner.errors) if (leftCount > 0) errors.push(described(each, chain));
    const errorsLeftOut = inner.errors.length - errors.length;
    return { ...cause, errors, ...(errorsLeftOut > 0 && { errorsLeftOut }) };
  }

  function described(cause: unknown, outer: readonly unknown[]): unknown {
    if (leftCount <= 0) return "(left out)";
    leftCount -= 1;
    if (outer.includes(cause)) return "(circular)";
    try {
      return { ...fieldsOfCause(cause, messages), ...below(cause, outer) };
    } catch {
      // A program may give anything as a cause, even an object whose properties throw.
      return "(unreadable)";
    }
  }

  return below(error, []);
}

function fieldsOfCause(cause: unknown, messages: "shown" | "hidden"): Fields {
  if (!(cause instanceof Error)) {
    // An object may be a whole request with its credentials.
    const isShown = messages === "shown" && Object(cause) !== cause;
    return { name: typeof cause, ...(isShown && { message: loggedText(String(cause)) }) };
  }
  const { code }: { code?: unknown } = Object(cause);
  const message = messages === "shown" ? loggedText(messageOf(cause)) : loggableMessageOf(cause);
  return {
    name: String(cause.name),
    ...((typeof code === "string" || typeof code === "number") && { code }),
    ...(message !== undefined && { message }),
    ...placeOf(cause),
  };
}

/** Describes an error without its message. For invalid bytes this includes the position of the problem. */
export function classOf(error: unknown): Fields {
  if (!(error instanceof Error)) return { name: typeof error };
  const path = "path" in error && "offset" in error ? { path: error.path, offset: error.offset } : {};
  return { name: error.name, ...codeOf(error), ...path };
}

export function codeOf(error: Error): Fields {
  return "code" in error ? { code: error.code } : {};
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? String(error.message) : textOfThrown(error);
}
