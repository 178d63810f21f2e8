/**
 * Makes a peer's text safe to show in one line: removes control characters for terminals, and characters that reverse
 * the direction of a line. Other scripts and emoji stay as they are.
 */
export function visibleText(text: string): string {
  return text.replaceAll(lineBreaks, " ").replaceAll(controlCharacters, "?");
}

const lineBreaks = /\r\n|[\n\r\t\u2028\u2029]/g;
const controlCharacters = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;
