/** Thrown if a text is not valid or not unambiguous as bytes. The message is a clause that can follow a colon. */
export class HexError extends Error {
  override readonly name = "HexError";
}

/** A short piece of the user's text, for a message. */
export function quoted(text: string): string {
  return JSON.stringify(text.length > QUOTED_CHARACTERS_MAX ? `${text.slice(0, QUOTED_CHARACTERS_MAX)}…` : text);
}

const QUOTED_CHARACTERS_MAX = 24;
