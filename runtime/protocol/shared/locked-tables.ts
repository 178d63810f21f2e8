/**
 * The error of a call that uses a table while a migration has locked it. The call has changed nothing, and may be
 * repeated.
 */
export function lockedTableError(table: string): Error {
  return Object.defineProperty(new Error(`the table ${table}${lockedTableEnding}`), MARK, { value: true });
}

/** Like `lockedTableError`, for an index that is being built. */
export function unbuiltIndexError(index: string): Error {
  return Object.defineProperty(new Error(`the index ${index} is being built: try again later`), MARK, { value: true });
}

/** Like `lockedTableError`, for a table that stays locked until an operator activates another version. */
export function awaitsUpgradeError(message: string): Error {
  return Object.defineProperty(new Error(message), MARK, { value: "awaitsUpgrade" });
}

export function isAwaitingUpgrade(error: unknown): boolean {
  return error instanceof Error && Object.getOwnPropertyDescriptor(error, MARK)?.value === "awaitsUpgrade";
}

/**
 * Whether the error is about a locked table, even if a handler has wrapped it. The function checks a mark and not the
 * message, because a message may end in text from a caller.
 */
export function isLockedTable(error: unknown): boolean {
  try {
    for (let cause = error, depth = 0; cause instanceof Error && depth < DEPTH_MAX; cause = cause.cause, depth++) {
      if (MARK in cause) return true;
    }
  } catch {
    // A handler may throw anything, even an object whose properties throw.
  }
  return false;
}

/** Handlers may have stored these words, and released clients look for them, so they never change. */
export const lockedTableEnding = " is being migrated: try again later";

/** How soon a client should ask again. */
export const lockedRetryMs = 250;

/** Errors are marked by a property name, because a service and its server may come from two copies of the package. */
const MARK = "hawser.closedTable";
const DEPTH_MAX = 8;
