/**
 * The path of a request's target, without its query. Escapes of unreserved characters are decoded, because both spellings name
 * the same resource (RFC 9110, section 4.2.3). Others stay, so `%2F` separates nothing.
 */
export function requestPath(target: string): string {
  const end = target.indexOf("?");
  const path = end === -1 ? target : target.slice(0, end);
  return path.includes("%") ? path.replace(/%[\da-f]{2}/gi, unreservedOrSame) : path;
}

function unreservedOrSame(escaped: string): string {
  const character = String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
  return /[\w.~-]/.test(character) ? character : escaped;
}
