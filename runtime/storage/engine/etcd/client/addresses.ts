/** The host of a URL as sockets take it, without the brackets of an IPv6 address. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

/** The port of a URL. `URL` leaves out 443 for `https:` and 80 for `http:`, even if its text had them. */
export function portOf({ port, protocol }: URL): number {
  if (port !== "") return Number(port);
  return protocol === "https:" ? 443 : 80;
}

/** The scheme and host of a URL, and a port that is always written. */
export function withPort(url: URL, port: number = portOf(url)): string {
  return `${url.protocol}//${url.hostname}:${port}`;
}
