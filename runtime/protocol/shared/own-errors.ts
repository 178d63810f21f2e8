/**
 * Marks an error that hawser throws into a handler. The log leaves out the messages of other errors, because they may
 * contain a caller's data. So `loggable` may contain only names from the program and its schema, and sizes.
 *
 * A handler may catch an error that a caller's value causes, and store or return its message. Such a message must keep
 * its released wording, or a replay would have another outcome. `loggable` may change.
 */
export function ownError<Thrown extends Error>(error: Thrown, loggable: string = error.message): Thrown {
  messages.set(error, loggable);
  return error;
}

/** The message for the log, if the error comes from `ownError`. */
export function loggableMessageOf(error: unknown): string | undefined {
  return error instanceof Error ? messages.get(error) : undefined;
}

const messages = new WeakMap<Error, string>();
