import type { IncomingHttpHeaders } from "node:http";
import { isIP, SocketAddress } from "node:net";
import { namesThisMachine } from "./local.ts";

/** A peer that asks for a WebSocket or calls the HTTP API, as its request describes it. */
export interface Visitor {
  /** The token that the client gave to `webSocket()`, or in `Authorization: Bearer …`; empty if it gave none. */
  readonly token: string;
  /** The origin of the client's page: `https://example.com`. Programs usually have none. */
  readonly origin: string | undefined;
  /** The client's address without the port: `192.0.2.7`. */
  readonly address: string | undefined;
  /** All headers of the request, with names in lower case. Never trust cookies alone. */
  readonly headers: IncomingHttpHeaders;
}

/** The user behind a connection. */
export interface WebSocketUser {
  readonly name: string;
  /**
   * When the user's token expires. The server then closes the connection, and the client connects again with a new
   * token.
   */
  readonly until?: Date | undefined;
  /** For a service whose schema has `caller`: a value of that struct. Properties that the struct lacks are dropped. */
  readonly claims?: unknown;
  /**
   * Whether the server checks this token again every few seconds while a connection, watch or poll stays open. Give
   * false for a single-use token. Default: true.
   */
  readonly recheck?: boolean | undefined;
}

/** Longest name of a user, in bytes. The log cannot store a longer one. */
export const userNameBytesMax = 250;

/** Finds the user to whom a peer's token belongs. */
export type FindUser = (
  visitor: Visitor,
) => string | WebSocketUser | undefined | Promise<string | WebSocketUser | undefined>;

/** hawser's own functions `user`. No program can reach or change the claims that they return. */
export const withFixedClaims: WeakSet<FindUser> = new WeakSet();

/** The token in a header `Authorization: Bearer …`; empty if it has none. */
export function bearerToken(authorization: string | undefined): string {
  return /^bearer +(\S+) *$/i.exec(authorization ?? "")?.[1] ?? "";
}

/** A client's address. `proxies`: the number of reverse proxies before this server. Each adds one entry to X-Forwarded-For. */
export function addressOf(headers: IncomingHttpHeaders, peer: string | undefined, proxies: number): string | undefined {
  // The client can write any address into the header, so only the entries of known proxies count.
  const forwarded = proxies === 0 ? undefined : `${headers["x-forwarded-for"] ?? ""}`.split(",").at(-proxies);
  return forwarded === undefined ? peer : (parseForwardedAddress(forwarded) ?? peer);
}

/**
 * The IP address in one entry of X-Forwarded-For, in the form in which sockets give it; `undefined` if there is none. Some
 * load balancers add the port: `192.0.2.7:50001`, `[2001:db8::7]:50001`.
 */
export function parseForwardedAddress(entry: string): string | undefined {
  const text = entry.trim();
  const [, bracketed, withPort] = /^(?:\[(.*)\](?::\d{1,5})?|([\d.]+):\d{1,5})$/.exec(text) ?? [];
  const address = bracketed ?? withPort ?? text;
  const family = isIP(address);
  if (family !== 6) return family === 4 ? address : undefined;
  // An IPv6 address has many spellings, and each would get rates of its own. A zone means nothing on this machine.
  return new SocketAddress({ address: address.replace(/%.*/, ""), family: "ipv6" }).address;
}

/**
 * Whether a peer's page may connect. Programs send no origin, and are admitted. Without named origins, a page of this
 * machine may connect to this machine. A comparison of the origin with the header `Host` would not be enough: anybody can
 * make a name resolve to 127.0.0.1, and controls both. Behind a proxy, `Host` is often set by the proxy, and an origin
 * `localhost` means the peer's own machine.
 */
export function isOriginAdmitted({ origin, headers }: Visitor, origins: readonly string[], proxies: number): boolean {
  if (origin === undefined) return !isEmbedded(headers);
  if (origins.includes(origin)) return true;
  if (origins.length > 0 || proxies > 0) return false;
  return URL.canParse(origin) && namesThisMachine(new URL(origin).host) && namesThisMachine(headers.host);
}

/** Whether a page of another site asks for an image, a script or the like. Browsers name no origin then. */
function isEmbedded(headers: IncomingHttpHeaders): boolean {
  return headers["sec-fetch-site"] === "cross-site" && headers["sec-fetch-mode"] === "no-cors";
}
