/** Describes a thrown value in words, whatever its type. */
export function textOfThrown(error: unknown): string {
  try {
    return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  } catch {
    return "something without a text";
  }
}

/** An error's message without its name, for a sentence that says what has failed. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
