/** In this demonstration a customer's name is the token. It is percent-encoded, because a token travels in a header. */

/** A caller's claims and its user's name together may take 255 bytes, and the name is in both. */
export const NAME_BYTES_MAX = 100;

export function tokenOf(name: string): string {
  // `encodeURIComponent` keeps parentheses, which the token of a WebSocket cannot have.
  return encodeURIComponent(name).replaceAll("(", "%28").replaceAll(")", "%29");
}

/** Returns `undefined` if the token is not a name. */
export function nameOf(token: string): string | undefined {
  try {
    const name = decodeURIComponent(token);
    return isName(name) ? name : undefined;
  } catch {
    return undefined;
  }
}

export function isName(text: string): boolean {
  return text !== "" && new TextEncoder().encode(text).length <= NAME_BYTES_MAX;
}
