/**
 * A refusal is only a text on the wire, so the limit that has caused it travels in a mark. The mark comes last, so the text
 * begins as before for clients that do not know it.
 */
export function withLimitMark(detail: string, limit: string | undefined): string {
  if (limit !== undefined) return `${detail} [hawser:full ${limit}]`;
  // A handler's message may end in a caller's text, which must not pass for the mark.
  return MARK.test(detail) ? `${detail.slice(0, -1)})` : detail;
}

export function splitLimitMark(detail: string): { readonly text: string; readonly limit: string | undefined } {
  const match = MARK.exec(detail);
  return { text: detail.slice(0, match?.index), limit: match?.[1] };
}

/** What clients and probes learn about a store without space. The engine's own text may name directories and endpoints. */
export const STORAGE_FULL = "the disk is full, or the store has reached its quota";

const MARK = / \[hawser:full (\w+)\]$/;
