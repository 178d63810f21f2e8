/** The heap that V8 takes for a string. One character beyond Latin-1 makes every character take two bytes. */
export function textHeapBytes(text: string): number {
  return (TEXT_HEAD_BYTES + (BEYOND_LATIN_1.test(text) ? 2 * text.length : text.length) + 7) & ~7;
}

export const TEXT_HEAD_BYTES = 16;

const BEYOND_LATIN_1 = /[\u0100-\uffff]/;
