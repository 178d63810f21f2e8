/**
 * Marks an error that hawser throws into a handler. The log leaves out the messages of other errors, because they may have a
 * caller's data. So `loggable` must name only what the program and its schema have, and sizes.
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
